// Reads the whole content of a database and verifies it: that SQLite's own structure is intact,
// that every record, entry and piece matches its checksum, and that they match each other and the
// seal (see stored_state.h). Used when a server starts. Changes nothing.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct StorageContent {
    StoredIdentity identity;
    StoredState state;
    Recovered recovered;
    LogIndex last;       // of the log
    uint64_t chain = 0;  // digest of the log, as in entry_run.h
};

// The error is the first damage found. `payload_bytes_max`: see PayloadBudget.
Result<StorageContent> read_storage(SqliteDatabase& database, uint64_t payload_bytes_max = 0);

// The entries, in the form in which a write has them.
std::vector<EntryRange> ranges_of(const Recovered& log);

// An error if the log does not begin before the snapshot, or does not reach it.
std::optional<Error> check_snapshot(const Recovered& found);

// Adds what the operator should do.
enum class Recovery : uint8_t { Refused, Damaged };  // by the disk or the system; stored data
Error recovery_error(const Error& why, Recovery what);

// Read and verify a single record only.
Result<StoredIdentity> read_identity(SqliteDatabase& database);
Result<StoredState> read_state(SqliteDatabase& database);
// Empty if the database has no such record.
Result<std::string> read_application(SqliteDatabase& database, int64_t record = kApplicationRecord);
// Not verified. `name` is for the error.
Result<std::string> read_record_bytes(SqliteDatabase& database, int64_t id, const char* name);

}  // namespace wavetank
