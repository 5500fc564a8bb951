// Outcome truth: the results that a server reports for proposals, membership changes and transfers
// are true.
//
//   - A proposal is accepted only by a leader that has appended it. It is reported once.
//   - It is `committed` only if it is chosen at the given index, and `lost` only if something else
//     is chosen there. It is `unknown` only if the server cannot know.
//   - A membership change is `done` only if exactly the requested members are committed. Its leader
//     does not say that nothing was done after it has appended a configuration.
//   - A leadership transfer is `done` only when the server no longer leads.
//
// Evidence: the proposals, the log, and the chosen entries.
#pragma once

#include <vector>

#include "core/base/inlining.h"
#include "sim/check/shadow/fifo.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class OutcomeOracle {
 public:
    // Both outlive the oracle.
    OutcomeOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), asked_(shadow) {}

    // Notes the request in the step's input. Called first for each step.
    WAVETANK_OUTLINE void before_step(const ServerShadow& server, const Observation& now);
    // Checks the results in the step's output. Called when the shadow is as after the step.
    WAVETANK_OUTLINE void after_step(const ServerShadow& server, const Observation& now);

    // The number of proposals of `server` whose outcome is not reported yet.
    std::size_t open_proposals(const ServerShadow& server) const {
        return asked_[server].proposals.size();
    }
    // The ticket of the oldest proposal that this server has appended, if its indexes, or an entry
    // of a later term, are committed; otherwise zero.
    WAVETANK_OUTLINE uint64_t overdue(const ServerShadow& server) const;

 private:
    struct Proposal {
        uint64_t ticket = 0;
        uint64_t payload = 0;   // digest of its first command
        std::size_t count = 0;  // number of commands
        EntryId entry;          // its first entry; zero if it was not appended here
    };
    struct Change {
        uint64_t ticket = 0;
        Configuration members;
        uint64_t step = 0;  // these three: of the server, when it was asked
        Term term;
        LogIndex last;
    };
    struct Asked {
        Fifo<Proposal> proposals;
        std::vector<Change> changes;
        Proposal proposing;  // the one in the present step
    };

    void proposed(const ServerShadow& server, Asked& asked, const ProposeDone& done);
    void ended(const ServerShadow& server, Asked& asked, const Outcome& outcome);
    void judge_unknown(const ServerShadow& server, const Proposal& proposal);
    void changed(const ServerShadow& server, Asked& asked, const ChangeDone& done);
    void transferred(const ServerShadow& server, const TransferDone& done);

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Asked> asked_;
};

}  // namespace wavetank
