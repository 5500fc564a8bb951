// The used tube and the watched tubes are known only here. Everything else is in the replicated
// state. Most commands are passed on with the name of the worker or of the used tube.
#include "tools/applications/job_queue/beanstalk/protocol.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "core/application/refuse.h"

namespace wavetank {
namespace {

constexpr std::size_t kLineBytesMax = 222;  // without its end
constexpr std::size_t kTubeBytesMax = 200;
constexpr uint32_t kJobBytesMax = 65535;
// A client that closes its connection while it waits for a job is noticed after this time.
constexpr Duration kWatchMax = seconds(1);

template <class Number>
std::optional<Number> parse(std::string_view digits) {
    Number value = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
    return value;
}

bool is_tube(std::string_view name) {
    constexpr std::string_view kSigns = "-+/;.$_()";
    return !name.empty() && name.size() <= kTubeBytesMax && name.front() != '-' &&
           std::all_of(name.begin(), name.end(), [&](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      kSigns.find(c) != std::string_view::npos;
           });
}

std::string with_data(std::string_view head, std::string_view data) {
    return fmt::format("{} {}\r\n{}", head, data.size(), data);
}

class Conversation {
 public:
    Conversation(TextConnection& connection, ClientTransport& clock, ClientSession& session,
                 const std::string& worker)
        : connection_(connection), clock_(clock), session_(session), worker_(worker) {}

    // The reply to this line, without the end of the line.
    std::string reply_to(const std::string& line);
    // Gives back all reserved jobs. If the cluster cannot be reached, their time to run ends.
    void leave() {
        if (worked_) session_.call(false, "leave " + worker_);
    }

 private:
    std::string put(std::string_view words);
    std::string reserve(std::optional<uint32_t> timeout);
    bool await_job(Instant until);
    std::string watch(const std::string& tube);
    std::string ignore(const std::string& tube);
    std::string ask(const std::string& question) { return send(true, question, "FOUND"); }
    std::string command(const std::string& text, std::string_view success = "RESERVED") {
        return send(false, text, success);
    }
    std::string send(bool read_only, const std::string& text, std::string_view success);
    bool watches(const std::string& tube) const {
        return std::find(watched_.begin(), watched_.end(), tube) != watched_.end();
    }
    bool uses(const std::string& tube) const { return tube == used_ || watches(tube); }
    std::string watched() const { return fmt::format("{}", fmt::join(watched_, " ")); }

