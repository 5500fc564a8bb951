// The text of HostedServer::deadlock says where a server's threads wait. A line that begins with
// this mark names a thread that is likely to keep the server from working.
#pragma once

#include <string_view>

namespace wavetank {

inline constexpr std::string_view kStuckMark = "stuck: ";

}  // namespace wavetank
