// DiskShadow: the oracles' own copy of a server's disk. It has what survives any crash, and the
// writes that are not synced yet. Writes take effect by the rules of core/raft/durable.h.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "core/raft/durable.h"
#include "sim/check/shadow/by_term.h"
#include "sim/check/shadow/log_shadow.h"

namespace wavetank {

// A write that is not synced yet, with the same content as Write.
struct UnsyncedWrite {
    WriteId id;
    bool has_hard_state = false;
    HardState hard_state;
    // Changes of the snapshot and of the beginning of the log. They are rare and large, so they are
    // stored separately.
    struct Rare {
        std::vector<SnapshotPiece> pieces;
        std::optional<SnapshotMeta> snapshot;
        std::optional<LogIndex> base;  // compaction up to here
        EntryId replaced_by;           // the last entry of the log that replaces the whole log
        bool whole_log = false;
    };
    std::unique_ptr<const Rare> rare;
    LogIndex truncate_from;        // zero: nothing is removed
    LogIndex first;                // index of the first of `entries`
    std::vector<EntryId> entries;  // appended
};

// Pieces of an incomplete snapshot, in order and without gaps. For a snapshot that the server
// itself is writing, the final size is not known, and the pieces are not found at a start.
struct PartialShadow {
    SnapshotMeta meta;
    uint64_t bytes = 0;
    std::vector<Payload> pieces;
};

// The largest number of bytes of a leader's snapshot that was ever durable.
struct PieceRecord {
    LogIndex index;
    uint64_t bytes = 0;
};
inline constexpr std::size_t kPieceRecordsMax = 8;

// A disk that was wiped is a new one.
struct DiskShadow {
    // What survives any crash. `log` is the whole log; the disk has only the entries after `base`.
    HardState hard_state;
    LogShadow log;
    LogIndex base;
    bool has_initial = false;  // it has the configuration that the cluster was created with
    std::optional<SnapshotMeta> snapshot;
    std::optional<PartialShadow> partial;

    // Writes that are issued and not known to be synced, oldest first. The first `unsynced_count`
    // elements are in use; the others keep their memory for later writes.
    std::vector<std::unique_ptr<UnsyncedWrite>> unsynced;
    std::size_t unsynced_count = 0;
    WriteId newest_write;  // since the last start

    bool used = false;         // its server has started from it
    LogIndex chosen_when_new;  // the last chosen index when the disk was new
    // What the server may say and has said of its content.
    std::vector<PieceRecord> pieces;  // for the newest snapshots
    ByTerm<LogIndex> acknowledged;    // highest match_index that it sent to the leader of the term

    UnsyncedWrite& add_unsynced();
    void drop_first_unsynced();
    // True if an unsynced write changes the snapshot or the beginning of the log.
    bool writes_rare_parts() const;

    // --- The state when all issued writes are done ---
    LogIndex issued_last() const;
    // Requires index <= issued_last(). Zero for an entry that a snapshot has replaced.
    EntryId issued_at(LogIndex index) const;
    LogIndex issued_base() const;
    LogIndex issued_snapshot() const;  // its last index; zero if there is none

    // --- The parts of a write; `whole` is the log that the snapshots were taken from ---
    void collect(const SnapshotPiece& piece);
    void take_snapshot(const UnsyncedWrite::Rare& write, const LogShadow& whole);
};

}  // namespace wavetank
