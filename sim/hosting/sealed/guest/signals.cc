#include "sim/hosting/sealed/guest/signals.h"

#include "sim/hosting/sealed/guest/host_link.h"

namespace wavetank::sealed {
namespace {

constexpr int kSignalsMax = 64;
constexpr uint64_t kDefault = 0;
constexpr uint64_t kIgnore = 1;

constexpr uint64_t bit_of(int signal) {
    return uint64_t{1} << (signal - 1);
}
constexpr uint64_t kUnblockable = bit_of(SIGKILL) | bit_of(SIGSTOP);
constexpr uint64_t kHarmless =
    bit_of(SIGURG) | bit_of(SIGCHLD) | bit_of(SIGWINCH) | bit_of(SIGCONT);
constexpr uint64_t kStopping =
    bit_of(SIGSTOP) | bit_of(SIGTSTP) | bit_of(SIGTTIN) | bit_of(SIGTTOU);

// As rt_sigaction has it.
struct Action {
    uint64_t handler;
    uint64_t flags;
    uint64_t restorer;
    uint64_t mask;
};
struct HandlerFrame {
    uint64_t return_address;
    ucontext_t context;
    siginfo_t info;
};

struct ProcessSignals {
    Action actions[kSignalsMax + 1];
    uint64_t ignored;  // follows from `actions`, also for those that are harmless by default
    uint64_t pending;  // as Thread::pending_signals, for those that any thread may take
    uint64_t read_by_signalfd;
};
ProcessSignals own;
ProcessSignals of_parent;  // during a child of vfork

// The pending signals, in the order of their arrival. Only real-time signals are in it more than
// once for one receiver.
struct QueuedSignal {
    int receiver;  // the id of a thread, or the negative id of the process
    SentSignal signal;
};
constexpr int kQueuedMax = 4096;
QueuedSignal queue[kQueuedMax];
int queued = 0;

volatile bool is_entering = false;

int first_of(uint64_t signals) {
    return __builtin_ctzl(signals) + 1;
}

bool is_ignored(int signal) {
    return (own.ignored & bit_of(signal)) != 0;
}

void show_reaping() {
    const Action& action = own.actions[SIGCHLD];
    channel().reaps_children = action.handler == kIgnore || (action.flags & SA_NOCLDWAIT) != 0;
}

void set_action(int signal, const Action& action) {
    own.actions[signal] = action;
    own.ignored &= ~bit_of(signal);
    if (action.handler == kIgnore) own.ignored |= bit_of(signal);
    if (action.handler == kDefault) own.ignored |= bit_of(signal) & kHarmless;
    show_reaping();
}

uint64_t pending_for(const Thread& thread) {
    return thread.pending_signals | own.pending;
}

uint64_t signals_for(const Thread& thread) {
    return pending_for(thread) & (~(thread.blocked_signals | own.ignored) | thread.awaited_signals);
}

void remove_queued(int place) {
    for (--queued; place < queued; ++place) queue[place] = queue[place + 1];
}

// The place of the first such signal from `place` on, or `queued`.
int find_queued(int receiver, int signal, int place = 0) {
    while (place < queued &&
           (queue[place].receiver != receiver || queue[place].signal.number != signal))
        ++place;
    return place;
}

// Requires that it is pending for the thread or its process.
SentSignal take(Thread& thread, int signal) {
    const bool is_own = (thread.pending_signals & bit_of(signal)) != 0;
    const int receiver = is_own ? thread.id : -channel().id;
    const int place = find_queued(receiver, signal);
    guest_check(place < queued);
    const SentSignal taken = queue[place].signal;
    remove_queued(place);
    if (find_queued(receiver, signal, place) == queued)
        (is_own ? thread.pending_signals : own.pending) &= ~bit_of(signal);
    return taken;
}

// The fields of the other kinds of signals lie at the same places.
siginfo_t info_of(const SentSignal& signal) {
    siginfo_t info{};
    info.si_signo = signal.number;
    info.si_code = signal.code;
    info.si_pid = signal.sender;
    if (signal.code != SI_KERNEL)
        info.si_uid = static_cast<uid_t>(signal.code == SI_TIMER ? signal.overruns : kUser);
    info.si_value.sival_ptr = pointer_to(signal.value);
    return info;
}

bool is_on_signal_stack(const Thread& thread) {
    const stack_t& stack = thread.signal_stack;
    return static_cast<uint64_t>(thread.registers[REG_RSP] - as_word(stack.ss_sp)) < stack.ss_size;
}

void enter_handler(const siginfo_t& info) {
    constexpr long kRedZoneBytes = 128;
    constexpr long kDirectionFlag = 0x400;
    const int signal = info.si_signo;
    const Action action = own.actions[signal];
    if (action.handler == kDefault) {
        if ((kStopping & bit_of(signal)) == 0) end_process(GuestState::Signalled, signal);
        add_note(GuestNote::Kind::Stop, signal, 0);
        return wait_for_host(channel().now);
    }
    Thread& thread = me();
    greg_t* const registers = thread.registers;
    const stack_t& stack = thread.signal_stack;
    long top = registers[REG_RSP] - kRedZoneBytes;
    if ((action.flags & SA_ONSTACK) != 0 && stack.ss_size > 0 && !is_on_signal_stack(thread))
        top = as_word(stack.ss_sp) + as_word(stack.ss_size);
    top = (top - vector_register_bytes()) & ~63L;
    auto* frame = pointer_to<HandlerFrame>(((top - as_word(sizeof(HandlerFrame))) & ~15L) - 8);

    is_entering = true;
    copy_bytes(pointer_to(top), vector_registers(), vector_register_bytes());
    clear_bytes(frame, sizeof *frame);
    is_entering = false;
    frame->return_address = action.restorer;
    frame->info = info;
    frame->context.uc_stack = stack;
    frame->context.uc_mcontext.fpregs = pointer_to<_libc_fpstate>(top);
    copy_bytes(frame->context.uc_mcontext.gregs, registers, sizeof thread.registers);
    copy_bytes(&frame->context.uc_sigmask,
               thread.has_temporary_mask ? &thread.usual_mask : &thread.blocked_signals,
               sizeof(uint64_t));

    thread.has_temporary_mask = false;
    thread.blocked_signals |= action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : bit_of(signal));
    thread.blocked_signals &= ~kUnblockable;
    registers[REG_RSP] = as_word(frame);
    registers[REG_RIP] = as_word(action.handler);
    registers[REG_RDI] = signal;
    registers[REG_RSI] = as_word(&frame->info);
    registers[REG_RDX] = as_word(&frame->context);
    registers[REG_RAX] = 0;
    registers[REG_EFL] &= ~kDirectionFlag;
    if ((action.flags & SA_RESETHAND) != 0) set_action(signal, {kDefault, action.flags});
}

long leave_handler() {
    const auto& context = *pointer_to<ucontext_t>(me().registers[REG_RSP]);
    copy_bytes(me().registers, context.uc_mcontext.gregs, sizeof me().registers);
    copy_bytes(vector_registers(), context.uc_mcontext.fpregs, vector_register_bytes());
    copy_bytes(&me().blocked_signals, &context.uc_sigmask, sizeof(uint64_t));
    me().blocked_signals &= ~kUnblockable;
    return me().registers[REG_RAX];
}

long change_action(const TrappedCall& call) {
    const int signal = call.integer(0);
    const auto* wanted = call.pointer<Action>(1);
    if (signal < 1 || signal > kSignalsMax) return -EINVAL;
    if (wanted != nullptr && (kUnblockable & bit_of(signal)) != 0) return -EINVAL;
    const Action before = own.actions[signal];
    if (wanted != nullptr) set_action(signal, *wanted);
    while (wanted != nullptr && is_ignored(signal) && (pending_for(me()) & bit_of(signal)) != 0)
        take(me(), signal);
    if (auto* old = call.pointer<Action>(2)) *old = before;
    return 0;
}

long change_mask(const TrappedCall& call) {
    const uint64_t before = me().blocked_signals;
    if (const auto* set = call.pointer<uint64_t>(1)) {
        const int how = call.integer(0);
        if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
        const uint64_t mask = how == SIG_BLOCK     ? before | *set
                              : how == SIG_UNBLOCK ? before & ~*set
                                                   : *set;
        me().blocked_signals = mask & ~kUnblockable;
    }
    if (auto* old = call.pointer<uint64_t>(2)) *old = before;
    return 0;
}

long change_stack(const TrappedCall& call) {
    stack_t before = me().signal_stack;
    if (is_on_signal_stack(me())) before.ss_flags = SS_ONSTACK;
    if (const auto* wanted = call.pointer<stack_t>(0)) {
        if (before.ss_flags == SS_ONSTACK) return -EPERM;
        me().signal_stack = (wanted->ss_flags & SS_DISABLE) != 0
                                ? stack_t{nullptr, SS_DISABLE, 0}
                                : stack_t{wanted->ss_sp, 0, wanted->ss_size};
    }
    if (auto* old = call.pointer<stack_t>(1)) *old = before;
    return 0;
}

long wait_for_signal(const TrappedCall& call) {
    const uint64_t awaited = *call.pointer<uint64_t>(0) & ~kUnblockable;
    if (!is_valid(call.pointer<timespec>(2))) return -EINVAL;
    block(Thread::State::Asleep, WaitLimit::after(call.pointer<timespec>(2)), -EAGAIN);
    me().awaited_signals = awaited;
    return kBlocked;
}

// kill, tkill, tgkill, and the two calls that also have a siginfo_t. False if the receiver is
// another process.
bool send_by_call(TrappedCall& call, long& result) {
    const bool has_both_ids = call.number == SYS_tgkill || call.number == SYS_rt_tgsigqueueinfo;
    const bool is_for_thread = has_both_ids || call.number == SYS_tkill;
    const int id = call.integer(has_both_ids ? 1 : 0);
    const int next = has_both_ids ? 2 : 1;
    SentSignal signal{call.integer(next), is_for_thread ? SI_TKILL : SI_USER, channel().id};
    if (call.number == SYS_rt_sigqueueinfo || call.number == SYS_rt_tgsigqueueinfo) {
        const siginfo_t& info = *call.pointer<siginfo_t>(next + 1);
        signal = {signal.number, info.si_code, info.si_pid, as_word(info.si_value.sival_ptr)};
    }
    Thread* const thread = thread_with_id(id);
    const int process = has_both_ids ? call.integer(0) : channel().id;
    if (signal.number < 0 || signal.number > kSignalsMax || (is_for_thread && id <= 0)) {
        result = -EINVAL;
    } else if (is_for_thread && process == channel().id) {
        result = thread == nullptr ? -ESRCH : send_signal(thread, signal);
    } else if (!is_for_thread && (id == channel().id || thread != nullptr)) {
        result = send_signal(nullptr, signal);
    } else {
        if (is_for_thread && id != process)
            not_simulated("signals a thread of another process, which is not simulated");
        call = {SYS_kill, {id, signal.number, signal.code, signal.value}};
        return false;
    }
    return true;
}

}  // namespace

