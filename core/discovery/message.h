// The datagrams by which clusters and clients find each other on a local network (UDP, IPv4).
//
// Whoever looks for clusters broadcasts a Question to kDiscoveryPort. Each server that may be found
// replies with an Announcement to the sender. Servers also broadcast it every few seconds, so that
// they know each other's clusters. A Question with `travels` is a ping: it is sent to one server,
// which replies and sends it on to a cluster that has not been visited.
//
// Formats (core/base/bytes.h); a string is a u32 length and its bytes:
//   question      u32 kMagic, u8 1, u64 id, u8 travels, u8 attempt, u32 address and u32 port of the
//                 asker, u8 count, u64 for each visited cluster, zeros up to kDatagramBytesMax
//   announcement  u32 kMagic, u8 2, u64 question, u64 cluster, string name, u32 server, u64 term,
//                 u32 leader, u8 tls, u8 count, for each member: u32 id, string host, u32 port;
//                 u8 hop, u64 next cluster, string its name
//
// Anybody on the network can send such datagrams, with any content and any sender. So the decoders
// accept only what `encode` can produce from valid fields: bounded sizes, and names without control
// characters. An Announcement is only a hint where a cluster may be, never a proof; certificates
// prove it (core/tls). A reply is not longer than its question, so a forged sender gets no more
// bytes than the forger has sent, except for a ping: up to kVisitedMax short replies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/tcp/sockets/address.h"
#include "core/wire/handshake.h"

namespace wavetank {

inline constexpr uint16_t kDiscoveryPort = 7077;
inline constexpr std::size_t kDatagramBytesMax = 1200;  // is not fragmented on usual networks
inline constexpr std::size_t kVisitedMax = 32;          // clusters that a ping can reach

// True for 1 to 63 letters, digits, '.', '_' and '-'.
bool is_cluster_name(std::string_view text);

// An IPv4 address and a UDP port, in the byte order of this machine.
struct Endpoint {
    uint32_t address = 0;
    uint16_t port = 0;
    bool loopback() const { return address >> 24 == 127; }
    friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

struct Question {
    uint64_t id = 0;  // random, not zero; replies repeat it
    bool travels = false;
    // How often the asker has repeated this ping. Each time it goes to another server of the next
    // cluster, if there is one.
    uint8_t attempt = 0;
    Endpoint asker;  // where replies go; port zero: to the sender
    std::vector<ClusterId> visited;
    friend bool operator==(const Question&, const Question&) = default;
};
// Requires at most kVisitedMax visited clusters.
std::string encode(const Question& question);
std::optional<Question> decode_question(std::string_view bytes);

struct Announcement {
    uint64_t question = 0;  // zero: nobody has asked
    ClusterId cluster;
    std::string name;
    ServerId server;  // the one that sends this
    Term term;
    ServerId leader;  // zero: it knows none
    bool tls = false;
    struct Member {
        ServerId id;
        Address address;
        friend bool operator==(const Member&, const Member&) = default;
    };
    std::vector<Member> members;  // in the order of their ids; empty in the reply to a ping
    uint8_t hop = 0;              // how many clusters the ping had visited before
    // The cluster to which this server has sent the ping; zero: it knows no other one.
    ClusterId next;
    std::string next_name;
    friend bool operator==(const Announcement&, const Announcement&) = default;
};
std::string encode(const Announcement& announcement);
// Nothing if the bytes are damaged, of another version, or have a field that no server would send.
std::optional<Announcement> decode_announcement(std::string_view bytes);

}  // namespace wavetank
