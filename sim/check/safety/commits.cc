// Counts the copies of committed entries, and compares what the servers have applied. An entry's id
// stands for its whole log prefix. So one comparison at the commit index covers all entries below
// it, and a commit costs one look at each disk.
#include "sim/check/safety/commits.h"

#include <algorithm>

#include "core/base/inlining.h"
#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

// The entries that were chosen before, up to the new commit index of `leader`, must be in its own
// log. Others may have chosen more since then: a deposed leader that learns late of its quorum
// still commits correctly.
bool agrees_with_chosen(Shadow& shadow, Findings& findings, const ServerShadow& leader, Term term,
                        LogIndex commit) {
    const LogIndex both = std::min(commit, shadow.chosen.last_index());
    if (!both || leader.memory.log.has(both, shadow.chosen.at(both))) return true;
    const LogIndex differs = shadow.chosen_in(leader.memory.log).next();
    const EntryId own =
        leader.memory.log.last_index() < differs ? EntryId() : leader.memory.log.at(differs);
    findings.report(
        kDurableQuorum,
        {shadow.committed(differs),
         fact(leader.id, "leads term {} and commits {} there", term, shadow.tree.describe(own))},
        "server {} commits another entry than the one that is already committed", leader.id);
    return false;
}

// A leader that learns late of its quorum may commit when others have already won later terms.
// These later leaders must have the committed entry, too.
void later_winners_have(Shadow& shadow, Findings& findings, Term term, EntryId committed) {
    const auto& all = shadow.leaderships.items();
    for (auto item = all.rbegin(); item != all.rend() && item->term > term; ++item) {
        if (shadow.tree.contains(item->what.elected_with, committed)) continue;
        const LeadershipRecord& later = item->what;
        findings.report(kLeaderCompleteness,
                        {since(later.event, fact(later.server, "wins term {} with {}", item->term,
                                                 shadow.tree.describe_log(later.elected_with))),
                         cluster_fact("commits {}, which that log lacks, in term {}",
                                      shadow.tree.describe(committed), term)},
                        "server {} leads a later term, but lacks an entry that is committed",
                        later.server);
    }
}

struct LogPlace {
    LogIndex index;
    Term term;
};

// The configuration with which a leader counts copies. It is the one in force before the step, even
// if the step commits a new one. But if the step has first committed the old configuration, and
// then appended the next, the leader may count the rest with the next.
ConfigurationId counting_configuration(Shadow& shadow, const ServerShadow& leader, Term term,
                                       LogIndex commit) {
    const ConfigurationId before = leader.memory.before.configuration;
    const ConfigurationId after = shadow.tree[leader.memory.log.last()].configuration;
    if (before == after) return before;
    const auto held_up_to = [&](LogIndex index) {
        const EntryId id = leader.memory.log.find(index);
        return shadow.majority(shadow.tree[before].configuration, [&](const ServerShadow& server) {
            return server.disk.log.has(index, id);
        });
    };
    if (held_up_to(commit)) return before;
    const LeadershipRecord* leadership = shadow.leaderships.find(term);
    if (leadership == nullptr) return before;
    const LogIndex first_own = shadow.tree[leadership->elected_with].index.next();
    const LogIndex turn = std::max(shadow.tree.index_of(before), first_own);
    return turn < commit && held_up_to(turn) ? after : before;
}

// A server that has lost its disk may follow a deposed leader, until it has its vote back.
void judge_votes_of_holders(Shadow& shadow, Findings& findings, const ServerShadow& leader,
                            const Configuration& configuration, Term term, LogIndex commit) {
    LogIndex held = commit;
    const auto counts = [&](const ServerShadow& server) {
        const HardState& state = server.disk.hard_state;
        const Reached& acknowledged = server.acknowledged_with_vote;
        const bool has_vote = (state.joined && !state.unproven) || server.id == leader.id;
        return server.lost_acknowledged(term, held) ||
               (server.disk.log.has(held, leader.memory.log.at(held)) &&
                (has_vote || acknowledged.term > term ||
                 (acknowledged.term == term && acknowledged.end >= held)));
    };
    while (held > leader.memory.before.commit && !shadow.majority(configuration, counts))
        held = held.previous();
    if (held == commit) return;
    findings.report(kCommitRule,
                    "server {}, leader of term {}, commits its log up to index {}, but a "
                    "majority of servers that have a vote holds it only up to index {}",
                    leader.id, term, commit, held);
}

