// The connection that commits. It stores writes as rows (entry_run.h, stored_state.h), with one
// transaction for all writes of a commit. It also decides when SQLite's write-ahead log is copied
// into the database. That log is kept short and is overwritten again and again, because syncing a
// file that grows can take twice as long.
//
// Tables:
//   records(id, content)    1: identity, 2: state, 3: the mark of the last seal (wal_audit.h),
//                           which is only read from SQLite's log, 4: options (version_1.h),
//                           5: the name of the application
//   runs(first, entries)    the log: one run in each row, with the index of its first entry as
//                           key; runs that end before the base are deleted a few at a time
//   pieces(place, content)  pieces of snapshots: see snapshot_pieces.h
//   seals(id, seal)         number of the state record at the last checkpoint
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "core/base/result.h"
#include "core/base/sizes.h"
#include "core/raft/durable.h"
#include "core/storage/entry_run.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/storage_schema.h"
#include "core/storage/stored_state.h"

namespace wavetank {

class StorageWriter {
 public:
    // Takes a connection to a database with the newest schema, the place of its files, the server's
    // id, and the length at which SQLite's log is copied into the database.
    static Result<std::unique_ptr<StorageWriter>> open(SqliteDatabase database,
                                                       const SqliteDatabase::Place& place,
                                                       ServerId server, uint32_t log_bytes,
                                                       const Sizes& sizes = {});

    // See SqliteStorage.
    Result<Recovered> recover(uint64_t payload_bytes_max);
    // After recover() has failed: true if stored data is damaged, false if the disk or the system
    // refused a call.
    bool found_damage() const { return !verified_ && !database_.refused(); }
    Result<WriteId> commit(std::span<const Write> writes);
    Result<std::string> text_record(int64_t id);
    std::optional<Error> put_text_record(int64_t id, const std::string& text);
    // True if another connection has changed the database since the first call.
    bool has_foreign_commit();
    void set_identity(const StoredIdentity& identity) { next_identity_ = identity; }
    // See storage_schema.h.
    Result<bool> has_log_files() { return wavetank::has_log_files(database_); }
    // Marks the database, and draws a key for the files.
    std::optional<Error> begin_log_files();
    std::optional<Error> end_log_files() { return mark_log_files(database_, false); }
    // Removes the log from the database, because it is in files now. `last` is their last batch.
    std::optional<Error> move_log_to_files(const LogPlace& last);
    // The opposite: `log` was in files, and is in the database afterwards.
    std::optional<Error> move_log_back(const Recovered& log);
    // The next transaction stores this batch. Only for a database without a log.
    void set_log_files(const LogPlace& last) { state_.log_files = last; }
    const std::optional<LogPlace>& log_files() const { return state_.log_files; }
    uint64_t log_key() const { return state_.log_key; }
    void checkpoint_if_due();
    bool seal_due() const { return seal_due_; }
    std::optional<Error> seal();

 private:
    StorageWriter(SqliteDatabase database, const SqliteDatabase::Place& place)
        : database_(std::move(database)), place_(place) {}
    void prepare();
    std::optional<Error> plan_checkpoints(ServerId server, uint32_t log_bytes);

    std::optional<Error> end_old_log();
    void checkpoint(int mode);
    bool log_is_long() const { return frames_ >= frames_due_; }

    // Runs carry_out, with a checkpoint before it if one is due, and a rollback if it fails.
    std::optional<Error> transact(std::span<const Write> writes);
    // Runs one transaction. Without writes, the transaction is a seal. `sealed`: a checkpoint may
    // follow. Returns false if SQLite failed; the error is in database_, unless failure_ is set.
    [[nodiscard]] bool carry_out(std::span<const Write> writes, bool sealed);
    [[nodiscard]] bool apply(const Write& write);
    [[nodiscard]] bool apply(const SnapshotPiece& piece);
    [[nodiscard]] bool apply(const SnapshotMeta& snapshot);
    [[nodiscard]] bool apply(const Compaction& compaction);
    [[nodiscard]] bool truncate(LogIndex from);
    // Removes entries from `from` on from the run that contains them, and sets chain_ to the digest
    // of the log before `from`.
    [[nodiscard]] bool end_log_before(LogIndex from);
    [[nodiscard]] bool chain_before(LogIndex from);
    [[nodiscard]] bool append(const EntryRange& range);
    [[nodiscard]] bool flush_run();
    [[nodiscard]] bool put_state();
    [[nodiscard]] bool put_mark();
    // These delete only a few of the rows that no snapshot or log needs any more. Deleting all of
    // them at once would first read them all, and delay the appends.
    [[nodiscard]] bool delete_old_pieces();
    [[nodiscard]] bool delete_old_runs();
    static int log_grew(void* writer, sqlite3* handle, const char* name, int frames);

    SqliteDatabase database_;
    SqliteDatabase::Place place_;
    Sizes sizes_;
    SqliteStatement begin_, commit_, rollback_;
    SqliteStatement put_record_, put_seal_, put_run_, put_piece_;
    SqliteStatement run_before_, run_from_, delete_runs_from_, delete_runs_before_, delete_pieces_;

    // These fields describe the last transaction; during a transaction, what it has done so far.
    bool verified_ = false;  // everything durable was verified
    bool recovered_ = false;
    StoredState state_;
    std::optional<StoredIdentity> next_identity_;  // for the next transaction with a snapshot
    std::optional<std::pair<int64_t, std::string>> next_text_;  // for the next transaction
    LogIndex last_;                                             // last index of the log
    uint64_t chain_ = 0;                                        // digest of the log up to last_
    EntryRunWriter run_;    // entries of this transaction that are not in a row yet
    bool old_runs_ = true;  // there may be runs before the base

    int frames_ = 0;  // in SQLite's write-ahead log, and not all copied to the database yet
    int frames_max_ = 0;
    int frames_due_ = 0;           // at this number of frames the next checkpoint is due
    bool checkpoint_due_ = false;  // the last transaction sealed the log for a checkpoint
    bool seal_due_ = false;        // the last transaction was not a seal
    std::optional<int64_t> data_version_;
    std::optional<Error> failure_;
};

}  // namespace wavetank
