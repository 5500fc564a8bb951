/* The same Raft with check-quorum (thesis 6.2). It promises to replace a useless leader.
 * STUDENT_KEEPS_LEADING: it breaks this promise, because it has no check-quorum after all.
 * STUDENT_TAKES_ORDERS: it also promises to complete orders, but makes only transfers. With the
 * value 0 even these are wrong: the leader only steps down, and the target may win by chance. */
#define wavetank_create raft_create
#define wavetank_receive raft_receive
#define wavetank_wake raft_wake
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_create
#undef wavetank_receive
#undef wavetank_wake

enum { TIMEOUT_NOW = APPENDED + 1 };

typedef struct {
    server raft;
    int64_t heard_at[SERVERS_MAX + 1];
} promising_server;

int wavetank_traits(void) {
    return WT_REPLACES_USELESS_LEADERS | WT_COMPLETES_ORDERS;
}

void* wavetank_create(wt_host* host) {
    server* raft = raft_create(host);
    if (raft == NULL) return NULL;
    promising_server* s = calloc(1, sizeof *s);
    s->raft = *raft;
    free(raft);
    return s;
}

static void step_down(server* s) {
    follow(s, s->disk->term);
    s->leader = 0;
}

void wavetank_wake(void* me) {
    promising_server* s = me;
    wt_host* host = s->raft.host;
    uint32_t heard = 1;
    for (uint32_t i = 1; i <= host->servers; ++i) {
        if (wt_now(host) - s->heard_at[i] < host->election_timeout_max) ++heard;
    }
#ifdef STUDENT_KEEPS_LEADING
    heard = host->servers;
#endif
    if (s->raft.role == WT_LEADER && heard * 2 <= host->servers) step_down(&s->raft);
    raft_wake(&s->raft);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    promising_server* s = me;
    message m;
    memcpy(&m, bytes.data, sizeof m);
    s->heard_at[from] = wt_now(s->raft.host);
    if (m.kind == TIMEOUT_NOW) {
        campaign(&s->raft);
    } else {
        raft_receive(&s->raft, from, bytes);
    }
}

#ifdef STUDENT_TAKES_ORDERS
void wavetank_order(void* me, uint64_t request, int order, uint32_t who) {
    server* s = me;
    const message m = {.kind = TIMEOUT_NOW};
    if (order != WT_TRANSFER || s->role != WT_LEADER) {
        wt_refuse(s->host, request, 0);
    } else if (STUDENT_TAKES_ORDERS) {
        wt_send(s->host, who, &m, sizeof m);
    } else {
        step_down(s);
    }
}
#endif