    TextConnection& connection_;
    ClientTransport& clock_;
    ClientSession& session_;
    const std::string& worker_;
    std::string used_ = "default";
    std::vector<std::string> watched_ = {"default"};
    bool worked_ = false;  // may have reserved jobs
};

std::string Conversation::reply_to(const std::string& line) {
    if (line.size() > kLineBytesMax) return "BAD_FORMAT";
    const std::size_t space = std::min(line.find(' '), line.size());
    const std::string verb = line.substr(0, space);
    const std::string rest = line.substr(std::min(space + 1, line.size()));
    const auto is = [&](auto... names) { return ((verb == names) || ...); };

    if (is("put")) return put(rest);
    if (is("delete", "release", "bury", "touch", "reserve-job")) {
        worked_ = worked_ || is("reserve-job");
        return command(fmt::format("{} {} {}", verb, worker_, rest));
    }
    if (is("kick")) return command(fmt::format("kick {} {}", used_, rest));
    if (is("kick-job")) return command(line);
    if (is("peek", "stats-job")) return ask(line);
    if (is("use", "watch", "ignore", "stats-tube", "pause-tube")) {
        if (!is_tube(rest.substr(0, rest.find(' ')))) return "BAD_FORMAT";
        if (is("pause-tube")) return command(line);
        if (rest.find(' ') != std::string::npos) return "BAD_FORMAT";
        if (is("stats-tube")) return ask(uses(rest) ? line + " used" : line);
        if (is("watch")) return watch(rest);
        if (is("ignore")) return ignore(rest);
        used_ = rest;
        return "USING " + used_;
    }
    if (is("reserve-with-timeout")) {
        const auto timeout = parse<uint32_t>(rest);
        return timeout ? reserve(timeout) : "BAD_FORMAT";
    }
    // The others have no arguments.
    if (is("reserve")) return rest.empty() ? reserve(std::nullopt) : "BAD_FORMAT";
    if (is("peek-ready", "peek-delayed", "peek-buried")) {
        return rest.empty() ? ask(verb + " " + used_) : "BAD_FORMAT";
    }
    if (is("stats", "list-tubes")) return rest.empty() ? ask(verb) : "BAD_FORMAT";
    if (is("list-tube-used")) return "USING " + used_;
    if (is("list-tubes-watched")) {
        return with_data("OK", fmt::format("---\n- {}\n", fmt::join(watched_, "\n- ")));
    }
    return "UNKNOWN_COMMAND";
}

std::string Conversation::put(std::string_view words) {
    std::vector<uint32_t> numbers;  // priority, delay, time to run, size
    while (!words.empty()) {
        const std::string_view word = words.substr(0, words.find(' '));
        const auto number = parse<uint32_t>(word);
        if (!number) return "BAD_FORMAT";
        numbers.push_back(*number);
        words.remove_prefix(std::min(word.size() + 1, words.size()));
    }
    if (numbers.size() != 4) return "BAD_FORMAT";
    const std::size_t size = numbers.back();
    numbers.pop_back();
    const std::size_t with_end = size + 2;
    if (size > kJobBytesMax) {
        connection_.skip(with_end);
        return "JOB_TOO_BIG";
    }
    const std::optional<std::string> data = connection_.read(with_end);
    if (!data || !data->ends_with("\r\n")) return "EXPECTED_CRLF";
    const std::string_view text = std::string_view(*data).substr(0, size);
    return command(fmt::format("put {} {} {}", used_, fmt::join(numbers, " "), text), "INSERTED");
}

std::string Conversation::reserve(std::optional<uint32_t> timeout) {
    worked_ = true;
    const Instant end = timeout ? clock_.now() + seconds(*timeout) : Instant::never();
    while (true) {
        const std::string reply = command(fmt::format("reserve {} {}", worker_, watched()));
        constexpr std::string_view kNone = "TIMED_OUT";
        if (!reply.starts_with(kNone)) return reply;
        // If the client has a job, the queue says after how many milliseconds it must hurry.
        Instant until = end;
        if (const auto left = parse<int64_t>(
                std::string_view(reply).substr(std::min(kNone.size() + 1, reply.size())))) {
            until = std::min(until, clock_.now() + milliseconds(*left));
        }
        if (!await_job(until) && (connection_.ended() || clock_.now() >= end)) {
            return std::string(kNone);
        }
    }
}

// False if no job is ready until then, or the client has gone.
bool Conversation::await_job(Instant until) {
    while (!connection_.ended() && clock_.now() < until) {
        const Duration patience = std::min(until - clock_.now(), kWatchMax);
        if (session_.watch("ready " + watched(), "no", patience)) return true;
    }
    return false;
}

std::string Conversation::watch(const std::string& tube) {
    if (!watches(tube)) watched_.push_back(tube);
    return fmt::format("WATCHING {}", watched_.size());
}

std::string Conversation::ignore(const std::string& tube) {
    if (watched_ == std::vector{tube}) return "NOT_IGNORED";
    std::erase(watched_, tube);
    return fmt::format("WATCHING {}", watched_.size());
}

// A reply of the queue in beanstalkd's words. `success` goes before the number of a job.
std::string Conversation::send(bool read_only, const std::string& text, std::string_view success) {
    std::optional<std::string> reply = session_.call(read_only, text);
    if (!reply) return "INTERNAL_ERROR";
    reply = reply_text(*reply);
    if (reply->starts_with("---")) return with_data("OK", *reply);
    const std::size_t space = reply->find(' ');
    if (const auto job = parse<uint64_t>(std::string_view(*reply).substr(0, space))) {
        const std::string head = fmt::format("{} {}", success, *job);
        return space == std::string::npos ? head : with_data(head, reply->substr(space + 1));
    }
    const bool explains = reply->empty() || (reply->front() >= 'a' && reply->front() <= 'z');
    return explains ? "BAD_FORMAT" : *reply;
}

}  // namespace

void speak_beanstalk(TextConnection& connection, ClientTransport& clock, ClientSession& session,
                     const std::string& worker) {
    Conversation conversation(connection, clock, session, worker);
    while (const std::optional<std::string> line = connection.read_line(kLineBytesMax)) {
        // A web page can make a browser send an HTTP request to this port, with commands in its
        // body. Methods of HTTP begin with a capital letter, and commands do not.
        if (*line == "quit" || (!line->empty() && line->front() >= 'A' && line->front() <= 'Z')) {
            break;
        }
        connection.write(conversation.reply_to(*line) + "\r\n");
    }
    conversation.leave();
}

}  // namespace wavetank
