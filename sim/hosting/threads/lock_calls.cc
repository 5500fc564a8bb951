// Mutexes, condition variables, semaphores, barriers and futexes. Each keeps its state in the
// library's own object, so that static initializers work. Outside of a thread, locks are passed.
#include <linux/futex.h>
#include <pthread.h>

#include <cerrno>

#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

// As a deadline: the call does not wait at all.
constexpr Instant kOnlyTry{-1};
constexpr Instant kInvalid{-2};  // the call fails

ThreadDeadline deadline(clockid_t clock, const timespec* when) {
    return is_valid(when) ? ThreadedProcess::time_of(clock, when) : kInvalid;
}

// Waits until `is_free`. Returns an error number.
template <class IsFree>
int await(const ThreadWait& wait, const IsFree& is_free) {
    // Only a mutex looks at its deadline as late as possible.
    if (wait.until == kInvalid) return wait.kind == ThreadWait::Mutex && is_free() ? 0 : EINVAL;
    while (!is_free()) {
        if (wait.until == kOnlyTry) return EBUSY;
        if (wait.kind == ThreadWait::Semaphore) end_if_cancelled();
        if (!scheduler().wait(wait) && !is_free()) return ETIMEDOUT;
    }
    return 0;
}

// True if the caller is in no thread.
bool passes(int owner) {
    ThreadScheduler& threads = scheduler();
    if (threads.in_thread()) return false;
    if (owner != 0) threads.on_lock_passed();
    return true;
}

// --- Mutexes: `owner` is the number of a thread, or zero. ---

int take(int* owner, ThreadDeadline until) {
    const int error = await({ThreadWait::Mutex, owner, until, owner}, [&] { return *owner == 0; });
    if (error != 0) return error;
    *owner = scheduler().self().number;
    scheduler().on_locked();
    return 0;
}

void give_up(int* owner, int waiters) {
    const int before = std::exchange(*owner, 0);
    scheduler().wake(owner, waiters);
    scheduler().on_unlocked(before);
}

int kind_of(const pthread_mutex_t* mutex) {
    return mutex->__data.__kind & 3;  // as pthread_mutex_init has set it
}

int take_mutex(pthread_mutex_t* mutex, ThreadDeadline until) {
    if (mutex->__data.__owner == scheduler().self().number) {
        if (kind_of(mutex) == PTHREAD_MUTEX_ERRORCHECK && until != kOnlyTry) return EDEADLK;
        if (kind_of(mutex) == PTHREAD_MUTEX_RECURSIVE) {
            ++mutex->__data.__count;
            return 0;
        }
    }
    return take(&mutex->__data.__owner, until);
}

int lock_mutex(pthread_mutex_t* mutex, ThreadDeadline until) {
    if (passes(mutex->__data.__owner)) return 0;
    scheduler().switch_point("before a lock");
    return take_mutex(mutex, until);
}

// As with glibc, any thread can unlock a normal mutex.
int give_up_mutex(pthread_mutex_t* mutex) {
    const bool checks =
        kind_of(mutex) == PTHREAD_MUTEX_RECURSIVE || kind_of(mutex) == PTHREAD_MUTEX_ERRORCHECK;
    if (checks && mutex->__data.__owner != scheduler().self().number) return EPERM;
    if (mutex->__data.__count > 0) {
        --mutex->__data.__count;
    } else {
        give_up(&mutex->__data.__owner, 1);
    }
    return 0;
}

int unlock_mutex(pthread_mutex_t* mutex) {
    if (passes(0)) return 0;
    const int error = give_up_mutex(mutex);
    scheduler().switch_point("after an unlock");
    return error;
}

int lock_spin(int* owner, ThreadDeadline until) {
    if (passes(*owner)) return 0;
    scheduler().switch_point("before a lock");
    return take(owner, until);
}

int unlock_spin(int* owner) {
    if (passes(0)) return 0;
    give_up(owner, 1);
    scheduler().switch_point("after an unlock");
    return 0;
}

// --- Locks for readers and writers. As with glibc, a waiting writer does not stop readers. ---

struct SharedLock {
    int writer;
    int readers;
};

int lock_shared(SharedLock* lock, bool writes, ThreadDeadline until) {
    if (passes(lock->writer)) return 0;
    scheduler().switch_point("before a lock");
    if (lock->writer == scheduler().self().number && until != kOnlyTry) return EDEADLK;
    const auto kind = writes ? ThreadWait::Writing : ThreadWait::Reading;
    const int error = await({kind, &lock->writer, until, &lock->writer},
                            [&] { return lock->writer == 0 && (!writes || lock->readers == 0); });
    if (error != 0) return error;
    if (writes) return take(&lock->writer, until);
    ++lock->readers;
    return 0;
}

