// A relay cuts the links, or each server has a network namespace.
#include "tools/real/torture/torture_stage.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <cerrno>
#include <csignal>
#include <filesystem>

#include "tools/real/torture/skewed_clocks.h"
#include "tools/relay/control.h"

namespace wavetank {
namespace {

constexpr Duration kStagePatience = seconds(60);

void note_others(Stage& stage) {
    for (const ServerId id : stage.cluster.servers()) {
        if (const auto process = stage.cluster.process(id).find()) stage.others.insert(*process);
    }
    if (const auto process = stage.cluster.relay().find()) stage.others.insert(*process);
}

// Two tests would take each other's kills for crashes.
Result<OwnedDescriptor> lock_folder(const std::string& folder) {
    OwnedDescriptor lock(::open(folder.c_str(), O_RDONLY | O_CLOEXEC));
    if (::flock(lock.number(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        return Error{fmt::format("another torture uses {}", folder)};
    }
    return lock;
}

Result<Stage> set_stage_with_relay(const TortureCall& call) {
    const bool there = std::filesystem::exists(LocalCluster::file_in(call.directory));
    Result<LocalCluster> cluster = there ? LocalCluster::open(call.directory)
                                         : LocalCluster::create(call.directory, call.size);
    if (!cluster.ok()) return cluster.error();
    // A lost host would be taken for a server that has ended.
    if (cluster.value().on_hosts()) {
        return Error{"torture is for a cluster on this machine; `run --real --hosts` tests hosts"};
    }
    auto lock = lock_folder(call.directory);
    if (!lock.ok()) return lock.error();
    Stage stage{.cluster = std::move(cluster.value()), .lock = std::move(lock.value())};
    if (stage.cluster.servers().size() < 3) {
        return Error{"the cluster has less than three servers: no majority survives a fault"};
    }
    if (auto problem = stage.cluster.make_cuttable()) return *problem;
    note_others(stage);
    if (auto problem = stage.cluster.start_relay()) return *problem;
    // Ends cuts and pauses that an interrupted run has left.
    const Result<Cuts> whole = stage.cluster.tell_relay(kOrderHeal, {});
    if (!whole.ok()) return whole.error();
    for (const ServerId id : stage.cluster.servers()) stage.cluster.process(id).signal(SIGCONT);
    return stage;
}

Result<Stage> set_stage_in_namespaces(const TortureCall& call) {
    if (std::filesystem::exists(LocalCluster::file_in(call.directory))) {
        return Error{fmt::format("--namespaces needs a new DIR; {} has a cluster", call.directory)};
    }
    auto made = ServerNetworks::make(call.size.servers);
    if (!made.ok()) return made.error();
    ServerNetworks* networks = made.value().get();
    const Result<Deployment> plain = LocalCluster::new_deployment(call.size);
    if (!plain.ok()) return plain.error();
    std::vector<Deployment> seen;
    for (uint32_t server = 1; server <= call.size.servers; ++server) {
        seen.push_back(networks->seen_by(server, plain.value()));
    }
    Result<LocalCluster> cluster =
        LocalCluster::create_with_tls(call.directory, networks->for_clients(plain.value()), seen);
    if (!cluster.ok()) return cluster.error();
    auto lock = lock_folder(call.directory);
    if (!lock.ok()) return lock.error();
    cluster.value().surround_with(
        [networks](ServerId server, const auto& what) { return networks->inside(server, what); });
    return Stage{.cluster = std::move(cluster.value()),
                 .networks = std::move(made.value()),
                 .lock = std::move(lock.value())};
}

// Those that run are started again, so that they record. Returns the status of the leader.
Result<ServerStatus> start_all(const LocalCluster& cluster) {
    for (const ServerId id : cluster.servers()) cluster.process(id).signal(SIGTERM);
    for (const ServerId id : cluster.servers()) cluster.process(id).await_end(kStagePatience);
    for (const ServerId id : cluster.servers()) {
        if (auto problem = cluster.start(id)) return *problem;
    }
    for (const ServerId id : cluster.servers()) {
        if (auto problem = cluster.await_answer(id, kStagePatience)) return *problem;
    }
    return cluster.await_leader(kStagePatience);
}

// Also compares the time of the state with the true one.
Result<TortureResult> run_with_skew(const TortureRun& run) {
    const Result<TimeSample> first = sample_time(run.cluster, run.program.machine);
    if (!first.ok()) return TortureResult{.history = Verdict::Fail, .words = first.error().message};
    Result<TortureResult> result = play_torture(run);
    if (!result.ok() || result.value().history != Verdict::Pass) return result;
    const Result<TimeSample> last = sample_time(run.cluster, run.program.machine);
    const Result<std::string> times =
        last.ok() ? compare_times(first.value(), last.value()) : last.error();
    if (times.ok()) {
        result.value().words += "\n" + times.value();
    } else {
        result.value().history = Verdict::Fail;
        result.value().words = times.error().message;
    }
    return result;
}

}  // namespace

Result<Stage> set_stage(const TortureCall& call) {
    return call.namespaces ? set_stage_in_namespaces(call) : set_stage_with_relay(call);
}

Result<TortureResult> run_on_stage(const TortureCall& call, Stage& stage,
                                   const TortureProgram& program) {
    if (call.skew_clocks) {
        if (auto problem = skew_clocks(stage.cluster, call.plan.seed)) return *problem;
    }
    const Result<ServerStatus> leader = start_all(stage.cluster);
    if (!leader.ok()) return leader.error();
    const TortureRun run{.plan = call.plan,
                         .cluster = stage.cluster,
                         .leader = leader.value(),
                         .networks = stage.networks.get(),
                         .program = program};
    return call.skew_clocks ? run_with_skew(run) : play_torture(run);
}

void take_down(const Stage& stage) {
    for (const ServerId id : stage.cluster.servers()) {
        stage.cluster.process(id).signal(SIGCONT);  // a failure may have ended the run in a pause
        stage.cluster.process(id).signal(SIGTERM);
    }
    for (const ServerId id : stage.cluster.servers()) {
        stage.cluster.process(id).await_end(kStagePatience);
    }
    if (stage.networks) return;
    stage.cluster.relay().signal(SIGKILL);
    stage.cluster.relay().await_end(kStagePatience);
}

void take_down_ours(const Stage& stage) {
    std::vector<KeptProcess> ours;
    for (const ServerId id : stage.cluster.servers()) {
        ours.push_back(stage.cluster.process(id));
        // We may have paused this process, so resume it, whoever has started it.
        ours.back().signal(SIGCONT);
    }
    if (!stage.networks) ours.push_back(stage.cluster.relay());
    std::erase_if(ours, [&](const KeptProcess& process) {
        const std::optional<pid_t> found = process.find();
        return !found || stage.others.contains(*found);
    });
    for (const KeptProcess& process : ours) process.signal(SIGTERM);
    for (const KeptProcess& process : ours) process.await_end(kStagePatience);
}

}  // namespace wavetank
