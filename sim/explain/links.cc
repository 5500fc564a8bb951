#include "sim/explain/links.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace wavetank {
namespace {

std::string words_of_ends(std::set<uint32_t> ids) {
    const bool has_clients = ids.erase(0) > 0;
    if (ids.empty()) return "the clients";
    return fmt::format("server{} {}{}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "),
                       has_clients ? " and the clients" : "");
}

// Describes and removes the links of the sender with the most receivers, and of all senders like
// it.
std::string take_largest_group(LinkStates& links) {
    std::map<std::tuple<LinkState, bool, ServerId>, std::set<uint32_t>> receivers;
    for (const auto& [link, state] : links) {
        const auto back = links.find({link.second, link.first});
        const bool both_ways = back != links.end() && back->second == state;
        receivers[{state, both_ways, link.first}].insert(link.second.value());
    }
    const auto [kind, to] = *std::ranges::max_element(
        receivers, {}, [](const auto& each) { return each.second.size(); });
    const auto [state, both_ways, first] = kind;
    std::set<uint32_t> from;
    for (const auto& [each, ends] : receivers) {
        const ServerId sender = std::get<ServerId>(each);
        if (each != std::tuple(state, both_ways, sender) || ends != to) continue;
        from.insert(sender.value());
        for (const uint32_t end : ends) {
            links.erase({sender, ServerId(end)});
            if (both_ways) links.erase({ServerId(end), sender});
        }
    }
    static constexpr const char* kVerbs[] = {"restores", "cuts", "clogs"};
    return fmt::format("{} the link{} {} {} {} {}", kVerbs[static_cast<int>(state)],
                       from.size() * to.size() == 1 ? "" : "s", both_ways ? "between" : "from",
                       words_of_ends(from), both_ways ? "and" : "to", words_of_ends(to));
}

}  // namespace

std::string words_of_links(LinkStates changed) {
    if (changed.empty()) return "";
    std::string words = take_largest_group(changed);
    if (!changed.empty()) words += ", and " + take_largest_group(changed);
    return changed.empty() ? words : "";
}

}  // namespace wavetank
