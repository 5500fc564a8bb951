// A short run without faults shows what a library does, so that its adapter need not declare it:
// whether a whole store shows its state, and whether there are sockets and files to disturb.
#pragma once

#include "core/base/time.h"
#include "sim/setup/system_setup.h"

namespace wavetank {

// The run is made in another process, always with the same seed. If it crashes or hangs, the result
// is what it had shown until then, and the user's own runs report the failure. `timeout` ends
// only a hang, so a busy machine changes nothing.
LibraryHabits habits_of(const SystemSetup& system, Duration timeout);

}  // namespace wavetank
