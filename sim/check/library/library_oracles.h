// What can be checked of servers whose inside is unknown (core/system), besides the clients'
// history:
//
//   - Election safety: a term has one leader at most (paper 5.2).
//   - State machine safety: all servers apply the same entry at an index, also after a restart,
//     and then have the same state (paper 5.4.3).
//   - No acknowledged write is lost: some server has applied it, and at the end all have.
//   - A refused request is never carried out.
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
    void on_refusal(ServerId server, uint64_t request);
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
    void judge_refusal(uint64_t request);

    Findings& findings_;
    std::map<uint64_t, Deed> refused_;  // by request
    std::map<uint64_t, Deed> carried_out_;
    std::map<uint64_t, Known> leaders_;    // by term
    std::map<uint64_t, Known> applied_;    // by index
    std::map<uint64_t, LogIndex> places_;  // of commands, by session and sequence
    LogIndex acknowledged_;                // the highest index of an acknowledged write
};

}  // namespace wavetank
