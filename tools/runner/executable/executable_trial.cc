#include "tools/runner/executable/executable_trial.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <chrono>
#include <csignal>
#include <iostream>

#include "core/base/text.h"
#include "reports/causes.h"
#include "sim/hosting/trial.h"
#include "sim/observe/observation.h"
#include "sim/run/simulation.h"
#include "tools/runner/executable/client_trial.h"
#include "tools/runner/executable/time_trial.h"
#include "tools/runner/executable/trial_date.h"
#include "tools/runner/workers/isolated.h"
#include "worker.pb.h"

namespace wavetank {
namespace executable_trial {
namespace {

// In this time the followers learn of the last commit.
constexpr Duration kRest = seconds(1);
// Without clients, it is taken to be at least that of most production servers.
constexpr Duration kUnmeasuredFailover = seconds(3);

class SyncWatch final : public Observer {
 public:
    void on_library_file_sync() override { has_synced = true; }
    bool has_synced = false;
};

Setup setup_of_trial(const SystemSetup& system) {
    Setup setup;
    setup.system = system;
    for (const auto& [name, commands] : kOwnCommands) {
        if (commands != &Executable::setups) (setup.system.executable.*commands).clear();
    }
    setup.oracles = false;
    setup.liveness.owed = false;
    setup.duration = seconds(3600);  // the trial ends it
    setup.events_max = 1'000'000;    // servers may be in a loop
    setup.client_network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(5)};
    setup.workload.clients = 0;
    setup.workload.operation_timeout = seconds(2);
    return setup;
}

struct Observed {
    TriedClients clients;
    ExecutableFacts facts;
    ExecutableFacts without_faults;  // a copy from before the first one
    uint32_t servers = 0;
    bool has_synced = false;
    std::optional<Duration> failover;
    bool shows_log_again = true;
};

// Sends one note, at the first answer.
Observed observe(const SystemSetup& system, TrialDate& date, bool has_rounds,
                 const LiveReport& report) {
    const Setup setup = setup_of_trial(system);
    Observed seen{.servers = setup.servers};
    seen.facts.on_opened = [&](const std::string& path) { date.on_opened(path, report); };
    report.progress->has_no_server_code = true;
    SyncWatch watch;
    {
        Simulation simulation(
            setup, 1,
            {.observer = &watch, .events = &report.progress->events, .executable = &seen.facts});
        const bool has_clients = system.can().serves_clients;
        if (const std::string why = simulation.await_setup(); !why.empty()) {
            seen.clients.mistake = "--setup: in a trial run, " + why + "\nserver 1 has run";
        } else if (has_clients) {
            seen.clients = try_clients(setup, simulation, seen.facts, has_rounds,
                                       [&] { report.note("answered"); });
        } else {
            seen.clients = try_without_clients(setup, simulation, seen.facts);
        }
        const Instant rested = simulation.now() + kRest;
        // A server may start later than the majority.
        const auto is_over = [&](Instant now) {
            const std::size_t senders = seen.facts.senders.size();
            return now >= rested + (senders == 0 || senders == setup.servers ? Duration()
                                                                             : kTimeForFirstAnswer);
        };
        while (seen.clients.mistake.empty() && !is_over(simulation.time_of_next_event()) &&
               simulation.step()) {
        }
        seen.without_faults = seen.facts;
        if (!has_clients && !system.traits->takes_election_timeout)
            seen.failover = std::max(seen.clients.first_answer, kUnmeasuredFailover);
        if (has_clients && has_rounds && seen.clients.mistake.empty()) {
            seen.failover =
                try_failovers(setup, simulation, std::max(seen.clients.slowest, milliseconds(10)));
            if (has_disk(system.executable) && seen.facts.has_entry_lines &&
                seen.facts.states.at(1).term > 0)
                seen.shows_log_again = shows_log_again(simulation, seen.facts);
        }
    }
    seen.has_synced = watch.has_synced;
    return seen;
}

std::string with_output(const std::string& words, const std::string& output) {
    return output.empty() ? words : words + "; its last lines:\n" + indented(output, "  ");
}

// Empty if all that the user has named takes part.
std::string mistake_of_processes(const Executable& executable, const Observed& seen) {
    const ExecutableFacts& facts = seen.without_faults;
    if (executable.client == kNoClient && facts.senders.empty()) return "";
    if (!executable.client_command.empty() && executable.client != kNoClient &&
        !facts.ports_of_client_program.contains(facts.client_port)) {
        return fmt::format(
            "--client-exec: no client uses this program, because the server itself listens on "
            "their port {}; give the port of the program with --client line:PORT",
            facts.client_port);
    }
    // Servers that replicate nothing may be right until a fault comes, but they must be there.
    for (uint32_t id = 1; id <= seen.servers; ++id) {
        if ((facts.senders.empty() ? facts.answerers : facts.senders).contains(id)) continue;
        return fmt::format(
            "--exec: in a trial run without faults, server {} sends nothing to the other servers; "
            "does its command fit it, and do the others know it?",
            id);
    }
    return "";
}

// Adds what the lines of all servers together show. Returns the mistake of the patterns, if any.
std::string learn_from_lines(const Executable& executable, const Observed& seen,
                             ExecutableTraits* traits, worker::TriedExecutable* tried) {
    const ExecutableFacts& facts = seen.facts;
    std::size_t leaders = 0;
    uint64_t lowest = UINT64_MAX;
    uint64_t highest = 0;
    for (const auto& [id, state] : seen.without_faults.states) {
        leaders += state.role == WT_LEADER && state.term > 0 ? 1 : 0;
        lowest = std::min(lowest, state.commit);
        highest = std::max(highest, state.commit);
    }
    traits->shows_leaders = leaders > 0;
    // An index that is printed only now and then would make a correct server seem to lag.
    traits->shows_commit = !traits->lacks_clients && leaders > 0 && lowest == highest &&
                           lowest >= seen.without_faults.answers[WT_WRITE].done;
    traits->shows_log = facts.has_entry_lines && traits->reports && seen.shows_log_again;
    if (facts.has_entry_lines && !traits->reports)
        tried->add_warnings("the entries that the servers print are not used without report lines");
    if (!seen.shows_log_again) {
        tried->set_lost_log(
            "the logs were not checked: after a restart in the trial run, server 1 has printed a "
            "report line with an empty log; before that line, print each entry that it reads from "
            "its disk");
    }
    if (!executable.status.empty() && leaders == 0) {
        return with_output(
            "--status: in a trial run, no pattern shows the leader and its term\nserver 1 has run",
            facts.last_lines);
    }
    if (!executable.status.empty() && leaders == facts.states.size()) {
        return "--status: in a trial run, all servers seem to lead; does a pattern also fit lines "
               "about other servers? {id} fits only a server's own id";
    }
    if (traits->shows_commit || traits->lacks_clients) return "";
    if (facts.names_commit) {
        return "--status: in a trial run, {commit} does not show each new commit index of each "
               "server, so it cannot be used; remove it";
    }
    if (highest > 0)
        tried->add_warnings("the commit index is not used, because not all servers print each one");
    return "";
}

worker::TriedExecutable try_here(const SystemSetup& system, TrialDate& date, bool has_rounds,
                                 const LiveReport& report) {
    worker::TriedExecutable tried;
    if (const std::optional<Error> missing = missing_for_executables()) {
        tried.set_error("--exec: " + missing->message);
        return tried;
    }
    const Observed seen = observe(system, date, has_rounds, report);
    const ExecutableFacts& facts = seen.facts;
    ExecutableTraits traits = system.traits.value();
    for (const auto field : ExecutableTraits::kFields) traits.*field |= facts.printed.*field;
    traits.cas = seen.clients.cas;
    traits.syncs_files &= seen.has_synced;
    traits.replicates = !facts.senders.empty();
    std::string mistake = seen.clients.mistake;
    if (!seen.clients.is_served && facts.answers[WT_WRITE].not_understood == 0)
        mistake = with_output(mistake, facts.last_lines);
    if (mistake.empty()) mistake = mistake_of_processes(system.executable, seen);
    if (mistake.empty()) mistake = learn_from_lines(system.executable, seen, &traits, &tried);
    tried.set_error(mistake);
    for (const std::string& warning : seen.clients.warnings) tried.add_warnings(warning);
    for (const auto field : ExecutableTraits::kFields) tried.add_traits(traits.*field);
    const ServerTimes times =
        times_of(seen.clients.first_answer, seen.failover, traits.takes_election_timeout);
    tried.set_start_nanos(times.start.nanos);
    tried.set_failover_nanos(times.failover.nanos);
    tried.set_files_digest(facts.inputs.files);
    tried.set_processor_digest(facts.inputs.processor);
    return tried;
}

// In the words of Wavetank, of the C library, of shells and of common runtimes.
bool tells_of_missing_file(std::string text) {
    for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    return std::ranges::any_of(
        std::array{"no such", "nosuchfile", "not exist", "not found", "notfound", "not find",
                   "not open", "unable to access", "no module", "readable folder"},
        [&](const char* words) { return text.find(words) != text.npos; });
}

Error error_of_early_end(const ProcessEnd& end, bool is_maelstrom) {
    const Finding finding = finding_of(end);
    const std::string what = finding.message.substr(0, finding.message.find("; its output:\n"));
    const std::string output = end.output.substr(0, end.output.rfind("broken rule: "));
    std::string words =
        with_output("--exec: a trial run has ended: " + std::string(lines_of(what).back()),
                    without_reasons_of_adapter(output));
    if (words.ends_with('\n')) words.pop_back();
    if (is_maelstrom || !tells_of_missing_file(words)) return Error{words};
    return Error{
        words +
        "\nA server starts in its empty folder {dir}, and sees the current directory as /app. "
        "./NAME becomes /app/NAME only in the words of the command. In a script or a search path, "
        "write /app, as in /app/main.py or PYTHONPATH=/app. Allow other folders with --read."};
}

// Large servers need many seconds, in which nothing else is printed.
std::function<void()> progress_on_terminal() {
    using Clock = std::chrono::steady_clock;
    return [began = Clock::now(), due = std::chrono::seconds(3)]() mutable {
        if (Clock::now() < began + due || ::isatty(STDERR_FILENO) == 0) return;
        std::cerr << fmt::format("the trial run of three servers has taken {} s so far\n",
                                 due.count());
        due *= 2;
    };
}

Result<SystemSetup> try_in_worker(TrialDate date, Duration timeout, bool has_rounds = true) {
    const Executable executable = date.executable();
    const Result<ExecutableTraits> named = traits_of(executable);
    if (!named.ok()) return named.error();
    SystemSetup system{.executable = executable, .traits = named.value()};
    const auto run = [&](const RunTask&, const LiveReport& report) {
        return try_here(system, date, has_rounds, report).SerializeAsString();
    };
    const TaskResult made = run_in_one_worker({.timeout = timeout, .waits_for_slow_runs = true},
                                              {.run = run, .tick = progress_on_terminal()});
    const auto result = message_in<worker::TriedExecutable>(made.result);
    if (const auto* end = std::get_if<ProcessEnd>(&result)) {
        if (end->signal != 0) std::raise(end->signal);
        if (date.moves_by(made.notes)) return try_in_worker(std::move(date), timeout, has_rounds);
        // A server that has served and then crashes has a bug. Its runs may show that, with a seed,
        // and otherwise they do not pass. A shorter trial finds out what it prints.
        if (!made.notes.empty() && finding_of(*end).verdict() == Verdict::Fail) {
            if (!has_rounds) return system;
            Result<SystemSetup> shorter = try_in_worker(std::move(date), timeout, false);
            if (shorter.ok()) system = std::move(shorter.value());
            system.left_out.push_back(
                {RequirementKind::OfCheck, "trial",
                 "a server has crashed in the trial run, which reads, writes and swaps, also with "
                 "missing keys, and interrupts each server: " +
                     first_line_of(finding_of(*end).message)});
            return system;
        }
        return error_of_early_end(*end, executable.client.starts_with(kMaelstromClient));
    }
    const auto& tried = std::get<worker::TriedExecutable>(result);
    if (!tried.error().empty()) return Error{printable(tried.error())};
    for (const std::string& warning : tried.warnings())
        std::cerr << "warning: " << printable(warning) << "\n";
    ExecutableTraits traits;
    int place = 0;
    for (const auto field : ExecutableTraits::kFields) traits.*field = tried.traits(place++);
    system.traits = traits;
    system.inputs = {tried.files_digest(), tried.processor_digest()};
    system.times = {Duration{tried.start_nanos()}, Duration{tried.failover_nanos()}};
    if (!tried.lost_log().empty())
        system.left_out.push_back({RequirementKind::OfCheck, "log", tried.lost_log(), true});
    return system;
}

// Maelstrom names its nodes from n0, but its documentation from n1, and there are nodes that need
// either.
Result<SystemSetup> try_with_any_names(Executable executable, Duration timeout, bool keeps_date) {
    if (executable.client != kMaelstromClient)
        return try_in_worker({executable, keeps_date}, timeout);
    const auto has_not_crashed = [](const Result<SystemSetup>& system) {
        return system.ok() && system.value().left_out.empty();
    };
    executable.client += ":n0";
    Result<SystemSetup> from_zero = try_in_worker({executable, keeps_date}, timeout);
    if (has_not_crashed(from_zero)) return from_zero;
    executable.client.back() = '1';
    Result<SystemSetup> from_one = try_in_worker({executable, keeps_date}, timeout);
    return has_not_crashed(from_one) ? from_one : from_zero;
}

}  // namespace
}  // namespace executable_trial

