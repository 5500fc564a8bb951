// A table gives the shape of each command's arguments.
#include "tools/applications/job_queue/beanstalk/request.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdlib>

namespace wavetank::beanstalk {
namespace {

constexpr std::size_t kTubeBytesMax = 200;
constexpr std::string_view kBadFormat = "BAD_FORMAT";
constexpr std::string_view kTubeLetters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-+/;.$_()";

enum class Shape : uint8_t {
    Numbers,       // `count` numbers below 2^32
    Job,           // the number of a job, and then the same
    Tube,          // only a name
    Pause,         // a name and a number
    LooseCount,    // a number as strtoul reads it; the rest of the line is ignored
    LooseTimeout,  // the same with strtol
    Anything
};
struct Form {
    std::string_view start;
    Shape shape = Shape::Numbers;
    std::size_t count = 0;
};
// The first form with which a line starts decides, so "stats-job" alone is a malformed "stats".
constexpr std::array kForms = {Form{"put ", Shape::Numbers, 4},
                               Form{"peek ", Shape::Job},
                               Form{"peek-ready"},
                               Form{"peek-delayed"},
                               Form{"peek-buried"},
                               Form{"reserve-with-timeout ", Shape::LooseTimeout},
                               Form{"reserve-job ", Shape::Job},
                               Form{"reserve"},
                               Form{"delete ", Shape::Job},
                               Form{"release ", Shape::Job, 2},
                               Form{"bury ", Shape::Job, 1},
                               Form{"kick ", Shape::LooseCount},
                               Form{"kick-job ", Shape::Job},
                               Form{"touch ", Shape::Job},
                               Form{"stats-job ", Shape::Job},
                               Form{"stats-tube ", Shape::Tube},
                               Form{"stats"},
                               Form{"use ", Shape::Tube},
                               Form{"watch ", Shape::Tube},
                               Form{"ignore ", Shape::Tube},
                               Form{"list-tubes-watched"},
                               Form{"list-tube-used"},
                               Form{"list-tubes"},
                               Form{"quit", Shape::Anything},
                               Form{"pause-tube", Shape::Pause}};

bool is_tube(std::string_view name) {
    return !name.empty() && name.size() <= kTubeBytesMax && name.front() != '-' &&
           name.find_first_not_of(kTubeLetters) == std::string_view::npos;
}

// Moves the arguments from the rest of a line into a request. False means that one is wrong.
class ArgumentReader {
 public:
    ArgumentReader(std::string_view rest, Request& request) : rest_(rest), request_(request) {}

    bool read(const Form& form) {
        switch (form.shape) {
            case Shape::Numbers:
                if (!numbers(form.count)) return false;
                if (rest_.empty()) return true;
                request_.error = kBadFormat;
                return form.count > 0;
            case Shape::Job:
                return number(UINT64_MAX) && numbers(form.count) && rest_.empty();
            case Shape::Tube:
                request_.tube = rest_;
                return is_tube(rest_);
            case Shape::Pause:
                return pause();
            case Shape::LooseCount:
                return loose_count();
            case Shape::LooseTimeout:
                return loose_timeout();
            case Shape::Anything:
                break;
        }
        return true;
    }

 private:
    void skip_spaces() {
        rest_.remove_prefix(std::min(rest_.find_first_not_of(' '), rest_.size()));
    }

    bool number(uint64_t max) {
        skip_spaces();
        uint64_t value = 0;
        const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
        rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
        request_.numbers.push_back(value);
        return error == std::errc() && value <= max;
    }

    bool numbers(std::size_t count) {
        for (; count > 0; --count) {
            if (!number(UINT32_MAX)) return false;
        }
        return true;
    }

    bool pause() {
        skip_spaces();
        request_.tube = rest_.substr(0, rest_.find_first_not_of(kTubeLetters));
        rest_.remove_prefix(request_.tube.size());
        if (!is_tube(request_.tube)) request_.error = kBadFormat;
        return !request_.tube.empty() && numbers(1) && rest_.empty();
    }

    bool loose_count() {
        const std::string text(rest_);
        char* end = nullptr;
        errno = 0;
        request_.numbers.push_back(static_cast<uint32_t>(std::strtoull(text.c_str(), &end, 10)));
        return errno == 0 && end != text.c_str();
    }

    bool loose_timeout() {
        const std::string text(rest_);
        errno = 0;
        const auto timeout = static_cast<int32_t>(std::strtoll(text.c_str(), nullptr, 10));
        if (errno != 0) return false;
        if (timeout >= 0) request_.numbers.push_back(static_cast<uint64_t>(timeout));
        return true;
    }

    std::string_view rest_;
    Request& request_;
};

}  // namespace

Request read_request(std::string_view line) {
    if (line.size() > kLineBytesMax || line.contains('\0')) {
        return {.error = kBadFormat};
    }
    for (const Form& form : kForms) {
        if (!line.starts_with(form.start)) continue;
        Request request{.verb = form.start.substr(0, form.start.find(' '))};
        ArgumentReader reader(line.substr(form.start.size()), request);
        return reader.read(form) ? request : Request{.error = kBadFormat};
    }
    return {.error = "UNKNOWN_COMMAND"};
}

}  // namespace wavetank::beanstalk
