// Advice for the author of a scenario whose question has failed. It names a behaviour of our own
// core that may explain the answer, and what to write then. It never changes a verdict.
#pragma once

#include <cstdint>
#include <string>

#include "sim/fault/fault.h"
#include "sim/world/world.h"

namespace wavetank {

// Each advice begins with "; ". Empty if there is none. `value`: the answer to the question.
std::string advice_on(const Expect& question, uint64_t value, const World& world);
// The same if the witness of another Raft has a longer log than a server that could lead.
std::string advice_on_witness(const World& world);

}  // namespace wavetank
