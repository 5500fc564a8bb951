// Finds parts of a server's database on a simulated disk: its two files, and the entries of the log
// in them or in files of its own (core/storage/entry_run.h, log_batch.h). Used to damage a chosen
// entry.
#pragma once

#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/result.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

inline constexpr const char* kSqliteDirectory = "data";
inline constexpr const char* kDatabaseFile = "data/raft.db";
inline constexpr const char* kWalFile = "data/raft.db-wal";

// The places of the last byte of this entry: in SQLite's log, in the database, and in older
// versions of its page. An error if the log has no such entry, if the database cannot be read, or
// if the entry is split over pages. `vfs`: a name that no VFS of SQLite has.
Result<std::vector<SimDisk::Place>> places_of_entry(const SimDisk::Image& image, LogIndex entry,
                                                    const std::string& vfs);
// The same for a log in files of its own, where an entry is in one place.
Result<std::vector<SimDisk::Place>> places_in_log_files(const SimDisk::Image& image, LogIndex entry,
                                                        const std::string& vfs);

// The name of the log's newest file. Empty if the database cannot be read, or has no such files.
std::string newest_log_file(const SimDisk::Image& image, const std::string& vfs);

}  // namespace wavetank
