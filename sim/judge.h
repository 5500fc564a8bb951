// Receives everything that happens in a run and passes it to the oracles, to each what it needs.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/clients/acknowledged_writes.h"
#include "sim/check/clients/availability.h"
#include "sim/check/clients/replies.h"
#include "sim/check/library/library_oracles.h"
#include "sim/check/library/library_state.h"
#include "sim/check/raft_oracles.h"
#include "sim/check/required_actions.h"
#include "sim/check/safety/restored_disks.h"
#include "sim/client_rules.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"
#include "sim/record/oracles.h"
#include "sim/service.h"
#include "sim/system_setup.h"
#include "sim/workload/clients.h"
#include "sim/world/world.h"

namespace wavetank {

class Judge final : public Observer, public ClientObserver {
 public:
    // All references must outlive the judge. If the servers are not our own core, the oracles for
    // its inside do not apply.
    Judge(const SystemSetup& system, Cluster cluster, Findings& findings,
          Availability& availability, ServiceJudge& service, ClientRules& client_rules)
        : oracles_(std::move(cluster), findings),
          required_(oracles_, findings),
          acknowledged_writes_(oracles_.executed(), findings),
          findings_(findings),
          availability_(availability),
          service_(service),
          client_rules_(client_rules),
          is_store_(system.is_store) {
        if (system.empty()) return;
        library_.emplace(findings);
        library_state_.emplace(findings);
    }
    // The world whose clock gives the times of the clients' operations.
    void attach(const World& world, const History& history) {
        world_ = &world;
        history_ = &history;
    }
    // Reports a client that has waited for too long, with its last request. To be called before
    // conditions change.
    void judge_service() {
        if (restored_) return;
        const auto complaint = service_.complaint(world_->now());
        if (!complaint) return;
        const std::vector<Operation>& all = history_->operations();
        const auto last = std::find_if(all.rbegin(), all.rend(), [&](const Operation& operation) {
            return operation.client == complaint->client;
        });
        const Fact fact{phrase("client {}", complaint->client),
                        phrase("asks for: {}", words_of_command(last->command.body)),
                        invoked_in_[complaint->client]};
        findings_.report("service", complaint->words, {fact}, subject_of(complaint->client));
    }
    // The checks that are made once, at the end. `rests`: the cluster has healed, and no operation
    // or change is in progress.
    void finish(bool rests) {
        if (!sees_inside()) return;
        oracles_.finish();
        rests_ = rests;
        if (rests) required_.finish();
    }
    // Checks the log of a server that still runs at the end. `applied`: the last index that it has
    // applied.
    void finish_log(ServerId server, const Log& log, LogIndex applied) {
        if (restored_) return;
        if (replies_ && rests_) replies_->watches().on_rest(server, applied);
        oracles_.compare_log(server, log);
        acknowledged_writes_.check_log(server, log, applied);
    }
    // The same for the server of a library, if all have caught up.
    void finish_library(ServerId server, LogIndex applied) { library_->finish(server, applied); }
    // Since then, most oracles are off.
    bool disk_restored() const { return restored_.has_value(); }
    const LeaseFigures& lease_figures() const { return oracles_.lease_figures(); }
    // Describes what the scenario did that no server can handle; empty if there is nothing.
    std::string broken_contract() const { return oracles_.broken_contract(); }

    // The operations that the history check must respect. If disks were restored, the cluster may
    // have lost operations that were answered between the first copy of a disk and the last
    // restore. So their outcome counts as unknown.
    const std::vector<Operation>& what_counts(const std::vector<Operation>& operations) {
        if (!restored_) return operations;
        counted_ = operations;
        for (Operation& operation : counted_) {
            const bool answered = operation.outcome == OperationOutcome::Ok;
            // Invoked before the restore and not completed before the copy. A reply may have been
            // under way when the servers crashed.
            const bool forgotten =
                operation.completed_at >= restored_->saved && operation.invoked_at <= restored_->at;
            if (!answered || !forgotten) continue;
            const bool read = operation.command.read_only();
            operation.outcome = read ? OperationOutcome::Fail : OperationOutcome::Info;
            if (!read) operation.completed = UINT64_MAX;
        }
        return counted_;
    }

    // Reports an operation that no order explains, as a finding of the event in which it was
    // answered. `missed`: a write that it should have seen, or null.
    void report_history(const Operation& wrong, const std::string& evidence,
                        const Operation* missed) {
        const auto answer = std::lower_bound(answers_.begin(), answers_.end(),
                                             std::pair{wrong.completed, uint64_t{0}});
        if (answer != answers_.end() && answer->first == wrong.completed) {
            findings_.now(answer->second, wrong.completed_at);
        }
        Subject subject;
        subject.add(wrong.client);
        if (missed != nullptr) subject.add(CommandName{missed->session, missed->sequence});
        findings_.report("linearizability", evidence + broken_contract(), {}, std::move(subject));
        findings_.now(world_->counts().events, world_->now());
    }

    // Checks the replies without a model of the application (replies.h). Requires a call of
    // keep_log() at the beginning.
    void keep_log() { replies_.emplace(); }
    void judge_replies(std::unique_ptr<Machine> fresh, const std::vector<Operation>& history) {
        replies_->judge(std::move(fresh), what_counts(history), findings_);
    }

