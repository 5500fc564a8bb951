// What can be checked of servers that show their log (wavetank_system.h). It finds violations
// before they do harm. The first four are properties of the paper's figure 3:
//
//   - Leader append-only: a leader removes no entry of its log.
//   - Log matching: entries with the same index and term are equal, and so are those before them.
//   - Leader completeness: a leader has every entry that was committed in an earlier term.
//   - State machine safety: all servers commit the same entry at an index.
//   - A running server keeps each entry that was committed in a term up to its own.
//   - A leader commits only what a majority has, and only entries of its own term by counting
//     copies (paper 5.4.2).
//
// A log may be half changed, so a removal is judged when the server next speaks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LibraryState {
 public:
    explicit LibraryState(Findings& findings) : findings_(findings) {}

    void on_start(ServerId server);
    // Requires that the server shows its log.
    void on_step(const LibraryStep& now);
    void on_hidden(ServerId server) { servers_[server].is_hidden = true; }

 private:
    struct Known {
        ServerId server;  // the first one
        uint64_t event;
        LibraryEntry entry;
        // In entries_, the term of the entry before it; zero: not known. In committed_, the term in
        // which it was committed, or a later one.
        Term term;
        std::string bytes = {};  // in entries_, the first ones of its data
    };
    struct Removal {
        LogIndex index;
        LibraryEntry entry;
        uint64_t event;
        Term led;  // by the server, if that is the only reason to keep the entry; otherwise zero
    };
    // The state after the last step, also if the server is down now.
    struct Server {
        Term term;
        Term spoken_term;  // it accepts no entries of an earlier leader
        Role role = Role::Follower;
        LogIndex commit;
        bool syncs = false;
        bool is_hidden = false;  // since the last step
        bool restarted = false;  // since the last step
        std::vector<ServerId> voters;
        // The voters before them. They may still commit the entry of the change, and those before
        // it: their majority shares a server with each majority of the new voters (thesis 4.1).
        std::vector<ServerId> former_voters;
        LogIndex voters_index;
        LogIndex first;                  // of the log
        LogIndex loaded;                 // entries up to this one may be left from an older log
        std::vector<LibraryEntry> log;   // by index; those before `first` mean nothing
        std::optional<Removal> removal;  // a wrong one, since it last spoke
    };

    void forget_lost(const LibraryStep& now, const Server& server);
    LogIndex first_change(const LibraryStep& now, const Server& server) const;
    void note_removal(const LibraryStep& now, Server& server, LogIndex from) const;
    void follow_log(const LibraryStep& now, Server& server, LogIndex from);
    void judge_removal(const LibraryStep& now, Server& server);
    void judge_completeness(const LibraryStep& now, const Server& server);
    void judge_leader(const LibraryStep& now, const Server& before);
    void judge_commits(const LibraryStep& now, const Server& before);
    std::vector<ServerId> holders(const std::vector<ServerId>& voters, LogIndex index,
                                  const LibraryEntry& entry) const;
    bool has(const Server& server, LogIndex index, const LibraryEntry& entry) const;

    Findings& findings_;
    std::map<ServerId, Server> servers_;
    std::map<std::pair<LogIndex, Term>, Known> entries_;
    std::map<LogIndex, Known> committed_;
    std::map<Term, LogIndex> last_committed_in_;
};

}  // namespace wavetank
