// A file of a SimDisk: its content as the host sees it, its durable content, and the changes
// between the two in their order. SQLite's locks and shared memory are not part of it, because they
// end with the host.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/disk/file_content.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

class SimDisk::File {
 public:
    // A change that was not synced yet: bytes at an offset, or a new size (if `cut`).
    struct Change {
        uint64_t offset = 0;
        std::string bytes;
        bool cut = false;
        std::optional<Misplaced> misplaced;
        uint64_t number = 0;  // among the changes of all files, if its user counts them
    };

    std::string name;
    FileContent seen;
    FileContent durable;
    std::vector<Change> changes;
    // As on Linux, a crash keeps the first few changes of each sector, and of the size. Otherwise
    // each change survives by itself, which Wavetank's own storage must withstand.
    bool keeps_order = false;
};

}  // namespace wavetank
