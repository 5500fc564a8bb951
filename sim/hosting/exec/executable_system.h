// An executable for one run. Its node drives it through the functions of a whole key-value store
// that passes system calls. What it can show and do is only what its ExecutableTraits say.
#pragma once

#include <memory>

#include "sim/hosting/hosted_system.h"

namespace wavetank {

// Requires its traits, and that plan_of accepts it, also with the command of the upgrade.
std::unique_ptr<HostedSystem> open_executable(const HostedSystem::Source& source);

}  // namespace wavetank
