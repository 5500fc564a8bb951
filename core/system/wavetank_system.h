/* A Raft of your own under Wavetank.
 *
 * Build it as a shared library that exports the functions of part 2, and run
 *
 *     wavetank run --swarm --system ./libmine.so --seeds 1..1000
 *
 * Wavetank then runs several servers of it in one process, with a simulated network, disk and
 * clock, in virtual time. Each seed gives other faults, and the same seed repeats a run exactly.
 * Any language with a C ABI will do. The rules:
 *
 *  - Ask the host (part 1), or use the C and C++ standard libraries. Their time and their random
 *    numbers are the host's, and their files and sockets are those of a simulated Linux
 *    (docs/linux.md). No write and no socket reaches the real machine.
 *  - The host calls one of your functions at a time, and never from within one of its own. If your
 *    library starts threads, sleeps or waits, read docs/threads.md of the manual.
 *  - Time stands still while one of your functions runs, except in a sync. A system call takes a
 *    microsecond, and each reading of a clock of the standard libraries takes 20 nanoseconds.
 *  - A server can crash without notice, also in the middle of a function: what it did after that
 *    moment has no effect. The next wavetank_create with the same id finds what its disk has kept.
 *  - All state belongs to one server. Servers share no globals, and nothing may depend on addresses
 *    or on the order of a hash table, because then a seed does not repeat a run. For the same
 *    reason, a message must contain no addresses and no bytes that were never set, such as padding.
 *
 * The kits (docs/kits.md) add timers, a journal, a store for log and snapshot, and calls.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The oldest host that can run a library of this header. */
#define WAVETANK_SYSTEM_VERSION 6

/* Bytes that belong to whoever passes them. They are valid until the called function returns, or,
 * if they were returned, until the next call. They need not be aligned. */
typedef struct wt_bytes {
    const void* data;
    size_t size;
} wt_bytes;

/* ---- Part 1: what the host does for a server. Later versions add members at the end. ---- */

#define WT_FAILED (-1)
#define WT_NO_FILE (-2)

/* A system call of Linux, for `system_call`. */
typedef struct wt_system_call {
    int64_t number;
    int64_t arguments[6];
    uint64_t token;   /* if the call waits; no other waiting call or sync has the same */
    int64_t wall;     /* the library's CLOCK_REALTIME in nanoseconds, for the times of files */
    int blocks;       /* a sync takes its time as `sync` does, so it never returns WT_CALL_WAITS */
    const char* deed; /* the host sets it: "opens a socket that is not for TCP", or "" */
} wt_system_call;
#define WT_CALL_WAITS (-5000)
#define WT_CALL_NOT_SIMULATED (-5001)

typedef struct wt_host wt_host;
struct wt_host {
    uint32_t version; /* of the host. If it is less than WAVETANK_SYSTEM_VERSION, do not start */
    uint32_t id;      /* of this server */
    uint32_t servers; /* the cluster begins with the members 1..servers. It is the same number
                         on all servers. One with a higher id waits until it is added; see
                         wavetank_order */
    /* Timeouts in nanoseconds that suit the scenario's network. An election timeout is a random
     * time from the minimum to the maximum. */
    int64_t heartbeat_interval;
    int64_t election_timeout_min;
    int64_t election_timeout_max;
    /* Take a snapshot when the log has this many applied entries; 0: only when ordered. */
    uint64_t snapshot_entries;

    /* This server's own clock, in nanoseconds. It may run fast or slow, differs from others, and
     * may jump ahead, but never goes back, not even at a restart. It begins at about one day, so it
     * is always positive. */
    int64_t (*now)(wt_host*);
    /* The time since the run began, the same for all servers. Only for a runtime that all servers
     * share, such as Go's. */
    int64_t (*elapsed)(wt_host*);
    uint64_t (*random)(wt_host*);
    /* Calls wavetank_wake when this server's clock reaches `when`, once. A later call replaces it.
     * The alarm is late if the server is paused or waits in `sync`. INT64_MAX means never. */
    void (*wake_at)(wt_host*, int64_t when);

    /* Sends a message to another server. It may be lost, late, repeated or out of order, but its
     * bytes do not change. It may arrive after its sender or its receiver has restarted. It can
     * have any size. `to` must be an id of the scenario: at most `servers`, or one that was added.
     */
    void (*send)(wt_host*, uint32_t to, wt_bytes message);

