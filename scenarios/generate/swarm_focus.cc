// Seeds that concentrate on one feature. Many bugs need a fault in the few milliseconds in which an
// operation is half done, and then an election. Separate draws rarely give this. So these seeds
// repeat one operation dozens of times, with short timeouts and faults that last for a few of them.
#include <algorithm>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

using Weight = uint32_t NemesisSetup::*;

// What is repeated, and what happens less often in between.
struct Focus {
    Weight often;
    Weight also;
};
constexpr Focus kFocuses[] = {
    {&NemesisSetup::change_members, &NemesisSetup::transfer},
    {&NemesisSetup::change_members, &NemesisSetup::crash_leader},
    {&NemesisSetup::change_members, &NemesisSetup::swap_disk},
    {&NemesisSetup::change_members, &NemesisSetup::slow_disk},
    {&NemesisSetup::swap_disk, &NemesisSetup::change_members},
    {&NemesisSetup::swap_disk, &NemesisSetup::transfer},
    {&NemesisSetup::swap_disk, &NemesisSetup::crash_loop},
    {&NemesisSetup::transfer, &NemesisSetup::pause},
    {&NemesisSetup::transfer, &NemesisSetup::crash},
    {&NemesisSetup::clock_step, &NemesisSetup::clock_freeze},
};

// Each of these leaves a server behind, or ends a term.
constexpr Weight kInterruptions[] = {
    &NemesisSetup::crash,   &NemesisSetup::crash_leader,   &NemesisSetup::isolate_leader,
    &NemesisSetup::one_way, &NemesisSetup::half_dead_link, &NemesisSetup::partition,
    &NemesisSetup::clog,    &NemesisSetup::stall_disk,
};

}  // namespace

void draw_short_timeouts(Draws& draws, Setup* setup) {
    const Duration timeout = draws.scaled_time("short.timeout", {milliseconds(1), {60, 100}});
    setup->network.latency = uniform(milliseconds(1), timeout * 8 / 100);
    setup->network.bytes_per_second = 0;
    setup->links.clear();
    setup->disk.write = uniform(microseconds(100), timeout * 8 / 100);
    setup->disks.clear();
    setup->options.election_timeout_min = timeout;
    setup->options.election_timeout_max =
        timeout + draws.scaled_time("short.spread", {milliseconds(1), {40, 64}});
    setup->options.heartbeat_interval = timeout / 3;
    setup->workload.request_timeout = milliseconds(50) + setup->workload.request_timeout / 2;
}

void draw_focus(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    NemesisSetup nemesis;
    for (uint64_t i = 0; i < 3; ++i) {
        nemesis.*draws.one_of("focus.interruption", kInterruptions, i) = 1;
    }
    const Focus focus = draws.one_of("focus", kFocuses);
    nemesis.*focus.often = 12;
    nemesis.*focus.also = 4;
    nemesis.interval = uniform({}, milliseconds(80));
    nemesis.duration = uniform({}, draws.scaled_time("focus.lasts", {milliseconds(50), {1, 8}}));
    nemesis.active_max = 8;
    nemesis.keep_majority_running = draws.happens("focus.keep_majority_running", 50);
    if (draws.happens("focus.crash_at_writes", 5)) nemesis.crash_at_writes = 8;
    // Messages of one operation that arrive during a later one.
    if (draws.happens("focus.late", 30)) {
        setup->network.duplicate = setup->network.reorder = Ratio::of(15, 100);
        setup->network.reorder_delay = uniform({}, milliseconds(300));
    }
    if (draws.happens("focus.window_of_one", 30)) setup->options.window_messages_max = 1;
    nemesis.voters_min = static_cast<uint32_t>(draws.between("focus.voters_min", {1, 2}));
    setup->nemesis = nemesis;
}

