// SystemUnderLoad: a cluster that can be started, loaded and observed. This is the interface
// between the benchmark and the measured systems. There are Wavetank servers on this machine, a
// cluster that runs elsewhere, and other products. The benchmark treats all of them in the same
// way.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/base/time.h"
#include "tools/throughput/load/measurement.h"

namespace wavetank::bench {

// Counted since the start of the cluster. A value is missing if the system does not report it.
struct Usage {
    std::optional<uint64_t> syncs;
    std::optional<uint64_t> commits;
    std::optional<Duration> server_cpu;
    std::optional<uint64_t> memory_peak_bytes;
    bool elsewhere = false;  // the servers do not use the processors of this machine
};

class SystemUnderLoad {
 public:
    virtual ~SystemUnderLoad() = default;

    // A short name for the tables, for example "etcd".
    virtual std::string name() const = 0;
    // The version and any unusual settings, for the conditions.
    virtual std::string description() const = 0;

    // Starts this number of servers with empty disks, and waits until they have a leader that
    // answers. Returns an error, or nothing on success. Requires that the system is stopped.
    virtual std::optional<Error> start(uint32_t servers) = 0;
    // Sends messages to the leader. Requires that the system was started. `edge` is called
    // twice, at the start and at the end of the measured time. Returns an error if the load ended
    // early. Failed messages are not an error.
    virtual Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) = 0;
    // Also called by other threads while drive() runs.
    virtual Usage usage() = 0;
    // Ends all servers and removes their data. Does nothing if the system is stopped.
    virtual void stop() = 0;
};

}  // namespace wavetank::bench
