// Linearizability of any application, without a model of it. The log gives the order of the
// commands. A fresh state machine, without Raft, gets the committed commands in this order. Then:
//
//   - Every reply that a client got must be the one of the fresh state machine at this place.
//   - The order must respect real time: if a command was answered before another one was sent, it
//     stands before it in the log.
//   - For every answered query there must be a place in the log where the fresh state machine gives
//     the same answer. The place must be after all commands and queries that were answered before
//     the query was sent, and before all commands that were sent after its answer.
//
// Because the order of the commands is known, this needs no search: each query takes the first
// place that fits. The time is linear in the log and the history, as long as answers are right.
//
// Evidence: the entries as first applied, and the clients' history. The state machine is its own
// specification, so only Machine::complaint, or a separate Machine::model, finds a mistake that all
// servers make alike.
#pragma once

#include <memory>
#include <vector>

#include "core/application/machine.h"
#include "core/raft/entry.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"
#include "sim/record/history.h"

namespace wavetank {

class Replies {
 public:
    struct When {
        uint64_t event;
        Instant at;
    };
    // A committed entry, as the first server applied it.
    struct Applied {
        LogIndex index;
        Payload payload;
        Instant time;  // of the log
        bool executed = false;
        When first;
    };
    // Entries that are not the next ones are ignored. The first one may have any index.
    void on_apply(const AppliedEntry& entry, When when = {});
    // The same after disks were restored from copies. The servers apply entries again, and others
    // take the place of those that were lost.
    void on_apply_again(const AppliedEntry& entry, When when = {});
    // The same for a library. It applies only commands, so indexes may be missing.
    void on_library_apply(const AppliedEntry& entry, When when = {});
    // Called at the end. `fresh` has applied nothing. A finding has the event in which its entry
    // was first applied, and the commands that led to it.
    void judge(std::unique_ptr<Machine> fresh, const std::vector<Operation>& history,
               Findings& findings) const;

 private:
    std::vector<Applied> log_;
};

}  // namespace wavetank
