// Faults that last while the other servers have recovered. A cluster that heals completely hides
// the defects which only stop a bare majority, such as a leader that never steps down.
#include <fmt/format.h>

#include <algorithm>

#include "sim/fault/faults.h"

namespace wavetank {

// Every second time, the leader is tried first.
std::vector<uint32_t> Faults::voters_to_spare() {
    std::vector<uint32_t> order = draw(voters(), world_.servers());
    const auto leader = std::ranges::find(order, current_leader(world_));
    if (leader != order.end() && (bits(ChanceKind::TargetDraw) & 1) != 0)
        std::iter_swap(order.begin(), leader);
    std::vector<bool> working;
    for (const uint32_t position : all()) working.push_back(world_.node(position).serves());
    const std::vector<Configuration> configurations = configurations_that_count(world_);
    const auto has_majority = [&](const Configuration& members) {
        return surely_majority_among(world_, members, working);
    };
    std::vector<uint32_t> spared;
    for (const uint32_t position : order) {
        if (!working[position]) continue;
        working[position] = false;
        if (std::ranges::all_of(configurations, has_majority)) {
            spared.push_back(position);
        } else {
            working[position] = true;
        }
    }
    return spared;
}

// Clients and learners still reach the server, so it may think that all is well.
void Faults::disable(uint32_t position, Ongoing* begun) {
    enum Kind : uint8_t { Paused, Stalled, Isolated, Deaf, Mute, SomeLinks };
    static constexpr const char* kWords[] = {
        "is paused",      "has a hung disk",  "is cut off from the voters",
        "hears no voter", "reaches no voter", "loses some links to the voters"};
    const uint64_t kind = below(bits(ChanceKind::PartitionDraw), std::size(kWords));
    world_.note(kind << 32 | position);
    tell(kind == Paused    ? FaultKind::Process
         : kind == Stalled ? FaultKind::Stall
                           : FaultKind::Network,
         fmt::format("until a client is served, server {} {}", position + 1, kWords[kind]),
         {position});
    if (kind == Paused) return begun->push_back(ongoing_.pause(position));
    if (kind == Stalled) return begun->push_back(ongoing_.stall_disk(position));
    const auto cuts = [&](Kind one_way) {
        return kind == Isolated || kind == one_way ||
               (kind == SomeLinks && (bits(ChanceKind::PartitionDraw) & 1) != 0);
    };
    for (const uint32_t voter : voters()) {
        if (voter == position) continue;
        if (cuts(Deaf)) begun->push_back(ongoing_.cut({voter, position}));
        if (cuts(Mute)) begun->push_back(ongoing_.cut({position, voter}));
    }
}

std::function<void()> Faults::leave_bare_majority() {
    Ongoing begun;
    for (const uint32_t position : voters_to_spare()) disable(position, &begun);
    if (begun.empty()) return {};
    return [this, begun] {
        for (const OngoingFaults::Fault& fault : begun) ongoing_.end(fault);
        trace({FaultEvent::HealNetwork}, "the faults of the minority end");
    };
}

}  // namespace wavetank
