/* How adapter.cc and node_time.c speak with each other: through two pipes with these numbers in the
 * node. */
#pragma once

#include <stdint.h>

enum {
    GET_TURN = 198, /* read by the node: it may go on */
    TELL_IDLE = 199 /* written by the node: an int64_t, until when it waits */
};

struct turn {
    int64_t now; /* of the node's clock, in nanoseconds */
    uint64_t random;
};
