// A library without threads may load an interpreter with dlopen, which then reads its modules from
// the real machine. So it can read each real file and folder that the simulated machine lacks.
#pragma once

#include <array>
#include <functional>

namespace wavetank {

// Makes a system call of the C library, and returns its result or a negative errno. `simulate`
// makes the same call on the simulated Linux.
long call_of_interpreter(long number, std::array<long, 6> arguments,
                         const std::function<long()>& simulate);

}  // namespace wavetank
