// Opens the database read-only, runs the checks of recovery, then reads the whole log.
#include "core/storage/inspection.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "core/storage/conversion/version_1.h"
#include "core/storage/entry_run.h"
#include "core/storage/files/system_directory.h"
#include "core/storage/log_file_storage.h"
#include "core/storage/running_log.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/storage_schema.h"
#include "core/storage/wal_audit.h"

namespace wavetank {
namespace {

using Step = SqliteStatement::Step;
constexpr std::size_t kDamageMax = 1000;  // at most this many damaged entries are listed
constexpr int kAuditsMax = 5;
constexpr const char* kUnused = "it is empty: no server has used it";

// Null if SQLite does not have the file open.
sqlite3_file* file_of(const SqliteDatabase& database) {
    sqlite3_file* file = nullptr;
    const int code =
        sqlite3_file_control(database.handle(), "main", SQLITE_FCNTL_FILE_POINTER, &file);
    return code == SQLITE_OK && file->pMethods != nullptr ? file : nullptr;
}

bool lacks_wal(const InspectionTarget& target) {
    std::error_code unknown;
    return target.vfs.empty() && std::filesystem::exists(target.path, unknown) &&
           !std::filesystem::exists(std::filesystem::canonical(target.path, unknown) += "-wal",
                                    unknown);
}

// With this name SQLite creates no file, as it otherwise does even for a reader.
std::string immutable_uri(const std::string& path) {
    std::string uri = "file://";
    for (const char c : std::filesystem::absolute(path).string())
        uri += c == '%' || c == '?' || c == '#' ? fmt::format("%{:x}", int{c}) : std::string(1, c);
    return uri + "?immutable=1";
}

class Inspector {
 public:
    explicit Inspector(const InspectionTarget& target) : target_(target) {}
    Result<Inspection> run();

 private:
    std::optional<Error> look_at_lock();
    std::optional<Error> look_at_wal();
    std::optional<Error> look_at_file(SqliteDatabase& database);
    void read_records(SqliteDatabase& database);
    void read_old_version(SqliteDatabase& database);
    void walk_log(SqliteDatabase& database);
    void walk_run(LogIndex first, std::string_view bytes);
    // An error if the files cannot be read. That is no damage.
    std::optional<Error> walk_log_files();
    Result<RunningLog> read_log_files() const;
    void look_for_log_files(SqliteDatabase& database);
    SystemDirectory directory() const {
        const std::string folder = std::filesystem::path(target_.path).parent_path().string();
        return SystemDirectory(folder.empty() ? "." : folder, SystemDirectory::Access::ReadOnly);
    }
    void count(LogIndex index, const Entry& entry);
    void damaged(std::string what) {
        std::vector<std::string>& all = found_.damage;
        const bool known = std::find(all.begin(), all.end(), what) != all.end();
        if (!known && all.size() < kDamageMax) all.push_back(std::move(what));
    }

