/* Any number of timers on the host's one alarm. Do not call wt_wake_at beside them.
 *
 *     void wavetank_wake(void* me) {
 *         uint64_t name;
 *         while (wt_timer_due(timers, &name)) handle(name);
 *     }
 */
#pragma once

#include "base.h"

/* The timer of calls.h. All other numbers are yours. */
#define WT_KIT_TIMER UINT64_MAX

typedef struct wt_kit_timer {
    uint64_t name;
    uint64_t serial;
    int64_t when;
} wt_kit_timer;

typedef struct wt_timers {
    wt_host* host;
    wt_kit_timer* all; /* in the order in which they were set */
    size_t count, room;
    uint64_t serial; /* of the timer that was set last */
    uint64_t round;  /* in a loop over wt_timer_due: the first serial that must wait; otherwise 0 */
} wt_timers;

WT_KIT wt_timers* wt_timers_open(wt_host* host) {
    wt_timers* timers = (wt_timers*)wt_kit_zeros(sizeof *timers);
    timers->host = host;
    return timers;
}
WT_KIT void wt_timers_close(wt_timers* timers) {
    free(timers->all);
    free(timers);
}

static inline int64_t wt_kit_after(int64_t now, int64_t delay) {
    return delay > INT64_MAX - now ? INT64_MAX : now + delay;
}

static inline void wt_kit_set_alarm(const wt_timers* timers) {
    int64_t first = INT64_MAX;
    for (size_t i = 0; i < timers->count; ++i) {
        if (timers->all[i].when < first) first = timers->all[i].when;
    }
    wt_wake_at(timers->host, first);
}

static inline void wt_kit_drop_timer(wt_timers* timers, uint64_t name) {
    size_t kept = 0;
    for (size_t i = 0; i < timers->count; ++i) {
        if (timers->all[i].name != name) timers->all[kept++] = timers->all[i];
    }
    timers->count = kept;
}

/* The timer with this name is due once, after `delay` nanoseconds. If it is running, it begins
 * anew. */
WT_KIT void wt_timer_set(wt_timers* timers, uint64_t name, int64_t delay) {
    const wt_kit_timer timer = {name, ++timers->serial, wt_kit_after(wt_now(timers->host), delay)};
    wt_kit_drop_timer(timers, name);
    if (timers->count == timers->room) {
        timers->room = timers->room * 2 + 4;
        timers->all = (wt_kit_timer*)wt_kit_resize(timers->all, timers->room * sizeof timer);
    }
    timers->all[timers->count++] = timer;
    wt_kit_set_alarm(timers);
}

/* It need not be running. */
WT_KIT void wt_timer_cancel(wt_timers* timers, uint64_t name) {
    wt_kit_drop_timer(timers, name);
    wt_kit_set_alarm(timers);
}

/* Takes the timer that has been due longest, or returns 0. Call it until then. A timer that is set
 * meanwhile waits for the next wavetank_wake, so that slow handlers cannot keep messages out. */
WT_KIT int wt_timer_due(wt_timers* timers, uint64_t* name) {
    const int64_t now = wt_now(timers->host);
    const wt_kit_timer* first = NULL;
    int calls_are_due = 0;
    if (timers->round == 0) timers->round = timers->serial + 1;
    for (size_t i = 0; i < timers->count; ++i) {
        const wt_kit_timer* each = &timers->all[i];
        if (each->when > now || each->serial >= timers->round) continue;
        calls_are_due |= each->name == WT_KIT_TIMER;
        if (each->name == WT_KIT_TIMER) continue;
        if (first == NULL || each->when < first->when) first = each;
    }
    if (first != NULL) {
        *name = first->name;
        wt_timer_cancel(timers, *name);
        return 1;
    }
    timers->round = 0;
    if (calls_are_due) wt_kit_drop_timer(timers, WT_KIT_TIMER); /* wt_calls_next sets it again */
    wt_kit_set_alarm(timers);
    return 0;
}

/* A random time from the host's election_timeout_min to its election_timeout_max. */
WT_KIT int64_t wt_election_timeout(wt_host* host) {
    const int64_t spread = host->election_timeout_max - host->election_timeout_min + 1;
    return host->election_timeout_min + (int64_t)(wt_random(host) % (uint64_t)spread);
}
