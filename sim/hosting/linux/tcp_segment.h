// The messages that carry simulated TCP and UDP. Each number is a varint.
//
// TCP: the byte kTcpMessage, and then segments. A segment is the numbers of its header, the size of
// its data, and the data.
// UDP: the byte kUdpMessage, the flags, the packed addresses of sender and receiver, and the data.
// For IPv6, the hop limit and the traffic class come before the data.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank {

// Any other message of a server with its own sockets begins with another byte.
inline constexpr char kTcpMessage = 1;
inline constexpr char kUdpMessage = 2;

struct TcpAddress {
    uint32_t ip = 0;  // zero: any
    uint16_t port = 0;
    friend auto operator<=>(const TcpAddress&, const TcpAddress&) = default;

    static constexpr uint32_t kLoopback = 0x7f000001;
    static constexpr uint32_t kServers = 0x0a000000;  // server 2 has 10.0.0.2
    static constexpr uint32_t kLoopbackOfIpv6 = 1;    // "::1"; no machine has 0.0.0.1
    bool is_local() const { return ip <= kLoopbackOfIpv6 || ip >> 24 == kLoopback >> 24; }
    int64_t packed() const { return int64_t{ip} << 16 | port; }
    static TcpAddress of(int64_t packed) {
        return {static_cast<uint32_t>(packed >> 16), static_cast<uint16_t>(packed)};
    }
};

// Sequence numbers count the bytes of a stream from 0. Its end counts as one more.
struct TcpSegment {
    enum Flag : int64_t {
        Syn = 1,  // `sequence` and `sent` are the packed addresses of the sender and the receiver
        Reset = 2,
        Fin = 4,
        Retransmitted = 8,   // the peer must answer, also if the segment has no data
        HasGap = 16,         // the answer to a retransmission: still more is missing
        BeginsWrite = 32,    // the data begins where a write has begun
        OfDeadProcess = 64,  // with Fin: the kernel would answer any data with a reset
    };
    int64_t flags = 0;
    int64_t to = 0;  // the numbers of the two ends
    int64_t from = 0;
    int64_t sequence = 0;    // of its data
    int64_t sent = 0;        // the sender has sent all before this number,
    int64_t received = 0;    // has received all before this one,
    int64_t window_end = 0;  // and takes data up to here
    std::string_view data = {};

    bool has(int64_t flag) const { return (flags & flag) != 0; }
    bool is_bare_acknowledgement() const { return data.empty() && !has(Syn | Reset | Fin); }
    void append_to(std::string& message) const;
    // Takes the first segment from `rest`, which begins behind kTcpMessage.
    static TcpSegment take_from(std::string_view& rest);
};

struct UdpMessage {
    enum Flag : int64_t {
        Refusal = 1,       // ICMP's "port unreachable": nobody has the address `from`
        WantsRefusal = 2,  // the sender is connected; Linux tells no other socket of a refusal
    };
    TcpAddress from;
    TcpAddress to;
    int64_t flags = 0;
    std::string_view data = {};
    int64_t hop_limit = 64;  // these two are from 0 to 255, and travel only to "::1"
    int64_t traffic_class = 0;

    bool has(Flag flag) const { return (flags & flag) != 0; }
    std::string bytes() const;
    // Requires a message that begins with kUdpMessage, and outlives the result.
    static UdpMessage of(std::string_view message);
};

// The following functions take both kinds of message.
bool has_only_acknowledgements(std::string_view message);
// The message without the segments whose sending end is cut; empty if none is left.
std::string without_connections(std::string_view message,
                                const std::function<bool(int64_t end)>& is_cut);
// "connects to port 7000", "AppendEntries{Term:4}", "120 bytes". Empty if the message has only
// acknowledgements. `describe` may have words for the data of a write.
std::string words_of_sockets(std::string_view message,
                             const std::function<std::string(std::string_view)>& describe);

}  // namespace wavetank
