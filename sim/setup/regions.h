// Where servers and clients stand. Half of the round trip between two regions is added to every
// message between them, whatever the quality of its link is.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

struct Region {
    std::string name;
    std::vector<ServerId> servers;
    std::vector<uint32_t> clients;  // numbered from 1; the readers follow the other clients
};

struct RegionRoundTrip {
    std::size_t one = 0;  // places in Regions::all
    std::size_t other = 0;
    Duration time;
};

struct Regions {
    std::vector<Region> all;  // empty: all stand in one place
    std::vector<RegionRoundTrip> round_trips;

    // Places in `all`; zero if it is empty. Servers and clients that no region names are dealt out
    // in turn: to the regions that name some of their kind, or else to all regions.
    std::size_t of_server(ServerId server) const;
    std::size_t of_client(uint32_t client) const;
    // The additional time of a message between these two regions.
    Duration one_way(std::size_t from, std::size_t to) const;
    // The longest such time.
    Duration farthest() const;
};

}  // namespace wavetank
