// Durable state with the log in files of its own: hard state and log are in files that are only
// appended to (log_files.h), so a commit costs one write and one sync of its own bytes. Everything
// that is rare or large is in a SQLite database, as in SqliteStorage: identity and snapshots.
//
// A commit with a part in the database first writes its batch to the log, marked as a part of a
// transaction. Then it commits the transaction, which stores the number of the batch. After a crash
// in between, the batch does not count. So a commit is atomic, as a Store requires.
//
// A directory whose log is in the database is changed when it is opened: the log is copied into
// files and read back, then one transaction removes it from the database. A crash before that
// transaction means to begin again. SqliteStorage refuses the directory from the beginning of the
// move on. `open_database` moves the log back: one transaction adds it to the database, and then
// the files are removed.
//
// Threads, stopping and sealing are as described in sqlite_storage.h.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>

#include "core/storage/files/file_directory.h"
#include "core/storage/log_files.h"
#include "core/storage/sqlite_storage.h"
#include "core/storage/store.h"

namespace wavetank {

class LogFileStorage final : public Store {
 public:
    // The size of SQLite's log (`database.log_bytes`) for real servers. Only snapshots fill that
    // log, but entries must wait for its checkpoints. So these are shorter than with a log in the
    // database.
    static constexpr uint32_t kCheckpointBytes = 512 << 10;

    struct Setup {
        SqliteStorage::Setup database;
        std::shared_ptr<FileDirectory> directory;  // the same as the database's
        uint64_t file_bytes = 16 << 20;            // see LogFiles
    };
    // See SqliteStorage, also for the next functions.
    static Result<std::unique_ptr<LogFileStorage>> open(const Setup& setup);
    // Opens a directory for a server that wants its log in the database.
    static Result<std::unique_ptr<SqliteStorage>> open_database(const Setup& setup);
    Result<Recovered> recover() override;
    void limit_recovered_bytes(uint64_t bytes_max) override { recovered_bytes_max_ = bytes_max; }
    Result<std::string> application() override { return database_->application(); }
    std::optional<Error> name_application(const std::string& name) override {
        return database_->name_application(name);
    }
    Result<std::string> origin() override { return database_->origin(); }
    std::optional<Error> set_origin(const std::string& record) override {
        return database_->set_origin(record);
    }
    void set_identity(const StoredIdentity& identity) override {
        database_->set_identity(identity);
    }
    Result<WriteId> commit(std::span<const Write> writes) override;
    bool commits_at_once(std::span<const Write> writes) const override;
    void checkpoint() override { database_->checkpoint(); }
    // Also after a crash, until the database knows the last batch.
    bool seal_due() const {
        return log_->seal_due() || database_->seal_due() || database_->log_files() != log_->last();
    }
    std::optional<Duration> seal_due_after() const override {
        return seal_due() ? std::optional(SqliteStorage::kIdleBeforeSeal) : std::nullopt;
    }
    std::optional<Error> seal() override;
    std::optional<Error> lost_file() override {
        const std::optional<Error> of_log = log_->lost_file();
        const std::optional<Error> of_database = database_->lost_file();
        return of_log ? of_log : of_database;  // the latter may say that no data is lost
    }

    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        return log_->entries().read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        return database_->read_snapshot(index, part);
    }
    std::optional<Error> damage() const override {
        const std::optional<Error>& of_log = log_->entries().damage();
        return of_log ? of_log : database_->damage();
    }
    uint64_t reusable_bytes() override { return database_->reusable_bytes(); }
    uint64_t syncs() const override { return database_->syncs() + log_->syncs(); }

 private:
    LogFileStorage(std::unique_ptr<SqliteStorage> database, LogFiles::Setup files)
        : files_(std::move(files)), database_(std::move(database)) {}

    // Copies the log into files. Returns their last batch.
    Result<LogPlace> copy_log(const Recovered& found);
    std::optional<Error> name_newest_file();

    LogFiles::Setup files_;                    // the key is known after recover()
    std::unique_ptr<SqliteStorage> database_;  // its lock protects the log's files, too
    std::unique_ptr<LogFiles> log_;            // null until recover()
    uint64_t recovered_bytes_max_ = 0;
    std::optional<Error> failure_;
};

}  // namespace wavetank
