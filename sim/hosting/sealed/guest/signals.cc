#include "sim/hosting/sealed/guest/signals.h"

#include <sys/time.h>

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

Action actions[kSignalsMax + 1];
uint64_t pending_for_process = 0;
uint64_t read_by_signalfd = 0;
struct Alarm {
    int signal = 0;  // zero: it does not exist
    int64_t at = kNever;
    int64_t period = 0;
};
// The first is that of setitimer, and the others are made by timer_create.
Alarm alarms[4] = {{SIGALRM}};
volatile bool is_entering = false;

int first_of(uint64_t signals) {
    return __builtin_ctzl(signals) + 1;
}

bool is_ignored(int signal) {
    const uint64_t handler = actions[signal].handler;
    return handler == kIgnore || (handler == kDefault && (kHarmless & bit_of(signal)) != 0);
}

uint64_t signals_for(const Thread& thread) {
    return (thread.pending_signals | pending_for_process) &
           (~thread.blocked_signals | thread.awaited_signals);
}

void take(Thread& thread, int signal) {
    const bool is_own = (thread.pending_signals & bit_of(signal)) != 0;
    (is_own ? thread.pending_signals : pending_for_process) &= ~bit_of(signal);
}

siginfo_t info_of(int signal) {
    siginfo_t info{};
    info.si_signo = signal;
    info.si_code = SI_TKILL;
    info.si_pid = channel().start.id;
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
    Action& action = actions[signal];
    if (action.handler == kDefault) {
        if ((kStopping & bit_of(signal)) != 0)
            not_simulated("stops itself with a signal, which is not simulated");
        end_process(GuestState::Signalled, signal);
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
    if ((action.flags & SA_RESETHAND) != 0) action.handler = kDefault;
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
    const Action before = actions[signal];
    if (wanted != nullptr) actions[signal] = *wanted;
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
    const uint64_t awaited = *call.pointer<uint64_t>(0);
    block(Thread::State::Asleep, WaitLimit::after(call.pointer<timespec>(2)), -EAGAIN);
    me().awaited_signals = awaited;
    return kBlocked;
}

long send_to_process(int process, int signal) {
    const int own = channel().start.id;
    if (process == own || process == -own || process == 0) return send_signal(nullptr, signal);
    if (signal == 0) return -ESRCH;
    not_simulated("sends a signal to another process (kill), which is not simulated");
}

long send_to_thread(int id, int signal) {
    Thread* const thread = thread_with_id(id);
    return thread == nullptr ? -ESRCH : send_signal(thread, signal);
}

long change_alarm(const itimerval* wanted, itimerval* before) {
    constexpr int64_t kMicro = 1000;
    const auto nanos_of = [](const timeval& span) {
        return least<int64_t>(span.tv_sec, INT32_MAX) * kNanosPerSecond + span.tv_usec * kMicro;
    };
    const auto timeval_of = [](int64_t nanos) {
        return timeval{nanos / kNanosPerSecond, nanos % kNanosPerSecond / kMicro};
    };
    Alarm& alarm = alarms[0];
    const int64_t left = alarm.at == kNever ? 0 : greatest(alarm.at - channel().now, kMicro);
    const itimerval old{timeval_of(alarm.period), timeval_of(left)};
    if (wanted != nullptr) {
        const int64_t first = nanos_of(wanted->it_value);
        alarm.at = first == 0 ? kNever : channel().now + first;
        alarm.period = nanos_of(wanted->it_interval);
    }
    if (before != nullptr) *before = old;
    return 0;
}

// Only for a timer that signals the process after a span of time, as Ruby's does.
bool on_timer_call(const TrappedCall& call, long& result) {
    result = 0;
    if (call.number == SYS_timer_create) {
        const auto* event = call.pointer<sigevent>(1);
        const bool is_steady =
            call.integer(0) == CLOCK_MONOTONIC || call.integer(0) == CLOCK_REALTIME;
        if (!is_steady || event == nullptr || event->sigev_notify != SIGEV_SIGNAL) return false;
        for (Alarm& alarm : alarms) {
            if (alarm.signal != 0) continue;
            alarm = {event->sigev_signo};
            *call.pointer<int>(2) = static_cast<int>(&alarm - alarms);
            return true;
        }
        return false;
    }
    const int id = call.integer(0);
    if (id < 1 || id >= static_cast<int>(sizeof alarms / sizeof *alarms) ||
        alarms[id].signal == 0) {
        result = -EINVAL;
        return true;
    }
    Alarm& alarm = alarms[id];
    if (call.number == SYS_timer_delete) {
        alarm = {};
        return true;
    }
    if (call.integer(1) != 0 || call.pointer<itimerspec>(3) != nullptr) return false;
    const auto nanos_of = [](const timespec& span) {
        return least<int64_t>(span.tv_sec, INT32_MAX) * kNanosPerSecond + span.tv_nsec;
    };
    const itimerspec& wanted = *call.pointer<itimerspec>(2);
    const int64_t first = nanos_of(wanted.it_value);
    alarm.at = first == 0 ? kNever : channel().now + first;
    alarm.period = nanos_of(wanted.it_interval);
    return true;
}

bool on_alarm_call(const TrappedCall& call, long& result) {
    if (call.number == SYS_timer_create || call.number == SYS_timer_settime ||
        call.number == SYS_timer_delete)
        return on_timer_call(call, result);
    if (call.number == SYS_alarm) {
        const itimerval wanted{{}, {static_cast<uint32_t>(call.word(0)), 0}};
        itimerval before{};
        change_alarm(&wanted, &before);
        result = before.it_value.tv_sec + (before.it_value.tv_usec > 0 ? 1 : 0);
        return true;
    }
    const bool sets = call.number == SYS_setitimer;
    if ((!sets && call.number != SYS_getitimer) || call.integer(0) != ITIMER_REAL) return false;
    result = change_alarm(sets ? call.pointer<itimerval>(1) : nullptr,
                          call.pointer<itimerval>(sets ? 2 : 1));
    return true;
}

}  // namespace

