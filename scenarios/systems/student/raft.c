/* Raft in one file, as a student would write it from figure 2 of the paper, for Wavetank.
 * Three bugs can be added. STUDENT_VOTES_FOR_ANYONE: voters do not compare logs (paper 5.4.1).
 * STUDENT_IGNORES_DISK_ERRORS: a server acknowledges what it could not write, or reads wrongly.
 * STUDENT_REFUSES_TOO_LATE: a leader refuses what it has not committed when it steps down. */
#include <stdlib.h>
#include <string.h>
#include <wavetank/system.h>

/* An entry is half a sector of the disk, so a crash never leaves a part of one. */
enum { ENTRY_BYTES = 256, DATA_MAX = ENTRY_BYTES - 24, BATCH_MAX = 64, SERVERS_MAX = 32 };

typedef struct {
    uint64_t term; /* from 1 */
    uint64_t size; /* 0: the first entry of a leader */
    uint64_t sum;  /* checksum of the rest */
    char data[DATA_MAX];
} entry;

typedef enum { REQUEST_VOTE = 1, VOTE, APPEND_ENTRIES, APPENDED } message_kind;
typedef struct {
    uint64_t kind, term;
    uint64_t round;           /* AppendEntries: its number; APPENDED repeats it */
    uint64_t index, log_term; /* of the last entry (RequestVote), or of the one before `entries` */
    uint64_t commit;          /* AppendEntries */
    uint64_t success;         /* VOTE, APPENDED. Without success, `index` is the entry to send */
    uint64_t count;           /* AppendEntries */
    entry entries[];
} message;

typedef struct {
    wt_host* host;
    struct {
        uint64_t term, vote;
    } saved;    /* on disk */
    entry* log; /* log[0] is not an entry; on disk */
    uint64_t capacity, last, commit, applied;
    uint32_t role, leader;
    int64_t election_at, heartbeat_at;
    int votes[SERVERS_MAX + 1];
    uint64_t next[SERVERS_MAX + 1], match[SERVERS_MAX + 1];
    uint64_t sent[SERVERS_MAX + 1], answered[SERVERS_MAX + 1]; /* rounds */
    int64_t sent_at[SERVERS_MAX + 1];
} server;

/* ---- Disk ---- */

/* The server ends here: what it does after wt_stop has no effect. */
static void disk_fails(server* s) {
#ifndef STUDENT_IGNORES_DISK_ERRORS
    wt_stop(s->host);
#else
    (void)s;
#endif
}

static void write_bytes(server* s, const char* file, uint64_t at, const void* data, size_t size) {
    if (wt_write(s->host, file, at, data, size) != 0 || wt_sync(s->host) != 0) disk_fails(s);
}

static void cut_log(server* s, uint64_t entries) {
    if (wt_truncate(s->host, "log", entries * sizeof(entry)) != 0 || wt_sync(s->host) != 0) {
        disk_fails(s);
    }
}

static size_t read_bytes(server* s, const char* file, uint64_t at, void* to, size_t size) {
    const size_t got = wt_read(s->host, file, at, to, size);
    if (got != (size_t)WT_FAILED) return got;
    disk_fails(s);
    return 0;
}

static uint64_t sum_of(const entry* e) {
    uint64_t sum = e->term * 31 + e->size;
    for (int i = 0; i < DATA_MAX; ++i) sum = (sum ^ (unsigned char)e->data[i]) * 0x100000001b3;
    return sum + 1;
}

static void save_vote(server* s) {
    write_bytes(s, "vote", 0, &s->saved, sizeof s->saved);
}

static void make_room(server* s, uint64_t last) {
    if (last < s->capacity) return;
    s->capacity = last * 2 + 1024;
    s->log = realloc(s->log, s->capacity * sizeof(entry));
}

/* Replaces everything from entry `from` on. */
static void store(server* s, uint64_t from, const entry* entries, uint64_t count) {
    if (from <= s->last) cut_log(s, from); /* a crash must not leave old entries behind new ones */
    make_room(s, from + count);
    memcpy(&s->log[from], entries, count * sizeof(entry));
    s->last = from + count - 1;
    write_bytes(s, "log", from * sizeof(entry), entries, count * sizeof(entry));
}

static void load(server* s) {
    read_bytes(s, "vote", 0, &s->saved, sizeof s->saved);
    make_room(s, 0);
    memset(&s->log[0], 0, sizeof(entry));
    const entry none = {0};
    while (1) {
        const uint64_t index = s->last + 1;
        make_room(s, index);
        const size_t got =
            read_bytes(s, "log", index * sizeof(entry), &s->log[index], sizeof(entry));
        /* Behind the last synced entry, a crash may leave nothing, or a gap. */
        if (got < sizeof(entry) || memcmp(&s->log[index], &none, sizeof none) == 0) break;
        if (s->log[index].sum != sum_of(&s->log[index])) disk_fails(s);
        s->last = index;
    }
    cut_log(s, s->last + 1);
}