void start_signals() {
    const KeptOverExec& kept = channel().start.kept;
    for (int signal = 1; signal <= kSignalsMax; ++signal) {
        set_action(signal, {(kept.ignored_signals & bit_of(signal)) != 0 ? kIgnore : kDefault});
        if ((kept.pending_signals & bit_of(signal)) != 0) send_signal(nullptr, {signal, SI_USER});
    }
}

void keep_signals(KeptOverExec& kept) {
    kept.blocked_signals = me().blocked_signals;
    kept.pending_signals = pending_for(me());
    kept.ignored_signals = 0;
    for (int signal = 1; signal <= kSignalsMax; ++signal) {
        if (own.actions[signal].handler == kIgnore) kept.ignored_signals |= bit_of(signal);
    }
}

void start_signals_of_child(bool is_of_vfork) {
    if (is_of_vfork) of_parent = own;
    if (!is_of_vfork) queued = 0;
    own.pending = 0;
    show_reaping();
}

void restore_signals_of_parent() {
    for (int place = queued - 1; place >= 0; --place) {
        if (queue[place].receiver == -me().id) remove_queued(place);
    }
    forget_signals_of(me());
    own = of_parent;
    show_reaping();
}

void forget_signals_of(const Thread& thread) {
    for (int place = queued - 1; place >= 0; --place) {
        if (queue[place].receiver == thread.id) remove_queued(place);
    }
}

