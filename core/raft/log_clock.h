// LogClock: the time that a leader gives to its entries. Applications see the differences between
// these times, so they must not contain the difference between two hosts' clocks.
//
// The first leader begins with its own clock. Each later one goes on from the time of its last
// entry, and adds only what steady clocks have measured since: that of the entry's leader, which
// every AppendEntries reports, and its own. So the time of the log never runs faster than the
// fastest of these clocks. It falls behind by the delay of one message at each change of the
// leader. A server that has not heard the leader of its last entry since it started knows nothing
// of the time since that entry, and counts none of it.
#pragma once

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

class LogClock {
 public:
    // The server's steady clock has run for this time.
    void pass(Duration span) { now_ = saturated(now_, span); }
    // Valid while this server leads.
    Instant now() const { return now_; }

    // The leader of `term`, which has made our last entry, had this time when it sent a message.
    // The newest message counts, not the quickest, so that drift does not add up during a term.
    void hear(Term term, Instant time) {
        if (term == term_ && time < heard_) return;
        term_ = term;
        heard_ = now_ = time;
    }
    // This server leads `term` from now on, after an entry of `last_term` with this time.
    void lead(Term term, Term last_term, Instant last_time) {
        if (term_ != last_term || now_ < last_time) now_ = last_time;
        term_ = term;
        heard_ = now_;
    }

    friend bool operator==(const LogClock&, const LogClock&) = default;

 private:
    Term term_;      // whose leader `now_` follows; zero: none
    Instant heard_;  // the newest time that it has reported
    Instant now_;
};

// `clock` as it would read if it were ahead by `ahead`. Its error bound grows by as much, so the
// reading stays true.
inline ClockReading shifted(ClockReading clock, Duration ahead) {
    const Instant time = saturated(clock.local, ahead);
    if (!clock.bounded()) return {time};
    return {time, saturated(Instant{} + clock.error, magnitude(ahead)) - Instant{}};
}
// The reading from which `shifted` has made `clock`.
inline ClockReading unshifted(ClockReading clock, Duration ahead) {
    const Instant time = clock.local - ahead;
    return clock.bounded() ? ClockReading(time, clock.error - magnitude(ahead)) : time;
}

}  // namespace wavetank
