// The address of a server: a host (name or IP address) and a TCP port.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

struct Address {
    std::string host;
    uint16_t port = 0;  // when listening, zero means any free port
    friend bool operator==(const Address&, const Address&) = default;
};

// "host:port". A host that contains colons is written in brackets: "[::1]:7000".
std::string to_string(const Address& address);
Result<Address> parse_address(std::string_view text);

// An address to listen at: "host:port", or a host alone, which then gets `port` and may be "::1"
// without brackets.
Result<Address> parse_listen_address(std::string_view text, uint16_t port);

// The address at which a process can connect to its own listening port. "0.0.0.0" and "::" stand
// for all addresses, so they are replaced by a loopback address.
Address address_from_here(const Address& listening);

// True if data sent to this host never leaves the machine: "localhost", 127.0.0.0/8, "::1".
bool is_loopback(const std::string& host);

}  // namespace wavetank
