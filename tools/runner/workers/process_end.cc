// A process that dies can tell its reason only by what it has printed.
#include "tools/runner/workers/process_end.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <csignal>
#include <cstring>
#include <initializer_list>
#include <optional>
#include <sstream>
#include <string_view>

#include "core/base/demangle.h"
#include "core/base/text.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/workers/worker_process.h"

namespace wavetank {
namespace {

// A process that ends cannot be asked with wavetank_checks, so its adapter prints such reasons.
constexpr std::string_view kStops = "wavetank cannot go on: ";
constexpr std::string_view kVoids = "wavetank cannot judge this: ";
constexpr std::string_view kExplains = "wavetank notes: ";

// The first line with one of these marks; empty if there is none.
std::string_view marked_line(std::string_view output, std::initializer_list<const char*> marks) {
    for (const std::string_view line : lines_of(output)) {
        for (const char* mark : marks) {
            if (line.contains(mark)) return line;
        }
    }
    return {};
}

// The line of a CHECK, a sanitizer, an exception, assert(), or a panic of Go or Rust.
std::string_view line_of_assertion(std::string_view output) {
    const std::string_view line = marked_line(
        output, {"CHECK failed", "==ERROR: ", "runtime error: ", "what(): ", "Assertion `",
                 "panic: ", "fatal error: ", "panicked at ", "Exception in thread "});
    // Since version 1.73, Rust prints the message of a panic below its place.
    if (line.find("panicked at ") == line.npos || !line.ends_with(':')) return line;
    const std::vector<std::string_view> rest =
        lines_of(output.substr(static_cast<std::size_t>(line.data() - output.data())));
    return rest.size() > 1 ? rest[1] : line;
}

// Such as "TypeError: x is null". Node.js and Java print its stack below that line, and Python
// prints it last. Java prints the first cause last. Empty if there is none.
std::string_view line_of_uncaught_error(std::string_view output) {
    constexpr std::string_view kCause = "Caused by: ";
    const std::vector<std::string_view> lines = lines_of(output);
    for (std::size_t i = lines.size(); i-- > 0;) {
        const std::string_view line =
            lines[i].substr(lines[i].starts_with(kCause) ? kCause.size() : 0);
        const std::string_view name = line.substr(0, line.find_first_of(": "));
        if (!name.ends_with("Error") && !name.ends_with("Exception")) continue;
        if (i + 1 == lines.size() || lines[i + 1].starts_with("    at ") ||
            lines[i + 1].starts_with("\tat ") || lines[i + 1].starts_with("Usage:"))
            return line;
    }
    return {};
}

// A line of a log may look like an assertion, so a panic comes first.
std::string_view line_of_reason(std::string_view output) {
    const std::string_view panic = from_panic(output);
    return line_of_assertion(panic.empty() ? output : panic);
}

// The report and entry lines of an executable say only what state it is in.
std::string_view last_line_of(std::string_view output) {
    std::string_view line;
    for (const std::string_view each : lines_of(output)) {
        const bool is_state = std::ranges::any_of(
            std::array{"wavetank: term=", "wavetank: entry=", "wavetank: snapshot="},
            [&](const char* mark) { return each.starts_with(mark); });
        if (!each.empty() && !is_state) line = each;
    }
    return line;
}

// Only what a process has not survived can be the cause of its end.
std::string_view last_output_of(const ProcessEnd& end) {
    return end.last_output ? *end.last_output : end.output;
}

// Line numbers, ids and addresses differ between runs and builds with the same defect.
std::string without_numbers(std::string_view line) {
    std::string out;
    bool in_number = false;
    for (const char c : line) {
        const auto byte = static_cast<unsigned char>(c);
        in_number =
            std::isdigit(byte) != 0 || (in_number && (std::isxdigit(byte) != 0 || c == 'x'));
        if (!in_number) out += c;
    }
    return out;
}

// A stack of Go has two lines for each frame: "course/raft.(*Raft).Snapshot(0xc0)", and
// "\t/home/raft.go:12 +0x1c". Returns a line for each of the first two frames outside of Go and our
// kits.
std::string first_own_frame(std::string_view output) {
    constexpr std::string_view kOthers =
        " runtime panic log os sync reflect fmt sort slices maps bytes strings strconv time math "
        "encoding container internal syscall io wavetank ";
    const std::size_t begin = output.find("\ngoroutine ");
    if (begin == std::string_view::npos) return "";
    const std::vector<std::string_view> lines = lines_of(output.substr(begin + 1));
    const auto is_frame = [&](std::size_t i) {
        return i + 1 < lines.size() && lines[i + 1].starts_with('\t');
    };
    // A deferred function that panics again stands above the place of the first panic.
    std::size_t from = 1;
    for (std::size_t i = 1; is_frame(i); i += 2) {
        if (lines[i].starts_with("panic(")) from = i;
    }
    std::string first;
    for (std::size_t i = from; is_frame(i); i += 2) {
        std::string_view function = lines[i].substr(0, lines[i].rfind('('));
        const std::string_view package = function.substr(0, function.find_first_of("./"));
        if (function.starts_with("created by ")) break;
        if (kOthers.find(fmt::format(" {} ", package)) != kOthers.npos ||
            function.starts_with("course/lab") || lines[i + 1].starts_with("\t/wavetank/tester/"))
            continue;
        function.remove_prefix(function.rfind('/') + 1);
        const std::string_view place = lines[i + 1].substr(1);
        const std::string frame =
            fmt::format("{} at {}", function, place.substr(0, place.rfind(" +0x")));
        if (!first.empty()) return fmt::format("{}\ncalled by {}", first, frame);
        first = "in " + frame;
    }
    return first;
}

// An assertion names its own place, and aborts. Before another signal, a like line is only a log.
bool is_named_by_place(const ProcessEnd& end) {
    return !end.place.empty() &&
           (WTERMSIG(end.status) != SIGABRT || line_of_assertion(last_output_of(end)).empty());
}

// A process that gives up by itself prints its reason last. Before another signal, the last line is
// only its log.
bool has_given_up(int status) {
    return !WIFSIGNALED(status) || WTERMSIG(status) == SIGABRT;
}

// The signal or exit status, and the assertion.
std::string site_of_crash(const ProcessEnd& end) {
    const std::string_view output = last_output_of(end);
    const bool gave_up = has_given_up(end.status);
    std::string_view line = line_of_assertion(output);
    if (line.empty() && gave_up) line = last_line_of(output);
    const std::string how = WIFSIGNALED(end.status)
                                ? fmt::format("signal {}", WTERMSIG(end.status))
                                : fmt::format("exit {}", WEXITSTATUS(end.status));
    const std::string frame = first_own_frame(output);
    if (is_named_by_place(end)) {
        return fmt::format("{} {} {}", how, end.place, gave_up ? without_numbers(line) : "");
    }
    return line.empty() ? how
                        : how + " " + without_numbers(line) + frame.substr(0, frame.find(" at "));
}

// "SIGSEGV" or "exit status 1".
std::string name_of_status(int status) {
    if (!WIFSIGNALED(status)) return fmt::format("exit status {}", WEXITSTATUS(status));
    const char* const name = ::sigabbrev_np(WTERMSIG(status));
    return name != nullptr ? fmt::format("SIG{}", name)
                           : fmt::format("signal {}", WTERMSIG(status));
}

// The reason of a crash, or else its signal. A last line may be either a reason or a log.
std::string headline_of_crash(const ProcessEnd& end) {
    const std::string_view output = last_output_of(end);
    std::string_view line = line_of_reason(output);
    if (line.empty() && has_given_up(end.status)) line = line_of_uncaught_error(output);
    if (!line.empty()) return std::string(line);
    if (has_given_up(end.status)) line = last_line_of(output);
    const std::string how = name_of_status(end.status);
    if (!line.empty()) return fmt::format("{} ({})", line, how);
    return end.place.empty() ? how : how + " in " + demangled(end.place);
}

// A known failure may name the first two lines of the message, so the output comes after them.
// Requires a `headline` if there is output.
Finding failure_of(const ProcessEnd& end, std::string_view oracle, std::string site,
                   const std::string& message, const std::string& headline = "") {
    Finding finding{.oracle = std::string(oracle),
                    .message = message,
                    .event = end.stage == RunStage::Events ? end.events : 0,
                    .site = std::move(site)};
    if (end.output.empty()) return finding;
    const std::string frame = first_own_frame(last_output_of(end));
    finding.message = fmt::format("{}\n{}{}", headline, frame.empty() ? "" : frame + "\n", message);
    const bool is_all = headline.starts_with(end.output.substr(0, end.output.size() - 1));
    if (!is_all) finding.message += "; its output:\n" + end.output;
    return finding;
}

// An adapter that ends the process prints "broken rule: ID", and then the words of the finding.
// Their beginning, up to a semicolon, names the cause.
std::optional<Finding> finding_of_adapter(const ProcessEnd& end) {
    for (const std::string_view rule : {kTesterRule, kHangRule}) {
        const std::string head = fmt::format("broken rule: {}\n", rule);
        const std::size_t at = end.output.rfind(head);
        if (at == std::string::npos || !WIFEXITED(end.status)) continue;
        std::string words = end.output.substr(at + head.size());
        if (words.ends_with('\n')) words.pop_back();
        const std::string cause = without_numbers(words.substr(0, words.find_first_of(";\n")));
        return failure_of({.stage = end.stage, .events = end.events}, rule, "exit 1 " + cause,
                          words);
    }
    return std::nullopt;
}

// The server of an executable has ended (sim/hosting/exec). Its last lines are followed by
// "broken rule: crash", its wait status, and what it has done.
std::optional<Finding> finding_of_executable(ProcessEnd end) {
    const std::string head = fmt::format("broken rule: {}\n", kCrashRule);
    const std::size_t at = end.output.rfind(head);
    if (at == std::string::npos || !WIFEXITED(end.status)) return std::nullopt;
    std::istringstream words(end.output.substr(at + head.size()));
    std::string deed;
    if (!std::getline(words >> end.status >> std::ws, deed)) return std::nullopt;
    end.output.erase(at);
    if (end.last_output) end.last_output = end.last_output->substr(0, end.last_output->rfind(head));
    const std::string_view assertion = line_of_assertion(last_output_of(end));
    const std::string_view error =
        assertion.empty() ? line_of_uncaught_error(last_output_of(end)) : "";
    const std::string site = without_numbers(fmt::format("{}\n{}{}", deed, assertion, error));
    return failure_of(end, kCrashRule, site, deed, headline_of_crash(end));
}

// Nothing if the worker has ended for a limit, or for the crash of a server.
std::optional<std::string> own_defect_of(const ProcessEnd& end) {
    using Kind = ProcessEnd::Kind;
    if (!end.own_defect.empty()) return fmt::format("its assertion {} has failed", end.own_defect);
    if (!end.has_no_server_code) return std::nullopt;
    if (end.kind == Kind::Stuck) return "one of its events has not ended";
    if (end.kind == Kind::InvalidResult) return "its worker has sent an invalid result";
    const bool has_told = end.output.contains(kStops) || finding_of_executable(end);
    if (end.kind != Kind::Crashed || (WIFEXITED(end.status) && has_told)) return std::nullopt;
    return fmt::format("its worker has crashed with \"{}\"", headline_of_crash(end));
}

// For example " after event 5512".
std::string how_far(const ProcessEnd& end) {
    if (end.stage == RunStage::Checks) {
        return fmt::format(" in the checks after all {} events", end.events);
    }
    if (end.stage != RunStage::Events) return "";
    return end.events == 0 ? " before the first event" : fmt::format(" after event {}", end.events);
}

Finding plain_finding_of(const ProcessEnd& end) {
    using Kind = ProcessEnd::Kind;
    const std::string status = describe_wait_status(end.status);
    const std::string timeout = to_string(end.timeout);
    switch (end.kind) {
        case Kind::Crashed:
            if (const std::optional<Finding> told = finding_of_adapter(end)) return *told;
            if (const std::optional<Finding> told = finding_of_executable(end)) return *told;
            return failure_of(end, kCrashRule, site_of_crash(end),
                              "the worker process ended before its result: " + status +
                                  (is_named_by_place(end) ? " in " + demangled(end.place) : ""),
                              headline_of_crash(end));
        case Kind::InvalidResult:
            return failure_of(
                end, kCrashRule, "invalid result",
                "the worker process sent a result that cannot be read, and was killed",
                "invalid result");
        case Kind::Stuck:
            return failure_of(end, kHangRule, "",
                              fmt::format("no result after {} of real time, and one event does not "
                                          "end; the worker process was killed",
                                          timeout),
                              "one event does not end");
        case Kind::TimedOut:
            return limit_finding(RunEnd::Timeout,
                                 fmt::format("the {} of real time were over{}; give a "
                                             "larger --timeout",
                                             timeout, how_far(end)));
        case Kind::OutOfMemory:
            return limit_finding(
                RunEnd::Memory,
                fmt::format("the worker process ran out of memory{}; give it more, or "
                            "make the scenario smaller",
                            how_far(end)));
        case Kind::Killed:
            return limit_finding(
                RunEnd::Stopped,
                fmt::format("the worker process was {} from outside{}; if memory ran "
                            "out, use fewer --jobs or a smaller scenario",
                            status, how_far(end)));
        case Kind::Abandoned:
            break;
    }
    return limit_finding(RunEnd::Stopped, end.output.empty() ? "interrupted" : end.output);
}

}  // namespace

std::string_view from_panic(std::string_view output) {
    const std::string_view line =
        marked_line(output, {"CHECK failed", "what(): ", "Assertion `", "panic: ", "panicked at "});
    return line.empty() ? line
                        : output.substr(static_cast<std::size_t>(line.data() - output.data()));
}

std::string without_reasons_of_adapter(std::string output) {
    for (const std::string_view mark : {kStops, kVoids, kExplains}) {
        for (std::size_t at = output.find(mark); at != output.npos; at = output.find(mark, at)) {
            output.erase(at, std::min(output.find('\n', at), output.size() - 1) + 1 - at);
        }
    }
    return output;
}

Finding finding_of(const ProcessEnd& end) {
    if (const std::optional<std::string> defect = own_defect_of(end)) {
        return limit_finding(
            RunEnd::Stopped,
            fmt::format("a defect of Wavetank, not of the system under test: {}{}; please report "
                        "it with the command that repeats this run",
                        *defect, how_far(end)));
    }
    ProcessEnd plain = end;
    plain.output = without_reasons_of_adapter(end.output);
    plain.last_output = end.last_output.transform(without_reasons_of_adapter);
    Finding finding = plain_finding_of(plain);
    if (finding.verdict() != Verdict::Fail) return finding;
    for (const std::string_view line : lines_of(end.output)) {
        if (line.starts_with(kStops)) {
            return limit_finding(RunEnd::Stopped, std::string(line.substr(kStops.size())));
        }
        if (line.starts_with(kVoids)) {
            return limit_finding(RunEnd::Stopped, fmt::format("{}\nthe run has ended with: {}",
                                                              line.substr(kVoids.size()),
                                                              lines_of(finding.message).front()));
        }
        if (line.starts_with(kExplains)) {
            finding.facts.push_back(
                {"note", std::string(line.substr(kExplains.size())), end.events});
        }
    }
    return finding;
}

}  // namespace wavetank
