// Checks, and reasons for a missing one (Check::missing_because), that several layers name.
#pragma once

#include <string_view>

namespace wavetank {

// The user's choice. It is shown even if other runs of a job have made the check.
constexpr std::string_view kConformanceIsOff = "conformance is turned off";
// Why a wait was allowed to exceed its limit.
constexpr const char* kSlownessExplainsIt =
    "lost messages, or slow links or disks, can explain a long wait";
constexpr const char* kNoLeaderIsPossible =
    "a disk had failed, or no working server could get the votes of the voters that it knew of";
constexpr const char* kLittleTimeToSpare =
    "a round trip with its writes may take an eighth of the election timeout";

// Whoever judges these limits removes this check from the record.
inline constexpr const char* kCheckOfLimits = "limits over many seeds";

// It is shown if most runs lack it, because they have tested little.
inline constexpr const char* kCheckOfService = "the service to clients during the faults";

inline constexpr const char* kCheckOfWaits = "how long clients wait";

inline constexpr const char* kCheckOfHistory =
    "the order of operations that clients see (linearizability)";

}  // namespace wavetank
