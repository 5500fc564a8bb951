// Dividing writes between the log's files and the database, and putting both together again.
#include "core/storage/log_file_storage.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/wal_audit.h"

namespace wavetank {
namespace {

// The part of the writes that belongs in the database.
std::vector<Write> snapshot_part(std::span<const Write> writes) {
    std::vector<Write> parts;
    for (const Write& write : writes) {
        if (write.pieces.empty() && !write.snapshot) continue;
        Write& part = parts.emplace_back();
        part.id = write.id;
        part.pieces = write.pieces;
        part.snapshot = write.snapshot;
        if (write.snapshot) part.compaction = Compaction{write.snapshot->last, true};
    }
    return parts;
}

// A lost database cannot be replaced by a new one: the votes and entries in the files would be
// lost.
std::optional<Error> check_new(const LogFileStorage::Setup& setup) {
    const std::string& place = setup.database.directory;
    const Result<bool> is_new = nothing_there({place + "/raft.db", setup.database.vfs});
    if (!is_new.ok()) return is_new.error();
    if (!is_new.value()) return std::nullopt;
    const Result<bool> files = has_log_files(*setup.directory);
    if (!files.ok()) return std::nullopt;  // the database says what is wrong with the directory
    if (!files.value()) return std::nullopt;
    return Error{fmt::format(
        "{0} holds the files of a log, but raft.db is missing: put it back, or replace the server: "
        "remove it from the cluster, empty {0}, and add the server again",
        place)};
}

std::optional<Error> check_marked(SqliteStorage& database, FileDirectory& directory) {
    const Result<bool> marked = database.has_log_files();
    if (!marked.ok()) return marked.error();
    if (marked.value()) return std::nullopt;
    const Result<bool> files = has_log_files(directory);
    if (!files.ok()) return recovery_error(files.error(), Recovery::Refused);
    if (!files.value()) return std::nullopt;
    return recovery_error(Error{kOlderDatabase}, Recovery::Damaged);
}

}  // namespace

Result<std::unique_ptr<LogFileStorage>> LogFileStorage::open(const Setup& setup) {
    if (auto error = check_new(setup)) return *std::move(error);
    SqliteStorage::Setup database = setup.database;
    database.log_files = true;
    Result<std::unique_ptr<SqliteStorage>> opened = SqliteStorage::open(database);
    if (!opened.ok()) return opened.error();
    if (auto error = check_marked(*opened.value(), *setup.directory)) return *std::move(error);
    return std::unique_ptr<LogFileStorage>(new LogFileStorage(
        std::move(opened.value()),
        {.directory = setup.directory, .file_bytes = setup.file_bytes, .sizes = database.sizes}));
}

Result<std::unique_ptr<SqliteStorage>> LogFileStorage::open_database(const Setup& setup) {
    const Result<std::unique_ptr<LogFileStorage>> opened = open(setup);
    if (!opened.ok()) return opened.error();
    std::unique_ptr<SqliteStorage>& database = opened.value()->database_;
    const Result<bool> marked = database->has_log_files();
    if (!marked.ok()) return marked.error();
    if (!marked.value()) return std::move(database);
    const Result<Recovered> content = database->recover();
    if (!content.ok()) return content.error();
    std::optional<Error> error;
    if (database->log_files()) {  // otherwise the move into files was interrupted
        const Result<Recovered> found = opened.value()->recover();
        if (!found.ok()) return found.error();
        error = database->move_log_back(found.value());
    }
    if (!error) error = LogFiles::remove_all(*setup.directory);
    if (!error) error = database->end_log_files();
    if (error) return recovery_error(*error, Recovery::Refused);
    return std::move(database);
}

Result<LogPlace> LogFileStorage::copy_log(const Recovered& found) {
    if (auto error = database_->begin_log_files()) {
        return recovery_error(*error, Recovery::Refused);
    }
    files_.key = database_->log_key();
    const auto copy = LogFiles::create(files_, found);
    if (!copy.ok()) return recovery_error(copy.error(), Recovery::Refused);
    return copy.value()->last();
}

Result<Recovered> LogFileStorage::recover() {
    Result<Recovered> result = database_->recover();
    if (!result.ok()) return result;
    Recovered& found = result.value();
    files_.key = database_->log_key();
    const bool moves = !database_->log_files();
    LogPlace known = database_->log_files().value_or(LogPlace());
    if (moves) {
        const Result<LogPlace> copy = copy_log(found);
        if (!copy.ok()) return copy.error();
        known = copy.value();
    }
    Result<LogContent> read = read_log({.directory = *files_.directory,
                                        .key = files_.key,
                                        .known = known,
                                        .payload_bytes_max = moves ? 0 : recovered_bytes_max_});
    if (!read.ok()) return recovery_error(read.error(), Recovery::Refused);
    LogContent& log = read.value();
    if (log.newer) return *log.newer;
    if (log.damage) return recovery_error(*log.damage, Recovery::Damaged);
    if (moves) {
        if (log.state.hard_state != found.hard_state || log.state.base != found.base ||
            log.entries != found.entries) {
            return Error{"the log was copied into files, but reads differently there"};
        }
        if (auto error = database_->move_log_to_files(known)) {
            return recovery_error(*error, Recovery::Refused);
        }
    }
    found.hard_state = log.state.hard_state;
    found.base = log.state.base;
    found.entries = std::move(log.entries);
    if (auto error = check_snapshot(found)) return recovery_error(*error, Recovery::Damaged);
    if (log_) return result;
    Result<std::unique_ptr<LogFiles>> opened = LogFiles::open(files_, std::move(log));
    if (!opened.ok()) return recovery_error(opened.error(), Recovery::Refused);
    log_ = std::move(opened.value());
    // A crash may have come between the first batches of a file and this step.
    if (auto error = name_newest_file()) return recovery_error(*error, Recovery::Refused);
    return result;
}

// The database knows each file before the server relies on it, so a missing file is always found.
std::optional<Error> LogFileStorage::name_newest_file() {
    if (database_->log_files()->number >= log_->newest_file_from()) return std::nullopt;
    database_->set_log_files(log_->last());
    return database_->seal();
}

bool LogFileStorage::commits_at_once(std::span<const Write> writes) const {
    return std::ranges::all_of(writes, [](const Write& write) {
        return write.pieces.empty() && !write.snapshot && !write.compaction;
    });
}

Result<WriteId> LogFileStorage::commit(std::span<const Write> writes) {
    CHECK(log_);
    CHECK(!writes.empty());
    if (failure_) return *failure_;
    const std::vector<Write> rest = snapshot_part(writes);
    failure_ = log_->write(writes, !rest.empty());
    if (!failure_ && !rest.empty()) {
        database_->set_log_files(log_->last());
        const Result<WriteId> done = database_->commit(rest);
        if (!done.ok()) failure_ = done.error();
    }
    if (failure_) return *failure_;
    log_->publish();
    failure_ = name_newest_file();
    if (failure_) return *failure_;
    return writes.back().id;
}

// The database learns the last batch, too: otherwise nobody would miss a lost end of the log.
std::optional<Error> LogFileStorage::seal() {
    CHECK(log_);
    if (failure_ || !seal_due()) return failure_;
    failure_ = log_->seal();
    if (failure_) return failure_;
    database_->set_log_files(log_->last());
    failure_ = database_->seal();
    return failure_;
}

}  // namespace wavetank
