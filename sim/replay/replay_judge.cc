#include "sim/replay/replay_judge.h"

namespace wavetank {

ReplayJudge::ReplayJudge(Cluster cluster, Findings& findings, RunRecord& record)
    : findings_(findings),
      record_(record),
      oracles_(std::move(cluster), findings, {.limits = false, .required_actions = false}) {}

void ReplayJudge::leave(ServerId server) {
    left_.insert(server);
    if (!without_causes_ && !left_all_) without_causes_.emplace(findings_);
}

void ReplayJudge::leave_all() {
    left_all_ = true;
    without_causes_.reset();
}

void ReplayJudge::compare_log(ServerId server, const Log& log) {
    if (follows(server)) oracles_.safety().compare_log(server, log);
}

void ReplayJudge::on_start(const Options& options, const Recovered& recovered) {
    leases_ |= options.lease_duration > Duration{};
    of(options.id).on_start(options, recovered);
}

void ReplayJudge::on_crash(ServerId server) {
    open_.erase(server);
    of(server).on_crash(server);
}

void ReplayJudge::on_step(const Observation& now) {
    of(now.server).on_step(now);
    if (without_causes_ && now.role == Role::Leader) {
        without_causes_->on_leads(now.server, now.current_term);
    }
}

void ReplayJudge::on_apply(ServerId server, const AppliedEntry& application) {
    of(server).on_apply(server, application);
    if (without_causes_) without_causes_->on_apply(server, application);
}

void ReplayJudge::on_request(ServerId server, const ClientRequest& request) {
    const bool writes = request.kind == RequestKind::Command;
    if (!writes && request.kind != RequestKind::Query) return;
    Operation& operation = open_[server][{request.client, request.request}];
    operation.client = request.client;
    operation.session = request.session;
    operation.sequence = request.sequence;
    operation.command = {writes ? Call::Kind::Command : Call::Kind::Query,
                         std::string(request.body.bytes())};
}

void ReplayJudge::on_reply(ServerId server, const ClientReply& reply) {
    of(server).on_reply(server, reply);
    const auto open = open_[server].extract({reply.client, reply.request});
    if (open.empty() || reply.status != ReplyStatus::Ok) return;
    ++record_.operations_ok;
    if (follows(server)) oracles_.on_acknowledged(open.mapped());
}

}  // namespace wavetank
