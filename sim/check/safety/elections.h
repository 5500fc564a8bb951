// Oracles of elections: one vote per server and term, one winner per term, and a winner that has
// all chosen entries.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Vote truth (paper 5.2: "vote for at most one candidate in a given term") ---
//
// In one term a server votes for at most one candidate: in memory, on disk, in granted replies, and
// across crashes. Within a term its vote changes only from none to one candidate. There are two
// exceptions. A vote that was neither durable nor sent when the server crashed does not count. And
// after its disk was wiped, a server may vote again. Evidence: a table of all votes ever seen in
// any of the three places.
//
// A server votes only for a candidate that has sent a RequestVote in this term. By that
// RequestVote, the candidate's log is at least as up to date as the voter's (paper 5.4.1). A server
// whose disk was wiped does not vote before it has got back everything that was chosen by then,
// except for the only other voter (core/raft/no_vote.cc says why).
WAVETANK_RARE void vote_truth(Shadow& shadow, Findings& findings, ServerShadow& server,
                              const Observation& now);

// Paper 5.4.1: the log that `asked` describes is at least as up to date as the voter's. It need not
// be if the voter has no vote, and the candidate is the only other voter (core/raft/no_vote.cc).
WAVETANK_RARE bool is_up_to_date(const Shadow& shadow, const ServerShadow& voter,
                                 const Campaign& asked);

enum class VoteSeen : uint8_t { InMemory, OnDisk, InGrant };
struct Vote {
    Term term;
    ServerId candidate;
    VoteSeen where;
};
// Adds a vote to the table. Requires a candidate.
WAVETANK_RARE void note_vote(Findings& findings, ServerShadow& server, const Vote& vote);
// `server` starts in `term`. Removes its votes that were neither durable nor sent: they were lost
// with its memory.
void forget_unsaid_votes(ServerShadow& server, Term term);

// --- Election safety (paper 5.2) and leader completeness (paper 5.4) ---
//
// Election safety: every term has at most one winner. The winner's votes are counted again. A
// majority of each half of the configuration must have a *durable* vote for it in that term, and no
// other server counts. The configuration is the one in force in the log with which it campaigned.
//
// Leader completeness: the winner's log has every entry that was chosen in a lower term.
//
// Evidence: the winners of all terms, the votes seen on disks, and the chosen entries with the term
// of the leader that committed them. Called when the shadow of `winner`'s log shows its state as
// leader of `term`.
WAVETANK_RARE void election_won(Shadow& shadow, Findings& findings, const ServerShadow& winner,
                                Term term);

}  // namespace wavetank::oracles
