// PendingCommands: finds a client's command among the entries that a leader has not applied yet.
// A client repeats a command that takes long. If each copy got an entry, the next ones would take
// even longer, and a short delay would become a lasting overload.
//
// It reads the log itself, so it also knows forwarded commands, and those of earlier leaders. It is
// a hash table with chains of log indexes. A chain ends at the first applied one, so nothing is
// ever removed from it.
#pragma once

#include <vector>

#include "core/base/ring.h"
#include "core/env/request_id.h"
#include "core/raft/raft.h"

namespace wavetank {

class PendingCommands {
 public:
    // The index of the command's entry after `applied`; zero if there is none, or if its payload is
    // not in memory. Requires that `leader` leads, and has the entry after `applied` in memory.
    LogIndex find(const Raft& leader, LogIndex applied, CommandName name);

 private:
    struct Known {
        CommandName name;  // its sequence is zero if the entry is no such command
        LogIndex older;    // the previous entry in the same bucket
    };
    LogIndex& bucket_of(CommandName name);

    Term term_;                      // within it, the log only grows
    LogIndex first_;                 // of entries_[0]
    Ring<Known> entries_;            // without gaps
    std::vector<LogIndex> buckets_;  // the newest entry of each; their number is a power of two
};

}  // namespace wavetank
