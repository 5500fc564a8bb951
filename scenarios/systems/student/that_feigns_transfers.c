/* The same Raft, but it shows no terms, and reports every leadership transfer as done without
 * making it. */
#define wavetank_look raft_look
#define wavetank_entry raft_entry
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_look

void wavetank_look(void* me, wt_state* state) {
    raft_look(me, state);
    state->term = state->vote = 0;
}

void wavetank_order(void* me, uint64_t request, int order, uint32_t who) {
    const wt_bytes nothing = {0};
    wt_host* host = ((server*)me)->host;
    (void)who;
    if (order == WT_TRANSFER) {
        wt_reply(host, request, nothing);
    } else {
        wt_refuse(host, request, 0);
    }
}
