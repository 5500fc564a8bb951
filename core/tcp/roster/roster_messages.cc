// Encodes and decodes the messages, and checks reported addresses.
#include "core/tcp/roster/roster_messages.h"

#include <algorithm>
#include <cctype>

#include "core/base/bytes.h"

namespace wavetank {
namespace {

constexpr uint64_t kMagic = 0x3152'4554'534f'5257;  // "WROSTER1"
constexpr std::size_t kHostBytesMax = 253;

}  // namespace

bool is_server_address(const Address& address) {
    const auto allowed = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_' || c == ':';
    };
    const std::string& host = address.host;
    return address.port != 0 && host.size() <= kHostBytesMax &&
           host.find_first_not_of("0.:") != std::string::npos &&
           std::all_of(host.begin(), host.end(), allowed);
}

std::string encode(const RosterRequest& request) {
    Encoder out;
    out.u64(kMagic).u8(static_cast<uint8_t>(request.kind)).u32(request.server.value());
    out.bytes(request.kind == RosterRequest::Kind::Describe ? "" : to_string(request.address));
    return out.take();
}

std::optional<RosterRequest> decode_roster_request(std::string_view bytes) {
    Decoder in(bytes);
    if (in.u64() != kMagic) return std::nullopt;
    RosterRequest request;
    request.kind = static_cast<RosterRequest::Kind>(in.u8());
    request.server = ServerId(in.u32());
    const Result<Address> address = parse_address(in.bytes());
    if (!in.finished() || request.kind > RosterRequest::Kind::Promote) return std::nullopt;
    if (request.kind == RosterRequest::Kind::Describe) return request;
    if (!request.server || !address.ok() || !is_server_address(address.value())) {
        return std::nullopt;
    }
    request.address = address.value();
    return request;
}

bool is_roster_request(const ClientRequest& request) {
    return request.kind == RequestKind::Status && Decoder(request.body.bytes()).u64() == kMagic;
}

std::string encode(const RosterReply& reply) {
    Encoder out;
    out.u64(kMagic).bytes(encode(reply.status)).u8(reply.has_file ? 1 : 0).bytes(reply.settings);
    out.u32(static_cast<uint32_t>(reply.servers.size()));
    for (const auto& [id, server] : reply.servers) {
        out.u32(id.value()).bytes(to_string(server.address));
        out.u8(server.joined ? 1 : 0).u8(server.reached ? 1 : 0);
    }
    return out.take();
}

std::optional<RosterReply> decode_roster_reply(std::string_view bytes) {
    Decoder in(bytes);
    if (in.u64() != kMagic) return std::nullopt;
    std::optional<ServerStatus> status = decode_server_status(in.bytes());
    if (!status) return std::nullopt;
    RosterReply reply{.status = *std::move(status)};
    reply.has_file = in.u8() != 0;
    reply.settings = in.bytes();
    for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
        const ServerId id(in.u32());
        const Result<Address> address = parse_address(in.bytes());
        const bool joined = in.u8() != 0;
        const bool reached = in.u8() != 0;
        if (!id || !address.ok()) continue;
        reply.servers[id] = {.address = address.value(), .joined = joined, .reached = reached};
    }
    if (!in.finished()) return std::nullopt;
    return reply;
}

}  // namespace wavetank
