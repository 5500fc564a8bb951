// Counts intact disks in every configuration that may be used.
#include "sim/fault/disk_health.h"

#include <algorithm>

#include "sim/world/members.h"

namespace wavetank {
namespace {

bool contains(const MemoryStorage& log, const LogBase& entry) {
    if (entry.index < log.base().index || entry.index > log.last_index()) return false;
    return entry.term ==
           (entry.index == log.base().index ? log.base().term : log.entry_at(entry.index).term);
}

LogBase last_of(const MemoryStorage& log) {
    if (log.last_index() == log.base().index) return log.base();
    return {log.last_index(), log.entry_at(log.last_index()).term, 0, {}};
}

// A founder that misses the first election gets its vote only from a leader (core/raft/no_vote.cc).
// Its disk is intact, but until then it cannot make up for the loss of another one.
bool may_lack_vote(const Node& node) {
    if (!node.capabilities().shows_core) return false;
    const HardState& state = node.storage().hard_state();
    return state.unproven || state.put_back;
}

}  // namespace

bool DiskHealth::sound(uint32_t position) const {
    const Node& node = world_.node(position);
    if (node.disk_state() != DiskState::Sound) return false;
    return tampered_[position] != node.starts();
}

bool DiskHealth::untouched() const {
    return std::none_of(tampered_.begin(), tampered_.end(),
                        [](const auto& at) { return at.has_value(); });
}

void DiskHealth::swapped(uint32_t position) {
    const MemoryStorage& disk = world_.node(position).storage();
    // What an earlier swap has taken may still be missing.
    if (complete(position)) swapped_[position].clear();
    swapped_[position].push_back({last_of(disk), disk.hard_state().current_term});
}

// A server that has started with an empty disk has no vote.
bool DiskHealth::complete(uint32_t position) const {
    if (!sound(position)) return false;
    if (swapped_[position].empty()) return true;
    const MemoryStorage& disk = world_.node(position).storage();
    // The length alone says nothing: an older copy may end with entries that were replaced later.
    const auto is_back = [&disk](const Taken& taken) {
        return disk.last_index() >= taken.last.index &&
               (taken.last.index < disk.base().index || contains(disk, taken.last) ||
                last_of(disk).term >= taken.term);
    };
    return disk.hard_state().joined && std::ranges::all_of(swapped_[position], is_back);
}

bool DiskHealth::has_incomplete_swap(uint32_t position) const {
    return !swapped_[position].empty() && !complete(position);
}

bool DiskHealth::counts(uint32_t position) const {
    return complete(position) && world_.node(position).may_lead();
}

bool DiskHealth::bears(const Configuration& members, std::optional<uint32_t> without) const {
    std::vector<bool> relied_on(world_.servers(), false);
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        relied_on[i] = i != without && counts(i) && !(without && may_lack_vote(world_.node(i)));
    }
    return majority_among(members, relied_on);
}

bool DiskHealth::may_ask_for(const Configuration& members) const {
    // If one of two voters has lost its disk, a change would need it (core/raft/no_vote.cc).
    for (const Configuration& present : configurations_that_count(world_)) {
        if (present.two_voters() && !bears(present)) return false;
    }
    const std::vector<ServerId>& all = members.all();
    return bears(members) || std::all_of(all.begin(), all.end(),
                                         [&](ServerId id) { return complete(id.value() - 1); });
}

// A leader that is gone may have sent an entry that is in no log yet.
bool DiskHealth::may_come(const Asked& asked) const {
    const Node& node = world_.node(asked.leader);
    const bool still_leads =
        node.running() && node.facts().leads() && node.facts().term == asked.term;
    return still_leads || world_.has_members_under_way(asked.term);
}

void DiskHealth::asked_for(uint32_t leader, Term term, const Configuration& members) {
    std::erase_if(asked_, [this](const Asked& asked) { return !may_come(asked); });
    asked_.push_back({leader, term, members});
}

// At worst, only intact servers are removed, and only the others are added.
bool DiskHealth::bears_open_changes(const Configuration& members,
                                    std::optional<uint32_t> without) const {
    if (!world_.member_history().has_open_changes()) return true;
    std::vector<bool> intact(world_.servers());
    for (uint32_t i = 0; i < world_.servers(); ++i) intact[i] = i != without && counts(i);
    std::vector<ServerId> voters = world_.member_history().at_worst(members.voters(), intact);
    return !voters.empty() && bears(Configuration::of_voters(std::move(voters)), without);
}

bool DiskHealth::may_lose(uint32_t position) const {
    for (const Configuration& members : configurations_that_may_return(world_)) {
        if (!bears(members, position)) return false;
    }
    for (const Configuration& members : configurations_that_count(world_)) {
        if (!bears_open_changes(members, position)) return false;
    }
    return within_limit_without(position) &&
           std::all_of(asked_.begin(), asked_.end(), [&](const Asked& asked) {
               return !may_come(asked) || bears(asked.members, position);
           });
}

bool DiskHealth::may_swap(uint32_t position) const {
    const LogBase last = last_of(world_.node(position).storage());
    if (!last.index || !untouched()) return false;
    std::vector<bool> copies(world_.servers(), false);
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        copies[i] = i != position && world_.node(i).running() && counts(i) &&
                    contains(world_.node(i).storage(), last);
    }
    const std::vector<Configuration> all = configurations_that_count(world_);
    // Of two voters, one may lose its disk if no change begins at the same time
    // (core/raft/no_vote.cc).
    const std::vector<ServerId>& voters = all.front().voters();
    const bool changes = std::any_of(asked_.begin(), asked_.end(), [&](const Asked& asked) {
        return may_come(asked) && asked.members.voters() != voters;
    });
    const auto same_two = [&](const Configuration& members) {
        return members.two_voters() && members.voters() == voters;
    };
    if (!changes && std::all_of(all.begin(), all.end(), same_two)) {
        return std::any_of(voters.begin(), voters.end(),
                           [&](ServerId id) { return copies[id.value() - 1]; });
    }
    return may_lose(position) &&
           std::all_of(all.begin(), all.end(), [&](const Configuration& members) {
               return majority_among(members, copies);
           });
}

bool DiskHealth::within_limit_without(std::optional<uint32_t> without) const {
    const std::vector<Configuration> count = configurations_that_count(world_);
    return std::all_of(count.begin(), count.end(),
                       [&](const Configuration& members) { return bears(members, without); });
}

}  // namespace wavetank
