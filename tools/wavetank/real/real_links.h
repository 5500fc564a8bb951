// Makes the links between real servers what the faults of a run have made of the simulated ones.
// The relay drops what a cut link loses, holds what a clogged one holds, and delays the rest.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/network/network.h"
#include "tools/wavetank/cluster/local_cluster.h"

namespace wavetank {

class RealLinks {
 public:
    // `cluster` must outlive this object, and its relay must run.
    explicit RealLinks(const LocalCluster& cluster) : cluster_(cluster) {}

    // Tells the relay what has changed since the last call.
    std::optional<Error> mirror(const Network& network);

 private:
    const LocalCluster& cluster_;
    std::optional<uint64_t> version_;  // of the network
    Cuts cuts_;
    Delays delays_;
};

}  // namespace wavetank
