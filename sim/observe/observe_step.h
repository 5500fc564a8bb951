// The one place in which an observer is told what a core has done. Oracles do not include this, so
// they do not depend on the core itself.
#pragma once

#include "core/raft/raft.h"
#include "sim/observe/observation.h"

namespace wavetank {

// What an observer must know of a step, besides the core and what went in and out.
struct StepCircumstances {
    ClockReading clock;
    bool write_leaves = true;  // false: the server crashes before its write reaches the disk
    bool dies = false;
    StepPart part = StepPart::Whole;
};
// Tells the observer what a core has done in one step and drain: its match index for the peer that
// has answered, its write, and its state.
inline void observe_step(Observer& observer, const Raft& raft, const Input& input,
                         const Output& output, const StepCircumstances& now) {
    if (const auto* recv = std::get_if<Recv>(&input)) {
        const auto* reply = std::get_if<AppendEntriesReply>(&recv->message);
        if (reply != nullptr && reply->term == raft.current_term()) {
            const Progress* peer = raft.progress(recv->from);
            if (peer != nullptr) observer.on_match(raft.id(), recv->from, peer->match_index);
        }
    }
    if (output.write.id && now.write_leaves) observer.on_write(raft.id(), output.write);
    observer.on_step(
        Observation{.server = raft.id(),
                    .clock = now.clock,
                    .input = &input,
                    .current_term = raft.current_term(),
                    .voted_for = raft.voted_for(),
                    .role = raft.role(),
                    .commit_index = raft.commit_index(),
                    .last_applied = raft.last_applied(),
                    .log = &raft.log(),
                    .configuration = &raft.configuration(),
                    .snapshot = raft.snapshot() ? raft.snapshot()->index() : LogIndex(),
                    .snapshot_bytes = raft.snapshot() ? raft.snapshot()->bytes : 0,
                    .uncommitted_bytes = raft.uncommitted_bytes(),
                    .deferred_messages = raft.deferred_messages(),
                    .output = &output,
                    .dies = now.dies,
                    .part = now.part,
                    .log_clock_ahead = raft.log_clock_ahead()});
}

}  // namespace wavetank
