/* The student's Raft, whose leader takes no large commands. The variable LARGE says what it does
 * with them. */
#include <stdlib.h>
#include <string.h>

#define wavetank_request request_of_raft
#include "raft.c"  // NOLINT(bugprone-suspicious-include)
#undef wavetank_request

static int does(const char* what) {
    const char* chosen = getenv("LARGE");
    return chosen != NULL && strcmp(chosen, what) == 0;
}

void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    server* s = me;
    const int has_quota = does("takes_at_first") && s->commit <= 20;
    if (s->role != WT_LEADER || command.size <= 200 || has_quota) {
        request_of_raft(me, request, command, is_question);
    } else if (does("steps_down")) {
        follow(s, s->disk->term);
    } else if (does("aborts")) {
        abort();
    } else if (!does("ignores")) {
        wt_refuse(s->host, request, does("names_no_leader") ? 0 : s->host->id);
    }
}
