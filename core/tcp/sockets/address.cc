// Addresses are split at the last colon. Also recognises loopback addresses.
#include "core/tcp/sockets/address.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/tcp/sockets/asio.h"

namespace wavetank {
namespace {

// A socket for both families sees the IPv4 address 10.0.0.5 as ::ffff:10.0.0.5.
std::string without_v4_mapping(const std::string& host) {
    boost::system::error_code error;
    const asio::ip::address_v6 number = asio::ip::make_address_v6(host, error);
    if (error || !number.is_v4_mapped()) return host;
    return asio::ip::make_address_v4(asio::ip::v4_mapped, number).to_string();
}

// Only an IPv6 address has colons, and no host has blanks, slashes, brackets or control characters.
bool can_be_host(std::string_view host) {
    if (host.empty() || host.find_first_of(" /[]") != std::string_view::npos) return false;
    if (std::ranges::any_of(host, [](unsigned char c) { return c < ' ' || c == 127; }))
        return false;
    boost::system::error_code error;
    if (host.find(':') != std::string_view::npos)
        asio::ip::make_address_v6(std::string(host), error);
    return !error;
}

}  // namespace

std::string to_string(const Address& address) {
    const std::string host = without_v4_mapping(address.host);
    const bool number = host.find(':') != std::string::npos;
    return fmt::format("{}:{}", number ? "[" + host + "]" : host, address.port);
}

Result<Address> parse_address(std::string_view text) {
    const Error wrong{fmt::format(
        "\"{}\" is not an address; write host:port, for example 127.0.0.1:7001 or [::1]:7001",
        text)};
    const std::size_t colon = text.rfind(':');
    if (colon == std::string_view::npos || colon == 0) return wrong;
    std::string_view host = text.substr(0, colon);
    const std::string_view digits = text.substr(colon + 1);
    if (host.starts_with('[') != host.ends_with(']')) return wrong;
    if (host.starts_with('[')) {
        host = host.substr(1, host.size() - 2);
    } else if (host.find(':') != std::string_view::npos) {
        return wrong;
    }
    Address address{std::string(host), 0};
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), address.port);
    const bool whole = error == std::errc() && end == digits.data() + digits.size();
    if (!can_be_host(host) || !whole) return wrong;
    return address;
}

Result<Address> parse_listen_address(std::string_view text, uint16_t port) {
    const bool in_brackets = text.starts_with('[') && text.ends_with(']');
    const std::string_view host = in_brackets ? text.substr(1, text.size() - 2) : text;
    if (!can_be_host(host)) return parse_address(text);
    return Address{std::string(host), port};
}

Address address_from_here(const Address& listening) {
    boost::system::error_code error;
    const asio::ip::address address = asio::ip::make_address(listening.host, error);
    if (error || !address.is_unspecified()) return listening;
    return {address.is_v4() ? "127.0.0.1" : "::1", listening.port};
}

bool is_loopback(const std::string& host) {
    if (host == "localhost") return true;
    boost::system::error_code error;
    const asio::ip::address address = asio::ip::make_address(without_v4_mapping(host), error);
    return !error && address.is_loopback();
}

}  // namespace wavetank