void start_signals() {
    for (int signal = 1; signal <= kSignalsMax; ++signal) {
        if ((channel().start.ignored_signals & bit_of(signal)) != 0)
            actions[signal].handler = kIgnore;
    }
}

uint64_t ignored_signals() {
    uint64_t all = 0;
    for (int signal = 1; signal <= kSignalsMax; ++signal) {
        if (actions[signal].handler == kIgnore) all |= bit_of(signal);
    }
    return all;
}

long send_signal(Thread* thread, int signal) {
    if (signal < 0 || signal > kSignalsMax) return -EINVAL;
    if (signal == 0) return 0;
    const bool is_blocked =
        ((thread != nullptr ? *thread : me()).blocked_signals & bit_of(signal)) != 0;
    if (is_ignored(signal) && !is_blocked) return 0;
    if (is_blocked && (read_by_signalfd & bit_of(signal)) != 0)
        not_simulated("gets a signal through signalfd, which is not simulated");
    (thread != nullptr ? thread->pending_signals : pending_for_process) |= bit_of(signal);
    return 0;
}

bool has_signal(const Thread& thread) {
    return signals_for(thread) != 0;
}

void interrupt(Thread& thread) {
    constexpr long kBytesOfSyscall = 2;
    const int signal = first_of(signals_for(thread));
    take(thread, signal);
    if ((thread.awaited_signals & bit_of(signal)) != 0) {
        if (auto* info = pointer_to<siginfo_t>(thread.registers[REG_RSI])) *info = info_of(signal);
        return thread.wake(signal);
    }
    thread.pending_signals |= bit_of(signal);
    if (thread.rest_of_sleep != nullptr) *thread.rest_of_sleep = thread.deadline().rest();
    if (!thread.may_restart || (actions[signal].flags & SA_RESTART) == 0)
        return thread.wake(-EINTR);
    thread.registers[REG_RIP] -= kBytesOfSyscall;
    thread.wake(thread.registers[REG_RAX]);
}

int64_t check_alarm() {
    int64_t next = kNever;
    for (Alarm& alarm : alarms) {
        if (alarm.at <= channel().now) {
            send_signal(nullptr, alarm.signal);
            const int64_t late = channel().now - alarm.at;
            alarm.at =
                alarm.period == 0 ? kNever : alarm.at + (late / alarm.period + 1) * alarm.period;
        }
        next = least(next, alarm.at);
    }
    return next;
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
    while (has_signal(thread) || thread.has_temporary_mask) {
        if (!has_signal(thread)) {
            thread.blocked_signals = thread.usual_mask;
            thread.has_temporary_mask = false;
            continue;
        }
        const int signal = first_of(signals_for(thread));
        take(thread, signal);
        if (!is_ignored(signal)) enter_handler(info_of(signal));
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

bool on_signal_call(const TrappedCall& call, long& result) {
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
            *call.pointer<uint64_t>(0) = me().pending_signals | pending_for_process;
            return answer(0);
        case SYS_rt_sigtimedwait:
            return answer(wait_for_signal(call));
        case SYS_rt_sigsuspend:
            set_temporary_mask(call.pointer<uint64_t>(0));
            [[fallthrough]];
        case SYS_pause:
            return answer(block(Thread::State::Asleep, {}, 0));
        case SYS_kill:
            return answer(send_to_process(call.integer(0), call.integer(1)));
        case SYS_tkill:
            return answer(send_to_thread(call.integer(0), call.integer(1)));
        case SYS_tgkill:
            return answer(call.integer(0) == channel().start.id
                              ? send_to_thread(call.integer(1), call.integer(2))
                              : send_to_process(call.integer(0), call.integer(2)));
        case SYS_signalfd4:  // the host makes the descriptor
            read_by_signalfd |= *call.pointer<uint64_t>(1);
            return false;
        default:
            return on_alarm_call(call, result);
    }
}

}  // namespace wavetank::sealed
