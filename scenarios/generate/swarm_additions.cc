// Faults and work that are drawn independently of the profile, so that each of them meets every
// cluster and every other fault.
#include <algorithm>
#include <string>
#include <utility>

#include "scenarios/generate/swarm_parts.h"
#include "sim/run/recovery_time.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

// A weight of so many quarters of the profile's own faults.
uint32_t draw_weight(Draws& draws, const std::string& name, const NemesisSetup& nemesis) {
    uint64_t own = 0;
    for (const NemesisFault& fault : kNemesisFaults) {
        if (fault.of != NemesisClass::Addition) own += nemesis.*fault.weight;
    }
    return static_cast<uint32_t>((own * draws.scaled(name + ".quarters", {1, 4}) + 3) / 4);
}

void add_sometimes(Draws& draws, const NemesisFault& fault, uint64_t percent,
                   NemesisSetup* nemesis) {
    const std::string name = std::string("added.") + fault.name;
    if (!draws.happens(name, percent)) return;
    nemesis->*fault.weight = std::max(nemesis->*fault.weight, draw_weight(draws, name, *nemesis));
}

// Changed bits show most at the end of a busy log, where they look like an interrupted write.
void draw_damage(Draws& draws, Setup* setup) {
    for (const NemesisFault& fault : kNemesisFaults) {
        if (fault.of != NemesisClass::DiskDamage) continue;
        if (fault.kind == NemesisKind::LoseLog && setup->disk.storage != StorageKind::LogFiles)
            continue;
        const uint64_t percent = fault.kind == NemesisKind::RotDisk ? 20 : 4;
        add_sometimes(draws, fault, percent, &setup->nemesis.value());
    }
}

// A deposed leader must collect several entries, and its successor must get one soon.
void draw_returning_leaders(Draws& draws, Setup* setup) {
    NemesisSetup& nemesis = setup->nemesis.value();
    const Duration timeout = setup->options.election_timeout_min;
    nemesis.leader_returns = 2 * draw_weight(draws, "added.leader_returns", nemesis);
    nemesis.interval = uniform({}, std::min(largest_latency(nemesis.interval), timeout * 4));
    WorkloadSetup& workload = setup->workload;
    workload.clients = std::max(workload.clients, 3U);
    workload.think = uniform({}, timeout * int64_t{workload.lanes});
    workload.backoff = uniform({}, timeout / 4);
    const Duration round = slowest_round_trip(*setup).with_client();
    workload.request_timeout = std::min(workload.request_timeout, std::max(timeout, round * 2));
}

// Measuring the state takes three slices of 1 MiB, and saving it several. After one large write of
// each client, keeping the sessions alive makes the entries. Such a seed costs ten times as much as
// others, so it is short and dense: with long turns, much happens between two slices.
void draw_large_state(Draws& draws, Setup* setup) {
    Options& options = setup->options;
    const Options timing = std::exchange(options, Options());
    options.election_timeout_min = timing.election_timeout_min;
    options.election_timeout_max = timing.election_timeout_max;
    options.heartbeat_interval = timing.heartbeat_interval;
    options.snapshot_entries = draws.scaled("large_state.snapshot_entries", {3, 9});
    options.snapshot_trailing_entries = 0;
    setup->sessions = SessionLimits();
    setup->network.bytes_per_second = 0;
    setup->links.clear();
    shorten(6, setup);
    const Duration request_timeout = setup->workload.request_timeout;
    WorkloadSetup& workload = setup->workload = WorkloadSetup();
    workload.request_timeout = request_timeout;
    workload.operation_timeout = std::max(workload.operation_timeout, request_timeout * 2);
    workload.clients = 5;
    workload.keys = 1000;
    workload.operations_max = 1;
    workload.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0};
    workload.value_bytes = 530'000;
    workload.keep_alive = options.heartbeat_interval;
    workload.think = workload.backoff = uniform({}, options.heartbeat_interval);
    workload.may_be_unanswered = true;
    setup->processor = processor_with_turns(*setup, 1);
    NemesisSetup& nemesis = setup->nemesis.value();
    nemesis.snapshot = 4 * draw_weight(draws, "large_state.snapshot", nemesis);
    nemesis.interval = uniform({}, options.heartbeat_interval);
}