int unlock_shared(SharedLock* lock) {
    if (passes(0)) return 0;
    if (lock->writer != 0) {
        give_up(&lock->writer, INT32_MAX);
    } else if (--lock->readers == 0) {
        scheduler().wake(&lock->writer);
    }
    scheduler().switch_point("after an unlock");
    return 0;
}

template <bool kWrites>
void add_shared_locks(CallTable& table, const std::string& name) {
    table["pthread_rwlock_" + name] =
        address_of(+[](SharedLock* lock) { return lock_shared(lock, kWrites, Instant::never()); });
    table["pthread_rwlock_try" + name] =
        address_of(+[](SharedLock* lock) { return lock_shared(lock, kWrites, kOnlyTry); });
    table["pthread_rwlock_timed" + name] = address_of(+[](SharedLock* lock, const timespec* when) {
        return lock_shared(lock, kWrites, deadline(CLOCK_REALTIME, when));
    });
    table["pthread_rwlock_clock" + name] =
        address_of(+[](SharedLock* lock, clockid_t clock, const timespec* when) {
            return lock_shared(lock, kWrites, deadline(clock, when));
        });
}

// --- Condition variables: one holds only its clock. ---

int init_condition(clockid_t* condition, const pthread_condattr_t* how) {
    *condition = CLOCK_REALTIME;
    return how == nullptr ? 0 : ::pthread_condattr_getclock(how, condition);
}

int wait_on_clock(const clockid_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                  const timespec* when) {
    if (!is_valid(when)) return EINVAL;
    // A thread that signals without the mutex may be missed here.
    scheduler().switch_point("before a wait");
    end_if_cancelled();
    if (const int error = give_up_mutex(mutex); error != 0) return error;
    const bool woken = scheduler().wait({ThreadWait::Condition, condition, deadline(clock, when)});
    take_mutex(mutex, Instant::never());
    // A thread that is cancelled must not use up a signal.
    if (scheduler().self().must_cancel()) scheduler().wake(condition);
    end_if_cancelled();
    return woken ? 0 : ETIMEDOUT;
}
int wait_until(const clockid_t* condition, pthread_mutex_t* mutex, const timespec* when) {
    return wait_on_clock(condition, mutex, *condition, when);
}
int wait_for_signal(const clockid_t* condition, pthread_mutex_t* mutex) {
    return wait_until(condition, mutex, nullptr);
}

int signal_one(const void* object) {
    scheduler().wake_any(object);
    scheduler().switch_point("after a signal");
    return 0;
}
int signal_all(const void* object) {
    scheduler().wake(object);
    scheduler().switch_point("after a signal");
    return 0;
}

// --- Semaphores, barriers, and what is done once ---

int take_unit(int* units, ThreadDeadline until) {
    scheduler().switch_point("before a wait");
    const int error = await({ThreadWait::Semaphore, units, until}, [&] { return *units > 0; });
    if (error == 0) --*units;
    return with_errno(error == EBUSY ? EAGAIN : error);
}

struct ThreadBarrier {
    unsigned count;
    unsigned arrived;
};

int init_barrier(ThreadBarrier* barrier, const void*, unsigned count) {
    *barrier = {count, 0};
    return count == 0 ? EINVAL : 0;
}

int wait_at_barrier(ThreadBarrier* barrier) {
    if (++barrier->arrived < barrier->count) {
        scheduler().wait({ThreadWait::Barrier, barrier});
        return 0;
    }
    barrier->arrived = 0;
    signal_all(barrier);
    return PTHREAD_BARRIER_SERIAL_THREAD;
}

// `state` is zero, the number of the thread that does it, or kDone.
int run_once(int* state, void (*run)()) {
    constexpr int kDone = INT32_MIN;
    if (*state == kDone) return 0;
    await({ThreadWait::Once, state, Instant::never(), state},
          [&] { return *state == 0 || *state == kDone; });
    if (*state == kDone) return 0;
    // After an exception, the next thread tries it.
    struct Attempt {
        int* state;
        int result = 0;
        ~Attempt() {
            *state = result;
            scheduler().wake(state);
        }
    } attempt{state};
    *state = scheduler().self().number;
    run();
    attempt.result = kDone;
    return 0;
}

template <auto kCall, class... Arguments>
int as_c11(Arguments... arguments) {
    return c11_result(kCall(arguments...));
}

int lock_for_ever(pthread_mutex_t* mutex) {
    return lock_mutex(mutex, Instant::never());
}
int try_lock(pthread_mutex_t* mutex) {
    return lock_mutex(mutex, kOnlyTry);
}
int lock_on_clock(pthread_mutex_t* mutex, clockid_t clock, const timespec* when) {
    return lock_mutex(mutex, deadline(clock, when));
}
int lock_until(pthread_mutex_t* mutex, const timespec* when) {
    return lock_on_clock(mutex, CLOCK_REALTIME, when);
}

