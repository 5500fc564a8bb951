// SafetyOracles: an Observer that runs all safety oracles of Raft. They are in separate files
// (roles.h, elections.h, logs.h, membership.h, snapshots.h, commits.h, disks.h, sends.h, reads.h,
// outcomes.h, exactly_once.h, log_time.h) and share one shadow of the
// cluster (shadow.h). This class keeps the shadow up to date and calls the oracles at the right
// moments.
//
// The oracles check the properties of the paper's figure 3, and the conditions that ensure them.
// Votes, acknowledgements and the content of disks are checked when they occur, not only when two
// leaders or two machines disagree. So a defect is found at its first wrong step, and not only in
// the rare run in which it causes damage.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/safety/exactly_once.h"
#include "sim/check/safety/log_time.h"
#include "sim/check/safety/outcomes.h"
#include "sim/check/safety/reads.h"
#include "sim/check/shadow/shadow.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class SafetyOracles final : public Observer {
 public:
    // `findings` must outlive this.
    SafetyOracles(Cluster cluster, Findings& findings);

    void on_event(uint64_t number, Instant at) override {
        findings_.now(number, at);
        shadow_.now = at;
    }
    void on_start(const Options& options, const Recovered& recovered) override;
    void on_crash(ServerId server) override;
    void on_wiped(ServerId server) override;
    void on_write(ServerId server, const Write& write) override;
    WAVETANK_OUTLINE void on_step(const Observation& now) override;
    // The parts of on_step, for oracles that look at the shadow in between. After the second, the
    // shadow has the log of the step, but otherwise the state before it. False: the log of this
    // server cannot be followed any more.
    bool note_input(ServerShadow& server, const Observation& now);
    bool follow(ServerShadow& server, const Observation& now);
    void take_over(ServerShadow& server, const Observation& now);
    void on_send(ServerId from, const Send& send) override;
    void on_restored(ServerId server, const SnapshotMeta& snapshot,
                     uint64_t machine_digest) override;
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_match(ServerId leader, ServerId peer, LogIndex match) override;
    void on_durable(ServerId server, WriteId upto) override;

    // For a cluster that begins with the state of another one: each entry that has made that state.
    void inherit(const AppliedEntry& application) { exactly_once_.on_apply(application); }

    // Compares a whole log with the shadow. Called at the end of a run, if the caller still has the
    // servers. During the run this happens automatically from time to time.
    void compare_log(ServerId server, const Log& log);
    // Called at the end of a run. Checks that everything chosen is on the disks of a majority.
    void finish();

    // For the oracles of required actions, which use the same shadow.
    Shadow& shadow() { return shadow_; }
    std::size_t open_proposals(const ServerShadow& server) const {
        return outcomes_.open_proposals(server);
    }
    std::size_t waiting_reads(const ServerShadow& server) const {
        return reads_.waiting_copies(server);
    }
    ReadOracle& reads() { return reads_; }
    LogTimeOracle& log_time() { return log_time_; }
    // A committed proposal that this server has not reported; zero if there is none.
    uint64_t overdue_proposal(const ServerShadow& server) const {
        return outcomes_.overdue(server);
    }

    // The index at which each command was executed.
    const ExactlyOnce& executed() const { return exactly_once_; }
    const LeaseFigures& lease_figures() const { return reads_.figures(); }
    std::string broken_contract() const { return shadow_.broken_contract(); }

 private:
    void read_clock(ServerShadow& server, const Observation& now);
    // Requires that the shadow has the log of the step. `thorough`: the role or the vote has
    // changed, the step has reported events, or the whole log was compared.
    void judge_changes(ServerShadow& server, const Observation& now, bool thorough);

    Findings& findings_;
    ExactlyOnce exactly_once_;
    Shadow shadow_;
    ReadOracle reads_;
    OutcomeOracle outcomes_;
    LogTimeOracle log_time_;
};

}  // namespace wavetank
