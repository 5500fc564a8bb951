// What a write has, for sentences.
#pragma once

#include <string>

#include "core/raft/durable.h"

namespace wavetank {

// "term 3, its vote for server 2, entries 5 to 7"
std::string parts_of(const Write& write);

}  // namespace wavetank
