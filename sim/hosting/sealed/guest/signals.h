// The program's signals. They come from the program itself, from its alarm, from its faults, and
// from writes to a broken connection. The guest builds the frames of their handlers as Linux does.
#pragma once

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {

void start_signals();
uint64_t ignored_signals();

// To the process if `thread` is null.
long send_signal(Thread* thread, int signal);
// True if a signal must end the thread's wait.
bool has_signal(const Thread& thread);
// Ends that wait. Requires has_signal.
void interrupt(Thread& thread);
// Sends SIGALRM if it is due, and returns when it is due next.
int64_t check_alarm();

// Until the end of me()'s call. Null changes nothing.
void set_temporary_mask(const uint64_t* mask);
// Lets me() continue in the handlers of its pending signals.
void deliver_signals();
// The same for a fault of its last instruction.
void deliver_fault(const siginfo_t& fault);
// True while the guest writes to the stack of a handler.
bool is_entering_handler();

// False if the call is not about signals.
bool on_signal_call(const TrappedCall& call, long& result);

}  // namespace wavetank::sealed
