// Opening a database: the lock, the settings of the connections, and the check that it belongs to
// this server.
#include "core/storage/sqlite_storage.h"

#include <fmt/format.h>

#include <bit>

#include "core/process/descriptor.h"
#include "core/process/private_files.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/storage_schema.h"
#include "core/storage/wal_audit.h"

namespace wavetank {
namespace {

constexpr int kFlags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX;

// Says what was tried, what is wrong, and what can be done.
Error refusal(const SqliteStorage::Setup& setup, const Error& why) {
    return Error{fmt::format("cannot use {}/raft.db as the disk of server {}: {}", setup.directory,
                             setup.server.value(), why.message)};
}

// SQLite's own VFS would follow the umask. It gives the files beside a database the mode of that.
// An existing file is not opened here, because closing it would end the locks of this process.
Result<SqliteDatabase> open_or_create(const SqliteStorage::Setup& setup,
                                      const SqliteDatabase::Place& place) {
    if (setup.vfs.empty()) {
        const OwnedDescriptor created(open_private_file(place.path, O_WRONLY | O_EXCL));
    }
    return SqliteDatabase::open(place, kFlags | SQLITE_OPEN_CREATE);
}

// Keeps other processes out of the directory for as long as the connection is open. SQLite's own
// locks do not do this, because with a write-ahead log readers may work beside the writer.
Result<SqliteDatabase> lock(const SqliteStorage::Setup& setup) {
    Result<SqliteDatabase> lock =
        open_or_create(setup, {setup.directory + "/raft.lock", setup.vfs});
    if (!lock.ok()) return lock.error();
    // Enough for `inspect` of earlier releases, which takes the lock for a moment.
    constexpr int kLockMilliseconds = 500;
    sqlite3_busy_timeout(lock.value().handle(), kLockMilliseconds);
    if (auto error = lock.value().execute("BEGIN EXCLUSIVE")) {
        if ((lock.value().code() & 0xff) != SQLITE_BUSY) return *std::move(error);
        return Error{"another process is using it (raft.lock is taken): stop that one first"};
    }
    return lock;
}

// Settings for every connection. cell_size_check limits the effects of damage; trusted_schema=OFF
// forbids a schema to call functions. Temporary tables would be in memory, but no statement needs
// them.
std::optional<Error> configure(SqliteDatabase& database, const char* more) {
    sqlite3_db_config(database.handle(), SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
    return database.execute(std::string("PRAGMA trusted_schema=OFF; PRAGMA cell_size_check=ON;"
                                        "PRAGMA temp_store=MEMORY; PRAGMA secure_delete=OFF;") +
                            more);
}

// synchronous=FULL: a commit returns after its sync. The writer decides when to checkpoint, after
// it has sealed the log.
std::optional<Error> configure_writer(SqliteDatabase& database, uint32_t page_bytes) {
    if (auto error = configure(database, "")) return error;
    return database.execute(
        fmt::format("PRAGMA page_size={}; PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL;"
                    "PRAGMA wal_autocheckpoint=0; PRAGMA cache_size=-8192;",
                    page_bytes));
}

std::optional<Error> check_opening(const SqliteStorage::Setup& setup, bool is_new) {
    if (is_new && setup.opening == SqliteStorage::Opening::OnlyOld) {
        return Error{"it holds no database: " + setup.advice};
    }
    if (!is_new && setup.opening == SqliteStorage::Opening::OnlyNew) {
        return Error{"it holds a database already: " + setup.advice};
    }
    return std::nullopt;
}

std::optional<Error> check_identity(const SqliteStorage::Setup& setup, SqliteDatabase& database) {
    const Result<StoredIdentity> found = read_identity(database);
    if (!found.ok()) return found.error();
    if (found.value().cluster != setup.cluster || found.value().server != setup.server) {
        return Error{
            fmt::format("it belongs to server {} of cluster {}, not to server {} of cluster {}",
                        found.value().server.value(), found.value().cluster, setup.server.value(),
                        setup.cluster)};
    }
    return std::nullopt;
}

Result<SqliteDatabase> open_writer(const SqliteStorage::Setup& setup,
                                   const SqliteDatabase::Place& place) {
    Result<SqliteDatabase> database = open_or_create(setup, place);
    if (!database.ok()) return database.error();
    const Result<bool> is_new = is_new_database(database.value());
    if (!is_new.ok()) return is_new.error();
    if (auto error = check_opening(setup, is_new.value())) return *std::move(error);
    const Result<bool> log_files = has_log_files(database.value());
    if (!log_files.ok()) return log_files.error();
    if (log_files.value() && !setup.log_files) {
        return Error{
            "its log is in files (log-000001 and so on), not in this database; only `wavetank "
            "serve` can open it"};
    }
    if (auto error = configure_writer(database.value(), setup.page_bytes)) return *std::move(error);
    const Result<bool> is_old = has_version_1(database.value());
    if (!is_old.ok()) return is_old.error();
    if (is_old.value()) {
        std::optional<Error> error = check_identity(setup, database.value());
        if (!error) error = convert_version_1(database.value(), place, setup.conversion);
        if (error) return *std::move(error);
    }
    const StoredIdentity ours{setup.cluster, setup.server, setup.configuration};
    if (auto error = migrate(database.value(), ours, {.unproven = setup.unproven}))
        return *std::move(error);
    if (auto error = check_identity(setup, database.value())) return *std::move(error);
    return database;
}

Result<SqliteDatabase> open_reader(const SqliteDatabase::Place& place) {
    Result<SqliteDatabase> database = SqliteDatabase::open(place, kFlags);
    if (!database.ok()) return database.error();
    if (auto error = configure(database.value(), "PRAGMA query_only=ON;")) return *std::move(error);
    return database;
}

Error overwritten_database(std::string_view path) {
    return Error{fmt::format(
        "{} was overwritten, with an older copy or by the checkpoint of another SQLite program. "
        "After a checkpoint the data is intact, and a restart is enough",
        path)};
}

}  // namespace

Result<std::unique_ptr<SqliteStorage>> SqliteStorage::open(const Setup& setup) {
    if (!std::has_single_bit(setup.page_bytes) || setup.page_bytes < 512 ||
        setup.page_bytes > 65536) {
        return Error{fmt::format("pages of {} bytes: not a power of two from 512 to 65536",
                                 setup.page_bytes)};
    }
    std::unique_ptr<SqliteStorage> storage(new SqliteStorage);
    storage->directory_ = setup.directory;
    storage->vfs_ = GatheringVfs::over(setup.vfs);
    if (!storage->vfs_) return Error{fmt::format("SQLite knows no VFS \"{}\"", setup.vfs)};
    const SqliteDatabase::Place place{setup.directory + "/raft.db", storage->vfs_->name()};
    if (setup.opening == Opening::OnlyOld) {
        // Check this before any file is created, so that a refused call leaves no files behind.
        const Result<bool> is_new = nothing_there(place);
        if (!is_new.ok()) return refusal(setup, is_new.error());
        if (auto error = check_opening(setup, is_new.value())) return refusal(setup, *error);
    }
    Result<SqliteDatabase> guard = lock(setup);
    if (!guard.ok()) return refusal(setup, guard.error());
    storage->lock_ = std::move(guard.value());
    const Result<WalExtent> log = audit_wal(place);
    if (!log.ok()) return refusal(setup, log.error());
    Result<SqliteDatabase> database = open_writer(setup, place);
    if (!database.ok()) return refusal(setup, database.error());
    auto writer = StorageWriter::open(std::move(database.value()), place, setup.server,
                                      setup.log_bytes, setup.sizes);
    if (!writer.ok()) return refusal(setup, writer.error());
    storage->writer_ = std::move(writer.value());
    Result<SqliteDatabase> second = open_reader(place);
    if (!second.ok()) return refusal(setup, second.error());
    auto reader = StorageReader::open(std::move(second.value()));
    if (!reader.ok()) return refusal(setup, reader.error());
    storage->reader_ = std::move(reader.value());
    return storage;
}

// The worst loss is named.
std::optional<Error> SqliteStorage::lost_file() {
    constexpr std::string_view kHarmless = "That file holds no data, so a restart is enough";
    enum { Database, Wal, WalIndex, Lock, Folder };
    if (files_.empty()) {
        for (const char* name : {"/raft.db", "/raft.db-wal", "/raft.db-shm", "/raft.lock", "/."})
            files_.emplace_back(directory_ + name);
    }
    if (auto loss = files_[Database].loss()) return loss;
    if (auto loss = files_[Wal].loss()) return loss;
    if (const char* path = vfs_->overwritten()) return overwritten_database(path);
    if (auto loss = files_[WalIndex].loss(kHarmless)) return loss;
    // SQLite takes an older index of its log for the commit of another program. It maps that file
    // in parts of 32 KiB, and would get a SIGBUS from a shorter one.
    has_foreign_change_ = has_foreign_change_ || files_[WalIndex].is_shorter_than(32 << 10) ||
                          writer_->has_foreign_commit();
    if (has_foreign_change_) return overwritten_database(directory_ + "/raft.db or raft.db-shm");
    // New log files would still be made in the old folder, where no start finds them.
    if (log_files() && files_[Folder].loss())
        return Error{directory_ +
                     " is another folder now. It has all files, so a restart is enough"};
    return files_[Lock].loss(kHarmless);
}

Result<Recovered> SqliteStorage::recover() {
    Result<Recovered> found = writer_->recover(recovered_bytes_max_);
    if (found.ok()) return found;
    return recovery_error(found.error(),
                          writer_->found_damage() ? Recovery::Damaged : Recovery::Refused);
}

}  // namespace wavetank
