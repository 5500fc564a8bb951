// The group of oracles for our own core, which shows everything that it does: those of safety, and,
// unless they are turned off, those of conformance.
#pragma once

#include <optional>
#include <string>

#include "core/base/inlining.h"
#include "sim/check/clients/acknowledged_writes.h"
#include "sim/check/conformance/limits.h"
#include "sim/check/conformance/required_actions.h"
#include "sim/check/safety/request_scope.h"
#include "sim/check/safety/safety_oracles.h"
#include "sim/observe/oracle_group.h"

namespace wavetank {

// The two halves of conformance: wrong actions, and missing ones.
struct Conformance {
    bool limits = true;
    bool required_actions = true;
    // The oracles see all requests. They check the rules "reply truth" and "request scope", also
    // without required actions.
    bool replies = false;
};

class RaftOracles final : public OracleGroup {
 public:
    // `findings` must outlive this.
    RaftOracles(Cluster cluster, Findings& findings, const Conformance& conformance = {});

    void on_event(uint64_t number, Instant at) override { safety_.on_event(number, at); }
    void on_start(const Options& options, const Recovered& recovered) override {
        safety_.on_start(options, recovered);
    }
    void on_crash(ServerId server) override { safety_.on_crash(server); }
    void on_dying(ServerId server) override {
        if (required_) required_->on_dying(server);
        if (requests_) requests_->on_dying(server);
    }
    void on_wiped(ServerId server) override { safety_.on_wiped(server); }
    WAVETANK_FLATTEN void on_write(ServerId server, const Write& write) override;
    WAVETANK_FLATTEN void on_step(const Observation& now) override;
    WAVETANK_FLATTEN void on_send(ServerId from, const Send& send) override;
    void on_restored(ServerId server, const SnapshotMeta& snapshot,
                     uint64_t machine_digest) override {
        safety_.on_restored(server, snapshot, machine_digest);
    }
    WAVETANK_FLATTEN void on_apply(ServerId server, const AppliedEntry& application) override;
    WAVETANK_FLATTEN void on_match(ServerId leader, ServerId peer, LogIndex match) override;
    WAVETANK_FLATTEN void on_durable(ServerId server, WriteId upto) override;
    void on_request(ServerId server, const ClientRequest& request) override;
    void on_reply(ServerId server, const ClientReply& reply) override;

    void on_acknowledged(const Operation& operation) override {
        acknowledged_.on_acknowledged(operation);
    }
    void finish(const FinalState& state) override;
    void list_checks(Checks& checks) const override;
    std::string broken_contract() const override { return safety_.broken_contract(); }
    void add_figures(RunRecord& record) const override;

    SafetyOracles& safety() { return safety_; }

 private:
    SafetyOracles safety_;
    Shadow& shadow_ = safety_.shadow();
    AcknowledgedWrites acknowledged_;
    std::optional<Limits> limits_;
    std::optional<RequiredActions> required_;
    std::optional<RequestOracle>
        requests_;  // these two: only without `required_`, which has its own
    std::optional<StatusOracle> status_;
    std::optional<RequestScope> scope_;
    bool saw_step_ = false;
    bool saw_write_ = false;
    bool saw_reply_ = false;
};

}  // namespace wavetank
