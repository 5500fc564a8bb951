// What a scenario demands of the cluster. A smaller scenario must not demand more than the one that
// it was made from: a correct program might fail it, too. Then it would tell nothing about the bug.
#pragma once

#include <functional>

#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Returns a function that is true for scenarios that demand no more than `original`, which failed
// in this way.
std::function<bool(const Setup&)> demands_no_more_than(const Setup& original,
                                                       const RunRecord& failure);

}  // namespace wavetank
