/* Threads that take turns (node_threads.h). All mutexes and semaphores stay those of the C library. A thread that
 * cannot have one tries again after the next thread has released it. Only condition variables are done anew.
 *
 * Node.js has threads for itself, which do not run the program. They are left alone. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "node_threads.h"

struct thread {
    struct thread* next; /* in a ring */
    int has_turn;        /* a futex */
    int waits;
    const void* what;
    int64_t until;
    uint64_t since; /* grows with each wait */
    pthread_t id;
    void* (*run)(void*);
    void* argument;
    int ends; /* how often the C library has called end_thread */
};

static struct thread first = {.next = &first, .has_turn = 1};
static struct thread* running = &first;
static int take_turns; /* once there is a second thread */
static uint64_t waits;
static pthread_key_t at_end;

/* The function that one of these replaces. Some exist in two versions, and programs use the later one. */
static void* original(const char* name) {
    void* function = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
    return function ? function : dlsym(RTLD_NEXT, name);
}
#define ORIGINAL(type, name, parameters)      \
    static type(*name) parameters;            \
    if (!name) *(void**)&name = original(#name + sizeof "real_" - 1)

/* ---- Turns ---- */

static long futex(int* word, int operation, int value) {
    ORIGINAL(long, real_syscall, (long, ...));
    return real_syscall(SYS_futex, word, operation, value, NULL, NULL, 0);
}

static void await_turn(struct thread* me) {
    while (!__atomic_load_n(&me->has_turn, __ATOMIC_ACQUIRE)) futex(&me->has_turn, FUTEX_WAIT_PRIVATE, 0);
}

/* The next thread that can go on. If all wait, the time moves on. */
static struct thread* choose(void) {
    for (;;) {
        const int64_t now = look_at_clock();
        struct thread* each = running;
        int64_t until = NEVER;
        do {
            each = each->next;
            if (each->waits && each->until > now) {
                if (each->until < until) until = each->until;
                continue;
            }
            each->waits = 0;
            return each;
        } while (each != running);
        stand_still(until);
        if (has_input()) wake(&input, EVERYONE);
    }
}

static void pass_turn_to(struct thread* next) {
    running = next;
    __atomic_store_n(&next->has_turn, 1, __ATOMIC_RELEASE);
    futex(&next->has_turn, FUTEX_WAKE_PRIVATE, 1);
}

static void let_others_run(void) {
    struct thread* me = running;
    struct thread* next = choose();
    if (next == me) return;
    me->has_turn = 0;
    pass_turn_to(next);
    await_turn(me);
}

int wait_for(const void* what, int64_t until) {
    struct thread* me = running;
    me->waits = 1;
    me->what = what;
    me->until = until;
    me->since = ++waits;
    let_others_run();
    return me->what == NULL;
}

int wake(const void* what, int count) {
    int woken;
    for (woken = 0; woken < count; ++woken) {
        struct thread *each = running, *found = NULL;
        do {
            each = each->next;
            if (each->waits && each->what == what && (!found || each->since < found->since)) found = each;
        } while (each != running);
        if (!found) break;
        found->waits = 0;
        found->what = NULL;
    }
    return woken;
}

/* ---- Threads ---- */

/* The C library calls this up to 4 times. Other such functions of the program should come before. */
static void end_thread(void* thread) {
    struct thread *me = thread, *before = me, *next;
    if (++me->ends < 4) {
        pthread_setspecific(at_end, me);
        return;
    }
    wake(me, EVERYONE);
    me->waits = 1;
    me->until = NEVER;
    me->what = NULL;
    next = choose();
    while (before->next != me) before = before->next;
    before->next = me->next;
    pass_turn_to(next);
    if (me != &first) free(me);
}

static void* begin_thread(void* thread) {
    struct thread* me = thread;
    await_turn(me);
    pthread_setspecific(at_end, me); /* also for pthread_exit */
    return me->run(me->argument);
}

int pthread_create(pthread_t* id, const pthread_attr_t* options, void* (*run)(void*), void* argument) {
    ORIGINAL(int, real_pthread_create, (pthread_t*, const pthread_attr_t*, void* (*)(void*), void*));
    struct thread* created;
    int error;
    if (dlsym(RTLD_DEFAULT, "node_module_register")) return real_pthread_create(id, options, run, argument);
    if (!take_turns) {
        pthread_key_create(&at_end, end_thread);
        pthread_setspecific(at_end, &first);
        take_turns = 1;
    }
    created = calloc(1, sizeof *created);
    created->run = run;
    created->argument = argument;
    created->next = running->next;
    running->next = created;
    error = real_pthread_create(&created->id, options, begin_thread, created);
    if (error) {
        running->next = created->next;
        free(created);
        return error;
    }
    *id = created->id;
    return 0;
}

int runs_program(void) {
    return take_turns || syscall(SYS_gettid) == getpid();
}

int pthread_join(pthread_t id, void** result) {
    ORIGINAL(int, real_pthread_join, (pthread_t, void**));
    struct thread* each = running;
    if (take_turns) {
        do {
            each = each->next;
            if (each != &first && pthread_equal(each->id, id)) {
                wait_for(each, NEVER);
                break;
            }
        } while (each != running);
    }
    return real_pthread_join(id, result);
}

int sched_yield(void) {
    if (take_turns) let_others_run();
    return 0;
}

/* ---- Mutexes and semaphores ---- */

int pthread_mutex_lock(pthread_mutex_t* mutex) {
    ORIGINAL(int, real_pthread_mutex_lock, (pthread_mutex_t*));
    int error;
    if (!take_turns) return real_pthread_mutex_lock(mutex);
    while ((error = pthread_mutex_trylock(mutex)) == EBUSY) wait_for(mutex, NEVER);
    return error;
}

int pthread_mutex_unlock(pthread_mutex_t* mutex) {
    ORIGINAL(int, real_pthread_mutex_unlock, (pthread_mutex_t*));
    const int error = real_pthread_mutex_unlock(mutex);
    if (take_turns) wake(mutex, 1);
    return error;
}

int pthread_rwlock_rdlock(pthread_rwlock_t* lock) {
    ORIGINAL(int, real_pthread_rwlock_rdlock, (pthread_rwlock_t*));
    int error;
    if (!take_turns) return real_pthread_rwlock_rdlock(lock);
    while ((error = pthread_rwlock_tryrdlock(lock)) == EBUSY) wait_for(lock, NEVER);
    return error;
}

int pthread_rwlock_wrlock(pthread_rwlock_t* lock) {
    ORIGINAL(int, real_pthread_rwlock_wrlock, (pthread_rwlock_t*));
    int error;
    if (!take_turns) return real_pthread_rwlock_wrlock(lock);
    while ((error = pthread_rwlock_trywrlock(lock)) == EBUSY) wait_for(lock, NEVER);
    return error;
}

int pthread_rwlock_unlock(pthread_rwlock_t* lock) {
    ORIGINAL(int, real_pthread_rwlock_unlock, (pthread_rwlock_t*));
    const int error = real_pthread_rwlock_unlock(lock);
    if (take_turns) wake(lock, EVERYONE);
    return error;
}

static int wait_for_semaphore(sem_t* semaphore, int64_t until) {
    while (sem_trywait(semaphore) != 0) {
        if (errno != EAGAIN) return -1;
        if (!wait_for(semaphore, until)) {
            errno = ETIMEDOUT;
            return -1;
        }
    }
    return 0;
}

int sem_wait(sem_t* semaphore) {
    ORIGINAL(int, real_sem_wait, (sem_t*));
    return take_turns ? wait_for_semaphore(semaphore, NEVER) : real_sem_wait(semaphore);
}

int sem_timedwait(sem_t* semaphore, const struct timespec* until) {
    ORIGINAL(int, real_sem_timedwait, (sem_t*, const struct timespec*));
    if (!take_turns) return real_sem_timedwait(semaphore, until);
    return wait_for_semaphore(semaphore, time_of(until->tv_sec, until->tv_nsec));
}

int sem_clockwait(sem_t* semaphore, clockid_t clock, const struct timespec* until) {
    ORIGINAL(int, real_sem_clockwait, (sem_t*, clockid_t, const struct timespec*));
    if (!take_turns) return real_sem_clockwait(semaphore, clock, until);
    return wait_for_semaphore(semaphore, time_of(until->tv_sec, until->tv_nsec));
}

int sem_post(sem_t* semaphore) {
    ORIGINAL(int, real_sem_post, (sem_t*));
    const int error = real_sem_post(semaphore);
    if (take_turns) wake(semaphore, 1);
    return error;
}

/* ---- Condition variables ---- */

static int wait_for_condition(pthread_cond_t* condition, pthread_mutex_t* mutex, int64_t until) {
    int woken;
    pthread_mutex_unlock(mutex);
    woken = wait_for(condition, until);
    pthread_mutex_lock(mutex);
    return woken ? 0 : ETIMEDOUT;
}

int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
    ORIGINAL(int, real_pthread_cond_wait, (pthread_cond_t*, pthread_mutex_t*));
    return take_turns ? wait_for_condition(condition, mutex, NEVER) : real_pthread_cond_wait(condition, mutex);
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const struct timespec* until) {
    ORIGINAL(int, real_pthread_cond_timedwait, (pthread_cond_t*, pthread_mutex_t*, const struct timespec*));
    if (!take_turns) return real_pthread_cond_timedwait(condition, mutex, until);
    return wait_for_condition(condition, mutex, time_of(until->tv_sec, until->tv_nsec));
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                           const struct timespec* until) {
    ORIGINAL(int, real_pthread_cond_clockwait, (pthread_cond_t*, pthread_mutex_t*, clockid_t, const struct timespec*));
    if (!take_turns) return real_pthread_cond_clockwait(condition, mutex, clock, until);
    return wait_for_condition(condition, mutex, time_of(until->tv_sec, until->tv_nsec));
}

