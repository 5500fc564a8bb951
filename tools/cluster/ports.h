// Finds TCP ports that were free a moment ago.
#pragma once

#include <set>
#include <vector>

#include "tools/cluster/server_host.h"

namespace wavetank {

// The port of `from` or a later one that is free on the host, and is not `used`.
Result<uint16_t> free_port_on(ServerHost& host, const Address& from,
                              const std::set<uint16_t>& used);

// The same from a random port on, so that programs that start together rarely take the same one.
Result<uint16_t> random_port_on(ServerHost& host, const std::string& address,
                                const std::set<uint16_t>& used);
// Different random ones of 127.0.0.1.
Result<std::vector<uint16_t>> free_ports(std::size_t count);

}  // namespace wavetank
