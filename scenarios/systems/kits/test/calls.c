/* Each server calls the others at random, and answers at once or later. It checks all that calls.h
 * promises. */
#include <wavetank/kit.h>

#ifndef REPEATS_ONE_IN
#define REPEATS_ONE_IN 0
#endif

enum { SERVERS_MAX = 8, CALLS_MAX = 1 << 14, LATE_MAX = 16 };
enum { CALL = LATE_MAX }; /* a timer; those below give a late answer */
static const int64_t kTimeout = 400000000;

/* Outside the simulated servers, so that it survives their crashes. */
static struct made {
    uint64_t call;
    uint64_t previous; /* to the same peer */
    int64_t deadline;
    int served, ended;
} made[CALLS_MAX];
static uint64_t count, replies, overtaken, repeated;

typedef struct {
    wt_host* host;
    wt_timers* timers;
    wt_calls* calls;
    uint64_t start;                      /* the first of `made` that can be of this start */
    uint64_t own[CALLS_MAX];             /* by call: its place in `made` */
    uint64_t oldest;                     /* no call before it is open */
    uint64_t late[LATE_MAX][2];          /* request, and place in `made` */
    uint64_t answers;                    /* given so far */
    uint64_t answered[SERVERS_MAX + 1];  /* the last reply of each peer */
    uint64_t served[SERVERS_MAX + 1][2]; /* the start of each peer, and its last request */
    uint64_t called[SERVERS_MAX + 1];    /* the last call to each peer */
} server;

static void answer(server* s, uint64_t request, uint64_t place) {
    const uint64_t reply[3] = {place, s->start, ++s->answers};
    wt_answer(s->calls, request, wt_of(reply, sizeof reply));
}

static void on_request(server* s, const wt_call_event* event) {
    uint64_t request[2]; /* place, start */
    wt_kit_require(event->data.size == sizeof request, "a request has changed");
    memcpy(request, event->data.data, sizeof request);
    if (made[request[0]].served++ > 0) {
        wt_kit_require(REPEATS_ONE_IN > 0 && made[request[0]].served == 2,
                       "a request is served again");
        ++repeated;
        answer(s, event->call, 0); /* the caller would take it for the reply of another call */
        return;
    }
    uint64_t* last = s->served[event->peer];
    if (last[0] == request[1] && last[1] > request[0]) {
        wt_kit_require(made[request[0]].ended, "requests of one connection are out of order");
        ++overtaken;
        answer(s, event->call, request[0]);
        return;
    }
    for (uint64_t i = made[request[0]].previous; i != 0 && !made[i].served; i = made[i].previous) {
        wt_kit_require(made[i].ended, "the request of an open call is left out");
    }
    last[0] = request[1];
    last[1] = request[0];
    uint64_t* late = s->late[request[0] % LATE_MAX];
    if (late[0] != 0 || wt_random(s->host) % 4 != 0) {
        answer(s, event->call, request[0]);
        return;
    }
    late[0] = event->call;
    late[1] = request[0];
    wt_timer_set(s->timers, request[0] % LATE_MAX, 30000000);
}

static void on_end(server* s, const wt_call_event* event) {
    const uint64_t place = s->own[event->call];
    wt_kit_require(place != 0 && made[place].ended++ == 0, "a call ends twice");
    wt_kit_require(wt_now(s->host) <= made[place].deadline, "a call ends after its time-out");
    if (event->kind == WT_CALL_FAILED) return;
    uint64_t reply[3];
    memcpy(reply, event->data.data, sizeof reply);
    wt_kit_require(reply[0] == place, "a reply is of another call");
    const uint64_t rank = reply[1] * CALLS_MAX + reply[2];
    wt_kit_require(rank > s->answered[event->peer], "replies are out of order");
    s->answered[event->peer] = rank;
    ++replies;
}

static void handle_calls(server* s) {
    for (wt_call_event event; wt_calls_next(s->calls, &event);) {
        if (event.kind == WT_CALL_REQUEST) {
            on_request(s, &event);
        } else {
            on_end(s, &event);
        }
    }
}

static void call_somebody(server* s) {
    const uint32_t to = 1 + (s->host->id + wt_random(s->host) % 2) % s->host->servers;
    const int64_t timeout = wt_random(s->host) % 4 == 0 ? kTimeout / 20 : kTimeout;
    const uint64_t request[2] = {++count, s->start};
    wt_kit_require(count < CALLS_MAX, "the scenario is too long for this test");
    made[count].previous = s->called[to];
    s->called[to] = count;
    made[count].deadline = wt_now(s->host) + timeout;
    made[count].call = wt_call(s->calls, to, wt_of(request, sizeof request), timeout);
    s->own[made[count].call] = count;
    wt_send(s->host, to, "not of a call", 13);
    wt_timer_set(s->timers, CALL, 5000000);
    for (; s->oldest < made[count].call; ++s->oldest) {
        const struct made* oldest = &made[s->own[s->oldest]];
        if (s->own[s->oldest] == 0 || oldest->ended) continue;
        wt_kit_require(wt_now(s->host) <= oldest->deadline, "a call never ends");
        break;
    }
}

void* wavetank_create(wt_host* host) {
    server* s = calloc(1, sizeof *s);
    s->host = host;
    s->start = ++count;
    s->timers = wt_timers_open(host);
    s->calls = wt_calls_open(s->timers);
    wt_calls_repeat_late(s->calls, REPEATS_ONE_IN);
    wt_timer_set(s->timers, CALL, 0);
    return s;
}

void wavetank_wake(void* me) {
    server* s = me;
    for (uint64_t timer; wt_timer_due(s->timers, &timer);) {
        if (timer == CALL) {
            call_somebody(s);
        } else {
            answer(s, s->late[timer][0], s->late[timer][1]);
            s->late[timer][0] = 0;
        }
    }
    handle_calls(s);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes message) {
    server* s = me;
    const int of_calls = wt_calls_receive(s->calls, from, message);
    wt_kit_require(of_calls == (message.size != 13), "messages and calls are mixed up");
    handle_calls(s);
}

void wavetank_destroy(void* me) {
    server* s = me;
    wt_calls_close(s->calls);
    wt_timers_close(s->timers);
    free(s);
}

void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    (void)me, (void)request, (void)command, (void)is_question;
}

/* The scenario expects that most calls succeed, and that some are served late or again. */
void wavetank_look(void* me, wt_state* state) {
    (void)me;
    state->term = replies;
    state->commit = REPEATS_ONE_IN > 0 ? repeated : overtaken;
}
