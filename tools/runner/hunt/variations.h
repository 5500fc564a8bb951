// The seeds of a guided hunt: variations (scenarios/generate/swarm.h) of swarm seeds whose runs
// have reached something new. The newest one is varied first.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "scenarios/generate/swarm.h"

namespace wavetank {

class Variations {
 public:
    // The run of this seed, which may be a variation, has reached something new.
    void add(uint64_t seed) {
        waiting_.insert(waiting_.end(), kForEachNewRun, seed % kVariedSeeds);
    }
    // No seed is returned twice.
    std::optional<uint64_t> next() {
        while (!waiting_.empty()) {
            const uint64_t seed = waiting_.back();
            waiting_.pop_back();
            if (made_[seed] < kOfOneSeedMax) return variation_of(seed, ++made_[seed]);
        }
        return std::nullopt;
    }

 private:
    static constexpr std::size_t kForEachNewRun = 4;
    static constexpr uint64_t kOfOneSeedMax = 32;

    std::vector<uint64_t> waiting_;
    std::map<uint64_t, uint64_t> made_;  // the number of variations, by seed
};

}  // namespace wavetank
