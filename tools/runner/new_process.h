// Repeats a run in a newly executed copy of this program. A forked worker cannot show that a run
// depends on addresses, or on what a library has read from the real machine when it was loaded.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tools/runner/one_run.h"

namespace wavetank {

// Nothing if the events up to `last_event` have these digests there, too. Otherwise a failure, or
// a finding with the verdict Unknown if the run could not be made within `timeout`.
std::optional<Finding> compare_with_new_process(const OneRun& run, uint64_t last_event,
                                                const std::vector<uint64_t>& digests,
                                                Duration timeout);

}  // namespace wavetank
