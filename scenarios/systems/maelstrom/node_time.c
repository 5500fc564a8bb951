/* Loaded into a Maelstrom node (LD_PRELOAD). It replaces the functions of the C library that tell the time, draw random
 * numbers or wait. Whenever the node would wait for a message or for a time, it tells adapter.cc until when, and stands
 * still until it may go on. So only the node's own steps depend on the real machine, and they take no time.
 *
 * Threads take turns (node_threads.h). */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "node_threads.h"
#include "node_time.h"

static const int64_t SECOND = 1000000000, EPOCH = 1700000000;
static struct turn turn; /* the last one */
static int has_turn;     /* 0 while the program starts, until it first waits */

__attribute__((constructor)) static void begin(void) {
    const char* seed = getenv("WAVETANK_SEED");
    const char* now = getenv("WAVETANK_NOW");
    if (seed) turn.random = strtoull(seed, NULL, 10);
    if (now) turn.now = strtoll(now, NULL, 10);
}

/* Returns at `until`, or when a message has come. */
void stand_still(int64_t until) {
    struct turn next;
    if (syscall(SYS_write, TELL_IDLE, &until, sizeof until) != sizeof until) _exit(0);
    if (syscall(SYS_read, GET_TURN, &next, sizeof next) != sizeof next) _exit(0);
    if (next.now > turn.now) turn.now = next.now;
    turn.random = next.random;
    has_turn = 1;
}

static void sleep_until(int64_t until) {
    while (turn.now < until) wait_for(NULL, until);
}

static int64_t after(int64_t duration) {
    return duration > NEVER - turn.now ? NEVER : turn.now + duration;
}

const char input = 0;

int has_input(void) {
    struct pollfd input = {0, POLLIN, 0};
    const struct timespec zero = {0, 0};
    return syscall(SYS_ppoll, &input, 1, &zero, NULL, 0) > 0;
}

/* Some nodes ask for input again and again without waiting. So a look that finds nothing takes a millisecond, and up to
 * 16 if the node has nothing else to do. */
static const int64_t LOOK = 1000000;
static int64_t look = 1000000;

/* False if nothing has come until then. */
static int wait_for_input(int64_t until) {
    if (until < turn.now + look) {
        until = turn.now + look;
        if (look < 16 * LOOK) look *= 2;
    }
    while (!has_input()) {
        if (turn.now >= until) return 0;
        wait_for(&input, until);
    }
    look = LOOK;
    return 1;
}

/* Threads write to pipes and the like so that another one looks at them. */
ssize_t write(int file, const void* bytes, size_t size) {
    const ssize_t written = syscall(SYS_write, file, bytes, size);
    if (file == 1) look = LOOK;
    if (file > 2) wake(&input, EVERYONE);
    return written;
}

/* ---- Time. A look at the clock takes a microsecond, so that a loop that waits for a time ends. Not while the program
 * starts: how often an interpreter looks then depends on the machine. ---- */

int64_t look_at_clock(void) {
    return has_turn && runs_program() ? (turn.now += 1000) : turn.now;
}

int clock_gettime(clockid_t clock, struct timespec* out) {
    /* Ruby measures its garbage collections, whose number differs from run to run. */
    const int64_t now = clock == CLOCK_PROCESS_CPUTIME_ID ? turn.now : look_at_clock();
    const int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    out->tv_sec = now / SECOND + (is_wall ? EPOCH : 0);
    out->tv_nsec = now % SECOND;
    return 0;
}

int gettimeofday(struct timeval* out, void* zone) {
    struct timespec now;
    (void)zone;
    clock_gettime(CLOCK_REALTIME, &now);
    out->tv_sec = now.tv_sec;
    out->tv_usec = now.tv_nsec / 1000;
    return 0;
}

int64_t time_of(int64_t seconds, int64_t nanos) {
    if (seconds >= EPOCH) seconds -= EPOCH;
    return seconds >= NEVER / SECOND ? NEVER : seconds * SECOND + nanos;
}

time_t time(time_t* out) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (out) *out = now.tv_sec;
    return now.tv_sec;
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec* how, struct timespec* rest) {
    (void)clock;
    (void)rest;
    if (flags & TIMER_ABSTIME) {
        sleep_until(time_of(how->tv_sec, how->tv_nsec));
    } else {
        sleep_until(after(how->tv_sec * SECOND + how->tv_nsec));
    }
    return 0;
}

int nanosleep(const struct timespec* how, struct timespec* rest) {
    return clock_nanosleep(CLOCK_MONOTONIC, 0, how, rest);
}

unsigned sleep(unsigned seconds) {
    sleep_until(after(seconds * SECOND));
    return 0;
}

int usleep(useconds_t micros) {
    sleep_until(after(micros * 1000LL));
    return 0;
}

/* ---- Random numbers: splitmix64. ---- */

ssize_t getrandom(void* to, size_t size, unsigned flags) {
    size_t at;
    (void)flags;
    for (at = 0; at < size; at += 8) {
        uint64_t word = turn.random += 0x9e3779b97f4a7c15;
        word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9;
        word = (word ^ word >> 27) * 0x94d049bb133111eb;
        word ^= word >> 31;
        memcpy((char*)to + at, &word, size - at < 8 ? size - at : 8);
    }
    return (ssize_t)size;
}

