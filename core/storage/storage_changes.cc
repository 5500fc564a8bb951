// The changes that a write makes to the tables, in the order of its fields.
#include <fmt/format.h>

#include <utility>

#include "core/base/check.h"
#include "core/storage/snapshot_pieces.h"
#include "core/storage/storage_writer.h"
#include "core/storage/wal_audit.h"

namespace wavetank {
namespace {

constexpr int64_t kIdentityRecord = 1;
constexpr int64_t kStateRecord = 2;
constexpr int64_t kMarkRecord = 3;

int64_t row(LogIndex index) {
    return static_cast<int64_t>(index.value());
}

}  // namespace

bool StorageWriter::apply(const Write& write) {
    if (write.hard_state) state_.hard_state = *write.hard_state;
    for (const SnapshotPiece& piece : write.pieces) {
        if (!apply(piece)) return false;
    }
    if (write.snapshot && !apply(*write.snapshot)) return false;
    if (write.compaction && !apply(*write.compaction)) return false;
    if (write.snapshot || write.compaction) {
        CHECK(state_.base.index.value() == 0 || state_.snapshot);
        if (state_.snapshot) CHECK(state_.base.index <= state_.snapshot->meta.index());
        if (state_.snapshot) CHECK(state_.snapshot->meta.index() <= last_);
    }
    if (write.truncate_from && !truncate(*write.truncate_from)) return false;
    for (const EntryRange& range : write.append) {
        if (!append(range)) return false;
    }
    return true;
}

bool StorageWriter::apply(const SnapshotPiece& piece) {
    std::optional<StoredSnapshot>& collecting = state_.collecting;
    if (piece.offset == 0 || !collecting || collecting->meta != piece.meta) {
        const std::optional<StoredSnapshot>& newest = collecting ? collecting : state_.snapshot;
        collecting = StoredSnapshot{piece.meta, newest ? newest->end() : 0, 0};
    }
    CHECK(piece.offset == collecting->bytes);
    const uint64_t place = collecting->end();
    const std::string content = encode_piece(place, piece.data.bytes());
    if (!put_piece_.bind(1, static_cast<int64_t>(place)).bind(2, content).run()) return false;
    collecting->bytes += piece.data.size();
    return delete_old_pieces();
}

// Each new piece removes a few old ones.
bool StorageWriter::delete_old_pieces() {
    const auto some_between = [this](uint64_t from, uint64_t to) {
        return delete_pieces_.bind(1, static_cast<int64_t>(from))
            .bind(2, static_cast<int64_t>(to))
            .run();
    };
    const uint64_t coming = state_.collecting->start;
    if (!state_.snapshot) return some_between(0, coming);
    return some_between(0, state_.snapshot->start) && some_between(state_.snapshot->end(), coming);
}

bool StorageWriter::apply(const SnapshotMeta& snapshot) {
    std::optional<StoredSnapshot>& collecting = state_.collecting;
    CHECK(!state_.snapshot || state_.snapshot->meta.index() < snapshot.index());
    CHECK(collecting);
    const SnapshotMeta& whose = collecting->meta;
    CHECK(whose.is_draft() ? whose.last == snapshot.last : whose == snapshot);
    CHECK(collecting->bytes == snapshot.bytes);
    collecting->meta = snapshot;
    state_.snapshot = std::exchange(collecting, std::nullopt);
    const std::optional<StoredIdentity> identity = std::exchange(next_identity_, std::nullopt);
    if (!identity) return true;
    const std::string record = encode(*identity);
    return put_record_.bind(1, kIdentityRecord).bind(2, record).run();
}

bool StorageWriter::apply(const Compaction& compaction) {
    if (!flush_run()) return false;
    CHECK(state_.base.index <= compaction.base.index);
    state_.base = compaction.base;
    old_runs_ = true;
    if (!compaction.whole_log) {
        CHECK(compaction.base.index <= last_);
        return true;
    }
    const bool goes_beyond = last_ >= compaction.base.index;
    last_ = compaction.base.index;
    chain_ = compaction.base.chain;
    // The old entries after the base belong to another log, so delete them.
    return !goes_beyond || delete_runs_from_.bind(1, int64_t{0}).run();
}

// Keeps the run that contains the first entry after the base. If there is no such entry, keeps the
// last run.
bool StorageWriter::delete_old_runs() {
    if (!delete_runs_before_.bind(1, row(state_.base.index.next())).run()) return false;
    old_runs_ = sqlite3_changes(database_.handle()) > 0;
    return true;
}

bool StorageWriter::truncate(LogIndex from) {
    CHECK(from > state_.base.index);
    CHECK(from <= last_.next());
    if (!flush_run()) return false;
    if (from == last_.next()) return true;
    if (!end_log_before(from)) return false;
    last_ = from.previous();
    // If the log now ends at its base, a run that begins before the base holds no valid entry any
    // more: delete it, too.
    const LogIndex gone_from = last_ == state_.base.index ? LogIndex() : from;
    return delete_runs_from_.bind(1, row(gone_from)).run();
}

bool StorageWriter::end_log_before(LogIndex from) {
    const SqliteStatement::Step step = run_before_.bind(1, row(from)).step();
    if (step == SqliteStatement::Step::Failed) return false;
    if (step == SqliteStatement::Step::Done) return chain_before(from);
    EntryRunReader run(LogIndex(static_cast<uint64_t>(run_before_.integer(0))),
                       run_before_.bytes(1));
    while (run.index() < from && run.next()) continue;
    if (run.at_end() && run.index() < from) {
        run_before_.reset();  // this run belongs to a log that a leader's snapshot has replaced
        return chain_before(from);
    }
    chain_ = run.chain();
    const bool cut = !run.at_end();
    const std::string kept(run_before_.bytes(1).substr(0, run.position()));
    run_before_.reset();
    if (run.damaged() || run.index() != from) {
        failure_ = Error{
            fmt::format("cannot truncate the log from entry {}: entry {} does not fit its checksum",
                        from.value(), run.index().value())};
        return false;
    }
    return !cut || put_run_.bind(1, row(run.header().first)).bind(2, kept).run();
}

// No run before `from` is left. The run that begins at `from` stores the digest of the log before
// it.
bool StorageWriter::chain_before(LogIndex from) {
    if (run_from_.bind(1, row(from)).step() != SqliteStatement::Step::Row) return false;
    const EntryRunReader run(from, run_from_.bytes(1));
    chain_ = run.header().chain;
    run_from_.reset();
    return true;
}

bool StorageWriter::append(const EntryRange& range) {
    for (uint32_t i = 0; i < range.size(); ++i) {
        CHECK(range.first_index().plus(i) == last_.next());
        const bool new_chunk = last_.value() % LogChunk::kEntries == 0;
        if ((new_chunk || run_.bytes().size() >= sizes_.run_bytes) && !flush_run()) return false;
        if (run_.empty()) run_.begin({last_.next(), state_.seal, chain_});
        run_.append(range[i]);
        chain_ = run_.chain();
        last_ = last_.next();
    }
    return true;
}

bool StorageWriter::flush_run() {
    if (run_.empty()) return true;
    const bool done = put_run_.bind(1, row(run_.first())).bind(2, run_.bytes()).run();
    run_.clear();
    return done;
}

bool StorageWriter::put_state() {
    state_.log_end = last_;
    state_.chain_end = chain_;
    const std::string record = encode(state_);
    return put_record_.bind(1, kStateRecord).bind(2, record).run();
}

// All frames in SQLite's log are durable, because its last transaction is. If this transaction
// makes SQLite start its log again from the beginning, the mark refers to the previous log, and no
// frame precedes this seal.
bool StorageWriter::put_mark() {
    const Result<std::string> mark = seal_mark(database_, static_cast<uint64_t>(frames_));
    if (!mark.ok()) failure_ = mark.error();
    return mark.ok() && put_record_.bind(1, kMarkRecord).bind(2, mark.value()).run();
}

}  // namespace wavetank
