// ChunkGuard: the MembersGuard of the file store (core/tcp/roster/members_guard.h). A change waits
// until new voters have all chunks. If a member leaves or stops to vote, it waits until a majority
// of the future voters has each chunk. A copy counts when its server has read and verified it.
//
// Servers fetch chunks by themselves; the guard only looks. It refuses the change when they make no
// progress. A chunk that no running member has is lost, and delays nothing. A member that does not
// run can always be removed, because its copies cannot be fetched anyway.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "core/tcp/roster/members_guard.h"
#include "tools/applications/files/chunks/remote_chunks.h"

namespace wavetank {

class ChunkGuard {
 public:
    // Is called in the server's thread. Does not block.
    GuardVerdict decide(const MembersChange& change);

    struct Means {
        ClientLoop& loop;  // of a client of the catalogue
        std::shared_ptr<Credentials> credentials;
        OperatorLog log;
    };
    // Examines the changes about which `decide` is asked. Suspends, and never returns.
    void work(ClientLoop::Lane& lane, const Means& means);

 private:
    using Clock = std::chrono::steady_clock;
    class Census;
    // The change, as long as the leader waits for it.
    std::optional<MembersChange> open_change();

    std::mutex mutex_;  // protects all of the following
    MembersChange change_;
    GuardVerdict verdict_;
    Clock::time_point first_asked_;
    Clock::time_point last_asked_;
};

}  // namespace wavetank