long send_signal(Thread* thread, SentSignal signal) {
    constexpr int kFirstRealTime = 32;
    if (signal.number == 0) return 0;
    const uint64_t bit = bit_of(signal.number);
    Thread* const first = thread != nullptr ? thread : thread_with_id(channel().id);
    const bool is_blocked = ((first != nullptr ? *first : me()).blocked_signals & bit) != 0;
    if (is_ignored(signal.number) && !is_blocked) return 0;
    if (is_blocked && (own.read_by_signalfd & bit) != 0)
        not_simulated("gets a signal through signalfd, which is not simulated");
    // Linux prefers the main thread, and Python runs its handlers only there.
    if (!is_blocked && own.actions[signal.number].handler != kDefault) thread = first;
    const int receiver = thread != nullptr ? thread->id : -channel().id;
    for (int place = -1; (place = find_queued(receiver, signal.number, place + 1)) < queued;) {
        SentSignal& earlier = queue[place].signal;
        if (signal.code == SI_TIMER && earlier.code == SI_TIMER && earlier.sender == signal.sender)
            return earlier.overruns += signal.overruns + 1;
        if (signal.number < kFirstRealTime) return 0;
    }
    if (queued == kQueuedMax) return -EAGAIN;
    queue[queued++] = {receiver, signal};
    (thread != nullptr ? thread->pending_signals : own.pending) |= bit;
    return signal.overruns;
}

