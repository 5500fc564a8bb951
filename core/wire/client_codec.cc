// Requests and replies: the enumerations in both directions, then each message. The heads contain
// only numbers, so they are flat (flat_head.h).
#include "core/wire/client_codec.h"

#include <fmt/format.h>

#include "client.pb.h"
#include "core/base/check.h"
#include "core/wire/body.h"
#include "core/wire/flat_head.h"
#include "core/wire/quick_codec.h"

namespace wavetank {
namespace {

wire::RequestKind kind_of(RequestKind kind) {
    switch (kind) {
        case RequestKind::Query:
            return wire::REQUEST_KIND_QUERY;
        case RequestKind::Command:
            return wire::REQUEST_KIND_COMMAND;
        case RequestKind::OpenSession:
            return wire::REQUEST_KIND_OPEN_SESSION;
        case RequestKind::KeepAlive:
            return wire::REQUEST_KIND_KEEP_ALIVE;
        case RequestKind::CloseSession:
            return wire::REQUEST_KIND_CLOSE_SESSION;
        case RequestKind::Status:
            return wire::REQUEST_KIND_STATUS;
        case RequestKind::ChangeMembers:
            return wire::REQUEST_KIND_CHANGE_MEMBERS;
        case RequestKind::Transfer:
            return wire::REQUEST_KIND_TRANSFER;
        case RequestKind::TakeSnapshot:
            return wire::REQUEST_KIND_TAKE_SNAPSHOT;
        case RequestKind::ConfirmIndex:
            return wire::REQUEST_KIND_CONFIRM_INDEX;
        case RequestKind::ReadSnapshot:
            return wire::REQUEST_KIND_READ_SNAPSHOT;
        case RequestKind::Figures:
            return wire::REQUEST_KIND_FIGURES;
    }
    CHECK(false);
    return wire::REQUEST_KIND_UNSPECIFIED;
}

RequestKind read(wire::RequestKind kind, Intake& in) {
    switch (kind) {
        case wire::REQUEST_KIND_QUERY:
            return RequestKind::Query;
        case wire::REQUEST_KIND_COMMAND:
            return RequestKind::Command;
        case wire::REQUEST_KIND_OPEN_SESSION:
            return RequestKind::OpenSession;
        case wire::REQUEST_KIND_KEEP_ALIVE:
            return RequestKind::KeepAlive;
        case wire::REQUEST_KIND_CLOSE_SESSION:
            return RequestKind::CloseSession;
        case wire::REQUEST_KIND_STATUS:
            return RequestKind::Status;
        case wire::REQUEST_KIND_CHANGE_MEMBERS:
            return RequestKind::ChangeMembers;
        case wire::REQUEST_KIND_TRANSFER:
            return RequestKind::Transfer;
        case wire::REQUEST_KIND_TAKE_SNAPSHOT:
            return RequestKind::TakeSnapshot;
        case wire::REQUEST_KIND_CONFIRM_INDEX:
            return RequestKind::ConfirmIndex;
        case wire::REQUEST_KIND_READ_SNAPSHOT:
            return RequestKind::ReadSnapshot;
        case wire::REQUEST_KIND_FIGURES:
            return RequestKind::Figures;
        default:
            in.refuse(fmt::format("it is of the unknown kind {}", static_cast<int>(kind)));
            return RequestKind::Query;
    }
}

wire::ReplyStatus status_of(ReplyStatus status) {
    switch (status) {
        case ReplyStatus::Ok:
            return wire::REPLY_STATUS_OK;
        case ReplyStatus::NotLeader:
            return wire::REPLY_STATUS_NOT_LEADER;
        case ReplyStatus::Busy:
            return wire::REPLY_STATUS_BUSY;
        case ReplyStatus::Unknown:
            return wire::REPLY_STATUS_UNKNOWN;
        case ReplyStatus::SessionExpired:
            return wire::REPLY_STATUS_SESSION_EXPIRED;
        case ReplyStatus::Refused:
            return wire::REPLY_STATUS_REFUSED;
        case ReplyStatus::Forbidden:
            return wire::REPLY_STATUS_FORBIDDEN;
    }
    CHECK(false);
    return wire::REPLY_STATUS_UNSPECIFIED;
}

ReplyStatus read(wire::ReplyStatus status, Intake& in) {
    switch (status) {
        case wire::REPLY_STATUS_OK:
            return ReplyStatus::Ok;
        case wire::REPLY_STATUS_NOT_LEADER:
            return ReplyStatus::NotLeader;
        case wire::REPLY_STATUS_BUSY:
            return ReplyStatus::Busy;
        case wire::REPLY_STATUS_UNKNOWN:
            return ReplyStatus::Unknown;
        case wire::REPLY_STATUS_SESSION_EXPIRED:
            return ReplyStatus::SessionExpired;
        case wire::REPLY_STATUS_REFUSED:
            return ReplyStatus::Refused;
        case wire::REPLY_STATUS_FORBIDDEN:
            return ReplyStatus::Forbidden;
        default:
            in.refuse(fmt::format("it has the unknown status {}", static_cast<int>(status)));
            return ReplyStatus::Unknown;
    }
}

// Appends the head, then the body.
Result<std::size_t> append(const FlatHeadWriter& head, std::string_view body, const char* name,
                           std::string& out) {
    Result<std::size_t> size = append_head(head.bytes(), kClientLimits, body.size(), out);
    if (!size.ok()) return Error{fmt::format("{}: {}", name, size.error().message)};
    out.append(body);
    return size;
}

// Lets Protobuf say what is wrong with a head that is not flat.
template <class Head>
void refuse_head(std::string_view bytes, Intake& in) {
    Head head;
    if (in.parse(bytes, head)) in.only_known_fields(head);
    in.refuse("its head has other fields than such a message");
}

// A value of an enumeration has 32 bits; a negative one is extended to 64.
template <class Enumeration>
Enumeration enumerated(uint64_t value, Intake& in) {
    const auto narrow = static_cast<int32_t>(value);
    if (static_cast<uint64_t>(int64_t{narrow}) != value) {
        in.refuse("its head is not encoded in the only way there is");
    }
    return static_cast<Enumeration>(narrow);
}

}  // namespace

Result<std::size_t> encode(const ClientRequest& request, std::string& out) {
    using Head = wire::ClientRequest;
    // With this binding, a new field does not compile until it is encoded as well.
    const auto& [client, number, kind, session, sequence, unacknowledged, known, body] = request;
    FlatHeadWriter head;
    head.varint(Head::kKindFieldNumber, static_cast<uint64_t>(kind_of(kind)));
    head.varint(Head::kClientFieldNumber, client.value());
    head.varint(Head::kRequestFieldNumber, number);
    head.varint(Head::kSessionFieldNumber, session.value());
    head.varint(Head::kSequenceFieldNumber, sequence);
    head.varint(Head::kUnacknowledgedFieldNumber, unacknowledged);
    head.varint(Head::kBodyBytesFieldNumber, body.size());
    head.fixed64(Head::kBodyDigestFieldNumber, body.digest());
    head.fixed64(Head::kKnownAnswerFieldNumber, known);
    return append(head, body.bytes(), "a client's request", out);
}

Result<std::size_t> encode(const ClientReply& reply, std::string& out) {
    using Head = wire::ClientReply;
    const auto& [client, request, status, leader, session, body] = reply;
    FlatHeadWriter head;
    head.varint(Head::kStatusFieldNumber, static_cast<uint64_t>(status_of(status)));
    head.varint(Head::kClientFieldNumber, client.value());
    head.varint(Head::kRequestFieldNumber, request);
    head.varint(Head::kLeaderFieldNumber, leader.value());
    head.varint(Head::kSessionFieldNumber, session.value());
    head.varint(Head::kBodyBytesFieldNumber, body.size());
    return append(head, body, "a reply to a client", out);
}

Result<ClientRequest> decode_request(const Payload& received, Payload::Part part) {
    Result<ClientRequest> request = ClientRequest();
    if (!quick::decode(received, part, request.value()))
        request = decode_any_request(received, part);
    return request;
}

Result<ClientRequest> decode_any_request(const Payload& received, Payload::Part part) {
    using Head = wire::ClientRequest;
    Intake in(received, part, kClientLimits);
    ClientRequest request;
    if (const std::optional<std::string_view> bytes = in.take_head()) {
        FlatHeadReader head(*bytes);
        const uint64_t kind = head.varint(Head::kKindFieldNumber);
        request.client = ClientId(head.varint(Head::kClientFieldNumber));
        request.request = head.varint(Head::kRequestFieldNumber);
        request.session = SessionId(head.varint(Head::kSessionFieldNumber));
        request.sequence = head.varint(Head::kSequenceFieldNumber);
        request.unacknowledged = head.varint(Head::kUnacknowledgedFieldNumber);
        const uint64_t body_bytes = head.varint(Head::kBodyBytesFieldNumber);
        const uint64_t body_digest = head.fixed64(Head::kBodyDigestFieldNumber);
        request.known_answer = head.fixed64(Head::kKnownAnswerFieldNumber);
        if (!head.finished()) refuse_head<Head>(*bytes, in);
        request.kind = read(enumerated<wire::RequestKind>(kind, in), in);
        request.body = in.payload({body_bytes, body_digest});
        in.finish();
    }
    if (!in.good()) return in.error("a client's request");
    return request;
}

Result<ClientReply> decode_reply(const Payload& received, Payload::Part part) {
    Result<ClientReply> reply = ClientReply();
    if (!quick::decode(received, part, reply.value())) reply = decode_any_reply(received, part);
    return reply;
}

Result<ClientReply> decode_any_reply(const Payload& received, Payload::Part part) {
    using Head = wire::ClientReply;
    Intake in(received, part, kClientLimits);
    ClientReply reply;
    if (const std::optional<std::string_view> bytes = in.take_head()) {
        FlatHeadReader head(*bytes);
        const uint64_t status = head.varint(Head::kStatusFieldNumber);
        reply.client = ClientId(head.varint(Head::kClientFieldNumber));
        reply.request = head.varint(Head::kRequestFieldNumber);
        const uint64_t leader = head.varint(Head::kLeaderFieldNumber);
        reply.session = SessionId(head.varint(Head::kSessionFieldNumber));
        const uint64_t body_bytes = head.varint(Head::kBodyBytesFieldNumber);
        if (!head.finished()) refuse_head<Head>(*bytes, in);
        reply.status = read(enumerated<wire::ReplyStatus>(status, in), in);
        reply.leader = in.server(leader);
        reply.body = in.take(body_bytes);
        in.finish();
    }
    if (!in.good()) return in.error("a reply to a client");
    return reply;
}

}  // namespace wavetank
