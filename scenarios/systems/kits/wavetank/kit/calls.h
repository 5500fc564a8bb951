/* Calls between servers, for a library that expects connections.
 *
 *  - A call ends once: with its reply, or as failed. It fails after its time-out, or earlier if the
 *    callee has restarted. A failed call may have been served, or may still be.
 *  - The callee gets a request at most once, also across its restarts, unless it has called
 *    wt_calls_repeat_late.
 *  - It gets the requests of one start of a caller in their order. But a failed call ends its
 *    connection, as over TCP, so it may be missing, or be served after newer ones.
 *  - The caller gets the replies in the order in which they were given.
 *
 * A request is sent again until it is answered, so answer each one. The first call to a server
 * takes one more round trip, to learn the random number of that server's present start.
 *
 *     void wavetank_receive(void* me, uint32_t from, wt_bytes message) {
 *         wt_call_event event;
 *         if (!wt_calls_receive(calls, from, message)) handle_own_message(from, message);
 *         while (wt_calls_next(calls, &event)) handle(&event);    (the same in wavetank_wake)
 *     }
 *
 * A message is the fields of wt_kit_packet, as in buffer.h, after WT_KIT_MAGIC. */
#pragma once

#include "buffer.h"
#include "timers.h"

enum {
    WT_CALL_REQUEST = 1, /* `peer` calls. Pass `call` to wt_answer, now or later */
    WT_CALL_REPLY = 2,   /* `call` is what wt_call has returned */
    WT_CALL_FAILED = 3   /* the same, without data */
};
typedef struct wt_call_event {
    int kind;
    uint32_t peer;
    uint64_t call;
    wt_bytes data; /* valid until the next wt_calls_next */
} wt_call_event;

#define WT_KIT_MAGIC UINT64_C(0x9d6c6c61637477f1)
#define WT_KIT_BROKEN INT64_MIN

enum { WT_KIT_REQUEST = 1, WT_KIT_REPLY, WT_KIT_OTHER_START };
typedef struct wt_kit_packet {
    uint64_t kind;
    uint64_t caller, callee; /* their starts; the callee's as the caller knows it, at first 0 */
    uint64_t call;
    /* The call that comes first, or 0. Request: the caller's open call before this one. Reply: the
     * call that was answered before. */
    uint64_t after;
    /* Request: the caller's oldest open call. Reply: how many were given. Otherwise: the callee's
     * real start. */
    uint64_t number;
    wt_bytes data;
    uint64_t connection; /* of a request; 0 is not sent */
} wt_kit_packet;

/* The calls of one start of a caller to one callee, as one of the two sees them. */
typedef struct wt_kit_link {
    struct wt_kit_link* next;
    uint32_t peer;
    uint64_t start;        /* of the peer */
    uint64_t replies;      /* the number of the last reply that was given, or taken */
    uint64_t served;       /* callee: all calls up to this one were served, or have failed */
    uint64_t answered;     /* callee: the call that was answered last */
    uint64_t connection;   /* caller: the present one */
    wt_buffer last_served; /* callee: a call for each connection */
} wt_kit_link;

typedef struct wt_kit_call {
    struct wt_kit_call* next;
    wt_kit_link* link;
    uint64_t call;   /* the caller's number */
    uint64_t after;  /* of the request or, if there is one, of the reply */
    uint64_t reply;  /* its number; 0: there is none yet */
    wt_buffer data;  /* the same */
    uint64_t handle; /* callee: for wt_answer; 0: the request was not passed on yet */
    uint64_t connection;
    /* Caller. The deadline is WT_KIT_BROKEN if the callee has restarted. */
    int64_t deadline, send_at, pause;
} wt_kit_call;

typedef struct wt_calls {
    wt_host* host;
    wt_timers* timers;
    uint64_t start;
    uint64_t numbers; /* of calls and handles */
    wt_kit_link *callees, *callers;
    wt_kit_call *made, *got; /* the oldest first */
    int64_t round;           /* in a loop over wt_calls_next: when it began; otherwise 0 */
    wt_buffer message, shown;
    uint32_t repeats_one_in;
    wt_kit_call* repeats; /* requests that are shown again at their `deadline` */
} wt_calls;

