// Refuses a scenario whose values are each allowed, but together exhaust the memory or overflow.
#pragma once

#include "core/config/block.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Requires that `setup` was read from `file` without a mistake.
void check_sizes(const Block& file, const Setup& setup);

}  // namespace wavetank
