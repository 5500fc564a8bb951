// Transactions, and when to checkpoint. storage_changes.cc has the changes that a write makes to
// the tables.
#include "core/storage/storage_writer.h"

#include <fmt/format.h>

#include <utility>

#include "core/base/check.h"
#include "core/base/share.h"
#include "core/storage/storage_schema.h"
#include "core/storage/wal_audit.h"

namespace wavetank {

Result<std::unique_ptr<StorageWriter>> StorageWriter::open(SqliteDatabase database,
                                                           const SqliteDatabase::Place& place,
                                                           ServerId server, uint32_t log_bytes,
                                                           const Sizes& sizes) {
    std::unique_ptr<StorageWriter> writer(new StorageWriter(std::move(database), place));
    writer->sizes_ = sizes;
    writer->prepare();
    if (auto error = writer->plan_checkpoints(server, log_bytes)) return *std::move(error);
    return writer;
}

void StorageWriter::prepare() {
    database_.prepare_on_use({
        {begin_, "BEGIN IMMEDIATE"},
        {commit_, "COMMIT"},
        {rollback_, "ROLLBACK"},
        {put_record_, "INSERT OR REPLACE INTO records(id, content) VALUES(?1, ?2)"},
        {put_seal_, "INSERT OR REPLACE INTO seals(id, seal) VALUES(1, ?1)"},
        {put_run_, "INSERT OR REPLACE INTO runs(first, entries) VALUES(?1, ?2)"},
        {put_piece_, "INSERT INTO pieces(place, content) VALUES(?1, ?2)"},
        {run_before_,
         "SELECT first, entries FROM runs WHERE first < ?1 ORDER BY first DESC LIMIT 1"},
        {run_from_, "SELECT first, entries FROM runs WHERE first >= ?1 ORDER BY first LIMIT 1"},
        {delete_runs_from_, "DELETE FROM runs WHERE first >= ?1"},
        {delete_runs_before_,
         "DELETE FROM runs WHERE first < min((SELECT max(first) FROM runs WHERE first <= ?1), "
         "ifnull((SELECT first FROM runs ORDER BY first LIMIT 1 OFFSET 4), ?1))"},
        {delete_pieces_,
         "DELETE FROM pieces WHERE place >= ?1 AND place < min(?2, ifnull("
         "(SELECT place FROM pieces WHERE place >= ?1 ORDER BY place LIMIT 1 OFFSET 4), ?2))"},
    });
}

std::optional<Error> StorageWriter::plan_checkpoints(ServerId server, uint32_t log_bytes) {
    const Result<int64_t> page_bytes = database_.integer("PRAGMA page_size");
    if (!page_bytes.ok()) return page_bytes.error();
    frames_max_ = static_cast<int>(log_bytes / page_bytes.value());
    frames_due_ = static_cast<int>(share_of(server, static_cast<uint64_t>(frames_max_)));
    sqlite3_wal_hook(database_.handle(), &StorageWriter::log_grew, this);
    return std::nullopt;
}

int StorageWriter::log_grew(void* writer, sqlite3*, const char*, int frames) {
    static_cast<StorageWriter*>(writer)->frames_ = frames;
    return SQLITE_OK;
}

Result<Recovered> StorageWriter::recover(uint64_t payload_bytes_max) {
    Result<StorageContent> content = read_storage(database_, payload_bytes_max);
    verified_ = content.ok();
    if (!verified_) return content.error();
    state_ = content.value().state;
    last_ = content.value().last;
    chain_ = content.value().chain;
    if (!recovered_) {
        if (auto error = end_old_log()) return *std::move(error);
    }
    recovered_ = true;
    return std::move(content.value().recovered);
}

// After a crash the end of SQLite's log may hold a part of a transaction, and SQLite would
// overwrite it with the next one. If that one was torn as well, the two together could look like
// damage. So the incomplete end is cut off here.
std::optional<Error> StorageWriter::end_old_log() {
    const Result<WalExtent> log = audit_wal(place_);
    if (!log.ok()) return log.error();
    if (log.value().bytes == 0) return std::nullopt;
    frames_ = static_cast<int>(log.value().frames);
    if (auto error = renew_wal(place_, log.value().committed)) return error;
    if (!carry_out({}, true)) return database_.error("seal");
    // Otherwise a server that always crashes before its first write would make the log longer with
    // each start.
    checkpoint(frames_ >= frames_max_ ? SQLITE_CHECKPOINT_TRUNCATE : SQLITE_CHECKPOINT_PASSIVE);
    return failure_;
}

Result<WriteId> StorageWriter::commit(std::span<const Write> writes) {
    CHECK(!writes.empty());
    if (auto error = transact(writes)) return *std::move(error);
    return writes.back().id;
}

Result<std::string> StorageWriter::text_record(int64_t id) {
    Result<std::string> name = read_application(database_, id);
    if (name.ok()) return name;
    return recovery_error(name.error(),
                          database_.refused() ? Recovery::Refused : Recovery::Damaged);
}

std::optional<Error> StorageWriter::put_text_record(int64_t id, const std::string& text) {
    next_text_ = {id, text};
    return transact({});
}

bool StorageWriter::has_foreign_commit() {
    if (failure_) return false;  // a rollback may change the version, too
    const Result<int64_t> version = database_.integer("PRAGMA data_version");
    if (version.ok() && !data_version_) data_version_ = version.value();
    return version.ok() && version.value() != data_version_;
}

std::optional<Error> StorageWriter::begin_log_files() {
    const Result<int64_t> key = database_.integer("SELECT random()");
    if (!key.ok()) return key.error();
    state_.log_key = static_cast<uint64_t>(key.value());
    return mark_log_files(database_, true);
}

std::optional<Error> StorageWriter::move_log_to_files(const LogPlace& last) {
    Write write;
    write.id = WriteId(1);
    write.compaction = Compaction{state_.snapshot ? state_.snapshot->meta.last : LogBase(), true};
    set_log_files(last);
    if (auto error = transact(std::span(&write, 1))) return error;
    return seal();
}

std::optional<Error> StorageWriter::move_log_back(const Recovered& log) {
    CHECK(state_.log_files);
    state_.log_files.reset();
    state_.log_key = 0;
    state_.base = log.base;
    last_ = log.base.index;
    chain_ = log.base.chain;
    Write write;
    write.id = WriteId(1);
    write.hard_state = log.hard_state;
    write.append = ranges_of(log);
    if (auto error = transact(std::span(&write, 1))) return error;
    return seal();
}

// With a log in files, the state may have a new place of their last batch.
std::optional<Error> StorageWriter::seal() {
    return seal_due_ || state_.log_files ? transact({}) : failure_;
}

std::optional<Error> StorageWriter::transact(std::span<const Write> writes) {
    CHECK(recovered_);
    checkpoint_if_due();
    if (failure_ || carry_out(writes, log_is_long())) return failure_;
    if (!failure_) failure_ = database_.error("write to");
    if (sqlite3_get_autocommit(database_.handle()) == 0) (void)rollback_.run();
    return failure_;
}

bool StorageWriter::carry_out(std::span<const Write> writes, bool sealed) {
    const bool is_seal = writes.empty();
    bool new_state = sealed || is_seal;
    for (const Write& write : writes) {
        new_state |= write.hard_state || !write.pieces.empty() || write.snapshot ||
                     write.compaction || write.truncate_from;
    }
    if (new_state) ++state_.seal;
    if (!begin_.run()) return false;
    WriteId before;
    for (const Write& write : writes) {
        CHECK(before < write.id);
        before = write.id;
        if (!apply(write)) return false;
    }
    if (!flush_run()) return false;
    if (const auto text = std::exchange(next_text_, std::nullopt)) {
        const std::string record = encode_application(text->second);
        if (!put_record_.bind(1, text->first).bind(2, record).run()) return false;
    }
    if (!is_seal && old_runs_ && !delete_old_runs()) return false;
    if (new_state && !put_state()) return false;
    if (sealed && !put_seal_.bind(1, static_cast<int64_t>(state_.seal)).run()) return false;
    if (is_seal && !put_mark()) return false;
    if (!commit_.run()) return false;
    checkpoint_due_ = sealed;
    seal_due_ = !is_seal;
    return true;
}

void StorageWriter::checkpoint_if_due() {
    // PASSIVE does not wait for readers; frames that a reader still needs are copied next time.
    if (checkpoint_due_ && !failure_) checkpoint(SQLITE_CHECKPOINT_PASSIVE);
}

// If it fails, the transactions are still safe in the log, but the disk can no longer be trusted.
void StorageWriter::checkpoint(int mode) {
    checkpoint_due_ = false;
    frames_due_ = frames_max_;
    int frames = 0;
    int copied = 0;
    const int code = sqlite3_wal_checkpoint_v2(database_.handle(), nullptr, mode, &frames, &copied);
    if (code == SQLITE_BUSY) return;  // another program reads the database
    if (code != SQLITE_OK) {
        failure_ = database_.error("checkpoint");
    } else if (copied == frames) {
        frames_ = 0;
    }
}

}  // namespace wavetank
