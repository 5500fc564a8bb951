// Looks at every server.
#include "sim/world/members.h"

#include <algorithm>
#include <utility>

#include "sim/world/world.h"

namespace wavetank {

std::optional<uint32_t> current_leader(const World& world) {
    std::optional<uint32_t> leader;
    for (const uint32_t i : world.possible_leaders()) {
        const Node& node = world.node(i);
        if (!node.running() || !node.facts().leads()) continue;
        if (!leader || world.node(*leader).facts().term < node.facts().term) leader = i;
    }
    return leader;
}

const Configuration& present_configuration(const World& world) {
    const auto leader = current_leader(world);
    if (leader) return world.node(*leader).facts().members;
    return world.committed_configuration().configuration;
}

std::vector<Configuration> configurations_that_count(const World& world) {
    const Configurations::Placed& committed = world.committed_configuration();
    std::vector<Configuration> count = {committed.configuration};
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Node& node = world.node(i);
        const bool readable = node.running() || node.disk_state() == DiskState::Sound;
        if (readable && node.capabilities().shows_core) {
            const auto on_disk = node.storage().configuration_after(committed.index);
            if (on_disk) count.push_back(on_disk->configuration);
        }
        if (!node.running()) continue;
        const ServerFacts facts = node.facts();
        if (facts.members_index > committed.index) count.push_back(facts.members);
    }
    return count;
}

std::vector<bool> members_that_count(const World& world) {
    std::vector<bool> count(world.servers(), false);
    for (const Configuration& configuration : configurations_that_count(world)) {
        for (const ServerId id : configuration.all()) count[id.value() - 1] = true;
    }
    return count;
}

std::vector<Configuration> configurations_that_may_return(const World& world) {
    const std::vector<bool> members = members_that_count(world);
    std::vector<Configuration> all;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        if (!members[i] || world.node(i).lost_for_good()) continue;
        const auto possible = world.member_history().possible_for(world.node(i).id());
        all.insert(all.end(), possible.begin(), possible.end());
    }
    return all;
}

bool may_be_added(const World& world, uint32_t position) {
    const Node& node = world.node(position);
    return node.capabilities().old_ids || !world.member_history().was_ordered_out(node.id());
}

bool a_leader_is_possible(const World& world) {
    if (world.node(0).capabilities().shows_core) return true;
    const auto votes_for = [&](uint32_t candidate, uint32_t voter) {
        if (!world.node(voter).working()) return false;
        if (voter == candidate) return true;
        const Network& network = world.network();
        for (const Network::Direction link :
             {Network::Direction{voter, candidate}, {candidate, voter}}) {
            if (network.is_cut(link) || network.is_clogged(link)) return false;
        }
        // The term of an entry is not known after a snapshot, or if the log is hidden.
        const Node& own = world.node(candidate);
        const Node& other = world.node(voter);
        if (own.last_term() && other.last_term() && own.last_term() != other.last_term())
            return own.last_term() > other.last_term();
        return own.facts().last >= other.facts().last;
    };
    bool found = false;
    for (uint32_t candidate = 0; candidate < world.servers(); ++candidate) {
        const Node& node = world.node(candidate);
        if (node.goes_on_after_error()) return false;
        if (!node.working() || !node.facts().members.is_voter(node.id())) continue;
        std::vector<bool> votes;
        for (uint32_t i = 0; i < world.servers(); ++i) votes.push_back(votes_for(candidate, i));
        found |= surely_majority_among(world, node.facts().members, votes);
    }
    return found;
}

bool majority_among(const Configuration& configuration, const std::vector<bool>& working) {
    const auto majority_of = [&](const std::vector<ServerId>& half) {
        const auto count = std::count_if(half.begin(), half.end(),
                                         [&](ServerId id) { return working[id.value() - 1]; });
        return half.empty() || static_cast<std::size_t>(count) > half.size() / 2;
    };
    return majority_of(configuration.voters()) && majority_of(configuration.outgoing());
}

bool surely_majority_among(const World& world, const Configuration& configuration,
                           const std::vector<bool>& working) {
    if (!majority_among(configuration, working)) return false;
    if (!world.member_history().has_open_changes()) return true;
    std::vector<ServerId> voters = world.member_history().at_worst(configuration.voters(), working);
    return voters.empty() || majority_among(Configuration::of_voters(std::move(voters)), working);
}

}  // namespace wavetank
