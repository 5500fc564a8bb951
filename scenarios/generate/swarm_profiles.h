// The profiles of the swarm. Each seed draws one first. It decides the size of the cluster, its
// storage and its faults; everything else is drawn in the same way for all seeds.
#pragma once

#include <span>
#include <vector>

#include "scenarios/generate/draws.h"
#include "scenarios/generate/swarm.h"

namespace wavetank {

struct SwarmProfile {
    const char* name;
    uint64_t weight;
    uint64_t library_weight;  // for other Rafts
    // A dense seed ends its faults after this many election timeouts; 0: no limit. The oracles see
    // most bugs of Wavetank's own Raft early. Other Rafts and applications get the whole time.
    int64_t timeouts_max;
    // Draws the faults, and changes the conditions and clients to fit them.
    void (*shape)(Draws&, Setup*);
    std::vector<uint32_t> members = {};       // equally likely; empty: the usual sizes
    std::optional<StorageKind> storage = {};  // nothing: any
    SwarmTarget needs = SwarmTarget::HiddenLog;
};

std::span<const SwarmProfile> swarm_profiles();
// Those whose faults wait for rare states. They get a larger share if there are no inner checks.
std::span<const SwarmProfile> aiming_profiles();
const SwarmProfile& draw_profile(Draws& draws, SwarmTarget target);

}  // namespace wavetank
