// The scenario of `torture`: clients and a nemesis for a given time, and perhaps two disasters. It
// runs like any scenario on real servers (tools/real).
#pragma once

#include <cstdint>

#include "core/application/machine.h"
#include "core/base/result.h"
#include "core/config/deployment.h"
#include "sim/setup/setup.h"
#include "tools/real/server_numbers.h"

namespace wavetank {

struct TorturePlan {
    Duration span = seconds(60);
    uint32_t lanes = 16;
    uint64_t seed = 1;
    // A backup is restored after a third of the time, and one server is recovered after two thirds.
    // Only for the key-value store.
    bool disasters = false;
    // Links can only be cut in both directions, and not be clogged.
    bool has_plain_links = false;
};

// For this cluster, whose leader has this status.
Result<Setup> torture_scenario(const TorturePlan& plan, MakeMachine machine,
                               const Deployment& cluster, const ServerNumbers& numbers,
                               const ServerStatus& leader);

}  // namespace wavetank
