// Log entries, the chunks that store them, and ranges of entries.
//
// A chunk holds the entries of 256 consecutive indexes. Entries are written once and never changed;
// a chunk only grows at its end. So a range (chunk, offset, count) can be given to the disk and the
// network without copying, while the log continues to grow. A copy of a log shares its chunks. If
// two logs that share a chunk both need its next place, the first one gets it, and the other one
// copies the beginning of the chunk (see Log::append). A range, and so a message, holds entries of
// one chunk only. A chunk belongs to one thread until it is passed on in a range; the receiver only
// reads places before the range's end.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/payload.h"
#include "core/base/time.h"

namespace wavetank {

enum class EntryKind : uint8_t {
    Empty,          // the first entry of a leader's term (paper 5.4.2, 8)
    Command,        // for the state machine
    Configuration,  // new members; takes effect when it is appended to a log (paper section 6)
};

struct Entry {
    Term term;
    EntryKind kind = EntryKind::Empty;
    // The payload's digest is computed once, when the entry is created. It is verified when the
    // entry comes from a disk or a peer, and before the entry is applied.
    Payload payload;

    // When the leader appended it, by the clock of the log (log_clock.h). Leaders of release
    // b4c874ca use their own clocks, so this time may decrease along a log; sessions derive a time
    // from it that never decreases (core/server/sessions.h). If `error` is known, true time was
    // within [time - error, time + error]; lease.cc needs this.
    Instant time;
    Duration error = ClockReading::kUnknown;

    ClockReading clock() const { return {time, error}; }
    friend bool operator==(const Entry&, const Entry&) = default;
};

// The digest of an entry and all entries before it. If the chains of two logs are equal at an
// index, the logs are equal up to there.
inline uint64_t chain_entry(uint64_t chain_before, const Entry& entry) {
    const uint64_t place = entry.term.value() << 8 | static_cast<uint64_t>(entry.kind);
    const uint64_t time = static_cast<uint64_t>(entry.time.nanos) * 0x9e3779b97f4a7c15ULL;
    return mix(mix(chain_before, place + time), entry.payload.digest());
}

class LogChunk {
 public:
    static constexpr uint32_t kEntries = 256;

    LogChunk() { bytes_before_[0] = 0; }
    LogChunk(const LogChunk&) = delete;
    LogChunk& operator=(const LogChunk&) = delete;
    ~LogChunk() { clear(); }

    // The position after the last entry, and that of the first one.
    uint32_t used() const { return used_; }
    uint32_t first() const { return first_; }
    // Empties the chunk; the next entry goes to `offset`. Requires that nobody else holds it.
    void reuse(uint32_t offset) {
        CHECK(offset < kEntries);
        clear();
        first_ = offset;
        used_ = offset;
        bytes_before_[offset] = 0;
    }
    const Entry& entry(uint32_t offset) const { return *slot(offset); }
    uint64_t chain(uint32_t offset) const { return chains_[offset]; }
    // The total size of `count` payloads from `offset` on.
    uint64_t bytes(uint32_t offset, uint32_t count) const {
        return bytes_before_[offset + count] - bytes_before_[offset];
    }
    void append(Entry entry, uint64_t chain) {
        CHECK(used_ < kEntries);
        bytes_before_[used_ + 1] = bytes_before_[used_] + entry.payload.size();
        ::new (static_cast<void*>(&storage_[used_ * sizeof(Entry)])) Entry(std::move(entry));
        chains_[used_] = chain;
        ++used_;
    }

    std::atomic<uint32_t> references{1};

 private:
    const Entry* slot(uint32_t offset) const {
        return std::launder(reinterpret_cast<const Entry*>(&storage_[offset * sizeof(Entry)]));
    }

    void clear();

    uint32_t first_ = 0;
    uint32_t used_ = 0;
    uint64_t bytes_before_[kEntries + 1];
    uint64_t chains_[kEntries];
    alignas(Entry) std::byte storage_[kEntries * sizeof(Entry)];
};

// A shared reference to a chunk.
class ChunkRef {
 public:
    ChunkRef() = default;
    static ChunkRef make() { return ChunkRef(new LogChunk); }
    ChunkRef(const ChunkRef& other) noexcept : chunk_(other.chunk_) {
        if (chunk_ != nullptr) add_reference(chunk_->references);
    }
    ChunkRef(ChunkRef&& other) noexcept : chunk_(std::exchange(other.chunk_, nullptr)) {}
    ChunkRef& operator=(const ChunkRef& other) noexcept {
        ChunkRef copy(other);
        std::swap(chunk_, copy.chunk_);
        return *this;
    }
    ChunkRef& operator=(ChunkRef&& other) noexcept {
        std::swap(chunk_, other.chunk_);
        return *this;
    }
    ~ChunkRef() {
        if (chunk_ != nullptr && drop_reference(chunk_->references)) delete chunk_;
    }
    LogChunk* operator->() const { return chunk_; }
    LogChunk& operator*() const { return *chunk_; }
    explicit operator bool() const { return chunk_ != nullptr; }
    // True if this is the only reference.
    bool sole() const { return chunk_->references.load(std::memory_order_acquire) == 1; }

 private:
    explicit ChunkRef(LogChunk* chunk) : chunk_(chunk) {}
    LogChunk* chunk_ = nullptr;
};

// A shared range of consecutive entries. Cheap to copy and move; empty by default.
class EntryRange {
 public:
    EntryRange() = default;
    // Requires offset + count <= chunk->used().
    EntryRange(ChunkRef chunk, uint32_t offset, uint32_t count, LogIndex first)
        : chunk_(std::move(chunk)), first_(first), offset_(offset), count_(count) {
        CHECK(offset_ + count_ <= chunk_->used());
    }
    // Creates a range with its own chunk, for tests, decoders and storage. Requires 1 to 256
    // entries.
    template <class Entries>
    static EntryRange of(LogIndex first, const Entries& entries) {
        ChunkRef chunk = ChunkRef::make();
        for (const Entry& entry : entries) chunk->append(entry, 0);
        const uint32_t count = chunk->used();
        return EntryRange(std::move(chunk), 0, count, first);
    }

    bool empty() const { return count_ == 0; }
    uint32_t size() const { return count_; }
    // Requires !empty().
    LogIndex first_index() const { return first_; }
    LogIndex last_index() const { return first_.plus(count_).previous(); }
    const Entry& operator[](uint32_t position) const { return chunk_->entry(offset_ + position); }
    // The total size of the payloads.
    uint64_t payload_bytes() const { return empty() ? 0 : chunk_->bytes(offset_, count_); }

    friend bool operator==(const EntryRange& a, const EntryRange& b);

 private:
    ChunkRef chunk_;
    LogIndex first_;
    uint32_t offset_ = 0;
    uint32_t count_ = 0;
};

}  // namespace wavetank