void draw_lagging_disk(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    const bool log_files = setup->disk.storage == StorageKind::LogFiles;
    const bool stays_small = log_files && draws.dense();
    setup->disk.on_crash = CrashRule::Torn;
    constexpr uint32_t kInFlight[] = {1, 1, 1, 1, 2, 4};
    setup->options.writes_in_flight_max = draws.one_of("lag.writes_in_flight_max", kInFlight);
    NemesisSetup nemesis;
    nemesis.lag_disk = 8;
    // Leaders that are cut off with a few others leave entries that the next one removes.
    nemesis.partition = 10;
    nemesis.crash = 1;
    nemesis.crash_leader = draws.happens("lag.crash_leader", 70) ? 1 : 0;
    nemesis.isolate_leader = draws.happens("lag.isolate_leader", 10) ? 1 : 0;
    if (draws.happens("lag.clocks", 45)) nemesis.clock_freeze = nemesis.clock_strobe = 1;
    nemesis.transfer = draws.happens("lag.transfer", 60) ? 6 : 0;
    nemesis.change_members = draws.happens("lag.change_members", 54) ? 8 : 0;
    nemesis.swap_disk = draws.happens("lag.swap_disk", 15) ? 2 : 0;
    // The production storage must survive a crash in a commit of several writes, too.
    if (log_files) {
        setup->options.writes_in_flight_max = 8;
        setup->disk.write = uniform(milliseconds(5), milliseconds(25));
        nemesis.crash = 8;
    }
    // Snapshots that wait for the disk together with entries.
    if (draws.happens("lag.short_logs", 20)) {
        setup->options.snapshot_entries = draws.scaled("lag.snapshot_entries", {1, 4});
        setup->options.snapshot_trailing_entries = 0;
    }
    nemesis.voters_min = 3;
    nemesis.interval = uniform({}, milliseconds(100));
    nemesis.duration = uniform(milliseconds(100), milliseconds(350));
    nemesis.slow_write = uniform({}, draws.scaled_time("lag.write", {milliseconds(50), {2, 16}}));
    nemesis.active_max = 2;
    if (stays_small) {
        nemesis.duration = uniform(milliseconds(20), milliseconds(120));
        nemesis.crash = 40;
        nemesis.active_max = 1;
    }
    if (draws.happens("lag.crash_at_writes", 85)) nemesis.crash_at_writes = 1;
    setup->nemesis = nemesis;
    // Several entries in each term.
    WorkloadSetup& workload = setup->workload;
    workload.clients = std::max(workload.clients, 3U);
    workload.backoff = uniform({}, milliseconds(40));
    workload.think = uniform({}, milliseconds(20) * int64_t{workload.clients * workload.lanes});
    workload.operation_timeout = workload.request_timeout * 2;
    // Commands that arrive after their clients have given up.
    if (draws.happens("lag.late_commands", 30)) {
        setup->client_network.reorder = Ratio::of(5, 100);
        setup->client_network.reorder_delay = uniform({}, workload.operation_timeout * 3);
    }
    setup->duration = std::min(setup->duration, stays_small ? seconds(1) : seconds(3));
}

void draw_changes_behind_disk(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    NemesisSetup nemesis;
    nemesis.lag_disk = 8;
    nemesis.stall_disk = 3;
    nemesis.isolate_leader = draws.happens("behind.isolate_leader", 45) ? 3 : 0;
    nemesis.partition = nemesis.isolate_leader == 0 ? 3 : 0;
    nemesis.transfer = static_cast<uint32_t>(draws.scaled("behind.transfer", {1, 16}));
    nemesis.change_members = static_cast<uint32_t>(draws.scaled("behind.change_members", {2, 24}));
    nemesis.snapshot = draws.happens("behind.snapshot", 40) ? 4 : 0;
    nemesis.follow_up = Ratio::of(1, 2);
    nemesis.voters_min = 2;
    nemesis.interval = uniform({}, milliseconds(60));
    nemesis.duration = uniform(milliseconds(100), milliseconds(400));
    nemesis.slow_write =
        uniform({}, draws.scaled_time("behind.write", {milliseconds(50), {2, 16}}));
    nemesis.active_max = 2;
    setup->nemesis = nemesis;
}

