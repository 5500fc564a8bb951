/* What the two files of the adapter share. adapter.c has the messages, the state machine, and what
 * Wavetank calls. disk.c has the part of raft_io that keeps the log, the vote and snapshots. */
#pragma once

#include <raft.h>
#include <stdbool.h>
#include <wavetank/system.h>

/* Where a record is in the file "journal"; see disk.c. */
typedef struct {
    uint64_t at, size;
} place;

typedef struct server {
    wt_host* host;
    struct raft raft;
    struct raft_io io;
    struct raft_fsm fsm;
    char address[12];
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    int64_t tick_every;
    struct job *first_job, **last_job;
    uint64_t snapshot_request; /* the order to take a snapshot; 0: none */

    bool disk_failed; /* from then on nothing is written; libraft's raft_uv would go on */
    uint64_t term, vote;
    uint64_t end, sum; /* of the journal */
    place snapshot,
        new_snapshot; /* its size is 0 if there is none; the new one is not synced yet */
} server;

/* A callback that libraft expects, but not before its present call has returned. */
typedef struct job {
    struct job* next;
    void (*run)(struct job*);
    server* s;
    void* request;
    union {
        raft_io_send_cb sent;
        raft_io_append_cb appended;
        raft_io_snapshot_put_cb put;
        raft_io_snapshot_get_cb got;
    } callback;
} job;

/* Runs the job at the end of the present call of the host. */
void later(job j);
/* Runs it when everything written so far is durable. */
void after_sync(job j);

/* Sets the functions of s->io for the disk. */
void use_disk(server* s);

/* A snapshot as bytes, for the disk and for messages. free() the data. */
wt_bytes pack_snapshot(const struct raft_snapshot* snapshot);
struct raft_snapshot unpack_snapshot(const char* bytes, size_t size);
