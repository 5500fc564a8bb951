// A thin layer over the C interface of SQLite3: connections and prepared statements with one owner
// each, and errors that say what was tried on which file. It does not know the format of the stored
// data. Connections and statements have no locks of their own, so only one thread at a time may use
// a connection and its statements.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

class SqliteStatement {
 public:
    SqliteStatement() = default;

    // Parameters are numbered from 1. Bytes are not copied: they must remain valid until the
    // statement is done.
    SqliteStatement& bind(int parameter, int64_t value);
    SqliteStatement& bind(int parameter, std::string_view bytes);
    // Text is copied.
    SqliteStatement& bind_text(int parameter, std::string_view text);
    SqliteStatement& bind_null(int parameter);

    enum class Step { Row, Done, Failed };
    // Goes to the next row. If the result is not Row, the statement is reset to its beginning.
    Step step();
    // Runs a statement that returns no rows. True if it succeeded.
    [[nodiscard]] bool run() { return step() == Step::Done; }
    // Ends the statement before its last row was read.
    void reset() { sqlite3_reset(statement_.get()); }

    // Columns of the current row, numbered from 0. `integer` returns zero for a value that is not
    // an integer, and `bytes` returns an empty string for a value that is neither blob nor text.
    // The bytes remain valid until the next step or reset.
    int64_t integer(int column) const;
    std::string_view bytes(int column) const;
    // SQLITE_INTEGER, SQLITE_NULL and so on. Ask before the value is read, which may convert it.
    int type(int column) const { return sqlite3_column_type(statement_.get(), column); }
    const char* name(int column) const { return sqlite3_column_name(statement_.get(), column); }

 private:
    friend class SqliteDatabase;
    struct Finalize {
        void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
    };
    explicit SqliteStatement(sqlite3_stmt* statement) : statement_(statement) {}
    bool is_prepared();

    std::unique_ptr<sqlite3_stmt, Finalize> statement_;
    // For prepare_on_use.
    sqlite3* database_ = nullptr;
    const char* sql_ = nullptr;
    bool failed_ = false;  // to prepare it, since the last step
};

class SqliteDatabase {
 public:
    struct Place {
        std::string path;
        std::string vfs;  // empty: the system's
    };
    // `flags` as in sqlite3_open_v2. Closing the last connection does not checkpoint, unlike
    // SQLite's default: the files stay as they are.
    static Result<SqliteDatabase> open(const Place& place, int flags);

    // Runs statements without parameters, separated by semicolons, and ignores their rows.
    std::optional<Error> execute(const std::string& sql);
    Result<SqliteStatement> prepare(std::string_view sql);
    struct Prepared {
        SqliteStatement& statement;
        const char* sql;
    };
    std::optional<Error> prepare(std::initializer_list<Prepared> all);
    // Parsing is most of the time that a small database takes to open, and most statements are
    // rarely used. An error shows when the statement runs. The texts must outlive the statements.
    void prepare_on_use(std::initializer_list<Prepared> all);
    // The integer in the first column of the first row of a query.
    Result<int64_t> integer(std::string_view sql);

    // An error with SQLite's message about the last call that failed.
    Error error(std::string_view what) const;
    // True if one of these errors was a call that the disk or the system refused, for example
    // because the disk is full or failing. That does not mean that stored data is damaged.
    bool refused() const { return refused_; }
    // SQLite's code of the last error, as in sqlite3_extended_errcode.
    int code() const { return sqlite3_extended_errcode(handle_.get()); }
    sqlite3* handle() const { return handle_.get(); }

 private:
    struct Close {
        void operator()(sqlite3* handle) const { sqlite3_close_v2(handle); }
    };
    SqliteDatabase(sqlite3* handle, std::string path) : handle_(handle), path_(std::move(path)) {}
    std::unique_ptr<sqlite3, Close> handle_;
    std::string path_;
    mutable bool refused_ = false;
};

}  // namespace wavetank
