// What can be checked of servers whose inside is unknown (core/system), besides the clients'
// history:
//
//   - Election safety: a term has one leader at most (paper 5.2).
//   - State machine safety: all servers apply the same entry at an index, also after a restart,
//     and then have the same state (paper 5.4.3).
//   - No acknowledged write is lost: some server has applied it, and at the end all have.
//   - A refused request is never carried out.
//   - A question is answered from a state with every write that was answered before it arrived,
//     whatever its key (thesis 6.4). A Raft does not know the keys, so it cannot do with less.
#pragma once

#include <cstdint>
#include <map>

#include "sim/observe/findings.h"
#include "sim/observe/observation.h"
#include "sim/record/history.h"

namespace wavetank {

class LibraryOracles {
 public:
    explicit LibraryOracles(Findings& findings) : findings_(findings) {}

    void on_leads(ServerId server, Term term);
    void on_apply(ServerId server, const AppliedEntry& application);
    void on_request(ServerId server, const LibraryRequest& request);
    // A client heard `ok`.
    void on_acknowledged(const Operation& operation);
    // At the end, when all servers have caught up.
    void finish(ServerId server, LogIndex applied);

 private:
    struct Known {
        ServerId server;  // the first one
        uint64_t event;
        uint64_t entry;  // digests
        uint64_t state;
    };

    struct Deed {
        ServerId server;  // the first one
        uint64_t event;
        LogIndex index;  // zero for a refusal
    };
    struct Question {
        Deed write;  // the latest that was answered when the question arrived
        Deed read;   // from the latest state; no server: none yet
    };
    void judge_refusal(uint64_t request);
    void on_answer(ServerId server, uint64_t request);

    Findings& findings_;
    Deed answered_{};                         // the write with the highest index
    std::map<uint64_t, Question> questions_;  // the open ones, by request
    std::map<uint64_t, Deed> refused_;        // by request
    std::map<uint64_t, Deed> carried_out_;
    std::map<uint64_t, Known> leaders_;    // by term
    std::map<uint64_t, Known> applied_;    // by index
    std::map<uint64_t, LogIndex> places_;  // of commands, by session and sequence
    LogIndex acknowledged_;                // the highest index of an acknowledged write
};

}  // namespace wavetank
