// Oracles of roles: which server may become candidate or leader, in which steps, and for which
// reasons a role ends.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Role edges (paper figure 4, with the pre-candidate of thesis 9.6 and the transfer of 3.10)
// ---
//
// The allowed changes are: follower -> pre-candidate -> candidate -> leader; any role -> follower;
// a pre-candidate or candidate whose timeout ends -> pre-candidate; and a pre-candidate that has
// campaigned in its term -> leader, if the votes come late. A follower becomes candidate directly
// only when it processes a TimeoutNow from the leader of its term. Evidence: the role before and
// after the step, and the events in between. The events are needed because one step may contain
// several changes (a sole voter goes from follower to leader in one step).
//
// Four more conditions are checked. A new candidacy has a new term, and the candidate votes for
// itself. Becoming a pre-candidate changes neither term nor vote. A leader that steps down reports
// a reason, and the reason is true. And the core has refused no message that only an incorrect
// server can send.
//
// --- Candidacy (paper section 6; thesis 4.2.2, 9.6) ---
//
// A server campaigns only if it is a voter in the configuration in force in its log. A voter of the
// configuration before may also campaign, while it does not know that the new one is committed. A
// server whose disk was wiped does not campaign before it has got back what was chosen by then. A
// candidacy that no leader has requested needs pre-votes of a majority of each half. Evidence: the
// configurations in the log, and the replies that were sent.
//
// Called before the shadow of the log follows the step.
WAVETANK_RARE void role_edges(Shadow& shadow, Findings& findings, ServerShadow& server,
                              const Observation& now);

// A part of a message counts as contact only if it comes from the server's leader. Requires that
// the input is Receiving.
void part_received(const Shadow& shadow, Findings& findings, ServerShadow& server,
                   const Observation& now);

// --- Later term (paper figure 2: "if RPC request or response contains term T > currentTerm") ---
//
// A server that receives an answer of a later term adopts that term, also from a refused pre-vote.
// Otherwise servers could refuse each other for ever (known bug P02 in scenarios/bugs). A server
// whose disk has failed is excepted, because it no longer takes part in the protocol.
void later_terms_count(Findings& findings, const ServerShadow& server, const Observation& now);

// --- Leader stickiness (thesis 4.2.3) ---
//
// If a follower has heard from its leader within the minimum election timeout, by its own clock, it
// does not adopt the term of another server's RequestVote, and does not grant that server a
// pre-vote. The exception is a candidate that a leader has asked to campaign. So a server that was
// removed or disconnected does not disturb the cluster. Evidence: the messages processed, and the
// clock.
void leader_stickiness(Shadow& shadow, Findings& findings, ServerShadow& server,
                       const Observation& now);
// True if `server` has recently heard from the leader of its term, and that leader is not `other`.
WAVETANK_RARE bool leader_is_fresh(const Shadow& shadow, const ServerShadow& server,
                                   ServerId other);

}  // namespace wavetank::oracles
