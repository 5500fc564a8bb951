#include "sim/hosting/library/library_requests.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/applications/key_value/kv.h"
#include "core/base/check.h"
#include "core/env/administration.h"
#include "sim/hosting/library/library_command.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/world/members.h"
#include "sim/world/node.h"
#include "sim/world/world.h"

namespace wavetank {

uint64_t LibraryRequests::note(const Asker& asker) {
    const uint64_t number = new_number();
    open_[number] = asker;
    return number;
}

LibraryRequests::Call LibraryRequests::take(const ClientRequest& request,
                                            const Configuration& members, Term term) {
    const bool is_question = request.kind == RequestKind::Query;
    const bool needs_session = !is_question && request.kind != RequestKind::OpenSession;
    if (request.kind >= RequestKind::Status) return order(request, members, term);
    if (start_.library->operation != nullptr) return operate(request);
    if (needs_session && !request.session) {
        node_.reply({.client = request.client,
                     .request = request.request,
                     .status = ReplyStatus::SessionExpired});
        return nullptr;
    }
    const uint64_t number = note({request.client, request.request, request.kind});
    if (is_question) observe({LibraryRequest::Stage::Asked, number});
    const Payload body = is_question ? request.body : command_of(request);
    const Instant time =
        std::max(node_.now().local + kLibraryClockStart, Instant{} + kLibraryClockMin);
    return [this, number, is_question,
            bytes = encode(LibraryCommand{number, time, is_question, body.bytes()})] {
        start_.library->request(start_.server, number, {bytes.data(), bytes.size()},
                                is_question ? 1 : 0);
    };
}

// Sessions exist only for the client.
LibraryRequests::Call LibraryRequests::operate(const ClientRequest& request) {
    if (request.kind != RequestKind::Query && request.kind != RequestKind::Command) {
        node_.reply({.client = request.client,
                     .request = request.request,
                     .session = SessionId(request.client.value())});
        return nullptr;
    }
    const uint64_t number = new_number();
    StoreRequests::Opened opened = shared_.of_store.open(request, number, world_.now());
    if (opened.answer) node_.reply(*std::move(opened.answer));
    if (!opened.pass) return nullptr;
    const std::optional<KvCommand> command = decode_kv_command(request.body.bytes());
    CHECK(command);
    return [this, number, command = *command] {
        const auto bytes_of = [](const std::string& text) {
            return wt_bytes{text.data(), text.size()};
        };
        int kind = WT_READ;
        if (command.function == KvFunction::Put) kind = WT_WRITE;
        if (command.function == KvFunction::CompareAndSet) kind = WT_CAS;
        const wt_operation operation{kind, bytes_of(command.key), bytes_of(command.value),
                                     bytes_of(command.expected)};
        start_.library->operation(start_.server, number, &operation);
    };
}

LibraryRequests::Call LibraryRequests::refuse(const ClientRequest& request, const char* why) {
    node_.reply({.client = request.client,
                 .request = request.request,
                 .status = ReplyStatus::Refused,
                 .body = why});
    return nullptr;
}

LibraryRequests::Call LibraryRequests::order(const ClientRequest& request,
                                             const Configuration& members, Term term) {
    if (start_.library->order == nullptr) return refuse(request, "the library takes no orders");
    const std::optional<Order> order = order_for(request, members);
    if (!order) return refuse(request, "the library cannot do this");
    const Term claimed_in = shared_.transfers.term_of(term);
    const uint64_t number =
        note({request.client, request.request, request.kind, {order->who, claimed_in}});
    if (request.kind == RequestKind::ChangeMembers) {
        const MemberHistory::Change change{order->what == WT_ADD, order->who,
                                           order->what == WT_ADD_LEARNER,
                                           members.is_voter(order->who)};
        world_.member_history().on_order(number, change, term, world_.now());
    }
    if (order->what == WT_TRANSFER && order->who.value() <= world_.servers()) {
        world_.pair_coverage().on_state(order->who.value() - 1,
                                        "a library is the target of a transfer", world_.now());
    }
    if (world_.tracing()) {
        constexpr const char* kNames[] = {"",          "WT_TRANSFER", "WT_ADD",
                                          "WT_REMOVE", "WT_SNAPSHOT", "WT_ADD_LEARNER"};
        world_.trace({TraceKind::Wake, node_.id(), {}},
                     fmt::format("gets the order {} for server {}", kNames[order->what],
                                 order->who.value()));
    }
    return [this, number, order] {
        start_.library->order(start_.server, number, order->what, order->who.value());
    };
}

// A library changes one server at a time. So only the first difference counts.
std::optional<LibraryRequests::Order> LibraryRequests::order_for(
    const ClientRequest& request, const Configuration& members) const {
    const std::vector<ServerId>& now = members.voters();
    if (request.kind == RequestKind::Transfer) {
        const auto wanted = decode_transfer_request(request.body.bytes());
        if (wanted && wanted->target) return Order{WT_TRANSFER, wanted->target};
        for (const ServerId id : now) {
            if (id.value() != start_.id) return Order{WT_TRANSFER, id};
        }
    }
    if (request.kind != RequestKind::ChangeMembers) return std::nullopt;
    const auto wanted = decode_members_request(request.body.bytes());
    if (!wanted) return std::nullopt;
    const Configuration next(wanted->members);
    for (const ServerId id : wanted->members.voters) {
        if (!members.is_voter(id)) return Order{WT_ADD, id};
    }
    for (const ServerId id : next.learners()) {
        const bool is_learner = members.contains(id) && !members.is_voter(id);
        if (has_learners_ && !is_learner) return Order{WT_ADD_LEARNER, id};
    }
    for (const ServerId id : members.all()) {
        if (!(has_learners_ ? next.contains(id) : next.is_voter(id))) return Order{WT_REMOVE, id};
    }
    return std::nullopt;
}

LibraryRequests::Call LibraryRequests::take_snapshot() {
    if (start_.library->order == nullptr) return nullptr;
    const uint64_t number = note({ClientId(), 0, RequestKind::TakeSnapshot});
    return [this, number] { start_.library->order(start_.server, number, WT_SNAPSHOT, 0); };
}

std::optional<LibraryRequests::Answer> LibraryRequests::reply(uint64_t request,
                                                              std::string_view bytes) const {
    std::optional<ClientReply> reply;
    if (start_.library->operation != nullptr) {
        const KvResult result{.ok = bytes.data() != nullptr, .value = std::string(bytes)};
        reply = ClientReply{.body = encode(result)};
    } else {
        if (!open_.contains(request)) return std::nullopt;
        reply = bytes.empty() ? ClientReply() : decode_library_reply(bytes);
    }
    if (!reply) start_.broken("replies with bytes that `apply` has not returned");
    return Answer{request, *std::move(reply)};
}

// A client stays with a leader that is busy. A deposed one may be busy for as long as it is cut
// off, and any real client would try another server in the end.
LibraryRequests::Answer LibraryRequests::refusal(uint64_t request, ServerId leader,
                                                 Term own_term) const {
    const std::optional<uint32_t> newest = current_leader(world_);
    const bool is_deposed =
        newest && *newest != node_.position() && world_.node(*newest).facts().term > own_term;
    if (is_deposed && leader.value() == start_.id) leader = ServerId();
    const bool itself = leader.value() == start_.id;
    const ClientReply reply{.status = itself ? ReplyStatus::Busy : ReplyStatus::NotLeader,
                            .leader = leader};
    return {.request = request, .reply = reply, .refuses = true};
}

void LibraryRequests::send(const Answer& answer) {
    const auto asker = open_.extract(answer.request);
    if (asker.empty()) {
        auto operation = shared_.of_store.close(answer.request, answer.reply, world_.now());
        if (operation) node_.reply(*std::move(operation));
        return;
    }
    const RequestKind kind = asker.mapped().kind;
    if (kind == RequestKind::ChangeMembers) answered_changes_.push_back(answer.request);
    const bool is_command = kind != RequestKind::Query && kind < RequestKind::Status;
    if (!answer.refuses) observe({LibraryRequest::Stage::Answered, answer.request});
    if (answer.refuses && is_command) observe({LibraryRequest::Stage::Refused, answer.request});
    ClientReply reply = answer.reply;
    reply.client = asker.mapped().client;
    reply.request = asker.mapped().request;
    if (reply.status == ReplyStatus::Busy) reply.leader = node_.id();
    const bool done = reply.status == ReplyStatus::Ok;
    if (done && kind == RequestKind::Transfer) {
        shared_.transfers.on_claim(asker.mapped().transfer);
        count_transfers();
    }
    if (reply.request != 0) node_.reply(std::move(reply));
}

void LibraryRequests::observe(const LibraryRequest& request) {
    if (world_.observer() != nullptr) world_.observer()->on_library_request(node_.id(), request);
}

void LibraryRequests::count_transfers() {
    for (std::size_t left = shared_.transfers.take_true_ones(); left > 0; --left) {
        ++world_.counts().transfers_done;
    }
}

void LibraryRequests::on_present_state() {
    for (; !answered_changes_.empty(); answered_changes_.pop_back())
        world_.member_history().on_answer(answered_changes_.back());
}

void LibraryRequests::on_win(Term term) {
    shared_.transfers.on_win(node_.id(), term);
    count_transfers();
}

}  // namespace wavetank
