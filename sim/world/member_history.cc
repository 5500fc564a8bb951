// Keeps configurations until a sync, and requests until an answer or a later entry.
#include "sim/world/member_history.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace wavetank {
namespace {

// How long a request may wait inside a leader that goes on with other entries.
constexpr Duration kWaitMax = seconds(1);

}  // namespace

bool MemberHistory::on_step(ServerId server, const ServerFacts& facts, Instant now) {
    if (!has_had_order_) founded_at_ = std::max(founded_at_, facts.members_index);
    std::deque<Configuration>& possible = shown_[server].possible;
    const bool changes = possible.empty() || possible.back() != facts.members;
    if (changes && !facts.members.voters().empty()) possible.push_back(facts.members);
    for (auto each = open_.begin(); facts.leads() && each != open_.end();) {
        Open& open = each->second;
        const bool later =
            facts.term > open.term || (facts.term == open.term && now >= open.since + kWaitMax);
        if (later && facts.term > open.later_term) {
            open.later_term = facts.term;
            open.later_last = facts.last;
            open.has_gone_on = false;
        }
        const bool is_that_leader = later && facts.term == open.later_term;
        if (is_that_leader && !open.has_gone_on && facts.applied > open.later_last) {
            // It may show only the entries that it has stored, but use later members already.
            open.later_last = std::max(facts.last, facts.members_index);
            open.has_gone_on = true;
        }
        const bool over = is_that_leader && open.has_gone_on && facts.applied >= open.later_last;
        has_changed_ |= over;
        each = over ? open_.erase(each) : std::next(each);
    }
    return std::exchange(has_changed_, false);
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
    has_changed_ = has_had_order_ = true;
    if (!change.adds && !change.makes_learner) ordered_out_.insert(change.who);
}

bool MemberHistory::is_changing(ServerId server) const {
    return std::ranges::any_of(open_, [&](const auto& each) {
        const Change& change = each.second.change;
        return change.who == server && (change.adds || change.is_voter);
    });
}

std::vector<ServerId> MemberHistory::at_worst(std::vector<ServerId> voters,
                                              const std::vector<bool>& good) const {
    for (const auto& [request, open] : open_) {
        const ServerId who = open.change.who;
        if (who.value() > good.size() || !is_changing(who)) continue;
        std::erase(voters, who);
        if (!good[who.value() - 1]) voters.push_back(who);
    }
    return voters;
}

std::vector<std::vector<ServerId>> MemberHistory::halves_of(
    const std::vector<ServerId>& voters) const {
    std::vector<ServerId> old = voters;
    for (const auto& [request, open] : open_) {
        if (open.change.adds) std::erase(old, open.change.who);
    }
    const std::vector<ServerId> next = staying(voters);
    if (old == voters || next == voters) return {};
    return {old, next};
}

std::vector<ServerId> MemberHistory::staying(std::vector<ServerId> voters) const {
    for (const auto& [request, open] : open_) {
        if (!open.change.adds) std::erase(voters, open.change.who);
    }
    return voters;
}

}  // namespace wavetank
