// Checks the voters of a library that promises its membership changes (WT_COMPLETES_ORDERS):
//
//   - A leader changes the voters only when their previous change is committed (thesis 4.1).
//   - A voter that has applied the leader's whole log has the leader's voters. It may have lost
//     them in a restart, a snapshot or a truncation.
//   - A leader adds or removes only a voter for which some request has asked that.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LibraryMembers {
 public:
    LibraryMembers(Findings& findings, bool has_learners)
        : findings_(findings), has_learners_(has_learners) {}

    void on_request(const ClientRequest& request);
    void on_step(const LibraryStep& now);

 private:
    struct Shown {
        ServerId server;
        uint64_t event = 0;
        Term led;  // zero: it was no leader
        LogIndex last;
        std::vector<ServerId> voters;
        LogIndex changed_at;  // no later than the entry that made them the voters
    };
    void judge_change(const LibraryStep& now, const Shown& before);
    void judge_scope(const LibraryStep& now, const Shown& before);
    void judge_voters(const LibraryStep& now);

    Findings& findings_;
    const bool has_learners_;            // then `voters_index` may be that of a change of learners
    std::map<ServerId, Shown> servers_;  // after their last steps
    Shown leader_;     // the newest state of a leader that had applied its whole log
    LogIndex commit_;  // the highest of all servers
    std::set<std::vector<ServerId>> wanted_;  // the voters of each request so far
    LogIndex before_requests_;                // the end of the longest log until the first one
};

}  // namespace wavetank
