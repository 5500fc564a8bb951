/* The same Raft with the time and random numbers of the C library, to test that they are the
 * host's. With STUDENT_READS_COUNTER they are not, and no seed repeats a run. */
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <wavetank/system.h>

static int64_t time_of_libc(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    if (now.tv_sec < 0 || now.tv_nsec < 0) abort(); /* as Rust's Instant::now() does */
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

static uint64_t random_of_libc(void) {
    uint64_t word = 0;
#if defined(STUDENT_READS_COUNTER) && defined(__x86_64__)
    __asm__ volatile("rdrand %0" : "=r"(word) : : "cc"); /* which cannot be trapped */
    return word;
#elif defined(STUDENT_READS_COUNTER)
    static uint64_t counter; /* on other processors it outlives a run */
    return counter += UINT64_C(0x9e3779b97f4a7c15);
#endif
    return getrandom(&word, sizeof word, 0) == sizeof word ? word : 0;
}

#define wt_now(host) ((void)(host), time_of_libc())
#define wt_random(host) ((void)(host), random_of_libc())
#include "raft.c"
