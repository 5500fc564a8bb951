// Encoding and decoding, field by field. Invalid bytes give no result.
#include "core/env/administration.h"

#include <fmt/format.h>

#include "core/base/bytes.h"

namespace wavetank {
namespace {

uint64_t plain(uint64_t number) {
    return number;
}
uint64_t plain(LogIndex index) {
    return index.value();
}

// An empty configuration is not valid in a log, but a server that waits to be added has one.
std::optional<Configuration> read_configuration(std::string_view bytes) {
    if (bytes == encode(Configuration())) return Configuration();
    return decode_configuration(bytes);
}

SnapshotProgress read_snapshot(Decoder& from) {
    SnapshotProgress snapshot;
    snapshot.bytes = from.u64();
    snapshot.of = from.u64();
    snapshot.attempt = from.u32();
    return snapshot;
}

void put(Encoder& to, const SnapshotProgress& snapshot) {
    to.u64(snapshot.bytes).u64(snapshot.of).u32(snapshot.attempt);
}

bool read_peers(Decoder& from, std::vector<ServerStatus::Peer>* peers) {
    const uint32_t count = from.u32();
    for (uint32_t i = 0; i < count && from.ok(); ++i) {
        const ServerId server(from.u32());
        const LogIndex match(from.u64());
        const uint8_t state = from.u8();
        if (state > static_cast<uint8_t>(ProgressState::Snapshot)) return false;
        peers->push_back({server, match, static_cast<ProgressState>(state), read_snapshot(from)});
    }
    return from.ok();
}

}  // namespace

std::string encode(const MembersRequest& wanted) {
    return Encoder()
        .u64(wanted.expected.value())
        .rest(encode(Configuration(wanted.members)) + (wanted.checked ? "\1" : ""))
        .take();
}

std::optional<MembersRequest> decode_members_request(std::string_view bytes) {
    Decoder from(bytes);
    const LogIndex expected(from.u64());
    const std::string_view members = from.rest();
    if (!from.ok()) return std::nullopt;
    std::optional<Configuration> wanted = decode_configuration(members);
    const bool checked = !wanted && members.ends_with('\1');
    if (checked) wanted = decode_configuration(members.substr(0, members.size() - 1));
    if (!wanted || wanted->joint()) return std::nullopt;
    return MembersRequest{expected, wanted->members(), checked};
}

std::string encode(const TransferRequest& wanted) {
    return Encoder().u32(wanted.target.value()).take();
}

std::optional<TransferRequest> decode_transfer_request(std::string_view bytes) {
    Decoder from(bytes);
    const TransferRequest wanted{ServerId(from.u32())};
    if (!from.finished()) return std::nullopt;
    return wanted;
}

std::string encode(const ServerStatus& status) {
    Encoder to;
    to.u32(status.server.value()).u8(static_cast<uint8_t>(status.role)).u64(status.term.value());
    to.u32(status.leader.value());
    ServerStatus::for_each_number(status, [&](auto number) { to.u64(plain(number)); });
    to.u8(status.joined ? 1 : 0).u32(static_cast<uint32_t>(status.peers.size()));
    for (const ServerStatus::Peer& peer : status.peers) {
        to.u32(peer.server.value()).u64(peer.match.value()).u8(static_cast<uint8_t>(peer.state));
        put(to, peer.snapshot);
    }
    put(to, status.arriving);
    return to.rest(encode(status.configuration)).take();
}

std::string words_of(const SnapshotProgress& snapshot) {
    uint64_t unit = 1;
    const char* name = "B";
    for (const char* larger : {"kB", "MB", "GB"}) {
        if (snapshot.of / unit < 10'000) break;
        unit *= 1'000;
        name = larger;
    }
    return fmt::format("{} of {} {}, attempt {}", snapshot.bytes / unit, snapshot.of / unit, name,
                       snapshot.attempt);
}

std::optional<ServerStatus> decode_server_status(std::string_view bytes) {
    Decoder from(bytes);
    ServerStatus status;
    status.server = ServerId(from.u32());
    const uint8_t role = from.u8();
    if (role > static_cast<uint8_t>(Role::Leader)) return std::nullopt;
    status.role = static_cast<Role>(role);
    status.term = Term(from.u64());
    status.leader = ServerId(from.u32());
    ServerStatus::for_each_number(status, [&](auto& number) {
        number = std::remove_reference_t<decltype(number)>(from.u64());
    });
    status.joined = from.u8() != 0;
    if (!read_peers(from, &status.peers)) return std::nullopt;
    status.arriving = read_snapshot(from);
    const std::optional<Configuration> configuration = read_configuration(from.rest());
    if (!configuration) return std::nullopt;
    status.configuration = *configuration;
    return status;
}

}  // namespace wavetank
