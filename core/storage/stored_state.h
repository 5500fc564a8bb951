// The two records of a database besides the log and the bytes of snapshots: the identity (whose
// database it is) and the state. The state record *seals* the log: it stores where the log ended
// when the record was written, and the log's digest. It is written before each checkpoint and with
// every change that is more than an append. So the content of the database file can be checked even
// without SQLite's log: entries that are missing at the end, or that have reappeared after a
// truncation, are detected although all remaining rows are intact.
//
// A record is u64 digest (hash_bytes of the rest), then the fields below, encoded with
// core/base/bytes.h. Configurations are encoded as in log entries; an empty one has no bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/raft/durable.h"

namespace wavetank {

inline constexpr uint64_t kPlaceMax =
    INT64_MAX;  // largest place of a byte in the table of pieces: SQLite's keys are signed

struct StoredIdentity {
    uint64_t cluster = 0;
    ServerId server;
    Configuration
        configuration;  // with which the cluster was created; empty: the server waits to be added
};

// A snapshot, or the first pieces of one. No place in the table of pieces is ever used twice: each
// snapshot begins where the previous one ended.
struct StoredSnapshot {
    SnapshotMeta meta;
    uint64_t start = 0;  // place of its first byte
    uint64_t bytes = 0;  // number of bytes stored so far
    uint64_t end() const { return start + bytes; }
    friend bool operator==(const StoredSnapshot&, const StoredSnapshot&) = default;
};

// A batch in the log's files (log_batch.h).
struct LogPlace {
    uint64_t number = 0;
    uint64_t check = 0;
    friend bool operator==(const LogPlace&, const LogPlace&) = default;
};

struct StoredState {
    uint64_t seal = 1;  // increases by one with every state record
    HardState hard_state;
    LogBase base;
    LogIndex log_end;  // the last index when this was written; base.index if there were no entries
    uint64_t chain_end = 0;  // digest of the log up to there
    std::optional<StoredSnapshot> snapshot;
    std::optional<StoredSnapshot> collecting;
    // Only if hard state and log are in files (log_file_storage.h): the last durable batch when
    // this was written.
    std::optional<LogPlace> log_files;
    uint64_t log_key = 0;  // of these files (read_header in log_batch.h)
    friend bool operator==(const StoredState&, const StoredState&) = default;
};

std::string encode(const StoredIdentity& identity);
std::string encode(const StoredState& state);
// Returns nothing if the bytes are damaged.
std::optional<StoredIdentity> decode_identity(std::string_view bytes);
std::optional<StoredState> decode_state(std::string_view bytes);

// The name of the application is a record of its own, which release b4c874ca ignores.
inline constexpr int64_t kApplicationRecord = 5;
inline constexpr int64_t kOriginRecord = 6;  // encoded like that one
std::string encode_application(std::string_view name);
std::optional<std::string> decode_application(std::string_view bytes);

// The same for a database of version 1 (version_1.h).
struct RecordsOfVersion1 {
    StoredIdentity identity;
    StoredState state;
    std::vector<ServerId> witnesses;  // among the members of the snapshot, or else of the identity
};
struct RecordBytes {
    std::string_view identity;
    std::string_view state;
};
std::optional<RecordsOfVersion1> decode_version_1(const RecordBytes& bytes);

}  // namespace wavetank
