// Keeps the tables of the shadow: servers by id, and the chosen entries. The majorities are counted
// in the header. None of this shares code with core/quorum, so that a defect there does not hide
// itself.
#include "sim/check/shadow/shadow.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "core/base/failed_check.h"

namespace wavetank {

Shadow::Shadow(Cluster cluster)
    : tree(cluster.initial, cluster.past ? std::optional(cluster.past->last) : std::nullopt),
      sent(cluster.servers.size()),
      beyond_limit_(cluster.beyond_limit),
      depends_on_time_(cluster.depends_on_time),
      queries_see_time_(cluster.queries_see_time) {
    std::sort(cluster.servers.begin(), cluster.servers.end());
    servers_.resize(cluster.servers.size());
    for (std::size_t i = 0; i < servers_.size(); ++i) {
        servers_[i].id = cluster.servers[i];
        servers_[i].position = i;
        if (numbered_ == i && servers_[i].id.value() == i + 1) ++numbered_;
    }
    if (cluster.past) begin_after(*cluster.past);
}

void Shadow::begin_after(const Cluster::Past& past) {
    const ServerId somebody = servers_.front().id;
    tree.set_origin(EntryTree::kPast, somebody, 0);
    places_ = IndexPlaces(past.last.index);
    chosen = LogShadow(past.last.index, EntryTree::kPast);
    choices_.of(past.last.term) = Choices{past.last.index, Instant{}};
    applied_at(past.last.index) = Applied{EntryTree::kPast, somebody, false, past.machine_digest};
}

void Shadow::start(ServerShadow& server) {
    server.memory = MemoryShadow();
    server.memory.running = true;
    for (const StartListener& listener : start_listeners_) listener(server);
}

Applied& Shadow::applied_at(LogIndex index) {
    const uint64_t place = places_.of(index);
    CHECK_CORE(place != IndexPlaces::kNone);
    if (place >= applied_.size()) applied_.resize(place + 1);
    return applied_[place];
}

ServerShadow* Shadow::find_by_search(ServerId id) {
    const auto found = std::lower_bound(
        servers_.begin(), servers_.end(), id,
        [](const ServerShadow& server, ServerId wanted) { return server.id < wanted; });
    return found != servers_.end() && found->id == id ? &*found : nullptr;
}

bool Shadow::may_win(const ServerShadow& server) const {
    if (votes_in(configuration_of(server), server.id)) return true;
    const ConfigurationId in_force = tree[server.memory.log.last()].configuration;
    const ConfigurationId before = tree[in_force].before;
    const bool open = tree.index_of(in_force) > server.memory.commit;
    const bool known = before || server.memory.knows_initial;
    return open && known && votes_in(tree[before].configuration, server.id);
}

bool Shadow::leader_has(Term term, EntryId id) const {
    const LeadershipRecord* leadership = leaderships.find(term);
    return leadership != nullptr && tree.contains(leadership->last, id);
}

void Shadow::choose(const ServerShadow& leader, const Choice& choice) {
    if (choice.upto <= chosen.last_index()) return;
    CHECK_CORE(leader.memory.log.has(chosen.last_index(), chosen.last()));
    for (LogIndex i = chosen.last_index().next(); i <= choice.upto; i = i.next()) {
        chosen.push(leader.memory.log.at(i));
    }
    Choices& choices = choices_.of(choice.term);
    if (!choices.upto) choices.first_at = now;
    choices.upto = choice.upto;
    chosen_with_ = choice.configuration;
    chosen_up_to_.push_back({choice.upto, choice.event});
}

Fact Shadow::committed(LogIndex index) const {
    if (index > chosen.last_index()) {
        return cluster_fact("committed the log up to index {} so far", chosen.last_index());
    }
    const auto when = std::lower_bound(
        chosen_up_to_.begin(), chosen_up_to_.end(), index,
        [](const ChosenUpTo& choice, LogIndex wanted) { return choice.index < wanted; });
    Fact fact = cluster_fact("committed {}", tree.describe(chosen.at(index)));
    fact.subject.add(index);
    return since(when == chosen_up_to_.end() ? 0 : when->event, std::move(fact));
}

Fact Shadow::leader_of(Term term) const {
    const LeadershipRecord* leadership = leaderships.find(term);
    if (leadership == nullptr) return cluster_fact("has no leader in term {}", term);
    return fact(leadership->server, "leads term {} with {}", term,
                tree.describe_log(leadership->last));
}

LogIndex Shadow::chosen_before(Term term) const {
    LogIndex highest;
    for (const auto& [by, choices] : choices_.items()) {
        if (by < term) highest = std::max(highest, choices.upto);
    }
    return highest;
}

std::string Shadow::broken_contract() const {
    for (const ServerShadow& server : servers_) {
        if (!server.clock.broken) continue;
        if (server.clock.jumped) {
            return fmt::format(
                " (the scenario broke the contract: at {} the clock of server {}, which has no "
                "bound, had jumped forward by {})",
                to_string(server.clock.at), server.id.value(), to_string(server.clock.off));
        }
        return fmt::format(
            " (the scenario broke the contract: at {} the clock of server {} was {} {} true "
            "time, more than it was said to be at most)",
            to_string(server.clock.at), server.id.value(),
            to_string(Duration{std::abs(server.clock.off.nanos)}),
            server.clock.off.nanos < 0 ? "behind" : "ahead of");
    }
    return "";
}

}  // namespace wavetank
