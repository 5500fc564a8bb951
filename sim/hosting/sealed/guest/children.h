// fork and vfork. The host gives the child its id and its descriptors (process.h).
//
// A child of fork is a real copy of this process, with a channel of its own. A child of vfork runs
// in this real process, in place of its caller, until it ends or calls execve. So it shares the
// memory of its parent, as on Linux, and nothing is copied. The parent's other threads wait too.
#pragma once

#include <sched.h>

#include <csignal>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

// The real child is a child of Wavetank, which can then kill and reap it.
inline constexpr uint32_t kFlagsOfRealFork = CLONE_PARENT | CLONE_PARENT_SETTID | SIGCHLD;

// A clone of me() without CLONE_THREAD. Returns kBlocked.
long begin_child(const TrappedCall& call);
// The host has answered that call with this id. Returns zero in the child, and `id` in the parent
// of a fork.
long split_off_child(const TrappedCall& call, int id);
// Ends the caller's vfork. Requires that me() is its child.
[[noreturn]] void resume_parent();

}  // namespace wavetank::sealed
