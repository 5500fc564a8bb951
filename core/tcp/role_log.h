// RoleLog: tells an operator in a few lines about changes of a server: it is the leader, follows
// another leader, or has a new configuration. It also reports refused messages (at most one line a
// second) and snapshot transfers (at the start and every ten seconds).
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "core/raft/output.h"
#include "core/raft/raft.h"
#include "core/tcp/operator_log.h"

namespace wavetank {

// Says what has happened, and what the operator should do.
std::string words_of(const HistoryForked& fork);
std::string words_of(const EntriesLost& lost);
std::string words_of(const PeerLostEntries& lost);

class RoleLog {
 public:
    explicit RoleLog(OperatorLog log) : log_(std::move(log)) {}
    void stepped(const Raft& raft, const Output& output);

 private:
    void tell(const Raft& raft, const Event& event);
    void tell(const Refused& refused);
    void tell_snapshots(const Raft& raft);
    bool tell_snapshot(ServerId to, const SnapshotProgress& now);

    const OperatorLog log_;
    Term followed_term_;
    ServerId followed_;
    std::string members_;   // as last logged
    uint64_t refused_ = 0;  // since the last line
    std::chrono::steady_clock::time_point refused_told_;
    struct Told {
        uint32_t attempt = 0;
        std::chrono::steady_clock::time_point at;
    };
    std::map<ServerId, Told> snapshots_;  // current transfers, by receiver
};

}  // namespace wavetank
