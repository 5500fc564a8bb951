// Profiles with much of one thing: servers, entries, bytes or time. They have little of everything
// else.
#include <algorithm>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

void spread_operations(int64_t count, Setup* setup) {
    WorkloadSetup& workload = setup->workload;
    const int64_t streams = workload.clients * workload.lanes + workload.readers;
    workload.think = uniform({}, setup->duration * streams * 2 / count);
}

// Writes of `value_bytes`, of which a link between servers carries `per_second`. Nothing else slows
// the cluster down.
void slow_links(uint32_t value_bytes, uint64_t per_second, Setup* setup) {
    setup->options = Options();
    setup->sessions = SessionLimits();
    setup->network = setup->client_network = LinkQuality();
    setup->network.bytes_per_second = (value_bytes + 128) * per_second;
    setup->links.clear();
    setup->disk.write = DiskQuality().write;
    setup->disks.clear();
    setup->initial.clear();
    setup->workload = {.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0},
                       .keys = 1000,
                       .value_bytes = value_bytes};
}

}  // namespace

// The clients use about half of the links. Together they have several seconds of work in flight.
void draw_overload(Draws& draws, Setup* setup) {
    constexpr uint64_t kCapacity = 60;
    slow_links(static_cast<uint32_t>(draws.scaled("overload.value_bytes", {500, 2000})), kCapacity,
               setup);
    setup->sizes_divided_by = 256;
    setup->options.forward_proposals = draws.happens("overload.forward_proposals", 30);
    if (draws.happens("overload.high_limit", 50)) setup->options.uncommitted_bytes_max = 1 << 30;
    WorkloadSetup& workload = setup->workload;
    workload.clients = 2;
    workload.lanes = static_cast<uint32_t>(draws.between("overload.lanes", {15, 30}));
    workload.rate = kCapacity * draws.between("overload.percent", {45, 60}) / 100;
    workload.request_timeout =
        draws.scaled_time("overload.request_timeout", {milliseconds(50), {3, 6}});
    workload.operation_timeout =
        workload.request_timeout * static_cast<int64_t>(draws.scaled("overload.attempts", {2, 16}));
    workload.backoff = uniform({}, milliseconds(200));
    // Replies fill the link of each client.
    if (draws.happens("overload.reads", 35)) {
        workload.mix.get = 6;
        workload.keys = 8;
        setup->client_network.bytes_per_second = setup->network.bytes_per_second / workload.clients;
    }
    const Target all{.kind = TargetKind::All};
    const Duration lasts = draws.scaled_time("overload.lasts", {milliseconds(100), {8, 15}});
    const Duration period = seconds(1);
    setup->liveness.throughput_period = period;
    setup->duration = std::min(seconds(8) + lasts * 2, seconds(10));
    // An election or a lease can delay the first answer. The fault waits for the period after it.
    const Duration earliest = seconds(2);
    setup->timeline = {
        {.when = Expect{.metric = Metric::OperationsOk, .min = 1},
         .within = seconds(10),
         .label = "step 1"},
        {.at = earliest,
         .after = period,
         .action = ChangeLinks{.change = LinkChange::Clog, .from = all, .to = all, .lasts = lasts},
         .label = "step 2"},
        {.after = setup->duration - earliest, .label = "step 3"}};
}

void draw_large_messages(Draws& draws, Setup* setup) {
    const auto bytes = static_cast<uint32_t>(draws.scaled("large_messages.bytes", {2000, 8000}));
    slow_links(bytes, draws.between("large_messages.per_second", {2, 5}), setup);
    setup->network.queue_bytes_max =
        draws.scaled("large_messages.queue", {bytes / 2, uint64_t{bytes} * 8});
    setup->options.forward_proposals = draws.happens("large_messages.forward_proposals", 50);
    setup->options.snapshot_entries = draws.between("large_messages.snapshot_entries", {0, 6});
    setup->options.snapshot_trailing_entries = 0;
    setup->options.snapshot_piece_bytes = bytes;
    setup->workload.keys = 2;
    setup->workload.mix.get = 1;
    setup->workload.think = uniform({}, seconds(1));
    NemesisSetup nemesis;
    nemesis.crash = nemesis.pause = nemesis.isolate_leader = nemesis.one_way = 1;
    nemesis.clog = nemesis.transfer = 1;
    setup->nemesis = nemesis;
    setup->duration = seconds(5);
}

