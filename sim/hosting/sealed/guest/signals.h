// The program's signals. They come from the program itself, from other processes, from its timers,
// from its faults, and from writes to a broken connection. The guest builds the frames of their
// handlers as Linux does.
#pragma once

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {

void start_signals();
// Fills in the signals of `kept`, for an execve of me().
void keep_signals(KeptOverExec& kept);
// A new child has the handlers of its parent, and no pending signals.
void start_signals_of_child(bool is_of_vfork);
// After a child of vfork, which is still me().
void restore_signals_of_parent();
void forget_signals_of(const Thread& thread);

// To the process if `thread` is null. Returns a negative errno, or else the overruns of a timer.
long send_signal(Thread* thread, SentSignal signal);
// Sends those that the channel has.
void take_sent_signals();
// True if a signal must end the thread's wait.
bool has_signal(const Thread& thread);
// Ends that wait. Without such a signal, the thread makes its call again.
void interrupt(Thread& thread);

// Until the end of me()'s call. Null changes nothing.
void set_temporary_mask(const uint64_t* mask);
// Lets me() continue in the handlers of its pending signals.
void deliver_signals();
// The same for a fault of its last instruction.
void deliver_fault(const siginfo_t& fault);
// True while the guest writes to the stack of a handler.
bool is_entering_handler();

// False if the call is not about signals.
// It may then have changed the call to the form that the host knows.
bool on_signal_call(TrappedCall& call, long& result);

}  // namespace wavetank::sealed
