// Decides who carries out a system call. The guest does those about threads, signals, memory,
// clocks and chance, and those that are harmless. The host gets all others.
#pragma once

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

// A call of me(). Returns its result, or kBlocked.
long carry_out(TrappedCall call);

}  // namespace wavetank::sealed
