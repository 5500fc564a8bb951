// Compares the time of the log, which applications see, with true time (core/raft/log_clock.h).
//
// - Between two entries, no more time passes than in truth. The offsets and jumps of clocks never
//   count; what fast clocks have gained meanwhile may.
// - No less time passes either, except what slow clocks have lost. A new leader counts from the
//   last message in which the leader of its last entry told the time. Without one it may count
//   nothing.
// - An application that depends on the time sees all of it while its leader rests, and
//   its timers fire.
//
// Evidence: the true time and the reading of the clock at each step, new entries, heartbeats, and
// the time that the state machine gets.
#pragma once

#include <optional>
#include <vector>

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LogTimeOracle {
 public:
    // Both outlive the oracle.
    LogTimeOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), servers_(shadow) {}

    // The server's steady clock has run for `ran` since its last step, in the true time `passed`.
    void on_clock(Duration ran, Duration passed) {
        if (ran > passed) gained_ = saturated(gained_, ran - passed);
        if (ran < passed) lost_ = saturated(lost_, passed - ran);
    }
    // Requires that the shadow has the log after the step.
    void on_step(const ServerShadow& server, const Observation& now);
    void on_heartbeat(const ServerShadow& leader, const AppendEntries& heartbeat);
    // The first server has applied this entry.
    WAVETANK_OUTLINE void on_apply(const ServerShadow& server, const AppliedEntry& application);
    // False for observations that no core has made, whose entries and messages have no times.
    void expect_times(bool expected) { has_times_ = expected; }

 private:
    // The log had this time, at this true time, when all clocks had gained and lost so much.
    struct Moment {
        Instant time;
        Instant at = Instant::never();  // never: unknown
        Instant gained;
        Instant lost;
        bool known() const { return at != Instant::never(); }
    };
    struct Made {
        Moment moment;
        Instant rested_until;  // true time at which its leader last had nothing to do after it
    };
    struct Heard {
        Term term;
        Moment moment;
    };
    struct Seen {
        EntryId entry;
        Instant time;  // by the state machine
        Instant due;   // its next timer
    };

    Moment now_with(Instant time) const { return {time, shadow_.now, gained_, lost_}; }
    Made& made(EntryId id);
    void hear(const ServerShadow& server, const Observation& now, const AppendEntries& message);
    WAVETANK_OUTLINE void take_new_entries(const ServerShadow& leader, const Observation& now);
    // `time` is what `leader` says now about the time after the entry `before`.
    void judge(const ServerShadow& leader, Term term, EntryId before, Instant time);

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Heard> servers_;
    std::vector<Made> made_;  // by EntryId
    Instant gained_;          // sums over all servers
    Instant lost_;
    std::optional<Seen> seen_;
    bool has_times_ = true;
};

}  // namespace wavetank
