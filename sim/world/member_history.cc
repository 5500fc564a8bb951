// Keeps configurations until a sync, and requests until an answer or a later entry.
#include "sim/world/member_history.h"

#include <iterator>

namespace wavetank {
namespace {

// How long a request may wait inside a leader that goes on with other entries.
constexpr Duration kWaitMax = seconds(1);

}  // namespace

void MemberHistory::on_step(ServerId server, const ServerFacts& facts, Instant now) {
    std::deque<Configuration>& possible = shown_[server].possible;
    const bool changes = possible.empty() || possible.back() != facts.members;
    if (changes && !facts.members.voters().empty()) possible.push_back(facts.members);
    if (!facts.leads()) return;
    for (auto each = open_.begin(); each != open_.end();) {
        Open& open = each->second;
        const bool later =
            facts.term > open.term || (facts.term == open.term && now >= open.since + kWaitMax);
        if (later && facts.term > open.later_term) {
            open.later_term = facts.term;
            open.later_last = facts.last;
        }
        const bool over = later && facts.term == open.later_term && facts.applied > open.later_last;
        each = over ? open_.erase(each) : std::next(each);
    }
}

uint64_t MemberHistory::shown(ServerId server) const {
    const auto found = shown_.find(server);
    return found == shown_.end() ? 0 : found->second.forgotten + found->second.possible.size();
}

void MemberHistory::on_durable(ServerId server, uint64_t shown) {
    Shown& of_server = shown_[server];
    for (; of_server.forgotten + 1 < shown; ++of_server.forgotten) of_server.possible.pop_front();
}

std::vector<Configuration> MemberHistory::possible_for(ServerId server) const {
    const auto found = shown_.find(server);
    if (found == shown_.end()) return {};
    return {found->second.possible.begin(), found->second.possible.end()};
}

void MemberHistory::on_order(uint64_t request, Change change, Term term, Instant now) {
    open_.emplace(request, Open{.change = change, .term = term, .since = now});
    if (!change.adds && !change.makes_learner) ordered_out_.insert(change.who);
}

std::vector<MemberHistory::Change> MemberHistory::open_changes() const {
    std::vector<Change> changes;
    changes.reserve(open_.size());
    for (const auto& [request, open] : open_) changes.push_back(open.change);
    return changes;
}

std::vector<ServerId> MemberHistory::staying(std::vector<ServerId> voters) const {
    for (const auto& [request, open] : open_) {
        if (!open.change.adds) std::erase(voters, open.change.who);
    }
    return voters;
}

}  // namespace wavetank
