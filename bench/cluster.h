// The simulated cluster that is measured. It has no faults, storage in memory, messages as plain
// structs, default latencies (0.2 to 0.5 ms on a link, 0.1 to 0.3 ms on a disk), and one entry per
// message. Under load, eight clients put small values one after the other without a pause. When
// idle, there are only heartbeats every 50 ms.
#pragma once

#include "sim/setup/setup.h"

namespace wavetank::bench {

struct BenchCluster {
    uint32_t servers = 5;
    bool load = true;
    bool oracles = false;
    Duration virtual_time = seconds(1);
};
Setup setup_of(const BenchCluster& cluster);

}  // namespace wavetank::bench
