// The rule that a cluster returns to its throughput after an overload. A busy link excuses a long
// wait (slow_work.h), but not that the link stays busy with work that answers no client.
#pragma once

#include "sim/observe/findings.h"
#include "sim/record/history.h"

namespace wavetank {

struct ThroughputRun {
    uint64_t rate = 0;  // of the clients, or zero
    Duration period;
    Instant first_fault = Instant::never();
    Instant end;
    bool is_calm = true;  // no fault is active at the end
    bool is_owed = true;  // the scenario asks for liveness
};

// Compares the answers in the period after the first one with those in the period before the end.
void judge_throughput(const History& history, const ThroughputRun& run, Findings& findings);

}  // namespace wavetank