void leader_commits(Shadow& shadow, Findings& findings, const ServerShadow& leader, Term term,
                    LogIndex commit) {
    const EntryId last = leader.memory.log.at(commit);
    if (shadow.tree[last].term != term) {
        const LeadershipRecord* won = shadow.leaderships.find(term);
        findings.report(
            kCommitRule,
            {since(won == nullptr ? 0 : won->event,
                   fact(leader.id, "becomes leader of term {}", term)),
             fact(leader.id, "counts copies and commits up to {}", shadow.tree.describe(last))},
            "server {} commits an entry of an earlier term, which another leader may still replace",
            leader.id);
    }
    const ConfigurationId counting = counting_configuration(shadow, leader, term, commit);
    const auto holds = [&](const ServerShadow& server) {
        return server.disk.log.has(commit, last) || server.lost_acknowledged(term, commit);
    };
    const Configuration& configuration = shadow.tree[counting].configuration;
    if (!shadow.majority(configuration, holds)) {
        findings.report(kDurableQuorum,
                        {fact(leader.id, "leads term {} and commits up to {}", term,
                              shadow.tree.describe(last)),
                         cluster_fact("has it on disk at {}", shadow.who(configuration, holds))},
                        "server {} commits an entry that no majority has on disk", leader.id);
    } else {
        judge_votes_of_holders(shadow, findings, leader, configuration, term, commit);
    }
    if (!agrees_with_chosen(shadow, findings, leader, term, commit)) return;
    later_winners_have(shadow, findings, term, last);
    shadow.choose(leader, {term, commit, counting, findings.event()});
}

void other_commits(Shadow& shadow, Findings& findings, const ServerShadow& server,
                   const Observation& now, LogIndex commit) {
    const EntryId last = server.memory.log.at(commit);
    if (!shadow.chosen.has(commit, last)) {
        findings.report(
            kDurableQuorum,
            {shadow.committed(commit), fact(server.id, "commits {}", shadow.tree.describe(last))},
            "server {} ({}, term {}) commits an entry that the cluster has not "
            "committed",
            server.id, name_of(now.role), now.current_term);
    }
    if (shadow.leaderships.find(now.current_term) == nullptr) {
        findings.report(kCommitRule,
                        "server {} ({}) moves its commit index from {} to {} in term {}, which no "
                        "server has won",
                        server.id, name_of(now.role), server.memory.commit, commit,
                        now.current_term);
        return;
    }
    const bool heard = server.memory.verified.term == now.current_term;
    if (heard && commit <= server.memory.verified.end) return;
    findings.report(kCommitRule,
                    {fact(server.id, "had its log confirmed by the leader up to index {}",
                          heard ? server.memory.verified.end : LogIndex()),
                     fact(server.id, "commits entries up to index {}", commit)},
                    "server {} commits entries that its leader has not confirmed", server.id);
}

// All servers must apply the same entry at an index, with the same result; `now` is not like
// `first`.
WAVETANK_RARE void report_other_result(const Shadow& shadow, Findings& findings,
                                       const Applied& first, const Applied& now) {
    const Described entry = shadow.tree.describe(now.entry);
    const auto report = [&](const Described& before, const Described& after, std::string message) {
        findings.report(
            kStateMachineSafety, std::move(message),
            {since(first.event, fact(first.by, "{}", before)), fact(now.by, "{}", after)});
    };
    if (first.entry != now.entry) {
        report(described("applies {}", shadow.tree.describe(first.entry)),
               described("applies {}", entry),
               phrase("servers {} and {} apply different entries at the same index", first.by,
                      now.by));
    } else if (first.executed != now.executed) {
        const auto done = [](const Applied& applied) {
            return applied.executed ? "executes its command" : "does not execute its command";
        };
        report(described("applies {} and {}", entry, done(first)),
               described("applies {} and {}", entry, done(now)),
               phrase("only one of the servers {} and {} executes a command", first.by, now.by));
    } else {
        const auto state = [&](const Applied& applied) {
            const auto digest = static_cast<uint32_t>(applied.machine_digest);
            return described("has state {} after {}", fmt::format("{:08x}", digest), entry);
        };
        report(state(first), state(now),
               phrase("servers {} and {} have different states after the same entries", first.by,
                      now.by));
    }
}

}  // namespace

