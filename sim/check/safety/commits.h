// Oracles of the commit index and of the applied entries.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Monotonic (paper figure 2: current term, commit index and last applied increase) ---
//
// Between a start and a crash, none of the three decreases, and neither does the index of the
// newest snapshot. Always applied <= commit <= last log index. The term does not decrease across
// crashes either; the recovery oracle (disks.h) checks that.
inline bool is_monotonic(const ServerShadow& before, const Observation& now) {
    return now.current_term >= before.memory.term && now.commit_index >= before.memory.commit &&
           now.last_applied >= before.memory.announced_applied &&
           now.last_applied <= now.commit_index && now.commit_index <= now.log->last_index() &&
           now.snapshot >= before.memory.snapshot;
}
// Reports which of these conditions is violated.
WAVETANK_RARE void report_not_monotonic(Findings& findings, const ServerShadow& before,
                                        const Observation& now);

// --- Durable quorum (paper 5.3, 5.4.2) ---
//
// When a leader's commit index advances to N, entry N is of its current term (figure 8: an entry of
// an earlier term is not committed by counting copies). Its log up to N is on the *disks* of a
// majority of each half of the configuration in force at the leader; other servers do not count.
// From then on these entries are *chosen*. No winner of a later term may lack what is chosen now,
// and nothing else may have been chosen at these indexes. Evidence: the synced part of each disk's
// shadow, not the leader's match_index.
//
// On any other server the commit index may only cover entries that are chosen and equal to those in
// its own log. It may only advance as far as the leader of its term has verified its log. That is
// the largest prev_log_index + n of the fitting messages that it has received in this term (paper
// figure 2, AppendEntries 5: "index of last new entry"; known bugs C03 and L13 in scenarios/bugs),
// or the snapshot that it was sent.
//
// Called when the shadow of `server`'s log is as in `now`, while `server.commit` is still the one
// before the step.
WAVETANK_OUTLINE WAVETANK_FLATTEN void commit_advanced(Shadow& shadow, Findings& findings,
                                                       ServerShadow& server,
                                                       const Observation& now);

// Notes how far the received message verifies the log of `server`. The shadow of that log must
// already be as after the step. Requires: the input of `now` is a Recv.
void note_verified(const Shadow& shadow, ServerShadow& server, const Observation& now);

// A chosen entry stays for ever on the disks of a majority of each half of the configuration with
// which the last entry was chosen; of two voters, one is enough. Called when a disk has lost chosen
// entries; before, it agreed with the chosen log up to `held_before`. A single server may lose such
// an entry: it can hold an entry of an old leader, lose it to a later leader, and get it back after
// others have chosen it.
WAVETANK_RARE void chosen_survives(Shadow& shadow, Findings& findings, const ServerShadow& server,
                                   LogIndex held_before);

// --- State machine safety (paper 5.4.3) ---
//
// Between a start and a crash, a server applies every index once, in order and without gaps. It
// applies only entries up to its commit index that are chosen and on its own disk. At the same
// index all servers apply the same entry, all or none of them execute its command, and their
// machines then have the same digest. Evidence: the result of the first server that applied the
// index.
void state_machine_safety(Shadow& shadow, Findings& findings, ServerShadow& server,
                          const AppliedEntry& application);

}  // namespace wavetank::oracles
