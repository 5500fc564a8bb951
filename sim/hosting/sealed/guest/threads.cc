#include "sim/hosting/sealed/guest/threads.h"

#include <asm/prctl.h>
#include <linux/futex.h>
#include <sched.h>

#include "sim/hosting/sealed/guest/children.h"
#include "sim/hosting/sealed/guest/host_calls.h"
#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/signals.h"
#include "sim/hosting/sealed/guest/spinning.h"
#include "sim/hosting/sealed/guest/timers.h"

namespace wavetank::sealed {
namespace {

using State = Thread::State;

constexpr int64_t kNanosPerCall = 200;
constexpr int64_t kTimerSlackNanos = 50'000;  // as in Linux
constexpr uint64_t kSwitchOneIn = 16;
constexpr uint64_t kHurryOneIn = 8;

Thread threads[kThreadsMax];
Thread* current = threads;
// The threads of the process lie between these. Others are free, or belong to the parent of vfork.
Thread* threads_begin = threads;
Thread* threads_end = threads + 1;
uint64_t futex_waits = 0;
uint64_t chance = 0;

// The kernel describes the format in bytes of the area that the processor does not use.
constexpr int kVectorFormatAt = 464;
alignas(64) char saved_vectors[kThreadsMax][4096];
char* vectors = nullptr;
_fpx_sw_bytes vector_format;

// The caller of vfork, while its child runs in its place.
struct {
    Thread* threads_end;  // null: there is no such child
    Thread thread;
    ShownThread shown;
    char vectors[sizeof *saved_vectors];
} lender;

uint64_t read_thread_pointer() {
    uint64_t value = 0;
    __asm__ volatile("rdfsbase %0" : "=r"(value));
    return value;
}
void write_thread_pointer(uint64_t value) {
    __asm__ volatile("wrfsbase %0" : : "r"(value));
}

void switch_to(Thread& next) {
    if (&next == current) return;
    current->thread_pointer = read_thread_pointer();
    copy_bytes(saved_vectors[current - threads], vectors, vector_register_bytes());
    current = &next;
    vectors = saved_vectors[current - threads];
    write_thread_pointer(current->thread_pointer);
}

// Wakes the thread if its time is over, or if it has a signal. Returns when to look again.
int64_t look_at_waiting(Thread& thread) {
    const int64_t due = thread.deadline().on_steady_clock();
    const bool is_due = due <= channel().now;
    // A thread that spins is in no call that a signal could end.
    if (!is_due && (!has_signal(thread) || thread.spin_steps > 0)) return due;
    if (thread.state == State::OnHost) {
        // The host has not seen the call yet.
        if (!channel().slots[thread.slot].has_waited) return channel().now;
        if (!cancel_host_call(thread, is_due)) return kNever;
    }
    is_due ? thread.wake(thread.result_at_deadline) : interrupt(thread);
    return kNever;
}

// Gives me() the id of a new process. It keeps its name, its mask and its stack for signals.
void become_first_thread(int id) {
    current->id = shown_of_me().id = id;
    current->pending_signals = 0;
    current->cleared_at_exit = nullptr;
    current->cpu_nanos = 0;
}

// A futex may always wake without a reason, so the address does not matter.
void take_news_of_other_processes() {
    if (channel().signal_count > 0) take_sent_signals();
    if (!channel().wakes_shared_futexes || is_me_lent()) return;
    channel().wakes_shared_futexes = false;
    for (Thread* each = threads_begin; each < threads_end; ++each) {
        if (each->state == State::OnFutex && each->is_futex_shared) each->wake(0);
    }
}

// In the order of their arrival. With `move_to`, they go on waiting there.
long wake_futex(const uint32_t* futex, int count, uint32_t bits, const uint32_t* move_to) {
    long woken = 0;
    for (; woken < count && futex != move_to; ++woken) {
        Thread* first = nullptr;
        for (Thread* each = threads_begin; each < threads_end; ++each) {
            const bool waits = each->state == State::OnFutex && each->futex == futex &&
                               (each->futex_bits & bits) != 0;
            if (waits && (first == nullptr || each->futex_order < first->futex_order)) first = each;
        }
        if (first == nullptr) break;
        if (move_to != nullptr) {
            first->futex = move_to;
        } else {
            first->wake(0);
        }
    }
    return woken;
}

}  // namespace

WaitLimit WaitLimit::after(const timespec* span) {
    if (span == nullptr) return {};
    return {channel().now + nanos_of(*span) + kTimerSlackNanos};
}

WaitLimit WaitLimit::at(const timespec* point, bool is_on_wall_clock) {
    if (point == nullptr) return {};
    return {nanos_of(*point) + kTimerSlackNanos, is_on_wall_clock};
}

timespec WaitLimit::rest() const {
    const int64_t left =
        nanos == kNever ? 0 : greatest<int64_t>(nanos - kTimerSlackNanos - channel().now, 0);
    return timespec_of_nanos(left);
}

Thread& me() {
    return *current;
}

Thread* thread_with_id(int id) {
    for (Thread* each = threads_begin; each < threads_end; ++each) {
        if (each->state != State::Free && each->id == id) return each;
    }
    return nullptr;
}

void start_first_thread() {
    chance = channel().start.seed;
    current->state = State::Ready;
    current->id = shown_of_me().id = channel().id;
    current->blocked_signals = channel().start.kept.blocked_signals;
    current->signal_stack.ss_flags = SS_DISABLE;
}

ShownThread& shown_of_me() {
    return channel().threads[current - threads];
}

bool has_other_threads() {
    for (const Thread* each = threads_begin; each < threads_end; ++each) {
        if (each != current && each->state != State::Free) return true;
    }
    return false;
}

void keep_only_me(int id, uint64_t seed) {
    for (Thread* each = threads_begin; each < threads_end; ++each) {
        if (each == current) continue;
        if (each->state == State::OnHost) forget_host_call(*each);
        each->state = State::Free;
    }
    chance = seed;
    become_first_thread(id);
}

void lend_me(int id) {
    lender.threads_end = threads_end;
    lender.thread = *current;
    lender.thread.thread_pointer = read_thread_pointer();
    lender.shown = shown_of_me();
    copy_bytes(lender.vectors, vectors, vector_register_bytes());
    threads_begin = current;
    threads_end = current + 1;
    become_first_thread(id);
}

bool is_me_lent() {
    return lender.threads_end != nullptr;
}

void take_me_back() {
    if (current->state == State::OnHost) forget_host_call(*current);
    *current = lender.thread;
    write_thread_pointer(current->thread_pointer);
    shown_of_me() = lender.shown;
    copy_bytes(vectors, lender.vectors, vector_register_bytes());
    threads_begin = threads;
    threads_end = lender.threads_end;
    lender.threads_end = nullptr;
}

// SplitMix64.
uint64_t draw() {
    uint64_t bits = chance += 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return bits ^ bits >> 31;
}

// --- Registers ---

char* vector_registers() {
    return vectors;
}

uint32_t vector_register_bytes() {
    return vector_format.extended_size;
}

void save_registers(const ucontext_t& context) {
    copy_bytes(current->registers, context.uc_mcontext.gregs, sizeof current->registers);
    // These show whether a page was in memory, which differs between runs.
    current->registers[REG_ERR] = current->registers[REG_TRAPNO] = current->registers[REG_CR2] = 0;
    vectors = reinterpret_cast<char*>(context.uc_mcontext.fpregs);
    vector_format = *reinterpret_cast<_fpx_sw_bytes*>(vectors + kVectorFormatAt);
    if (vector_format.magic1 != FP_XSTATE_MAGIC1 ||
        vector_register_bytes() > sizeof *saved_vectors) {
        end_process(GuestState::Lost, 0, "cannot save the vector registers of this processor");
    }
}

// This is rt_sigreturn without the kernel, which has nothing to restore: the guest blocks no
// signal.
[[noreturn]] static void resume_thread() {
    static_assert(REG_R8 == 0 && REG_RDI == 8 && REG_RCX == 14 && REG_RSP == 15 && REG_EFL == 17);
    __asm__ volatile(
        "xrstor64 (%%rsi)\n"
        "mov %%ss, %%eax\n push %%rax\n push 120(%%rdi)\n push 136(%%rdi)\n"
        "mov %%cs, %%eax\n push %%rax\n push 128(%%rdi)\n"
        "mov (%%rdi), %%r8\n mov 8(%%rdi), %%r9\n mov 16(%%rdi), %%r10\n mov 24(%%rdi), %%r11\n"
        "mov 32(%%rdi), %%r12\n mov 40(%%rdi), %%r13\n mov 48(%%rdi), %%r14\n mov 56(%%rdi), "
        "%%r15\n"
        "mov 72(%%rdi), %%rsi\n mov 80(%%rdi), %%rbp\n mov 88(%%rdi), %%rbx\n mov 96(%%rdi), "
        "%%rdx\n"
        "mov 104(%%rdi), %%rax\n mov 112(%%rdi), %%rcx\n mov 64(%%rdi), %%rdi\n iretq"
        :
        : "D"(current->registers), "S"(vectors),
          "a"(static_cast<uint32_t>(vector_format.xstate_bv)),
          "d"(static_cast<uint32_t>(vector_format.xstate_bv >> 32))
        : "memory");
    __builtin_unreachable();
}

// --- Scheduling ---

// Computation takes no time, but each call takes a little, so a loop that polls cannot stop the
// clock. The longer a thread polls, the more its calls take, so that it costs little real time.
int64_t charge_call() {
    constexpr int64_t kCallsPerDoubling = 8192;
    constexpr int64_t kDoublingsMax = 7;
    const int64_t nanos =
        kNanosPerCall << least(current->calls_without_wait++ / kCallsPerDoubling, kDoublingsMax);
    channel().now += nanos;
    channel().clock_reads = 0;
    current->cpu_nanos += nanos;
    return nanos;
}

void wait_for_host(int64_t until) {
    pass_turn(until);
    channel().now = greatest(channel().now, channel().node_now);
    for (int i = 0; i < channel().done_count; ++i) end_host_call(channel().done[i]);
    channel().done_count = 0;
    if (channel().is_back_from_vfork) resume_parent();
    take_news_of_other_processes();
}

static void choose_thread() {
    const uint64_t bits = draw();
    take_news_of_other_processes();
    // The other threads usually run before the host gets a call, because that saves turns.
    if (current->state == State::OnHost &&
        (must_run_alone(*current) ||
         (threads_end > threads_begin + 1 && (bits >> 32) % kHurryOneIn == 0))) {
        wait_for_host(channel().node_now);
    }
    const bool may_go_on = current->state == State::Ready && bits % kSwitchOneIn != 0;
    if (may_go_on && channel().now <= channel().node_now + kNanosAheadMax) return;
    for (;;) {
        Thread* ready[kThreadsMax];
        uint64_t count = 0;
        int64_t next = check_timers();
        for (Thread* each = threads_begin; each < threads_end; ++each) {
            if (each->state > State::Ready) next = least(next, look_at_waiting(*each));
            if (each->state == State::Ready) ready[count++] = each;
        }
        const int64_t limit = channel().node_now + kNanosAheadMax;
        if (count > 0 && channel().now <= limit) return switch_to(*ready[draw() % count]);
        if (count == 0 && next <= limit && !has_urgent_note()) {
            channel().now = next;
        } else {
            wait_for_host(count > 0 ? channel().now : next);
        }
    }
}

void continue_program() {
    choose_thread();
    deliver_signals();
    watch_spinning_thread();
    resume_thread();
}

long block(State state, WaitLimit deadline, long result_at_deadline) {
    current->state = state;
    current->deadline_nanos = deadline.nanos;
    current->is_deadline_on_wall_clock = deadline.is_on_wall_clock;
    current->result_at_deadline = result_at_deadline;
    current->may_restart = false;
    current->rest_of_sleep = nullptr;
    if (state != State::OnHost && deadline.on_steady_clock() > channel().now)
        current->calls_without_wait = 0;
    return kBlocked;
}

// It sleeps longer and longer while the thread does nothing else.
long yield_thread(long result) {
    constexpr int kDoublingsMax = 12;
    const int64_t calls = current->calls_without_wait;
    current->yields = least(current->yields + 1, 2 * kDoublingsMax);
    block(State::Asleep, {channel().now + (kNanosPerCall / 2 << current->yields / 2)}, result);
    current->calls_without_wait = calls;
    return kBlocked;
}

// --- Calls ---

long start_thread(const TrappedCall& call) {
    const long flags = call.arguments[0];
    if (is_me_lent()) not_simulated("starts a thread in a child of vfork, which is not simulated");
    Thread* thread = threads;
    while (thread->state != State::Free) {
        if (++thread == threads + kThreadsMax)
            not_simulated("has more than 1024 threads, which is not simulated");
    }
    threads_end = greatest(threads_end, thread + 1);
    *thread = {};
    channel().threads[thread - threads] = shown_of_me();
    thread->id = channel().threads[thread - threads].id = next_id(channel().last_id);
    thread->blocked_signals = current->blocked_signals;
    thread->signal_stack.ss_flags = SS_DISABLE;
    thread->thread_pointer = (flags & CLONE_SETTLS) != 0 ? call.word(4) : read_thread_pointer();
    copy_bytes(thread->registers, current->registers, sizeof thread->registers);
    copy_bytes(saved_vectors[thread - threads], vectors, vector_register_bytes());
    thread->registers[REG_RSP] = call.arguments[1];
    if ((flags & CLONE_PARENT_SETTID) != 0) *call.pointer<int>(2) = thread->id;
    if ((flags & CLONE_CHILD_SETTID) != 0) *call.pointer<int>(3) = thread->id;
    if ((flags & CLONE_CHILD_CLEARTID) != 0) thread->cleared_at_exit = call.pointer<uint32_t>(3);
    thread->wake(0);
    return thread->id;
}

long exit_thread(int status) {
    if (current->cleared_at_exit != nullptr) {
        *current->cleared_at_exit = 0;
        wake_futex(current->cleared_at_exit, 1, FUTEX_BITSET_MATCH_ANY, nullptr);
    }
    if (!has_other_threads()) end_process(GuestState::Exited, status);
    forget_signals_of(*current);
    current->state = State::Free;
    shown_of_me().id = 0;
    return kBlocked;
}

long on_futex(const TrappedCall& call) {
    const auto* futex = call.pointer<uint32_t>(0);
    const int command = call.integer(1) & FUTEX_CMD_MASK;
    const auto value = static_cast<uint32_t>(call.word(2));
    const auto last = static_cast<uint32_t>(call.word(5));
    const bool has_bits = command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET;
    const uint32_t bits = has_bits ? last : FUTEX_BITSET_MATCH_ANY;
    if (bits == 0) return -EINVAL;
    const bool is_shared = (call.integer(1) & FUTEX_PRIVATE_FLAG) == 0;
    if (is_shared && command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET)
        add_note(GuestNote::Kind::WakeShared, 0, 0);
    switch (command) {
        case FUTEX_WAIT:
        case FUTEX_WAIT_BITSET: {
            if (*futex != value) return -EAGAIN;
            const auto* timeout = call.pointer<timespec>(3);
            if (!is_valid(timeout)) return -EINVAL;
            const bool is_on_wall_clock = (call.integer(1) & FUTEX_CLOCK_REALTIME) != 0;
            current->futex = futex;
            current->futex_bits = bits;
            current->is_futex_shared = is_shared;
            current->futex_order = ++futex_waits;
            block(State::OnFutex,
                  has_bits ? WaitLimit::at(timeout, is_on_wall_clock) : WaitLimit::after(timeout),
                  -ETIMEDOUT);
            current->may_restart = timeout == nullptr;
            return kBlocked;
        }
        case FUTEX_WAKE:
        case FUTEX_WAKE_BITSET:
            return wake_futex(futex, greatest(call.integer(2), 1), bits, nullptr);
        case FUTEX_REQUEUE:
        case FUTEX_CMP_REQUEUE: {
            if (command == FUTEX_CMP_REQUEUE && *futex != last) return -EAGAIN;
            const long woken = wake_futex(futex, call.integer(2), bits, nullptr);
            return woken + wake_futex(futex, call.integer(3), bits, call.pointer<uint32_t>(4));
        }
        default:
            not_simulated(
                "makes the system call futex with priority inheritance or FUTEX_WAKE_OP, which is "
                "not simulated");
    }
}

// The other commands ask for features that this processor is said to lack.
long on_arch_prctl(const TrappedCall& call) {
    switch (call.integer(0)) {
        case ARCH_SET_FS:
            write_thread_pointer(call.word(1));
            return 0;
        case ARCH_GET_FS:
            *call.pointer<uint64_t>(1) = read_thread_pointer();
            return 0;
        case ARCH_SET_GS:
        case ARCH_GET_GS:
            not_simulated("makes the system call arch_prctl for GS, which is not simulated");
        default:
            return -EINVAL;
    }
}

}  // namespace wavetank::sealed
