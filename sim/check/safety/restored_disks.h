// Oracle of servers whose disk was replaced by an older copy (core/raft/no_vote.cc). The shadow of
// the cluster is not valid after that, so this oracle only looks at the messages of each server:
//
//   - A server that rejects entries which it has acknowledged says that it has no vote.
//   - It then claims no vote until a leader has given it back, also after a restart.
#pragma once

#include <map>
#include <utility>

#include "sim/observe/findings.h"
#include "sim/observe/oracle_group.h"

namespace wavetank {

class RestoredDiskOracle final : public OracleGroup {
 public:
    // `findings` outlives the oracle. Each restore needs a new oracle, because a server may forget
    // with it that it has no vote.
    explicit RestoredDiskOracle(Findings& findings) : findings_(findings) {}

    // Only servers that have started since then are judged.
    void on_start(const Options& options, const Recovered&) override { on_start(options.id); }
    void on_start(ServerId server);
    void on_step(const Observation& now) override;
    void list_checks(Checks& checks) const override;

 private:
    struct Server {
        uint64_t no_vote = 0;  // the number with which it last said that it has none
        uint64_t given = 0;    // the last such number for which it got its vote back
        // The newest term and replication epoch in which it was sent entries.
        std::pair<Term, uint64_t> epoch;
    };
    void judge_rejection(const Observation& now, const AppendEntries& request);

    Findings& findings_;
    std::map<ServerId, Server> servers_;
};

}  // namespace wavetank
