// There are few regions, so they are searched.
#include "sim/setup/regions.h"

#include <algorithm>

namespace wavetank {
namespace {

// `number`: that of `wanted`, from 1.
template <class Member>
std::size_t region_with(const std::vector<Region>& regions, std::vector<Member> Region::*members,
                        Member wanted, uint32_t number) {
    std::vector<std::size_t> naming;
    for (std::size_t i = 0; i < regions.size(); ++i) {
        const std::vector<Member>& named = regions[i].*members;
        if (std::find(named.begin(), named.end(), wanted) != named.end()) return i;
        if (!named.empty()) naming.push_back(i);
    }
    if (!naming.empty()) return naming[(number - 1) % naming.size()];
    return regions.empty() ? 0 : (number - 1) % regions.size();
}

}  // namespace

std::size_t Regions::of_server(ServerId server) const {
    return region_with(all, &Region::servers, server, server.value());
}

std::size_t Regions::of_client(uint32_t client) const {
    return region_with(all, &Region::clients, client, client);
}

Duration Regions::one_way(std::size_t from, std::size_t to) const {
    for (const RegionRoundTrip& trip : round_trips) {
        if (std::minmax(trip.one, trip.other) == std::minmax(from, to)) return trip.time / 2;
    }
    return {};
}

Duration Regions::farthest() const {
    Duration longest;
    for (const RegionRoundTrip& trip : round_trips) longest = std::max(longest, trip.time / 2);
    return longest;
}

}  // namespace wavetank
