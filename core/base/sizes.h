// Sizes: the slices, batches and caps of a server that are no options, because no user has a reason
// to change them. They are parameters, so that a simulation can reach the code behind each of them
// with little data.
#pragma once

#include <algorithm>
#include <cstdint>

namespace wavetank {

// The most that one request of a client, or one reply to it, can carry.
inline constexpr uint64_t kClientPayloadBytesMax = 16 << 20;

struct Sizes {
    // The entries in one write; a single larger entry is written alone. So a working disk finishes
    // writes regularly, and a disk that finishes none for a long time has stalled.
    uint64_t write_bytes = 1 << 20;
    // What a leader accepts beyond what it has lately shown that it can commit (backlog.h).
    uint64_t burst_bytes = 1 << 20;
    // What one step reads from the disk to apply it, or saves to measure the state.
    uint64_t slice_bytes = 1 << 20;
    // The most that a backup gets in one reply.
    uint64_t backup_piece_bytes = 1 << 20;
    uint64_t watches = 1024;
    // A run of stored entries ends early at this size, because it is always read as a whole.
    uint64_t run_bytes = 128 << 10;
    // A new log file costs its zeros, or a change of metadata with each sync; a used one costs
    // nothing. So keep what one compaction frees, if the state is not large.
    uint64_t spare_files = 16;
    // For batches of this size, zeros after them take as long to write as they save.
    uint64_t large_batch_bytes = 24 << 10;

    // Requires divisor > 0.
    Sizes divided_by(uint64_t divisor) const {
        const auto part = [divisor](uint64_t size, uint64_t least = 1) {
            return std::max(size / divisor, least);
        };
        return {part(write_bytes),    part(burst_bytes, 4 << 10),
                part(slice_bytes, 8), part(backup_piece_bytes, 16),
                part(watches, 2),     part(run_bytes),
                part(spare_files),    part(large_batch_bytes)};
    }
    friend bool operator==(const Sizes&, const Sizes&) = default;
};

}  // namespace wavetank
