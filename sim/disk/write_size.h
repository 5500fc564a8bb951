// The size of a write, for disks with a limited rate.
#pragma once

#include <cstdint>

#include "core/raft/durable.h"

namespace wavetank {

// How many bytes a disk must store for a write: its payloads, and kRecordBytes for the write
// itself, for each entry, and for each piece of a snapshot. What a storage adds (pages, its log,
// checkpoints) does not count, so that writes take the same time with every storage.
inline constexpr uint64_t kRecordBytes = 32;
inline uint64_t bytes_of(const Write& write) {
    uint64_t bytes = kRecordBytes;
    for (const SnapshotPiece& piece : write.pieces) {
        bytes += kRecordBytes + piece.data.size();
    }
    for (const EntryRange& range : write.append) {
        for (uint32_t i = 0; i < range.size(); ++i) {
            bytes += kRecordBytes + range[i].payload.size();
        }
    }
    return bytes;
}

// True if it may remove entries that no snapshot contains.
inline bool removes_entries(const Write& write) {
    return write.truncate_from || (write.compaction && write.compaction->whole_log);
}

}  // namespace wavetank
