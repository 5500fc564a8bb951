// Oracle of needless repetition: a leader sends the same entries to a peer again only for a reason.
//
// While a leader looks for the index where the logs agree, it sends one message with entries and
// waits for the answer (core/quorum/progress.h). After that answer it may begin again at the
// acknowledged index. From then on, every message begins where the one before it ended, however
// long the answers take. Heartbeats do not repeat entries. A peer that has missed entries rejects
// the next message, and that rejection is the reason to go back. Other reasons are a snapshot, a
// new term, and a peer that becomes a member again.
//
// Evidence: the entries in the messages, and the rejections and answers that reach the leader.
#pragma once

#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class RepetitionOracle {
 public:
    // Both outlive the oracle.
    RepetitionOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), streams_(shadow.servers().size()) {}

    // Notes a rejection in the step's input. `server` is still as before the step.
    void before_step(const ServerShadow& server, const Observation& now);
    // Requires that `from` leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);

 private:
    // The kind of the next message with entries.
    enum class Next : uint8_t {
        Probe,   // looks for the index where the logs agree
        First,   // the first one after a probe or a snapshot
        Follow,  // begins where the last one ended
    };
    // The messages with entries from one leader to one peer.
    struct Stream {
        Term term;
        uint64_t epoch = 0;  // the replication epoch; a peer that joins again begins a new one
        Next next = Next::Probe;
        LogIndex end;  // last index of the last message with entries
    };

    Shadow& shadow_;
    Findings& findings_;
    ByPair<Stream> streams_;
};

}  // namespace wavetank
