// Keys in RunRecord::unmet that the reports treat in their own way.
#pragma once

namespace wavetank {

// The run has served no client under its random faults.
inline constexpr const char* kKeyOfUnserved = "unserved";
// The same, but it has gone on electing leaders, so it has tested something.
inline constexpr const char* kKeyOfUnservedWithElections = "unserved with elections";

}  // namespace wavetank
