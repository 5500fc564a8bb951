// Random numbers of real programs, for ids and seeds.
#pragma once

#include <cstdint>

namespace wavetank {

// Asks the kernel. std::random_device prefers an instruction of the processor, which a testbed
// cannot always intercept.
uint64_t random_word();

}  // namespace wavetank