    /* The files of this server's disk. A write is visible to `read` at once, but durable only after
     * `sync`. A crash loses any unsynced writes and truncations, or some sectors of 512 bytes of a
     * write. So a later write may survive an earlier one, but not within one sector; a gap reads as
     * zeros. Bytes that were not written to never change. A write creates its file, also if it has
     * no bytes. For `read` and `truncate`, a missing file is empty. There are no folders: a name is
     * any text. The files are those of the folder /data of the server's Linux. These functions
     * return 0, and `read` the number of bytes. If the disk has failed, they return WT_FAILED
     * (`read`: (size_t)WT_FAILED), but only if you export wavetank_disk_faults. */
    int (*write)(wt_host*, const char* file, uint64_t offset, wt_bytes data);
    int (*truncate)(wt_host*, const char* file, uint64_t size); /* makes a file shorter */
    size_t (*read)(wt_host*, const char* file, uint64_t offset, void* to, size_t size);
    /* Returns when everything written so far is durable, in all files, and all their names. This
     * takes time: `now` has moved on. The server gets no other event meanwhile. */
    int (*sync)(wt_host*);
    /* Returns at once. When everything written so far is durable, wavetank_synced is called with
     * this token. Syncs end in the order in which they began. */
    void (*sync_later)(wt_host*, uint64_t token);

    /* The replicated state machine, which the host keeps for you. Call this for each committed
     * command, in the order of the log. It returns the reply for the client. After a restart the
     * state machine is empty, so load a snapshot, or apply the log again from its beginning.
     * `command` is exactly what wavetank_request has got. `index` rises, may leave out entries of
     * your own, and is the same on all servers. The state machine notices a client's repetitions.
     * A question (see wavetank_request) changes nothing. With index 0 it is answered from the
     * present state, without an entry in the log. */
    wt_bytes (*apply)(wt_host*, uint64_t index, wt_bytes command);
    /* The present state, for a snapshot. Store its index, its term and the members with it. */
    wt_bytes (*save)(wt_host*);
    /* Replaces the state by one that `save` has returned, after entry `index` was applied. */
    void (*load)(wt_host*, uint64_t index, wt_bytes saved);

    /* Answers a wavetank_request with what `apply` returned. It is ignored if this server was not
     * asked. So you need no list of requests: apply a command and answer wt_request_of(command).
     * An order (wavetank_order) that was carried out is answered with no bytes. */
    void (*reply)(wt_host*, uint64_t request, wt_bytes reply);
    /* This request was not and will not be carried out. `leader` is the server to ask instead, or 0
     * if it is not known. If you cannot tell whether it will be carried out, do not answer. */
    void (*refuse)(wt_host*, uint64_t request, uint32_t leader);

    /* A line for the trace of the run (wavetank replay --narrate). */
    void (*log)(wt_host*, const char* line);

    /* This server ends here because its disk has failed, or is damaged. What it does after this
     * call has no effect, not even a crash: the call may then not return. The messages of the
     * present event are lost. It is started again when the disk is repaired. With a sound disk,
     * this call fails the run, unless you declare WT_STOPS_ON_PURPOSE. */
    void (*stop)(wt_host*);

    /* These fail as `write` and `read` do, and then change nothing. If the file does not exist,
     * they return WT_NO_FILE.
     *
     * `rename` replaces the file `to`, if there is one. A creation, rename or removal is visible at
     * once, but durable only after `sync`. A crash keeps or loses each of them as a whole. Those of
     * one name stay in their order; those of different names do not. A rename may survive although
     * the unsynced data of its file does not, so the file is empty or torn. To replace a file
     * safely: write another one, sync, rename, sync. */
    int (*rename)(wt_host*, const char* from, const char* to);
    int (*remove)(wt_host*, const char* file);
    int64_t (*file_size)(wt_host*, const char* file);
    /* The names of all files, sorted, each followed by a zero byte. They are valid until the next
     * list_files. */
    int (*list_files)(wt_host*, wt_bytes* names);

    /* It is the same for all servers and starts of a run. Draw from it the settings that must be
     * equal in the whole cluster. */
    uint64_t run_random;

