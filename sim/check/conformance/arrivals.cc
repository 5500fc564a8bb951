// A piece counts only if the server certainly had room for it.
#include "sim/check/conformance/arrivals.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {

void ArrivalOracle::take(const ServerStep& step, Server& known, const InstallSnapshot& request) {
    const LogIndex index = request.meta.index();
    known.term = request.term;
    if (index <= step.now.commit_index) {
        // A late snapshot in a single piece also replaces the pieces of a newer one.
        for (const Event& event : step.now.output->events) {
            if (std::holds_alternative<SnapshotInstalled>(event)) known.arriving.reset();
        }
        known.owed = index;
        return;
    }
    if (!known.arriving || known.arriving->meta != request.meta) {
        known.arriving = Arriving{.meta = request.meta};
        known.owed = LogIndex();
    }
    Arriving& arriving = *known.arriving;
    if (request.data.size() > 0 && request.offset >= arriving.bytes) {
        uint64_t waiting = 0;
        for (const auto& [offset, size] : arriving.early) waiting += size;
        const bool in_order = request.offset == arriving.bytes;
        const bool has_room =
            known.disk_was_free &&
            (in_order || (arriving.exact && waiting <= step.server.options.window_bytes_max));
        if (!has_room || !arriving.exact) {
            arriving.exact = false;
            return;
        }
        arriving.early.emplace(request.offset, request.data.size());
        auto first = arriving.early.begin();
        for (; first != arriving.early.end() && first->first <= arriving.bytes; ++first) {
            if (first->first == arriving.bytes) arriving.bytes += first->second;
        }
        arriving.early.erase(arriving.early.begin(), first);
    }
    known.owed = index;
}

void ArrivalOracle::judge_answers(const ServerStep& step, Server& known) {
    const bool covered = known.owed <= step.now.commit_index;
    const uint64_t bytes = known.arriving && !covered ? known.arriving->bytes : 0;
    for (const Send& send : step.now.output->sends) {
        const auto* entries = std::get_if<AppendEntriesReply>(&send.message);
        const auto* piece = std::get_if<InstallSnapshotReply>(&send.message);
        if ((entries != nullptr && entries->success && entries->match_index >= known.owed) ||
            (piece != nullptr && piece->index == known.owed && piece->next_offset >= bytes)) {
            known.owed = LogIndex();
            return;
        }
    }
    if (!step.now.drained() || step.server.disk.unsynced_count > 0) return;
    findings_.report(kTransfers,
                     "server {} (term {}) does not tell its leader that it has {} of the snapshot "
                     "up to index {}, although its disk is idle",
                     step.server.id, known.term,
                     covered ? std::string("the entries") : phrase("{} bytes", bytes), known.owed);
    known.owed = LogIndex();
}

void ArrivalOracle::on_step(const ServerStep& step) {
    const ServerShadow& server = step.server;
    Server& known = servers_[server];
    if (!known.running) {
        known.running = true;
        const auto& partial = server.disk.partial;
        if (partial && !partial->meta.is_draft()) {
            known.arriving = Arriving{.meta = partial->meta, .bytes = partial->bytes};
        }
    }
    const auto* request = step.refused ? nullptr : step.received<InstallSnapshot>();
    const bool accepted = request != nullptr && request->term == step.now.current_term;
    if (accepted) take(step, known, *request);
    if (known.term != step.now.current_term) known.owed = LogIndex();
    // Entries have replaced the snapshot, or the server's own one does.
    const bool replaced =
        known.arriving &&
        (known.arriving->meta.index() <= step.now.commit_index || step.now.output->slice_wanted);
    const bool installed = accepted && request->meta.index() <= step.now.commit_index &&
                           request->meta.index() == known.owed;
    if (known.owed && !replaced) judge_answers(step, known);
    if (replaced) {
        if (!installed) known.owed = LogIndex();
        known.arriving.reset();
        if (known.owed) judge_answers(step, known);
    }
    known.disk_was_free =
        step.now.drained() && server.disk.unsynced_count < server.options.writes_in_flight_max;
}

}  // namespace wavetank