void note_verified(const Shadow& shadow, ServerShadow& server, const Observation& now) {
    const Message& message = std::get<Recv>(*now.input).message;
    const auto raise = [&](Term term, const LogPlace& fits, LogIndex upto) {
        if (term != now.current_term || fits.index > server.memory.log.last_index()) return;
        if (shadow.tree[server.memory.log.find(fits.index)].term != fits.term) return;
        server.memory.verified.raise(term, std::min(upto, server.memory.log.last_index()));
    };
    if (const auto* append = std::get_if<AppendEntries>(&message)) {
        raise(append->term, {append->prev_log_index, append->prev_log_term},
              append->prev_log_index.plus(append->entries.size()));
    } else if (const auto* snapshot = std::get_if<InstallSnapshot>(&message)) {
        const LogBase& last = snapshot->meta.last;
        raise(snapshot->term, {last.index, last.term}, last.index);
    }
}

void report_not_monotonic(Findings& findings, const ServerShadow& before, const Observation& now) {
    if (now.current_term < before.memory.term) {
        findings.report(kMonotonic, "the term of server {} fell from {} to {}", before.id,
                        before.memory.term, now.current_term);
    }
    if (now.commit_index < before.memory.commit) {
        findings.report(kMonotonic, "the commit index of server {} (term {}) fell from {} to {}",
                        before.id, now.current_term, before.memory.commit, now.commit_index);
    }
    if (now.last_applied < before.memory.announced_applied) {
        findings.report(kMonotonic, "the applied index of server {} (term {}) fell from {} to {}",
                        before.id, now.current_term, before.memory.announced_applied,
                        now.last_applied);
    }
    if (now.last_applied > now.commit_index) {
        findings.report(kMonotonic,
                        "server {} (term {}) has applied index {}, but its commit index is {}",
                        before.id, now.current_term, now.last_applied, now.commit_index);
    }
    if (now.snapshot < before.memory.snapshot) {
        findings.report(
            kMonotonic,
            "the newest snapshot of server {} went up to index {}, and now only up to {}",
            before.id, before.memory.snapshot, now.snapshot);
    }
    if (now.commit_index > now.log->last_index()) {
        findings.report(kMonotonic,
                        "server {} (term {}) has commit index {}, but its log ends at {}",
                        before.id, now.current_term, now.commit_index, now.log->last_index());
    }
}

void commit_advanced(Shadow& shadow, Findings& findings, ServerShadow& server,
                     const Observation& now) {
    const LogIndex commit = std::min(now.commit_index, server.memory.log.last_index());
    if (commit <= server.memory.commit) return;
    // A leader steps down in the same step if the configuration that it commits does not contain
    // it.
    const bool led = server.memory.role == Role::Leader && server.memory.term == now.current_term;
    if (now.role == Role::Leader || led) {
        leader_commits(shadow, findings, server, now.current_term, commit);
    } else {
        other_commits(shadow, findings, server, now, commit);
    }
}

namespace {

// The leader may have counted with a joint configuration that no log has any more.
const Configuration& configuration_that_remains(Shadow& shadow) {
    const Configuration& choosing = shadow.choosing_configuration();
    const auto at = [&](const LogShadow& log) -> const Configuration& {
        return shadow.tree[shadow.tree[log.last()].configuration].configuration;
    };
    const bool is_kept = std::ranges::any_of(shadow.servers(), [&](const ServerShadow& server) {
        return at(server.disk.log) == choosing || at(server.memory.log) == choosing;
    });
    return is_kept || !at(shadow.chosen).two_voters() ? choosing : at(shadow.chosen);
}

}  // namespace

