// The functions of the C and C++ libraries that a library imports, and that would act on the real
// machine. An import is only a hint: the code that calls it may never run.
#pragma once

#include <string>
#include <vector>

namespace wavetank {

// A sentence for each file and each kind of call. `has_threads`: its threads are simulated.
std::vector<std::string> unsimulated_calls_of(const std::string& path, bool has_threads);

}  // namespace wavetank