    const InspectionTarget& target_;
    Inspection found_;
    bool has_lock_file_ = false;
};

// A running server holds raft.lock. This only asks for its state: to take it, however briefly,
// would keep a server from starting.
std::optional<Error> Inspector::look_at_lock() {
    const std::string folder = target_.path.substr(0, target_.path.rfind('/') + 1);
    auto lock = SqliteDatabase::open({folder + "raft.lock", target_.vfs}, SQLITE_OPEN_READONLY);
    if (!lock.ok()) return std::nullopt;  // there is no lock file: this is a copy of a database
    sqlite3_file* file = file_of(lock.value());
    int taken = 0;
    if (file == nullptr || file->pMethods->xCheckReservedLock(file, &taken) != SQLITE_OK) {
        return Error{fmt::format("cannot tell whether a server holds {}raft.lock", folder)};
    }
    has_lock_file_ = true;
    found_.in_use = found_.in_use || taken != 0;
    return std::nullopt;
}

// The write-ahead log of a running server changes while we read. A server may also start, and even
// end, during an audit. So damage counts only if two audits agree, and no server was seen.
std::optional<Error> Inspector::look_at_wal() {
    std::string earlier;
    std::string latest;
    for (int audits = 0;; ++audits) {
        if (auto error = look_at_lock()) return error;
        if (found_.in_use || !has_lock_file_) return std::nullopt;
        if (audits == kAuditsMax || (audits > 0 && latest == earlier)) break;
        const Result<WalExtent> log = audit_wal({target_.path, target_.vfs});
        if (log.ok()) return std::nullopt;
        earlier = std::exchange(latest, log.error().message);
    }
    damaged(latest);
    return std::nullopt;
}

std::optional<Error> Inspector::look_at_file(SqliteDatabase& database) {
    // At its first read of an empty database, even a reader deletes the write-ahead log.
    sqlite3_file* file = file_of(database);
    sqlite3_int64 size = 0;
    if (file == nullptr || file->pMethods->xFileSize(file, &size) != SQLITE_OK)
        return Error{"its size cannot be read"};
    if (size == 0) {
        const Result<WalExtent> log = audit_wal({target_.path, target_.vfs});
        return log.ok() ? Error{kUnused} : log.error();
    }
    const Result<bool> is_new = is_new_database(database);
    if (!is_new.ok()) return is_new.error();
    if (is_new.value()) return Error{kUnused};
    const struct {
        const char* sql;
        int64_t& value;
    } all[] = {{"PRAGMA user_version", found_.schema},
               {"PRAGMA page_size", found_.page_bytes},
               {"PRAGMA page_count", found_.pages}};
    for (const auto& [sql, value] : all) {
        const Result<int64_t> answer = database.integer(sql);
        if (!answer.ok()) return answer.error();
        value = answer.value();
    }
    return std::nullopt;
}

void Inspector::read_records(SqliteDatabase& database) {
    const Result<StorageContent> content = read_storage(database);
    if (!content.ok()) damaged(content.error().message);
    const Result<StoredIdentity> identity = read_identity(database);
    if (identity.ok()) found_.identity = identity.value();
    const Result<StoredState> state = read_state(database);
    if (state.ok()) found_.state = state.value();
    const Result<std::string> application = read_application(database);
    if (application.ok()) found_.application = application.value();
    if (!application.ok() && content.ok()) damaged(application.error().message);
}

// Lists only the first damage.
void Inspector::read_old_version(SqliteDatabase& database) {
    const Result<ContentOfVersion1> content = read_version_1(
        database, [this](LogIndex index, const Entry& entry) { count(index, entry); });
    if (!content.ok()) return damaged(content.error().message);
    found_.identity = content.value().identity;
    found_.state = content.value().state;
    found_.of_witness = content.value().of_witness;
    const Result<int64_t> rows = database.integer("SELECT count(*) FROM runs");
    if (rows.ok()) found_.rows = static_cast<uint64_t>(rows.value());
    if (auto error = verify_version_1(database, content.value())) damaged(error->message);
}

// A server that was not running at first may have started since.
Result<RunningLog> Inspector::read_log_files() const {
    SystemDirectory files = directory();
    return read_running_log(files, [this]() -> Result<StoredState> {
        auto database = SqliteDatabase::open({target_.path, target_.vfs}, SQLITE_OPEN_READONLY);
        if (!database.ok()) return database.error();
        return read_state(database.value());
    });
}

std::optional<Error> Inspector::walk_log_files() {
    const Result<RunningLog> read = read_log_files();
    if (!read.ok()) return read.error();
    const LogContent& log = read.value().content;
    found_.state = read.value().state;
    if (log.damage) damaged(log.damage->message);
    found_.files = log.files.size();
    found_.state->hard_state = log.state.hard_state;
    found_.state->base = log.state.base;
    LogIndex index = log.before;
    for (const Entry& entry : log.entries) {
        index = index.next();
        if (index > log.state.base.index) count(index, entry);
    }
    return std::nullopt;
}

// Without its write-ahead log, a database may be from before the log was moved into files.
void Inspector::look_for_log_files(SqliteDatabase& database) {
    if (found_.in_use) return;  // the server has checked this, and may be moving the log now
    const Result<bool> marked = has_log_files(database);
    if (!marked.ok() || marked.value()) return;
    SystemDirectory beside = directory();
    const Result<bool> files = has_log_files(beside);
    if (!files.ok() || !files.value()) return;
    if (look_at_lock() || !found_.in_use) damaged(kOlderDatabase);  // it may have started since
}

void Inspector::walk_log(SqliteDatabase& database) {
    Result<SqliteStatement> runs =
        database.prepare("SELECT first, entries FROM runs ORDER BY first");
    if (!runs.ok()) return damaged(runs.error().message);
    SqliteStatement& query = runs.value();
    Step step = query.step();
    for (; step == Step::Row; step = query.step()) {
        ++found_.rows;
        walk_run(LogIndex(static_cast<uint64_t>(query.integer(0))), query.bytes(1));
    }
    if (step == Step::Failed) damaged(database.error("read the log of").message);
}

void Inspector::walk_run(LogIndex first, std::string_view bytes) {
    EntryRunReader run(first, bytes);
    for (;;) {
        const LogIndex index = run.index();
        if (const std::optional<Entry> entry = run.next()) {
            if (!found_.state || index > found_.state->base.index) count(index, *entry);
        } else if (!run.damaged()) {
            return;
        } else if (run.pass_over()) {
            damaged(fmt::format("entry {} does not fit its checksum", index.value()));
        } else {
            return damaged(fmt::format("entry {} cannot be read, nor what follows it in its row",
                                       index.value()));
        }
    }
}

void Inspector::count(LogIndex index, const Entry& entry) {
    if (found_.entries == 0) found_.first = index;
    found_.last = index;
    ++found_.entries;
    found_.entry_bytes += entry.payload.size();
    if (entry.kind == EntryKind::Configuration) {
        if (const auto members = decode_configuration(entry.payload.bytes()))
            found_.configuration = Inspection::Placed{index, *members};
    }
    if (target_.each_entry) target_.each_entry(index, entry);
}

Result<Inspection> Inspector::run() {
    found_.path = target_.path;
    if (auto error = look_at_wal()) return *std::move(error);
    auto opened = lacks_wal(target_)
                      ? SqliteDatabase::open({immutable_uri(target_.path), target_.vfs},
                                             SQLITE_OPEN_READONLY | SQLITE_OPEN_URI)
                      : SqliteDatabase::open({target_.path, target_.vfs}, SQLITE_OPEN_READONLY);
    if (!opened.ok()) return opened.error();
    SqliteDatabase& database = opened.value();
    if (auto error =
            database.execute("PRAGMA trusted_schema=OFF; PRAGMA cell_size_check=ON; BEGIN"))
        return *std::move(error);
    if (auto error = look_at_file(database)) {
        return Error{
            fmt::format("{} is not the disk of a server: {}", target_.path, error->message)};
    }
    const Result<bool> is_old = has_version_1(database);
    if (!is_old.ok()) return is_old.error();
    found_.needs_conversion = is_old.value();
    if (found_.needs_conversion) {
        read_old_version(database);
        look_for_log_files(database);
        return std::move(found_);
    }
    read_records(database);
    if (found_.identity && found_.state && found_.state->log_files) {
        // An open transaction would hold up the server's checkpoints. SQLite may have ended it.
        (void)database.execute("ROLLBACK");
        if (auto error = walk_log_files()) {
            if (found_.damage.empty()) return *std::move(error);
            damaged("the log, the term and the vote are not verified: " + error->message);
        }
    } else {
        walk_log(database);
        look_for_log_files(database);
    }
    return std::move(found_);
}

}  // namespace

Result<Inspection> inspect_storage(const InspectionTarget& target) {
    Result<Inspection> found = Inspector(target).run();
    if ((found.ok() && found.value().damage.empty()) || !lacks_wal(target)) return found;
    if (::access(target.path.c_str(), R_OK) != 0) return found;
    const std::string lack = fmt::format(
        "{}-wal is missing; if it was moved away, move it back and inspect again", target.path);
    if (!found.ok()) return Error{found.error().message + "; " + lack};
    found.value().damage.insert(found.value().damage.begin(), lack);
    return found;
}

}  // namespace wavetank
