// The requests by which a server joins a cluster, and by which others learn where it is.
//
// They are status requests with a body.
//
// Formats (core/base/bytes.h); an address is its text, "host:port":
//   request  u64 kMagic, u8 kind, u32 server, bytes address (empty for Describe)
//   reply    u64 kMagic, bytes status (core/env/administration.h), u8 has_file, bytes settings,
//            u32 count, for each server: u32 id, bytes address, u8 joined, u8 reached
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/env/administration.h"
#include "core/env/client_messages.h"
#include "core/tcp/sockets/address.h"

namespace wavetank {

// With TLS, a server that connects to send these requests has this id in its handshake. So the
// connection is not taken for that of the running server. It is accepted for nothing else.
inline constexpr ServerId kRosterCaller{UINT32_MAX};

// Each but Describe is about the sender, whose certificate must be that of `server`.
struct RosterRequest {
    enum class Kind : uint8_t {
        Describe,   // only asks for the RosterReply
        Admit,      // for the leader: a server with an empty disk wants this id and address
        Introduce,  // a server that was admitted earlier runs at this address
        Promote,    // for the leader: it wants to be a voter; answered like ChangeMembers
    };
    Kind kind = Kind::Describe;
    ServerId server;
    Address address;
};
std::string encode(const RosterRequest& request);
std::optional<RosterRequest> decode_roster_request(std::string_view bytes);
// True if the body is meant as a RosterRequest, even if it is malformed.
bool is_roster_request(const ClientRequest& request);

// What one server knows about the addresses of its cluster.
struct RosterReply {
    ServerStatus status;
    bool has_file = false;  // an operator has given it the cluster's file
    std::string settings;   // that file, or the copy that it got when it joined
    struct Server {
        Address address;
        bool joined = false;   // the address is not from an operator's file
        bool reached = false;  // the replying server has a connection to this address
    };
    std::map<ServerId, Server> servers;
};
std::string encode(const RosterReply& reply);
// Nothing for other bytes, such as the plain status of an older server.
std::optional<RosterReply> decode_roster_reply(std::string_view bytes);

// True if others can connect to this address, and if it can stand in files, logs and announcements.
bool is_server_address(const Address& address);

}  // namespace wavetank
