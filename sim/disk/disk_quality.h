// The standing quality of a disk: its speed, what a crash leaves, and the storage on it.
#pragma once

#include <cstdint>

#include "core/base/fields.h"
#include "sim/kernel/chance.h"
#include "sim/kernel/latency.h"

namespace wavetank {

// What happens to unsynced writes when a node crashes. A write has parts in this order: hard state,
// piece of a snapshot, snapshot with compaction, truncation, entries.
enum class CrashRule : uint8_t {
    LoseAll,  // all are lost
    InOrder,  // the first few survive completely
    Torn,     // the first few survive, and the first parts of the next one
};

enum class CrashCause : uint8_t {
    PowerCut,
    Kill,  // only the process ends, so the page cache keeps its unsynced writes
};
// For a crash whose cause the scenario leaves open. A server that stops because of an error usually
// keeps its power.
inline CrashCause drawn_crash_cause(CrashRule rule, uint64_t bits, bool follows_error) {
    const bool is_kill = rule != CrashRule::LoseAll && below(bits, 3) < (follows_error ? 2U : 1U);
    return is_kill ? CrashCause::Kill : CrashCause::PowerCut;
}

// The storage that a server uses.
enum class StorageKind : uint8_t {
    Memory,    // a model of a storage: fast
    Sqlite,    // the storage of a real server, over SQLite on a simulated disk
    LogFiles,  // the same, with the log in files of its own (core/storage/log_file_storage.h)
};

struct DiskQuality {
    Latency write{
        .kind = LatencyKind::Uniform, .base = microseconds(100), .spread = microseconds(200)};
    uint64_t bytes_per_second = 0;  // in addition to the time `write`; 0: unlimited
    CrashRule on_crash = CrashRule::Torn;
    StorageKind storage = StorageKind::Memory;
    bool powersafe_overwrite = true;  // false: see DiskHazards::destroyed_sectors; needs files
    friend bool operator==(const DiskQuality&, const DiskQuality&) = default;
};
WAVETANK_FIELDS(DiskQuality, write, bytes_per_second, on_crash, storage, powersafe_overwrite);

}  // namespace wavetank
