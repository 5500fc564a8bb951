// Oracle of a follower that receives a snapshot. It keeps each piece that it has room for, also one
// that comes too early, and also over a restart. When its disk is idle, it has told its leader of
// all that it has. A snapshot that its log already contains is acknowledged like entries.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "core/base/inlining.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class ArrivalOracle {
 public:
    // Both outlive the oracle.
    ArrivalOracle(Shadow& shadow, Findings& findings) : findings_(findings), servers_(shadow) {}

    void on_step(const ServerStep& step);

 private:
    // What a server has at least.
    struct Arriving {
        SnapshotMeta meta;
        uint64_t bytes = 0;
        std::map<uint64_t, uint64_t> early;  // sizes by offset
        bool exact = true;                   // it has no other pieces
    };
    struct Server {
        bool running = false;
        std::optional<Arriving> arriving;
        // It owes the leader of `term` an answer about the snapshot up to `owed`.
        Term term;
        LogIndex owed;
        bool disk_was_free = true;  // after its last step no write had to wait
    };

    WAVETANK_RARE static void take(const ServerStep& step, Server& known,
                                   const InstallSnapshot& request);
    WAVETANK_RARE void judge_answers(const ServerStep& step, Server& known);

    Findings& findings_;
    SinceStart<Server> servers_;
};

}  // namespace wavetank
