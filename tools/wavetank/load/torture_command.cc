// `wavetank torture`: a local cluster, load, faults, and a verdict.
#include <fmt/format.h>

#include <csignal>
#include <filesystem>

#include "core/process/signal_guard.h"
#include "reports/session.h"
#include "tools/real/torture/torture_stage.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/load/commands.h"
#include "tools/wavetank/load/torture_replay.h"
#include "tools/wavetank/load/user_data.h"

namespace wavetank {
namespace {

Result<TortureCall> read_call(const Arguments& given) {
    TortureCall call{.directory = option::kDir.text(given)};
    if (call.directory.empty()) return Error{"--dir is missing"};
    call.plan.span = seconds(60);
    option::kDuration.read(given, &call.plan.span);
    option::kConcurrency.read(given, &call.plan.lanes);
    option::kServers.read(given, &call.size.servers);
    option::kSeed.read(given, &call.plan.seed);
    option::kPort.read(given, &call.size.first_port);
    call.plan.disasters = option::kDisasters.in(given);
    call.skew_clocks = option::kSkewClocks.in(given);
    call.namespaces = call.plan.has_plain_links = option::kNamespaces.in(given);
    if (call.namespaces && call.size.servers > ServerNetworks::kServersMax) {
        return Error{
            fmt::format("--namespaces is for {} servers at most", ServerNetworks::kServersMax)};
    }
    return call;
}

// The history is judged before the replay begins, which takes some time.
int report(const Program& program, const LocalCluster& cluster, const TortureResult& result,
           bool has_past) {
    program.out << result.counts << "\n";
    (result.has_crash ? program.err : program.out) << result.words << "\n" << std::flush;
    const TortureReplay replay = replay_torture(
        program, cluster, result.has_crash ? Verdict::Fail : result.history, has_past);
    if (replay.signal != 0) {
        program.err << "interrupted: no verdict\n";
        return kExitSignal + replay.signal;
    }
    program.out << fmt::format("history {}\nreplay {}\n", name_of(result.history), replay.words);
    program.out << "verdict " << name_of(replay.verdict) << "\n";
    return exit_code(replay.verdict);
}

Result<TortureResult> start_and_play(const Program& program, const TortureCall& call, Stage& stage,
                                     const SignalGuard& signals) {
    const std::optional<Error> problem = begin_recordings(program, stage.cluster, call.plan.span);
    if (problem) return *problem;
    return run_on_stage(
        call, stage,
        {.machine = program.machine,
         .interrupted = [&signals] { return signals.caught() != 0; },
         .tell =
             [&program](const std::string& line) { program.err << line << "\n"
                                                               << std::flush; }});
}

// A closed terminal must not leave the servers behind. Under nohup the test goes on. The shell and
// the kernel both send the signal, which must not count as a second one.
void end_on_hangup() {
    const auto before = std::signal(SIGHUP, [](int) {
        std::signal(SIGHUP, SIG_IGN);
        std::raise(SIGTERM);
    });
    if (before == SIG_IGN) std::signal(SIGHUP, SIG_IGN);
}

Result<int> torture(const Program& program, const TortureCall& call) {
    end_on_hangup();
    std::optional<SignalGuard> signals(std::in_place, SignalGuard::Second::Ends);
    Result<Stage> stage = set_stage(call);
    if (!stage.ok()) return stage.error();
    const LocalCluster& cluster = stage.value().cluster;
    program.out << fmt::format("seed {}\nbuild {}\n{} servers for {} in {}\n", call.plan.seed,
                               to_string(build_info()), cluster.servers().size(),
                               to_string(call.plan.span), call.directory)
                << std::flush;
    const bool has_past = has_run_before(cluster);
    const Result<TortureResult> result = start_and_play(program, call, stage.value(), *signals);
    if (signals->caught() != 0) {
        take_down_ours(stage.value());
        remove_recordings(cluster);
        program.err << "interrupted: no verdict; the servers that it started are stopped\n";
        return kExitSignal + signals->caught();
    }
    take_down(stage.value());
    signals.reset();
    if (!result.ok()) return result.error();
    return report(program, cluster, result.value(), has_past);
}

std::optional<Error> refuse_disasters(const Program& program, const std::string& directory) {
    if (!program.examples.empty()) {
        return Error{
            "--disasters is for the key-value store; the simulator can restore any application"};
    }
    const Result<LocalCluster> cluster = LocalCluster::open(directory);
    if (!cluster.ok()) return std::nullopt;
    for (const DeployedServer& server : cluster.value().deployment().servers) {
        if (std::filesystem::exists(cluster.value().data_of(server.id))) {
            return Error{"--disasters removes the data of servers, so it needs a new DIR"};
        }
        if (server.role != DeployedRole::Voter || cluster.value().deployment().credentials) {
            return Error{"--disasters needs a cluster of voters only, without TLS"};
        }
    }
    return std::nullopt;
}

Result<int> run_torture(const Program& program, const Arguments& arguments) {
    if (!arguments.words.empty()) {
        return Error{fmt::format("'{}' belongs to no option", arguments.words.front())};
    }
    Result<TortureCall> call = read_call(arguments);
    if (!call.ok()) return call.error();
    if (call.value().plan.disasters) {
        if (auto refusal = refuse_disasters(program, call.value().directory)) return *refusal;
    }
    const bool is_new = !std::filesystem::exists(LocalCluster::file_in(call.value().directory));
    if (!is_new && (option::kServers.in(arguments) || option::kPort.in(arguments))) {
        program.err << "the cluster exists, so --servers and --port have no effect\n";
    }
    if (!is_new && !option::kYes.in(arguments)) {
        if (auto error = refuse_examples(program, call.value().directory)) return *error;
    }
    call.value().size.whole_log = !program.examples.empty();  // an application is judged by it
    const auto code = torture(program, call.value());
    // Without the mark, the next run asks for --yes.
    if (!program.examples.empty() && !option::kYes.in(arguments))
        std::ignore = mark_as_test_data(call.value().directory);
    return code;
}

}  // namespace

constexpr CommandRow kTortureRows[] = {
    row::text(R"(usage: wavetank torture --dir DIR [OPTIONS]

Puts load on a real cluster on this machine while it kills and pauses servers
and cuts links. Then it checks that no acknowledged write is lost, that the
history is linearizable, and that all servers have the same state. It also
replays the servers' recordings and checks them against the safety rules.

)"),
    row::option(option::kDir, "DIR", "the cluster ('wavetank cluster'); created if DIR has none"),
    row::option(option::kDuration, "TIME", "how long the test lasts; default 60s"),
    row::option(option::kSeed, "N", "determines which faults happen when; default 1",
                NumberRange{.min = 1}),
    row::option(option::kConcurrency, "N", "number of concurrent operations, 1 to 60; default 16",
                NumberRange{1, 60}),
    row::option(option::kServers, "N", "size of a new cluster, 3 to 99; default 5",
                NumberRange{3, 99}),
    row::option(option::kPort, "P", "port of the first server of a new cluster; default 7001",
                NumberRange{.min = 1, .max = UINT16_MAX - 99}),
    row::option(option::kNamespaces, "",
                "give servers their own network namespaces, and cut real links; needs root and a "
                "new DIR. The servers use TLS, and the namespaces end with the test"),
    row::text(R"(
example:
  wavetank torture --dir /tmp/tortured --duration 30m --seed 7

exit code: 0 passed, 1 failed, 2 unknown, 64 wrong usage, 130 Ctrl-C
)"),
    row::more(),
    row::text(R"(
It runs a scenario with a nemesis, as 'wavetank run --real' does, and writes it
to DIR/torture.textproto; 'wavetank run' can simulate that file.

It kills one server, several or all (kill -9), and starts them again. It cuts
off a minority or the leader, and cuts links in one direction or in a pattern;
by loss, delay or reset. A server that exits on its own is a failure.

more options:
)"),
    row::option(
        option::kDisasters, "",
        "after a third of the time, make a backup under load, lose all disks, and restore it. "
        "After two thirds, lose all disks but one, recover that server, and add the others. Needs "
        "a new DIR, with voters only and without TLS; only for the key-value store"),
    row::option(
        option::kYes, "",
        "send your application's examples even if the cluster has data, which they may change"),
    row::option(option::kSkewClocks, "",
                "skew a server's clock by up to a day at each start, and check that the state does "
                "not count the skew as elapsed time; needs libfaketime"),
    row::text(R"(
The recordings of a test that has not passed stay in DIR/recording-N, for
'wavetank replay --recorded'. If the replay cannot check everything, it says
why, and the verdict is unknown. Only a cluster that has run before may pass
with incomplete recordings.

The cluster is started with a relay ('wavetank cluster start --cuttable'), and
stopped at the end. If it is already running, it must have a relay, and its
servers are restarted. If it was made with --tls, it uses TLS here, too.

Ctrl-C, SIGTERM or SIGHUP ends the test without a result, and stops the servers
and a relay that it has started. After a second signal they keep running.
)"),
};

constexpr CommandTable kTortureCommand{.name = "torture",
                                       .summary = "test a real local cluster under load and faults",
                                       .rows = kTortureRows,
                                       .run = run_torture};

}  // namespace wavetank
