/* A Raft without wavetank_threads whose timeouts come from a second library. With SECOND_LIBRARY
 * this file is that one. */
#ifdef SECOND_LIBRARY
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

uint64_t drawn_elsewhere(void) {
    uint32_t word = 0;
    struct timespec now;
    timespec_get(&now, TIME_UTC);
    if (getentropy(&word, sizeof word) != 0) abort();
    return word + (uint64_t)now.tv_nsec + (uint64_t)rand();
}
#else
#include <wavetank/system.h>

uint64_t drawn_elsewhere(void);
#define wt_random(host) drawn_elsewhere()
#include "../../student/raft.c"
#endif
