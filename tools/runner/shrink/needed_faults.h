// Which faults of a run are enough for its failure. If it fails without any one of them, it may
// still need one of several: so this looks for a small set with which it fails (delta debugging),
// and then for what can take the place of each.
#pragma once

#include <functional>
#include <vector>

#include "tools/runner/shrink/edits.h"
#include "tools/runner/shrink/trials.h"

namespace wavetank {

struct NeededFault {
    std::size_t fault = 0;             // its place in the given list
    std::vector<std::size_t> instead;  // these do, too; empty: the failure needs this one
};
struct EnoughFaults {
    std::vector<NeededFault> all;
    std::string text;       // of the scenario with only these
    bool complete = false;  // false: the time was over, so fewer may do, or others instead
};
// `faults`: the omission of each. The most suspicious ones must be last: the others are left out
// first.
EnoughFaults enough_faults(const FailingScenario& scenario, const std::vector<Edit>& faults,
                           Trials& trials, const std::function<bool()>& time_is_over);

}  // namespace wavetank
