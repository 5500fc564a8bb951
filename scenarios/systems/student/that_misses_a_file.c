/* The same Raft, but it writes a file without a sync, and aborts if that file is missing at a later start. */
#define wavetank_create raft_create
#include "raft.c"  // NOLINT(bugprone-suspicious-include)
#undef wavetank_create

void* wavetank_create(wt_host* host) {
    if (wt_elapsed(host) > 0 && wt_file_size(host, "note") <= 0) abort();
    void* started = raft_create(host);
    wt_write(host, "note", 0, "x", 1);
    return started;
}
