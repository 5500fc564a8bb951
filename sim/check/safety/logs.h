// Oracles of the log in memory: which entries may be appended, by which server, and which may be
// removed.
//
// All of them check the same few entries, so they share one pass over the changes of a step. If a
// step changed nothing, this costs one comparison with the digest that the core's log shows. That
// digest is checked, too, but it is used only to save time. So the whole log in memory is compared
// entry by entry from time to time: every 2^14 steps of a server, or every 2n steps if the log has
// n entries and 2n is more. So the scan never costs more than half an entry per step.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank::oracles {

// Updates the shadow of `server`'s log to `now.log`, and checks the changes:
//
// Log matching (paper 5.3): index and term of an entry determine it and all entries before it.
// Evidence: the tree of all entries ever seen in any log, write or recovered disk. Terms never
// decrease along a log, and never exceed the server's own term.
//
// Leader append-only (paper 5.3): a leader removes nothing, and appends only entries of its term.
//
// No phantom: an entry is seen first in the memory of the leader of its term. (Entries that servers
// held at the start of the run are excepted.) All other servers accept entries only from the leader
// of their current term: what they append is in that leader's log.
//
// Entry time (core/raft/entry.h): an entry of a leader carries the time at which it was appended.
// It is an interval that contains true time, if the error of the clock is known. Leases end by this
// time. Evidence: true time.
//
// Truncation (paper figure 2, AppendEntries 3): entries are removed only when others replace them,
// and never at or below the server's commit index. (Compaction is not truncation: see snapshots.h.)
WAVETANK_OUTLINE WAVETANK_FLATTEN void follow_log(Shadow& shadow, Findings& findings,
                                                  ServerShadow& server, const Observation& now);
// True if the ends of the log are as before. Then only the periodic scan needs follow_log.
inline bool is_unchanged(const MemoryShadow& memory, const Log& log) {
    return log.last_index() == memory.log.last_index() && log.last_chain() == memory.chain &&
           log.base().index == memory.base;
}

// Compares all of `log` that is in memory with the shadow, like the periodic scan. Called at the
// end of a run, if the caller still has the servers.
WAVETANK_RARE void compare_whole_log(Shadow& shadow, Findings& findings, ServerShadow& server,
                                     const Log& log);

// An entry that was seen after the entry `before`. `where` completes "server 3 has it ...". If the
// entry is new, log matching is checked.
struct Sighting {
    EntryId before;
    const Entry& entry;
    const char* where;
};
WAVETANK_OUTLINE void judge_new_entry(Shadow& shadow, Findings& findings,
                                      const ServerShadow& server, const Sighting& sighting,
                                      EntryId id);
inline EntryId intern(Shadow& shadow, Findings& findings, const ServerShadow& server,
                      const Sighting& sighting) {
    const auto [id, is_new] = shadow.tree.find_or_add(sighting.before, sighting.entry);
    if (is_new) judge_new_entry(shadow, findings, server, sighting, id);
    return id;
}

}  // namespace wavetank::oracles
