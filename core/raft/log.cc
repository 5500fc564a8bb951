// Appending, truncating and compacting with shared chunks, and the terms of entries that are not in
// memory.
#include "core/raft/log.h"

#include <algorithm>

namespace wavetank {
namespace {

// The number of emptied chunks kept for reuse.
constexpr std::size_t kSpareChunksMax = 128;

}  // namespace

Log::Log(const LogBase& base)
    : base_(base),
      chunks_before_(base.index.value() / LogChunk::kEntries),
      in_memory_from_(base.index.next()),
      last_(base.index.value()),
      last_term_(base.term),
      last_chain_(base.chain),
      last_clock_(base.clock) {}

// Reads the chunk, because truncate_from calls this before it knows the new last term and chain.
LogBase Log::base_at(LogIndex index) const {
    if (index == base_.index) return base_;
    const Entry& entry = entry_at(index);
    const Place place = place_of(index);
    return {index, entry.term, chunks_[place.chunk]->chain(place.offset), entry.clock()};
}

Term Log::term_of_old(LogIndex index) const {
    CHECK(index >= base_.index);
    CHECK(index.value() <= last_);
    if (index == base_.index) return base_.term;
    const auto after = std::upper_bound(runs_.begin(), runs_.end(), index,
                                        [](LogIndex at, const Run& run) { return at < run.first; });
    CHECK(after != runs_.begin());
    return std::prev(after)->term;
}

LogIndex Log::last_index_with_term_at_most(LogIndex index, Term term) const {
    CHECK(index >= base_.index);
    CHECK(index.value() <= last_);
    // Terms never decrease along a log, so a binary search finds the last index with a term <=
    // `term`.
    uint64_t low = base_.index.value();
    uint64_t high = index.value();
    while (low < high) {
        const uint64_t middle = low + (high - low + 1) / 2;
        if (term_at(LogIndex(middle)) <= term) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return LogIndex(low);
}

ChunkRef Log::fresh_chunk(uint32_t offset) {
    while (!spare_.empty()) {
        ChunkRef chunk = std::move(spare_.back());
        spare_.pop_back();
        if (!chunk.sole()) continue;  // a copy of this log holds it, too
        chunk->reuse(offset);
        return chunk;
    }
    ChunkRef chunk = ChunkRef::make();
    chunk->reuse(offset);
    return chunk;
}

void Log::append(Entry entry) {
    CHECK(entry.term >= last_term());
    const uint64_t chain = chain_entry(last_chain_, entry);
    const LogIndex index = last_index().next();
    const Place place = place_of(index);
    if (place.chunk == chunks_.size()) {
        chunks_.push_back(fresh_chunk(place.offset));
    } else if (chunks_[place.chunk]->used() != place.offset) {
        // Another log, or this log before a truncation, has already written to this place.
        const LogChunk& old = *chunks_[place.chunk];
        ChunkRef fresh = fresh_chunk(old.first());
        for (uint32_t i = old.first(); i < place.offset; ++i) {
            fresh->append(old.entry(i), old.chain(i));
        }
        chunks_[place.chunk] = std::move(fresh);
    }
    if (runs_.empty() || runs_.back().term != entry.term) runs_.push_back({index, entry.term});
    ++last_;
    bytes_in_memory_ += entry.payload.size();
    last_term_ = entry.term;
    last_chain_ = chain;
    last_clock_ = entry.clock();
    chunks_[place.chunk]->append(std::move(entry), chain);
}

void Log::truncate_from(LogIndex from) {
    CHECK(from >= first_index());
    CHECK(from.value() <= last_);
    bytes_in_memory_ -= bytes_between(from, last_index().next());
    last_ = from.value() - 1;
    CHECK(last_index() == base_.index || in_memory(last_index()));
    const std::size_t chunks_used = (last_ + LogChunk::kEntries - 1) / LogChunk::kEntries;
    chunks_.resize(std::max(chunks_used, chunks_before_) - chunks_before_);
    while (!runs_.empty() && runs_.back().first >= from) runs_.pop_back();
    const LogBase last = base_at(last_index());
    last_term_ = last.term;
    last_chain_ = last.chain;
    last_clock_ = last.clock;
}

void Log::drop_chunks_before(LogIndex index) {
    const uint64_t gone = (index.value() - 1) / LogChunk::kEntries;  // complete chunks before it
    if (gone <= chunks_before_) return;
    const std::size_t count = std::min<std::size_t>(gone - chunks_before_, chunks_.size());
    for (std::size_t i = 0; i < count && spare_.size() < kSpareChunksMax; ++i) {
        // A message or a write may still hold the chunk, and then frees it.
        if (!chunks_[i].sole()) continue;
        chunks_[i]->reuse(0);
        spare_.push_back(std::move(chunks_[i]));
    }
    chunks_.erase(chunks_.begin(), chunks_.begin() + static_cast<std::ptrdiff_t>(count));
    chunks_before_ = gone;
}

LogIndex Log::compactable_to(LogIndex index) const {
    CHECK(index >= base_.index);
    CHECK(index.value() <= last_);
    if (in_memory(index)) return index;
    LogIndex found = base_.index;
    for (const LogBase& end : old_chunk_ends_) {
        if (end.index <= index) found = end.index;
    }
    return found;
}

void Log::compact_to(LogIndex index) {
    CHECK(compactable_to(index) == index);
    const auto old_end = std::find_if(old_chunk_ends_.begin(), old_chunk_ends_.end(),
                                      [&](const LogBase& end) { return end.index == index; });
    base_ = old_end == old_chunk_ends_.end() ? base_at(index) : *old_end;
    std::erase_if(old_chunk_ends_, [&](const LogBase& end) { return end.index <= index; });
    const uint64_t old_left =
        in_memory_from_.value() - std::min(in_memory_from_, index.next()).value();
    old_sizes_.erase(old_sizes_.begin(), old_sizes_.end() - static_cast<std::ptrdiff_t>(old_left));
    bytes_in_memory_ -= bytes_between(in_memory_from_, index.next());
    in_memory_from_ = std::max(in_memory_from_, index.next());
    drop_chunks_before(in_memory_from_);
    const auto first_left = std::find_if(runs_.begin(), runs_.end(),
                                         [&](const Run& run) { return run.first > first_index(); });
    if (base_.index.value() == last_) {
        runs_.clear();
    } else if (first_left - runs_.begin() > 1) {
        runs_.erase(runs_.begin(), first_left - 1);
    }
}

void Log::forget_before(LogIndex index) {
    const LogIndex until = std::min(index, last_index());
    if (!until || until <= in_memory_from_) return;
    const LogIndex chunk_start((until.value() - 1) / LogChunk::kEntries * LogChunk::kEntries + 1);
    if (chunk_start <= in_memory_from_) return;
    forget_exactly_before(chunk_start);
}

// Each part is a place at which the log can be compacted later.
void Log::forget_down_to(uint64_t bytes_max, LogIndex index) {
    while (bytes_in_memory_ > bytes_max && in_memory_from_ < index) {
        LogIndex end = in_memory_from_;
        for (uint64_t part = 0; part <= bytes_max / 4 && end < index; end = end.next()) {
            part += entry_at(end).payload.size();
        }
        forget_exactly_before(end);
    }
    trim();
}

void Log::forget_exactly_before(LogIndex index) {
    for (LogIndex old = in_memory_from_; old < index; old = old.next()) {
        const Place place = place_of(old);
        const uint64_t size = chunks_[place.chunk]->bytes(place.offset, 1);
        old_sizes_.push_back(static_cast<uint32_t>(size));
        bytes_in_memory_ -= size;
        const bool ends = old.value() % LogChunk::kEntries == 0 || old.next() == index;
        if (ends) old_chunk_ends_.push_back(base_at(old));
    }
    in_memory_from_ = index;
    drop_chunks_before(index);
}

// Entries of a chunk never change, so the rest is copied.
void Log::trim() {
    if (chunks_.empty()) return;
    const uint32_t first = place_of(in_memory_from_).offset;
    const LogChunk& old = *chunks_.front();
    if (old.first() >= first) return;
    const uint64_t end = last_ - chunks_before_ * LogChunk::kEntries;
    ChunkRef rest = fresh_chunk(first);
    for (uint32_t i = first; i < std::min<uint64_t>(end, LogChunk::kEntries); ++i) {
        rest->append(old.entry(i), old.chain(i));
    }
    chunks_.front() = std::move(rest);
}

uint64_t Log::bytes_between(LogIndex first, LogIndex end) const {
    uint64_t bytes = 0;
    while (first < end) {
        CHECK(in_memory(first) && in_memory(end.previous()));
        const Place place = place_of(first);
        const auto count = static_cast<uint32_t>(
            std::min<uint64_t>(end.value() - first.value(), LogChunk::kEntries - place.offset));
        bytes += chunks_[place.chunk]->bytes(place.offset, count);
        first = first.plus(count);
    }
    return bytes;
}

LogIndex Log::start_of_bytes(LogIndex from, LogIndex upto, uint64_t bytes_max) const {
    CHECK(from >= base_.index);
    for (uint64_t bytes = 0; upto > from; upto = upto.previous()) {
        bytes += in_memory(upto)
                     ? entry_at(upto).payload.size()
                     : old_sizes_[old_sizes_.size() - (in_memory_from_.value() - upto.value())];
        if (bytes > bytes_max) break;
    }
    return upto;
}

Log::Extent Log::old_extent(LogIndex first, Limit limit) const {
    CHECK(first >= first_index());
    CHECK(first < in_memory_from_);
    const uint64_t in_storage = in_memory_from_.value() - first.value();
    const uint64_t in_chunk = LogChunk::kEntries - (first.value() - 1) % LogChunk::kEntries;
    const uint64_t most = std::min({in_storage, in_chunk, uint64_t{limit.entries_max}});
    const uint32_t* const sizes = old_sizes_.data() + old_sizes_.size() - in_storage;
    Extent extent{1, sizes[0]};
    for (; extent.entries < most; ++extent.entries) {
        if (extent.bytes + sizes[extent.entries] > limit.bytes_max) break;
        extent.bytes += sizes[extent.entries];
    }
    return extent;
}

EntryRange Log::range(LogIndex first, Limit limit) const {
    CHECK(first >= in_memory_from_);
    if (first.value() > last_) return EntryRange();
    const Place place = place_of(first);
    const uint64_t in_log = last_ - first.value() + 1;
    const uint64_t in_chunk = LogChunk::kEntries - place.offset;
    const uint64_t most = std::min({in_log, in_chunk, uint64_t{limit.entries_max}});
    const LogChunk& chunk = *chunks_[place.chunk];
    auto count = static_cast<uint32_t>(std::max<uint64_t>(most, 1));
    while (count > 1 && chunk.bytes(place.offset, count) > limit.bytes_max) --count;
    return EntryRange(chunks_[place.chunk], place.offset, count, first);
}

}  // namespace wavetank
