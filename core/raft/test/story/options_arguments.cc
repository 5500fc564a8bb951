// The options of a server from KEY=VALUE words. The keys are those of configuration files.
#include <fmt/format.h>

#include <functional>
#include <limits>

#include "core/raft/test/story/commands.h"

namespace wavetank::story {
namespace {

// For list_fields: reads each option that is given.
struct FromArguments {
    Arguments& arguments;
    Options& options;

    template <class Member>
    void operator()(const char* key, Member member) const {
        read(key, std::invoke(member, options));
    }
    void read(const char* key, Duration& value) const {
        const std::optional<std::string> text = arguments.value(key);
        if (!text) return;
        const std::optional<Duration> span = parse_duration(*text);
        if (!span) arguments.fail(fmt::format("{}={} is no duration", key, *text));
        value = span.value_or(Duration{});
    }
    void read(const char* key, bool& value) const {
        const std::optional<std::string> text = arguments.value(key);
        if (!text) return;
        if (*text != "yes" && *text != "no") {
            arguments.fail(fmt::format("{}={} is neither yes nor no", key, *text));
        }
        value = *text == "yes";
    }
    template <class Number>
    void read(const char* key, Number& value) const {
        const uint64_t number = arguments.number_of(key, value);
        if (number > std::numeric_limits<Number>::max()) {
            arguments.fail(fmt::format("{}={} is too large", key, number));
        }
        value = static_cast<Number>(number);
    }
};

}  // namespace

void parse_options(Arguments& arguments, Options& options) {
    list_fields(FromArguments{arguments, options}, options);
    // The id is set when the server is added, so use any valid one here.
    Options whole = options;
    if (!whole.id) whole.id = ServerId(1);
    const char* why = "";
    if (!whole.valid(&why)) arguments.fail(why);
}

}  // namespace wavetank::story
