// The conditions for rounds of bare majorities (sim/fault/majority/rounds.h). They are fast and
// without random losses, so that a round can stop the servers at each step, and can be judged.
#include "scenarios/generate/swarm_parts.h"

namespace wavetank {

uint64_t percent_with_rounds(const SystemSetup& system) {
    // The oracles see each step of our own Raft, so its defects need to do no harm.
    if (system.empty() || !system.can().serves_clients) return 0;
    if (system.is_executable()) return 85;
    return system.can().admin_requests ? 20 : 40;
}

void draw_majority_rounds(Draws& draws, const SystemSetup& system, Setup* setup) {
    constexpr uint32_t kSizes[] = {3, 3, 3, 5, 5};
    constexpr uint32_t kValueBytes[] = {0, 0, 0, 200, 700};
    constexpr CrashRule kRules[] = {CrashRule::LoseAll, CrashRule::Torn, CrashRule::Torn};
    setup->servers = draws.one_of("rounds.servers", kSizes);
    setup->network.latency =
        uniform(microseconds(300), draws.scaled_time("rounds.link", {microseconds(500), {1, 6}}));
    setup->disk.write =
        uniform(microseconds(100), draws.scaled_time("rounds.disk", {microseconds(200), {1, 15}}));
    setup->disk.on_crash = draws.one_of("rounds.on_crash", kRules);
    // A client has its answer before the next message of a server arrives.
    setup->client_network.latency = {.kind = LatencyKind::Constant, .base = microseconds(20)};
    Options& options = setup->options;
    options.heartbeat_interval = milliseconds(20);
    options.election_timeout_min = milliseconds(100);
    options.election_timeout_max = milliseconds(200);
    if (system.can().takes_other_options && draws.happens("rounds.snapshots", 60))
        options.snapshot_entries = draws.scaled("rounds.snapshot_entries", {2, 30});
    WorkloadSetup& workload = setup->workload;
    workload.clients = 0;
    workload.patient = false;
    workload.value_bytes = draws.one_of("rounds.value_bytes", kValueBytes);
    if (system.can().sockets && draws.happens("rounds.small_buffers", 12)) {
        setup->socket_buffer_bytes = 4096;
        setup->network.latency = uniform(microseconds(300), microseconds(500));
        workload.value_bytes = 1000;
    }
    setup->nemesis = {.majority_rounds = 30};
    setup->duration = {};
    follow_server_times(system, setup);
    workload.operation_timeout = std::max(options.election_timeout_max, system.times.failover) * 8;
}

}  // namespace wavetank