/* The timers must stay open as long as the calls. */
WT_KIT wt_calls* wt_calls_open(wt_timers* timers) {
    wt_calls* calls = (wt_calls*)wt_kit_zeros(sizeof *calls);
    calls->host = timers->host;
    calls->timers = timers;
    return calls;
}

/* From now on, this server gets one request in `one_in` a second time, up to four election timeouts
 * later, as from a client or a proxy that retries. The second answer is dropped. 0 means none. */
WT_KIT void wt_calls_repeat_late(wt_calls* calls, uint32_t one_in) {
    calls->repeats_one_in = one_in;
}

static inline void wt_kit_drop_call(wt_kit_call** place) {
    wt_kit_call* call = *place;
    *place = call->next;
    wt_buffer_free(&call->data);
    free(call);
}

static inline void wt_kit_drop_links(wt_kit_link* link) {
    while (link != NULL) {
        wt_kit_link* next = link->next;
        wt_buffer_free(&link->last_served);
        free(link);
        link = next;
    }
}

WT_KIT void wt_calls_close(wt_calls* calls) {
    while (calls->made != NULL) wt_kit_drop_call(&calls->made);
    while (calls->got != NULL) wt_kit_drop_call(&calls->got);
    while (calls->repeats != NULL) wt_kit_drop_call(&calls->repeats);
    wt_kit_drop_links(calls->callees);
    wt_kit_drop_links(calls->callers);
    wt_buffer_free(&calls->message);
    wt_buffer_free(&calls->shown);
    free(calls);
}

static inline uint64_t wt_kit_own_start(wt_calls* calls) {
    if (calls->start == 0) calls->start = wt_random(calls->host) | 1;
    return calls->start;
}

/* Finds or adds a link. With start 0, it finds that of any start. */
static inline wt_kit_link* wt_kit_link_to(wt_kit_link** list, uint32_t peer, uint64_t start) {
    for (wt_kit_link* link = *list; link != NULL; link = link->next) {
        if (link->peer == peer && (start == 0 || link->start == start)) return link;
    }
    wt_kit_link* link = (wt_kit_link*)wt_kit_zeros(sizeof *link);
    link->next = *list;
    link->peer = peer;
    link->start = start;
    return *list = link;
}

/* The place of this call in the list, or the end of the list. */
static inline wt_kit_call** wt_kit_find(wt_kit_call** list, const wt_kit_link* link,
                                        uint64_t call) {
    while (*list != NULL && ((*list)->link != link || (*list)->call != call)) list = &(*list)->next;
    return list;
}

static inline wt_kit_call* wt_kit_add(wt_kit_call** list, wt_kit_link* link, uint64_t call,
                                      wt_bytes data) {
    wt_kit_call** place = wt_kit_find(list, link, call);
    if (*place != NULL) return *place;
    *place = (wt_kit_call*)wt_kit_zeros(sizeof **place);
    (*place)->link = link;
    (*place)->call = call;
    wt_put_raw(&(*place)->data, data.data, data.size);
    return *place;
}

static inline void wt_kit_send(wt_calls* calls, uint32_t to, const wt_kit_packet* packet) {
    const uint64_t fields[] = {WT_KIT_MAGIC, packet->kind,  packet->caller, packet->callee,
                               packet->call, packet->after, packet->number};
    calls->message.size = 0;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; ++i) wt_put(&calls->message, fields[i]);
    wt_put_bytes(&calls->message, packet->data);
    if (packet->connection != 0) wt_put(&calls->message, packet->connection);
    wt_send(calls->host, to, calls->message.data, calls->message.size);
}

/* ---- The caller ---- */

