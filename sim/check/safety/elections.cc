// Votes and winners. A vote can be seen in three places: in memory, on disk, and in a granted
// reply. Votes from all three go into one table, and each new one is compared with the table.
// Elections are rare, so this code need not be fast.
#include "sim/check/safety/elections.h"

#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

const char* in_words(VoteSeen where) {
    switch (where) {
        case VoteSeen::InMemory:
            return "in its memory";
        case VoteSeen::OnDisk:
            return "on its disk";
        case VoteSeen::InGrant:
            return "in a granted RequestVoteReply";
    }
    return "?";
}

// Paper 5.4.1: a voter refuses its vote if its own log is more up to date than the candidate's.
void vote_was_earned(Shadow& shadow, Findings& findings, const ServerShadow& voter,
                     const Observation& now) {
    const ServerShadow* candidate = shadow.find_server(now.voted_for);
    const Campaign* asked =
        candidate == nullptr ? nullptr : candidate->campaigns.find(now.current_term);
    if (asked == nullptr) {
        findings.report(kVoteTruth,
                        "server {} votes for server {} in term {}, which has never asked for votes "
                        "in that term",
                        voter.id, now.voted_for, now.current_term);
        return;
    }
    if (!shadow.has_joined(voter) && !asked->two_voters) {
        findings.report(kVoteTruth,
                        "server {} votes for server {} in term {}, but its disk was wiped, and it "
                        "does not have all entries that were committed by then, up to index {}",
                        voter.id, now.voted_for, now.current_term, voter.disk.chosen_when_new);
    }
    if (is_up_to_date(shadow, voter, *asked)) return;
    const std::string log = asked->last_index ? phrase("a log up to entry {} of term {}",
                                                       asked->last_index, asked->last_term)
                                              : "an empty log";
    findings.report(kVoteTruth,
                    {fact(now.voted_for, "campaigns with {}", log),
                     fact(voter.id, "votes for it, but has {}",
                          shadow.tree.describe_log(voter.memory.log.last()))},
                    "server {} votes in term {} for a candidate whose log is less up to date than "
                    "its own",
                    voter.id, now.current_term);
}

}  // namespace

bool is_up_to_date(const Shadow& shadow, const ServerShadow& voter, const Campaign& asked) {
    // A server that has lost its disk may have entries that the only other voter has sent and lost.
    const DiskShadow& disk = voter.disk;
    const bool keeps_vote =
        disk.has_initial && !disk.hard_state.put_back && !disk.hard_state.unproven;
    if (asked.two_voters && (!disk.hard_state.joined || disk.hard_state.unproven) && !keeps_vote)
        return true;
    const EntryTree::Node& own = shadow.tree[voter.memory.log.last()];
    return asked.last_term != own.term ? asked.last_term > own.term : asked.last_index >= own.index;
}

void note_vote(Findings& findings, ServerShadow& server, const Vote& vote) {
    VoteRecord& record = server.votes.of(vote.term);
    if (record.on_lost_disk && record.candidate != vote.candidate) record = VoteRecord();
    if (record.candidate && record.candidate != vote.candidate) {
        findings.report(kVoteTruth,
                        {since(record.event, fact(server.id, "votes for server {} in term {}",
                                                  record.candidate, vote.term)),
                         fact(server.id, "votes for server {} in term {}, {}", vote.candidate,
                              vote.term, in_words(vote.where))},
                        "server {} votes twice in term {}", server.id, vote.term);
        return;
    }
    if (!record.candidate) record.event = findings.event();
    record.candidate = vote.candidate;
    if (vote.where == VoteSeen::OnDisk) record.durable = true;
    if (vote.where == VoteSeen::InGrant) record.promised = true;
}

void forget_unsaid_votes(ServerShadow& server, Term term) {
    server.votes.keep_if(term,
                         [](const VoteRecord& vote) { return vote.durable || vote.promised; });
}

void vote_truth(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now) {
    const bool campaigns = now.role == Role::Candidate || now.role == Role::Leader;
    if (campaigns && now.voted_for != server.id) {
        findings.report(kVoteTruth, "server {} is {} of term {}, but its vote is for server {}",
                        server.id, name_of(now.role), now.current_term, now.voted_for);
    }
    if (now.current_term == server.memory.term && now.voted_for == server.memory.vote) return;
    if (now.current_term == server.memory.term && server.memory.vote) {
        const VoteRecord* vote = server.votes.find(now.current_term);
        const std::string changed =
            now.voted_for ? phrase("votes for server {}", now.voted_for) : "has no vote any more";
        findings.report(kVoteTruth,
                        {since(vote == nullptr ? 0 : vote->event,
                               fact(server.id, "votes for server {} in term {}", server.memory.vote,
                                    server.memory.term)),
                         fact(server.id, "{} in term {}", changed, now.current_term)},
                        "server {} ({}) changes its vote within term {}, so it could vote twice",
                        server.id, name_of(now.role), now.current_term);
    }
    if (!now.voted_for) return;
    note_vote(findings, server, {now.current_term, now.voted_for, VoteSeen::InMemory});
    if (now.voted_for != server.id) {
        vote_was_earned(shadow, findings, server, now);
    } else if (!campaigns) {
        findings.report(kVoteTruth,
                        "server {} votes for itself in term {} as {}, not as a candidate",
                        server.id, now.current_term, name_of(now.role));
    }
}

void election_won(Shadow& shadow, Findings& findings, const ServerShadow& winner, Term term) {
    if (const LeadershipRecord* earlier = shadow.leaderships.find(term)) {
        findings.report(
            kElectionSafety,
            {since(earlier->event, fact(earlier->server, "becomes leader of term {}", term)),
             fact(winner.id, "becomes leader of term {}", term)},
            "term {} has two leaders", term);
        if (earlier->server != winner.id) return;  // the first winner stays in the shadow
    }
    const auto voted = [&](const ServerShadow& voter) {
        const VoteRecord* vote = voter.votes.find(term);
        return vote != nullptr && vote->durable && vote->candidate == winner.id;
    };
    const EntryId elected_with = shadow.tree.before_term(winner.memory.log.last(), term);
    const Configuration& configuration = shadow.configuration_at(winner, elected_with);
    if (!shadow.majority(configuration, voted)) {
        findings.report(
            kElectionSafety,
            {fact(winner.id, "becomes leader of term {}", term),
             cluster_fact("has votes for it on disk at {}", shadow.who(configuration, voted))},
            "server {} leads term {} without the votes of a majority", winner.id, term);
    }
    const LogIndex owed = shadow.chosen_before(term);
    if (!winner.memory.log.has(owed, shadow.chosen.at(owed))) {
        const LogIndex agreed = shadow.chosen_in(winner.memory.log);
        const LogIndex missing = agreed.next();
        const EntryId own =
            winner.memory.log.last_index() < missing ? EntryId() : winner.memory.log.at(missing);
        findings.report(kLeaderCompleteness,
                        {shadow.committed(missing),
                         fact(winner.id, "becomes leader of term {}; its log has {} there", term,
                              shadow.tree.describe(own))},
                        "server {} wins term {} although its log lacks committed entries",
                        winner.id, term);
    }
    shadow.leaderships.of(term) =
        LeadershipRecord{winner.id, elected_with, winner.memory.log.last(), findings.event()};
}

}  // namespace wavetank::oracles
