// The schema of the database, its version, and how an old schema is brought to the newest version:
// there is a list of migrations, and a database gets those that it has not had yet, in one
// transaction. SQLite's application_id is "WvTk" and its user_version is the version of the schema.
// See storage_writer.h for the content of the tables.
#pragma once

#include <optional>

#include "core/base/result.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/stored_state.h"

namespace wavetank {

// True if nothing has been created in the database yet. An error if the file is not a database,
// belongs to another program, has a schema version that is too new or too old for this program, or
// has a schema that does not match its version.
Result<bool> is_new_database(SqliteDatabase& database);

// True if the rows must be converted before anything else reads them (version_1.h).
Result<bool> has_version_1(SqliteDatabase& database);
std::optional<Error> mark_converted(SqliteDatabase& database);

// True if hard state and log are in files (log_file_storage.h). Such a database has a version of
// its own, so that older programs refuse it. Requires that is_new_database has accepted it.
Result<bool> has_log_files(SqliteDatabase& database);
std::optional<Error> mark_log_files(SqliteDatabase& database, bool in_files);

// Brings the schema to the newest version. A new database gets `identity` and `first` in the same
// transaction.
// Requires that it does not have version 1.
std::optional<Error> migrate(SqliteDatabase& database, const StoredIdentity& identity,
                             const HardState& first = {});

}  // namespace wavetank
