// Chooses the oracles of a run, and passes to them what servers and clients do. One group watches
// the servers (sim/observe/oracle_group.h); the oracles of clients are the same for every server.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/inlining.h"
#include "sim/check/clients/client_duties.h"
#include "sim/check/clients/client_rules.h"
#include "sim/check/clients/lineage.h"
#include "sim/check/clients/no_effect_claims.h"
#include "sim/check/clients/patience_rules.h"
#include "sim/check/clients/replies.h"
#include "sim/check/clients/watches.h"
#include "sim/check/liveness/availability.h"
#include "sim/check/liveness/service.h"
#include "sim/check/liveness/slow_work.h"
#include "sim/observe/findings.h"
#include "sim/observe/oracle_group.h"
#include "sim/setup/setup.h"
#include "sim/workload/clients.h"

namespace wavetank {

class Judge final : public Observer, public ClientObserver {
 public:
    // All references must outlive the judge.
    Judge(const Setup& setup, Findings& findings, Availability& availability);
    // The world whose clock gives the times of the clients' operations.
    void attach(const World& world, const History& history) {
        world_ = &world;
        history_ = &history;
    }
    // From now on clients can or cannot be served; see ServiceJudge::on_conditions.
    void on_conditions(bool calm, int64_t drift_ppm = 0);

    // --- At the end ---
    // Requires that the run has come to its end without a finding.
    void finish(const FinalState& state, Checks& checks);
    // Records what was checked at each event.
    void list_checks(Checks& checks) const;
    // Checks the clients' history, also that of a run which has failed. Returns false if only a run
    // with Setup::judged_by_log can decide: the search for an order does not fit its budget, or a
    // command with a forgotten request id was executed again.
    [[nodiscard]] bool judge_history();
    void add_figures(RunRecord& record) const;

    // Observer
    void on_disk_restored(Instant saved) override;
    void on_new_cluster(const Successor& successor) override;
    void on_malformed(ServerId server, const std::string& difference) override;
    void on_storage_defect(ServerId server, const StorageDefect& defect) override;
    void on_crash(ServerId server) override;
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_request(ServerId server, const ClientRequest& request) override;
    void on_reply(ServerId server, const ClientReply& reply) override;
    void on_event(uint64_t number, Instant at) override {
        if (!changed_.empty()) judge_watches();
        slow_work_.follow(*world_, at);
        findings_.now(number, at);
        servers_->on_event(number, at);
    }
    void on_start(const Options& options, const Recovered& recovered) override {
        servers_->on_start(options, recovered);
    }
    void on_dying(ServerId server) override { servers_->on_dying(server); }
    void on_wiped(ServerId server) override { servers_->on_wiped(server); }
    void on_write(ServerId server, const Write& write) override {
        servers_->on_write(server, write);
    }
    void on_step(const Observation& now) override;
    void on_send(ServerId from, const Send& send) override { servers_->on_send(from, send); }
    void on_restored(ServerId server, const SnapshotMeta& snapshot, uint64_t digest) override {
        servers_->on_restored(server, snapshot, digest);
    }
    void on_match(ServerId leader, ServerId peer, LogIndex match) override {
        servers_->on_match(leader, peer, match);
    }
    void on_library_request(ServerId server, const LibraryRequest& request) override {
        servers_->on_library_request(server, request);
    }
    void on_library_step(const LibraryStep& now) override { servers_->on_library_step(now); }
    void on_library_hidden(ServerId server) override { servers_->on_library_hidden(server); }
    void on_durable(ServerId server, WriteId upto) override { servers_->on_durable(server, upto); }

    // ClientObserver
    void on_invoke(const Operation& operation) override;
    void on_complete(const Operation& operation) override;
    void on_ask(uint32_t client, ServerId to, const ClientRequest& request) override;
    void on_answer(uint32_t client, const ClientReply& reply) override;
    void on_heard(uint32_t process, ServerId from, const ClientReply& reply) override {
        patience_rules_.on_heard(process, from, reply, world_->now());
    }
    void on_no_effect(const Operation& operation) override;

 private:
    WAVETANK_OUTLINE void follow_watches(const Observation& now);
    WAVETANK_OUTLINE void judge_watches();
    void judge_service();
    bool are_refusals_final() const;
    void note_request_id(const AppliedEntry& application);
    void compare_states(const FinalState& state, Checks& checks);
    std::vector<Operation> what_counts(const std::vector<Operation>& operations) const;
    bool report_all_illegal(std::vector<KvOperation> operations, LinearizabilityReport report);
    void report_history(const Operation& wrong, const std::string& evidence,
                        const Operation* missed);
    void report(const std::optional<std::string>& complaint, ClientId client);

    const Setup& setup_;
    const Capabilities can_ = setup_.system.can();
    Findings& findings_;
    Availability& availability_;
    std::unique_ptr<OracleGroup> servers_;
    ServiceJudge service_;
    SlowWork slow_work_{longest_election_timeout(setup_)};
    ClientRules client_rules_;
    ClientDuties client_duties_;
    PatienceRules patience_rules_{setup_.workload.request_timeout};
    NoEffectClaims no_effect_;
    std::optional<Replies> replies_;  // with Setup::judged_by_log, watches or many clients
    std::optional<Watches> watches_;  // if clients may watch
    std::vector<ServerId> changed_;   // these may have had to tell watchers in the last event
    // Decides if the search cannot. A library is not run a second time, because it may have global
    // state.
    std::optional<Replies> library_log_;
    // Where each command with a request id was first executed. Servers may forget the id, and then
    // execute the command again (core/env/request_id.h).
    std::map<std::pair<SessionId, uint64_t>, LogIndex> first_executed_;
    bool executed_again_ = false;
    // Of each answered operation: `completed`, and the number of the event. In this order.
    std::vector<std::pair<uint64_t, uint64_t>> answers_;
    const World* world_ = nullptr;
    const History* history_ = nullptr;
    std::vector<uint64_t> invoked_in_;  // by id: the event of each client's last operation
    bool saw_applied_ = false;
    // Set when a disk was restored from a copy. From then on only the clients' history and lost
    // votes are checked, because the other oracles remember acknowledgements that the servers have
    // lost.
    struct Restored {
        Instant saved;  // time of the first copy
        Instant at;
        std::unique_ptr<OracleGroup> earlier;  // has watched the servers until the first restore
    };
    std::optional<Restored> restored_;
    std::optional<Lineage> lineage_;  // if a step begins a new cluster
};

constexpr std::string_view kCheckOfStates = "that all servers end in the same state";

}  // namespace wavetank