    /* For a kit that declares WT_PASSES_SYSTEM_CALLS. It makes a call on this server's simulated
     * Linux (docs/linux.md), and returns the result or a negative errno.
     *
     * After WT_CALL_WAITS, wavetank_synced is called with the token when the call may go on. Then
     * make it again. It must have no timeout. With WT_CALL_NOT_SIMULATED or an errno, `deed` may
     * say what the server has tried. Between two events, the call must leave no lasting change. The
     * addresses of a mapping stay reserved after a crash. The upper 32 bits of the token name the
     * process that calls. */
    int64_t (*system_call)(wt_host*, wt_system_call* call);
};

/* ---- Part 2: what you export. ---- */

/* Starts server host->id with what is on its disk; the first time, that is nothing. `host` is valid
 * until the server crashes. NULL means that it cannot start; this is a failure of the run, unless
 * the server has called `stop`. */
void* wavetank_create(wt_host* host);
void wavetank_receive(void* server, uint32_t from, wt_bytes message);
void wavetank_wake(void* server);
/* A client sends a command for the log. Its first 8 bytes contain `request`, which is unique in the
 * run. is_question: it changes nothing, so you need not put it into the log. But its answer must
 * contain every write that was answered before. Any server may be asked, also one that is no
 * member. A client that gets no answer asks again, with a new `request`. */
void wavetank_request(void* server, uint64_t request, wt_bytes command, int is_question);

/* Instead of wavetank_request, for a whole key-value store with a state machine of its own. It does
 * not call `apply`, `save` and `load`. Answer WT_READ with the value, and the others with an empty
 * text. Answer with {NULL, 0} if the key does not exist, or if WT_CAS finds another value than
 * `expected`. Any server may answer. The store gets an operation that writes once: if it neither
 * answers nor refuses, the client never learns the outcome. */
enum { WT_READ = 1, WT_WRITE = 2, WT_CAS = 3 };
typedef struct wt_operation {
    int kind;
    wt_bytes key;
    wt_bytes value; /* the new one */
    wt_bytes expected;
} wt_operation;
void wavetank_operation(void* server, uint64_t request, const wt_operation* operation);

enum { WT_FOLLOWER = 0, WT_CANDIDATE = 1, WT_LEADER = 2 };
/* As a role: since its start, the server could not be asked for its state. All fields are ignored.
 */
enum { WT_NOT_KNOWN_YET = 3 };
/* Added to a role: a change of the state may be half done. Neither it nor the log is judged. */
enum { WT_HALF_CHANGED = 4 };
/* As a role: a follower that has no state machine, and so never leads. Its `applied` is ignored. If
 * it stores no commands either, let wavetank_entry show no data on any server. */
enum { WT_WITNESS = 8 };
typedef struct wt_state {
    uint64_t term;
    uint32_t role;    /* during a pre-vote: WT_FOLLOWER */
    uint64_t commit;  /* commit index; the first entry of a log has index 1 */
    uint64_t applied; /* index of the last applied entry, also if that was no command */
    uint64_t last;    /* index of the last entry in the log, or of the snapshot if it is empty */
    /* The rest may stay 0. */
    uint64_t first; /* index of the first entry in the log, if a snapshot has replaced some */
    uint32_t vote;  /* who got this server's vote in `term`; like `term` */
    /* The servers whose majority this server needs now: bit 0 is server 1. 0: they are 1..servers.
     * In most Rafts these are the latest in the log, committed or not. If yours uses a change only
     * when it is applied, show it then. Leave out learners. With wavetank_order, both fields are
     * needed: the host takes a change as committed when `commit` reaches `voters_index`.
     *
     * In a joint configuration (thesis 4.3), show the old voters, the new ones or their union, in
     * the same way on all servers, and the index of the joint entry. Answer the order when the
     * final configuration is committed. Until then, the host assumes that both majorities are
     * needed. If your Raft can stay joint for longer, show the one of the two sets whose size is
     * even: if they differ by one server, its majority is also one of the other set. */
    uint64_t voters;
    uint64_t voters_index; /* index of the entry that made them the voters */
} wt_state;
/* Called after each event, with a state of zeros; it must change nothing. If it crashes, the run is
 * UNKNOWN; so it is for wavetank_entry, _learners and _describe. Scenarios need it ("crash
 * the leader"), and so do some checks. A whole store without wavetank_entry may leave everything 0,
 * or all but `term` and `role`. It is judged by what it shows in a short trial run.
 *
 * What it shows need not be durable yet. A term or vote counts only once the server has sent a
 * message with it, so it may be wrong in the middle of a start or a change. The host assumes:
 *  - A running server goes on showing such a vote until its term changes.
 *  - A crash keeps the term and vote that a server shows after it has sent a message, unless a sync
 *    is in progress, or it has unsynced writes and has shown both before.
 *  - A crash keeps the voters that a server has shown before one of its syncs began.
 *  - When the faults have ended, all voters of the leader reach its `last`, in `last`, `commit` and
 *    `applied`. */
