#include "sim/run/judge.h"

#include <algorithm>

#include "core/env/request_id.h"
#include "core/server/session_command.h"
#include "core/server/sessions.h"
#include "sim/check/library/library_group.h"
#include "sim/check/linearizability/check.h"
#include "sim/check/liveness/client_limits.h"
#include "sim/check/raft_oracles.h"
#include "sim/check/safety/restored_disks.h"
#include "sim/observe/differences.h"
#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"
#include "sim/setup/start.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// With more concurrent operations, the search for an order often does not decide. Then it is
// cheaper to keep the log than to get it from a second run.
constexpr uint32_t kLanesForSearchMax = 64;

// All searches after known failures together get this many budgets of one search.
constexpr uint64_t kSearchesAfterKnownMax = 10;

// Changes the history so that the wrong result at this place explains itself and what follows from
// it. A read may have set what it saw. If a compare-and-set has ignored the value, any may have.
void accept_result(std::size_t place, std::vector<KvOperation>* operations) {
    KvOperation& wrong = (*operations)[place];
    if (wrong.command.function == KvFunction::CompareAndSet && wrong.result.ok) {
        for (KvOperation& each : *operations) {
            const bool may_store = each.outcome != OperationOutcome::Ok || each.result.ok;
            if (each.command.function == KvFunction::CompareAndSet && may_store)
                each.command.function = KvFunction::Put;
        }
        return;
    }
    if (wrong.command.function == KvFunction::Get) {
        wrong.command.function = wrong.result.ok ? KvFunction::Put : KvFunction::Delete;
        wrong.command.value = wrong.result.value;
    }
    wrong.outcome = OperationOutcome::Info;
    wrong.completed = UINT64_MAX;
}

std::unique_ptr<RaftOracles> oracles_for(Cluster cluster, const Setup& setup, Findings& findings) {
    // The oracles of limits and of replies also have rules of safety.
    const Conformance conformance{
        .limits = true, .required_actions = setup.conformance, .replies = true};
    return std::make_unique<RaftOracles>(std::move(cluster), findings, conformance);
}

// Real servers show no steps. Their oracles see the replay of their recordings.
class NoOracles final : public OracleGroup {
 public:
    void list_checks(Checks&) const override {}
};

std::unique_ptr<OracleGroup> group_for(const Setup& setup, Findings& findings) {
    const Capabilities can = setup.system.can();
    if (!can.simulated) return std::make_unique<NoOracles>();
    if (can.shows_core) return oracles_for(cluster_of(setup), setup, findings);
    return std::make_unique<LibraryGroup>(
        findings, LibraryGroup::Traits{.is_store = !can.uses_our_machine,
                                       .promises_changes = can.completes_admin_requests,
                                       .has_learners = can.learners});
}

// Which part of the server's snapshot cannot be loaded.
Fact refused_snapshot(const Node& node) {
    const SnapshotMeta meta = node.storage().recover().value().snapshot.value_or(SnapshotMeta());
    const Payload data =
        node.storage().read_snapshot(meta.index(), {0, meta.bytes}).value_or(Payload());
    Decoder decoder(data.bytes());
    return fact(node.id(),
                "reads the snapshot up to entry {} as it was saved ({} bytes), but load() of the "
                "{} refuses it",
                meta.index(), meta.bytes,
                SessionTable().load(decoder) ? "state machine" : "session table");
}

}  // namespace

Judge::Judge(const Setup& setup, Findings& findings, Availability& availability)
    : setup_(setup),
      findings_(findings),
      availability_(availability),
      servers_(group_for(setup, findings)),
      service_(service_of(setup)),
      client_rules_(client_rules_of(setup)),
      client_duties_(client_duties_of(setup)) {
    if (!setup.conformance) findings.ignore_conformance();
    const bool may_watch = !setup.workload.watches.never() || !setup.workload.commands.empty();
    if (may_watch && can_.shows_core) watches_.emplace();
    if (setup.judged_by_log || (watches_ && !setup.workload.watches.never())) replies_.emplace();
    const uint32_t lanes = setup.workload.clients * setup.workload.lanes + setup.workload.readers;
    if (lanes > kLanesForSearchMax && can_.shows_core) replies_.emplace();
    if (can_.simulated && !can_.shows_core && can_.uses_our_machine) library_log_.emplace();
    const auto begins_cluster = [](const Step& step) {
        return step.action && (std::holds_alternative<RestoreBackup>(*step.action) ||
                               std::holds_alternative<Recover>(*step.action));
    };
    if (std::ranges::any_of(setup.timeline, begins_cluster)) lineage_.emplace();
}

