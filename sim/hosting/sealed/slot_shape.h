// The calls that may reach the host, with the meaning of their arguments in a slot. The guest
// copies what their pointers point to, and the host translates their descriptors and paths.
// They are the plain calls of the simulated Linux, and those below.
#pragma once

#include "sim/hosting/linux/call_table.h"

namespace wavetank::sealed {

// `second` is the call's second argument. The shape is not plain if the host cannot take the call.
constexpr CallShape shape_in_slot(long number, long second) {
    using namespace shapes;
    // clang-format off
    switch (number) {
        // The guest lays out the data of these by hand.
        case SYS_sendmsg: case SYS_recvmsg: return of(Group::Transfer, kFile);
        case SYS_poll: return of(Group::Wait);
        case SYS_msync: case SYS_mprotect: case SYS_mremap: return of(Group::Memory);
        case SYS_io_setup: case SYS_io_destroy: return of(Group::Aio);
        case SYS_io_submit: return of(Group::Aio, kFile, kNumber, kNumber, kNumber, in(64));
        case SYS_io_getevents: return of(Group::Aio, kNumber, Argument{Kind::Output, 32}, kNumber, kNumber, optional(in(16)));
        // The host carries these out itself.
        case SYS_wait4: return of(Group::Process, kNumber, optional(out(4)), kNumber, optional(out(144)));
        case SYS_waitid: return of(Group::Process, kNumber, kNumber, optional(out(128)), kNumber, optional(out(144)));
        case SYS_close_range: case SYS_execve: case SYS_clone: case SYS_kill: case SYS_prctl:
            return of(Group::Process);
        default: return shape_of(number, second);
    }
    // clang-format on
}

}  // namespace wavetank::sealed
