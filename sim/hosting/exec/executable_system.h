// An executable for one run, as the library of a whole key-value store that passes system calls.
#pragma once

#include <memory>

#include "sim/hosting/hosted_system.h"

namespace wavetank {

// Requires that plan_of accepts the executable, also with the command of the upgrade.
std::unique_ptr<HostedSystem> open_executable(const HostedSystem::Source& source);

// What every executable has, before its trial run.
LibraryExports exports_of_executable();

}  // namespace wavetank
