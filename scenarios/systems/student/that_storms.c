/* The same Raft, but server 2 sends messages of one byte, and answers each of them twice. With
 * STUDENT_SPINS its alarm is always due instead. */
#define wavetank_wake raft_wake
#define wavetank_receive raft_receive
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_wake
#undef wavetank_receive

void wavetank_wake(void* me) {
    wt_host* host = ((server*)me)->host;
    raft_wake(me);
    if (host->id != 2) return;
#ifdef STUDENT_SPINS
    wt_wake_at(host, wt_now(host));
#else
    wt_send(host, 1, "?", 1);
#endif
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    wt_host* host = ((server*)me)->host;
    if (bytes.size > 1) {
        raft_receive(me, from, bytes);
        return;
    }
    wt_send(host, from, "?", 1);
    if (host->id == 2) wt_send(host, from, "?", 1);
}
