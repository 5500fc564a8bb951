#include "sim/hosting/sealed/guest/children.h"

#include "sim/hosting/sealed/guest/host_calls.h"
#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/memory.h"
#include "sim/hosting/sealed/guest/signals.h"
#include "sim/hosting/sealed/guest/timers.h"

namespace wavetank::sealed {
namespace {

constexpr long kFlagsOfVfork = CLONE_VM | CLONE_VFORK;
// About as on Linux. It also bounds the real time that a loop of forks needs.
constexpr int64_t kNanosPerFork = 100'000;

// Returns true in the child, at its first turn. The two run at the same time until then, so the
// child must not look at the channel of its parent.
bool fork_really(int id) {
    const int memory = receive_file().descriptor;
    const HostLink link{receive_file().descriptor, receive_file().descriptor,
                        receive_file().descriptor};
    const uint64_t seed = draw();
    const ShownThread shown = shown_of_me();
    pin_shared_files();
    const long real = system_call(SYS_clone, kFlagsOfRealFork, 0, &channel().real_child);
    if (real < 0) end_process(GuestState::Lost, 0, "cannot get another process from this machine");
    if (real > 0) {
        system_call(SYS_close, memory);
        link.close();
        return false;
    }
    replace_link(link);
    map_channel(memory);
    start_watches();
    shown_of_me() = shown;
    keep_only_me(id, seed);
    pass_turn(channel().until);
    channel().now = greatest(channel().now, channel().node_now);
    return true;
}

}  // namespace

long begin_child(const TrappedCall& call) {
    constexpr long kFlagsOfIds = CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID;
    const long flags = call.arguments[0] & ~kFlagsOfIds;
    if (flags != SIGCHLD && flags != (kFlagsOfVfork | SIGCHLD)) {
        not_simulated(
            "makes the system call clone with other flags than those of fork, vfork or a thread, "
            "which is not simulated");
    }
    if (is_me_lent()) not_simulated("starts a process in a child of vfork, which is not simulated");
    channel().now += kNanosPerFork;
    return begin_host_call(call);
}

long split_off_child(const TrappedCall& call, int id) {
    const long flags = call.arguments[0];
    const bool is_vfork = (flags & kFlagsOfVfork) != 0;
    const bool is_child = is_vfork || fork_really(id);
    if ((flags & CLONE_PARENT_SETTID) != 0 && (is_vfork || !is_child)) *call.pointer<int>(2) = id;
    if (!is_child) return id;
    if (is_vfork) {
        me().wake(id);
        lend_me(id);
    }
    start_signals_of_child(is_vfork);
    start_timers_of_child(is_vfork);
    if (call.arguments[1] != 0) me().registers[REG_RSP] = call.arguments[1];
    if ((flags & CLONE_CHILD_SETTID) != 0) *call.pointer<int>(3) = id;
    if ((flags & CLONE_CHILD_CLEARTID) != 0) me().cleared_at_exit = call.pointer<uint32_t>(3);
    return 0;
}

// The guest's stack begins anew at its next entry, so nothing is unwound.
void resume_parent() {
    guest_check(is_me_lent());
    channel().is_back_from_vfork = false;
    restore_signals_of_parent();
    restore_timers_of_parent();
    take_me_back();
    continue_program();
}

}  // namespace wavetank::sealed
