// The conditions for the user's own workloads, faults and assertions. These are about the features
// above Raft, such as leases and watches, whose timers are far longer than an election. So the
// links are good, and the faults are few and long.
#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

// No other copy hides what a single server loses, and it serves nobody while it is down. So it
// crashes often and briefly, while writes to many keys are under way.
void crash_alone(Setup* setup) {
    const Duration timeout = setup->options.election_timeout_max;
    setup->nemesis = {.interval = uniform(timeout, timeout * 3),
                      .duration = uniform({}, timeout / 10),
                      .wait_for_answer = setup->nemesis->wait_for_answer,
                      .crash = 1};
    setup->duration = timeout * 16;
    setup->workload.keys = 32;
    setup->workload.think = uniform({}, milliseconds(40));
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
    constexpr uint32_t kSizes[] = {1, 1, 3, 3, 3, 3, 3, 5};
    constexpr CrashRule kRules[] = {CrashRule::LoseAll, CrashRule::Torn};
    constexpr Duration kTimeout = milliseconds(500);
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

    NemesisSetup& nemesis = setup->nemesis.emplace();
    const Duration lasts = draws.scaled_time("commands.lasts", {kTimeout / 2, {1, 32}});
    nemesis.duration = uniform({}, lasts);
    nemesis.interval = uniform(lasts / 8, lasts / 2 + kTimeout);
    nemesis.wait_for_answer = seconds(10);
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
    if (setup->servers == 1) crash_alone(setup);
    if (draws.happens("commands.ambush", 50)) nemesis.ambush = Ratio::of(1, 2);
    follow_server_times(system, setup);
}

void add_fault_commands(const SystemSetup& system, Setup* setup) {
    if (system.executable.faults.empty()) return;
    const Duration timeout = std::max(setup->options.election_timeout_max, system.times.failover);
    if (!setup->nemesis || setup->nemesis->majority_rounds > 0) {
        if (!setup->nemesis) setup->nemesis.emplace();
        setup->nemesis->interval = uniform({}, timeout);
        setup->duration = std::max(setup->duration, timeout * 2);
    }
    NemesisSetup& nemesis = *setup->nemesis;
    uint32_t others = 0;
    for (const NemesisFault& fault : kNemesisFaults) others += nemesis.*fault.weight;
    nemesis.command = std::max(others, 1U);
}

}  // namespace wavetank
