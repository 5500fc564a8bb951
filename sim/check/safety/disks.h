// Oracles of the disk: what a server writes to it, what it holds, and what a server finds on it.
#pragma once

#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// --- Write truth ---
//
// A server writes to its disk what it holds in memory. Writes have increasing ids, and each
// continues the log where the one before it ends. After a write, the log on disk equals the log in
// memory, as far as it goes. No old entries are left behind its end (known bug S04 in
// scenarios/bugs). Evidence: the writes, and the shadow of the log.
//
// `write_issued` is called before the shadow follows the step, `writes_match_memory` after the
// shadow of the log has followed it.
void write_issued(Shadow& shadow, Findings& findings, ServerShadow& server, const Write& write);
void writes_match_memory(Shadow& shadow, Findings& findings, ServerShadow& server);

// The disk has synced every write up to `upto`. The durable term never decreases, the durable vote
// does not change within its term, and chosen entries stay on the disks of a majority (see
// commits.h).
void synced(Shadow& shadow, Findings& findings, ServerShadow& server, WriteId upto);

// --- Recovery (paper figure 2, persistent state) ---
//
// A server starts from a legal crash image of its disk. That is: everything synced, then whole
// unsynced writes in order, then possibly the first parts of the next write. The parts of a write
// are, in this order: hard state, pieces of a snapshot, snapshot with compaction, truncation, and
// entries. So nothing that was synced is lost, and nothing is found that was never written.
// Evidence: the shadow of the disk. The content at the first start of a server is not checked.
void recovery(Shadow& shadow, Findings& findings, ServerShadow& server, const Recovered& recovered);

// The disk has lost its whole content. The chosen entries must survive on the other disks.
void wiped(Shadow& shadow, Findings& findings, ServerShadow& server);

}  // namespace wavetank::oracles
