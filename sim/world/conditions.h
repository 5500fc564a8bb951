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
#include "sim/kernel/ratio.h"
#include "sim/network/link_quality.h"

namespace wavetank {

// The time that a node needs for its inputs. It works in turns, as a real server does: a turn takes
// all inputs that wait, and their output leaves together at its end.
struct ProcessorQuality {
    Latency turn{.kind = LatencyKind::Constant};
    Duration input = {};
    uint64_t bytes_per_second = 0;  // of the payloads in its inputs; 0: unlimited
    // Above zero: a turn also takes the inputs that arrive while it lasts, until it has this many
    // bytes. Zero: it takes all that wait when it begins.
    uint64_t turn_bytes_max = 0;
    Duration sync = {};  // in addition, for the input which says that a write is durable
    uint64_t reply_bytes_per_second = 0;  // 0: unlimited
    uint32_t shared_cores = 0;            // of all nodes together; zero: each has its own
    friend bool operator==(const ProcessorQuality&, const ProcessorQuality&) = default;
};
WAVETANK_FIELDS(ProcessorQuality, turn, input, bytes_per_second, turn_bytes_max, sync,
                reply_bytes_per_second, shared_cores);

// The goroutines of a library wait at some places of its code, while their server goes on.
struct HoldUps {
    Ratio places = Ratio::of(1, 4);
    Duration longest = milliseconds(100);
    uint32_t places_max = 0;  // zero: no limit
    bool after_unlocks = false;
    bool after_first_write = false;  // the world's copy loses this when a write is answered
    friend bool operator==(const HoldUps&, const HoldUps&) = default;
};
WAVETANK_FIELDS(HoldUps, places, longest, places_max, after_unlocks, after_first_write);

// The usual size of each buffer of a simulated socket.
inline constexpr uint32_t kSocketBufferBytes = 1 << 20;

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