void wavetank_look(void* server, wt_state* state);

/* ---- Optional functions. ---- */

/* For sync_later. */
void wavetank_synced(void* server, uint64_t token);

/* Shows an entry of the log, from `first` to `last`. With it, the checks find many bugs before they
 * do harm: logs that do not match, commits that no majority has, and committed entries that a
 * server removes or a new leader lacks. The data may also be a number that differs between entries.
 * An entry must look the same on all servers, and after a restart. */
typedef struct wt_entry {
    uint64_t term;
    wt_bytes data;
} wt_entry;
void wavetank_entry(void* server, uint64_t index, wt_entry* entry);

/* An operator's order to this server, which mostly is the leader: transfer the leadership to server
 * `who`, add or remove the voter `who`, or take a snapshot. Answer it with `reply` when it is done,
 * or with `refuse`. Without this function, scenarios have no such orders. A server that is to be
 * added was started before. WT_ADD is done when it is a voter, so promote it if it joins as a
 * learner. Any server may get WT_SNAPSHOT; `who` is 0 then.
 *
 * With it, a server may lose its disk for good. It never starts again. It is removed, and a new
 * server with another id is added. So adding and removing must work.
 *
 * A removed server keeps running, and may be added again with its old id and its old disk. A leader
 * may be ordered to remove itself. An order may come before the last one is done. */
enum { WT_TRANSFER = 1, WT_ADD = 2, WT_REMOVE = 3, WT_SNAPSHOT = 4, WT_ADD_LEARNER = 5 };
void wavetank_order(void* server, uint64_t request, int order, uint32_t who);

/* The members that get the log but are no voters, as bits like `voters` of wt_state. It is called
 * after wavetank_look, and `voters_index` is then also the index of a change of these.
 *
 * Only a library with this function gets WT_ADD_LEARNER. That order makes `who` a learner, also if
 * it is a voter now. It stays one until WT_ADD promotes it, or WT_REMOVE removes it. */
uint64_t wavetank_learners(void* server);

/* Returns the orders that the library does not support, as a sum. It never gets them. Random faults
 * leave them out, and a scenario that needs one ends as UNKNOWN. Without this function it supports
 * all.
 *
 * WT_NO_OLD_IDS: WT_ADD or WT_ADD_LEARNER for a server whose removal was ordered before.
 * WT_NO_TRANSFERS: WT_TRANSFER.
 * WT_NO_LEADER_REMOVAL: WT_REMOVE or WT_ADD_LEARNER for the server that gets the order.
 * WT_NO_DEMOTION: WT_ADD_LEARNER for a voter. */
enum { WT_NO_OLD_IDS = 1, WT_NO_TRANSFERS = 2, WT_NO_LEADER_REMOVAL = 4, WT_NO_DEMOTION = 8 };
int wavetank_unsupported_orders(void);

/* Returns the faults of disks that the library handles, as a sum. Without this function there are
 * none, except that a library which syncs files by system calls gets errors from these.
 *
 * WT_DISK_ERRORS: each function for files can fail for some time. A failed `sync` loses some of the
 * writes before it for ever, also if a later one succeeds. So never acknowledge them. Renames and
 * removals stay unsynced. Most Rafts end the server (`stop`). One that goes on is started again
 * when all faults have ended, or earlier.
 *
 * WT_DISK_DAMAGE: a server that starts may read a changed byte. It must notice this by a checksum,
 * and call `stop`. Nothing is lost: it finds the right data when it starts later. The last data in
 * a file, as far as one sync has written it, is never changed, because the damage would look like a
 * write that a crash has interrupted. */
enum { WT_DISK_ERRORS = 1, WT_DISK_DAMAGE = 2 };
int wavetank_disk_faults(void);

