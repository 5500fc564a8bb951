#include "sim/hosting/linux/tcp_segment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr int64_t TcpSegment::*kHeaderFields[] = {
    &TcpSegment::flags, &TcpSegment::to,       &TcpSegment::from,      &TcpSegment::sequence,
    &TcpSegment::sent,  &TcpSegment::received, &TcpSegment::window_end};

void append_varint(std::string& message, int64_t number) {
    for (; number >= 0x80; number >>= 7) message.push_back(static_cast<char>(number | 0x80));
    message.push_back(static_cast<char>(number));
}

int64_t take_varint(std::string_view& rest) {
    int64_t number = 0;
    for (int shift = 0;; shift += 7) {
        const auto byte = static_cast<uint8_t>(rest.front());
        rest.remove_prefix(1);
        number |= int64_t{byte & 0x7f} << shift;
        if (byte < 0x80) return number;
    }
}

// The first longer run of text often names the call, as in HTTP, JSON and gRPC.
std::string_view first_text(std::string_view data) {
    constexpr std::size_t kShortest = 8;
    constexpr std::size_t kLongest = 120;
    const auto is_text = [](char c) { return c >= ' ' && c <= '~'; };
    data = data.substr(0, 2 * kLongest);
    for (auto begin = data.begin(); begin != data.end();) {
        const auto end = std::find_if_not(begin, data.end(), is_text);
        const std::string_view run(begin, end);
        if (run.size() >= kShortest) return run.substr(0, kLongest);
        begin = std::find_if(end, data.end(), is_text);
    }
    return {};
}

std::string words_of_data(std::string_view data, std::string described) {
    if (!described.empty()) return described;
    const std::string_view text = first_text(data);
    return counted(data.size(), "byte", "bytes") +
           (text.empty() ? "" : fmt::format(" with '{}'", text));
}

}  // namespace

std::string UdpMessage::bytes() const {
    std::string message(1, kUdpMessage);
    for (const int64_t number : {flags, from.packed(), to.packed()}) append_varint(message, number);
    if (to.ip == TcpAddress::kLoopbackOfIpv6) {
        for (const int64_t number : {hop_limit, traffic_class}) append_varint(message, number);
    }
    return message.append(data);
}

UdpMessage UdpMessage::of(std::string_view message) {
    message.remove_prefix(1);
    const int64_t flags = take_varint(message);
    const TcpAddress from = TcpAddress::of(take_varint(message));
    const TcpAddress to = TcpAddress::of(take_varint(message));
    if (to.ip != TcpAddress::kLoopbackOfIpv6) return {from, to, flags, message};
    const int64_t hop_limit = take_varint(message);
    const int64_t traffic_class = take_varint(message);
    return {from, to, flags, message, hop_limit, traffic_class};
}

void TcpSegment::append_to(std::string& message) const {
    for (const auto field : kHeaderFields) append_varint(message, this->*field);
    append_varint(message, std::ssize(data));
    message.append(data);
}

TcpSegment TcpSegment::take_from(std::string_view& rest) {
    TcpSegment segment;
    for (const auto field : kHeaderFields) segment.*field = take_varint(rest);
    const auto size = static_cast<std::size_t>(take_varint(rest));
    segment.data = rest.substr(0, size);
    rest.remove_prefix(size);
    return segment;
}

bool has_only_acknowledgements(std::string_view message) {
    if (message.starts_with(kUdpMessage)) return UdpMessage::of(message).has(UdpMessage::Refusal);
    for (std::string_view rest = message.substr(1); !rest.empty();) {
        if (!TcpSegment::take_from(rest).is_bare_acknowledgement()) return false;
    }
    return true;
}

std::string without_connections(std::string_view message,
                                const std::function<bool(int64_t end)>& is_cut) {
    if (message.starts_with(kUdpMessage)) return std::string(message);
    std::string left(1, kTcpMessage);
    for (std::string_view rest = message.substr(1); !rest.empty();) {
        const TcpSegment segment = TcpSegment::take_from(rest);
        if (!is_cut(segment.from)) segment.append_to(left);
    }
    return left.size() > 1 ? left : "";
}

std::string words_of_sockets(std::string_view message,
                             const std::function<std::string(std::string_view)>& describe) {
    if (message.starts_with(kUdpMessage)) {
        const UdpMessage udp = UdpMessage::of(message);
        if (udp.has(UdpMessage::Refusal))
            return fmt::format("refuses a datagram to port {}", udp.from.port);
        return fmt::format("{} by UDP to port {}",
                           words_of_data(udp.data, udp.data.empty() ? "" : describe(udp.data)),
                           udp.to.port);
    }
    std::vector<std::string> parts;
    for (std::string_view rest = message.substr(1); !rest.empty();) {
        const TcpSegment segment = TcpSegment::take_from(rest);
        if (segment.has(TcpSegment::Syn)) {
            parts.push_back(fmt::format("connects to port {}", TcpAddress::of(segment.sent).port));
        }
        if (!segment.data.empty()) {
            const std::string words = words_of_data(
                segment.data, segment.has(TcpSegment::BeginsWrite) ? describe(segment.data) : "");
            parts.push_back(words + (segment.has(TcpSegment::Retransmitted) ? " (again)" : ""));
        }
        if (segment.has(TcpSegment::Fin)) parts.emplace_back("closes a connection");
        if (segment.has(TcpSegment::Reset)) parts.emplace_back("resets a connection");
    }
    return fmt::format("{}", fmt::join(parts, "; "));
}

}  // namespace wavetank