void draw_trickling_leader(Draws& draws, Setup* setup) {
    const auto bytes = static_cast<uint32_t>(draws.scaled("trickle.bytes", {4000, 16'000}));
    slow_links(bytes, 100, setup);
    setup->options.forward_proposals = draws.happens("trickle.forward_proposals", 30);
    setup->workload.think = uniform({}, milliseconds(500));
    ChangeLinks trickle{.change = LinkChange::Quality,
                        .from = {.kind = TargetKind::Leader},
                        .to = {.kind = TargetKind::Followers},
                        .lasts = seconds(4)};
    trickle.quality.bytes_per_second = bytes / draws.between("trickle.seconds", {1, 4});
    // Each follower needs a client, whose command then blocks its answers to the leader.
    if (draws.happens("trickle.to_leader", 50)) {
        std::swap(trickle.from, trickle.to);
        setup->options.forward_proposals = true;
        setup->workload.clients = setup->servers * 2;
    }
    setup->duration = seconds(4);
    setup->timeline = {{.when = Expect{.metric = Metric::OperationsOk, .min = 1},
                        .within = seconds(10),
                        .action = trickle,
                        .label = "step 1"}};
}

void draw_slow_disks(Draws& draws, Setup* setup) {
    setup->options = Options();
    setup->sessions = SessionLimits();
    setup->workload = WorkloadSetup();
    setup->initial.clear();
    draw_short_timeouts(draws, setup);
    const auto quarters = static_cast<int64_t>(draws.scaled("slow_disks.quarters", {3, 16}));
    const Duration write = setup->options.election_timeout_max * quarters / 4;
    setup->workload.request_timeout = write * 4;
    setup->workload.operation_timeout = write * 16;
    setup->workload.think = setup->workload.backoff = uniform({}, write);
    ChangeDisk slow{.change = {.kind = DiskChangeKind::Slow}, .target = {.kind = TargetKind::All}};
    slow.change.write = uniform(draws.happens("slow_disks.vary", 50) ? write / 2 : write, write);
    const Crash crash{.target = {.kind = TargetKind::Leader}, .restart_after = write};
    setup->duration = milliseconds(750);
    setup->timeline = {
        {.when = Expect{.metric = Metric::OperationsOk, .min = 1},
         .within = seconds(10),
         .action = slow,
         .label = "step 1"},
        {.when = Expect{.metric = Metric::Leaders, .min = 1},
         .within = write * 100,
         .action = crash,
         .label = "step 2"},
        {.after = write, .action = Mark{}, .label = "step 3"},
        {.when = Expect{.metric = Metric::OperationsOk, .since_mark = true, .min = 5},
         .within = write * 200,
         .label = "step 4"}};
}

// The second entry opens the session of the client, and the third is its command. A sync that fails
// leaves all its writes in the cache, and then the server loses its power.
void draw_large_transactions(Draws& draws, Setup* setup) {
    const uint64_t bytes = draws.between("large_transactions.bytes", {500'000, 600'000});
    slow_links(static_cast<uint32_t>(bytes), 0, setup);
    setup->disk.on_crash = CrashRule::Torn;
    setup->workload.clients = setup->workload.keys = 1;
    setup->workload.think = uniform(seconds(1), seconds(2));
    const Target all{.kind = TargetKind::All};
    const ChangeDisk fail{.change = {.kind = DiskChangeKind::Fail, .errors = {.sync = true}},
                          .target = all,
                          .mend_after = milliseconds(50)};
    setup->duration = milliseconds(750);
    setup->timeline = {{.when = Expect{.metric = Metric::Commit, .min = 2},
                        .within = seconds(10),
                        .action = fail,
                        .label = "step 1"},
                       {.after = milliseconds(100), .action = Restart{all, {}}, .label = "step 2"},
                       {.when = Expect{.metric = Metric::OperationsOk, .min = 1},
                        .within = seconds(30),
                        .label = "step 3"}};
}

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