/* Called instead of wavetank_synced if that sync has failed. */
void wavetank_sync_failed(void* server, uint64_t token);

/* Says in one line what a message is that this server has just sent, such as
 * "AppendEntries{Term:4 PrevLogIndex:115}". Begin with its kind, and leave out numbers of calls, so
 * that a message which repeats has the same text. `text` has `size` bytes, all zero at first.
 * It is only called for runs that people look at, so it must change nothing, and call no function
 * of the host. */
void wavetank_describe(void* server, wt_bytes message, char* text, size_t size);

/* Called when a run has failed because nothing goes on. If this server is in a deadlock, say why in
 * the first line, and where in the next ones. Otherwise leave the first line empty; the next ones
 * may still say where its threads wait, the most telling first. The rules are those of
 * wavetank_describe. */
void wavetank_deadlock(void* server, char* text, size_t size);

/* Called at the end of a run, for an adapter that has checks of its own, or knows of something that
 * the run could not test. It returns their number. The result then says "Wavetank did not check
 * WHAT, because MISSING_BECAUSE". The texts must be valid until the next call. It must call no
 * function of a host, and is not called for a library with threads.
 *
 * WT_MAY_EXPLAIN_FAILURE: a failure of the run shows the reason, too.
 * WT_VOIDS_FAILURE: the simulation may have caused a failure, so that becomes UNKNOWN.
 * WT_UNMET: the scenario asks for it, so a file is UNKNOWN if all of its runs say this.
 * WT_DOUBTS_STATE: a state that was shown may have been half changed. A failure that rests on the
 * shown states becomes UNKNOWN, and harm to clients or state machines does not. A run without such
 * a failure does not show this check. */
enum { WT_MAY_EXPLAIN_FAILURE = 1, WT_VOIDS_FAILURE = 2, WT_UNMET = 3, WT_DOUBTS_STATE = 4 };
typedef struct wt_check {
    const char* what;
    const char* missing_because; /* NULL: it was checked */
    int effect;                  /* 0, or one of the above */
} wt_check;
size_t wavetank_checks(const wt_check** checks);

/* For a kit that can hold up a goroutine or task while its server goes on, and declares
 * WT_HOLDS_UP. It is called before each wavetank_create. `now` is valid for the run, and may change
 * between any two events. It is not called for a library with threads, because Wavetank holds those
 * up. */
typedef struct wt_hold_ups {
    uint64_t places; /* the share of places in the code that hold up, of 2^32. With 0, all end */
    int64_t longest; /* in nanoseconds */
    /* `where` is a text such as "before it locks a mutex in Start (raft.go:80)". is_gap: the
     * goroutine has just unlocked that mutex, which makes this the likeliest place of a race. */
    void (*begin)(wt_host*, uint64_t number, const char* where, int is_gap);
    void (*end)(wt_host*, uint64_t number);
    /* Unless it is 0, lower the share so that about this many places are chosen. It is set before
     * `places` is, so that a kit can count its places first. */
    uint32_t places_max;
    int after_unlocks; /* a goroutine may also wait after it has unlocked its last mutex */
} wt_hold_ups;
void wavetank_hold_ups(const wt_hold_ups* now);

/* Returns a sum:
 *
 * WT_SHOWS_ONLY_APPLIED: `commit` and `last` of wt_state are copies of `applied`, because the
 * library does not tell them. Results then do not speak of them.
 * WT_SHARES_CLOCK: its servers use `elapsed` instead of `now`, so faults of clocks are left out.
 * WT_NO_LEARNERS: wavetank_learners is exported by a kit, but the Raft has no learners.
 * WT_HOLDS_UP: it carries out the `hold_ups` of a scenario; see wavetank_hold_ups.
 * WT_STOPS_ON_PURPOSE: a server may also call `stop` with a sound disk, for example when it is
 * isolated or removed, but not in wavetank_create. It then crashes, and is started again at once.
 * WT_PASSES_SYSTEM_CALLS: a library without wavetank_threads uses `system_call` for its sockets and
 * files. Any sync there also stores all earlier creations, renames and removals.
 * WT_EXACT_FOLDER_SYNCS: with that, each of these needs a sync of its folder, as fsync(2) says.
 * WT_NO_CAS: a whole store has only reads and writes, so it gets no WT_CAS.
 *
 * The other two are promises, which Wavetank then checks:
 *
 * WT_REPLACES_USELESS_LEADERS: clients are served while a majority works and is connected, even if
 * the leader's disk hangs. A leader that hears no majority steps down. Timeouts are the host's.
 * WT_COMPLETES_ORDERS: in a healthy cluster, each supported membership change is carried out, and
 * the target of a transfer leads before a follower's election timeout can end. A change of voters
 * waits until the last one is committed, and voters with the same applied log show the same voters.
 */