int pthread_cond_signal(pthread_cond_t* condition) {
    ORIGINAL(int, real_pthread_cond_signal, (pthread_cond_t*));
    if (!take_turns) return real_pthread_cond_signal(condition);
    wake(condition, 1);
    return 0;
}

int pthread_cond_broadcast(pthread_cond_t* condition) {
    ORIGINAL(int, real_pthread_cond_broadcast, (pthread_cond_t*));
    if (!take_turns) return real_pthread_cond_broadcast(condition);
    wake(condition, EVERYONE);
    return 0;
}

/* ---- Rust asks the kernel itself ---- */

static int wait_for_change(const int* word, int value, int64_t until) {
    errno = *word != value ? EAGAIN : ETIMEDOUT;
    return *word == value && wait_for(word, until) ? 0 : -1;
}

long syscall(long number, ...) {
    ORIGINAL(long, real_syscall, (long, ...));
    long a[6];
    const struct timespec* time;
    int i;
    va_list more;
    va_start(more, number);
    for (i = 0; i < 6; ++i) a[i] = va_arg(more, long);
    va_end(more);
    if (number == SYS_getrandom && runs_program()) return getrandom((void*)a[0], (size_t)a[1], (unsigned)a[2]);
    if (number != SYS_futex || !take_turns) return real_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    time = (const struct timespec*)a[3];
    switch (a[1] & FUTEX_CMD_MASK) {
        case FUTEX_WAIT:
            return wait_for_change((int*)a[0], (int)a[2],
                                   time ? look_at_clock() + time_of(time->tv_sec, time->tv_nsec) : NEVER);
        case FUTEX_WAIT_BITSET:
            return wait_for_change((int*)a[0], (int)a[2], time ? time_of(time->tv_sec, time->tv_nsec) : NEVER);
        case FUTEX_WAKE:
        case FUTEX_WAKE_BITSET:
            return wake((const void*)a[0], (int)a[2]);
        default:
            errno = ENOSYS;
            return -1;
    }
}

/* ---- The machine ---- */

/* Ruby lets another thread run after some time. Here, a thread runs until it waits. */
int timer_create(clockid_t clock, struct sigevent* event, timer_t* timer) {
    (void)clock;
    (void)event;
    *timer = 0;
    return 0;
}

int timer_settime(timer_t timer, int flags, const struct itimerspec* time, struct itimerspec* old) {
    (void)timer;
    (void)flags;
    (void)time;
    (void)old;
    return 0;
}

/* Many programs start as many threads as there are processors. Here, only one runs at a time, so more do not help. */
int sched_getaffinity(pid_t process, size_t size, cpu_set_t* set) {
    (void)process;
    memset(set, 0, size);
    CPU_SET_S(0, size, set);
    return 0;
}

/* Java chooses the size of its heap, and so when it collects garbage. */
long sysconf(int name) {
    ORIGINAL(long, real_sysconf, (int));
    if (name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF) return 1;
    if (name == _SC_PHYS_PAGES) return 1 << 19;
    return real_sysconf(name);
}
