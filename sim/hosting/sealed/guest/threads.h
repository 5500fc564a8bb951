// The program's threads. The process has one real thread, so nothing races: a thread is a set of
// saved registers, and after each system call the seed chooses which one continues.
#pragma once

#include <sys/ucontext.h>

#include <csignal>
#include <ctime>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

// In place of a result: the thread waits, and gets its result later.
inline constexpr long kBlocked = -6000;

struct WaitLimit {
    int64_t nanos = kNever;
    bool is_on_wall_clock = false;

    // Null is never.
    static WaitLimit after(const timespec* span);
    static WaitLimit at(const timespec* point, bool is_on_wall_clock);
    // Of one from `after`: what is left of its span.
    timespec rest() const;
    int64_t on_steady_clock() const {
        return is_on_wall_clock ? nanos - channel().wall_ahead : nanos;
    }
};

struct Thread {
    enum class State : uint8_t { Free, Ready, OnFutex, Asleep, OnHost };
    State state;
    int id;
    int64_t deadline_nanos;  // while it waits
    bool is_deadline_on_wall_clock;
    long result_at_deadline;
    timespec* rest_of_sleep;  // where to say how much is left, if a signal ends the wait
    bool may_restart;         // its call, after a signal handler with SA_RESTART

    uint64_t blocked_signals;
    uint64_t pending_signals;
    uint64_t awaited_signals;  // by sigtimedwait
    uint64_t usual_mask;       // while a call such as sigsuspend has replaced `blocked_signals`
    bool has_temporary_mask;
    stack_t signal_stack;

    const uint32_t* futex;
    uint32_t futex_bits;
    uint64_t futex_order;
    uint32_t* cleared_at_exit;
    int slot;  // while it is OnHost

    int64_t cpu_nanos;
    int64_t calls_without_wait;
    int yields;  // in a row
    char name[16];

    greg_t registers[NGREG];
    uint64_t thread_pointer;

    WaitLimit deadline() const { return {deadline_nanos, is_deadline_on_wall_clock}; }
    void wake(long result) {
        state = State::Ready;
        registers[REG_RAX] = result;
    }
};

Thread& me();
// Null if there is none.
Thread* thread_with_id(int id);
void start_first_thread();

// The vector registers of me(), in the format of XSAVE.
char* vector_registers();
uint32_t vector_register_bytes();

// The guest has been entered with these registers.
void save_registers(const ucontext_t& context);
// Lets the time of one call pass, and returns it.
int64_t charge_call();
// Waits until a thread is ready, and makes it me().
void choose_thread();
[[noreturn]] void resume_thread();

// These return the result of a call of me(), or kBlocked.
long block(Thread::State state, WaitLimit deadline, long result_at_deadline);
long yield_thread();
long start_thread(const TrappedCall& call);
long exit_thread(int status);
long on_futex(const TrappedCall& call);
long on_arch_prctl(const TrappedCall& call);

uint64_t draw();

}  // namespace wavetank::sealed
