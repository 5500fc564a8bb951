/* The student's Raft, in which server 1 is a witness: it votes and stores the log, but applies
 * nothing and never campaigns. With the variable UNDECLARED, it shows itself as a follower. */
#include <stdlib.h>

#define wavetank_receive receive_of_raft
#define wavetank_wake wake_of_raft
#define wavetank_look look_of_raft
#include "raft.c"  // NOLINT(bugprone-suspicious-include)
#undef wavetank_receive
#undef wavetank_wake
#undef wavetank_look

static int is_witness(const server* s) {
    return s->host->id == 1 && s->host->servers > 1;
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    if (is_witness(s)) s->applied = UINT64_MAX; /* so nothing is left to apply */
    receive_of_raft(me, from, bytes);
}

void wavetank_wake(void* me) {
    if (!is_witness(me)) wake_of_raft(me);
}

void wavetank_look(void* me, wt_state* state) {
    look_of_raft(me, state);
    if (!is_witness(me)) return;
    const int declares = getenv("UNDECLARED") == NULL;
    state->role = declares ? WT_WITNESS : WT_FOLLOWER;
    state->applied = declares ? 0 : state->commit;
}