/* ---- Time ---- */

static void reset_election(server* s) {
    const int64_t min = s->host->election_timeout_min;
    const int64_t spread = s->host->election_timeout_max - min + 1;
    s->election_at = wt_now(s->host) + min + (int64_t)(wt_random(s->host) % (uint64_t)spread);
}

static void set_alarm(server* s) {
    wt_wake_at(s->host, s->role == WT_LEADER ? s->heartbeat_at : s->election_at);
}

/* ---- Leader ---- */

static void apply_committed(server* s) {
    while (s->applied < s->commit) {
        const entry* e = &s->log[++s->applied];
        if (e->size == 0) continue;
        wt_reply(s->host, wt_request_of(e->data), wt_apply(s->host, s->applied, e->data, e->size));
    }
}

static void send_append(server* s, uint32_t to, uint64_t round, uint64_t before, uint64_t count) {
    const size_t size = sizeof(message) + count * sizeof(entry);
    message* m = calloc(1, size);
    m->kind = APPEND_ENTRIES;
    m->term = s->saved.term;
    m->round = round;
    m->index = before;
    m->log_term = s->log[before].term;
    m->commit = s->commit;
    m->count = count;
    memcpy(m->entries, &s->log[before + 1], count * sizeof(entry));
    wt_send(s->host, to, m, size);
    free(m);
}

static void send_entries(server* s, uint32_t to) {
    const uint64_t before = s->next[to] - 1;
    const uint64_t rest = s->last - before;
    s->sent_at[to] = wt_now(s->host);
    send_append(s, to, ++s->sent[to], before, rest < BATCH_MAX ? rest : BATCH_MAX);
}

/* Entries are sent again only if their answer must be lost. Otherwise a slow link would get more
 * messages than it can answer. */
static void send_heartbeats(server* s) {
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to == s->host->id) continue;
        const int waits = s->answered[to] != s->sent[to] &&
                          wt_now(s->host) < s->sent_at[to] + s->host->election_timeout_min;
        if (waits) {
            send_append(s, to, 0, s->match[to], 0);
        } else {
            send_entries(s, to);
        }
    }
    s->heartbeat_at = wt_now(s->host) + s->host->heartbeat_interval;
}

static void advance_commit(server* s) {
    for (uint64_t index = s->last; index > s->commit && s->log[index].term == s->saved.term;
         --index) {
        uint32_t copies = 1;
        for (uint32_t i = 1; i <= s->host->servers; ++i) {
            if (i != s->host->id && s->match[i] >= index) ++copies;
        }
        if (copies * 2 <= s->host->servers) continue;
        s->commit = index;
        apply_committed(s);
        return;
    }
}

static void propose(server* s, const void* data, size_t size) {
    entry e;
    memset(&e, 0, sizeof e);
    e.term = s->saved.term;
    e.size = size;
    memcpy(e.data, data, size);
    e.sum = sum_of(&e);
    store(s, s->last + 1, &e, 1);
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id && s->answered[to] == s->sent[to]) send_entries(s, to);
    }
    advance_commit(s);
}

static void lead(server* s) {
    s->role = WT_LEADER;
    s->leader = s->host->id;
    for (uint32_t i = 1; i <= s->host->servers; ++i) {
        s->next[i] = s->last + 1;
        s->match[i] = 0;
        s->answered[i] = s->sent[i];
    }
    s->heartbeat_at = wt_now(s->host) + s->host->heartbeat_interval;
#ifndef STUDENT_WITHOUT_EMPTY_ENTRY /* figure 2 does not ask for it */
    propose(s, "", 0);
#endif
}

static void on_appended(server* s, uint32_t from, const message* m) {
    if (s->role != WT_LEADER || m->term != s->saved.term) return;
    if (m->success && m->index > s->match[from]) s->match[from] = m->index;
    if (m->round == s->sent[from]) { /* earlier rounds must not cause more messages */
        s->answered[from] = m->round;
        s->next[from] = m->success || m->index <= s->match[from] ? s->match[from] + 1 : m->index;
        if (s->next[from] > s->last) s->next[from] = s->last + 1; /* never read behind the log */
        if (s->next[from] <= s->last) send_entries(s, from);
    }
    advance_commit(s);
}

/* ---- Follower and candidate ---- */

static void follow(server* s, uint64_t term) {
    if (term > s->saved.term) {
        s->saved.term = term;
        s->saved.vote = 0;
        s->leader = 0;
        save_vote(s);
    }
    if (s->role == WT_LEADER) reset_election(s);
#ifdef STUDENT_REFUSES_TOO_LATE
    for (uint64_t i = s->commit + 1; s->role == WT_LEADER && i <= s->last; ++i) {
        wt_refuse(s->host, wt_request_of(s->log[i].data), s->leader);
    }
#endif
    s->role = WT_FOLLOWER;
}

