// Compares each request with the one before it.
#include "sim/check/clients/client_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/env/request_id.h"

namespace wavetank {

ClientRules::ClientRules(const Setup& setup)
    : request_timeout_(setup.request_timeout),
      operation_timeout_(setup.operation_timeout),
      pause_max_(setup.pause_max),
      servers_(setup.servers),
      clients_(setup.clients),
      open_(clients_.size()),
      last_for_old_cluster_(clients_.size()),
      tried_(clients_.size()) {}

std::optional<std::string> ClientRules::on_request(uint64_t client, ServerId to,
                                                   const ClientRequest& request, Instant now) {
    if (client >= clients_.size()) return std::nullopt;
    const Asked before =
        std::exchange(clients_[client], Asked{.request = request.request, .server = to, .at = now});
    if (std::ranges::count(tried_[client], to) < 2) tried_[client].push_back(to);
    if (before.request != request.request) return judge_first(client, request);
    if (before.answer && before.answered_at == now) clients_[client].at_once = before.at_once + 1;
    return judge_repetition(client, before);
}

std::optional<std::string> ClientRules::false_claim(uint64_t client,
                                                    const ClientRequest& request) const {
    if (client >= clients_.size() || request.unacknowledged == 0) return std::nullopt;
    if (request.request <= last_for_old_cluster_[client]) return std::nullopt;
    uint64_t oldest = request.kind == RequestKind::Command ? request.sequence : UINT64_MAX;
    for (const Open& open : open_) {
        if (open.session == request.session) oldest = std::min(oldest, open.sequence);
    }
    if (request.unacknowledged <= oldest) return std::nullopt;
    return fmt::format(
        "client {} asks to keep the replies from command {} of session {} on, but it still waits "
        "for those from command {} on",
        client + 1, request.unacknowledged, request.session.value(), oldest);
}

void ClientRules::forget_sessions() {
    std::ranges::fill(open_, Open());
    std::ranges::transform(clients_, last_for_old_cluster_.begin(), &Asked::request);
}

std::optional<std::string> ClientRules::judge_first(uint64_t client, const ClientRequest& request) {
    const bool in_session = request.kind == RequestKind::Command ||
                            request.kind == RequestKind::KeepAlive ||
                            request.kind == RequestKind::CloseSession;
    if (!in_session) return std::nullopt;
    if (!request.session) {
        return fmt::format("client {} names no session in request {}", client + 1, request.request);
    }
    if (request.kind != RequestKind::Command || has_request_id(request.session)) {
        return std::nullopt;
    }
    open_[client] = {request.session, request.sequence};
    uint64_t oldest = request.sequence;
    for (const Open& open : open_) {  // of all concurrent operations in this session
        if (open.session == request.session) oldest = std::min(oldest, open.sequence);
    }
    if (request.unacknowledged == oldest) return std::nullopt;
    return fmt::format(
        "client {} asks to keep the replies from command {} of session {} on, but it still waits "
        "for those from command {} on",
        client + 1, request.unacknowledged, request.session.value(), oldest);
}

std::optional<std::string> ClientRules::judge_repetition(uint64_t client,
                                                         const Asked& before) const {
    const Asked& now = clients_[client];
    if (before.decided) {
        return fmt::format("client {} repeats request {}, which already has its final answer",
                           client + 1, now.request);
    }
    const Duration pause = now.at - before.at;
    if (pause > request_timeout_ + pause_max_) {
        return fmt::format(
            "client {} repeats request {} after {}; it must do so after {} at the latest",
            client + 1, now.request, to_string(pause), to_string(request_timeout_ + pause_max_));
    }
    if (now.at_once > 1) {
        return fmt::format("client {} repeats request {} {} times without a pause", client + 1,
                           now.request, now.at_once);
    }
    const bool sent_on = before.hint && before.hint != before.server;
    if (sent_on && now.server != before.hint &&
        std::ranges::count(tried_[client], before.hint) < 2) {
        return fmt::format("client {} was referred to server {}, but asks server {}", client + 1,
                           before.hint.value(), now.server.value());
    }
    const bool elsewhere = before.hint != before.server || before.answer == ReplyStatus::NotLeader;
    if (!elsewhere || servers_ == 1 || now.server != before.server) return std::nullopt;
    return fmt::format("client {} asks server {} again, which {}", client + 1, now.server.value(),
                       before.answer ? "does not lead" : "has not answered");
}

void ClientRules::on_reply(uint64_t client, const ClientReply& reply, Instant now) {
    if (client >= clients_.size() || clients_[client].request != reply.request) return;
    Asked& asked = clients_[client];
    const bool again = reply.status == ReplyStatus::NotLeader ||
                       reply.status == ReplyStatus::Busy || reply.status == ReplyStatus::Unknown;
    asked.decided = asked.decided || !again;
    if (asked.answer) return;
    asked.answer = reply.status;
    asked.answered_at = now;
    asked.hint = reply.leader;
}

std::optional<std::string> ClientRules::on_complete(uint64_t client, bool ok, Instant invoked,
                                                    Instant now) {
    if (client >= clients_.size()) return std::nullopt;
    open_[client] = Open();
    if (ok) tried_[client].clear();
    if (ok || clients_[client].decided) return std::nullopt;
    const Duration silence = now - clients_[client].at;
    const Duration patience = now - invoked;
    if (patience >= operation_timeout_ && silence <= request_timeout_ + pause_max_) {
        return std::nullopt;
    }
    return fmt::format("client {} gives up after {}, {} after its last request; it must try for {}",
                       client + 1, to_string(patience), to_string(silence),
                       to_string(operation_timeout_));
}

}  // namespace wavetank