// --- Servers ---

void Judge::on_disk_restored(Instant saved) {
    if (!restored_) restored_ = Restored{saved, {}, std::move(servers_)};
    restored_->saved = std::min(saved, restored_->saved);
    restored_->at = world_->now();
    servers_ = std::make_unique<RestoredDiskOracle>(findings_);
}

// The new cluster gets new oracles, which know only the sessions of the old one.
void Judge::on_new_cluster(const Successor& successor) {
    if (!can_.simulated) {
        return lineage_->on_new_real_cluster(successor, history_->operations(), world_->now());
    }
    client_duties_.forget_sessions();
    client_rules_.forget_sessions();
    lineage_->on_new_cluster(successor, world_->now());
    Cluster cluster = cluster_of(setup_);
    cluster.initial = successor.snapshot.configuration;
    cluster.past = {successor.snapshot.last, successor.machine_digest};
    std::unique_ptr<RaftOracles> oracles = oracles_for(std::move(cluster), setup_, findings_);
    oracles->on_event(findings_.event(), world_->now());
    if (replies_) replies_.emplace();
    lineage_->for_each([&](const AppliedEntry& application) {
        oracles->safety().inherit(application);
        if (replies_) replies_->on_apply(application);
    });
    servers_ = std::move(oracles);
}

void Judge::on_storage_defect(ServerId server, const StorageDefect& defect) {
    constexpr std::string_view kRules[] = {kRecovery, kBounds, kStorageGrowth, kEqualsPrefix};
    std::vector<Fact> facts;
    if (!defect.written.empty()) facts.push_back(fact(server, "has written: {}", defect.written));
    if (!defect.found.empty()) facts.push_back(fact(server, "finds: {}", defect.found));
    if (defect.kind == StorageDefect::Kind::Snapshot && world_ != nullptr)
        facts.push_back(refused_snapshot(world_->node(server.value() - 1)));
    findings_.report(kRules[static_cast<std::size_t>(defect.kind)],
                     phrase("the storage of server {} {}", server, defect.what), std::move(facts),
                     subject_of(server));
}

void Judge::on_malformed(ServerId server, const std::string& difference) {
    findings_.report(kMessageTruth,
                     "server {} sends a message that does not survive the wire format\n{}", server,
                     difference);
}

void Judge::on_crash(ServerId server) {
    if (watches_) watches_->on_crash(server);
    servers_->on_crash(server);
}

void Judge::on_apply(ServerId server, const AppliedEntry& application) {
    saw_applied_ = true;
    if (lineage_) lineage_->on_apply(application, world_->now());
    if (replies_) {
        const Replies::When when{findings_.event(), world_->now()};
        restored_ ? replies_->on_apply_again(application, when)
                  : replies_->on_apply(application, when);
    }
    if (library_log_)
        library_log_->on_library_apply(application, {findings_.event(), world_->now()});
    if (setup_.workload.repeats > 0 && application.executed) note_request_id(application);
    servers_->on_apply(server, application);
    if (!application.executed || !are_refusals_final()) return;
    if (const auto lie =
            no_effect_.on_executed(application.index, application.entry, world_->now()))
        findings_.report(kSessionRules, lie->words, {},
                         subject_of(lie->client, lie->command, lie->index));
}

void Judge::on_no_effect(const Operation& operation) {
    if (!are_refusals_final()) return;
    const CommandName name{operation.session, operation.sequence};
    if (const auto lie = no_effect_.on_claim(operation.client, name, operation.invoked_at))
        findings_.report(kSessionRules, lie->words, {},
                         subject_of(lie->client, lie->command, lie->index));
}

