// Counts the rows in a server's database that its state no longer uses: old rows of the log, and
// pieces of replaced snapshots. The storage removes them step by step
// (core/storage/storage_writer.h).
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

// The number of such rows. An error if the database cannot be read. `vfs`: a name that no VFS of
// SQLite has.
Result<uint64_t> leftover_rows(const SimDisk::Image& image, const std::string& vfs);

}  // namespace wavetank
