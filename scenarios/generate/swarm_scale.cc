// Profiles with much of one thing: servers, entries or time. They have little of everything else.
#include <algorithm>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

void spread_operations(int64_t count, Setup* setup) {
    WorkloadSetup& workload = setup->workload;
    const int64_t streams = workload.clients * workload.lanes + workload.readers;
    workload.think = uniform({}, setup->duration * streams * 2 / count);
}

}  // namespace

// Partitions and crashes leave groups of every size, also of exactly one half.
void draw_large_cluster(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    setup->options.election_timeout_max = setup->options.election_timeout_min * 3;
    NemesisSetup nemesis;
    nemesis.partition = 6;
    nemesis.crash_several = nemesis.crash_leader = nemesis.transfer = 2;
    nemesis.change_members = draws.happens("large.change_members", 60) ? 6 : 0;
    nemesis.swap_disk = draws.happens("large.swap_disk", 30) ? 3 : 0;
    nemesis.interval = uniform({}, milliseconds(200));
    nemesis.duration = uniform(milliseconds(50), milliseconds(400));
    nemesis.active_max = 2;
    setup->nemesis = nemesis;
    setup->duration = milliseconds(1500);
    spread_operations(40, setup);
}

void draw_long_log(Draws& draws, Setup* setup) {
    if (draws.happens("long_log.in_database", 25)) setup->disk.storage = StorageKind::Sqlite;
    Options& options = setup->options = Options();
    setup->sessions = SessionLimits();
    WorkloadSetup& workload = setup->workload = WorkloadSetup();
    draw_short_timeouts(draws, setup);
    options.log_memory_entries = draws.scaled("long_log.in_memory", {1, 16});
    options.entries_per_message_max =
        static_cast<uint32_t>(draws.scaled("long_log.batch", {4, 256}));
    if (draws.happens("long_log.compacts", 50)) {
        options.snapshot_entries = draws.between("long_log.snapshot_entries", {60, 300});
        options.snapshot_trailing_entries = draws.between("long_log.trailing", {20, 300});
    }
    workload.clients = 2;
    workload.lanes = 4;
    workload.mix = {.get = 1, .put = 8, .append = 0, .cas = 0, .erase = 1};
    workload.value_bytes = static_cast<uint32_t>(draws.scaled("long_log.value_bytes", {1, 3000}));
    NemesisSetup nemesis;
    nemesis.isolate_leader = nemesis.one_way = 3;
    nemesis.crash = 2;
    nemesis.swap_disk = 1;
    nemesis.interval = uniform({}, milliseconds(400));
    nemesis.duration = uniform(milliseconds(200), milliseconds(700));
    nemesis.active_max = 1;
    setup->nemesis = nemesis;
    setup->duration = milliseconds(1800);
    spread_operations(1000, setup);
}

// Idle time costs only its heartbeats. 2^32 microseconds are 72 minutes.
void draw_idle_hours(Draws& draws, Setup* setup) {
    const Duration timeout = draws.scaled_time("idle.timeout", {seconds(1), {5, 40}});
    setup->options.election_timeout_min = timeout;
    setup->options.election_timeout_max = timeout * 2;
    setup->options.heartbeat_interval = timeout / 3;
    setup->duration = std::max(seconds(6000), timeout * 600);
    setup->sessions.expire_after = draws.scaled_time("idle.expire_after", {seconds(600), {1, 24}});
    WorkloadSetup& workload = setup->workload;
    workload.request_timeout = timeout;
    workload.operation_timeout = timeout * 6;
    workload.backoff = uniform({}, timeout / 2);
    if (workload.keep_alive > Duration()) workload.keep_alive = setup->sessions.expire_after / 3;
    spread_operations(static_cast<int64_t>(draws.scaled("idle.operations", {4, 40})), setup);
    NemesisSetup nemesis;
    nemesis.crash = nemesis.pause = nemesis.isolate_leader = nemesis.transfer = 1;
    nemesis.interval =
        uniform({}, setup->duration / static_cast<int64_t>(draws.scaled("idle.faults", {1, 8})));
    nemesis.duration = uniform({}, seconds(5000));
    setup->nemesis = nemesis;
}

}  // namespace wavetank
