// The host of a server in a cluster's file: a name, an IPv4 address, or an IPv6 address with or
// without brackets and zone.
#pragma once

#include <string>

#include "core/base/result.h"

namespace wavetank {

// Returns the host without brackets. The error says what to write instead.
Result<std::string> read_host(const std::string& text);

}  // namespace wavetank