    // Observer
    void on_disk_restored(Instant saved) override {
        restored_disks_.emplace(findings_);
        if (!restored_) restored_ = Restored{saved, {}};
        restored_ = Restored{std::min(saved, restored_->saved), world_->now()};
    }
    void on_event(uint64_t number, Instant at) override {
        oracles_.on_event(number, at);  // also tells the findings
    }
    void on_start(const Options& options, const Recovered& recovered) override {
        if (restored_) restored_disks_->on_start(options.id);
        if (library_state_) library_state_->on_start(options.id);
        if (!sees_inside()) return;
        oracles_.on_start(options, recovered);
    }
    void on_crash(ServerId server) override {
        if (replies_) replies_->watches().on_crash(server);
        if (sees_inside()) oracles_.on_crash(server);
    }
    void on_wiped(ServerId server) override {
        if (sees_inside()) oracles_.on_wiped(server);
    }
    void on_write(ServerId server, const Write& write) override {
        if (sees_inside()) oracles_.on_write(server, write);
    }
    void on_step(const Observation& now) override {
        if (restored_) return restored_disks_->on_step(now);
        oracles_.on_step(now);
        required_.on_step(now);
    }
    void on_send(ServerId from, const Send& send) override {
        if (restored_) return;
        oracles_.on_send(from, send);
        required_.on_send(from, send);
    }
    void on_restored(ServerId server, const SnapshotMeta& snapshot,
                     uint64_t machine_digest) override {
        if (sees_inside()) oracles_.on_restored(server, snapshot, machine_digest);
    }
    void on_apply(ServerId server, const AppliedEntry& application) override {
        if (replies_ && restored_) {
            replies_->on_apply_again(application);
        } else if (replies_) {
            replies_->on_apply(application);
        }
        if (library_) library_->on_apply(server, application);
        if (sees_inside()) oracles_.on_apply(server, application);
    }
    void on_match(ServerId leader, ServerId peer, LogIndex match) override {
        if (restored_) return;
        oracles_.on_match(leader, peer, match);
        required_.on_match(leader, peer, match);
    }
    void on_library_refusal(ServerId server, uint64_t request) override {
        library_->on_refusal(server, request);
    }
    void on_library_step(const LibraryStep& now) override {
        if (now.wins) library_->on_leads(now.server, now.current_term);
        library_state_->on_step(now);
    }
    void on_durable(ServerId server, WriteId upto) override {
        if (sees_inside()) oracles_.on_durable(server, upto);
    }
    void on_request(ServerId server, const ClientRequest& request) override {
        if (replies_) replies_->watches().on_request(server, request);
        if (sees_inside()) required_.on_request(server, request);
    }
    void on_reply(ServerId server, const ClientReply& reply) override {
        if (replies_) replies_->watches().on_reply(server, reply);
        if (sees_inside()) required_.on_reply(server, reply);
    }

    // ClientObserver
    void on_invoke(const Operation& operation) override {
        availability_.on_invoke(world_->now());
        invoked_in_[operation.client] = findings_.event();
        service_.on_invoke(operation.client.value() - 1, world_->now());
    }
    void on_complete(const Operation& operation) override {
        const bool ok = operation.outcome == OperationOutcome::Ok;
        if (ok) answers_.emplace_back(operation.completed, findings_.event());
        availability_.on_complete(ok, world_->now());
        const uint64_t client = operation.client.value() - 1;
        report(client_rules_.on_complete(client, ok, operation.invoked_at, world_->now()),
               operation.client);
        if (restored_) return;
        judge_service();
        service_.on_complete(client, ok, world_->now());
        if (ok && library_ && !is_store_) library_->on_acknowledged(operation);
        if (ok && !library_) acknowledged_writes_.on_acknowledged(operation);
    }
    void on_ask(uint32_t client, ServerId to, const ClientRequest& request) override {
        report(client_rules_.on_request(client, to, request, world_->now()), ClientId(client + 1));
    }
    void on_answer(uint32_t client, const ClientReply& reply) override {
        client_rules_.on_reply(client, reply, world_->now());
    }

 private:
    bool sees_inside() const { return !restored_ && !library_; }
    void report(const std::optional<std::string>& complaint, ClientId client) {
        if (complaint) findings_.report("service", *complaint, {}, subject_of(client));
    }

    RaftOracles oracles_;
    RequiredActions required_;
    std::optional<Replies> replies_;
    std::vector<Operation> counted_;  // see what_counts
    // Of each answered operation: `completed`, and the number of the event. In this order.
    std::vector<std::pair<uint64_t, uint64_t>> answers_;
    AcknowledgedWrites acknowledged_writes_;
    std::optional<LibraryOracles> library_;
    std::optional<LibraryState> library_state_;
    Findings& findings_;
    Availability& availability_;
    ServiceJudge& service_;
    ClientRules& client_rules_;
    const bool is_store_;  // what it applies is not known
    const World* world_ = nullptr;
    const History* history_ = nullptr;
    std::map<ClientId, uint64_t> invoked_in_;  // the event of each client's last operation
    bool rests_ = false;                       // at the end
    // Set when a disk was restored from a copy. From then on only the clients' history and lost
    // votes are checked, because the other oracles remember acknowledgements that the servers have
    // lost.
    struct Restored {
        Instant saved;  // time of the first copy
        Instant at;
    };
    std::optional<Restored> restored_;
    std::optional<RestoredDiskOracle> restored_disks_;
};

}  // namespace wavetank
