// The rule that a cluster returns to its throughput after an overload. A busy link excuses a long
// wait (slow_work.h), but not that the link stays busy with work that answers no client.
#pragma once

#include "sim/observe/findings.h"
#include "sim/record/history.h"

namespace wavetank {

// Compares the answers in the `period` after the first one with those in the `period` before `end`.
// `rate`: of the clients, or zero. `is_calm`: no fault is active at the end.
void judge_throughput(const History& history, uint64_t rate, Duration period, Instant end,
                      bool is_calm, Findings& findings);

}  // namespace wavetank
