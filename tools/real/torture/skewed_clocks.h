// Servers whose system clocks are wrong, by libfaketime, and the check that the time of the
// replicated state does not follow these clocks.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "core/application/machine.h"
#include "tools/cluster/local_cluster.h"

namespace wavetank {

// From now on, each start of a server has another clock, up to a day ahead or behind. An error if
// the library is not installed.
std::optional<Error> skew_clocks(LocalCluster& cluster, uint64_t seed);

// The time that applications see, and the true time shortly before and after it was read.
struct TimeSample {
    Instant of_state;
    std::chrono::steady_clock::time_point before;
    std::chrono::steady_clock::time_point after;
};
Result<TimeSample> sample_time(const LocalCluster& cluster, MakeMachine machine);

// How much of the true time between two samples the state has seen. An error if it has seen more.
Result<std::string> compare_times(const TimeSample& first, const TimeSample& last);

}  // namespace wavetank
