// The obstacles are those of Raft::begin_change and Raft::begin_transfer.
#include "sim/fault/request_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "core/env/administration.h"

namespace wavetank {
namespace {

const char* request_words(RequestKind kind) {
    return kind == RequestKind::Transfer ? "leadership transfer" : "membership change";
}

// Only Wavetank's own core shows that.
bool works_on(const Node& node, RequestKind kind) {
    if (!node.capabilities().shows_core || !node.running()) return false;
    const Raft& raft = node.replica().raft();
    return kind == RequestKind::Transfer ? raft.transferring()
                                         : raft.requested_members().has_value();
}

Reason plain_reason(const std::string& words) {
    return {words, words};
}

Reason reason_of(const ClientReply& answer, const Reason& obstacle) {
    if (answer.status == ReplyStatus::Busy) return obstacle;
    if (answer.status == ReplyStatus::NotLeader)
        return plain_reason("the server was no longer the leader");
    if (answer.status == ReplyStatus::Unknown)
        return plain_reason("its leader was deposed before it was done");
    return plain_reason(answer.body.empty() ? "the leader refused it" : answer.body);
}

std::string words_with_target(RequestKind kind, std::string_view body) {
    if (kind == RequestKind::Transfer) {
        const ServerId target = decode_transfer_request(body).value_or(TransferRequest()).target;
        return fmt::format("the transfer to server {}", target.value());
    }
    const MembersRequest asked = decode_members_request(body).value_or(MembersRequest());
    return "the change to the voters " + Configuration(asked.members).to_string();
}

}  // namespace

uint64_t RequestLog::ask(uint32_t leader, RequestKind kind, std::string_view body,
                         const std::string& step) {
    Request request{.kind = kind,
                    .step = step,
                    .obstacle = {},
                    .transfers_before = world_.counts().transfers_done,
                    .receiver = world_.node(leader).id(),
                    .words = words_with_target(kind, body)};
    if (kind == RequestKind::ChangeMembers && !step.empty()) {
        if (const auto asked = decode_members_request(body)) request.wanted.emplace(asked->members);
        request.changes_nothing = request.wanted == world_.node(leader).facts().members;
    }
    send(request, leader, body);
    return requests_.emplace_back(std::move(request)).number;
}

void RequestLog::send(Request& request, uint32_t leader, std::string_view body) {
    const Node& node = world_.node(leader);
    request.obstacle = obstacle_at(leader, request.kind);
    request.term = node.facts().term;
    request.members = node.facts().members;
    request.prompt_until = world_.now() + node.options().election_timeout_min / 2;
    const bool was_busy = works_on(node, request.kind);
    request.number = world_.ask(leader, request.kind, body);
    request.is_taken = !was_busy && works_on(node, request.kind);
}

void RequestLog::add_unsent_change(const std::string& step, const std::string& why) {
    requests_.push_back({RequestKind::ChangeMembers, step, 0, plain_reason(why)});
}

void RequestLog::repeat_last_transfer(uint32_t leader, std::string_view body) {
    const auto last = std::find_if(requests_.rbegin(), requests_.rend(), [](const Request& each) {
        return each.kind == RequestKind::Transfer;
    });
    CHECK(last != requests_.rend());
    send(*last, leader, body);
}

bool RequestLog::is_done(std::size_t position) const {
    const Request& request = requests_.at(position);
    if (request.number == 0 || request.changes_nothing) return false;
    const ClientReply* answer = world_.admin_requests().answer_to(request.number);
    const ReplyStatus status = answer == nullptr ? ReplyStatus::Unknown : answer->status;
    if (status != ReplyStatus::Ok && status != ReplyStatus::Unknown) return false;
    if (request.kind == RequestKind::Transfer)
        return world_.counts().transfers_done > request.transfers_before;
    // A library answers for the first server of a change alone.
    return (status == ReplyStatus::Ok && world_.node(0).capabilities().member_roles) ||
           request.wanted == world_.committed_configuration().configuration;
}

bool RequestLog::has_begun(std::size_t position) const {
    const Request& request = requests_.at(position);
    if (request.is_taken || is_done(position)) return true;
    if (request.number == 0 || world_.node(0).capabilities().shows_core) return false;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        if (world_.node(i).running() && shows_beginning(request, world_.node(i))) return true;
    }
    return false;
}

bool RequestLog::shows_beginning(const Request& request, const Node& node) const {
    const ServerFacts facts = node.facts();
    if (request.kind == RequestKind::Transfer) {
        return world_.now() < request.prompt_until && facts.role == Role::Candidate &&
               facts.term > request.term && !refusal_of(request);
    }
    if (!request.wanted || node.id() != request.receiver) return false;
    const auto differ = [](const Configuration& a, const Configuration& b, ServerId id) {
        return a.contains(id) != b.contains(id) || a.is_voter(id) != b.is_voter(id);
    };
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        const ServerId id = world_.node(i).id();
        if (differ(request.members, *request.wanted, id) &&
            differ(request.members, facts.members, id))
            return !refusal_of(request);
    }
    return false;
}

