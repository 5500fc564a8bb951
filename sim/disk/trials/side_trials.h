// Side trials: operations that few runs have are tried on a copy of a sound disk. The result is
// judged, and the copy is thrown away, so the run stays as it is.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/raft/durable.h"
#include "sim/disk/sim_disk.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

struct SideTrial {
    SimDisk::Contents files;
    Recovered written;  // the state in them
    bool log_files = false;
    // Starts the storage on the copy, with this place for its log, and closes it again.
    std::function<Result<Recovered>(SimDisk& disk, const std::string& vfs, bool log_files)> start;
    uint64_t seed = 0;
};

// Each returns what the storage has done wrong.
// A start without this file must be refused, or find everything.
std::optional<StorageDefect> try_lost_file(const SideTrial& trial, const std::string& name);
// The power fails during a start, which may move the log into files or back. The next start must
// find everything.
std::optional<StorageDefect> try_interrupted_start(const SideTrial& trial, bool moves_log);

}  // namespace wavetank
