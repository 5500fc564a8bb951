// What the oracles have looked at in a run, and why they have not looked at the rest. Without this,
// a reader could take a failure for the only one, or a run for more than it was.
#pragma once

#include <vector>

#include "sim/record/run_record.h"
#include "sim/setup.h"

namespace wavetank {

struct JudgedRun {
    const Setup& setup;
    const std::vector<Finding>& findings;
    bool to_its_end = false;       // the checks at the end were made
    bool disk_restored = false;    // see Judge
    bool waits_are_judged = true;  // see ServiceJudge
    bool states_compared = true;   // at the end; only if all members have caught up
};
std::vector<Check> checks_of(const JudgedRun& run);

}  // namespace wavetank
