// Counts the rows in a server's database that its state no longer uses: old rows of the log, and
// pieces of replaced snapshots. The storage removes them step by step
// (core/storage/storage_writer.h). Also counts what interrupted transactions have left in SQLite's
// log, which each start must remove.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

struct LeftoverRows {
    uint64_t runs = 0;  // by table
    uint64_t pieces = 0;
    uint64_t all() const { return runs + pieces; }
};
// The number of such rows. An error if the database cannot be read. `vfs`: a name that no VFS of
// SQLite has.
Result<LeftoverRows> leftover_rows(const SimDisk::Image& image, const std::string& vfs);

// The salts in the header of a -wal file; empty if it has no header. They change whenever SQLite
// begins its log again.
std::string_view salts_of_wal(std::string_view wal);

struct WalAfterStart {
    std::string_view wal;
    uint64_t committed = 0;         // where its last complete transaction ends
    std::string_view salts_before;  // before the start
};
// The number of bytes after the last complete transaction. If the start has begun the log again,
// the frames with other salts do not count: they are complete, and can never be valid again.
uint64_t leftover_wal_bytes(const WalAfterStart& log);

}  // namespace wavetank
