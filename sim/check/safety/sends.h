// Oracles of the messages that servers send to each other.
#pragma once

#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Persist before send (paper figure 2: "updated on stable storage before responding to RPCs")
// ---
//
// A message is sent only when its content is durable:
//
//   - RequestVote: the sender's term, its vote for itself, and the log that the message describes.
//   - A granted RequestVoteReply: term and vote.
//   - A successful AppendEntriesReply: the term, and the log in memory up to match_index.
//   - InstallSnapshotReply: the pieces that it acknowledges.
//   - InstallSnapshot: the snapshot.
//
// Evidence: the synced part of the disk's shadow. Known bugs of this kind: D01, V02, V05
// (scenarios/bugs).
//
// --- Message truth ---
//
// The content of a message is true:
//
//   - No message has a term above its sender's.
//   - AppendEntries and InstallSnapshot come only from the winner of their term. AppendEntries
//     carry entries of its log, and the right prev_log_term even if that entry is compacted. Their
//     commit index is not above the leader's own.
//   - RequestVote and PreVote come from servers that may campaign (see roles.h), and describe the
//     sender's log. A RequestVote that may depose a leader was requested by a leader.
//   - Granted votes are in the table of votes (elections.h). A pre-vote is granted only for a later
//     term, to a server whose log is at least as up to date, and not while the voter hears from its
//     leader.
//   - Only the leader of the term sends TimeoutNow. If it goes on leading, it sends it only to a
//     voter that has its whole log.
//   - A proposal that a leader has accepted from a follower is in its log.
//
// Known bugs of this kind: R06, T01, T02, T08 (scenarios/bugs).
//
// --- Ack truth (paper figure 2: matchIndex, "known to be replicated") ---
//
// A successful reply goes to the leader of the term. It acknowledges no more than that leader has
// in its log, and no more than it has sent in this term (exactly prev_log_index + n; known bug
// R03). The acknowledged log equals the leader's. When a leader sets match_index[peer] = i, the
// peer's durable log equals the leader's up to i. Evidence: the disk's shadow.
//
// A peer that has moved to a later term may have lost these entries while its old acknowledgement
// was on the way. Then the evidence is the highest match_index that it has acknowledged in the
// leader's term; each of these was checked when it was sent. Acknowledgements from a disk that was
// wiped later do not count (known bug R14).
//
// --- Log search (paper 5.3: "eventually nextIndex will reach a point where the logs match") ---
//
// A leader whose AppendEntries are rejected tries another index. Thousands of rejections in a row
// at the same index, while the log does not change, mean that the search makes no progress (known
// bug R11). A server that was paused may reject thousands of messages at once, before the leader
// hears of the first rejection. So the next one counts only when the leader has received one.
void check_send(Shadow& shadow, Findings& findings, ServerShadow& from, const Send& send);
// Notes a rejection in the step's input. `server` is still as before the step.
void rejection_received(Shadow& shadow, const ServerShadow& server, const Observation& now);
void ack_truth(Shadow& shadow, Findings& findings, const ServerShadow& leader, ServerId peer,
               LogIndex match);

}  // namespace wavetank::oracles
