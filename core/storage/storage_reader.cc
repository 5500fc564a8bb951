// Reads entries by index and snapshots by offset.
#include "core/storage/storage_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "core/storage/entry_run.h"
#include "core/storage/snapshot_pieces.h"

namespace wavetank {
namespace {

using Step = SqliteStatement::Step;

}  // namespace

Result<std::unique_ptr<StorageReader>> StorageReader::open(SqliteDatabase database) {
    std::unique_ptr<StorageReader> reader(new StorageReader(std::move(database)));
    reader->prepare();
    return reader;
}

void StorageReader::prepare() {
    database_.prepare_on_use({
        {begin_, "BEGIN"},
        {end_, "COMMIT"},
        {record_, "SELECT content FROM records WHERE id = 2"},
        // The run that contains an index, and the runs after it.
        {runs_,
         "SELECT first, entries FROM runs WHERE first >= "
         "(SELECT max(first) FROM runs WHERE first <= ?1) ORDER BY first"},
        {pieces_,
         "SELECT place, content FROM pieces WHERE place >= "
         "(SELECT max(place) FROM pieces WHERE place <= ?1) ORDER BY place"},
    });
}

void StorageReader::damaged(Error error) {
    if (!damage_) damage_ = std::move(error);
}

std::optional<EntryRange> StorageReader::read_entries(LogIndex first, uint32_t count) {
    CHECK(first);
    const uint64_t place_in_chunk = (first.value() - 1) % LogChunk::kEntries;
    count = std::min(count, static_cast<uint32_t>(LogChunk::kEntries - place_in_chunk));
    if (count == 0 || first.value() > INT64_MAX) return std::nullopt;
    if (!begin_.run()) {
        damaged(database_.error("read"));
        return std::nullopt;
    }
    std::optional<EntryRange> found = entries(first, count);
    (void)end_.run();
    return found;
}

std::optional<StoredState> StorageReader::state() {
    const Step step = record_.step();
    std::optional<StoredState> found;
    if (step == Step::Row) found = decode_state(record_.bytes(0));
    if (step == Step::Failed) damaged(database_.error("read the state record of"));
    if (step != Step::Failed && !found) damaged(Error{"the state record does not fit its digest"});
    if (step == Step::Row) record_.reset();
    return found;
}

std::optional<EntryRange> StorageReader::entries(LogIndex first, uint32_t count) {
    const std::optional<StoredState> now = state();
    if (!now || first <= now->base.index) return std::nullopt;
    ChunkRef chunk = ChunkRef::make();
    runs_.bind(1, static_cast<int64_t>(first.value()));
    Step step = Step::Done;
    LogIndex next = first;
    while (chunk->used() < count && (step = runs_.step()) == Step::Row) {
        EntryRunReader run(LogIndex(static_cast<uint64_t>(runs_.integer(0))), runs_.bytes(1));
        while (run.index() < first && run.skip()) continue;
        // The log ends before `first`, or has a gap. Recovery would have found a gap.
        if (run.index() != next) break;
        while (chunk->used() < count) {
            const std::optional<Entry> entry = run.next();
            if (!entry) break;
            chunk->append(*entry, 0);
        }
        next = run.index();
        if (!run.damaged()) continue;
        damaged(Error{fmt::format("entry {} does not fit its checksum", next.value())});
        break;
    }
    if (step == Step::Row) runs_.reset();
    if (step == Step::Failed) damaged(database_.error("read entries of"));
    if (chunk->used() < count) return std::nullopt;
    return EntryRange(std::move(chunk), 0, count, first);
}

std::optional<Payload> StorageReader::read_snapshot(LogIndex index, Payload::Part part) {
    if (!begin_.run()) {
        damaged(database_.error("read"));
        return std::nullopt;
    }
    std::optional<Payload> found;
    const std::optional<StoredState> now = state();
    if (now && now->snapshot && now->snapshot->meta.index() == index) {
        const uint64_t bytes = now->snapshot->bytes;
        const bool there = part.offset <= bytes && part.size <= bytes - part.offset;
        if (there) found = pieces(*now->snapshot, part);
    }
    (void)end_.run();
    return found;
}

// The pieces of earlier snapshots are deleted while the next one is written.
uint64_t StorageReader::reusable_bytes() {
    const auto number = [this](const char* query) {
        const Result<int64_t> found = database_.integer(query);
        return found.ok() ? static_cast<uint64_t>(found.value()) : 0;
    };
    const std::optional<StoredState> now = state();
    const uint64_t pieces = number("SELECT ifnull(sum(length(content)), 0) FROM pieces");
    const uint64_t needed = now && now->snapshot ? now->snapshot->bytes : 0;
    return number("PRAGMA freelist_count") * number("PRAGMA page_size") + pieces -
           std::min(pieces, needed);
}

std::optional<Payload> StorageReader::pieces(const StoredSnapshot& snapshot, Payload::Part wanted) {
    if (wanted.size == 0) return Payload();
    Payload::Buffer buffer = Payload::buffer(wanted.size);
    const uint64_t first = snapshot.start + wanted.offset;
    pieces_.bind(1, static_cast<int64_t>(first));
    uint64_t done = 0;
    Step step = Step::Done;
    while (done < wanted.size && (step = pieces_.step()) == Step::Row) {
        const auto place = static_cast<uint64_t>(pieces_.integer(0));
        const auto bytes = decode_piece(place, pieces_.bytes(1));
        const uint64_t at = first + done;
        if (!bytes || place > at || at - place >= bytes->size()) break;
        const std::string_view part = bytes->substr(at - place, wanted.size - done);
        std::memcpy(buffer.bytes + done, part.data(), part.size());
        done += part.size();
    }
    if (step == Step::Row) pieces_.reset();
    if (step == Step::Failed) damaged(database_.error("read the snapshot of"));
    if (done == wanted.size) return Payload::slice(buffer.whole, {0, wanted.size});
    damaged(
        Error{fmt::format("the snapshot at {} is damaged at byte {} of {}",
                          snapshot.meta.index().value(), wanted.offset + done, snapshot.bytes)});
    return std::nullopt;
}

}  // namespace wavetank
