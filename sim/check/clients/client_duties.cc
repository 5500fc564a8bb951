// Follows each session by the requests that name it. A missing request shows at the lane's next
// one.
#include "sim/check/clients/client_duties.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "core/env/request_id.h"

namespace wavetank {

std::optional<std::string> ClientDuties::on_request(uint32_t lane, const ClientRequest& request,
                                                    Instant now) {
    if (lane >= lanes_.size() || request.kind == RequestKind::CloseSession) return std::nullopt;
    Lane& own = lanes_[lane];
    Session& session = sessions_[lane / setup_.lanes];
    const bool repeats = own.request == request.request;
    const std::string wrong =
        repeats ? judge_repetition(own, now) : judge_first(own, session, request, now);
    if (!repeats) {
        own = {.request = request.request,
               .session = has_request_id(request.session) ? SessionId() : request.session,
               .busy_until = now + setup_.operation_timeout,
               .opens = request.kind == RequestKind::OpenSession};
        if (request.kind == RequestKind::KeepAlive) session.used = now;
    }
    own.sent = now;
    own.answered = false;
    if (wrong.empty()) return std::nullopt;
    return fmt::format("client {} {}", lane + 1, wrong);
}

std::string ClientDuties::judge_repetition(const Lane& lane, Instant now) const {
    if (now > lane.busy_until) {
        return fmt::format("repeats request {} after its operation_timeout of {}", lane.request,
                           rounded(setup_.operation_timeout));
    }
    if (lane.answered || now - lane.sent >= setup_.request_timeout) return "";
    return fmt::format("repeats request {} after {}, but its request_timeout is {}", lane.request,
                       rounded(now - lane.sent), rounded(setup_.request_timeout));
}

std::string ClientDuties::judge_first(const Lane& lane, const Session& session,
                                      const ClientRequest& request, Instant now) const {
    if (request.session && request.session == session.expired) {
        return fmt::format("uses session {}, although it was told that it has expired",
                           session.expired.value());
    }
    if (!session.open) return "";
    if (request.kind == RequestKind::OpenSession) {
        return fmt::format("opens a session, although its session {} is open",
                           session.open.value());
    }
    if (setup_.keep_alive == Duration()) return "";
    const Instant due = session.used + setup_.keep_alive;
    // A lane that rests does not notice that another one opens a session.
    const bool is_late = (session.known_since < lane.sent || lane.session == session.open) &&
                         now > std::max(due, lane.busy_until);
    const bool is_early = request.kind == RequestKind::KeepAlive && now < due;
    if (!is_late && !is_early) return "";
    return fmt::format("has left session {} unused for {}{}; its keep_alive is {}",
                       session.open.value(), rounded(now - session.used),
                       is_early ? ", and already keeps it alive" : "", rounded(setup_.keep_alive));
}

void ClientDuties::on_reply(uint32_t lane, const ClientReply& reply, Instant now) {
    if (lane >= lanes_.size() || lanes_[lane].request != reply.request) return;
    Lane& own = lanes_[lane];
    Session& session = sessions_[lane / setup_.lanes];
    own.answered = true;
    const bool has_expired = reply.status == ReplyStatus::SessionExpired;
    if (!has_expired && reply.status != ReplyStatus::Ok && reply.status != ReplyStatus::Refused)
        return;
    own.busy_until = now;
    if (own.opens && !session.open) {
        session = {.open = reply.session, .known_since = now, .used = now};
    }
    if (!own.session || own.session != session.open) return;
    session.used = now;
    if (has_expired) session = {.expired = own.session};
}

}  // namespace wavetank
