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
    State state;  // the states behind Ready are waits
    int id;
    int64_t deadline_nanos;  // while it waits
    bool is_deadline_on_wall_clock;
    long result_at_deadline;
    timespec* rest_of_sleep;  // where to say how much is left, if a signal ends the wait
    bool may_restart;         // its call, after a signal handler with SA_RESTART

    uint64_t blocked_signals;
    uint64_t pending_signals;  // a bit is set exactly if the queue has that signal for this thread
    uint64_t awaited_signals;  // by sigtimedwait
    uint64_t usual_mask;       // while a call such as sigsuspend has replaced `blocked_signals`
    bool has_temporary_mask;
    stack_t signal_stack;

    // While it is OnFutex.
    const uint32_t* futex;
    uint32_t futex_bits;
    uint64_t futex_order;  // the lowest one is woken first
    bool is_futex_shared;  // another process may wake it

    uint32_t* cleared_at_exit;
    int slot;  // while it is OnHost

    int64_t cpu_nanos;
    int64_t calls_without_wait;
    int yields;  // in a row
    // If it has yielded in a loop (spinning.h): where, and the loop's number of instructions.
    uint64_t spin_state;
    int spin_steps;  // otherwise zero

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
ShownThread& shown_of_me();
bool has_other_threads();

// me() becomes the only thread of a new process.
void keep_only_me(int id, uint64_t seed);
// For vfork: me() goes on as the only thread of a new process, and the others wait for its end.
void lend_me(int id);
bool is_me_lent();
// me() is again as before lend_me.
void take_me_back();

// The vector registers of me(), in the format of XSAVE.
char* vector_registers();
uint32_t vector_register_bytes();

// The guest has been entered with these registers.
void save_registers(const ucontext_t& context);
// Lets the time of one call pass, and returns it.
int64_t charge_call();
// Passes the turn, and takes the host's answers and signals. Returns at `until` at the latest.
void wait_for_host(int64_t until);
// Waits until a thread is ready, makes it me(), and leaves the guest.
[[noreturn]] void continue_program();

// These return the result of a call of me(), or kBlocked.
long block(Thread::State state, WaitLimit deadline, long result_at_deadline);
long yield_thread(long result);
long start_thread(const TrappedCall& call);
long exit_thread(int status);
long on_futex(const TrappedCall& call);
long on_arch_prctl(const TrappedCall& call);

uint64_t draw();

}  // namespace wavetank::sealed
