// While it lives, collects the calls of a disk. Then it writes one line of the trace with them.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "core/raft/durable.h"
#include "sim/disk/sim_disk.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

class TracedCalls {
 public:
    TracedCalls(const StorageTrace& trace, SimDisk& disk, const char* work,
                std::span<const Write> writes = {});
    TracedCalls(const TracedCalls&) = delete;
    TracedCalls& operator=(const TracedCalls&) = delete;
    ~TracedCalls();

 private:
    const StorageTrace& trace_;
    SimDisk& disk_;
    std::string work_;  // empty: there is no trace
    std::vector<std::string> calls_;
};

}  // namespace wavetank
