// Passes the replay of one cluster to the oracles of safety.
//
// These oracles must see the cause of everything. So they follow a server only until it gets
// something that no recording explains. From then on they take it for paused, which a server may
// be at any time. What is left are the oracles that need no causes, those for other Rafts: one
// leader in a term, and equal states.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/check/library/library_oracles.h"
#include "sim/check/raft_oracles.h"

namespace wavetank {

class ReplayJudge final : public Observer {
 public:
    // `findings` and `record` must outlive the judge. It counts operations in `record`.
    ReplayJudge(Cluster cluster, Findings& findings, RunRecord& record);

    // The time by which clocks are judged, which is not counted from the beginning of the run.
    void on_true_time(Instant now) { oracles_.safety().shadow().now = now; }
    void leave(ServerId server);
    // For what is not one cluster any more.
    void leave_all();
    bool has_left_all() const { return left_all_; }
    // The server is about to end.
    void compare_log(ServerId server, const Log& log);
    // Requires that there was no finding.
    void finish() { oracles_.finish({}); }
    // True if servers use leases, and their clocks were further apart than their bounds allow.
    bool leases_have_no_ground() const { return leases_ && !oracles_.broken_contract().empty(); }
    void list_checks(Checks& checks) const { oracles_.list_checks(checks); }

    void on_start(const Options& options, const Recovered& recovered) override;
    void on_crash(ServerId server) override;
    void on_wiped(ServerId server) override { of(server).on_wiped(server); }
    void on_write(ServerId server, const Write& write) override {
        of(server).on_write(server, write);
    }
    void on_step(const Observation& now) override;
    void on_send(ServerId from, const Send& send) override { of(from).on_send(from, send); }
    void on_restored(ServerId server, const SnapshotMeta& snapshot, uint64_t digest) override {
        of(server).on_restored(server, snapshot, digest);
    }
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_match(ServerId leader, ServerId peer, LogIndex match) override {
        of(leader).on_match(leader, peer, match);
    }
    void on_durable(ServerId server, WriteId upto) override { of(server).on_durable(server, upto); }
    void on_request(ServerId server, const ClientRequest& request) override;
    void on_reply(ServerId server, const ClientReply& reply) override;

 private:
    bool follows(ServerId server) const { return !left_all_ && !left_.contains(server); }
    Observer& of(ServerId server) { return follows(server) ? oracles_ : nobody_; }

    Findings& findings_;
    RunRecord& record_;
    RaftOracles oracles_;
    std::optional<LibraryOracles> without_causes_;  // since it has left the first server
    Observer nobody_;
    std::set<ServerId> left_;
    bool left_all_ = false;
    bool leases_ = false;
    // The queries and commands that each server has not answered, by client and request.
    std::map<ServerId, std::map<std::pair<ClientId, uint64_t>, Operation>> open_;
};

}  // namespace wavetank
