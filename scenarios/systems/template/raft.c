/* A Raft that elects a leader (paper 5.2). It has no log yet, so it refuses all clients.
 * What the functions must do is described in wavetank_system.h, and the kit in wavetank/kit/.
 * RequestVote is a call, and a heartbeat is a plain message. Each consists of a term. */
#include <stdio.h>
#include <stdlib.h>

#include "wavetank_system.h"

#include "wavetank/kit.h"

enum { TIMER }; /* of the next heartbeat if the server leads, otherwise of its election timeout */

typedef struct {
    wt_host* host;
    wt_timers* timers;
    wt_calls* calls;
    wt_store* store; /* term and vote; it has room for a log and a snapshot */
    uint32_t role, leader, votes;
} server;

/* If the disk fails, the server ends here: what it does afterwards has no effect. */
static void save(server* s, uint64_t term, uint32_t vote) {
    wt_store_vote(s->store, term, vote);
    wt_journal_sync(s->store->journal);
}

static void wait_for_leader(server* s) {
    wt_timer_set(s->timers, TIMER, wt_election_timeout(s->host));
}

static void lead(server* s) {
    s->role = WT_LEADER;
    s->leader = s->host->id;
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id) wt_send(s->host, to, &s->store->term, sizeof s->store->term);
    }
    wt_timer_set(s->timers, TIMER, s->host->heartbeat_interval);
}

static void count_vote(server* s) {
    if (++s->votes * 2 > s->host->servers) lead(s);
}

static void campaign(server* s) {
    s->role = WT_CANDIDATE;
    s->leader = s->votes = 0;
    save(s, s->store->term + 1, s->host->id);
    wait_for_leader(s);
    const wt_bytes request = wt_of(&s->store->term, sizeof s->store->term);
    for (uint32_t to = 1; to <= s->host->servers; ++to) {
        if (to != s->host->id) wt_call(s->calls, to, request, s->host->election_timeout_max);
    }
    count_vote(s);
}

static void follow(server* s, uint64_t term) {
    if (term > s->store->term) save(s, term, 0);
    if (s->role == WT_LEADER) wait_for_leader(s);
    s->role = WT_FOLLOWER;
}

/* The reply is the term in which the vote is granted, or 0. */
static uint64_t on_request_vote(server* s, uint32_t from, uint64_t term) {
    if (term > s->store->term) follow(s, term);
    if (term < s->store->term || s->store->vote != 0) return 0;
    save(s, term, from);
    wait_for_leader(s);
    return term;
}

static void on_heartbeat(server* s, uint32_t from, uint64_t term) {
    if (term < s->store->term) return;
    follow(s, term);
    s->leader = from;
    wait_for_leader(s);
}

static void handle_calls(server* s) {
    for (wt_call_event event; wt_calls_next(s->calls, &event);) {
        if (event.kind == WT_CALL_REQUEST) {
            const uint64_t granted = on_request_vote(s, event.peer, wt_take(&event.data));
            wt_answer(s->calls, event.call, wt_of(&granted, sizeof granted));
        } else if (event.kind == WT_CALL_REPLY) {
            if (s->role == WT_CANDIDATE && wt_take(&event.data) == s->store->term) count_vote(s);
        }
    }
}

void* wavetank_create(wt_host* host) {
    wt_require_version(host);
    server* s = calloc(1, sizeof *s);
    s->host = host;
    s->timers = wt_timers_open(host);
    s->calls = wt_calls_open(s->timers);
    s->store = wt_store_open(host, "store", WT_STOP_ON_ERROR);
    wait_for_leader(s);
    return s;
}

int wavetank_disk_faults(void) {
    return WT_DISK_ERRORS | WT_DISK_DAMAGE;
}

void wavetank_wake(void* me) {
    server* s = me;
    for (uint64_t timer; wt_timer_due(s->timers, &timer);) {
        if (s->role == WT_LEADER) {
            lead(s);
        } else {
            campaign(s);
        }
    }
    handle_calls(s);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    if (!wt_calls_receive(s->calls, from, bytes)) on_heartbeat(s, from, wt_take(&bytes));
    handle_calls(s);
}

void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    server* s = me;
    (void)command, (void)is_question; /* Next: put the command into the log (wt_store_append). */
    wt_refuse(s->host, request, s->leader);
}

void wavetank_look(void* me, wt_state* state) {
    const server* s = me;
    state->term = s->store->term;
    state->vote = s->store->vote;
    state->role = s->role;
}

void wavetank_destroy(void* me) {
    server* s = me;
    wt_store_close(s->store);
    wt_calls_close(s->calls);
    wt_timers_close(s->timers);
    free(s);
}

/* For `replay --narrate`, and for the explanation of a failure. */
void wavetank_describe(void* me, wt_bytes message, char* text, size_t size) {
    static const char* const kNames[] = {"Heartbeat", "RequestVote", "Vote"};
    const int kind = wt_calls_unwrap(&message);
    (void)me;
    if (kind == WT_CALL_FAILED) {
        snprintf(text, size, "Connect");
    } else {
        snprintf(text, size, "%s{term:%lu}", kNames[kind], wt_take(&message));
    }
}
