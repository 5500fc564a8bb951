// raft.db of version 1, which release 82b04be wrote. It has today's tables, with other contents:
//
//   entry:     flag 4 marks a stub, which has a u64 digest in place of size and bytes; flag 8 is
//              "same as before"; the checksum covers the stub flag (compare entry_run.h)
//   snapshot:  begins at place 0 or 2^62; the checksum of a piece covers the snapshot's digest,
//              size and index (compare snapshot_pieces.h); the data is that of version_1_state.h
//
// The conversion rewrites the rows in one transaction, and verifies the result before it commits.
// So after a crash or a failed write, the database is whole, in one of the two versions. Entries
// keep their bytes, so the digests of the logs stay equal on all servers.
//
// A witness (core/quorum/witnesses.h) has only stubs, and snapshots without data. It keeps its term
// and vote, and loses the rest. It is then like a server whose disk was restored from a copy: it
// has no vote until it has caught up (core/raft/no_vote.cc).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct ContentOfVersion1 {
    StoredIdentity identity;
    StoredState state;
    std::string snapshot;             // its data
    bool of_witness = false;          // commands or the snapshot have no bytes
    Configuration members;            // the newest ones
    std::vector<ServerId> witnesses;  // among these members
};
using EachEntry = std::function<void(LogIndex, const Entry&)>;
// Verifies all checksums, but not that the rows belong together. `each_entry` may be empty; a stub
// has no payload there. The error is the first damage found.
Result<ContentOfVersion1> read_version_1(SqliteDatabase& database, const EachEntry& each_entry);

// The first damage that a conversion would find. It converts a copy in memory.
std::optional<Error> verify_version_1(SqliteDatabase& database, const ContentOfVersion1& content);

// What storage does not know itself.
struct Conversion {
    // The data of a snapshot in today's format; nothing if it cannot be converted.
    std::function<std::optional<std::string>(std::string_view)> snapshot;
    std::function<void(const std::string&)> notice;  // for the operator; may be empty
    // The options by which the entries are applied, in any encoding. The database keeps them.
    std::string options;
};
// Requires the connection that writes, outside of a transaction. After an error the database has
// version 1, unless the commit itself has failed. The error says what the operator should do.
std::optional<Error> convert_version_1(SqliteDatabase& database, const SqliteDatabase::Place& place,
                                       const Conversion& conversion);

// After a recovery. An error if the log still begins with entry 1 of version 1, and the options are
// not those of the conversion: commands would get other results than their clients were told.
std::optional<Error> check_options_of_version_1(const SqliteDatabase::Place& place,
                                                const Recovered& found,
                                                const Conversion& conversion);

}  // namespace wavetank