int getentropy(void* to, size_t size) {
    return syscall(SYS_getrandom, to, size, 0) < 0 ? -1 : 0; /* see node_threads.c */
}

/* std::random_device::_M_getval of libstdc++, which would ask the processor. */
unsigned _ZNSt13random_device9_M_getvalEv(void* device) {
    unsigned number;
    (void)device;
    if (getentropy(&number, sizeof number) != 0) abort();
    return number;
}

/* Some programs, such as Perl and Java, read /dev/urandom. */
static int is_random_device(const char* path) {
    return strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0;
}

int open64(const char* path, int flags, ...) {
    char bytes[4096];
    va_list more;
    int file, mode, i;
    va_start(more, flags);
    mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(more, int) : 0;
    va_end(more);
    if (!is_random_device(path)) return (int)syscall(SYS_openat, AT_FDCWD, path, flags, mode);
    file = memfd_create("random", 0);
    for (i = 0; i < 64; ++i) {
        getrandom(bytes, sizeof bytes, 0);
        if (syscall(SYS_write, file, bytes, sizeof bytes) != sizeof bytes) _exit(1);
    }
    lseek(file, 0, SEEK_SET);
    return file;
}

/* The same, for programs that were compiled with _FORTIFY_SOURCE. */
int __open64_2(const char* path, int flags) {
    return open64(path, flags);
}

FILE* fopen64(const char* path, const char* mode) {
    FILE* (*real_fopen)(const char*, const char*);
    if (is_random_device(path)) return fdopen(open64(path, O_RDONLY), mode);
    *(void**)&real_fopen = dlsym(RTLD_NEXT, "fopen64");
    return real_fopen(path, mode);
}

int open(const char* path, int flags, ...) __attribute__((alias("open64")));
int __open_2(const char* path, int flags) __attribute__((alias("__open64_2")));
FILE* fopen(const char* path, const char* mode) __attribute__((alias("fopen64")));

/* ---- Input. ---- */

static int64_t until_of(const struct timespec* timeout) {
    return timeout ? after(timeout->tv_sec * SECOND + timeout->tv_nsec) : NEVER;
}

int pselect(int count, fd_set* in, fd_set* out, fd_set* other, const struct timespec* timeout, const sigset_t* mask) {
    const int waits = in && count > 0 && FD_ISSET(0, in);
    (void)mask;
    if (other) FD_ZERO(other);
    if (in) FD_ZERO(in);
    if (out && count > 1 && FD_ISSET(1, out)) return 1; /* standard output never waits for long */
    if (out) FD_ZERO(out);
    if (!waits) sleep_until(until_of(timeout));
    if (!waits || !wait_for_input(until_of(timeout))) return 0;
    FD_SET(0, in);
    return 1;
}

int select(int count, fd_set* in, fd_set* out, fd_set* other, struct timeval* timeout) {
    struct timespec time;
    if (!timeout) return pselect(count, in, out, other, NULL, NULL);
    time.tv_sec = timeout->tv_sec;
    time.tv_nsec = timeout->tv_usec * 1000;
    return pselect(count, in, out, other, &time, NULL);
}

static int64_t until_millis(int millis) {
    return millis < 0 ? NEVER : after(millis * 1000000LL);
}

int poll(struct pollfd* all, nfds_t count, int millis) {
    const int64_t until = until_millis(millis);
    struct timespec real = {millis / 1000, millis % 1000 * 1000000L};
    if (!runs_program()) return (int)syscall(SYS_ppoll, all, count, millis < 0 ? NULL : &real, NULL, 0);
    if (count == 1 && all[0].fd == 0 && all[0].events == POLLIN) {
        all[0].revents = wait_for_input(until) ? POLLIN : 0;
        return all[0].revents != 0;
    }
    for (;;) { /* only standard input can become ready later */
        struct timespec none = {0, 0};
        const int ready = (int)syscall(SYS_ppoll, all, count, &none, NULL, 0);
        if (ready != 0 || turn.now >= until) return ready;
        wait_for(&input, until);
    }
}

int ppoll(struct pollfd* all, nfds_t count, const struct timespec* timeout, const sigset_t* mask) {
    (void)mask;
    return poll(all, count, timeout ? (int)(timeout->tv_sec * 1000 + (timeout->tv_nsec + 999999) / 1000000) : -1);
}

int epoll_pwait(int set, struct epoll_event* events, int max, int millis, const sigset_t* mask) {
    const int64_t until = until_millis(millis);
    if (!runs_program()) return (int)syscall(SYS_epoll_pwait, set, events, max, millis, mask, 8);
    for (;;) {
        const int ready = (int)syscall(SYS_epoll_pwait, set, events, max, 0, mask, 8);
        if (ready != 0 || turn.now >= until) return ready;
        wait_for(&input, until);
    }
}

int epoll_wait(int set, struct epoll_event* events, int max, int millis) {
    return epoll_pwait(set, events, max, millis, NULL);
}

ssize_t read(int file, void* to, size_t size) {
    if (file == 0 && runs_program() && !(fcntl(0, F_GETFL) & O_NONBLOCK)) wait_for_input(NEVER);
    return syscall(SYS_read, file, to, size);
}
