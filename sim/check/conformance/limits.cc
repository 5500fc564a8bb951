// Calls each oracle only for the steps that concern it.
#include "sim/check/conformance/limits.h"

namespace wavetank {

Limits::Limits(SafetyOracles& safety, Findings& findings)
    : safety_(safety),
      shadow_(safety.shadow()),
      bounds_(shadow_, findings),
      repetition_(shadow_, findings),
      transfers_(shadow_, findings) {}

inline void Limits::on_followed(const ServerShadow& server, const Observation& now) {
    const MemoryShadow& memory = server.memory;
    const EntryId last = memory.log.last();
    if (shadow_.tree[last].configuration != memory.before.configuration) {
        transfers_.members_changed(server);
    }
    if (now.role == Role::Leader &&
        (now.commit_index > memory.commit || last != memory.before.last)) {
        bounds_.leader_moved(server, now, memory.before.last);
    }
    if (now.snapshot > memory.snapshot) {
        bounds_.snapshot_taken(server, now);
        transfers_.snapshot_taken(server, now);
    }
    const bool applies = now.last_applied > memory.announced_applied;
    if (applies) bounds_.judge_memory(server, now);
    if (applies || now.output->slice_wanted) bounds_.judge_snapshots(server, now);
}

void Limits::on_step(ServerShadow& server, const Observation& now) {
    if (!safety_.note_input(server, now)) return;
    if (asks_for_something(now)) {
        bounds_.before_step(server, now);
        repetition_.before_step(server, now);
        transfers_.before_step(server, now);
    }
    if (!safety_.follow(server, now)) return;
    if (server.memory.changed || now.output->slice_wanted) on_followed(server, now);
    safety_.take_over(server, now);
    if (std::holds_alternative<Written>(*now.input) || now.part == StepPart::Drain) {
        if (now.drained()) bounds_.disk_moved(server, now);
    }
    bounds_.after_step(server, now,
                       {safety_.open_proposals(server), safety_.reads().waiting(server)});
}

void Limits::on_write(ServerId id, const Write& write) {
    if (!write.pieces.empty() || write.snapshot)
        bounds_.snapshot_written(shadow_.server(id), write);
}

void Limits::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    bounds_.on_send(from, to, send);
    repetition_.on_send(from, to, send);
    transfers_.on_send(from, to, send);
}

void Limits::on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match) {
    bounds_.on_match(leader, peer, match);
    transfers_.on_match(leader, peer, match);
}

}  // namespace wavetank
