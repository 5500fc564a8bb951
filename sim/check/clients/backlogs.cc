// Compares each log with the highest commit index.
#include "sim/check/clients/backlogs.h"

#include <algorithm>

namespace wavetank {

bool Backlogs::shrink(std::span<const Log> logs) {
    const bool fetched = std::ranges::any_of(
        behind_, [&](const Behind& each) { return logs[each.position].last > each.last; });
    LogIndex commit;
    for (const Log& log : logs) commit = std::max(commit, log.commit);
    behind_.clear();
    for (std::size_t position = 0; position < logs.size(); ++position) {
        const LogIndex last = logs[position].last;
        if (last.plus(kEntriesMin) <= commit) behind_.push_back({position, last});
    }
    return fetched;
}

}  // namespace wavetank
