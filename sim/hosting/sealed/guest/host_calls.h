// The calls that the host carries out. It cannot read the program's memory, so the guest copies
// their data to a slot of the channel, and back. The guest also keeps their timeouts.
#pragma once

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {

// A call of me(). Returns kBlocked, or the result if a hint has it.
long begin_host_call(TrappedCall call);
// Wakes the thread whose call has ended.
void end_host_call(int slot);
// Requires that the call may be cancelled. The caller wakes the thread.
void cancel_host_call(const Thread& thread, bool is_timeout);

}  // namespace wavetank::sealed
