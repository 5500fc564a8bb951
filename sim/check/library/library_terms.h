// Checks that the term of a library's server never decreases, and that it votes once in a term
// and does not forget that vote while it runs (paper 5.1, 5.2).
//
// What a server shows may be half changed, or its start may not have read the disk yet. So a term
// counts only when the server speaks with it, and a vote only if no sync is under way then. A crash
// may take back only what no other server knows (LibraryStep::is_known).
#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class LibraryTerms {
 public:
    explicit LibraryTerms(Findings& findings) : findings_(findings) {}

    void on_start(ServerId server);
    void on_step(const LibraryStep& now);

 private:
    struct Spoken {
        Term term;
        ServerId vote;         // it is given for the whole term, also if the server forgets it
        bool shows_vote = {};  // it has not forgotten it
        // It was made known since the server's start, and before the term had a leader. A later
        // vote may be only a note of who leads.
        bool may_decide = {};
    };
    struct Server {
        Spoken last;
        Spoken known;  // a restart goes back to this
        Term lowest;   // that it has shown since `last`
        Term shown;    // in its last step, if no sync was under way
        // Its term was too low until a message raised it. A slow start would have read the disk.
        bool relearns = false;
        std::vector<ServerId> voters;  // in its last step
    };
    struct Candidacy {
        std::vector<ServerId> voters;  // of the candidate
        std::set<ServerId> votes;      // who has shown a vote for it
    };
    bool has_won_without(const LibraryStep& now) const;
    void judge(const LibraryStep& now, const Server& server);
    bool forgets_vote(const LibraryStep& now, const Spoken& before) const;

    Findings& findings_;
    std::map<ServerId, Server> servers_;
    std::map<Term, ServerId> leaders_;
    std::map<std::pair<Term, ServerId>, Candidacy> candidacies_;  // of terms without a leader
};

}  // namespace wavetank
