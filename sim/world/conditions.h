// The standing conditions of the simulated world: the quality of links, disks and clocks. The
// nemesis adds its faults to them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/fields.h"
#include "core/base/ids.h"
#include "core/raft/durable.h"
#include "sim/world/latency.h"
#include "sim/world/ratio.h"

namespace wavetank {

// One direction of a link. Messages arrive in order, as over TCP, except those that are reordered.
struct LinkQuality {
    Latency latency{
        .kind = LatencyKind::Uniform, .base = microseconds(200), .spread = microseconds(300)};
    Ratio loss;
    Ratio duplicate;
    Ratio corrupt;  // share of the messages with payloads in which one byte is changed
    Ratio reorder;  // share of the messages that take `reorder_delay` longer, and may be overtaken
    Latency reorder_delay{.kind = LatencyKind::Uniform, .base = {}, .spread = milliseconds(10)};
    uint64_t bytes_per_second = 0;       // 0: unlimited
    uint64_t queue_bytes_max = 1 << 20;  // with a limited bandwidth: further messages are lost
    friend bool operator==(const LinkQuality&, const LinkQuality&) = default;
};
WAVETANK_FIELDS(LinkQuality, latency, loss, duplicate, reorder, reorder_delay, bytes_per_second,
                queue_bytes_max, corrupt);
inline LinkQuality without_random_faults(LinkQuality quality) {
    quality.loss = quality.duplicate = quality.corrupt = quality.reorder = Ratio();
    return quality;
}

// What happens to one message, whatever the quality of its link is. Each end is a server or a
// client; the other field is zero.
enum class MessageFate : uint8_t { Lost, Duplicated, Reordered, Corrupted };
struct MessageFault {
    ServerId from;
    uint32_t from_client = 0;
    ServerId to;
    uint32_t to_client = 0;
    uint64_t number = 0;  // among all messages in this direction, from 1
    MessageFate fate = MessageFate::Lost;
};
WAVETANK_FIELDS(MessageFault, from, from_client, to, to_client, number, fate);

// What happens to unsynced writes when a node crashes. A write has parts in this order: hard state,
// piece of a snapshot, snapshot with compaction, truncation, entries.
enum class CrashRule : uint8_t {
    LoseAll,  // all are lost
    InOrder,  // the first few survive completely
    Torn,     // the first few survive, and the first parts of the next one
};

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
    friend bool operator==(const DiskQuality&, const DiskQuality&) = default;
};
WAVETANK_FIELDS(DiskQuality, write, bytes_per_second, on_crash, storage);

// A node's own clock: local = offset + true time * (1 + drift).
struct ClockQuality {
    Duration offset;
    int64_t drift_ppm = 0;  // parts per million, above -1,000,000
    // The error bound that the server is told. Without it there are no leases. The clock must stay
    // within this bound, because leases depend on it.
    std::optional<Duration> error_bound;
    friend bool operator==(const ClockQuality&, const ClockQuality&) = default;
};

// A server that starts with a log, as in figures 7 and 8 of the paper. Each number is the term of
// one entry. Entries with the same index and term are equal on all servers.
struct InitialState {
    ServerId server;
    HardState hard_state;
    std::vector<Term> log;
};

}  // namespace wavetank
