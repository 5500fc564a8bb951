// Makes the links between real servers what the faults of a run have made of the simulated ones.
// The relay drops what a cut link loses, holds what a clogged one holds, and delays the rest.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "sim/network/network.h"
#include "tools/cluster/local_cluster.h"
#include "tools/real/server_numbers.h"

namespace wavetank {

class RealLinks {
 public:
    struct Ways {
        // Instead of the relay: cuts exactly these links. Then there are no delays.
        std::function<std::optional<Error>(const Cuts&)> cut_exactly = nullptr;
        // Every third partition resets the connections, instead of losing their bytes.
        bool resets = false;
    };
    // Both references must outlive this object. Without `cut_exactly` the relay must run.
    RealLinks(const LocalCluster& cluster, const ServerNumbers& numbers, Ways ways)
        : cluster_(cluster), numbers_(numbers), ways_(std::move(ways)) {}

    // Passes on what has changed since the last call.
    std::optional<Error> mirror(const Network& network);
    // How often links were cut or clogged that had worked.
    uint64_t cuts_begun() const { return cuts_begun_; }

 private:
    Cut way_to_cut(const Link& link) const;

    const LocalCluster& cluster_;
    const ServerNumbers& numbers_;
    const Ways ways_;
    std::optional<uint64_t> version_;  // of the network
    Cuts cuts_;
    Delays delays_;
    uint64_t cuts_begun_ = 0;
};

}  // namespace wavetank
