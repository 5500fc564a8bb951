// A file of a SimDisk: its content as the host sees it, its durable content, and the changes
// between the two in their order. SQLite's locks and shared memory are not part of it, because they
// end with the host.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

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
    };

    std::string name;
    std::string seen;
    std::string durable;
    std::vector<Change> changes;

    static void put(std::string& content, uint64_t offset, std::string_view bytes) {
        if (content.size() < offset + bytes.size()) content.resize(offset + bytes.size());
        std::copy(bytes.begin(), bytes.end(),
                  content.begin() + static_cast<std::ptrdiff_t>(offset));
    }
};

}  // namespace wavetank