Result<SystemSetup> load_executable(const Executable& executable, const std::string& upgrade,
                                    Duration timeout, bool keeps_date) {
    if (!upgrade.empty() && !has_disk(executable))
        return Error{"--upgrade: the node has no {dir}, from which the new version could start"};
    Result<SystemSetup> system =
        executable_trial::try_with_any_names(executable, timeout, keeps_date);
    if (!system.ok() || upgrade.empty()) return system;
    Executable later = system.value().executable;
    later.command = upgrade;
    const Result<SystemSetup> upgraded = executable_trial::try_in_worker(
        {later, keeps_date && !sets_date(executable.command)}, timeout);
    if (!upgraded.ok()) return Error{"with the command of --upgrade, " + upgraded.error().message};
    system.value().upgrade = upgraded.value().executable.command;
    const ExecutableTraits before = system.value().traits.value();
    const ExecutableTraits after = upgraded.value().traits.value();
    if (before.cas && !after.cas) {
        return Error{
            "--upgrade: in a trial run without faults, this command does not serve "
            "compare-and-set, but that of --exec does"};
    }
    system.value().traits = before.upgraded_to(after);
    system.value().left_out.append_range(upgraded.value().left_out);
    ServerTimes& times = system.value().times;
    times = {std::max(times.start, upgraded.value().times.start),
             std::max(times.failover, upgraded.value().times.failover)};
    system.value().inputs.files += upgraded.value().inputs.files;
    return system;
}

}  // namespace wavetank
