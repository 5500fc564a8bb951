// A changed scenario may have less of a failure's cause, but the same checks. If it demanded more,
// a correct program might fail it, too. Then it would tell nothing about the bug.
#pragma once

#include <functional>

#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

using SetupFilter = std::function<bool(const Setup&)>;

// Accepts a scenario if each of its checks is one of `original`, as it was written, and if the
// limit that `failure` has broken is the same. `failure` is a failing run of `original`.
SetupFilter demands_no_more_than(const Setup& original, const RunRecord& failure);

// Accepts a scenario if it has the failed check and its premise, as they were written. The premise
// of a step is the last action of each kind before it, and the waits for these actions and after
// them; a fault that has ended, and that another fault follows, is no part of it. A limit on a
// number of the whole run has the premise of a last step, and all settings besides.
SetupFilter keeps_premise_of(const Setup& original, const RunRecord& failure);

}  // namespace wavetank
