// The contract test (core/application/contract.h) with the commands that an application's examples
// give. It takes milliseconds, so `run` makes it before the first simulation.
#pragma once

#include <string>
#include <vector>

#include "core/application/machine.h"

namespace wavetank {

// What is wrong with the application, in words; empty if nothing is. The application runs in a
// process of its own, so a crash is reported as well.
std::string check_contract(MakeMachine make, const std::vector<std::string>& examples);

}  // namespace wavetank
