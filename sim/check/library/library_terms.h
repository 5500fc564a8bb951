// Checks that the term of a library's server never decreases, and that it votes once in a term
// (paper 5.1, 5.2).
//
// What a server shows may be half changed, or its start may not have read the disk yet. So a term
// counts only when the server speaks with it, and a vote only if no sync is under way then. A crash
// may take back only what no other server knows (LibraryStep::is_known).
#pragma once

#include <map>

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
    };
    struct Server {
        Spoken last;
        Spoken known;  // a restart goes back to this
        Term lowest;   // that it has shown since `last`
        Term shown;    // in its last step, if no sync was under way
        // Its term was too low until a message raised it. A slow start would have read the disk.
        bool relearns = false;
    };
    void judge(const LibraryStep& now, const Server& server);

    Findings& findings_;
    std::map<ServerId, Server> servers_;
    std::map<Term, ServerId> leaders_;
};

}  // namespace wavetank
