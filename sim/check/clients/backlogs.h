// Which servers have much of the committed log to fetch. If a majority needs one of them, clients
// wait until it has caught up, and that takes as long as the links and disks say.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "core/base/ids.h"

namespace wavetank {

class Backlogs {
 public:
    // Of one server; both are zero if it is down.
    struct Log {
        LogIndex last;
        LogIndex commit;
    };
    // Fewer entries arrive in a time that the limits for waiting include.
    static constexpr uint64_t kEntriesMin = 100;

    // Takes the logs by position. True if a server had a backlog at the previous call, and has
    // fetched some of it since. No new entry is committed while clients wait, so this ends.
    bool shrink(std::span<const Log> logs);

 private:
    struct Behind {
        std::size_t position = 0;
        LogIndex last;
    };
    std::vector<Behind> behind_;
};

}  // namespace wavetank
