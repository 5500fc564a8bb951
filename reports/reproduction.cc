// Commands are quoted for a POSIX shell. Options with their default values are left out.
#include "reports/reproduction.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr uint64_t kEventsBeforeFinding = 40;

bool hung(const RunRecord& record) {
    return std::any_of(record.findings.begin(), record.findings.end(),
                       [](const Finding& finding) { return finding.oracle == kHangOracle; });
}

// The first finding that names an event; null if there is none.
const Finding* first_with_event(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        if (finding.event != 0) return &finding;
    }
    return nullptr;
}

// The number of the first server that the finding names; empty if it names none.
std::string server_in(const Finding& finding) {
    std::string message = finding.message;
    for (const Fact& fact : finding.facts) message += " " + fact.who;
    static constexpr std::string_view kWord = "server ";
    for (std::size_t at = 0; (at = message.find(kWord, at)) != std::string::npos;) {
        at += kWord.size();
        const std::size_t end =
            std::min(message.find_first_not_of("0123456789", at), message.size());
        if (end > at) return message.substr(at, end - at);
    }
    return "";
}

// For example "x.textproto", "--swarm" or "x.textproto --matrix --row 3".
std::string selection_of(const Session& session, const RunEntry& entry) {
    const std::string system = session.system.empty() ? "" : " " + session.system;
    return (entry.selection.empty() ? shell_quoted(entry.file) : entry.selection) + system;
}

// "wavetank COMMAND 7 x.textproto"
std::string command_line(const char* command, const Session& session, const RunEntry& entry) {
    return fmt::format("{} {} {} {}", shell_quoted(session.program), command, entry.record.seed,
                       selection_of(session, entry));
}

// Shows the stack of a process that dies or hangs. Without --debugger, a library is stopped before.
NextCommand stack_command(const Session& session, const RunEntry& entry) {
    const std::string program =
        command_line("replay", session, entry) + (session.system.empty() ? "" : " --debugger");
    if (hung(entry.record))
        return {"where it hangs (Ctrl-C, then bt)", "gdb -ex run --args " + program};
    return {"its stack", "gdb -batch -ex run -ex bt --args " + program};
}

}  // namespace

std::string replay_command_line(const Session& session, const RunEntry& entry) {
    return command_line("replay", session, entry);
}

const Finding* death_in(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        if (finding.oracle == kCrashOracle || finding.oracle == kHangOracle) return &finding;
    }
    return nullptr;
}

bool died(const RunRecord& record) {
    return death_in(record) != nullptr;
}

std::string reproduction_command(const Session& session, const RunEntry& entry) {
    std::string out = fmt::format("{} run {} --seed {}", shell_quoted(session.program),
                                  selection_of(session, entry), entry.record.seed);
    if (session.check_determinism) out += " --check-determinism";
    if (hung(entry.record)) {
        out += fmt::format(" --timeout {}", session.timeout.nanos / seconds(1).nanos);
    }
    return out;
}

std::vector<NextCommand> explaining_commands(const Session& session, const RunEntry& entry) {
    const std::string again = reproduction_command(session, entry);
    const NextCommand shrink{"the smallest scenario that fails like this",
                             command_line("shrink", session, entry)};
    const Finding* finding = first_with_event(entry.record);
    if (died(entry.record) && finding == nullptr) {
        return {{"its last events", again + " --trace trace.ndjson; tail trace.ndjson"},
                stack_command(session, entry),
                shrink,
                {"run it again", again}};
    }
    std::vector<NextCommand> out;
    if (died(entry.record)) out.push_back(stack_command(session, entry));
    const bool failed = entry.record.verdict == Verdict::Fail;
    if (failed) out.push_back({kExplain, command_line("explain", session, entry)});
    out.push_back({"run it again", again});
    if (failed) out.push_back(shrink);
    const std::string replay = replay_command_line(session, entry);
    if (finding != nullptr) {
        const uint64_t event = finding->event;
        const uint64_t from = event > kEventsBeforeFinding ? event - kEventsBeforeFinding : 1;
        const std::string server = server_in(*finding);
        out.push_back({"what led to it", fmt::format("{} --narrate {}..{}", replay, from, event)});
        if (!server.empty()) {
            out.push_back({fmt::format("server {} then", server),
                           fmt::format("{} --until {} --server {}", replay, event, server)});
        }
    }
    return out;
}

std::string reproduction_guide(const Session& session, const RunEntry& entry) {
    const std::string again = reproduction_command(session, entry);
    std::string out = fmt::format("# The same run again:\n{}\n", again);
    for (const NextCommand& next : explaining_commands(session, entry)) {
        if (next.command == again) continue;
        out += fmt::format("\n# {}:\n{}\n", next.purpose, next.command);
    }
    // If the process died, there is no digest.
    if (died(entry.record)) return out;
    return out + fmt::format("\n# Is it still the same to the last event?\n{} --digest {}\n",
                             replay_command_line(session, entry), digest_text(entry.record.digest));
}

}  // namespace wavetank
