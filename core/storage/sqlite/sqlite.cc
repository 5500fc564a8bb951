// Calls to the C interface, and conversion of its errors.
#include "core/storage/sqlite/sqlite.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>

namespace wavetank {
namespace {

// Otherwise SQLite counts its memory, and locks a mutex for each allocation. This must come before
// its first use.
[[maybe_unused]] const int kNoStatistics = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);

// True if the disk or the system refused a call. False if the stored data is wrong.
bool is_refusal(int code) {
    switch (code & 0xff) {
        case SQLITE_IOERR:
            return code != SQLITE_IOERR_SHORT_READ && code != SQLITE_IOERR_DATA &&
                   code != SQLITE_IOERR_CORRUPTFS;
        case SQLITE_BUSY:
        case SQLITE_CANTOPEN:
        case SQLITE_FULL:
        case SQLITE_LOCKED:
        case SQLITE_NOMEM:
        case SQLITE_PERM:
        case SQLITE_READONLY:
            return true;
        default:
            return false;
    }
}

}  // namespace

// After a failure it does not try again before the next step, which would lack parameters.
bool SqliteStatement::is_prepared() {
    if (statement_ || failed_) return !failed_;
    sqlite3_stmt* statement = nullptr;
    failed_ = sqlite3_prepare_v3(database_, sql_, -1, SQLITE_PREPARE_PERSISTENT, &statement,
                                 nullptr) != SQLITE_OK;
    statement_.reset(statement);
    return !failed_;
}

SqliteStatement& SqliteStatement::bind(int parameter, int64_t value) {
    if (!is_prepared()) return *this;
    CHECK(sqlite3_bind_int64(statement_.get(), parameter, value) == SQLITE_OK);
    return *this;
}

SqliteStatement& SqliteStatement::bind(int parameter, std::string_view bytes) {
    if (!is_prepared()) return *this;
    // SQLite would bind a null pointer as NULL.
    const char* data = bytes.data() == nullptr ? "" : bytes.data();
    CHECK(sqlite3_bind_blob64(statement_.get(), parameter, data, bytes.size(), SQLITE_STATIC) ==
          SQLITE_OK);
    return *this;
}

SqliteStatement& SqliteStatement::bind_text(int parameter, std::string_view text) {
    if (!is_prepared()) return *this;
    const char* data = text.data() == nullptr ? "" : text.data();
    CHECK(sqlite3_bind_text64(statement_.get(), parameter, data, text.size(), SQLITE_TRANSIENT,
                              SQLITE_UTF8) == SQLITE_OK);
    return *this;
}

SqliteStatement& SqliteStatement::bind_null(int parameter) {
    if (!is_prepared()) return *this;
    CHECK(sqlite3_bind_null(statement_.get(), parameter) == SQLITE_OK);
    return *this;
}

SqliteStatement::Step SqliteStatement::step() {
    if (!is_prepared()) {
        failed_ = false;
        return Step::Failed;
    }
    const int code = sqlite3_step(statement_.get());
    if (code == SQLITE_ROW) return Step::Row;
    reset();
    return code == SQLITE_DONE ? Step::Done : Step::Failed;
}

int64_t SqliteStatement::integer(int column) const {
    return sqlite3_column_int64(statement_.get(), column);
}

std::string_view SqliteStatement::bytes(int column) const {
    const void* data = sqlite3_column_blob(statement_.get(), column);
    if (data == nullptr) return {};
    return {static_cast<const char*>(data),
            static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

Result<SqliteDatabase> SqliteDatabase::open(const Place& place, int flags) {
    sqlite3* handle = nullptr;
    const char* vfs = place.vfs.empty() ? nullptr : place.vfs.c_str();
    const int code = sqlite3_open_v2(place.path.c_str(), &handle, flags, vfs);
    SqliteDatabase database(handle, place.path);
    if (handle == nullptr) return Error{fmt::format("cannot open {}: no memory", place.path)};
    if (code != SQLITE_OK) return database.error("open");
    sqlite3_extended_result_codes(handle, 1);
    sqlite3_db_config(handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    // Even a reader holds locks for a moment, while it builds the index of the write-ahead log.
    // SQLite waits through the VFS, so no time passes in the simulator.
    constexpr int kBusyMilliseconds = 2000;
    sqlite3_busy_timeout(handle, kBusyMilliseconds);
    return database;
}

std::optional<Error> SqliteDatabase::execute(const std::string& sql) {
    if (sqlite3_exec(handle_.get(), sql.c_str(), nullptr, nullptr, nullptr) == SQLITE_OK)
        return std::nullopt;
    return error(fmt::format("run `{}` in", sql));
}

Result<SqliteStatement> SqliteDatabase::prepare(std::string_view sql) {
    sqlite3_stmt* statement = nullptr;
    const int code = sqlite3_prepare_v3(handle_.get(), sql.data(), static_cast<int>(sql.size()),
                                        SQLITE_PREPARE_PERSISTENT, &statement, nullptr);
    if (code != SQLITE_OK) return error(fmt::format("prepare `{}` in", sql));
    return SqliteStatement(statement);
}

std::optional<Error> SqliteDatabase::prepare(std::initializer_list<Prepared> all) {
    for (const auto& [statement, sql] : all) {
        Result<SqliteStatement> prepared = prepare(sql);
        if (!prepared.ok()) return prepared.error();
        statement = std::move(prepared.value());
    }
    return std::nullopt;
}

void SqliteDatabase::prepare_on_use(std::initializer_list<Prepared> all) {
    for (const auto& [statement, sql] : all) {
        statement = SqliteStatement();
        statement.database_ = handle_.get();
        statement.sql_ = sql;
    }
}

Result<int64_t> SqliteDatabase::integer(std::string_view sql) {
    Result<SqliteStatement> query = prepare(sql);
    if (!query.ok()) return query.error();
    if (query.value().step() != SqliteStatement::Step::Row)
        return error(fmt::format("read `{}` in", sql));
    return query.value().integer(0);
}

Error SqliteDatabase::error(std::string_view what) const {
    refused_ = refused_ || is_refusal(code());
    const int kind = code() & 0xff;
    const bool of_system = kind == SQLITE_IOERR || kind == SQLITE_CANTOPEN;
    const int cause = of_system ? sqlite3_system_errno(handle_.get()) : 0;
    // A full disk has several error codes, which other failures have as well.
    if (kind == SQLITE_FULL || cause == ENOSPC || cause == EDQUOT) {
        return Error{fmt::format("cannot write {}: no space left on the device", path_)};
    }
    return Error{fmt::format(
        "cannot {} {}: {} ({})", what, path_, sqlite3_errmsg(handle_.get()),
        cause != 0 ? std::strerror(cause) : fmt::format("SQLite code {}", code()).c_str())};
}

}  // namespace wavetank
