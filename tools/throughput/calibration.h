// Finds the times with which the simulator models this machine. They are adjusted until the
// simulator has the throughput of real servers under six loads, each of which depends mostly on
// one.
#pragma once

#include <ostream>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "tools/throughput/system.h"

namespace wavetank {
class Engine;  // tools/runner/engine.h
}

namespace wavetank::bench {

// A median, and the time that 84 % of all are below.
struct UsualTime {
    Duration median;
    Duration p84;
};

struct CalibrationSetup {
    const Engine& engine;
    SystemUnderLoad& system;  // servers on this machine, without a delay
    std::string directory;    // on their disk; must exist
    Duration duration;        // of each load
    std::ostream& progress;
};
// Returns PATH=VALUE for each setting of a scenario, as --set takes them. Warns on `progress` if
// other programs have disturbed it.
Result<std::vector<std::string>> calibrate(const CalibrationSetup& setup);

// Through a relay, as between the servers of DelayedLinks. The result is without the delay itself.
Result<UsualTime> measure_round_trip(Duration delay);

}  // namespace wavetank::bench
