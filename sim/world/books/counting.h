// What a step of one of our own servers adds to the counts of a run.
#pragma once

#include <variant>

#include "core/raft/raft.h"
#include "sim/record/metrics.h"

namespace wavetank {

inline void count_news(RunCounts& counts, const News& news) {
    for (const Event& event : news.events)
        if (std::holds_alternative<SnapshotInstalled>(event)) ++counts.snapshots_installed;
    for (const auto& change : news.changes)
        counts.changes_done += change.status == ChangeStatus::Done ? 1 : 0;
    for (const auto& transfer : news.transfers)
        counts.transfers_done += transfer.status == TransferStatus::Done ? 1 : 0;
    for (const ReadDone& read : news.reads) counts.lease_reads += read.by_lease ? 1 : 0;
}

inline void count_input(RunCounts& counts, const Input& input, const Raft& raft) {
    const auto* slice = std::get_if<SnapshotSlice>(&input);
    if (slice == nullptr || !slice->last) return;
    if (raft.snapshot() && raft.snapshot()->index() == slice->index) ++counts.snapshots_taken;
}

}  // namespace wavetank
