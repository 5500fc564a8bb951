// LogClock: the time that a leader gives to its entries. Applications see the differences between
// these times, so they must not contain the difference between two hosts' clocks.
//
// The first leader begins with its own clock. Each later one goes on from the time of its last
// entry, and adds only what steady clocks have measured since: that of the entry's leader, which
// every AppendEntries reports, and its own. So the time of the log never runs faster than the
// fastest of these clocks. It falls behind by the delay of one message at each change of the
// leader. A server remembers only the last leader that it has heard since it started, and its own
// last term. If its last entry is of another term, it counts none of the time since that entry.
#pragma once

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

class LogClock {
 public:
    // The server's steady clock has run for this time.
    void pass(Duration span) {
        heard_.now = saturated(heard_.now, span);
        own_.now = saturated(own_.now, span);
    }
    // Valid while this server leads.
    Instant now() const { return own_.now; }

    // The leader of `term`, which has made our last entry, had this time when it sent a message.
    // The newest message counts, not the quickest, so that drift does not add up during a term.
    void hear(Term term, Instant time) {
        leader_tells_ = true;
        if (term == heard_.term && time < reported_) return;
        heard_ = {term, time};
        reported_ = time;
    }
    // A message of that leader has no time, and ends with our last entry, which has this one. The
    // entry may be much older than the message, so its time never replaces one that was told.
    void hear_entry(Term term, Instant time) {
        if (term != heard_.term) {
            leader_tells_ = false;
        } else if (time <= reported_ || (leader_tells_ && time <= heard_.now)) {
            return;
        }
        heard_ = {term, time};
        reported_ = time;
    }
    // This server leads `term` from now on, after an entry of `last_term` with this time.
    void lead(Term term, Term last_term, Instant last_time) {
        Instant now = last_time;
        if (heard_.term == last_term && heard_.now > now) now = heard_.now;
        if (own_.term == last_term && own_.now > now) now = own_.now;
        own_ = {term, now};
    }

    friend bool operator==(const LogClock&, const LogClock&) = default;

 private:
    // The time that the leader of a term has now.
    struct OfLeader {
        Term term;  // zero: none
        Instant now;
        friend bool operator==(const OfLeader&, const OfLeader&) = default;
    };
    // Both are kept, because the entries of our own term may be replaced by older ones.
    OfLeader heard_;
    OfLeader own_;
    Instant reported_;           // the newest time that the leader of `heard_` has reported
    bool leader_tells_ = false;  // it has sent a message with its time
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