// An entry that a server has reported as lost may return if committed data is lost. Other Rafts do
// not promise that a refused command has no effect.
bool Judge::are_refusals_final() const {
    return can_.shows_core && !restored_ && !lineage_ && !setup_.beyond_limit;
}

void Judge::note_request_id(const AppliedEntry& application) {
    const auto command = decode_session_command(application.entry.payload.bytes());
    if (!command || !has_request_id(command->session)) return;
    const auto first =
        first_executed_.try_emplace({command->session, command->sequence}, application.index).first;
    executed_again_ |= first->second != application.index;
}

void Judge::on_request(ServerId server, const ClientRequest& request) {
    if (watches_) watches_->on_request(server, request);
    servers_->on_request(server, request);
}

void Judge::on_step(const Observation& now) {
    if (watches_) follow_watches(now);
    servers_->on_step(now);
}

void Judge::follow_watches(const Observation& now) {
    Watches& watches = watches_.value();
    const ServerId server = now.server;
    if (const auto* read = std::get_if<Read>(now.input)) watches.on_read(server, read->ticket);
    for (const ReadDone& read : now.output->reads) {
        if (read.ok) watches.on_confirmed(server, read.ticket, read.index);
    }
    const Output& output = *now.output;
    if (!output.reads.empty() || output.restore || output.apply_from <= output.apply_upto)
        changed_.push_back(server);
}

void Judge::judge_watches() {
    for (const ServerId server : changed_) {
        const Node& node = world_->node(server.value() - 1);
        if (node.running())
            watches_.value().judge(server, node.replica().machine(), node.facts().applied,
                                   findings_);
    }
    changed_.clear();
}

void Judge::on_reply(ServerId server, const ClientReply& reply) {
    if (watches_) watches_->on_reply(server, reply);
    servers_->on_reply(server, reply);
}

// --- Clients ---

void Judge::on_conditions(bool calm, int64_t drift_ppm) {
    if (!can_.simulated) return;
    judge_service();
    service_.on_conditions(calm, world_->now(), drift_ppm);
}

// Reports a client that has waited for too long, with its last request.
void Judge::judge_service() {
    if (restored_) return;
    const auto complaint = service_.complaint(world_->now());
    if (!complaint) return;
    if (world_->now() < slow_work_.explains_until(service_.limit()))
        return service_.excuse(world_->now(), kSlownessExplainsIt);
    if (!a_leader_is_possible(*world_)) return service_.excuse(world_->now(), kNoLeaderIsPossible);
    if (may_hide_transfer(setup_, *world_, *history_)) {
        findings_.unknown(kServiceRule,
                          complaint->words + "; but a large snapshot may be arriving");
        return service_.excuse(world_->now(), kSlownessExplainsIt);
    }
    const std::vector<Operation>& all = history_->operations();
    const auto last = std::find_if(all.rbegin(), all.rend(), [&](const Operation& operation) {
        return operation.client == complaint->client;
    });
    const Fact fact{phrase("client {}", complaint->client),
                    phrase("asks for: {}", words_of_command(last->command.body)),
                    invoked_in_[complaint->client.value()]};
    findings_.report(kServiceRule, complaint->words, {fact}, subject_of(complaint->client));
}

void Judge::on_invoke(const Operation& operation) {
    availability_.on_invoke(world_->now());
    if (operation.client.value() >= invoked_in_.size())
        invoked_in_.resize(operation.client.value() + 1);
    invoked_in_[operation.client.value()] = findings_.event();
    service_.on_invoke(operation.client.value() - 1, world_->now());
}

void Judge::on_complete(const Operation& operation) {
    const bool ok = operation.outcome == OperationOutcome::Ok;
    if (ok) answers_.emplace_back(operation.completed, findings_.event());
    availability_.on_complete(ok, world_->now());
    const uint64_t client = operation.client.value() - 1;
    report(client_rules_.on_complete(client, ok, operation.invoked_at, world_->now()),
           operation.client);
    if (restored_) return;
    judge_service();
    service_.on_complete(client, ok, world_->now());
    if (ok) servers_->on_acknowledged(operation);
}

