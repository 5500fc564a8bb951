// Reports the content of a database for a person. Everything is verified as when a server starts.
// Recovery stops at the first damage, but this lists all entries with a wrong checksum. The files
// are not changed. They may belong to a running server; then the report shows one consistent state
// of them. Its snapshot may be newer than the one that was verified.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct Inspection {
    std::string path;
    bool in_use = false;            // by a running server
    int64_t schema = 0;             // version of the schema
    bool needs_conversion = false;  // see version_1.h
    bool of_witness = false;        // likewise
    int64_t page_bytes = 0;
    int64_t pages = 0;
    std::optional<StoredIdentity> identity;
    std::optional<StoredState> state;
    std::string application;  // empty: the directory does not name it yet

    // Counts only entries that are intact and part of the log.
    LogIndex first;  // zero: there are no entries
    LogIndex last;
    uint64_t entries = 0;
    uint64_t entry_bytes = 0;  // size of their payloads
    uint64_t rows = 0;         // with entries, in the database
    uint64_t files = 0;        // of the log; zero: the log is in the database
    struct Placed {
        LogIndex index;
        Configuration configuration;
    };
    std::optional<Placed> configuration;  // the newest in the log

    // Descriptions of all damage found. Empty: a server can start from this database.
    std::vector<std::string> damage;
};

struct InspectionTarget {
    std::string path;  // path of the database file
    std::string vfs;   // empty: the system's
    // Called for each intact entry, in order. May be empty.
    std::function<void(LogIndex, const Entry&)> each_entry;
};
// Returns an error if the file is not a database of a server, was written by a newer program, or
// cannot be read at all, or if a running server changes its log too fast for a verdict.
Result<Inspection> inspect_storage(const InspectionTarget& target);

}  // namespace wavetank