void chosen_survives(Shadow& shadow, Findings& findings, const ServerShadow& server,
                     LogIndex held_before) {
    // A server that holds the last of the lost entries also holds all entries before it. So the
    // last one has the fewest copies.
    const EntryId lost = shadow.chosen.at(held_before);
    const auto holds = [&](const ServerShadow& other) {
        // A disk is seen only when its server starts. Until then, it has what the cluster began
        // with.
        const bool unseen = !other.disk.used && !other.disk.chosen_when_new;
        if (unseen && lost == EntryTree::kPast) return true;
        return other.emptied || other.disk.log.has(held_before, lost);
    };
    if (shadow.majority(shadow.choosing_configuration(), holds)) return;
    const Configuration& configuration = configuration_that_remains(shadow);
    // One of two voters may lose its disk (core/raft/no_vote.cc).
    const std::vector<ServerShadow>& all = shadow.servers();
    const auto has_lost_disk = [&](const ServerShadow& other) {
        // An earlier wipe is no excuse for losing what was committed since.
        if (other.id == server.id && other.disk.chosen_when_new < held_before) return false;
        // The very first commit may come after the loss, and count on an earlier acknowledgement.
        const bool wiped = other.disk.chosen_when_new || !other.acknowledged_before.items().empty();
        return votes_in(configuration, other.id) && !holds(other) && wiped;
    };
    if (configuration.two_voters() && std::any_of(all.begin(), all.end(), has_lost_disk) &&
        std::any_of(all.begin(), all.end(), [&](const ServerShadow& other) {
            return votes_in(configuration, other.id) && holds(other);
        })) {
        return;
    }
    findings.report(
        kDurableQuorum,
        {shadow.committed(held_before), fact(server.id, "loses that entry from its disk"),
         cluster_fact("still has it on disk at {}", shadow.who(configuration, holds))},
        "a committed entry is lost: no majority has {} on disk any more",
        shadow.tree.describe(lost));
}

void state_machine_safety(Shadow& shadow, Findings& findings, ServerShadow& server,
                          const AppliedEntry& application) {
    MemoryShadow& memory = server.memory;
    const LogIndex index = application.index;
    if (server.abandoned) return;
    if (index != memory.applied.next()) {
        findings.report(kStateMachineSafety,
                        "server {} applies index {} after index {}, but must apply every index "
                        "once and in order",
                        server.id, index, memory.applied);
    }
    memory.applied = index;
    if (index > memory.commit) {
        findings.report(kStateMachineSafety,
                        "server {} applies index {}, but its commit index is {}", server.id, index,
                        memory.commit);
    }
    if (!index || index > memory.log.last_index()) {
        findings.report(kStateMachineSafety,
                        "server {} applies index {}, but its log ends at index {}", server.id,
                        index, memory.log.last_index());
        return;
    }
    const EntryId id = memory.log.at(index);
    if (shadow.tree[id].content != EntryTree::content_of(application.entry)) {
        findings.report(kStateMachineSafety,
                        "server {} applies an entry of term {} at index {} that is not the one in "
                        "its log, {}{}",
                        server.id, application.entry.term, index, shadow.tree.describe(id),
                        shadow.tree.difference(application.entry, id));
    }
    if (!server.disk.log.has(index, id)) {
        findings.report(
            kApplying,
            {fact(server.id, "has {} on disk", shadow.tree.describe_log(server.disk.log.last())),
             fact(server.id, "applies {}", shadow.tree.describe(id))},
            "server {} applies an entry before it is on its own disk", server.id);
    }
    if (!shadow.chosen.has(index, id)) {
        findings.report(
            kStateMachineSafety,
            {shadow.committed(index), fact(server.id, "applies {}", shadow.tree.describe(id))},
            "server {} applies an entry that the cluster has not committed", server.id);
    }
    const Applied now{.entry = id,
                      .by = server.id,
                      .executed = application.executed,
                      .machine_digest = application.machine_digest,
                      .event = findings.event()};
    Applied& first = shadow.applied_at(index);
    if (!first.by) {
        first = now;
    } else if (first.entry != id || first.executed != now.executed ||
               first.machine_digest != now.machine_digest) {
        report_other_result(shadow, findings, first, now);
    }
}

}  // namespace wavetank::oracles
