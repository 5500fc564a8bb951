// The swarm: a random setup for each seed. Testing everything at once finds little: with all faults
// at full rate the cluster makes no progress, and with all options at their defaults much code is
// never reached. So each seed omits many features and faults, and combines the others in a new way
// (A. Groce et al., Swarm Testing, 2012).
//
// A correct core must pass every such setup. So the liveness requirements can be met under the
// drawn network conditions, and leases depend only on clocks that keep their error bounds.
//
// What counts is the number of bugs found per CPU minute, so a seed is short. That decided these
// draws, by measurements with programs that have a planted bug (scenarios/bugs):
// - The faults last for 1 to 4 s. Seeds with 8 to 10 s took twice the time, and failed as often.
// - There are few operations if each takes long: with files instead of simulated disks, or with a
//   snapshot after almost every entry. A quarter of the seeds is like this. They took 40 % of the
//   time.
// - Few seeds have no faults. They took 12 % of the time, and 1 % of the failures were theirs.
// - Leases are short. While a new leader waits for the end of the old lease, little happens.
#pragma once

#include <cstdint>
#include <utility>

#include "sim/setup/setup.h"

namespace wavetank {

// Seeds from 2^62 on are variations of the seeds below kVariedSeeds: most of the setup is the same.
// Requires 0 < number < 64. If `seed` is a variation, the result is another one of its origin.
inline constexpr uint64_t kVariedSeeds = uint64_t{1} << 56;
constexpr uint64_t variation_of(uint64_t seed, uint64_t number) {
    return (64 + number) * kVariedSeeds + seed % kVariedSeeds;
}

// What the servers run. Each can do all that those before it can. A library that hides
// its log has no inner checks, so only harm shows its defects. One with fixed members takes no
// admin requests.
enum class SwarmTarget : uint8_t { HiddenLog, FixedMembers, Library, Application, KeyValue };

// What else the swarm must know of the system.
struct SwarmFit {
    uint64_t percent_with_rounds = 0;  // of the seeds; see NemesisSetup::majority_rounds
    SystemSetup system = {};           // the times of the seeds follow those of an executable
    std::pair<uint32_t, uint32_t> servers = {1, UINT32_MAX};  // least and most; 3 lies between
};
// The share that has caught most bugs of such a system (docs/figures.md).
uint64_t percent_with_rounds(const SystemSetup& system);

// Depends only on its arguments. The setup is named "swarm_<seed>", and a scenario file can express
// all of it.
Setup draw_swarm(uint64_t seed, SwarmTarget target = SwarmTarget::KeyValue,
                 const SwarmFit& fit = {});

}  // namespace wavetank
