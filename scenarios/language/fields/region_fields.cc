// A missing round trip is a mistake, because zero is hardly ever meant.
#include "scenarios/language/fields/region_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "core/config/suggest.h"

namespace wavetank {
namespace {

constexpr std::size_t kRegionsMax = 100;

std::vector<std::string> region_names(const Regions& regions) {
    std::vector<std::string> names;
    for (const Region& region : regions.all) names.push_back(region.name);
    return names;
}

void read_region(const Block& block, Setup* setup, std::set<ServerId>* servers,
                 std::set<uint32_t>* clients) {
    Region region;
    if (block.given("name") && block.read("name", &region.name)) {
        const std::vector<std::string> names = region_names(setup->regions);
        if (region.name.empty() || std::count(names.begin(), names.end(), region.name) > 0) {
            block.error("name", "each region needs a name of its own");
        }
    }
    block.read("servers", &region.servers);
    for (const ServerId server : region.servers) {
        if (servers->insert(server).second) continue;
        block.error("servers", fmt::format("server {} stands in two regions", server.value()));
    }
    block.read("clients", &region.clients);
    const uint32_t last = std::max(setup->workload.clients + setup->workload.readers, 1U);
    for (const uint32_t client : region.clients) {
        if (client < 1 || client > last) {
            block.error("clients", fmt::format("there is no client {}; clients and readers are "
                                               "numbered 1 to {}",
                                               client, last));
        } else if (!clients->insert(client).second) {
            block.error("clients", fmt::format("client {} is named twice", client));
        }
    }
    setup->regions.all.push_back(std::move(region));
}

using RegionPairs = std::set<std::pair<std::size_t, std::size_t>>;

void read_round_trip(const Block& block, Regions* regions, RegionPairs* seen) {
    std::vector<std::string> between;
    RegionRoundTrip trip;
    if (block.given("time")) block.read("time", &trip.time);
    if (!block.given("between") || !block.read("between", &between)) return;
    if (between.size() != 2) {
        return block.error("between", "between takes two regions: between: [\"europe\", \"asia\"]");
    }
    const std::vector<std::string> names = region_names(*regions);
    std::vector<std::size_t> places;
    for (const std::string& name : between) {
        const auto found = std::find(names.begin(), names.end(), name);
        places.push_back(static_cast<std::size_t>(found - names.begin()));
        if (found != names.end()) continue;
        return block.error("between",
                           fmt::format("there is no region \"{}\"; {}", name,
                                       names.empty() ? "add a block region"
                                                     : "there are " + list_of(names, "and")));
    }
    trip.one = places[0];
    trip.other = places[1];
    if (!seen->insert(std::minmax(trip.one, trip.other)).second) {
        block.error("between", fmt::format("the round trip between {} and {} is given twice",
                                           between[0], between[1]));
    }
    regions->round_trips.push_back(trip);
}

void check_round_trips(const std::vector<Block>& blocks, const Regions& regions,
                       const RegionPairs& seen) {
    for (std::size_t other = 1; other < regions.all.size(); ++other) {
        for (std::size_t one = 0; one < other; ++one) {
            if (seen.contains({one, other})) continue;
            blocks[other].error(fmt::format(
                "a round trip is missing; add round_trip {{ between: [{}, {}] time: \"...\" }}",
                in_quotes(regions.all[one].name), in_quotes(regions.all[other].name)));
        }
    }
}

// "servers 1 and 4", "no client", "20 clients".
std::string numbered(const std::string& what, const std::vector<std::string>& numbers) {
    constexpr std::size_t kListedMax = 9;
    if (numbers.empty()) return "no " + what;
    if (numbers.size() > kListedMax) return fmt::format("{} {}s", numbers.size(), what);
    return what + (numbers.size() == 1 ? " " : "s ") + list_of(numbers, "and");
}

}  // namespace

void read_regions(const Block& file, Setup* setup) {
    const std::vector<Block> blocks = file.children("region");
    if (blocks.size() > kRegionsMax) {
        return blocks[kRegionsMax].error(fmt::format("there may be {} regions", kRegionsMax));
    }
    const std::size_t mistakes = file.notes().mistakes.size();
    std::set<ServerId> servers;
    std::set<uint32_t> clients;
    for (const Block& block : blocks) read_region(block, setup, &servers, &clients);
    RegionPairs seen;
    for (const Block& block : file.children("round_trip")) {
        read_round_trip(block, &setup->regions, &seen);
    }
    if (mistakes != file.notes().mistakes.size() || file.damaged()) return;
    check_round_trips(blocks, setup->regions, seen);
    for (uint32_t i = 1; !servers.empty() && i <= setup->servers; ++i) {
        if (servers.contains(ServerId(i))) continue;
        return blocks.back().missing(fmt::format(
            "server {} stands in no region; name it in one, or name no servers at all", i));
    }
}

void print_regions(const Regions& regions, TextTree* tree) {
    for (const Region& region : regions.all) {
        TextTree block;
        block.add("name", region.name);
        if (!region.servers.empty()) block.add("servers", region.servers);
        if (!region.clients.empty()) block.add("clients", region.clients);
        tree->add("region", std::move(block));
    }
    for (const RegionRoundTrip& trip : regions.round_trips) {
        TextTree block;
        block.add("between", std::vector{regions.all[trip.one].name, regions.all[trip.other].name});
        block.add("time", trip.time);
        tree->add("round_trip", std::move(block));
    }
}

std::string words_of_regions(const Setup& setup) {
    const Regions& regions = setup.regions;
    if (regions.all.empty()) return "";
    std::vector<std::vector<std::string>> servers(regions.all.size());
    std::vector<std::vector<std::string>> clients(regions.all.size());
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        servers[regions.of_server(ServerId(i))].push_back(std::to_string(i));
    }
    for (uint32_t i = 1; i <= setup.workload.clients + setup.workload.readers; ++i) {
        clients[regions.of_client(i)].push_back(std::to_string(i));
    }
    std::string text;
    for (std::size_t i = 0; i < regions.all.size(); ++i) {
        text += fmt::format("In {}: {}; {}.\n", regions.all[i].name, numbered("server", servers[i]),
                            numbered("client", clients[i]));
    }
    return text;
}

}  // namespace wavetank
