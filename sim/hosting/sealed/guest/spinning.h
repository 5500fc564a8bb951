// Lets the other threads and processes run while one waits for them in a loop without system calls.
//
// Only a real timer can notice such a loop, and it fires at another instruction in each run. So the
// guest then steps through the program. If its registers and the top of its stack come back to the
// same values, the number of rounds so far has left no trace. The thread then yields at one fixed
// state of the loop, that with the lowest hash, and the run repeats. A loop that counts its rounds
// is left alone, and ends as a busy loop.
#pragma once

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {

// A tick of CPU time has interrupted the program. It may begin to step.
void suspect_spinning(ucontext_t& context);
// After each step. True if me() has reached the state at which it yields.
bool has_found_spinning(ucontext_t& context);
// At each entry into the guest. Removes all traces of the steps.
void stop_stepping(ucontext_t& context, bool is_system_call);
// Requires that has_found_spinning was true.
void yield_spinning_thread();
// Before me() goes on. If it has yielded so, it steps through one more round, and may yield again.
void watch_spinning_thread();

}  // namespace wavetank::sealed
