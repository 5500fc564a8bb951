// No acknowledged write is lost (paper section 8, thesis 6.3). When a client gets the reply that
// its command was executed, some server has executed it. From then on, every server that applies
// that index has the command there.
//
// Evidence: the commands as applied (exactly_once.h), the replies that clients received, and the
// servers' logs at the end, as far as they are not compacted.
#pragma once

#include <cstdint>
#include <vector>

#include "core/raft/log.h"
#include "sim/check/safety/exactly_once.h"
#include "sim/observe/findings.h"
#include "sim/record/history.h"

namespace wavetank {

class AcknowledgedWrites {
 public:
    // Both outlive this.
    AcknowledgedWrites(const ExactlyOnce& executed, Findings& findings)
        : executed_(executed), findings_(findings) {}

    // A client heard `ok`.
    void on_acknowledged(const Operation& operation);
    // Called at the end of a run, with the `log` of a server that has applied everything up to
    // `applied`.
    void check_log(ServerId server, const Log& log, LogIndex applied);

 private:
    struct Acknowledged {
        SessionId session;
        uint64_t sequence;
        LogIndex index;
        uint64_t payload;  // its digest
        ClientId client;
        uint64_t event;
    };

    const ExactlyOnce& executed_;
    Findings& findings_;
    std::vector<Acknowledged> acknowledged_;
};

}  // namespace wavetank