void take_sent_signals() {
    const int count = channel().signal_count;
    channel().signal_count = 0;
    for (int i = 0; i < count; ++i) {
        const SentSignal& signal = channel().signals[i];
        const bool is_of_stop = signal.number == SIGCHLD &&
                                (signal.code == CLD_STOPPED || signal.code == CLD_CONTINUED);
        if (!is_of_stop || (own.actions[SIGCHLD].flags & SA_NOCLDSTOP) == 0)
            send_signal(nullptr, signal);
    }
}

bool has_signal(const Thread& thread) {
    return signals_for(thread) != 0;
}

void interrupt(Thread& thread) {
    constexpr long kBytesOfSyscall = 2;
    if (has_signal(thread)) {
        const int signal = first_of(signals_for(thread));
        if ((thread.awaited_signals & bit_of(signal)) != 0) {
            const siginfo_t taken = info_of(take(thread, signal));
            if (auto* info = pointer_to<siginfo_t>(thread.registers[REG_RSI])) *info = taken;
            return thread.wake(signal);
        }
        if ((thread.pending_signals & bit_of(signal)) == 0) {  // no other thread may take it now
            const SentSignal taken = take(thread, signal);
            queue[queued++] = {thread.id, taken};
            thread.pending_signals |= bit_of(signal);
        }
        if (thread.rest_of_sleep != nullptr) *thread.rest_of_sleep = thread.deadline().rest();
        const Action& action = own.actions[signal];
        if (action.handler != kDefault && (!thread.may_restart || (action.flags & SA_RESTART) == 0))
            return thread.wake(-EINTR);
    }
    thread.registers[REG_RIP] -= kBytesOfSyscall;
    thread.wake(thread.registers[REG_RAX]);
}

void set_temporary_mask(const uint64_t* mask) {
    if (mask == nullptr) return;
    me().usual_mask = me().blocked_signals;
    me().has_temporary_mask = true;
    me().blocked_signals = *mask & ~kUnblockable;
}

void deliver_signals() {
    Thread& thread = me();
    thread.awaited_signals = 0;
    for (;;) {
        if (const uint64_t signals = pending_for(thread) & ~thread.blocked_signals) {
            const SentSignal signal = take(thread, first_of(signals));
            if (!is_ignored(signal.number)) enter_handler(info_of(signal));
        } else if (thread.has_temporary_mask) {
            thread.blocked_signals = thread.usual_mask;
            thread.has_temporary_mask = false;
        } else {
            return;
        }
    }
}

void deliver_fault(const siginfo_t& fault) {
    if ((me().blocked_signals & bit_of(fault.si_signo)) != 0 || is_ignored(fault.si_signo))
        end_process(GuestState::Signalled, fault.si_signo);
    enter_handler(fault);
}

bool is_entering_handler() {
    return is_entering;
}

bool on_signal_call(TrappedCall& call, long& result) {
    const auto answer = [&](long value) {
        result = value;
        return true;
    };
    switch (call.number) {
        case SYS_rt_sigaction:
            return answer(change_action(call));
        case SYS_rt_sigprocmask:
            return answer(change_mask(call));
        case SYS_sigaltstack:
            return answer(change_stack(call));
        case SYS_rt_sigreturn:
            return answer(leave_handler());
        case SYS_rt_sigpending:
            *call.pointer<uint64_t>(0) = pending_for(me()) & me().blocked_signals;
            return answer(0);
        case SYS_rt_sigtimedwait:
            return answer(wait_for_signal(call));
        case SYS_rt_sigsuspend:
            set_temporary_mask(call.pointer<uint64_t>(0));
            [[fallthrough]];
        case SYS_pause:
            return answer(block(Thread::State::Asleep, {}, 0));
        case SYS_kill:
        case SYS_tkill:
        case SYS_tgkill:
        case SYS_rt_sigqueueinfo:
        case SYS_rt_tgsigqueueinfo:
            return send_by_call(call, result);
        case SYS_signalfd4:  // the host makes the descriptor
            own.read_by_signalfd |= *call.pointer<uint64_t>(1);
            return false;
        default:
            return false;
    }
}

}  // namespace wavetank::sealed
