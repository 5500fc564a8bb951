// What can be checked of servers that show their term, their vote and their log
// (wavetank_system.h). It finds violations before they do harm:
//
//   - Terms never decrease. A server votes once in a term (paper 5.1, 5.2). A crash may take back
//     only what no other server knows (LibraryStep::is_known).
//   - Two entries with the same index and term are equal (log matching, paper 5.3).
//   - A leader commits only what a majority has, and only entries of its own term by counting
//     copies (paper 5.4.2).
//   - A committed entry stays the same on all servers (paper 5.4.3).
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LibraryState {
 public:
    explicit LibraryState(Findings& findings) : findings_(findings) {}

    void on_start(ServerId server);
    void on_step(const LibraryStep& now);

 private:
    // The state after the last step, also if the server is down now.
    struct Server {
        Term term;
        ServerId vote;
        Term known_term;  // when others could last know it; a restart goes back to this
        ServerId known_vote;
        Role role = Role::Follower;
        LogIndex commit;
        bool restarted = false;  // since the last step
        std::vector<ServerId> voters;
        // The voters before them. They may still commit the entry of the change, and those before
        // it: their majority shares a server with each majority of the new voters (thesis 4.1).
        std::vector<ServerId> former_voters;
        LogIndex voters_index;
        LogIndex first;                 // of the log
        std::vector<LibraryEntry> log;  // by index; those before `first` mean nothing
    };
    struct Known {
        ServerId server;  // the first one
        uint64_t event;
        LibraryEntry entry;
    };

    void judge_term(const LibraryStep& now, const Server& before);
    void forget_lost(const LibraryStep& now, const Server& server);
    void follow_log(const LibraryStep& now, Server& server);
    void judge_leader(const LibraryStep& now, const Server& before);
    void judge_commits(const LibraryStep& now, const Server& before);
    std::vector<ServerId> holders(const std::vector<ServerId>& voters, LogIndex index,
                                  const LibraryEntry& entry) const;
    bool has(const Server& server, LogIndex index, const LibraryEntry& entry) const;

    Findings& findings_;
    std::map<ServerId, Server> servers_;
    std::map<std::pair<LogIndex, Term>, Known> entries_;
    std::map<LogIndex, Known> committed_;
};

}  // namespace wavetank
