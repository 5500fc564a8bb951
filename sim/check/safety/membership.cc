// Checks pairs of configurations by trying all subsets of voters: can each configuration have a
// quorum without the other? The result does not depend on the rules that should prevent it.
#include "sim/check/safety/membership.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

using Ids = std::vector<ServerId>;

// The voters of both configurations, without duplicates.
Ids voters_of(const Configuration& a, const Configuration& b) {
    Ids all;
    for (const Ids* ids : {&a.voters(), &a.outgoing(), &b.voters(), &b.outgoing()}) {
        all.insert(all.end(), ids->begin(), ids->end());
    }
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
}

// True if the servers of `all` whose bit is set in `set` are a majority of each half.
bool is_quorum(const Configuration& configuration, const Ids& all, uint32_t set) {
    const auto majority = [&](const Ids& half) {
        std::size_t count = 0;
        for (std::size_t i = 0; i < all.size(); ++i) {
            if ((set >> i & 1) != 0 && contains(half, all[i])) ++count;
        }
        return count > half.size() / 2;
    };
    return majority(configuration.voters()) &&
           (!configuration.joint() || majority(configuration.outgoing()));
}

// True if every majority of `x` and every majority of `y` have a server in common.
bool majorities_meet(const Ids& x, const Ids& y) {
    const auto common = static_cast<std::size_t>(
        std::count_if(x.begin(), x.end(), [&](ServerId id) { return contains_sorted(y, id); }));
    // A majority first takes the servers that are only in its own half. `shared` is the number that
    // it must take from the common ones.
    const auto shared = [&](const Ids& half) {
        const std::size_t needed = half.size() / 2 + 1;
        const std::size_t alone = half.size() - common;
        return needed > alone ? needed - alone : 0;
    };
    return shared(x) + shared(y) > common;
}

bool has_allowed_shape(const Configuration& from, const Configuration& next) {
    if (next.joint()) return !from.joint() && next.outgoing() == from.voters();
    return next.voters() == from.voters();
}

// `node` is the entry with configuration `next`, which follows `from`.
void judge_step(Findings& findings, const ServerShadow& leader, const EntryTree::Node& node,
                const Configuration& from, const Configuration& next) {
    if (!quorums_overlap(from, next)) {
        findings.report(kConfigurationSafety,
                        {fact(leader.id, "has the configuration {}", from.to_string()),
                         fact(leader.id, "appends {} at index {}", next.to_string(), node.index)},
                        "server {} (leader of term {}) changes the members so that the old and the "
                        "new ones could have a majority each",
                        leader.id, node.term);
    } else if (!has_allowed_shape(from, next)) {
        findings.report(kMembershipSteps,
                        "server {} (leader of term {}) appends {} at index {} after {}; a change "
                        "of voters needs a joint configuration in between",
                        leader.id, node.term, next.to_string(), node.index, from.to_string());
    }
}

// Thesis 4.2.1: a server that gets a vote must have caught up as a learner before, at least to the
// configuration at which the change begins. It must also be able to vote. A server with a wiped
// disk does not vote before it knows what is committed, and a quorum that needs its vote could
// elect nobody.
void judge_newcomers(Shadow& shadow, Findings& findings, const ServerShadow& leader,
                     const EntryTree::Placed& from, const EntryTree::Placed& next) {
    const LogIndex from_index = shadow.tree[from.entry].index;
    for (const ServerId id : next.configuration.voters()) {
        const bool fresh = !votes_in(from.configuration, id);
        const ServerShadow* newcomer = fresh ? shadow.find_server(id) : nullptr;
        if (newcomer == nullptr) continue;
        if (newcomer->lost_acknowledged(shadow.tree[next.entry].term, from_index)) continue;
        const bool caught_up = newcomer->disk.log.has(from_index, from.entry);
        if (caught_up && newcomer->disk.hard_state.joined) continue;
        findings.report(kMembershipSteps,
                        "server {} (leader of term {}) gives server {} a vote in {}, but that "
                        "server has not {}: its disk has {}, and the change begins at {}",
                        leader.id, shadow.tree[next.entry].term, id, next.configuration.to_string(),
                        caught_up ? "joined" : "caught up",
                        shadow.tree.describe(newcomer->disk.log.last()),
                        shadow.tree.describe(from.entry));
    }
}

