// Reads the entries and snapshot pieces of raft.db of version 1 (version_1.h has the format).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/storage/entry_run.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct RunOfVersion1 {
    RunHeader header;
    std::vector<Entry> entries;  // a stub has no payload
    bool has_stubs = false;
};

// All of these verify what they return.
Result<std::vector<int64_t>> keys_of_runs(SqliteDatabase& database);
Result<RunOfVersion1> read_run_of_version_1(SqliteDatabase& database, int64_t key);
Result<std::string> read_snapshot_of_version_1(SqliteDatabase& database,
                                               const StoredSnapshot& snapshot);

}  // namespace wavetank
