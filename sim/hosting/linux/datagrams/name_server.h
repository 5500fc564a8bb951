// The name server of each machine (RFC 1035). It knows only the names of the machines.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "sim/hosting/linux/tcp.h"

namespace wavetank {

inline constexpr uint16_t kNameServerPort = 53;

// Empty if `query` is none. Nothing if its name is not simulated; `call` then has the deed.
std::optional<std::string> answer_of_name_server(SystemCall& call, std::string_view query,
                                                 const TcpDirectory& directory);

}  // namespace wavetank
