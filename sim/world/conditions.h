// The standing conditions of the simulated world: the quality of links, disks and clocks. The
// nemesis adds its faults to them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/fields.h"
#include "core/base/ids.h"
#include "core/raft/durable.h"
#include "sim/disk/disk_quality.h"
#include "sim/network/link_quality.h"

namespace wavetank {

// A node's own clock: local = offset + true time * (1 + drift).
struct ClockQuality {
    Duration offset;
    int64_t drift_ppm = 0;  // parts per million, above -1,000,000
    // The error bound that the server is told. Without it there are no leases. The clock must stay
    // within this bound, because leases depend on it.
    std::optional<Duration> error_bound;
    friend bool operator==(const ClockQuality&, const ClockQuality&) = default;
};

// A server that starts with a log, as in figures 7 and 8 of the paper. Each number is the term of
// one entry. Entries with the same index and term are equal on all servers.
struct InitialState {
    ServerId server;
    HardState hard_state;
    std::vector<Term> log;
};

}  // namespace wavetank