void draw_changes_behind_entries(Draws& draws, Setup* setup) {
    setup->options = Options();
    setup->sessions = SessionLimits();
    WorkloadSetup& workload = setup->workload = WorkloadSetup();
    draw_short_timeouts(draws, setup);
    setup->options.entries_per_message_max =
        static_cast<uint32_t>(draws.between("behind.entries_per_message_max", {1, 2}));
    setup->options.window_messages_max = 1;
    workload.clients = static_cast<uint32_t>(draws.between("behind.clients", {4, 10}));
    workload.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0};
    workload.keys = 100;
    workload.think = workload.backoff = uniform({}, milliseconds(10));
    NemesisSetup nemesis;
    nemesis.change_members = 8;
    nemesis.crash_leader = 2;
    nemesis.*draws.one_of("behind.interruption", kInterruptions) += 1;
    nemesis.interval = uniform({}, milliseconds(120));
    nemesis.duration = uniform({}, milliseconds(200));
    nemesis.voters_min = 3;
    nemesis.active_max = 4;
    setup->nemesis = nemesis;
    setup->duration = std::min(setup->duration, seconds(2));
}

void draw_lasting_fault(Draws& draws, Setup* setup) {
    constexpr Weight kLasting[] = {&NemesisSetup::stall_disk,  &NemesisSetup::stall_disk,
                                   &NemesisSetup::lag_disk,    &NemesisSetup::pause,
                                   &NemesisSetup::one_way,     &NemesisSetup::half_dead_link,
                                   &NemesisSetup::clock_freeze};
    draw_short_timeouts(draws, setup);
    for (uint32_t i = 0; i < 3; ++i) {
        setup->regions.all.push_back({"r" + std::to_string(i + 1), {}, {}});
        for (uint32_t other = 0; other < i; ++other) {
            const auto time =
                static_cast<int64_t>(draws.between("lasting.round_trip", {1, 8}, i + other));
            setup->regions.round_trips.push_back({other, i, milliseconds(time)});
        }
    }
    setup->duration = seconds(4);
    NemesisSetup nemesis;
    nemesis.*draws.one_of("lasting.fault", kLasting) = 1;
    nemesis.interval = uniform(milliseconds(300), milliseconds(600));
    nemesis.duration = uniform(setup->duration, setup->duration * 2);
    nemesis.active_max = 1;
    setup->nemesis = nemesis;
}

void draw_long_absence(Draws& draws, Setup* setup) {
    const Duration absence = seconds(1);
    const uint64_t writes = draws.scaled("absence.writes", {30, 1200});
    setup->options = Options();
    setup->options.snapshot_entries = writes / 4;
    setup->options.snapshot_trailing_entries = 0;
    setup->sessions = SessionLimits();
    setup->network = setup->client_network = LinkQuality();
    setup->links.clear();
    setup->disk.write = DiskQuality().write;
    setup->disks.clear();
    WorkloadSetup& workload = setup->workload = WorkloadSetup();
    workload.clients = 4;
    workload.keys = 20;
    workload.mix = {.get = 1, .put = 8, .append = 0, .cas = 1, .erase = 0};
    workload.think = uniform({}, microseconds(static_cast<int64_t>(6'000'000 / writes)));
    NemesisSetup nemesis;
    nemesis.crash = 3;
    nemesis.one_way = nemesis.isolate_leader = 1;
    nemesis.interval = uniform({}, milliseconds(200));
    nemesis.duration = uniform(absence, absence * 3 / 2);
    nemesis.active_max = 1;
    setup->nemesis = nemesis;
    setup->duration = absence * 2;
}

