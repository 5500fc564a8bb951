// From a failing run to the smallest scenario that fails in the same way.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/runner/selection.h"
#include "tools/runner/shrink/trials.h"

namespace wavetank {

struct SmallestScenario {
    std::string text;  // of its file; empty if the run does not fail
    uint64_t seed = 0;
    std::string figures;        // "431 runs in 5.2 s"
    RunRecord original;         // of the run itself
    bool is_cut_short = false;  // by the time limit or a signal
    uint64_t runs = 0;          // that its file asks for
    Duration time = {};         // that these need in one process, roughly
};
// The result has the user's story; a scenario of the swarm gets the broken rule instead. If a
// signal ends the search (Runner::signal), the text is the smallest scenario found until then.
SmallestScenario shrink(Runner& runner, const Selected& scenario, uint64_t seed,
                        const TrialLimits& limits);

// The same scenario with its random faults as steps, if it has no steps of its own, and if it still
// fails, perhaps with another seed.
std::optional<FailingScenario> with_steps(Trials& trials, const FailingScenario& scenario);

}  // namespace wavetank
