// Compares the state after each drain with the writes that are in flight.
#include "sim/check/conformance/local_work.h"

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// A full write leaves the other entries to the next one.
bool is_full(const Write& write, const Sizes& sizes) {
    uint64_t bytes = 0;
    for (const EntryRange& range : write.append) bytes += range.payload_bytes();
    return bytes >= sizes.write_bytes;
}

// False if it may hold back a change. After a drain it does so only for lack of room.
bool has_room_to_write(const ServerShadow& server) {
    return server.disk.unsynced_count < server.options.writes_in_flight_max;
}

}  // namespace

void LocalWorkOracle::judge_write(const ServerStep& step, Server& known) {
    const Write& write = step.now.output->write;
    const ServerId id = step.server.id;
    const bool same_state = write.hard_state && *write.hard_state == known.written;
    if (same_state) {
        findings_.report(kDiskWork, "server {} writes term {} and its vote again in write {}", id,
                         known.written.current_term, write.id);
    }
    if (write.truncate_from && *write.truncate_from <= known.issued && !known.has_removed) {
        findings_.report(kDiskWork,
                         "server {} writes its log again from index {} on in write {}, although "
                         "these entries have not changed",
                         id, *write.truncate_from, write.id);
    }
    if (!write.hard_state && !write.truncate_from && write.append.empty() && write.pieces.empty() &&
        !write.snapshot && !write.compaction) {
        findings_.report(kDiskWork, "server {} starts write {}, which has no content", id,
                         write.id);
    }
    if (write.hard_state) known.written = *write.hard_state;
    known.issued = step.server.disk.issued_last();
    known.has_removed = false;
}

void LocalWorkOracle::judge_unwritten(const ServerStep& step, Server& known) {
    const ServerShadow& server = step.server;
    const Write& write = step.now.output->write;
    if (!write.id && !has_room_to_write(server)) return;
    const LogIndex last = server.memory.log.last_index();
    const bool has_state = known.written.current_term == step.now.current_term &&
                           known.written.voted_for == step.now.voted_for;
    const bool has_log =
        (known.issued == last && !known.has_removed) || is_full(write, server.options.sizes);
    if (has_state && has_log && server.disk.issued_snapshot() == step.now.snapshot) return;
    const HardState& written = known.written;
    Described missing;
    if (written.current_term != step.now.current_term) {
        missing = described("its term {}; its writes have term {}", step.now.current_term,
                            written.current_term);
    } else if (!has_state) {
        missing = described("its vote for {} in term {}; its writes have a vote for {}",
                            server_or(step.now.voted_for, "nobody"), step.now.current_term,
                            server_or(written.voted_for, "nobody"));
    } else if (!has_log && known.issued != last) {
        missing = described("its log up to index {}; its writes go up to {}", last, known.issued);
    } else if (!has_log) {
        missing = described("the entries that have replaced others up to index {}", last);
    } else {
        missing = described("its snapshot up to index {}; its writes have one up to {}",
                            step.now.snapshot, server.disk.issued_snapshot());
    }
    findings_.report(kDiskWork, "server {} has room for a write, but does not write {}", server.id,
                     missing);
}

void LocalWorkOracle::judge_applying(const ServerStep& step, const Server& known) {
    const ServerShadow& server = step.server;
    const Output& output = *step.now.output;
    const LogIndex applied = step.now.last_applied;
    if (step.now.snapshot > applied) {
        if (!server.disk.snapshot || server.disk.snapshot->index() != step.now.snapshot) return;
        findings_.report(kApplying,
                         "server {} has the snapshot up to index {} on disk, but does not load it",
                         server.id, step.now.snapshot);
        return;
    }
    const LogIndex ready = std::min(step.now.commit_index, durable_end(server));
    if (ready <= applied || known.has_removed) return;
    const uint64_t page = output.apply_upto.next().value() - output.apply_from.value();
    if (output.more_to_apply && page >= server.options.apply_entries_max) return;
    findings_.report(kApplying,
                     "server {} applies its log only up to index {}, although it is committed and "
                     "on its disk up to index {}",
                     server.id, applied, ready);
}

