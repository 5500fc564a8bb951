// The conditions for the user's own workloads, faults and assertions. These are about the features
// above Raft, such as leases and watches, whose timers are far longer than an election. So the
// links are good, and the faults are few and long.
#include <fmt/format.h>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

constexpr Duration kTimeout = milliseconds(500);

void add_step(Duration after, Action action, Setup* setup) {
    setup->timeline.push_back({.after = after,
                               .action = std::move(action),
                               .label = fmt::format("step {}", setup->timeline.size() + 1),
                               .may_be_idle = true});
    setup->duration = setup->duration + after;
}

// No other copy hides what a single server loses, and it serves nobody while it is down. So it
// crashes often and briefly, while writes to many keys are under way.
void crash_alone(Setup* setup) {
    setup->nemesis = {.interval = uniform(kTimeout, kTimeout * 3),
                      .duration = uniform({}, kTimeout / 10),
                      .crash = 1};
    setup->duration = kTimeout * 16;
    setup->workload.keys = 32;
    setup->workload.think = uniform({}, milliseconds(40));
}

// The leader is out of order for longer than its timers, but keeps its memory, and then goes on.
void hold_leader(Draws& draws, const SystemSetup& system, Setup* setup) {
    const Target leader{.kind = system.can().shows_state ? TargetKind::Leader : TargetKind::Random,
                        .may_be_nobody = true};
    const Action faults[] = {StallDisk{leader}, Pause{leader},
                             Partition{PartitionShape::Isolate, leader}};
    add_step(kTimeout * 6, draws.one_of("commands.of_leader", faults), setup);
    setup->duration = setup->duration + draws.scaled_time("commands.held", {kTimeout, {12, 24}});
}

// A server is away while the others restart, after which many keep only the log behind their last
// snapshot. When it comes back and replaces its files, an ambush may crash it.
void interrupt_catching_up(Draws& draws, Setup* setup) {
    constexpr int kAbsences = 3;
    setup->disk.write = uniform(milliseconds(2), milliseconds(10));
    for (uint64_t round = 0; round < kAbsences; ++round) {
        const Target away{.servers = {ServerId(static_cast<uint32_t>(
                              draws.between("commands.away", {1, setup->servers}, round)))},
                          .may_be_nobody = true};
        Target others = away;
        others.servers.clear();
        for (uint32_t id = 1; id <= setup->servers; ++id) {
            if (ServerId(id) != away.servers.front()) others.servers.emplace_back(id);
        }
        add_step(kTimeout * 3, Crash{away}, setup);
        add_step(
            kTimeout * 3,
            Crash{.target = others, .restart_after = milliseconds(10), .cause = CrashCause::Kill},
            setup);
        add_step(kTimeout * 2, Restart{away}, setup);
    }
    setup->duration = setup->duration + kTimeout * 3;
    setup->nemesis = {.interval = uniform(kTimeout * 4, kTimeout * 16),
                      .duration = uniform({}, kTimeout / 10),
                      .crash = 1};
    setup->nemesis->ambush = Ratio::of(1, 1);
}

void mix_faults(Draws& draws, Setup* setup) {
    NemesisSetup& nemesis = setup->nemesis.emplace();
    const Duration lasts = draws.scaled_time("commands.lasts", {kTimeout / 2, {1, 32}});
    nemesis.duration = uniform({}, lasts);
    nemesis.interval = uniform(lasts / 8, lasts / 2 + kTimeout);
    setup->duration = std::max(lasts * 2, kTimeout * 8);
    for (const NemesisFault& fault : kNemesisFaults) {
        using enum NemesisKind;
        constexpr NemesisKind kKinds[] = {Crash,     CrashLeader, CrashSeveral,  CrashLoop,
                                          Pause,     Partition,   IsolateLeader, Clog,
                                          StallDisk, SlowDisk};
        if (std::ranges::contains(kKinds, fault.kind) &&
            draws.happens(std::string("commands.") + fault.name, 35))
            nemesis.*fault.weight = 1;
    }
    if (!has_faults(nemesis)) nemesis.crash = 1;
}

void draw_faults(Draws& draws, const SystemSetup& system, Setup* setup) {
    setup->duration = {};
    const uint64_t shape = draws.between("commands.shape", {0, 9});
    if (shape < 2) {
        setup->servers = 1;
        crash_alone(setup);
    } else if (shape < 4) {
        return hold_leader(draws, system, setup);
    } else if (shape < 6) {
        return interrupt_catching_up(draws, setup);
    } else {
        mix_faults(draws, setup);
    }
    setup->nemesis->wait_for_answer = seconds(10);
    if (draws.happens("commands.ambush", 50)) setup->nemesis->ambush = Ratio::of(1, 2);
}

}  // namespace

uint64_t percent_for_commands(const SystemSetup& system) {
    if (!system.can().serves_clients) return 85;
    const bool has_own = !system.executable.workloads.empty() ||
                         !system.executable.faults.empty() ||
                         (system.traits && system.traits->asserts);
    return has_own ? 65 : 0;
}

void draw_for_commands(Draws& draws, const SystemSetup& system, Setup* setup) {
    constexpr uint32_t kSizes[] = {3, 3, 3, 3, 3, 5};
    constexpr CrashRule kRules[] = {CrashRule::LoseAll, CrashRule::Torn};
    setup->servers = draws.one_of("commands.servers", kSizes);
    setup->network.latency = uniform(
        microseconds(300), draws.scaled_time("commands.link", {microseconds(500), {1, 10}}));
    setup->disk.write = uniform(microseconds(200),
                                draws.scaled_time("commands.disk", {microseconds(500), {1, 60}}));
    setup->disk.on_crash = draws.one_of("commands.on_crash", kRules);
    setup->options.heartbeat_interval = kTimeout / 10;
    setup->options.election_timeout_min = kTimeout / 2;
    setup->options.election_timeout_max = kTimeout;
    WorkloadSetup& workload = setup->workload;
    workload.clients = static_cast<uint32_t>(draws.between("commands.clients", {1, 4}));
    workload.patient = false;
    workload.think = uniform({}, draws.scaled_time("commands.think", {milliseconds(20), {1, 20}}));
    workload.request_timeout = kTimeout * 2;
    draw_faults(draws, system, setup);
    follow_server_times(system, setup);
    if (setup->timeline.empty()) return;
    std::optional<Duration>& first = setup->timeline.front().after;
    first = *first + system.times.start;
}

void add_fault_commands(const SystemSetup& system, Setup* setup) {
    if (system.executable.faults.empty()) return;
    const Duration timeout = std::max(setup->options.election_timeout_max, system.times.failover);
    if (!setup->nemesis || setup->nemesis->majority_rounds > 0) {
        if (!setup->nemesis) setup->nemesis.emplace();
        setup->nemesis->interval = uniform({}, std::max(timeout, setup->duration / 3));
        setup->duration = std::max(setup->duration, timeout * 2);
    }
    NemesisSetup& nemesis = *setup->nemesis;
    uint32_t others = 0;
    for (const NemesisFault& fault : kNemesisFaults) others += nemesis.*fault.weight;
    nemesis.command = std::max(others, 1U);
}

}  // namespace wavetank
