// Lineage: the entries that have made the state, also across clusters that begin with the state of
// an earlier one; and the answers that each such change may have taken back.
#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <vector>

#include "sim/observe/observation.h"
#include "sim/record/history.h"

namespace wavetank {

class Lineage {
 public:
    // An entry that differs from the one known at its index takes its place, and ends the lineage.
    void on_apply(const AppliedEntry& application, Instant now);
    void on_new_cluster(const Successor& successor, Instant now);
    // The same if no entries were seen. `history` has no open operation.
    void on_new_real_cluster(const Successor& successor, const std::vector<Operation>& history,
                             Instant now);

    void for_each(const std::function<void(const AppliedEntry&)>& each) const;
    bool has_gaps() const { return !gaps_.empty(); }
    // True if a new cluster may have lost what this operation has done or seen.
    bool may_be_lost(const Operation& operation) const {
        return std::ranges::any_of(gaps_, [&](const Gap& gap) {
            return operation.completed_at >= gap.from && operation.invoked_at <= gap.until;
        });
    }
    // True if the command at this place of the history has surely left no trace in a new cluster.
    bool is_lost(std::size_t place) const { return lost_.contains(place); }

 private:
    struct Known {
        ReplayedEntry what;
        Instant applied_at;  // by the first server, in true time
    };
    struct Gap {
        Instant from;
        Instant until;
    };
    // Both return when the first of the entries that they remove was applied; never if there is
    // none.
    Instant end_before(LogIndex index);
    Instant add(const ReplayedEntry& entry, Instant now);

    std::vector<Known> entries_;  // with consecutive indexes
    std::vector<Gap> gaps_;
    std::set<std::size_t> lost_;
    std::size_t earlier_ = 0;  // the operations of earlier clusters, whose sessions are others
};

}  // namespace wavetank