static inline void wt_kit_send_request(wt_calls* calls, wt_kit_call* call) {
    const wt_kit_link* link = call->link;
    const wt_bytes data = link->start == 0 ? wt_of(NULL, 0) : wt_buffer_bytes(&call->data);
    wt_kit_packet packet = {
        WT_KIT_REQUEST, wt_kit_own_start(calls), link->start, call->call, 0, call->call,
        data,           call->connection};
    for (const wt_kit_call* older = calls->made; older != call; older = older->next) {
        if (older->link != link) continue;
        if (packet.after == 0) packet.number = older->call;
        packet.after = older->call;
    }
    wt_kit_send(calls, link->peer, &packet);
    call->send_at = wt_now(calls->host) + call->pause;
    if (call->pause < calls->host->election_timeout_min) call->pause *= 2;
}

static inline void wt_kit_set_timer(wt_calls* calls) {
    const int64_t now = wt_now(calls->host);
    int64_t first = INT64_MAX;
    for (const wt_kit_call* call = calls->made; call != NULL; call = call->next) {
        if (call->deadline < first) first = call->deadline;
        if (call->reply == 0 && call->send_at < first) first = call->send_at;
    }
    for (const wt_kit_call* call = calls->repeats; call != NULL; call = call->next) {
        if (call->deadline < first) first = call->deadline;
    }
    wt_timer_set(calls->timers, WT_KIT_TIMER, first > now ? first - now : 0);
}

/* Returns the number of the call. `timeout` is in nanoseconds. */
WT_KIT uint64_t wt_call(wt_calls* calls, uint32_t to, wt_bytes request, int64_t timeout) {
    wt_kit_link* link = wt_kit_link_to(&calls->callees, to, 0);
    wt_kit_call* call = wt_kit_add(&calls->made, link, ++calls->numbers, request);
    call->deadline = wt_kit_after(wt_now(calls->host), timeout > 0 ? timeout : 1);
    call->pause = calls->host->heartbeat_interval;
    call->connection = link->connection;
    wt_kit_send_request(calls, call);
    wt_kit_set_timer(calls);
    return call->call;
}

/* An earlier start may have served the open calls. So they fail, unless none was known. */
static inline void wt_kit_on_other_start(wt_calls* calls, wt_kit_link* link, uint64_t start) {
    for (wt_kit_call* call = calls->made; call != NULL; call = call->next) {
        if (call->link != link) continue;
        if (link->start != 0) call->deadline = WT_KIT_BROKEN;
        call->send_at = 0;
    }
    link->start = start;
    link->replies = 0;
}

static inline void wt_kit_on_answer(wt_calls* calls, uint32_t from, const wt_kit_packet* packet) {
    wt_kit_link* link = wt_kit_link_to(&calls->callees, from, 0);
    if (packet->caller != calls->start || packet->callee != link->start) return;
    if (packet->kind == WT_KIT_OTHER_START) {
        wt_kit_on_other_start(calls, link, packet->number);
        return;
    }
    wt_kit_call* call = *wt_kit_find(&calls->made, link, packet->call);
    if (call == NULL || call->reply != 0) return;
    call->reply = packet->number;
    call->after = packet->after;
    call->data.size = 0;
    wt_put_raw(&call->data, packet->data.data, packet->data.size);
}

/* WT_CALL_REPLY, WT_CALL_FAILED, or 0 if the call stays open. */
static inline int wt_kit_outcome(wt_calls* calls, const wt_kit_call* call) {
    if (call->deadline == WT_KIT_BROKEN) return WT_CALL_FAILED;
    if (call->reply != 0 && call->reply < call->link->replies) return WT_CALL_FAILED;
    if (call->reply != 0 && *wt_kit_find(&calls->made, call->link, call->after) == NULL) {
        return WT_CALL_REPLY;
    }
    return call->deadline <= calls->round ? WT_CALL_FAILED : 0;
}

static inline void wt_kit_show(wt_calls* calls, wt_kit_call* call, wt_call_event* event) {
    wt_buffer_free(&calls->shown);
    calls->shown = call->data;
    call->data = wt_buffer_new();
    event->peer = call->link->peer;
    event->data = event->kind == WT_CALL_FAILED ? wt_of(NULL, 0) : wt_buffer_bytes(&calls->shown);
}