void Judge::on_ask(uint32_t client, ServerId to, const ClientRequest& request) {
    if (const auto claim = client_rules_.false_claim(client, request))
        findings_.report(kSessionRules, *claim, {}, subject_of(ClientId(client + 1)));
    if (!restored_)
        report(client_duties_.on_request(client, request, world_->now()), ClientId(client + 1));
    report(client_rules_.on_request(client, to, request, world_->now()), ClientId(client + 1));
    if (!Clients::is_patient(setup_.workload, client)) return;
    const PatienceRules::Lane lane{Clients::number_at(setup_.workload, client), client};
    report(patience_rules_.on_request(lane, to, request.request, world_->now()),
           ClientId(client + 1));
}

void Judge::on_answer(uint32_t client, const ClientReply& reply) {
    client_duties_.on_reply(client, reply, world_->now());
    client_rules_.on_reply(client, reply, world_->now());
    patience_rules_.on_reply(client, reply);
}

void Judge::report(const std::optional<std::string>& complaint, ClientId client) {
    if (complaint) findings_.report(kClientRules, *complaint, {}, subject_of(client));
}

// --- The end ---

void Judge::finish(const FinalState& state, Checks& checks) {
    servers_->finish(state);
    judge_watches();
    compare_states(state, checks);
}

void Judge::compare_states(const FinalState& state, Checks& checks) {
    std::map<LogIndex, uint64_t> digests;
    std::size_t compared = 0;
    // A server with an empty state comes last, so that it is the one that differs.
    for (const MachineUse use : {MachineUse::Used, MachineUse::Unused}) {
        for (const FinalState::Server& server : state.servers) {
            if (!server.caught_up || server.machine_use != use) continue;
            ++compared;
            const uint64_t first =
                digests.emplace(server.applied, server.machine_digest).first->second;
            if (first == server.machine_digest) continue;
            findings_.report(
                kEqualityRule,
                "server {} has applied the same entries as the others, but its state differs{}{}",
                server.id, field_difference("its digest", server.machine_digest, first),
                use == MachineUse::Unused ? "; it has called neither `apply` nor `load` since its "
                                            "start. A witness must show the role WT_WITNESS"
                                          : "");
        }
    }
    const auto is_witness = [](const auto& each) { return each.machine_use == MachineUse::None; };
    const bool has_witness = std::ranges::any_of(state.servers, is_witness);
    if (has_witness) checks.lost("a majority that needs a witness", "it may be unable to elect");
    if (!saw_applied_ && can_.simulated) {
        return checks.skipped(kCheckOfStates, CheckReason::NoStateToCompare);
    }
    // Only servers at the same index were compared. Entries for the time may have left each at
    // another one.
    checks.made_if(compared > digests.size(), kCheckOfStates,
                   compared != 1 ? "the servers have not caught up"
                   : has_witness ? "only one member has a state machine"
                                 : "there is only one member");
}

void Judge::list_checks(Checks& checks) const {
    servers_->list_checks(checks);
    const std::string why = !can_.simulated ? "the speed of real machines is not known"
                            : restored_     ? "a disk was restored from an older copy"
                                            : service_.unchecked_because();
    const bool is_lost = can_.simulated && (restored_ || service_.has_excused());
    if (is_lost) {
        checks.lost(kCheckOfWaits, why);
    } else if (why.empty()) {
        checks.made(kCheckOfWaits);
    } else {
        checks.skipped(kCheckOfWaits, why, missing_promise_of_service(can_));
    }
    if (why.empty() && !service_.checks_each_client()) {
        checks.skipped("that every single client is served",
                       "the servers' limits let clients displace each other");
    }
    const WorkloadSetup& workload = setup_.workload;
    if (!can_.simulated && !workload.watches.never())
        checks.skipped("whether watches are answered", "only a simulated run can show that");
    if (workload.keep_alive != client_duties_of(setup_).keep_alive) {
        checks.skipped("that idle clients keep their sessions alive",
                       "a step or an upgrade stops the clients");
    }
}

void Judge::add_figures(RunRecord& record) const {
    (restored_ ? restored_->earlier : servers_)->add_figures(record);
}