bool RequestLog::has_begun_any(RequestKind kind) const {
    return std::ranges::any_of(
        requests_, [kind](const Request& each) { return each.kind == kind && each.is_taken; });
}

std::optional<Reason> RequestLog::refusal_of(const Request& request) const {
    if (request.changes_nothing) return plain_reason("these were the members already");
    if (request.number == 0) return request.obstacle;
    const ClientReply* answer = world_.admin_requests().answer_to(request.number);
    if (answer == nullptr || answer->status == ReplyStatus::Ok) return std::nullopt;
    return reason_of(*answer, request.obstacle);
}

std::optional<RequestLog::Repeated> RequestLog::repeated_since(std::size_t position) const {
    std::map<std::tuple<ServerId, bool, std::string>, uint64_t> answers;
    for (std::size_t i = size(); i > position; --i) {
        const Request& request = requests_[i - 1];
        if (request.number == 0 || request.words != requests_.back().words) break;
        const ClientReply* answer = world_.admin_requests().answer_to(request.number);
        const ReplyStatus status = answer == nullptr ? ReplyStatus::Unknown : answer->status;
        const bool is_refused = status != ReplyStatus::Ok && status != ReplyStatus::Unknown;
        ++answers[{request.receiver, is_refused,
                   answer == nullptr           ? "did not answer"
                   : status == ReplyStatus::Ok ? "answered that it is done"
                   : is_refused ? "refused it (" + reason_of(*answer, request.obstacle).words + ")"
                                : "answered that its outcome is unknown"}];
    }
    const auto most = std::ranges::max_element(answers, {}, &decltype(answers)::value_type::second);
    if (most == answers.end() || most->second < 2) return std::nullopt;
    const auto& [receiver, is_refused, answer] = most->first;
    return Repeated{fmt::format("server {} was asked {} times for {}, and {}", receiver.value(),
                                most->second, requests_.back().words, answer),
                    is_refused};
}

// "the change of line 7": the last request of this kind that has no answer yet.
std::string RequestLog::unfinished(RequestKind kind) const {
    const char* noun = kind == RequestKind::Transfer ? "transfer" : "change";
    const auto open = std::find_if(requests_.rbegin(), requests_.rend(), [&](const Request& each) {
        return each.kind == kind && each.number != 0 &&
               world_.admin_requests().answer_to(each.number) == nullptr;
    });
    if (open == requests_.rend() || open->step.empty()) return fmt::format("an earlier {}", noun);
    return fmt::format("the {} of {}", noun, open->step);
}

Reason RequestLog::obstacle_at(uint32_t leader, RequestKind kind) const {
    const Node& node = world_.node(leader);
    if (node.paused()) return plain_reason("the leader was paused");
    if (!node.capabilities().shows_core) return plain_reason("the leader was busy");
    const Raft& raft = node.replica().raft();
    if (raft.transferring()) {
        return {unfinished(RequestKind::Transfer) + " was not finished; wait for transfers_done",
                "unfinished transfer"};
    }
    const bool is_change = kind == RequestKind::ChangeMembers;
    if (is_change && raft.requested_members()) {
        return {unfinished(kind) + " was not finished; wait for changes_done", "unfinished change"};
    }
    if (node.is_new_leader()) {
        return plain_reason("the leader had not committed an entry of its own term yet");
    }
    const bool pending =
        raft.configuration().joint() || raft.configuration_index() > raft.commit_index();
    return plain_reason(is_change && pending ? "the last configuration was not committed yet"
                                             : "the leader was busy");
}

std::optional<Reason> RequestLog::why_not(const Request& request, bool depends) const {
    const char* what = request_words(request.kind);
    const std::string which = request.step.empty()
                                  ? fmt::format("the last {}", what)
                                  : fmt::format("the {} of {}", what, request.step);
    const ClientReply* answer =
        request.number == 0 ? nullptr : world_.admin_requests().answer_to(request.number);
    if (request.number != 0 && answer == nullptr) {
        if (!depends) return std::nullopt;
        return Reason{which + " has no answer yet", fmt::format("open {}", what)};
    }
    if (answer != nullptr && answer->status == ReplyStatus::Ok) return std::nullopt;
    const Reason why = answer == nullptr ? request.obstacle : reason_of(*answer, request.obstacle);
    // The next leader may finish what a deposed one has begun.
    const bool is_open = answer != nullptr && answer->status == ReplyStatus::Unknown;
    const char* outcome = is_open ? "may not have been made" : "was not made";
    return Reason{fmt::format("{} {}: {}", which, outcome, why.words),
                  fmt::format("{}: {}", what, why.kind)};
}

std::optional<Reason> RequestLog::why_not(RequestKind kind, bool depends) const {
    const bool of_steps = !depends || std::ranges::any_of(requests_, [&](const Request& each) {
        return each.kind == kind && !each.step.empty();
    });
    for (auto request = requests_.rbegin(); request != requests_.rend(); ++request) {
        if (request->kind != kind || (of_steps && request->step.empty())) continue;
        std::optional<Reason> reason = why_not(*request, depends);
        if (reason || !depends) return reason;
    }
    return std::nullopt;
}

}  // namespace wavetank
