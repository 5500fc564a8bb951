// Oracles of snapshots and of log compaction (paper section 7).
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Snapshot truth ---
//
// A snapshot replaces the chosen log up to its index. Term, digest and clock of the last entry, and
// the configuration, are those of that prefix (known bug S07 in scenarios/bugs). The data have the
// stated size and digest. An older snapshot never replaces a newer one. A snapshot that the server
// takes itself covers only applied entries. A leader's snapshot is complete, and its pieces are in
// order. Evidence: the chosen entries, the bytes, and the shadow of the disk.
//
// --- Compaction ---
//
// Only the beginning of a log is removed, and only if it is committed and covered by the newest
// snapshot. The removed entries never come back, and the server remembers the last of them
// correctly. A snapshot replaces the whole log only if the log ended before the snapshot's last
// entry, or had another entry there. Then no old entries stay after the snapshot, neither in memory
// nor on disk (known bug S04). Evidence: the complete log in the shadow.

// Checks what a write does to snapshot and log. Called before the write joins the queue.
WAVETANK_RARE void snapshot_issued(Shadow& shadow, Findings& findings, const ServerShadow& server,
                                   const Write& write);
// Applies the snapshot parts of a write to the shadow of the disk.
WAVETANK_RARE void snapshot_synced(Shadow& shadow, Findings& findings, ServerShadow& server,
                                   const UnsyncedWrite::Rare& write);

// Follows the beginning of the log in memory. Called before the rest of the log is followed.
WAVETANK_RARE void follow_base(Shadow& shadow, Findings& findings, ServerShadow& server,
                               const Observation& now);

// Checks the snapshot events of a step. An installed snapshot covers more than was committed on
// this server (known bug S01), and the snapshot to be loaded is durable. Called after the log was
// followed.
WAVETANK_RARE void snapshot_events(Findings& findings, const ServerShadow& server,
                                   const Observation& now);

// --- Snapshot equals prefix ---
//
// A machine that was loaded from a snapshot equals the first machine that applied the log up to the
// same index, sessions included (known bugs X01 and X02). Evidence: the digests of the machines.
void restored(Shadow& shadow, Findings& findings, ServerShadow& server,
              const SnapshotMeta& snapshot, uint64_t machine_digest);

}  // namespace wavetank::oracles