// The operations that the history check must respect. If disks were restored, the cluster may
// have lost operations that were answered between the first copy of a disk and the last
// restore. So their outcome counts as unknown. A new cluster may also lack some (lineage.h).
std::vector<Operation> Judge::what_counts(const std::vector<Operation>& operations) const {
    std::vector<Operation> counted = operations;
    for (Operation& operation : counted) {
        const bool answered = operation.outcome == OperationOutcome::Ok;
        // Invoked before the restore and not completed before the copy. A reply may have been
        // under way when the servers crashed.
        const bool forgotten = (restored_ && operation.completed_at >= restored_->saved &&
                                operation.invoked_at <= restored_->at) ||
                               (lineage_ && lineage_->may_be_lost(operation));
        if (!answered || !forgotten) continue;
        const bool read = operation.command.read_only();
        operation.outcome = read ? OperationOutcome::Fail : OperationOutcome::Info;
        if (!read) operation.completed = UINT64_MAX;
    }
    for (std::size_t place = 0; lineage_ && place < counted.size(); ++place) {
        if (lineage_->is_lost(place)) counted[place].outcome = OperationOutcome::Fail;
    }
    return counted;
}

// Reports an operation that no order explains, as a finding of the event in which it was
// answered. `missed`: a write that it should have seen, or null.
void Judge::report_history(const Operation& wrong, const std::string& evidence,
                           const Operation* missed) {
    const auto answer =
        std::lower_bound(answers_.begin(), answers_.end(), std::pair{wrong.completed, uint64_t{0}});
    if (answer != answers_.end() && answer->first == wrong.completed) {
        findings_.now(answer->second, wrong.completed_at);
    }
    const std::string contract = (restored_ ? restored_->earlier : servers_)->broken_contract();
    Subject subject;
    subject.add(wrong.client);
    if (missed != nullptr) subject.add(CommandName{missed->session, missed->sequence});
    findings_.report(kLinearizabilityRule, evidence + contract, {}, std::move(subject));
    findings_.now(world_->counts().events, world_->now());
}

// A known failure must hide no other, so the search goes on as if its result were right. Returns
// false if the budget does not reach the end.
bool Judge::report_all_illegal(std::vector<KvOperation> operations, LinearizabilityReport report) {
    const std::vector<Operation>& history = history_->operations();
    const char* remark = "";
    // Each search also reads the whole history.
    for (uint64_t work = 0; report.verdict == Linearizability::Illegal;) {
        const std::size_t wrong = report.operation.value();
        report_history(history[wrong], report.evidence + remark,
                       missed_write(history, wrong, report.counterexample.operations));
        if (findings_.unsafe() || findings_.expects(kLinearizabilityRule, "")) return true;
        work += report.expansions + operations.size();
        if (work > setup_.linearizability.expansions_max * kSearchesAfterKnownMax) return false;
        accept_result(wrong, &operations);
        remark =
            "After a known failure, its operation counts as a write of the value that it saw.\n";
        report = check_linearizability(operations, setup_.linearizability);
    }
    return report.verdict == Linearizability::Ok;
}

bool Judge::judge_history() {
    const std::vector<Operation>& history = history_->operations();
    const bool has_gaps = restored_ || (lineage_ && lineage_->has_gaps());
    const std::vector<Operation> after_restore =
        has_gaps ? what_counts(history) : std::vector<Operation>();
    const std::vector<Operation>& counted = has_gaps ? after_restore : history;
    const auto judge_by_log = [&](const Replies& log) {
        log.judge(setup_.machine(), counted, findings_);
        findings_.now(world_->counts().events, world_->now());
    };
    if (setup_.judged_by_log) {
        judge_by_log(*replies_);
        return true;
    }
    std::vector<KvOperation> operations = kv_operations(counted);
    LinearizabilityReport report = check_linearizability(operations, setup_.linearizability);
    // The search lets each operation take effect once at most.
    if (report.verdict == Linearizability::Illegal && !executed_again_)
        return report_all_illegal(std::move(operations), std::move(report));
    if (replies_) judge_by_log(*replies_);
    if (report.verdict == Linearizability::Ok) return true;
    if (library_log_) judge_by_log(*library_log_);
    return library_log_ || replies_;
}

}  // namespace wavetank