void draw_ambush(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    NemesisSetup nemesis;
    nemesis.crash = 6;
    nemesis.partition = 3;
    nemesis.clog = nemesis.stall_disk = nemesis.isolate_leader = nemesis.crash_leader = 1;
    uint64_t ordinal = 0;
    for (const Weight weight : {&NemesisSetup::transfer, &NemesisSetup::change_members,
                                &NemesisSetup::snapshot, &NemesisSetup::swap_disk}) {
        nemesis.*weight = draws.happens("ambush.also", 50, ordinal++) ? 3 : 0;
    }
    nemesis.ambush = Ratio::of(draws.between("ambush.states", {1, 4}), 5);
    nemesis.interval = uniform({}, milliseconds(300));
    nemesis.duration = uniform({}, milliseconds(300));
    nemesis.active_max = 4;
    setup->nemesis = nemesis;
    if (draws.happens("ambush.late", 70)) {
        setup->network.reorder = Ratio::of(20, 100);
        setup->network.reorder_delay = uniform({}, milliseconds(150));
        setup->options.forward_proposals = true;
        setup->workload.clients = std::max(setup->workload.clients, 3U);
        setup->workload.think = setup->workload.backoff = uniform({}, milliseconds(40));
        setup->nemesis->ambush = Ratio::of(1, 5);
        setup->workload.operation_timeout = setup->workload.request_timeout;
        setup->client_network.reorder = Ratio::of(15, 100);
        setup->client_network.reorder_delay = uniform({}, setup->workload.operation_timeout * 3);
    }
}

void draw_ambush_in_snapshots(Draws& draws, Setup* setup) {
    draw_interrupted_snapshots(draws, setup);
    NemesisSetup& nemesis = setup->nemesis.value();
    nemesis.crash = nemesis.snapshot = 4;
    nemesis.transfer = nemesis.clog = 1;
    nemesis.ambush = Ratio::of(1, 4);
}

void draw_leaders_of_minorities(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    NemesisSetup nemesis;
    nemesis.partition = 50;
    nemesis.lag_disk = 1;
    nemesis.slow_write = uniform(milliseconds(50), milliseconds(500));
    nemesis.ambush = Ratio::of(1, 1000);
    nemesis.interval = uniform({}, seconds(2));
    nemesis.duration = uniform(milliseconds(200), milliseconds(800));
    // Then the entries that are replaced are also configurations, and servers restart meanwhile.
    if (draws.happens("minorities.changes", 25) || setup->disk.storage != StorageKind::Memory) {
        nemesis.change_members = 25;
        nemesis.crash = nemesis.transfer = 5;
        nemesis.voters_min = 3;
        nemesis.ambush = Ratio::of(1, 4);
        nemesis.interval = uniform({}, milliseconds(200));
        nemesis.duration = uniform(milliseconds(100), milliseconds(400));
        nemesis.active_max = 6;
    } else {
        // The writes for several leaders are under way at once. Such a run has few events.
        setup->options.writes_in_flight_max = 64;
        setup->duration = seconds(5);
    }
    setup->nemesis = nemesis;
}

void draw_lossy_compaction(Draws& draws, Setup* setup) {
    setup->options = Options();
    setup->options.snapshot_entries = draws.scaled("lossy_compaction.entries", {1, 8});
    setup->options.snapshot_trailing_entries = 0;
    setup->workload = WorkloadSetup();
    setup->network = setup->client_network = LinkQuality();
    setup->network.loss = Ratio::of(12, 100);
    setup->links.clear();
    setup->disk.write = uniform({}, milliseconds(2));
    setup->disks.clear();
    NemesisSetup nemesis;
    nemesis.interval = uniform(seconds(1), seconds(2));
    nemesis.pause = 1;
    nemesis.clock_freeze = draws.happens("lossy_compaction.clock_freeze", 30) ? 1 : 0;
    setup->nemesis = nemesis;
    setup->duration = seconds(2);
}

void draw_large_backlog(Draws& draws, Setup* setup) {
    setup->options = Options();
    setup->options.writes_in_flight_max = 1;
    setup->sessions = SessionLimits();
    setup->workload = WorkloadSetup();
    draw_short_timeouts(draws, setup);
    setup->workload.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0};
    setup->workload.clients = 8;
    setup->workload.value_bytes = 300'000;
    setup->workload.think = uniform(setup->duration / 2, setup->duration * 6 / 10);
    NemesisSetup nemesis;
    nemesis.interval = uniform({}, milliseconds(200));
    nemesis.stall_disk = 1;
    nemesis.keep_majority_running = true;
    setup->nemesis = nemesis;
}

}  // namespace wavetank
