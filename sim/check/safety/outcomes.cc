// Finds proposals and changes by their tickets. Outcomes come nearly in the order of the proposals,
// so the search begins at the oldest.
#include "sim/check/safety/outcomes.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// A server whose disk has failed answers no requests. The oldest ones are dropped at this limit.
constexpr std::size_t kChangesMax = 64;

}  // namespace

void OutcomeOracle::before_step(const ServerShadow& server, const Observation& now) {
    Asked& asked = asked_[server];
    if (const auto* propose = std::get_if<Propose>(now.input)) {
        const bool any = !propose->commands.empty();
        asked.proposing = {propose->ticket, any ? propose->commands[0].digest() : 0,
                           propose->commands.size(), EntryId()};
    } else if (const auto* change = std::get_if<ChangeMembers>(now.input)) {
        if (asked.changes.size() == kChangesMax) asked.changes.erase(asked.changes.begin());
        asked.changes.push_back({change->ticket, Configuration(change->members),
                                 server.memory.steps, server.memory.term,
                                 server.memory.log.last_index()});
    }
}

void OutcomeOracle::after_step(const ServerShadow& server, const Observation& now) {
    const Output& output = *now.output;
    Asked& asked = asked_[server];
    for (const ProposeDone& done : output.proposed) proposed(server, asked, done);
    for (const Outcome& outcome : output.outcomes) ended(server, asked, outcome);
    for (const ChangeDone& done : output.changes) changed(server, asked, done);
    for (const TransferDone& done : output.transfers) transferred(server, done);
}

uint64_t OutcomeOracle::overdue(const ServerShadow& server) const {
    const Fifo<Proposal>& proposals = asked_[server].proposals;
    if (proposals.empty() || !proposals[0].entry) return 0;
    const LogIndex first = shadow_.tree[proposals[0].entry].index;
    const bool committed = first.plus(proposals[0].count).previous() <= server.memory.commit;
    if (committed) return proposals[0].ticket;
    const Term term = shadow_.tree[server.memory.log.at(server.memory.commit)].term;
    for (std::size_t i = 0; i < proposals.size(); ++i) {
        // A server reports outcomes by index, so another proposal may have to end first.
        if (!proposals[i].entry || shadow_.tree[proposals[i].entry].term >= term) return 0;
    }
    return proposals[0].ticket;
}

void OutcomeOracle::proposed(const ServerShadow& server, Asked& asked, const ProposeDone& done) {
    Proposal proposal = asked.proposing;
    if (proposal.ticket != done.ticket) {
        findings_.report(kOutcomeTruth,
                         "server {} answers proposal {}, but it received proposal {}", server.id,
                         done.ticket, proposal.ticket);
        return;
    }
    const bool open =
        done.status == ProposeStatus::Accepted || done.status == ProposeStatus::Forwarded;
    if (!open || proposal.count == 0) return;
    if (done.status == ProposeStatus::Accepted) {
        proposal.entry = server.memory.log.find(done.index);
        const EntryTree::Node& node = shadow_.tree[proposal.entry];
        const LogIndex last = done.index.plus(proposal.count).previous();
        const bool appended = proposal.entry && server.memory.role == Role::Leader &&
                              node.term == server.memory.term && node.payload == proposal.payload &&
                              last <= server.memory.log.last_index();
        if (!appended) {
            findings_.report(kOutcomeTruth,
                             "server {} ({}, term {}) reports that it has appended proposal {} "
                             "from index {} on, but its log has {} there",
                             server.id, name_of(server.memory.role), server.memory.term,
                             done.ticket, done.index, shadow_.tree.describe(proposal.entry));
            return;
        }
    }
    asked.proposals.push(proposal);
}

