// The calls that the host carries out. It cannot read the program's memory, so the guest copies
// their data to a slot of the channel, and back. The guest also keeps their timeouts.
#pragma once

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {

// A call of me(). Returns kBlocked, or the result if a hint has it.
long begin_host_call(TrappedCall call);
// Wakes the thread whose call has ended.
void end_host_call(int slot);
// For a call that waits. If this returns true, the caller wakes the thread. Otherwise the call has
// had an effect, and the host is asked to end it.
bool cancel_host_call(Thread& thread, bool is_timeout);
// For a thread whose call the host will never answer in this real process.
void forget_host_call(const Thread& thread);
// True if its call copies or replaces the process, so no other thread may run before the answer.
bool must_run_alone(const Thread& thread);

}  // namespace wavetank::sealed
