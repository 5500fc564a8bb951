#include "sim/hosting/sealed/guest/timers.h"

#include <sys/time.h>

#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/signals.h"

namespace wavetank::sealed {
namespace {

constexpr int64_t kNanosPerMicro = 1000;

struct Timer {
    bool exists;
    bool is_of_wall_clock;
    SentSignal signal;  // its number is zero for SIGEV_NONE; `overruns` is of the last expiry
    int thread;         // that gets the signal; zero: the process
    bool is_armed;
    WaitLimit due;   // while it is armed; on the wall clock only if it was set to a date
    int64_t period;  // zero: it expires once

    itimerspec setting() const {
        const int64_t left = greatest(due.on_steady_clock() - channel().now, kNanosPerMicro);
        return {timespec_of_nanos(period), timespec_of_nanos(is_armed ? left : 0)};
    }
    long set(const itimerspec& wanted, bool is_absolute) {
        if (!is_valid(&wanted.it_value) || !is_valid(&wanted.it_interval)) return -EINVAL;
        const int64_t first = nanos_of(wanted.it_value);
        is_armed = first != 0;
        due = {is_absolute ? first : channel().now + first, is_absolute && is_of_wall_clock};
        period = is_armed ? nanos_of(wanted.it_interval) : 0;
        return 0;
    }
};

// The first is that of setitimer. The place of another one is its id.
constexpr int kTimersMax = 64;
struct Timers {
    Timer all[kTimersMax];
    int end;  // none exists from here on
};
Timers timers;
Timers timers_of_parent;  // during a child of vfork

void remove_all_timers() {
    timers.all[0] = {true, false, {SIGALRM, SI_KERNEL}};
    timers.end = 1;
}

long change_alarm(const itimerval* wanted, itimerval* before) {
    const auto exact = [](timeval span) {
        return timespec{span.tv_sec, least(span.tv_usec, kNanosPerSecond) * kNanosPerMicro};
    };
    const auto rough = [](timespec span) {
        return timeval{span.tv_sec, span.tv_nsec / kNanosPerMicro};
    };
    const itimerspec old = timers.all[0].setting();
    if (wanted != nullptr &&
        timers.all[0].set({exact(wanted->it_interval), exact(wanted->it_value)}, false) != 0)
        return -EINVAL;
    if (before != nullptr) *before = {rough(old.it_interval), rough(old.it_value)};
    return 0;
}

long create_timer(int clock_id, const sigevent* event, int& id) {
    constexpr int kSignalsMax = 64;
    if (clock_id > CLOCK_TAI) return -EINVAL;
    int place = 1;
    while (place < timers.end && timers.all[place].exists) ++place;
    if (place == kTimersMax) not_simulated("has more than 63 timers, which is not simulated");
    Timer timer{true,
                clock_id == CLOCK_REALTIME || clock_id == CLOCK_TAI,
                {SIGALRM, SI_TIMER, place, place}};
    if (event != nullptr) {
        const bool is_silent = event->sigev_notify == SIGEV_NONE;
        timer.signal.number = is_silent ? 0 : event->sigev_signo;
        timer.signal.value = as_word(event->sigev_value.sival_ptr);
        if (!is_silent && (event->sigev_signo < 1 || event->sigev_signo > kSignalsMax))
            return -EINVAL;
        if (event->sigev_notify == SIGEV_THREAD_ID) {
            timer.thread = event->_sigev_un._tid;
            if (thread_with_id(timer.thread) == nullptr) return -EINVAL;
        }
    }
    timers.all[id = place] = timer;
    timers.end = greatest(timers.end, place + 1);
    return 0;
}

long use_timer(const TrappedCall& call) {
    const int id = call.integer(0);
    if (id < 1 || id >= timers.end || !timers.all[id].exists) return -EINVAL;
    Timer& timer = timers.all[id];
    if (call.number == SYS_timer_getoverrun) return timer.signal.overruns;
    const itimerspec old = timer.setting();
    if (call.number == SYS_timer_delete) timer = {};
    if (call.number == SYS_timer_gettime) *call.pointer<itimerspec>(1) = old;
    if (call.number != SYS_timer_settime) return 0;
    const long result =
        timer.set(*call.pointer<itimerspec>(2), (call.integer(1) & TIMER_ABSTIME) != 0);
    if (auto* before = call.pointer<itimerspec>(3)) *before = old;
    return result;
}

void expire(Timer& timer) {
    const int64_t late = channel().now - timer.due.on_steady_clock();
    const int64_t missed = timer.period == 0 ? 0 : late / timer.period;
    timer.is_armed = timer.period != 0;
    timer.due.nanos += (missed + 1) * timer.period;
    Thread* const thread = timer.thread == 0 ? nullptr : thread_with_id(timer.thread);
    if (timer.thread != 0 && thread == nullptr) return;
    timer.signal.overruns = static_cast<int>(least<int64_t>(missed, INT32_MAX / 2));
    timer.signal.overruns = static_cast<int>(greatest(send_signal(thread, timer.signal), 0L));
}

}  // namespace

void start_timers() {
    const KeptOverExec& kept = channel().start.kept;
    remove_all_timers();
    timers.all[0].set({timespec_of_nanos(kept.alarm_period), timespec_of_nanos(kept.alarm_at)},
                      true);
}

void keep_alarm(KeptOverExec& kept) {
    kept.alarm_at = timers.all[0].is_armed ? timers.all[0].due.nanos : 0;
    kept.alarm_period = timers.all[0].period;
}

void start_timers_of_child(bool is_of_vfork) {
    if (is_of_vfork) timers_of_parent = timers;
    remove_all_timers();
}

void restore_timers_of_parent() {
    timers = timers_of_parent;
}

int64_t check_timers() {
    int64_t next = kNever;
    for (Timer* timer = timers.all; timer < timers.all + timers.end; ++timer) {
        if (timer->is_armed && timer->due.on_steady_clock() <= channel().now) expire(*timer);
        if (timer->is_armed) next = least(next, timer->due.on_steady_clock());
    }
    return next;
}

bool on_timer_call(const TrappedCall& call, long& result) {
    const int which = call.integer(0);
    switch (call.number) {
        case SYS_alarm: {
            const itimerval wanted{{}, {static_cast<uint32_t>(which), 0}};
            itimerval before{};
            change_alarm(&wanted, &before);
            result = before.it_value.tv_sec + (before.it_value.tv_usec > 0 ? 1 : 0);
            return true;
        }
        case SYS_setitimer:
        case SYS_getitimer: {
            if (which == ITIMER_VIRTUAL || which == ITIMER_PROF) return false;
            const bool sets = call.number == SYS_setitimer;
            result = which != ITIMER_REAL
                         ? -EINVAL
                         : change_alarm(sets ? call.pointer<itimerval>(1) : nullptr,
                                        call.pointer<itimerval>(sets ? 2 : 1));
            return true;
        }
        case SYS_timer_create:
            if (which < 0 || which == CLOCK_PROCESS_CPUTIME_ID || which == CLOCK_THREAD_CPUTIME_ID)
                return false;
            result = create_timer(which, call.pointer<sigevent>(1), *call.pointer<int>(2));
            return true;
        case SYS_timer_settime:
        case SYS_timer_gettime:
        case SYS_timer_getoverrun:
        case SYS_timer_delete:
            result = use_timer(call);
            return true;
        default:
            return false;
    }
}

}  // namespace wavetank::sealed