void OutcomeOracle::ended(const ServerShadow& server, Asked& asked, const Outcome& outcome) {
    const auto found = asked.proposals.take(
        [&](const Proposal& proposal) { return proposal.ticket == outcome.ticket; });
    if (!found) {
        findings_.report(kOutcomeTruth,
                         "server {} reports a result for proposal {}, which is not open", server.id,
                         outcome.ticket);
        return;
    }
    const Proposal& proposal = *found;
    if (outcome.kind == OutcomeKind::Unknown) {
        judge_unknown(server, proposal);
        return;
    }
    const EntryId chosen = shadow_.chosen.find(outcome.index);
    const bool same = proposal.entry ? chosen == proposal.entry
                                     : chosen && shadow_.tree[chosen].payload == proposal.payload;
    const auto there = [&] {
        const Fact upto = shadow_.committed(outcome.index);
        return chosen ? since(upto.event,
                              cluster_fact("committed {} at index {}",
                                           same ? "this proposal" : "another entry", outcome.index))
                      : upto;
    };
    if (outcome.kind == OutcomeKind::Committed && !same) {
        findings_.report(
            kOutcomeTruth,
            {there(), fact(server.id, "reports that proposal {} is committed at index {}",
                           outcome.ticket, outcome.index)},
            "server {} reports a proposal as committed that is not", server.id);
    }
    // No entry of an earlier term follows a committed one.
    const bool too_late =
        !chosen && proposal.entry &&
        shadow_.tree[proposal.entry].term < shadow_.tree[shadow_.chosen.last()].term;
    const bool replaced = too_late || (chosen && !(proposal.entry && chosen == proposal.entry));
    if (outcome.kind == OutcomeKind::Lost && !replaced) {
        findings_.report(
            kOutcomeTruth,
            {there(),
             fact(server.id, "reports that another entry has replaced proposal {} at index {}",
                  outcome.ticket, outcome.index)},
            "server {} reports a proposal as lost that is not", server.id);
    }
}

// A voter that has the entry in its log knows its outcome, or will learn it, so it must not report
// Unknown. With several commands in one proposal, some of them may be committed, so Unknown is
// allowed.
void OutcomeOracle::judge_unknown(const ServerShadow& server, const Proposal& proposal) {
    if (!proposal.entry || proposal.count > 1 || server.memory.write_failed) return;
    const LogIndex index = shadow_.tree[proposal.entry].index;
    const bool has_it = index >= server.memory.base && server.memory.log.has(index, proposal.entry);
    if (!has_it || !votes_in(shadow_.configuration_of(server), server.id)) return;
    findings_.report(kOutcomeTruth,
                     "server {} reports an unknown result for proposal {}, but has it at index {} "
                     "of its log, which is committed up to {}",
                     server.id, proposal.ticket, index, server.memory.commit);
}

void OutcomeOracle::changed(const ServerShadow& server, Asked& asked, const ChangeDone& done) {
    const auto found =
        std::find_if(asked.changes.begin(), asked.changes.end(),
                     [&](const Change& change) { return change.ticket == done.ticket; });
    if (found == asked.changes.end()) {
        findings_.report(kOutcomeTruth,
                         "server {} reports a result for membership change {}, which is not open",
                         server.id, done.ticket);
        return;
    }
    const Change change = std::move(*found);
    const Configuration& wanted = change.members;
    asked.changes.erase(found);
    const bool denies_effect = done.status == ChangeStatus::NotLeader ||
                               done.status == ChangeStatus::Busy ||
                               done.status == ChangeStatus::Invalid;
    if (denies_effect && change.step != server.memory.steps) {
        const ConfigurationId newest = shadow_.tree[server.memory.log.last()].configuration;
        const LogIndex index = shadow_.tree.index_of(newest);
        if (index > change.last && shadow_.tree[shadow_.tree[newest].entry].term == change.term) {
            findings_.report(kOutcomeTruth,
                             "server {} reports that membership change {} had no effect, but it "
                             "has appended {} at index {}",
                             server.id, done.ticket, shadow_.tree[newest].configuration.to_string(),
                             index);
        }
    }
    if (done.status != ChangeStatus::Done) return;
    const EntryId committed = server.memory.log.find(server.memory.commit);
    const Configuration& in_force = shadow_.configuration_at(server, committed);
    if (in_force.members() == wanted.members()) return;
    findings_.report(
        kOutcomeTruth,
        "server {} reports that membership change {} to {} is done, but {} is committed", server.id,
        done.ticket, wanted.to_string(), in_force.to_string());
}

void OutcomeOracle::transferred(const ServerShadow& server, const TransferDone& done) {
    const bool leads_no_more =
        done.status == TransferStatus::Done || done.status == TransferStatus::NotLeader;
    if (!leads_no_more || server.memory.role != Role::Leader) return;
    findings_.report(
        kOutcomeTruth,
        "server {} reports for transfer {} that it no longer leads, but it leads term {}",
        server.id, done.ticket, server.memory.term);
}

}  // namespace wavetank