static void campaign(server* s) {
    s->role = WT_CANDIDATE;
    s->leader = 0;
    s->saved.term++;
    s->saved.vote = s->host->id;
    save_vote(s);
    memset(s->votes, 0, sizeof s->votes);
    s->votes[s->host->id] = 1;
    reset_election(s);
    if (s->host->servers == 1) {
        lead(s);
        return;
    }
    message m = {.kind = REQUEST_VOTE, .term = s->saved.term, .index = s->last};
    m.log_term = s->log[s->last].term;
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id) wt_send(s->host, to, &m, sizeof m);
    }
}

static void on_request_vote(server* s, uint32_t from, const message* m) {
    const uint64_t last_term = s->log[s->last].term;
    int up_to_date = m->log_term > last_term || (m->log_term == last_term && m->index >= s->last);
#ifdef STUDENT_VOTES_FOR_ANYONE
    up_to_date = 1;
#endif
    message reply = {.kind = VOTE, .term = s->saved.term};
    reply.success =
        m->term == s->saved.term && up_to_date && (s->saved.vote == 0 || s->saved.vote == from);
    if (reply.success) {
        s->saved.vote = from;
        save_vote(s);
        reset_election(s);
    }
    wt_send(s->host, from, &reply, sizeof reply);
}

static void on_vote(server* s, uint32_t from, const message* m) {
    if (s->role != WT_CANDIDATE || m->term != s->saved.term || !m->success) return;
    uint32_t votes = 0;
    s->votes[from] = 1;
    for (uint32_t i = 1; i <= s->host->servers; ++i) votes += (uint32_t)s->votes[i];
    if (votes * 2 > s->host->servers) lead(s);
}

static void on_append_entries(server* s, uint32_t from, const message* m) {
    message reply = {.kind = APPENDED, .term = s->saved.term, .round = m->round};
    if (m->term == s->saved.term) {
        follow(s, m->term);
        s->leader = from;
        reset_election(s);
        if (m->index > s->last) {
            reply.index = s->last + 1;
        } else if (s->log[m->index].term != m->log_term) {
            reply.index = s->commit + 1;
        } else {
            uint64_t known = 0; /* entries that are already in the log */
            while (known < m->count && m->index + 1 + known <= s->last &&
                   s->log[m->index + 1 + known].term == m->entries[known].term) {
                ++known;
            }
            if (known < m->count) {
                store(s, m->index + 1 + known, &m->entries[known], m->count - known);
            }
            reply.success = 1;
            reply.index = m->index + m->count;
            if (m->commit > s->commit) {
                const uint64_t commit = m->commit < reply.index ? m->commit : reply.index;
                if (commit > s->commit) s->commit = commit;
            }
        }
    }
    wt_send(s->host, from, &reply, sizeof reply);
    apply_committed(s);
}

/* ---- What Wavetank calls ---- */

void* wavetank_create(wt_host* host) {
    if (host->version < WAVETANK_SYSTEM_VERSION || host->servers > SERVERS_MAX) return NULL;
    server* s = calloc(1, sizeof *s);
    s->host = host;
    load(s);
    reset_election(s);
    set_alarm(s);
    return s;
}

int wavetank_disk_faults(void) {
    return WT_DISK_ERRORS | WT_DISK_DAMAGE;
}

void wavetank_destroy(void* me) {
    server* s = me;
    free(s->log);
    free(s);
}

void wavetank_wake(void* me) {
    server* s = me;
    if (s->role == WT_LEADER) {
        if (wt_now(s->host) >= s->heartbeat_at) send_heartbeats(s);
    } else if (wt_now(s->host) >= s->election_at) {
        campaign(s);
    }
    set_alarm(s);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    const message* m = bytes.data;
    if (m->term > s->saved.term) follow(s, m->term);
    if (m->kind == REQUEST_VOTE) on_request_vote(s, from, m);
    if (m->kind == VOTE) on_vote(s, from, m);
    if (m->kind == APPEND_ENTRIES) on_append_entries(s, from, m);
    if (m->kind == APPENDED) on_appended(s, from, m);
    set_alarm(s);
}

/* Questions go through the log, too. That is slow, but needs no proof that we still lead. */
void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    server* s = me;
    (void)is_question;
    if (s->role != WT_LEADER || command.size > DATA_MAX) {
        wt_refuse(s->host, request, s->leader);
        return;
    }
    propose(s, command.data, command.size);
    set_alarm(s);
}

void wavetank_look(void* me, wt_state* state) {
    const server* s = me;
    state->term = s->saved.term;
    state->role = s->role;
    state->commit = s->commit;
    state->applied = s->applied;
    state->last = s->last;
    state->vote = (uint32_t)s->saved.vote;
}

void wavetank_entry(void* me, uint64_t index, wt_entry* e) {
    const entry* own = &((const server*)me)->log[index];
    e->term = own->term;
    e->data = wt_of(own->data, own->size);
}
