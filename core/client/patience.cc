#include "core/client/patience.h"

#include <algorithm>
#include <utility>

#include "core/base/sometimes.h"

namespace wavetank {
namespace {

// A server has several chances to answer before a lane leaves it.
constexpr int64_t kQuestionsPerPatience = 4;

}  // namespace

PatientProcess::Server& PatientProcess::find(ServerId id) {
    auto found = servers_.find(id);
    if (found == servers_.end())
        found = servers_.emplace(id, Server{Window(burst_bytes_), Window(burst_bytes_)}).first;
    last_id_ = id;
    last_ = &found->second;
    return *last_;
}

void PatientProcess::on_reply(ServerId from, const ClientReply& reply, Instant now) {
    Server& known = server(from);
    known.heard_at = now;
    // This refusal never names a leader.
    if (reply.status != ReplyStatus::Forbidden) known.leads = reply.leader == from;
}

void PatientProcess::resume_due(Instant now) {
    if (waiting_ == 0) return;
    for (const auto& [id, known] : servers_) {
        for (const Window* window : {&known.commands, &known.queries}) {
            while (PatientLane* lane = window->next(now)) lane->host_.resume();
        }
    }
}

bool PatientLane::await_turn(const ClientRequest& request, const Wait& wait) {
    leave_window();
    kind_ = request.kind;
    const bool is_repeated = std::exchange(request_, request.request) == request.request;
    has_other_copy_ = is_repeated && (has_other_copy_ || is_awaited_);
    is_awaited_ = false;
    // A watch may stay unanswered for long, so it must not take the room of other queries.
    const bool is_query = request.kind == RequestKind::Query && request.known_answer == 0;
    if (!is_query && request.kind != RequestKind::Command) return true;
    PatientProcess::Server& server = process_.server(wait.server);
    PatientProcess::Window& window = is_query ? server.queries : server.commands;
    window.expect_answers_within(wait.patience);
    if (!window.is_open(host_.now())) {
        SOMETIMES("a request waits in its client for its turn");
        const auto place = window.enter(*this, wait.give_up);
        ++process_.waiting_;
        const bool has_stayed = stay(wait, &window, true);
        --process_.waiting_;
        window.leave(place);
        if (!has_stayed) {
            host_.refuse(ReplyStatus::NotLeader, ServerId());
        } else if (!host_.has_reply() && host_.now() >= wait.give_up) {
            // If it still leads, the lane's next request must not go to another server.
            server.leads ? host_.refuse(ReplyStatus::Busy, wait.server)
                         : host_.refuse(ReplyStatus::NotLeader, ServerId());
        }
        if (host_.has_reply()) return false;
    }
    window_ = &window;
    is_awaited_ = true;
    server_ = wait.server;
    bytes_ = request.body.size();
    sent_at_ = host_.now();
    window.take(bytes_);
    return true;
}

Instant PatientLane::await_reply(const Wait& wait) {
    // It is answered at once, and a server's certificate allows no other question.
    if (kind_ == RequestKind::Status) return std::min(wait.give_up, host_.now() + wait.patience);
    if (!host_.has_reply()) stay(wait, window_, false);
    return host_.now();
}

// Waits for a reply, for the end of the operation, or for the lane's turn in `window`. False if the
// server is silent for too long before that.
bool PatientLane::stay(const Wait& wait, const PatientProcess::Window* window, bool for_turn) {
    PatientProcess::Server& server = process_.server(wait.server);
    const Instant began = host_.now();
    const Duration interval = std::max(wait.patience / kQuestionsPerPatience, nanoseconds(1));
    for (Instant now = began; !host_.has_reply(); now = host_.now()) {
        if (for_turn && window->next(now) == this) break;
        Instant last_sign = server.leads ? std::max(began, server.heard_at) : began;
        if (window != nullptr) last_sign = std::max(last_sign, window->last_success());
        if (now >= last_sign + wait.patience) return false;
        if (now >= wait.give_up) break;
        if (now >= std::max(began, server.asked_at) + interval) {
            host_.ask_status(wait.server, server.heard_at < server.asked_at);
            server.asked_at = now;
        }
        host_.wait_for_reply(std::min({wait.give_up, last_sign + wait.patience, now + interval}));
    }
    return true;
}

void PatientLane::on_reply(const ClientReply& reply) {
    if (window_ == nullptr) return;
    is_awaited_ = reply.status == ReplyStatus::Unknown;
    if (reply.status == ReplyStatus::Ok && !has_other_copy_)
        window_->on_success(bytes_, host_.now(), host_.now() - sent_at_, reply.body.size());
    // The request keeps its room while it pauses for a busy leader. Otherwise the next would
    // follow.
    if (reply.status != ReplyStatus::Busy || reply.leader != server_) leave_window();
}

void PatientLane::leave_window() {
    if (window_ != nullptr) std::exchange(window_, nullptr)->give_back(bytes_);
}

}  // namespace wavetank
