// The oracles see these changes of clocks like any others.
#include "sim/fault/campaigns.h"

#include <algorithm>
#include <utility>

namespace wavetank {

const char* Campaigns::why_not(uint32_t position) const {
    const Node& node = world_.node(position);
    if (!node.running()) return "it is down";
    if (node.paused()) return "it is paused";
    if (node.facts().leads()) return "it is a leader";
    const bool votes = node.facts().members.is_voter(node.id()) && node.replica().raft().joined();
    return votes ? nullptr : "it has no vote";
}

void Campaigns::begin(const std::vector<uint32_t>& positions) {
    for (uint32_t other = 0; other < world_.servers(); ++other) {
        const bool is_chosen =
            pre_votes_.contains(other) || std::ranges::count(positions, other) > 0;
        if (!is_chosen && has_lost_leader(world_.node(other))) skip_stickiness(other);
    }
    for (const uint32_t position : positions) fire_timer(position);
}

void Campaigns::fire_timer(uint32_t position) {
    const Node& node = world_.node(position);
    const Options& options = node.options();
    ongoing_.end(std::exchange(stopped_[position], {}).freeze);
    const int64_t levels = Options::kPriorityMax - options.priority;
    world_.change_clock(
        position, options.election_timeout_max + options.election_timeout_min * levels, nullptr);
    pre_votes_[position] = {node.facts().term, world_.now() + options.election_timeout_min};
}

bool Campaigns::has_lost_leader(const Node& node) const {
    if (!node.running() || !node.known_leader() || node.facts().leads()) return false;
    const Node& leader = world_.node(node.known_leader().value() - 1);
    const Network::Direction link{leader.position(), node.position()};
    return !leader.running() || leader.paused() || !leader.facts().leads() ||
           world_.network().is_cut(link) || world_.network().is_clogged(link);
}

void Campaigns::skip_stickiness(uint32_t position) {
    const Node& node = world_.node(position);
    const Instant local = node.now().local;
    const Duration skipped =
        std::min(local + node.options().election_timeout_min, node.deadline() - nanoseconds(1)) -
        local;
    StoppedClock& stopped = stopped_[position];
    if (skipped <= Duration() ||
        std::exchange(stopped.deadline, node.deadline()) == node.deadline())
        return;
    ongoing_.end(std::exchange(stopped.freeze, ongoing_.freeze_clock(position)));
    world_.change_clock(position, skipped, nullptr);
    stopped.until = std::min(std::max(stopped.until, world_.now()) + skipped,
                             world_.now() + node.options().election_timeout_max);
    agenda_.at(stopped.until, [this, freeze = stopped.freeze] { ongoing_.end(freeze); });
}

void Campaigns::look() {
    std::vector<uint32_t> again;
    std::erase_if(pre_votes_, [&](const auto& each) {
        const auto& [position, round] = each;
        const Node& node = world_.node(position);
        if (!node.running() || world_.now() >= round.until) return true;
        const Raft& raft = node.replica().raft();
        // A message that a lost leader had sent before must not end the campaign either.
        const bool is_misled = has_lost_leader(node) && node.deadline() > node.now().local &&
                               node.deadline() != Instant::never();
        if (raft.current_term() == round.term && !is_misled) return false;
        if (is_misled || (!raft.voted_for() && !node.known_leader())) again.push_back(position);
        return true;
    });
    if (under_way() || !again.empty()) begin(again);
}

}  // namespace wavetank
