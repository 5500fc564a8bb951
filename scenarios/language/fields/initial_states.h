// Rules between the states with which servers start, and with the rest of the scenario: the states
// must be ones that Raft can reach together. Otherwise a correct program could fail.
#pragma once

#include "core/config/block.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Reports errors in the `initial` blocks of `file`. Requires that `setup` has all of them, and that
// each is valid by itself.
void check_initial_states(const Block& file, const Setup& setup);

}  // namespace wavetank
