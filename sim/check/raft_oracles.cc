// The oracles of safety see everything first, because they keep the shadow.
#include "sim/check/raft_oracles.h"

#include <algorithm>
#include <utility>

#include "sim/record/check_reasons.h"

namespace wavetank {

RaftOracles::RaftOracles(Cluster cluster, Findings& findings, const Conformance& conformance)
    : safety_(std::move(cluster), findings), acknowledged_(safety_.executed(), findings) {
    if (conformance.limits) limits_.emplace(safety_, findings);
    if (conformance.required_actions) required_.emplace(safety_, findings);
    if (conformance.replies) scope_.emplace(safety_.shadow(), findings);
    if (required_ || !conformance.replies) return;
    requests_.emplace(safety_.shadow(), findings, safety_.executed());
    status_.emplace(safety_.shadow(), findings, nullptr);
}

void RaftOracles::on_write(ServerId server, const Write& write) {
    saw_write_ = true;
    safety_.on_write(server, write);
    if (limits_) limits_->on_write(server, write);
}

void RaftOracles::on_step(const Observation& now) {
    saw_step_ = true;
    ServerShadow& server = safety_.shadow().server(now.server);
    limits_ ? limits_->on_step(server, now) : safety_.on_step(now);
    if (scope_) scope_->on_step(server, now);
    if (required_) required_->on_step(server, now);
    if (requests_) now.dies ? requests_->on_dying(now.server) : requests_->on_step(server, now);
}

void RaftOracles::on_send(ServerId from, const Send& send) {
    safety_.on_send(from, send);
    // Conformance checks only the messages of leaders here.
    const ServerShadow& server = safety_.shadow().server(from);
    if (server.abandoned || server.memory.role != Role::Leader) return;
    const ServerShadow* to = safety_.shadow().find_server(send.to);
    if (to == nullptr) return;
    if (limits_) limits_->on_send(server, *to, send);
    if (required_) required_->on_send(server, *to, send);
}

void RaftOracles::on_match(ServerId leader, ServerId peer, LogIndex match) {
    safety_.on_match(leader, peer, match);
    const ServerShadow& server = safety_.shadow().server(leader);
    const ServerShadow* known = safety_.shadow().find_server(peer);
    if (server.abandoned || known == nullptr) return;
    if (limits_) limits_->on_match(server, *known, match);
    if (required_) required_->on_match(server, *known, match);
}

void RaftOracles::on_apply(ServerId server, const AppliedEntry& application) {
    safety_.on_apply(server, application);
}

void RaftOracles::on_durable(ServerId server, WriteId upto) {
    safety_.on_durable(server, upto);
}

void RaftOracles::on_request(ServerId server, const ClientRequest& request) {
    if (scope_) scope_->on_request(server, request);
    if (required_) required_->on_request(server, request);
    if (requests_) requests_->on_request(server, request);
    if (status_) status_->on_request(server, request);
}

void RaftOracles::on_reply(ServerId server, const ClientReply& reply) {
    saw_reply_ |= reply.client != ClientId();
    if (required_) required_->on_reply(server, reply);
    if (requests_) requests_->on_reply(server, reply);
    if (status_) status_->on_reply(server, reply);
}

void RaftOracles::finish(const FinalState& state) {
    safety_.finish();
    if (state.rests && required_) required_->finish();
    for (const FinalState::Server& server : state.servers) {
        safety_.compare_log(server.id, *server.log);
        acknowledged_.check_log(server.id, *server.log, server.applied);
    }
}

void RaftOracles::list_checks(Checks& checks) const {
    checks.made_if(saw_step_, kChecksOfLogs, "no server ran");
    checks.made_if(saw_write_, kChecksOfDisks, "no server wrote anything");
    checks.made_if(saw_reply_, kChecksOfSessions, "no server answered a client");
    if (limits_ && required_) {
        checks.made_if(saw_step_, kChecksOfConformance, "no server ran");
    } else {
        checks.skipped(kChecksOfConformance, kConformanceIsOff);
    }
    if (std::ranges::any_of(shadow_.servers(), &ServerShadow::abandoned))
        checks.lost("a server after a finding about it", "its log could not be followed any more");
}

void RaftOracles::add_figures(RunRecord& record) const {
    record.lease_margin = safety_.lease_figures().margin;
    record.lease_drift_ppm = safety_.lease_figures().drift_ppm;
}

}  // namespace wavetank
