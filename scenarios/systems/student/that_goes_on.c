/* The student's Raft, which is correct. It also does something that must have no effect; the
 * variable GOES_ON says what. */
#include <stdlib.h>
#include <string.h>
#include <wavetank/system.h>

static int does(const char* what) {
    const char* chosen = getenv("GOES_ON");
    return chosen != NULL && strcmp(chosen, what) == 0;
}

static void talk(wt_host* host) {
    wt_send(host, 0, "x", 1);
    wt_send(host, host->id % host->servers + 1, "x", 1);
    wt_reply(host, 1, wt_apply(host, 1, "x", 1));
    wt_refuse(host, 1, 0);
    wt_load(host, 1, "x", 1);
    wt_truncate(host, "store", 0);
    wt_sync(host);
    wt_sync_later(host, wt_random(host));
    wt_wake_at(host, wt_now(host));
}

static void stop_and_go_on(wt_host* host) {
    static int locked; /* as by a global mutex */
    if (does("locks") && locked++ > 0) abort();
    wt_stop(host);
    locked = 0;
    if (does("aborts")) abort();
    if (does("exits")) exit(0);
    if (does("talks")) talk(host);
    while (does("spins")) {
    }
}

#define wt_stop stop_and_go_on
#define wavetank_wake wake_of_raft
#define wavetank_look look_of_raft
#include "raft.c"  // NOLINT(bugprone-suspicious-include)
#undef wavetank_wake
#undef wavetank_look

void wavetank_wake(void* me) {
    if (does("answers_nobody")) wt_reply(((server*)me)->host, 7, wt_of("x", 1));
    wake_of_raft(me);
}

void wavetank_look(void* me, wt_state* state) {
    look_of_raft(me, state);
    if (state->term > 0) return;
    if (does("shows_nonsense")) memset(state, 0x7f, sizeof *state);
    state->role = WT_NOT_KNOWN_YET;
}
