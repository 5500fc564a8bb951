// Durable state in a SQLite database: hard state, log and snapshots of one server, in one file
// (raft.db, with SQLite's own -wal and -shm files) in a directory of its own. All writes given to a
// commit are one transaction with one sync. A crash at any point leaves a prefix of the
// transactions, and never loses one that was committed. SQLite does not check everything, so every
// entry, snapshot piece and record has a checksum here, and the log is sealed (see stored_state.h).
// So damage is detected, and the server refuses to start from it.
//
// Threads: one thread commits (commit, checkpoint, seal); another one may read at the same time
// (read_entries, read_snapshot, damage). They share only the files, because each has its own
// connection. A reader of SQLite's write-ahead log sees the last transaction that was durable when
// the read began, and never waits. Before that, one of the two threads opens and recovers.
//
// Stopping needs no extra steps: for the files, destroying the storage is the same as a crash. But
// damage to the last transaction in SQLite's log looks like a transaction that a crash has torn,
// and would remove entries that the server has acknowledged. So a host calls seal when it has been
// idle for a short time and when it stops. Damage after that is detected. Without a seal, such a
// loss still needs both damage *and* a crash within that short time.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/raft/durable.h"
#include "core/storage/conversion/version_1.h"
#include "core/storage/files/lost_files.h"
#include "core/storage/sqlite/gathering_vfs.h"
#include "core/storage/storage_reader.h"
#include "core/storage/storage_writer.h"
#include "core/storage/store.h"

namespace wavetank {

class SqliteStorage final : public Store {
 public:
    // Which database is accepted. A file in which nothing has been created yet counts as no
    // database.
    enum class Opening : uint8_t { NewOrOld, OnlyOld, OnlyNew };
    struct Setup {
        std::string directory;  // must exist; used by this server only
        uint64_t cluster = 0;   // a number that no other cluster has
        ServerId server;
        // Only for a new database: the configuration with which the cluster was created. Empty: the
        // server waits to be added. An existing database keeps its own. If a server has lost its
        // disk, this must be empty: the server may have voted before, and has no vote until it has
        // caught up.
        Configuration configuration;
        std::string vfs;  // SQLite's name for the operating system's interface; empty: the real one
        // Page size of a new database: a power of two, 512 to 65536. Large pages are faster for
        // large payloads.
        uint32_t page_bytes = 8192;
        // When SQLite's write-ahead log reaches this size, it is copied into the database
        // (checkpoint) and reused from its beginning. A smaller value means more checkpoints, each
        // with two syncs. A larger value means fewer but longer ones, and more to read at a
        // restart. At least one page.
        uint32_t log_bytes = 2 << 20;
        Opening opening = Opening::NewOrOld;
        bool log_files = false;  // accept a database whose log is in files
        std::string advice;     // what the operator can do if `opening` is violated; the end of the
                                // error message
        Conversion conversion;  // for a database of version 1; if it is empty, that is refused
        bool unproven = false;  // only for a new database: see HardState
        Sizes sizes = {};
    };
    // Creates the database or opens the existing one. Returns an error, and changes nothing, if the
    // database belongs to another server, cluster or program, has a newer version, is damaged or in
    // use, or is not what `opening` requires.
    static Result<std::unique_ptr<SqliteStorage>> open(const Setup& setup);

    Result<Recovered> recover() override;
    void limit_recovered_bytes(uint64_t bytes_max) override { recovered_bytes_max_ = bytes_max; }
    Result<std::string> application() override { return writer_->text_record(kApplicationRecord); }
    std::optional<Error> name_application(const std::string& name) override {
        return writer_->put_text_record(kApplicationRecord, name);
    }
    Result<std::string> origin() override { return writer_->text_record(kOriginRecord); }
    std::optional<Error> set_origin(const std::string& record) override {
        return writer_->put_text_record(kOriginRecord, record);
    }
    void set_identity(const StoredIdentity& identity) override { writer_->set_identity(identity); }

    // --- For a log in files (log_file_storage.h). All require recover() before ---
    // Such a database holds identity and snapshots only. Its writes have no hard state and no
    // entries, and each snapshot comes with a compaction of the whole log.
    // To move a log there: begin_log_files, then copy it, then move_log_to_files.
    // To move it back: move_log_back, then remove the files, then end_log_files.
    // From the first of these steps to the last one, has_log_files is true.
    Result<bool> has_log_files() { return writer_->has_log_files(); }
    std::optional<Error> begin_log_files() { return writer_->begin_log_files(); }
    std::optional<Error> end_log_files() { return writer_->end_log_files(); }
    std::optional<Error> move_log_to_files(const LogPlace& last) {
        return writer_->move_log_to_files(last);
    }
    std::optional<Error> move_log_back(const Recovered& log) { return writer_->move_log_back(log); }
    void set_log_files(const LogPlace& last) { writer_->set_log_files(last); }
    // Nothing if the log is in the database.
    const std::optional<LogPlace>& log_files() const { return writer_->log_files(); }
    uint64_t log_key() const { return writer_->log_key(); }

    // Makes the writes durable together, in their order, and returns the last id. An error is
    // final: it is unknown how much of this transaction is on the disk, and every later call fails
    // as well. Requires recover() before, increasing ids, and at least one write.
    Result<WriteId> commit(std::span<const Write> writes) override {
        return writer_->commit(writes);
    }
    // Copies SQLite's log into the database if a checkpoint is due. commit does this itself at its
    // beginning. A host should call this after it has reported that a commit is done, so that the
    // next commit does not have to wait for the checkpoint.
    void checkpoint() override { writer_->checkpoint_if_due(); }

    // A host should seal after this time without a commit. It is longer than a sync on a slow disk,
    // and longer than the pause of a client that sends its next command after each reply. So a busy
    // server never waits for a seal. It is very short compared with the years in which bits decay
    // on a disk.
    static constexpr Duration kIdleBeforeSeal = milliseconds(20);
    // True if the last transaction was not a seal.
    bool seal_due() const { return writer_->seal_due(); }
    std::optional<Duration> seal_due_after() const override {
        return seal_due() ? std::optional(kIdleBeforeSeal) : std::nullopt;
    }
    // Writes a seal if one is due: a small transaction and a sync. From then on, damage to earlier
    // transactions is detected, even to the last one. Damage to the seal itself loses nothing. An
    // error is final, as for commit. Requires recover() before.
    std::optional<Error> seal() override { return writer_->seal(); }

    // See Store.
    std::optional<Error> lost_file() override;
    uint64_t reusable_bytes() override { return reader_->reusable_bytes(); }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        return reader_->read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        return reader_->read_snapshot(index, part);
    }
    std::optional<Error> damage() const override { return reader_->damage(); }
    uint64_t syncs() const override { return vfs_->syncs(); }

 private:
    SqliteStorage() = default;

    // Destroyed in reverse order: of the files, the lock is released last.
    std::unique_ptr<GatheringVfs> vfs_;
    std::optional<SqliteDatabase> lock_;
    std::unique_ptr<StorageWriter> writer_;
    std::unique_ptr<StorageReader> reader_;
    uint64_t recovered_bytes_max_ = 0;
    std::string directory_;
    std::vector<NamedFile> files_;
    bool has_foreign_change_ = false;
};

}  // namespace wavetank
