// Changes to the disk of a node, and the state that a disk is in. Most changes need a disk with the
// files of SQLite (sim_disk.h), because a memory storage has no bits that could be damaged.
// A new change is a row of kDiskChanges, a case in SqliteHost::change, and an action in
// scenarios/language/timeline.proto.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "core/raft/durable.h"
#include "sim/disk/sim_disk.h"
#include "sim/kernel/latency.h"

namespace wavetank {

enum class DiskChangeKind : uint8_t {
    Fail,      // calls of the kinds in `errors` fail until Mend; also of memory storages
    Fill,      // its files cannot grow until Mend
    Slow,      // writes take longer until Mend (`write`, `bytes_per_second`); also memory storages
    Mend,      // ends Fail, Fill and Slow
    Rot,       // changes `bits` durable bits at `place`
    Misplace,  // the next write goes where `where` says
    Save,      // copies what is durable, for RollBack and Restore; also memory storages
    RollBack,  // replaces the disk by that copy, or by the disk at the start of the run
    Restore,   // the same, but the operator accepts it, so the server starts; also memory storages
    Clone,     // replaces the disk by a copy of another server's
    Lose,      // deletes everything on the disk; also memory storages
    LoseLog,   // deletes `lost` of the newest file of the log
};
struct DiskChangeFacts {
    DiskChangeKind kind;
    const char* name;           // of its action in scenarios/language/timeline.proto
    const char* request;        // explains the action
    const char* words;          // in the trace, before the names of servers
    bool needs_sqlite = false;  // no effect on memory storages
    bool needs_stop = false;    // replaces files, so the server must be down
    bool may_damage = false;    // the server may have to be replaced
};
inline constexpr DiskChangeFacts kDiskChanges[] = {
    {.kind = DiskChangeKind::Fail,
     .name = "fail_disk",
     .request = "fail calls to the disk of {target}",
     .words = "disk calls fail on"},
    {.kind = DiskChangeKind::Fill,
     .name = "fill_disk",
     .request = "fill the disk of {target}",
     .words = "disk full on",
     .needs_sqlite = true},
    {.kind = DiskChangeKind::Slow,
     .name = "slow_disk",
     .request = "slow the disk of {target} down",
     .words = "disk slow on"},
    {.kind = DiskChangeKind::Mend,
     .name = "mend_disk",
     .request = "mend the disk of {target}",
     .words = "disk repaired on"},
    {.kind = DiskChangeKind::Rot,
     .name = "rot_disk",
     .request = "change bits on the disk of {target}",
     .words = "bits change on the disk of",
     .needs_sqlite = true,
     .may_damage = true},
    {.kind = DiskChangeKind::Misplace,
     .name = "misplace_write",
     .request = "misplace the next write to the disk of {target}",
     .words = "next write misplaced on the disk of",
     .needs_sqlite = true,
     .may_damage = true},
    {.kind = DiskChangeKind::Save,
     .name = "save_disk",
     .request = "remember the disk of {target}",
     .words = "disk copied on"},
    {.kind = DiskChangeKind::RollBack,
     .name = "roll_back_disk",
     .request = "roll the disk of {target} back to what is remembered",
     .words = "disk set back to an earlier state on",
     .needs_sqlite = true,
     .needs_stop = true,
     .may_damage = true},
    {.kind = DiskChangeKind::Restore,
     .name = "restore_disk",
     .request = "restore the disk of {target} from what is remembered",
     .words = "disk restored from the saved copy on",
     .needs_stop = true},
    {.kind = DiskChangeKind::Clone,
     .name = "clone_disk",
     .request = "give {target} a copy of the disk of {from}",
     .words = "disk replaced by a copy of another one on",
     .needs_sqlite = true,
     .needs_stop = true,
     .may_damage = true},
    {.kind = DiskChangeKind::Lose,
     .name = "lose_disk",
     .request = "lose the disk of {target}",
     .words = "disk lost on",
     .needs_stop = true,
     .may_damage = true},
    {.kind = DiskChangeKind::LoseLog,
     .name = "lose_log",
     .request = "lose the newest part of the log of {target}",
     .words = "newest part of the log lost on",
     .needs_sqlite = true,
     .needs_stop = true,
     .may_damage = true},
};
constexpr const DiskChangeFacts& facts_of(DiskChangeKind kind) {
    return kDiskChanges[static_cast<std::size_t>(kind)];
}
static_assert([] {
    for (const DiskChangeFacts& facts : kDiskChanges) {
        if (&facts != &facts_of(facts.kind)) return false;
    }
    return true;
}());

// Where bits change. What is not given is drawn from the seed.
struct RotPlace {
    enum class File : uint8_t { Database, Wal };
    std::optional<File> file;
    std::optional<uint64_t> offset;  // with `file`: from this byte on, one bit after another
    LogIndex entry;                  // alone: from the last byte of this entry; zero: not given
};
enum class LogPart : uint8_t {
    File,    // all of the file
    End,     // its second half
    Recent,  // what was written since Save
};
struct DiskChange {
    DiskChangeKind kind = DiskChangeKind::Mend;
    SimDisk::Errors errors;
    uint32_t bits = 1;
    RotPlace place;
    SimDisk::Misplaced where = SimDisk::Misplaced::Nowhere;
    LogPart lost = LogPart::File;
    std::optional<Latency> write;
    uint64_t bytes_per_second = 0;  // 0: not given
    uint32_t from = 0;              // Clone: the position of the other server
    bool loses_nothing = false;     // Restore: other servers have everything that is lost
    bool in_one_commit = false;     // Fail: each commit counts DiskErrors::only_call anew
};

inline bool needs_sqlite(const DiskChange& change) {
    return facts_of(change.kind).needs_sqlite || change.errors.open || change.errors.remove;
}

// Whether a server may start from its disk. All states except Sound are permanent: the operator
// must replace the server, because acknowledged data may be missing.
enum class DiskState : uint8_t {
    Sound,     // it holds everything acknowledged
    Refused,   // damaged, or the disk of another server: found by the storage
    Outdated,  // intact, but older than before: the server cannot notice this itself
    Lost,
    Forked,  // from another history than the cluster: found by the server
};

inline const char* words_of(DiskState state) {
    switch (state) {
        case DiskState::Sound:
            return "sound";
        case DiskState::Refused:
            return "damaged";
        case DiskState::Outdated:
            return "older than it was";
        case DiskState::Lost:
            return "lost";
        case DiskState::Forked:
            return "of another history";
    }
    return "?";
}

}  // namespace wavetank
