// The timers that send signals: that of alarm and setitimer, and those of timer_create.
#pragma once

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

void start_timers();
// Fills in the alarm of `kept`, for an execve.
void keep_alarm(KeptOverExec& kept);
// A new child has none.
void start_timers_of_child(bool is_of_vfork);
void restore_timers_of_parent();

// Sends the signals that are due, and returns when the next one is.
int64_t check_timers();
// False if the call is not about such timers, or is about one that counts CPU time.
bool on_timer_call(const TrappedCall& call, long& result);

}  // namespace wavetank::sealed
