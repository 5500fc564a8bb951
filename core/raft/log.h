// The log in memory: entries in shared chunks of 256 (see entry.h). Entries up to base() were
// compacted into a snapshot. Later entries belong to the log, but the older ones may be in storage
// only. Memory holds the entries from in_memory_from() on; for earlier ones only their terms and
// sizes. This class does not know what is durable (see writes.h). Callers must not truncate
// committed entries.
#pragma once

#include <vector>

#include "core/base/inlining.h"
#include "core/raft/entry.h"
#include "core/raft/snapshot.h"

namespace wavetank {

class Log {
 public:
    Log() = default;
    // An empty log that continues after `base`.
    explicit Log(const LogBase& base);

    const LogBase& base() const { return base_; }
    LogIndex first_index() const { return base_.index.next(); }
    LogIndex last_index() const { return LogIndex(last_); }
    // The base's term if there are no entries.
    Term last_term() const { return last_term_; }
    // Digest of the whole log, from index 1.
    uint64_t last_chain() const { return last_chain_; }
    // Clock of the last entry, or of the base.
    ClockReading last_clock() const { return last_clock_; }
    // The first entry in memory; last_index() + 1 if there is none.
    LogIndex in_memory_from() const { return in_memory_from_; }
    bool in_memory(LogIndex index) const {
        return index >= in_memory_from_ && index.value() <= last_;
    }

    // The number of entries that use memory, including older ones in the same chunks: chunks are
    // freed as a whole.
    uint64_t entries_held() const {
        return chunks_.empty() ? 0
                               : last_ - chunks_before_ * LogChunk::kEntries - chunks_[0]->first();
    }

    // The total size of the payloads from in_memory_from() on.
    uint64_t bytes_in_memory() const { return bytes_in_memory_; }
    // The same from `first` to before `end`. Requires that these entries are in memory.
    uint64_t bytes_between(LogIndex first, LogIndex end) const;
    // The lowest index, not below `from`, after which the payloads up to `upto` have at most this
    // size. Requires base().index <= from <= upto <= last_index().
    LogIndex start_of_bytes(LogIndex from, LogIndex upto, uint64_t bytes_max) const;

    // Requires base().index <= index <= last_index().
    Term term_at(LogIndex index) const {
        if (index == last_index()) return last_term_;
        return in_memory(index) ? entry_at(index).term : term_of_old(index);
    }
    // True if chain_at and base_at work for this index.
    bool knows_chain(LogIndex index) const { return index == base_.index || in_memory(index); }
    // Digest of all entries up to and including `index`. Requires knows_chain(index).
    uint64_t chain_at(LogIndex index) const {
        if (index == last_index()) return last_chain_;
        if (index == base_.index) return base_.chain;
        CHECK(in_memory(index));
        const Place place = place_of(index);
        return chunks_[place.chunk]->chain(place.offset);
    }
    // Requires in_memory(index).
    const Entry& entry_at(LogIndex index) const {
        CHECK(in_memory(index));
        const Place place = place_of(index);
        return chunks_[place.chunk]->entry(place.offset);
    }
    // The data that a snapshot up to `index` must store about that entry. Requires
    // knows_chain(index).
    LogBase base_at(LogIndex index) const;
    // The highest index, up to `index`, that can be passed to compact_to. Requires base().index <=
    // index <= last_index().
    LogIndex compactable_to(LogIndex index) const;

    // The consistency check of AppendEntries (paper 5.3). Compacted entries cannot be compared.
    bool matches(LogIndex index, Term term) const {
        return index >= base_.index && index.value() <= last_ && term_at(index) == term;
    }

    // The highest index <= `index`, but not below the base, whose term is <= `term`. Up to there
    // two logs may agree; this skips whole terms at a time (paper 5.3, last paragraphs). Requires
    // index <= last_index().
    LogIndex last_index_with_term_at_most(LogIndex index, Term term) const;

    // Requires entry.term >= last_term().
    void append(Entry entry);
    // Removes the entry at `from` and all later ones. Requires first_index() <= from <=
    // last_index(), and that the entry before `from` is in memory or is the base.
    void truncate_from(LogIndex from);
    // Removes all entries up to `index`. Requires compactable_to(index) == index.
    void compact_to(LogIndex index);
    // Frees the memory of entries before `index`, which stay in storage. Frees whole chunks only,
    // and never the last entry.
    void forget_before(LogIndex index);
    // The same within chunks, too, but only until at most `bytes_max` are in memory. Requires
    // index <= last_index().
    void forget_down_to(uint64_t bytes_max, LogIndex index);
    // Frees the entries before in_memory_from() that share a chunk with later ones.
    void trim();

    struct Limit {
        uint32_t entries_max;
        uint64_t bytes_max;
    };
    // The number of entries from `first` on that fit into the limit, as for range, and the total
    // size of their payloads. Requires first_index() <= first < in_memory_from().
    struct Extent {
        uint32_t entries;
        uint64_t bytes;
    };
    Extent old_extent(LogIndex first, Limit limit) const;
    // Entries starting at `first`: as many as the limit and the chunk allow, but at least one.
    // Empty if `first` is after the end. Requires first >= in_memory_from().
    EntryRange range(LogIndex first, Limit limit) const;

    friend bool operator==(const Log& a, const Log& b) {
        return a.last_ == b.last_ && a.last_chain_ == b.last_chain_ && a.base_ == b.base_ &&
               a.in_memory_from_ == b.in_memory_from_;
    }

 private:
    struct Place {
        std::size_t chunk;
        uint32_t offset;
    };
    // A run of entries with the same term.
    struct Run {
        LogIndex first;
        Term term;
    };
    Place place_of(LogIndex index) const {
        const uint64_t zero_based = index.value() - 1;
        return {zero_based / LogChunk::kEntries - chunks_before_,
                static_cast<uint32_t>(zero_based % LogChunk::kEntries)};
    }
    Term term_of_old(LogIndex index) const;
    // An empty chunk whose first entry will be at `offset`.
    WAVETANK_OUTLINE ChunkRef fresh_chunk(uint32_t offset);
    void drop_chunks_before(LogIndex index);
    void forget_exactly_before(LogIndex index);

    LogBase base_;
    std::vector<ChunkRef> chunks_;
    uint64_t chunks_before_ = 0;  // chunks of lower indexes, which are not stored any more
    LogIndex in_memory_from_{1};
    uint64_t bytes_in_memory_ = 0;
    // Of the entries that are in storage only and not compacted: the last one of each chunk, and of
    // each part that has left memory. In increasing order; each can become a base.
    std::vector<LogBase> old_chunk_ends_;
    // Payload sizes of the entries that are in storage only and not compacted, in increasing order
    // of index.
    std::vector<uint32_t> old_sizes_;
    std::vector<Run> runs_;        // covers all entries after the base; increasing
    std::vector<ChunkRef> spare_;  // freed by compaction, for reuse
    uint64_t last_ = 0;
    // These belong to the entry at `last_`, or to the base if there is none. They are needed at
    // every step.
    Term last_term_;
    uint64_t last_chain_ = 0;
    ClockReading last_clock_;
};

}  // namespace wavetank
