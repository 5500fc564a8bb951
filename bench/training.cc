// wavetank_training: runs seeds of the swarm in this process, for the profile of tools/tuned. The
// workers of `wavetank run` are killed at their end, and so write no profile.
#include <cstdint>
#include <cstdio>

#include "scenarios/generate/swarm.h"
#include "sim/run/simulation.h"

int main() {
    constexpr uint64_t kFirst = 100'001;
    constexpr uint64_t kSeeds = 600;
    for (uint64_t seed = kFirst; seed < kFirst + kSeeds; ++seed) {
        const wavetank::RunRecord record =
            wavetank::run_simulation(wavetank::draw_swarm(seed), seed);
        if (record.verdict() == wavetank::Verdict::Pass) continue;
        std::fprintf(stderr, "swarm seed %llu does not pass\n",
                     static_cast<unsigned long long>(seed));
        return 1;
    }
    return 0;
}
