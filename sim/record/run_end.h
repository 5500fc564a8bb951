// How a run has ended if it did not come to its own end.
#pragma once

#include <cstdint>
#include <string>

#include "sim/record/run_record.h"

namespace wavetank {

enum class RunEnd : uint8_t {
    Normal,
    Crash,  // of the process; these two are failures
    Hang,
    Timeout,  // these three are limits of the tool or the machine, so the verdict is unknown
    Memory,
    Stopped,  // from outside, or it could not start
};
// The end that this finding reports; Normal for all other findings.
RunEnd end_of(const Finding& finding);
// Requires one of the limits.
Finding limit_finding(RunEnd limit, std::string message);

// True if the process died or hung. Then there is no digest, and a replay would die or hang, too.
bool died(const RunRecord& record);
// The finding that says so; null if there is none.
const Finding* death_in(const RunRecord& record);

// The finding of a run that a limit of the tool or of the machine has ended; null if there is none.
const Finding* limit_in(const RunRecord& record);
// False if the run did not come to its end in one of these ways.
bool has_digest(const RunRecord& record);

}  // namespace wavetank