enum {
    WT_SHOWS_ONLY_APPLIED = 1,
    /* 2 is not free: built libraries set it. */
    WT_SHARES_CLOCK = 4,
    WT_REPLACES_USELESS_LEADERS = 8,
    WT_COMPLETES_ORDERS = 16,
    WT_NO_LEARNERS = 32,
    WT_HOLDS_UP = 64,
    WT_STOPS_ON_PURPOSE = 128,
    WT_PASSES_SYSTEM_CALLS = 256,
    WT_EXACT_FOLDER_SYNCS = 512,
    WT_NO_CAS = 1024
};
int wavetank_traits(void);

/* The server has crashed. Free its memory, and call no function of its host. */
void wavetank_destroy(void* server);

/* ---- The functions of part 1 in a shorter form. ---- */

static inline wt_bytes wt_of(const void* data, size_t size) {
    wt_bytes bytes;
    bytes.data = data;
    bytes.size = size;
    return bytes;
}
static inline int64_t wt_now(wt_host* h) {
    return h->now(h);
}
static inline int64_t wt_elapsed(wt_host* h) {
    return h->elapsed(h);
}
static inline uint64_t wt_random(wt_host* h) {
    return h->random(h);
}
static inline uint64_t wt_run_random(const wt_host* h) {
    return h->run_random;
}
static inline void wt_wake_at(wt_host* h, int64_t when) {
    h->wake_at(h, when);
}
static inline void wt_send(wt_host* h, uint32_t to, const void* data, size_t size) {
    h->send(h, to, wt_of(data, size));
}
static inline int wt_write(wt_host* h, const char* file, uint64_t offset, const void* data,
                           size_t size) {
    return h->write(h, file, offset, wt_of(data, size));
}
static inline int wt_truncate(wt_host* h, const char* file, uint64_t size) {
    return h->truncate(h, file, size);
}
static inline size_t wt_read(wt_host* h, const char* file, uint64_t offset, void* to, size_t size) {
    return h->read(h, file, offset, to, size);
}
static inline int wt_rename(wt_host* h, const char* from, const char* to) {
    return h->rename(h, from, to);
}
static inline int wt_remove(wt_host* h, const char* file) {
    return h->remove(h, file);
}
static inline int64_t wt_file_size(wt_host* h, const char* file) {
    return h->file_size(h, file);
}
static inline int wt_list_files(wt_host* h, wt_bytes* names) {
    return h->list_files(h, names);
}
static inline int wt_sync(wt_host* h) {
    return h->sync(h);
}
static inline void wt_sync_later(wt_host* h, uint64_t token) {
    h->sync_later(h, token);
}
static inline wt_bytes wt_save(wt_host* h) {
    return h->save(h);
}
static inline void wt_load(wt_host* h, uint64_t index, const void* data, size_t size) {
    h->load(h, index, wt_of(data, size));
}
static inline wt_bytes wt_apply(wt_host* h, uint64_t index, const void* data, size_t size) {
    return h->apply(h, index, wt_of(data, size));
}
static inline void wt_reply(wt_host* h, uint64_t request, wt_bytes reply) {
    h->reply(h, request, reply);
}
static inline void wt_refuse(wt_host* h, uint64_t request, uint32_t leader) {
    h->refuse(h, request, leader);
}
static inline void wt_log(wt_host* h, const char* line) {
    h->log(h, line);
}
static inline void wt_stop(wt_host* h) {
    h->stop(h);
}
/* The number of the request that brought this command. */
static inline uint64_t wt_request_of(const void* command) {
    unsigned char bytes[8];
    uint64_t request = 0;
    int i;
    memcpy(bytes, command, sizeof bytes);
    for (i = 7; i >= 0; --i) request = request << 8 | bytes[i];
    return request;
}

#ifdef __cplusplus
}
#endif
