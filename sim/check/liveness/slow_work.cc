// Compares the world with what it was at the previous look.
#include "sim/check/liveness/slow_work.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/check/liveness/recovery_time.h"
#include "sim/world/members.h"

namespace wavetank {

void SlowWork::look(const World& world) {
    next_look_ = world.now() + period_;
    const Capabilities& can = world.node(0).capabilities();
    if (!can.simulated) return;
    const bool fetches = catches_up(world);
    if (is_congested(world) || fetches) seen_at_ = world.now();
}

bool SlowWork::is_congested(const World& world) {
    const Network::Congestion before = std::exchange(congestion_, world.network().congestion());
    const auto much = static_cast<uint64_t>(period_.nanos / 4);
    if (congestion_.delay_nanos - before.delay_nanos > much) return true;
    if (congestion_.overflows != before.overflows) return true;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Drive& drive = world.node(i).drive();
        if (drive.has_rate() && drive.free_at() > world.now()) return true;
    }
    return false;
}

bool SlowWork::catches_up(const World& world) {
    reached_.resize(world.servers());
    bool found = false;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        if (world.node(i).running()) found |= catches_up(world.node(i), reached_[i]);
    }
    if (const auto leader = current_leader(world)) wanted_ = world.node(*leader).facts().last;
    return found;
}

bool SlowWork::catches_up(const Node& node, Reached& most) const {
    const ServerFacts facts = node.facts();
    Reached now{node.starts(), most.cut_in, facts.last, facts.commit, facts.applied, {}};
    if (node.capabilities().shows_core) {
        now.last = node.storage().last_index();
        if (const auto partial = node.storage().partial()) {
            now.transfer = {facts.term, partial->meta.index()};
            now.snapshot_bytes = partial->bytes;
        }
    }
    if (now.starts != most.starts) most = now;
    // A leader replaces entries only once.
    if (now.last < most.last && most.cut_in < facts.term) {
        most.cut_in = facts.term;
        most.last = now.last;
    }
    if (now.snapshot_bytes > 0 && std::exchange(most.transfer, now.transfer) != now.transfer)
        most.snapshot_bytes = now.snapshot_bytes;
    bool found = now.snapshot_bytes > most.snapshot_bytes;
    most.snapshot_bytes = std::max(most.snapshot_bytes, now.snapshot_bytes);
    for (const auto index : {&Reached::last, &Reached::commit, &Reached::applied}) {
        found |= now.*index > most.*index && now.*index < wanted_;
        most.*index = std::max(most.*index, now.*index);
    }
    return found;
}

uint64_t written_bytes(const History& history) {
    uint64_t bytes = 0;
    for (const Operation& each : history.operations()) {
        if (!each.command.read_only()) bytes += each.command.body.size() + kMessageHeadBytes;
    }
    return bytes;
}

bool may_hide_transfer(const Setup& setup, const World& world, const History& history) {
    constexpr uint64_t kSmallPieceBytes = 1024;
    const Capabilities& can = world.node(0).capabilities();
    if (can.shows_core || setup.liveness.stuck_after) return false;
    std::set<LogIndex> applied;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        if (world.node(i).running()) applied.insert(world.node(i).facts().applied);
    }
    const auto pieces = static_cast<int64_t>(written_bytes(history) / kSmallPieceBytes);
    return (applied.size() > 1 || !can.shows_indexes) && pieces > 0 &&
           slowest_round_trip(setup).unloaded() > stuck_time(setup) / pieces;
}

bool data_explains(const StormWatch::Alarm& alarm, const World& world, const History& history) {
    constexpr uint64_t kEventsPerPiece = 8;  // on each server
    const uint64_t events = alarm.events_at_one_time;
    const uint64_t bytes = written_bytes(history);
    uint64_t piece_bytes = UINT64_MAX;
    uint64_t syncs = 0;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        piece_bytes = std::min<uint64_t>(piece_bytes, world.node(i).options().snapshot_piece_bytes);
        syncs += world.node(i).drive().syncs();
    }
    // The pieces of a library may have any size, but it must send or write them.
    if (!world.node(0).capabilities().shows_core) {
        if (!alarm.busiest && syncs * kEventsPerPiece < events) return false;
        piece_bytes = 1;
    }
    return events > 0 && bytes / piece_bytes * world.servers() * kEventsPerPiece >= events;
}

}  // namespace wavetank