void add_semaphores(CallTable& table) {
    table.insert({
        {"sem_init", address_of(+[](int* units, int, int first) { return *units = first, 0; })},
        {"sem_getvalue", address_of(+[](const int* units, int* out) { return *out = *units, 0; })},
        {"sem_post", address_of(+[](int* units) { return ++*units, signal_one(units); })},
        {"sem_wait", address_of(+[](int* units) { return take_unit(units, Instant::never()); })},
        {"sem_trywait", address_of(+[](int* units) { return take_unit(units, kOnlyTry); })},
        {"sem_timedwait", address_of(+[](int* units, const timespec* when) {
             return take_unit(units, deadline(CLOCK_REALTIME, when));
         })},
        {"sem_clockwait", address_of(+[](int* units, clockid_t clock, const timespec* when) {
             return take_unit(units, deadline(clock, when));
         })},
    });
}

}  // namespace

// Every wake may wake more threads than it should, so bit sets and other queues are not needed.
int simulated_futex(const int* word, int operation, int value, const timespec* when) {
    ThreadScheduler& threads = scheduler();
    const int command = operation & FUTEX_CMD_MASK;
    if (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET) {
        const clockid_t clock =
            (operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
        threads.switch_point("before a wait");
        if (!is_valid(when)) return with_errno(EINVAL);
        if (*word != value) return with_errno(EAGAIN);
        const ThreadDeadline until =
            command == FUTEX_WAIT ? this_process().after(when) : deadline(clock, when);
        return with_errno(threads.wait({ThreadWait::Futex, word, until}) ? 0 : ETIMEDOUT);
    }
    const bool wakes_all =
        command == FUTEX_WAKE_BITSET || command == FUTEX_REQUEUE || command == FUTEX_CMP_REQUEUE;
    if (command != FUTEX_WAKE && !wakes_all) return with_errno(ENOSYS);
    const int woken = threads.wake(word, wakes_all || value < 0 ? INT32_MAX : value);
    threads.switch_point("after a signal");
    return woken;
}

void add_lock_calls(CallTable& table) {
    using Mutex = pthread_mutex_t*;
    using Condition = const clockid_t*;
    table.insert({
        {"pthread_mutex_lock", address_of(lock_for_ever)},
        {"pthread_mutex_trylock", address_of(try_lock)},
        {"pthread_mutex_timedlock", address_of(lock_until)},
        {"pthread_mutex_clocklock", address_of(lock_on_clock)},
        {"pthread_mutex_unlock", address_of(unlock_mutex)},
        {"pthread_spin_init", address_of(+[](int* owner) { return *owner = 0; })},
        {"pthread_spin_lock", address_of(+[](int* it) { return lock_spin(it, Instant::never()); })},
        {"pthread_spin_trylock", address_of(+[](int* it) { return lock_spin(it, kOnlyTry); })},
        {"pthread_spin_unlock", address_of(unlock_spin)},
        {"pthread_rwlock_unlock", address_of(unlock_shared)},
        {"pthread_cond_init", address_of(init_condition)},
        {"pthread_cond_wait", address_of(wait_for_signal)},
        {"pthread_cond_timedwait", address_of(wait_until)},
        {"pthread_cond_clockwait", address_of(wait_on_clock)},
        {"pthread_cond_signal", address_of(signal_one)},
        {"pthread_cond_broadcast", address_of(signal_all)},
        {"pthread_barrier_init", address_of(init_barrier)},
        {"pthread_barrier_wait", address_of(wait_at_barrier)},
        {"pthread_once", address_of(run_once)},
        {"mtx_lock", address_of(as_c11<lock_for_ever, Mutex>)},
        {"mtx_trylock", address_of(as_c11<try_lock, Mutex>)},
        {"mtx_timedlock", address_of(as_c11<lock_until, Mutex, const timespec*>)},
        {"mtx_unlock", address_of(as_c11<unlock_mutex, Mutex>)},
        {"cnd_init", address_of(+[](clockid_t* it) { return init_condition(it, nullptr); })},
        {"cnd_wait", address_of(as_c11<wait_for_signal, Condition, Mutex>)},
        {"cnd_timedwait", address_of(as_c11<wait_until, Condition, Mutex, const timespec*>)},
        {"cnd_signal", address_of(signal_one)},
        {"cnd_broadcast", address_of(signal_all)},
        {"call_once", address_of(run_once)},
    });
    add_shared_locks<false>(table, "rdlock");
    add_shared_locks<true>(table, "wrlock");
    add_semaphores(table);
    for (const char* name :
         {"pthread_cond_destroy", "pthread_barrier_destroy", "cnd_destroy", "sem_destroy"}) {
        table[name] = address_of(succeed);
    }
}

}  // namespace wavetank
