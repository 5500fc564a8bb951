/* The same Raft with the time and random numbers of the C library, to test that they are the
 * host's. With STUDENT_READS_URANDOM they are not, and no seed repeats a run. */
#include <stdio.h>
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
#ifdef STUDENT_READS_URANDOM
    FILE* file = fopen("/dev/urandom", "rb");
    const size_t got = fread(&word, 1, sizeof word, file);
    fclose(file);
    return got == sizeof word ? word : 0;
#endif
    return getrandom(&word, sizeof word, 0) == sizeof word ? word : 0;
}

#define wt_now(host) ((void)(host), time_of_libc())
#define wt_random(host) ((void)(host), random_of_libc())
#include "raft.c"
