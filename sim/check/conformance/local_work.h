// Oracle of what a server does with its own disk, log and state machine. It does each piece of work
// in the drain in which it can, as much as its options allow, and only once.
//
//   - While fewer writes are in flight than allowed, every change goes into the next write. A write
//     has nothing that the disk has got before.
//   - Entries that are committed and durable are applied, in pages of the full size. A leader's
//     snapshot is loaded when it is durable.
//   - The next slice of its own snapshot is asked for when the last one is durable. Slices have the
//     full size, and a snapshot begins again only after a message that may cancel it.
//   - The log keeps snapshot_trailing_entries before a snapshot, and log_memory_entries in memory.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class LocalWorkOracle {
 public:
    // Both outlive the oracle.
    LocalWorkOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), servers_(shadow) {}

    void on_step(const ServerStep& step);
    // False if the server is certainly not taking a snapshot.
    bool may_be_saving(const ServerShadow& server) const { return servers_[server].saves; }

 private:
    struct Server {
        bool running = false;
        bool rests = false;  // it has no work left, until a step changes its state
        HardState written;   // by its last write
        LogIndex issued;     // the end of the log that its writes have
        // Entries have left its log since its last write. The same ones may have come again.
        bool has_removed = false;
        LogIndex base;
        LogIndex snapshot;
        LogIndex in_memory_from;
        // Its own snapshot:
        bool saves = false;
        bool may_be_cancelled = false;
        bool waits_for_slice = false;  // the core waits for the host
    };

    void judge_write(const ServerStep& step, Server& known);
    WAVETANK_OUTLINE void judge_unwritten(const ServerStep& step, Server& known);
    void judge_applying(const ServerStep& step, const Server& known);
    WAVETANK_RARE void judge_log(const ServerStep& step, Server& known);
    WAVETANK_RARE void judge_slices(const ServerStep& step, Server& known);

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Server> servers_;
};

}  // namespace wavetank
