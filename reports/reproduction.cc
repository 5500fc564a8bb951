// Commands are quoted for a POSIX shell. Options with their default values are left out.
#include "reports/reproduction.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/recorded_session.h"
#include "reports/stored/failure_folder.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"

namespace wavetank {
namespace {

constexpr uint64_t kEventsBeforeFinding = 40;
constexpr int64_t kMoreTime = 10;  // times as much, for a run that was too slow

bool hung(const RunRecord& record) {
    return std::any_of(record.findings.begin(), record.findings.end(),
                       [](const Finding& finding) { return finding.oracle == kHangRule; });
}

// The first finding that names an event; null if there is none.
const Finding* first_with_event(const RunRecord& record) {
    for (const Finding& finding : record.findings) {
        if (finding.event != 0 && !is_known(finding)) return &finding;
    }
    return nullptr;
}

// The first server that the finding is about; zero if there is none.
ServerId server_in(const Finding& finding) {
    if (!finding.subject.servers.empty()) return finding.subject.servers.front();
    for (const Fact& fact : finding.facts) {
        if (!fact.subject.servers.empty()) return fact.subject.servers.front();
    }
    return {};
}

std::string timeout_option(Duration timeout) {
    const int64_t second = seconds(1).nanos;
    if (timeout.nanos % second != 0) return " --timeout " + to_string(timeout);
    return fmt::format(" --timeout {}", timeout.nanos / second);
}

// The option, if the run needs more time than it gets without it; otherwise empty.
std::string longer_timeout(const Session& session) {
    return session.timeout > kRunTimeout ? timeout_option(session.timeout) : "";
}

// For example "x.textproto", "--swarm" or "x.textproto --matrix --row 3".
std::string selection_of(const Session& session, const RunEntry& entry) {
    const std::string system = session.system.empty() ? "" : " " + session.system;
    return (entry.selection.empty() ? path_word(entry.file) : entry.selection) + system +
           (session.without_conformance ? " --no-conformance" : "");
}

// "wavetank COMMAND 7 x.textproto"
std::string command_line(const char* command, const Session& session, const RunEntry& entry) {
    if (is_recorded(entry)) {
        return fmt::format("{} {} {}", shell_quoted(session.program), command, entry.selection);
    }
    return fmt::format("{} {} {} {}", shell_quoted(session.program), command, entry.record.seed,
                       selection_of(session, entry));
}

// Shows the stack of a process that dies or hangs. Without --debugger, a worker makes the run.
NextCommand stack_command(const Session& session, const RunEntry& entry) {
    const std::string program = command_line("replay", session, entry) + " --debugger";
    const std::string gdb =
        session.traps_system_calls ? "gdb -ex 'handle SIGSYS nostop noprint'" : "gdb";
    if (hung(entry.record))
        return {"stack", "where it hangs (Ctrl-C, then bt)", gdb + " -ex run --args " + program};
    return {"stack", "its stack", gdb + " -batch -ex run -ex bt --args " + program};
}

std::vector<NextCommand> commands_of_real_run(const Session& session, const RunEntry& entry) {
    const RunRecord& record = entry.record;
    const std::string folder = failure_folder(session.real_runs, {record.scenario, record.seed});
    Session simulated;
    simulated.program = session.program;
    simulated.timeout = session.timeout;
    std::vector<NextCommand> out;
    if (std::error_code none; std::filesystem::exists(folder, none)) {
        out = {{"events", "what the servers did, in events of its own (also with --html FILE)",
                fmt::format("{} replay --recorded {}", shell_quoted(session.program),
                            path_word(folder))},
               {"logs", "their logs", fmt::format("tail {}/*.log", path_word(folder))}};
    }
    out.push_back({kAgainLabel, "run it again", reproduction_command(session, entry)});
    out.push_back(
        {"simulated", "the same in the simulator", reproduction_command(simulated, entry)});
    return out;
}

}  // namespace

std::string path_word(const std::string& path) {
    return shell_quoted(path.size() > 1 && path[0] == '-' ? "./" + path : path);
}

std::string folder_of_commands() {
    std::error_code none;
    return first_line_of(std::filesystem::current_path(none).string());
}

std::string replay_command_line(const Session& session, const RunEntry& entry) {
    return command_line("replay", session, entry);
}

std::string reproduction_command(const Session& session, const RunEntry& entry) {
    if (is_recorded(entry)) return replay_command_line(session, entry);
    std::string out = fmt::format("{} run {} --seed {}", shell_quoted(session.program),
                                  selection_of(session, entry), entry.record.seed);
    if (session.check_determinism) out += " --check-determinism";
    const Finding* limit = limit_in(entry.record);
    if (limit != nullptr && end_of(*limit) == RunEnd::Timeout) {
        return out + timeout_option(session.timeout * kMoreTime);
    }
    return out + (hung(entry.record) ? timeout_option(session.timeout) : longer_timeout(session));
}

std::vector<NextCommand> explaining_commands(const Session& session, const RunEntry& entry) {
    if (!session.real_runs.empty()) return commands_of_real_run(session, entry);
    const std::string again = reproduction_command(session, entry);
    const bool differs =
        std::ranges::count(entry.record.findings, kDeterminismRule, &Finding::oracle) > 0;
    const std::string options =
        (differs && session.check_determinism ? " --check-determinism" : "") +
        longer_timeout(session);
    const NextCommand shrink{"shrink", "the smallest scenario that fails like this",
                             command_line("shrink", session, entry) + options};
    const Finding* finding = first_with_event(entry.record);
    const bool recorded = is_recorded(entry);
    // A process that has exited has no stack any more.
    const Finding* death = death_in(entry.record);
    const bool has_stack =
        died(entry.record) && (death == nullptr || !death->site.starts_with("exit "));
    std::vector<NextCommand> out;
    if (has_stack) out.push_back(stack_command(session, entry));
    if (died(entry.record) && finding == nullptr && !recorded) {
        const std::string trace = again + " --trace trace.ndjson; tail trace.ndjson";
        out.insert(
            out.end(),
            {{"events", "its last events", trace}, shrink, {kAgainLabel, "run it again", again}});
        return out;
    }
    const bool failed = entry.record.verdict() == Verdict::Fail;
    if (failed && recorded) {
        out.push_back({kPageLabel, "a page with all logs", again + " --html failure.html"});
    } else if (failed) {
        out.push_back({kPageLabel, "the faults that it needs, and a page with all logs",
                       command_line("explain", session, entry) + options});
    }
    out.push_back({kAgainLabel, "run it again", again});
    if (failed && !recorded) out.push_back(shrink);
    const std::string replay = replay_command_line(session, entry);
    if (finding != nullptr) {
        const uint64_t event = finding->event;
        const uint64_t last = finding == death_in(entry.record) ? event + 1 : event;
        const uint64_t from = event > kEventsBeforeFinding ? event - kEventsBeforeFinding : 1;
        const uint32_t server = server_in(*finding).value();
        out.push_back(
            {"events", "what led to it", fmt::format("{} --narrate {}..{}", replay, from, last)});
        if (server != 0) {
            out.push_back({"server", fmt::format("server {} then", server),
                           fmt::format("{} --until {} --server {}", replay, event, server)});
        }
    }
    return out;
}

std::string next_commands(const Session& session) {
    const std::vector<Cause> causes = causes_of(session);
    if (causes.empty() && (session.planned == 1 || !session.real_runs.empty())) return "";
    if (causes.empty()) {
        return fmt::format("new seeds: {} run {}{} --seeds fresh\n", shell_quoted(session.program),
                           session.selection,
                           session.without_conformance ? " --no-conformance" : "");
    }
    std::string out;
    for (const NextCommand& next : explaining_commands(session, *causes[0].runs[0]))
        out += fmt::format("{}: {}\n", next.purpose, next.command);
    return out;
}

std::string reproduction_guide(const Session& session, const RunEntry& entry) {
    const std::string again = reproduction_command(session, entry);
    std::string out = fmt::format("# The same run again:\n{}\n", again);
    for (const NextCommand& next : explaining_commands(session, entry)) {
        if (next.command == again) continue;
        out += fmt::format("\n# {}:\n{}\n", next.purpose, next.command);
    }
    const std::string folder =
        fmt::format("\n# Run these in the folder {}\n", folder_of_commands());
    if (!has_digest(entry.record) || !session.real_runs.empty()) return out + folder;
    return out +
           fmt::format("\n# Is it still the same to the last event?\n{} --digest {}\n",
                       replay_command_line(session, entry), digest_text(entry.record.digest)) +
           folder;
}

}  // namespace wavetank