// The first entry that has the configuration in force before `next`. Leaders repeat a configuration
// for servers that have lost their disks.
const EntryTree::Placed& changed_from(const EntryTree& tree, const EntryTree::Placed& next) {
    const EntryTree::Placed* from = &tree[next.before];
    while (from->entry && tree[from->before].configuration == from->configuration) {
        from = &tree[from->before];
    }
    return *from;
}

}  // namespace

bool quorums_overlap(const Configuration& a, const Configuration& b) {
    const Ids all = voters_of(a, b);
    if (all.size() > kExactMax) {
        for (const Ids* x : {&a.voters(), &a.outgoing()}) {
            for (const Ids* y : {&b.voters(), &b.outgoing()}) {
                if (!x->empty() && !y->empty() && majorities_meet(*x, *y)) return true;
            }
        }
        return false;
    }
    const uint32_t everybody = (uint32_t{1} << all.size()) - 1;
    for (uint32_t set = 0; set <= everybody; ++set) {
        if (is_quorum(a, all, set) && is_quorum(b, all, everybody & ~set)) return false;
    }
    return true;
}

void configuration_appended(Shadow& shadow, Findings& findings, const ServerShadow& leader,
                            const Observation& now, EntryId id) {
    const EntryTree::Node& node = shadow.tree[id];
    const EntryTree::Placed& next = shadow.tree[node.configuration];
    if (next.entry != id) {
        findings.report(kConfigurationSafety,
                        "server {} (leader of term {}) appends {} as a configuration, but its "
                        "content is not valid",
                        leader.id, now.current_term, shadow.tree.describe(id));
        return;
    }
    const EntryTree::Placed& from = changed_from(shadow.tree, next);
    if (next.configuration == from.configuration) return;
    const LogIndex from_index = shadow.tree[from.entry].index;
    if (from_index > now.commit_index) {
        const char* what =
            from.configuration.joint() ? "the joint configuration" : "the configuration";
        findings.report(
            kConfigurationSafety,
            {fact(leader.id, "has {} {} at index {}; its commit index is {}", what,
                  from.configuration.to_string(), from_index, now.commit_index),
             fact(leader.id, "appends {} at index {}", next.configuration.to_string(), node.index)},
            "server {} (leader of term {}) changes the members before the last change is committed",
            leader.id, now.current_term);
    }
    const EntryId committed = leader.memory.log.find(now.commit_index);
    if (shadow.tree[committed].term != now.current_term) {
        const LeadershipRecord* won = shadow.leaderships.find(now.current_term);
        findings.report(
            kConfigurationSafety,
            {since(won == nullptr ? 0 : won->event,
                   fact(leader.id, "becomes leader of term {}", now.current_term)),
             fact(leader.id, "has committed {}", shadow.tree.describe(committed)),
             fact(leader.id, "appends {} at index {}", next.configuration.to_string(), node.index)},
            "server {} changes the members before it has committed an entry of its own term, so "
            "it may not know the last change",
            leader.id);
    }
    judge_step(findings, leader, node, from.configuration, next.configuration);
    if (next.configuration.joint()) judge_newcomers(shadow, findings, leader, from, next);
}

void configuration_is_active(Shadow& shadow, Findings& findings, ServerShadow& server,
                             const Observation& now) {
    const ConfigurationId id = shadow.tree[server.memory.log.last()].configuration;
    server.memory.configuration_checked = id;
    const Configuration& expected = shadow.configuration_of(server);
    if (*now.configuration == expected) return;
    findings.report(kActiveConfiguration,
                    "server {} ({}, term {}) uses the configuration {}; the newest one in its log, "
                    "at index {}, is {}",
                    server.id, name_of(now.role), now.current_term, now.configuration->to_string(),
                    shadow.tree.index_of(id), expected.to_string());
}

}  // namespace wavetank::oracles
