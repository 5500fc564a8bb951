// From a failing run to the smallest scenario that fails in the same way.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "scenarios/reduce/trials.h"

namespace wavetank {

struct SmallestScenario {
    std::string text;  // of its file; empty if the run does not fail
    uint64_t seed = 0;
    std::string figures;  // "431 runs in 5.2 s"
    int signal = 0;       // ended the search; the text is the smallest scenario found until then
};
SmallestScenario shrink(const Program& program, const Setup& setup, uint64_t seed,
                        const TrialLimits& limits);

// The same scenario with its random faults as steps, if it has no steps of its own, and if it still
// fails, perhaps with another seed.
std::optional<FailingScenario> with_steps(const Program& program, Trials& trials,
                                          const FailingScenario& scenario);

}  // namespace wavetank
