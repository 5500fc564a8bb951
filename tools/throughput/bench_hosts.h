// The hardware of hosts that ssh reaches, for the conditions of a benchmark.
#pragma once

#include "tools/cluster/host_group.h"
#include "tools/throughput/sitting.h"

namespace wavetank::bench {

// A verb of `bench` that users do not type: it writes the hardware of a host to --results.
inline constexpr const char* kHardwareVerb = "hardware";

Result<Conditions> hardware_of(const HostGroup& hosts);

}  // namespace wavetank::bench
