// Oracle of what a leader does for reads, and of its messages without entries. Each of these has a
// cheap way and an expensive one.
//
//   - While its lease lasts, a leader answers a read at once. When the lease is over and nothing
//     is under way, a read renews it.
//   - Any other read begins a ReadIndex round with the next drain, or with the first commit of the
//     term. Nothing else begins one.
//   - AppendEntries without entries needs a reason: the heartbeat interval, a new round, a commit
//     for which somebody waits, or a vote that is given back. A message with entries replaces it.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/conformance/leaders.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class BroadcastOracle {
 public:
    // All outlive the oracle.
    BroadcastOracle(Shadow& shadow, Findings& findings, const LeaderOracle& leaders)
        : shadow_(shadow), findings_(findings), leaders_(leaders), servers_(shadow) {}

    // Requires that the server leads after the step, and that `leaders` has not seen it yet.
    void on_step(const ServerStep& step);

 private:
    struct Leader {
        Term term;
        Instant heartbeat;         // when the next one is due
        uint64_t round = 0;        // the newest in a message
        bool early_reads = false;  // they wait for the first commit
        bool lost_votes = false;   // a follower has said in this term that it has no vote
        // Since its last drain:
        bool may_broadcast = false;
        bool must_begin_round = false;
        bool may_begin_round = false;  // stays until a message shows the round
    };

    void take_commit(const ServerStep& step, Leader& leader);
    WAVETANK_OUTLINE void take_read(const ServerStep& step, Leader& leader, bool by_lease,
                                    bool refused);
    void judge_lease(const ServerStep& step, const Leader& leader, bool by_lease);
    void judge_messages(const ServerStep& step, Leader& leader);
    bool has_committed(const ServerStep& step, LogIndex commit) const;

    Shadow& shadow_;
    Findings& findings_;
    const LeaderOracle& leaders_;
    SinceStart<Leader> servers_;
};

}  // namespace wavetank