// Backups of many pieces follow each other while the faults last, and other operators ask for
// snapshots, transfers or new members meanwhile.
void draw_long_work(Draws& draws, int64_t backups, Setup* setup) {
    const Duration span = microseconds(setup->duration.nanos / 1000 / (2 * backups));
    const Duration within = std::max(span, setup->options.election_timeout_max * 2);
    for (int64_t i = 1; i <= backups; ++i) {
        setup->timeline.push_back({.after = span,
                                   .action = MakeBackup{.within = within, .may_fail = true},
                                   .label = "step " + std::to_string(i)});
    }
    setup->options.snapshot_piece_bytes = std::max(16U, setup->workload.value_bytes / 2);
    for (const NemesisFault& request : kNemesisFaults) {
        if (request.of == NemesisClass::Request)
            add_sometimes(draws, request, 60, &setup->nemesis.value());
    }
}

// Most bugs of production Rafts need an admin request that a fault interrupts. Our own core shows
// its steps to the oracles, but a library must come to harm, so it gets such coincidences more
// often.
void draw_interrupted_requests(Draws& draws, Setup* setup) {
    NemesisSetup& nemesis = setup->nemesis.value();
    for (const NemesisFault& request : kNemesisFaults) {
        if (request.of != NemesisClass::Request) continue;
        const std::string name = std::string("interrupted.") + request.name;
        if (draws.happens(name, 60))
            nemesis.*request.weight += draw_weight(draws, name, nemesis) / 2 + 1;
    }
    nemesis.active_max += 2;  // a request counts as a fault
    const Duration timeout = setup->options.election_timeout_max;
    if (largest_latency(nemesis.interval) > timeout) nemesis.interval = uniform({}, timeout);
    if (nemesis.follow_up.never()) nemesis.follow_up = Ratio::of(1, 2);
    if (nemesis.ambush.never() && draws.happens("interrupted.ambush", 60))
        nemesis.ambush = Ratio::of(draws.between("interrupted.states", {1, 4}), 5);
    if (nemesis.change_members == 0) return;
    // With a server to add and a voter to remove, a change is always possible.
    const auto voters = static_cast<uint32_t>(initial_members(*setup).voters().size());
    nemesis.voters_min = std::min(nemesis.voters_min, std::max(voters, 2U) - 1);
    if (setup->members || setup->servers > 4) return;
    setup->members = initial_members(*setup).members();
    ++setup->servers;
}

}  // namespace

void draw_additions(Draws& draws, SwarmTarget target, Setup* setup) {
    // A fault that stays, or hours of rest, are the point of some profiles.
    if (!setup->nemesis || largest_latency(setup->nemesis->duration) > seconds(600)) return;
    NemesisSetup& nemesis = *setup->nemesis;
    const bool is_library = target <= SwarmTarget::Library;
    const bool has_files = setup->disk.storage != StorageKind::Memory;
    if (draws.happens("added.fail_disk_call", has_files ? 40 : is_library ? 15 : 3))
        nemesis.fail_disk_call = draw_weight(draws, "added.fail_disk_call", nemesis);
    if (target == SwarmTarget::Library && draws.happens("added.interrupted_requests", 40))
        draw_interrupted_requests(draws, setup);
    if (has_files && !is_library) draw_damage(draws, setup);
    if (setup->servers >= 2 && draws.happens("added.old_messages", 10))
        nemesis.old_messages = draw_weight(draws, "added.old_messages", nemesis);
    // Only among five servers can a leader lose entries that a follower has acknowledged.
    const uint64_t returns = !is_library ? 3 : setup->servers >= 5 ? 20 : 4;
    const bool is_small = setup->workload.value_bytes < 10'000;
    if (setup->servers >= 3 && is_small && draws.happens("added.leader_returns", returns))
        return draw_returning_leaders(draws, setup);
    if (is_library || !setup->timeline.empty()) return;
    const bool is_large = target == SwarmTarget::KeyValue && !has_files && setup->servers <= 3 &&
                          draws.happens("added.large_state", 1);
    if (is_large) draw_large_state(draws, setup);
    if (is_large || draws.happens("added.long_work", 8))
        draw_long_work(draws, is_large ? 2 : 8, setup);
}

}  // namespace wavetank
