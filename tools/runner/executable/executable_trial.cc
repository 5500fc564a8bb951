#include "tools/runner/executable/executable_trial.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <csignal>
#include <cstdio>

#include "core/base/text.h"
#include "sim/hosting/trial.h"
#include "sim/observe/observation.h"
#include "sim/run/simulation.h"
#include "tools/runner/executable/trial_date.h"
#include "tools/runner/workers/isolated.h"
#include "worker.pb.h"

namespace wavetank {
namespace executable_trial {
namespace {

// With these, each operation has each of its outcomes several times.
constexpr uint64_t kOperations = 64;
constexpr uint32_t kKeys = 8;
constexpr uint32_t kValues = 2;
constexpr Duration kTimeForFirstAnswer = seconds(40);
// In this time the followers learn of the last commit.
constexpr Duration kRest = seconds(1);

class SyncWatch final : public Observer {
 public:
    void on_library_file_sync() override { has_synced = true; }
    bool has_synced = false;
};

Setup setup_of_trial(const SystemSetup& system) {
    Setup setup;
    setup.system = system;
    setup.oracles = false;
    setup.liveness.owed = false;
    setup.duration = seconds(300);
    WorkloadSetup& clients = setup.workload;
    clients.clients = 1;
    clients.operations_max = kOperations;
    clients.operation_timeout = seconds(2);
    clients.think = {.kind = LatencyKind::Constant, .base = milliseconds(10)};
    clients.keys = kKeys;
    clients.values = ValueDomain::Small;
    clients.small_values = kValues;
    clients.mix = {.get = 1, .put = 1, .append = 0, .cas = system.exports.cas, .erase = 0};
    return setup;
}

// Sends one note, at the first answer.
ExecutableFacts run(const SystemSetup& system, Observer* observer, TrialDate& date,
                    const LiveReport& report) {
    ExecutableFacts facts{
        .on_opened = [&](const std::string& path) { date.on_opened(path, report); }};
    report.progress->has_no_server_code = true;
    {
        Simulation simulation(
            setup_of_trial(system), 1,
            {.observer = observer, .events = &report.progress->events, .executable = &facts});
        bool is_answered = false;
        Instant end = Instant{} + kTimeForFirstAnswer;
        for (Instant now; (now = simulation.time_of_next_event()) < end && simulation.step();) {
            uint64_t answers = 0;
            for (const ExecutableFacts::Answers& each : facts.answers)
                answers += each.done + each.absent;
            if (answers > 0 && !std::exchange(is_answered, true)) {
                end = Instant::never();
                report.note("answered");
            }
            if (answers + simulation.unanswered() >= kOperations) end = std::min(end, now + kRest);
        }
    }
    return facts;
}

std::string with_output(const std::string& words, const std::string& output) {
    return output.empty() ? words : words + "; its last lines:\n" + indented(output, "  ");
}

// Empty if the client fits the server.
std::string mistake_of_client(const ExecutableFacts& facts) {
    const ExecutableFacts::Answers& reads = facts.answers[WT_READ];
    const ExecutableFacts::Answers& writes = facts.answers[WT_WRITE];
    const auto not_understood = [](const char* what, const ExecutableFacts::Answers& answers) {
        return fmt::format("--client: no answer to {} is understood; the server has said '{}'",
                           what, answers.example);
    };
    if (writes.not_understood > 0 && writes.done == 0) return not_understood("a write", writes);
    if (reads.not_understood > 0 && reads.done == 0)
        return not_understood("a read of a key that exists", reads);
    if (reads.not_understood > 0 && reads.absent == 0)
        return not_understood("a read of a missing key", reads);
    // If only some values are wrong, the server has a bug, which its runs will show.
    if (facts.unwritten_reads > 0 && (facts.unwritten_reads == reads.done || reads.absent == 0)) {
        return fmt::format(
            "--client: in a trial run without faults, {}; one has returned the value '{}', which "
            "no client has written",
            reads.absent == 0 ? "no read says that a key is missing"
                              : "no read returns a value as the server got it",
            facts.unwritten_example);
    }
    if (writes.done > 0 && reads.done + reads.absent > 0) return "";
    const std::string closed = fmt::format(
        "no server listens on its port; clients have tried port {} of server 1, which has opened "
        "{}{}",
        facts.client_port, facts.open_ports.empty() ? "none" : "",
        fmt::join(facts.open_ports, ", "));
    const char* what = facts.requests == 0  ? closed.c_str()
                       : writes.done > 0    ? "the servers store values, but serve no read"
                       : facts.refusals > 0 ? "the servers refuse to serve; can they reach each "
                                              "other, and elect a leader?"
                                            : "the servers do not answer; is it their protocol?";
    return with_output(
        fmt::format("--client: in a trial run without faults, {}\nserver 1 has run for {} or more",
                    what, to_string(kTimeForFirstAnswer)),
        facts.last_lines);
}

// Empty if the patterns fit the log.
std::string mistake_of_patterns(const ExecutableFacts& facts, std::size_t leaders) {
    if (leaders == 0) {
        return with_output(
            "--status: in a trial run, no pattern shows the leader and its term\nserver 1 has run",
            facts.last_lines);
    }
    if (leaders < facts.states.size()) return "";
    return "--status: in a trial run, all servers seem to lead; does a pattern also fit lines "
           "about other servers? {id} fits only a server's own id";
}

void learn_from_answers(const ExecutableFacts& facts, bool has_cas,
                        worker::TriedExecutable* tried) {
    const ExecutableFacts::Answers& cas = facts.answers[WT_CAS];
    const bool is_served =
        cas.not_understood > 0 ? cas.done > 0 && cas.absent > 0 : cas.done + cas.absent > 0;
    tried->set_cas(is_served);
    if (has_cas && !is_served) {
        tried->add_warnings(
            "the server does not answer compare-and-set, so clients only read and write" +
            (cas.example.empty() ? "" : "; it has said '" + cas.example + "'"));
    }
    for (const int kind : {WT_WRITE, WT_READ}) {
        const ExecutableFacts::Answers& answers = facts.answers[static_cast<std::size_t>(kind)];
        if (answers.not_understood == 0) continue;
        tried->add_warnings(
            fmt::format("some answers are not understood, so their outcome is unknown; one is '{}'",
                        answers.example));
        return;
    }
}

worker::TriedExecutable try_here(const SystemSetup& system, TrialDate& date,
                                 const LiveReport& report) {
    worker::TriedExecutable tried;
    const MachineForExecutables machine = try_machine();
    if (machine.missing) {
        tried.set_error("--exec: " + machine.missing->message);
        return tried;
    }
    if (!machine.hides_rdrand) {
        tried.add_warnings(
            "this processor cannot hide its instruction rdrand, so the runs of a server that uses "
            "it, as std::random_device does, do not repeat");
    }
    SyncWatch watch;
    const ExecutableFacts facts = run(system, &watch, date, report);
    std::size_t leaders = 0;
    uint64_t lowest = UINT64_MAX;
    uint64_t highest = 0;
    for (const auto& [id, state] : facts.states) {
        leaders += state.role == WT_LEADER && state.term > 0 ? 1 : 0;
        lowest = std::min(lowest, state.commit);
        highest = std::max(highest, state.commit);
    }
    tried.set_error(mistake_of_client(facts));
    if (tried.error().empty() && !system.executable.status.empty())
        tried.set_error(mistake_of_patterns(facts, leaders));
    learn_from_answers(facts, system.exports.cas, &tried);
    tried.set_syncs_files(watch.has_synced);
    tried.set_shows_term(leaders > 0);
    // An index that is printed only now and then would make a correct server seem to lag.
    tried.set_shows_indexes(leaders > 0 && lowest == highest &&
                            lowest >= facts.answers[WT_WRITE].done);
    if (highest > 0 && !tried.shows_indexes())
        tried.add_warnings("the commit index is not used, because not all servers print each one");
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
    std::string words = with_output(
        "--exec: a trial run without faults has ended: " + std::string(lines_of(what).back()),
        without_reasons_of_adapter(output));
    if (words.ends_with('\n')) words.pop_back();
    if (is_maelstrom || !tells_of_missing_file(words)) return Error{words};
    return Error{
        words +
        "\nA server starts in its empty folder {dir}, and sees the current directory as /app. "
        "./NAME becomes /app/NAME only in the words of the command. In a script or a search path, "
        "write /app, as in /app/main.py or PYTHONPATH=/app. Allow other folders with --read."};
}

Result<SystemSetup> try_in_worker(TrialDate date, Duration timeout) {
    const Executable executable = date.executable();
    const Result<LibraryExports> exports = exports_of(executable);
    if (!exports.ok()) return exports.error();
    SystemSetup system{.exports = exports.value(), .executable = executable};
    const auto run = [&](const RunTask&, const LiveReport& report) {
        return try_here(system, date, report).SerializeAsString();
    };
    const TaskResult made =
        run_in_one_worker({.timeout = timeout, .waits_for_slow_runs = true}, {.run = run});
    const auto result = message_in<worker::TriedExecutable>(made.result);
    if (const auto* end = std::get_if<ProcessEnd>(&result)) {
        if (end->signal != 0) std::raise(end->signal);
        if (date.moves_by(made.notes)) return try_in_worker(std::move(date), timeout);
        // A server that has served and then crashes has a bug, which its runs will show.
        if (!made.notes.empty() && finding_of(*end).verdict() == Verdict::Fail) return system;
        return error_of_early_end(*end, executable.client.starts_with(kMaelstromClient));
    }
    const auto& tried = std::get<worker::TriedExecutable>(result);
    if (!tried.error().empty()) return Error{printable(tried.error())};
    for (const std::string& warning : tried.warnings())
        fmt::print(stderr, "warning: {}\n", printable(warning));
    system.exports.cas = tried.cas();
    system.exports.indexes = !tried.shows_indexes();  // they are all copies of one
    system.exports.habits.shows_term = tried.shows_term();
    system.exports.habits.shows_indexes = tried.shows_indexes();
    system.exports.habits.syncs_files &= tried.syncs_files();
    system.inputs = {tried.files_digest(), tried.processor_digest()};
    return system;
}

// Maelstrom names its nodes from n0, but its documentation from n1, and there are nodes that need
// either.
Result<SystemSetup> try_with_any_names(Executable executable, Duration timeout, bool keeps_date) {
    if (executable.client != kMaelstromClient)
        return try_in_worker({executable, keeps_date}, timeout);
    executable.client += ":n0";
    Result<SystemSetup> from_zero = try_in_worker({executable, keeps_date}, timeout);
    if (from_zero.ok() && !from_zero.value().inputs.files.empty()) return from_zero;
    executable.client.back() = '1';
    Result<SystemSetup> from_one = try_in_worker({executable, keeps_date}, timeout);
    return from_one.ok() && !from_one.value().inputs.files.empty() ? from_one : from_zero;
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
    system.value().exports = system.value().exports & upgraded.value().exports;
    system.value().inputs.files += upgraded.value().inputs.files;
    return system;
}

}  // namespace wavetank
