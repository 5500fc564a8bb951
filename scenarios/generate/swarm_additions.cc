// Faults and work that are drawn independently of the profile, so that each of them meets every
// cluster and every other fault.
#include <algorithm>
#include <string>
#include <utility>

#include "scenarios/generate/swarm_parts.h"
#include "sim/check/liveness/recovery_time.h"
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

// A message that comes again, or after the next election, costs one event, and meets the servers in
// a state in which nobody has expected it.
void draw_stray_messages(Draws& draws, Setup* setup) {
    LinkQuality& network = setup->network;
    const bool fits = network.reorder.never() && network.bytes_per_second == 0;
    if (!fits || !draws.happens("added.stray_messages", 35)) return;
    network.reorder = network.duplicate = draws.ratio("added.stray_messages.share", {20, 150});
    network.reorder_delay = uniform({}, setup->options.election_timeout_max * 2);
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

// Most states have a few hundred bytes, and most sizes are 1 MiB. An operator that is as slow as a
// heartbeat lets the cluster change between two requests.
void draw_sizes_and_pace(Draws& draws, Setup* setup) {
    // With small sizes, the other lanes of such a client can fill its window (send_window.h).
    WorkloadSetup& workload = setup->workload;
    const bool fills_window = setup->sizes_divided_by == 1 &&
                              workload.value_bytes * (workload.lanes - 1) >= 1024 &&
                              draws.happens("full_window", 70);
    if (fills_window) workload.patient = true;
    if (fills_window || (setup->sizes_divided_by == 1 && draws.happens("small_sizes", 25)))
        setup->sizes_divided_by = 1U << draws.between("small_sizes.bits", {9, 17});
    if (!draws.happens("slow_operator", 60)) return;
    const auto quarters = static_cast<int64_t>(draws.between("slow_operator.quarters", {1, 4}));
    setup->operator_pause =
        std::min(setup->options.heartbeat_interval, milliseconds(200)) * quarters / 4;
}

// Backups of many pieces follow each other while the faults last, and other operators ask for
// snapshots, transfers or new members meanwhile. A slow operator makes fewer, with more patience.
void draw_long_work(Draws& draws, Setup* setup) {
    const int64_t backups = setup->operator_pause ? 2 : 8;
    const Duration span = microseconds(setup->duration.nanos / 1000 / (2 * backups));
    const Duration within = std::max(span, setup->options.election_timeout_max * (16 / backups));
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
    const bool is_library = target <= SwarmTarget::Library;
    if (!is_library) draw_sizes_and_pace(draws, setup);
    // A fault that stays, or hours of rest, are the point of some profiles.
    if (!setup->nemesis || largest_latency(setup->nemesis->duration) > seconds(600)) return;
    NemesisSetup& nemesis = *setup->nemesis;
    const bool has_files = setup->disk.storage != StorageKind::Memory;
    if (draws.happens("added.fail_disk_call", has_files ? 40 : is_library ? 15 : 3))
        nemesis.fail_disk_call = draw_weight(draws, "added.fail_disk_call", nemesis);
    if (target == SwarmTarget::Library && draws.happens("added.interrupted_requests", 40))
        draw_interrupted_requests(draws, setup);
    if (has_files && !is_library) draw_damage(draws, setup);
    if (!is_library) draw_stray_messages(draws, setup);
    if (setup->servers >= 2 && draws.happens("added.old_messages", 10))
        nemesis.old_messages = draw_weight(draws, "added.old_messages", nemesis);
    // Only among five servers can a leader lose entries that a follower has acknowledged.
    const uint64_t returns = !is_library ? 3 : setup->servers >= 5 ? 20 : 4;
    const bool is_small = setup->workload.value_bytes < 10'000;
    if (setup->servers >= 3 && is_small && draws.happens("added.leader_returns", returns))
        return draw_returning_leaders(draws, setup);
    if (!is_library && setup->timeline.empty() && draws.happens("added.long_work", 8))
        draw_long_work(draws, setup);
}

}  // namespace wavetank