static inline int wt_kit_next_outcome(wt_calls* calls, wt_call_event* event) {
    for (wt_kit_call** place = &calls->made; *place != NULL; place = &(*place)->next) {
        wt_kit_call* call = *place;
        event->kind = wt_kit_outcome(calls, call);
        if (event->kind == 0) continue;
        event->call = call->call;
        wt_kit_show(calls, call, event);
        if (event->kind == WT_CALL_REPLY) call->link->replies = call->reply;
        if (event->kind == WT_CALL_FAILED && call->connection == call->link->connection) {
            ++call->link->connection;
        }
        wt_kit_call* later = call->next;
        while (later != NULL && later->link != call->link) later = later->next;
        /* The callee may hold that request back for this one. */
        if (event->kind == WT_CALL_FAILED && later != NULL) later->send_at = 0;
        wt_kit_drop_call(place);
        return 1;
    }
    return 0;
}

/* ---- The callee ---- */

static inline void wt_kit_send_reply(wt_calls* calls, const wt_kit_call* call) {
    const wt_kit_packet packet = {WT_KIT_REPLY,
                                  call->link->start,
                                  calls->start,
                                  call->call,
                                  call->after,
                                  call->reply,
                                  wt_buffer_bytes(&call->data),
                                  0};
    wt_kit_send(calls, call->link->peer, &packet);
}

static inline uint64_t* wt_kit_last_served(wt_kit_link* link, uint64_t connection) {
    const uint64_t none = 0;
    while (link->last_served.size / sizeof none <= connection) {
        wt_put_raw(&link->last_served, &none, sizeof none);
    }
    void* all = link->last_served.data;
    return (uint64_t*)all + connection;
}

static inline void wt_kit_on_request(wt_calls* calls, uint32_t from, wt_kit_packet packet) {
    if (packet.callee != wt_kit_own_start(calls)) {
        packet.kind = WT_KIT_OTHER_START;
        packet.number = calls->start;
        packet.data = wt_of(NULL, 0);
        wt_kit_send(calls, from, &packet);
        return;
    }
    wt_kit_link* link = wt_kit_link_to(&calls->callers, from, packet.caller);
    if (link->served < packet.number - 1) link->served = packet.number - 1;
    for (wt_kit_call** place = &calls->got; *place != NULL;) {
        if ((*place)->link == link && (*place)->call < packet.number) {
            wt_kit_drop_call(place);
        } else {
            place = &(*place)->next;
        }
    }
    if (packet.call > *wt_kit_last_served(link, packet.connection)) {
        wt_kit_call* added = wt_kit_add(&calls->got, link, packet.call, packet.data);
        added->after = packet.after;
        added->connection = packet.connection;
        return;
    }
    const wt_kit_call* call = *wt_kit_find(&calls->got, link, packet.call);
    if (call != NULL && call->reply != 0) wt_kit_send_reply(calls, call);
}

/* Short delays are as likely as long ones. */
static inline void wt_kit_plan_repeat(wt_calls* calls, const wt_kit_call* call) {
    wt_host* host = calls->host;
    if (calls->repeats_one_in == 0 || wt_random(host) % calls->repeats_one_in != 0) return;
    const uint64_t longest = (uint64_t)host->election_timeout_max * 4 >> wt_random(host) % 8;
    wt_kit_add(&calls->repeats, call->link, call->call, wt_buffer_bytes(&call->data))->deadline =
        calls->round + 1 + (int64_t)(wt_random(host) % (longest + 1));
}

static inline int wt_kit_next_repeat(wt_calls* calls, wt_call_event* event) {
    wt_kit_call** place = &calls->repeats;
    while (*place != NULL && (*place)->deadline > calls->round) place = &(*place)->next;
    if (*place == NULL) return 0;
    event->kind = WT_CALL_REQUEST;
    event->call = ++calls->numbers;
    wt_kit_show(calls, *place, event);
    wt_kit_drop_call(place);
    return 1;
}

