/* The same Raft, but server 3 takes no part until server 1 has served it for a while. It asks again
 * at once after each answer. The variable RETRIES says what it waits for:
 *   nothing   it asks for ever
 *   echo      it asks for ever, and each answer makes it ask twice until many are under way
 *   flood     it asks for ever, and after a while adds a megabyte each time
 *   beats     it asks for ever, and begins that again at each message of a leader
 *   timer     correct: the twelfth second
 *   pieces    correct: 60,000 pieces, whose descriptions have their numbers
 *   data      correct: 20,000 pieces that all have the same description */
#define wavetank_create raft_create
#define wavetank_describe raft_describe
#define wavetank_receive raft_receive
#define wavetank_wake raft_wake
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */
#undef wavetank_create
#undef wavetank_describe
#undef wavetank_receive
#undef wavetank_wake

typedef struct {
    server raft;
    int64_t began;
    uint32_t pieces;
    int is_asking, is_served;
} asking_server;

static char padding[1 << 20];

static int waits_for(const char* what) {
    const char* chosen = getenv("RETRIES");
    return chosen != NULL && strcmp(chosen, what) == 0;
}

void* wavetank_create(wt_host* host) {
    server* raft = raft_create(host);
    asking_server* s = calloc(1, sizeof *s);
    s->raft = *raft;
    s->began = wt_now(host);
    s->is_served = host->id != 3;
    free(raft);
    return s;
}

void wavetank_wake(void* me) {
    asking_server* s = me;
    if (s->is_served) {
        raft_wake(me);
    } else if (!s->is_asking) {
        s->is_asking = 1;
        wt_send(s->raft.host, 1, &s->pieces, sizeof s->pieces);
    }
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    asking_server* s = me;
    wt_host* host = s->raft.host;
    if (bytes.size == sizeof padding) return;
    if (bytes.size != sizeof s->pieces) {
        if (s->is_served) raft_receive(me, from, bytes);
        if (!s->is_served && waits_for("beats")) wt_send(host, 1, &s->pieces, sizeof s->pieces);
        return;
    }
    if (host->id == 1) {
        wt_send(host, from, bytes.data, bytes.size);
        return;
    }
    if (++s->pieces < 64 && waits_for("echo")) wt_send(host, from, &s->pieces, sizeof s->pieces);
    if (s->pieces > 6000 && waits_for("flood")) wt_send(host, from, padding, sizeof padding);
    s->is_served = (waits_for("timer") && wt_now(host) - s->began > 12000000000) ||
                   (waits_for("pieces") && s->pieces == 60000) ||
                   (waits_for("data") && s->pieces == 20000);
    if (!s->is_served) wt_send(host, from, &s->pieces, sizeof s->pieces);
}

void wavetank_describe(void* me, wt_bytes bytes, char* text, size_t size) {
    uint32_t piece = 0;
    if (bytes.size != sizeof piece && bytes.size != sizeof padding) {
        raft_describe(me, bytes, text, size);
        return;
    }
    if (waits_for("pieces")) memcpy(&piece, bytes.data, sizeof piece);
    snprintf(text, size, "Piece{%u}", piece);
}