void LocalWorkOracle::judge_log(const ServerStep& step, Server& known) {
    const ServerShadow& server = step.server;
    const Options& options = server.options;
    const LogIndex base = server.memory.base;
    const LogIndex from = step.now.log->in_memory_from();
    const bool installs = step.now.snapshot > step.before.commit && base == step.now.snapshot;
    const uint64_t trailing = step.now.snapshot.value() - base.value();
    // Whether the payloads from `first` to `last` exceed a limit; 0: there is none.
    const auto exceed = [&](LogIndex first, LogIndex last, uint64_t limit) {
        const auto bytes = [&](LogIndex i) {
            return shadow_.tree[server.memory.log.find(i)].bytes;
        };
        return limit > 0 && bytes(last) - bytes(first.previous()) > limit;
    };
    if (base > known.base && !installs && trailing < options.snapshot_trailing_entries &&
        !exceed(base, step.now.snapshot, options.snapshot_trailing_bytes)) {
        findings_.report(kDiskWork,
                         "server {} removes its log up to index {} for a snapshot up to {}; it "
                         "must keep {} entries before that",
                         server.id, base, step.now.snapshot, options.snapshot_trailing_entries);
    }
    if (base > known.base && installs) known.has_removed = true;
    const bool enough = options.log_memory_entries > 0 &&
                        from.plus(options.log_memory_entries) <= step.now.last_applied.next();
    if (from > known.in_memory_from && from > base.next() && !enough &&
        !exceed(std::max(known.in_memory_from, known.base.next()), server.memory.log.last_index(),
                options.log_memory_bytes)) {
        findings_.report(kDiskWork,
                         "server {} has applied index {}, and removes the entries before {} from "
                         "memory; it must keep {} applied entries there (0: all)",
                         server.id, step.now.last_applied, from, options.log_memory_entries);
    }
    known.base = base;
    known.in_memory_from = from;
}

void LocalWorkOracle::judge_slices(const ServerStep& step, Server& known) {
    const ServerShadow& server = step.server;
    const Output& output = *step.now.output;
    known.may_be_cancelled |= step.received<InstallSnapshot>() != nullptr ||
                              step.received<InstallSnapshotReply>() != nullptr;
    if (const auto* slice = step.handled ? std::get_if<SnapshotSlice>(step.now.input) : nullptr) {
        known.waits_for_slice = false;
        if (!slice->last && slice->data.size() != server.options.snapshot_piece_bytes) {
            findings_.report(kDiskWork, "server {} saves a slice of {} bytes; a slice has {}",
                             server.id, uint64_t{slice->data.size()},
                             uint64_t{server.options.snapshot_piece_bytes});
        }
    }
    if (step.now.snapshot > known.snapshot) known.saves = false;
    if (output.slice_wanted) {
        const bool begins = output.slice_wanted->offset == 0;
        if (begins && known.saves && !known.may_be_cancelled) {
            findings_.report(
                kDiskWork,
                "server {} drops the snapshot that it is taking, and begins one up to index {}",
                server.id, output.slice_wanted->index);
        }
        if (begins) known.may_be_cancelled = false;
        known.saves = known.waits_for_slice = true;
    }
    if (!known.saves || known.waits_for_slice || known.may_be_cancelled) return;
    const bool writes_slice = server.disk.writes_rare_parts();
    if (writes_slice || !has_room_to_write(server) || output.more_to_apply || !step.now.drained())
        return;
    findings_.report(kDiskWork,
                     "server {} does not go on with its snapshot, although the last slice is on "
                     "its disk",
                     server.id);
}

void LocalWorkOracle::on_step(const ServerStep& step) {
    const ServerShadow& server = step.server;
    const Output& output = *step.now.output;
    Server& known = servers_[server];
    const bool same_memory = step.now.log->in_memory_from() == known.in_memory_from;
    if (known.rests && !server.memory.changed && same_memory && !output.slice_wanted) return;
    if (!known.running) {
        known = {.running = true,
                 .written = server.disk.hard_state,
                 .issued = server.disk.log.last_index(),
                 .base = server.memory.base,
                 .snapshot = step.now.snapshot};
    }
    const LogShadow& log = server.memory.log;
    if (log.last() != step.before.last) {
        known.has_removed |= !log.has(shadow_.tree[step.before.last].index, step.before.last);
    }
    if (server.memory.base != known.base || !same_memory) judge_log(step, known);
    if (known.saves || output.slice_wanted) judge_slices(step, known);
    known.snapshot = step.now.snapshot;
    known.rests = false;
    if (!step.now.drained()) return;
    if (output.write.id) judge_write(step, known);
    const bool has_issued_all = known.written.current_term == step.now.current_term &&
                                known.written.voted_for == step.now.voted_for &&
                                known.issued == log.last_index() && !known.has_removed &&
                                server.disk.issued_snapshot() == step.now.snapshot;
    const bool has_applied_all = step.now.last_applied >= step.now.commit_index;
    if (!has_issued_all) judge_unwritten(step, known);
    if (!has_applied_all) judge_applying(step, known);
    known.rests = has_issued_all && has_applied_all && !known.saves;
}

}  // namespace wavetank
