// Oracles of the configuration: which one may follow another, and which one a server must use.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Configuration safety (paper section 6; thesis 4.1, 4.3) ---
//
// When a leader appends an entry with a configuration, these conditions hold:
//
//   - The entry can be decoded.
//   - The configuration before it in the log is committed. So at most one change is unfinished, and
//     a joint configuration is left only when it is committed.
//   - An entry of the leader's own term is committed.
//   - Every quorum of the new configuration has a server in common with every quorum of the one
//     before.
//   - The new configuration has one of three forms: the same voters; a joint configuration whose
//     outgoing half is the voters before; or a joint configuration without its outgoing half.
//   - A server that gets a vote has caught up before.
//
// Known bugs of this kind: M01, M02, M03, M10 (scenarios/bugs). Evidence: the entries, the leader's
// commit index after the step, and the disks. Called for the entry `id`, which is already in the
// shadow of the log.
WAVETANK_RARE void configuration_appended(Shadow& shadow, Findings& findings,
                                          const ServerShadow& leader, const Observation& now,
                                          EntryId id);

// True if every quorum of `a` has a server in common with every quorum of `b`. Exact for up to
// kExactMax servers. For more servers it is true if a half of `a` and a half of `b` have majorities
// that always overlap.
inline constexpr std::size_t kExactMax = 12;
bool quorums_overlap(const Configuration& a, const Configuration& b);

// --- Active configuration (paper section 6: "a server always uses the latest configuration in its
// log, regardless of whether the entry is committed") ---
//
// This also holds after a truncation, a start, and a snapshot, and from the moment when the entry
// is in the log (known bugs M08, M11 in scenarios/bugs). Evidence: the log. Called when the shadow
// of the log is as after the step.
WAVETANK_OUTLINE void configuration_is_active(Shadow& shadow, Findings& findings,
                                              ServerShadow& server, const Observation& now);

}  // namespace wavetank::oracles