static inline int wt_kit_next_request(wt_calls* calls, wt_call_event* event) {
    for (wt_kit_call* call = calls->got; call != NULL; call = call->next) {
        uint64_t* last = wt_kit_last_served(call->link, call->connection);
        if (call->call <= *last || call->after > call->link->served) continue;
        *last = call->call;
        event->kind = WT_CALL_REQUEST;
        event->call = ++calls->numbers;
        if (call->call > call->link->served) { /* otherwise it has failed, and needs no answer */
            call->link->served = call->call;
            call->handle = event->call;
        }
        wt_kit_plan_repeat(calls, call);
        wt_kit_show(calls, call, event);
        return 1;
    }
    return 0;
}

/* Answers a WT_CALL_REQUEST. Only the first answer counts. */
WT_KIT void wt_answer(wt_calls* calls, uint64_t request, wt_bytes reply) {
    wt_kit_call* call = calls->got;
    while (call != NULL && call->handle != request) call = call->next;
    if (request == 0 || call == NULL || call->reply != 0) return;
    call->reply = ++call->link->replies;
    call->after = call->link->answered;
    call->link->answered = call->call;
    wt_put_raw(&call->data, reply.data, reply.size);
    wt_kit_send_reply(calls, call);
}

/* ---- Events ---- */

/* Returns 0 if the message is not of a call, but one that you have sent with wt_send. */
WT_KIT int wt_calls_receive(wt_calls* calls, uint32_t from, wt_bytes message) {
    if (message.size < 8 || wt_take(&message) != WT_KIT_MAGIC) return 0;
    wt_kit_packet packet;
    packet.kind = wt_take(&message);
    packet.caller = wt_take(&message);
    packet.callee = wt_take(&message);
    packet.call = wt_take(&message);
    packet.after = wt_take(&message);
    packet.number = wt_take(&message);
    packet.data = wt_take_bytes(&message);
    packet.connection = message.size == 0 ? 0 : wt_take(&message);
    if (packet.kind == WT_KIT_REQUEST) {
        wt_kit_on_request(calls, from, packet);
    } else {
        wt_kit_on_answer(calls, from, &packet);
    }
    return 1;
}

/* For wavetank_describe. If the message is of a call, leaves your own bytes in it, and returns
 * WT_CALL_REQUEST or WT_CALL_REPLY; WT_CALL_FAILED if it only sets up a connection. Otherwise 0. */
WT_KIT int wt_calls_unwrap(wt_bytes* message) {
    wt_bytes rest = *message;
    uint64_t fields[6];
    if (rest.size < 8 || wt_take(&rest) != WT_KIT_MAGIC) return 0;
    for (size_t i = 0; i < sizeof fields / sizeof *fields; ++i) fields[i] = wt_take(&rest);
    *message = wt_take_bytes(&rest);
    if (fields[0] == WT_KIT_REPLY) return WT_CALL_REPLY;
    return fields[0] == WT_KIT_REQUEST && fields[2] != 0 ? WT_CALL_REQUEST : WT_CALL_FAILED;
}

/* Takes the next event, or returns 0. Call it until then, after wt_calls_receive and in
 * wavetank_wake. */
WT_KIT int wt_calls_next(wt_calls* calls, wt_call_event* event) {
    if (calls->callees == NULL && calls->callers == NULL) return 0;
    if (calls->round == 0) calls->round = wt_now(calls->host);
    if (wt_kit_next_outcome(calls, event) || wt_kit_next_request(calls, event)) return 1;
    if (wt_kit_next_repeat(calls, event)) return 1;
    for (wt_kit_call* call = calls->made; call != NULL; call = call->next) {
        if (call->reply == 0 && call->send_at <= calls->round) wt_kit_send_request(calls, call);
    }
    calls->round = 0;
    wt_kit_set_timer(calls);
    return 0;
}
