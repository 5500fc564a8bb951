// Passes the requests of clients and operators to the library, and takes its answers.
#include <fmt/format.h>

#include <algorithm>

#include "core/applications/key_value/kv.h"
#include "core/base/check.h"
#include "core/env/administration.h"
#include "sim/hosting/library/library_command.h"
#include "sim/hosting/library/library_server.h"
#include "sim/world/members.h"
#include "sim/world/node.h"
#include "sim/world/world.h"

namespace wavetank {

uint64_t LibraryServer::note(const Asker& asker) {
    const uint64_t number = new_number();
    open_[number] = asker;
    return number;
}

void LibraryServer::request(const ClientRequest& request) {
    ++received_;
    const bool is_question = request.kind == RequestKind::Query;
    const bool needs_session = !is_question && request.kind != RequestKind::OpenSession;
    if (request.kind >= RequestKind::Status) {
        order(request);
        return;
    }
    if (library_->operation != nullptr) return operate(request);
    if (needs_session && !request.session) {
        node_.reply({.client = request.client,
                     .request = request.request,
                     .status = ReplyStatus::SessionExpired});
        return;
    }
    const uint64_t number = note({request.client, request.request, request.kind});
    if (is_question) observe({LibraryRequest::Stage::Asked, number});
    const Payload body = is_question ? request.body : command_of(request);
    const Instant time =
        std::max(node_.now().local + kLibraryClockStart, Instant{} + kLibraryClockMin);
    call([this, number, is_question,
          bytes = encode(LibraryCommand{number, time, is_question, body.bytes()})] {
        library_->request(server_, number, {bytes.data(), bytes.size()}, is_question ? 1 : 0);
    });
}

// Sessions exist only for the client.
void LibraryServer::operate(const ClientRequest& request) {
    if (request.kind != RequestKind::Query && request.kind != RequestKind::Command) {
        node_.reply({.client = request.client,
                     .request = request.request,
                     .session = SessionId(request.client.value())});
        return;
    }
    const uint64_t number = new_number();
    StoreRequests::Opened opened = cluster_->store_requests.open(request, number);
    if (opened.answer) node_.reply(*std::move(opened.answer));
    if (!opened.pass) return;
    const std::optional<KvCommand> command = decode_kv_command(request.body.bytes());
    CHECK(command);
    call([this, number, command = *command] {
        const auto bytes_of = [](const std::string& text) {
            return wt_bytes{text.data(), text.size()};
        };
        int kind = WT_READ;
        if (command.function == KvFunction::Put) kind = WT_WRITE;
        if (command.function == KvFunction::CompareAndSet) kind = WT_CAS;
        const wt_operation operation{kind, bytes_of(command.key), bytes_of(command.value),
                                     bytes_of(command.expected)};
        library_->operation(server_, number, &operation);
    });
}

void LibraryServer::refuse(const ClientRequest& request, const char* why) {
    node_.reply({.client = request.client,
                 .request = request.request,
                 .status = ReplyStatus::Refused,
                 .body = why});
}

void LibraryServer::order(const ClientRequest& request) {
    if (library_->order == nullptr) return refuse(request, "the library takes no orders");
    const std::optional<Order> order = order_for(request);
    if (!order) return refuse(request, "the library cannot do this");
    const Term term = cluster_->transfers.term_of(Term(seen_.term));
    const uint64_t number =
        note({request.client, request.request, request.kind, {order->who, term}});
    if (request.kind == RequestKind::ChangeMembers) {
        const MemberHistory::Change change{order->what == WT_ADD, order->who,
                                           order->what == WT_ADD_LEARNER,
                                           members_.is_voter(order->who)};
        world_.member_history().on_order(number, change, Term(seen_.term), world_.now());
    }
    if (order->what == WT_TRANSFER && order->who.value() <= world_.servers()) {
        world_.pair_coverage().on_state(order->who.value() - 1,
                                        "a library is the target of a transfer", world_.now());
    }
    if (world_.tracing()) {
        constexpr const char* kNames[] = {"",          "WT_TRANSFER", "WT_ADD",
                                          "WT_REMOVE", "WT_SNAPSHOT", "WT_ADD_LEARNER"};
        trace(TraceKind::Wake, fmt::format("gets the order {} for server {}", kNames[order->what],
                                           order->who.value()));
    }
    call([this, number, order] {
        library_->order(server_, number, order->what, order->who.value());
    });
}

// A library changes one server at a time. So only the first difference counts.
std::optional<LibraryServer::Order> LibraryServer::order_for(const ClientRequest& request) const {
    const std::vector<ServerId>& now = members_.voters();
    if (request.kind == RequestKind::Transfer) {
        const auto wanted = decode_transfer_request(request.body.bytes());
        if (wanted && wanted->target) return Order{WT_TRANSFER, wanted->target};
        for (const ServerId id : now) {
            if (id.value() != host_.id) return Order{WT_TRANSFER, id};
        }
    }
    if (request.kind != RequestKind::ChangeMembers) return std::nullopt;
    const auto wanted = decode_members_request(request.body.bytes());
    if (!wanted) return std::nullopt;
    const Configuration next(wanted->members);
    for (const ServerId id : wanted->members.voters) {
        if (!members_.is_voter(id)) return Order{WT_ADD, id};
    }
    for (const ServerId id : next.learners()) {
        const bool is_learner = members_.contains(id) && !members_.is_voter(id);
        if (can_.learners && !is_learner) return Order{WT_ADD_LEARNER, id};
    }
    for (const ServerId id : members_.all()) {
        if (!(can_.learners ? next.contains(id) : next.is_voter(id))) return Order{WT_REMOVE, id};
    }
    return std::nullopt;
}

void LibraryServer::take_snapshot() {
    if (library_->order == nullptr) return;
    const uint64_t number = note({ClientId(), 0, RequestKind::TakeSnapshot});
    call([this, number] { library_->order(server_, number, WT_SNAPSHOT, 0); });
}

void LibraryServer::reply(uint64_t request, std::string_view bytes) {
    if (has_ended_) return;
    std::optional<ClientReply> reply;
    if (library_->operation != nullptr) {
        const KvResult result{.ok = bytes.data() != nullptr, .value = std::string(bytes)};
        reply = ClientReply{.body = encode(result)};
    } else {
        if (!open_.contains(request)) return;
        reply = bytes.empty() ? ClientReply() : decode_library_reply(bytes);
    }
    if (!reply) broken("replies with bytes that `apply` has not returned");
    acts_.emplace_back(Answer{request, *std::move(reply)});
}

// A client stays with a leader that is busy. A deposed one may be busy for as long as it is cut
// off, and any real client would try another server in the end.
void LibraryServer::refuse(uint64_t request, ServerId leader) {
    const std::optional<uint32_t> newest = current_leader(world_);
    const bool is_deposed = newest && *newest != node_.position() &&
                            world_.node(*newest).facts().term > Term(latest_.term);
    if (is_deposed && leader.value() == host_.id) leader = ServerId();
    const bool itself = leader.value() == host_.id;
    const ClientReply reply{.status = itself ? ReplyStatus::Busy : ReplyStatus::NotLeader,
                            .leader = leader};
    acts_.emplace_back(Answer{.request = request, .reply = reply, .refuses = true});
}

}  // namespace wavetank
