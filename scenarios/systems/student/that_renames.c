/* The same Raft, but term and vote have a file of their own, which a rename replaces. With
 * STUDENT_RENAMES_TOO_EARLY the new file is not synced first, so a crash may leave it empty. */
#include <wavetank/kit.h>

static wt_store* open_with_vote(wt_host* host, const char* file, int on_error) {
    wt_store* store = wt_store_open(host, file, on_error);
    uint64_t saved[2] = {0, 0};
    if (wt_read(host, "vote", 0, saved, sizeof saved) == (size_t)WT_FAILED) wt_stop(host);
    store->term = saved[0];
    store->vote = (uint32_t)saved[1];
    return store;
}

/* The caller syncs afterwards. */
static void replace_vote(wt_store* store, uint64_t term, uint32_t vote) {
    wt_host* host = store->journal->host;
    const uint64_t saved[2] = {term, vote};
    store->term = term;
    store->vote = vote;
    if (wt_write(host, "vote.new", 0, saved, sizeof saved) != 0) wt_stop(host);
#ifndef STUDENT_RENAMES_TOO_EARLY
    if (wt_sync(host) != 0) wt_stop(host);
#endif
    if (wt_rename(host, "vote.new", "vote") != 0) wt_stop(host);
}

#define wt_store_open open_with_vote
#define wt_store_vote replace_vote
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */
