/* Raft in one file, as a student would write it from figure 2 of the paper, for Wavetank.
 * Three bugs can be added. STUDENT_VOTES_FOR_ANYONE: voters do not compare logs (paper 5.4.1).
 * STUDENT_IGNORES_DISK_ERRORS: a server acknowledges what it could not write, or read.
 * STUDENT_REFUSES_TOO_LATE: a leader refuses what it has not committed when it steps down. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <wavetank/kit.h>

enum { BATCH_MAX = 64, SERVERS_MAX = 32 };
enum { TIMER }; /* of the next heartbeat if the server leads, otherwise of its election timeout */

typedef enum { REQUEST_VOTE = 1, VOTE, APPEND_ENTRIES, APPENDED } message_kind;
typedef struct {
    uint64_t kind, term;
    uint64_t round;           /* AppendEntries: its number; APPENDED repeats it */
    uint64_t index, log_term; /* of the last entry (RequestVote), or of the one before those sent */
    uint64_t commit;          /* AppendEntries */
    uint64_t success;         /* VOTE, APPENDED. Without success, `index` is the entry to send */
    uint64_t count;           /* AppendEntries: so many entries follow, each as its term and data */
} message;

typedef struct {
    wt_host* host;
    wt_timers* timers;
    wt_store* disk; /* term, vote and log. An entry without data is the first one of a leader */
    uint64_t commit, applied;
    uint32_t role, leader;
    int votes[SERVERS_MAX + 1];
    uint64_t next[SERVERS_MAX + 1], match[SERVERS_MAX + 1];
    uint64_t sent[SERVERS_MAX + 1], answered[SERVERS_MAX + 1]; /* rounds */
    int64_t sent_at[SERVERS_MAX + 1];
} server;

static void save_vote(server* s, uint64_t term, uint32_t vote) {
    wt_store_vote(s->disk, term, vote);
    wt_journal_sync(s->disk->journal);
}

static void reset_election(server* s) {
    wt_timer_set(s->timers, TIMER, wt_election_timeout(s->host));
}

/* ---- Leader ---- */

static void apply_committed(server* s) {
    while (s->applied < s->commit) {
        const wt_bytes data = wt_store_entry(s->disk, ++s->applied).data;
        if (data.size == 0) continue;
        wt_reply(s->host, wt_request_of(data.data), s->host->apply(s->host, s->applied, data));
    }
}

static void send_append(server* s, uint32_t to, uint64_t round, uint64_t before, uint64_t count) {
    const uint64_t log_term = wt_store_term_at(s->disk, before);
    const message m = {APPEND_ENTRIES, s->disk->term, round, before, log_term, s->commit, 0, count};
    wt_buffer all = wt_buffer_new();
    wt_put_raw(&all, &m, sizeof m);
    for (uint64_t index = before + 1; index <= before + count; ++index) {
        wt_put(&all, wt_store_term_at(s->disk, index));
        wt_put_bytes(&all, wt_store_entry(s->disk, index).data);
    }
    wt_send(s->host, to, all.data, all.size);
    wt_buffer_free(&all);
}

static void send_entries(server* s, uint32_t to) {
    const uint64_t before = s->next[to] - 1;
    const uint64_t rest = s->disk->last - before;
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
    wt_timer_set(s->timers, TIMER, s->host->heartbeat_interval);
}

static void advance_commit(server* s) {
    for (uint64_t index = s->disk->last; index > s->commit; --index) {
        if (wt_store_term_at(s->disk, index) != s->disk->term) return;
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
    wt_store_append(s->disk, s->disk->term, 0, wt_of(data, size));
    wt_journal_sync(s->disk->journal);
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id && s->answered[to] == s->sent[to]) send_entries(s, to);
    }
    advance_commit(s);
}

static void lead(server* s) {
    s->role = WT_LEADER;
    s->leader = s->host->id;
    for (uint32_t i = 1; i <= s->host->servers; ++i) {
        s->next[i] = s->disk->last + 1;
        s->match[i] = 0;
        s->answered[i] = s->sent[i];
    }
    wt_timer_set(s->timers, TIMER, s->host->heartbeat_interval);
#ifndef STUDENT_WITHOUT_EMPTY_ENTRY /* figure 2 does not ask for it */
    propose(s, "", 0);
#endif
}

static void on_appended(server* s, uint32_t from, const message* m) {
    if (s->role != WT_LEADER || m->term != s->disk->term) return;
    if (m->success && m->index > s->match[from]) s->match[from] = m->index;
    if (m->round == s->sent[from]) { /* earlier rounds must not cause more messages */
        s->answered[from] = m->round;
        s->next[from] = m->success || m->index <= s->match[from] ? s->match[from] + 1 : m->index;
        if (s->next[from] > s->disk->last)
            s->next[from] = s->disk->last + 1; /* never read behind the log */
        if (s->next[from] <= s->disk->last) send_entries(s, from);
    }
    advance_commit(s);
}

/* ---- Follower and candidate ---- */

static void follow(server* s, uint64_t term) {
    if (term > s->disk->term) {
        s->leader = 0;
        save_vote(s, term, 0);
    }
    if (s->role == WT_LEADER) reset_election(s);
#ifdef STUDENT_REFUSES_TOO_LATE
    for (uint64_t i = s->commit + 1; s->role == WT_LEADER && i <= s->disk->last; ++i) {
        const wt_bytes data = wt_store_entry(s->disk, i).data;
        if (data.size > 0) wt_refuse(s->host, wt_request_of(data.data), s->leader);
    }
#endif
    s->role = WT_FOLLOWER;
}

static void campaign(server* s) {
    s->role = WT_CANDIDATE;
    s->leader = 0;
    save_vote(s, s->disk->term + 1, s->host->id);
    memset(s->votes, 0, sizeof s->votes);
    s->votes[s->host->id] = 1;
    reset_election(s);
    if (s->host->servers == 1) {
        lead(s);
        return;
    }
    message m = {.kind = REQUEST_VOTE, .term = s->disk->term, .index = s->disk->last};
    m.log_term = wt_store_term_at(s->disk, s->disk->last);
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id) wt_send(s->host, to, &m, sizeof m);
    }
}

static void on_request_vote(server* s, uint32_t from, const message* m) {
    const uint64_t last_term = wt_store_term_at(s->disk, s->disk->last);
    int up_to_date =
        m->log_term > last_term || (m->log_term == last_term && m->index >= s->disk->last);
#ifdef STUDENT_VOTES_FOR_ANYONE
    up_to_date = 1;
#endif
    message reply = {.kind = VOTE, .term = s->disk->term};
    reply.success =
        m->term == s->disk->term && up_to_date && (s->disk->vote == 0 || s->disk->vote == from);
    if (reply.success) {
        save_vote(s, m->term, from);
        reset_election(s);
    }
    wt_send(s->host, from, &reply, sizeof reply);
}

static void on_vote(server* s, uint32_t from, const message* m) {
    if (s->role != WT_CANDIDATE || m->term != s->disk->term || !m->success) return;
    uint32_t votes = 0;
    s->votes[from] = 1;
    for (uint32_t i = 1; i <= s->host->servers; ++i) votes += (uint32_t)s->votes[i];
    if (votes * 2 > s->host->servers) lead(s);
}

/* Entries that are already in the log stay, with those behind them. */
static void store(server* s, const message* m, wt_bytes entries) {
    int is_new = 0;
    for (uint64_t index = m->index + 1; index <= m->index + m->count; ++index) {
        const uint64_t term = wt_take(&entries);
        const wt_bytes data = wt_take_bytes(&entries);
        is_new = wt_store_term_at(s->disk, index) != term;
        if (!is_new) continue;
        wt_store_truncate(s->disk, index);
        wt_store_append(s->disk, term, 0, data);
    }
    if (is_new) wt_journal_sync(s->disk->journal);
}

static void on_append_entries(server* s, uint32_t from, const message* m, wt_bytes entries) {
    message reply = {.kind = APPENDED, .term = s->disk->term, .round = m->round};
    if (m->term == s->disk->term) {
        follow(s, m->term);
        s->leader = from;
        reset_election(s);
        if (m->index > s->disk->last) {
            reply.index = s->disk->last + 1;
        } else if (wt_store_term_at(s->disk, m->index) != m->log_term) {
            reply.index = s->commit + 1;
        } else {
            store(s, m, entries);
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
    s->timers = wt_timers_open(host);
#ifdef STUDENT_IGNORES_DISK_ERRORS
    s->disk = wt_store_open(host, "log", WT_GO_ON_AFTER_ERROR);
#else
    s->disk = wt_store_open(host, "log", WT_STOP_ON_ERROR);
#endif
    reset_election(s);
    return s;
}

int wavetank_disk_faults(void) {
    return WT_DISK_ERRORS | WT_DISK_DAMAGE;
}

void wavetank_destroy(void* me) {
    server* s = me;
    wt_store_close(s->disk);
    wt_timers_close(s->timers);
    free(s);
}

void wavetank_wake(void* me) {
    server* s = me;
    for (uint64_t timer; wt_timer_due(s->timers, &timer);) {
        if (s->role == WT_LEADER) {
            send_heartbeats(s);
        } else {
            campaign(s);
        }
    }
}

void wavetank_describe(void* me, wt_bytes bytes, char* text, size_t size) {
    static const char* const kNames[] = {"", "RequestVote", "Vote", "AppendEntries", "Appended"};
    message m;
    (void)me;
    memcpy(&m, bytes.data, sizeof m);
    if (m.kind == VOTE || m.kind == APPENDED) {
        snprintf(text, size, "%s{term:%lu success:%lu index:%lu}", kNames[m.kind], m.term, m.success, m.index);
    } else {
        snprintf(text, size, "%s{term:%lu index:%lu log_term:%lu commit:%lu count:%lu}", kNames[m.kind], m.term, m.index, m.log_term, m.commit, m.count);
    }
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    message m;
    memcpy(&m, wt_take_raw(&bytes, sizeof m).data, sizeof m);
    if (m.term > s->disk->term) follow(s, m.term);
    if (m.kind == REQUEST_VOTE) on_request_vote(s, from, &m);
    if (m.kind == VOTE) on_vote(s, from, &m);
    if (m.kind == APPEND_ENTRIES) on_append_entries(s, from, &m, bytes);
    if (m.kind == APPENDED) on_appended(s, from, &m);
}

/* Questions go through the log, too. That is slow, but needs no proof that we still lead. */
void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    server* s = me;
    (void)is_question;
    if (s->role != WT_LEADER) {
        wt_refuse(s->host, request, s->leader);
        return;
    }
    propose(s, command.data, command.size);
}

void wavetank_look(void* me, wt_state* state) {
    const server* s = me;
    state->term = s->disk->term;
    state->role = s->role;
    state->commit = s->commit;
    state->applied = s->applied;
    state->last = s->disk->last;
    state->vote = s->disk->vote;
}

void wavetank_entry(void* me, uint64_t index, wt_entry* e) {
    const wt_stored_entry own = wt_store_entry(((const server*)me)->disk, index);
    e->term = own.term;
    e->data = own.data;
}
