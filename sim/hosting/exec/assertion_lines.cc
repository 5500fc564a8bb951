#include "sim/hosting/exec/assertion_lines.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>

#include <nlohmann/json.hpp>

#include "sim/hosting/exec/run_exit.h"
#include "sim/hosting/linux/system_call.h"

namespace wavetank {
namespace {

constexpr std::size_t kShownBytesMax = 1000;
constexpr std::size_t kLineMibMax = 16;

// A line without `hit` only declares its assertion. An "unreachable" is a "reachability" that need
// not be hit.
std::optional<Assertion::State> state_of(const nlohmann::json& fields) {
    using enum Assertion::State;
    const std::string type = fields.at("assert_type");
    const bool must_hit = fields.value("must_hit", true);
    if (!fields.at("hit").get<bool>()) return must_hit ? std::optional(Awaited) : std::nullopt;
    if (type == "reachability") return must_hit ? Reached : Broken;
    const bool holds = fields.at("condition");
    if (type == "always") return holds ? Holds : Broken;
    if (type == "sometimes") return holds ? Reached : Awaited;
    return Unreadable;
}

}  // namespace

std::optional<Assertion> assertion_in(std::string_view line) {
    constexpr const char* kName = "antithesis_assert";
    if (!line.contains(kName)) return std::nullopt;
    Assertion unreadable{Assertion::State::Unreadable, std::string(line.substr(0, kShownBytesMax))};
    try {
        const nlohmann::json whole = nlohmann::json::parse(line);
        if (!whole.contains(kName)) return std::nullopt;
        const nlohmann::json& fields = whole.at(kName);
        const std::optional<Assertion::State> state = state_of(fields);
        if (!state) return std::nullopt;
        if (state == Assertion::State::Unreadable) return unreadable;
        const nlohmann::json place = fields.value("location", nlohmann::json::object());
        const nlohmann::json details = fields.value("details", nlohmann::json());
        return Assertion{
            *state, fields.at("message").get<std::string>().substr(0, kShownBytesMax),
            fmt::format("{}:{}", place.value("file", "?"), place.value("begin_line", 0)),
            details.empty() ? "" : details.dump().substr(0, kShownBytesMax)};
    } catch (const nlohmann::json::exception&) {
        return unreadable;
    }
}

long AssertionLines::call(ProcessHost::Call& call) {
    const SystemCall asked{call.number, call.arguments};
    if (call.number == SYS_openat && asked.text(1) == kAssertionFile) {
        ProcessHost::Call empty{SYS_memfd_create, {call.arguments[1]}, call.token};
        const long descriptor = forward_(empty);
        if (descriptor >= 0) open_[descriptor] = std::make_shared<std::string>();
        return descriptor;
    }
    const auto own = open_.find(call.arguments[0]);
    if (own == open_.end()) return forward_(call);
    if (call.number == SYS_write || call.number == SYS_pwrite64) {
        add(*own->second, {asked.pointer(1), asked.size(2)});
        return call.arguments[2];
    }
    const long result = forward_(call);
    if (call.number == SYS_fcntl && asked.integer(1) == F_DUPFD && result >= 0)
        open_[result] = own->second;
    if (call.number == SYS_close) {
        if (own->second.use_count() == 1) add(*own->second, "\n");
        open_.erase(own);
    }
    return result;
}

void AssertionLines::add(std::string& begun, std::string_view bytes) {
    for (std::size_t end = 0; (end = bytes.find('\n')) != bytes.npos;
         bytes.remove_prefix(end + 1)) {
        if (auto assertion = assertion_in(begun.append(bytes.substr(0, end))))
            on_assertion_(*std::move(assertion));
        begun.clear();
    }
    if (begun.append(bytes).size() > kLineMibMax << 20)
        exit_as_unknown(
            fmt::format("an assertion is longer than the limit of {} MiB", kLineMibMax));
}

}  // namespace wavetank
