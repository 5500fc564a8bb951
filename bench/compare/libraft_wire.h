// The protocol between wavetank_libraft_server and its client. It is as small as possible, so that
// the result shows the speed of libraft. All numbers are little-endian.
//   server, after accepting a connection: u64, 1 if it leads; otherwise 0, and it closes
//   client, for each command:             u32 length, then `length` bytes
//   server, after applying commands:      u64, the number of answered commands on this connection
// Commands are answered in order. A server that loses its leadership closes the connection.
#pragma once

#include <cstddef>
#include <cstdint>

namespace wavetank::bench {

inline constexpr std::size_t kLengthBytes = 4;
inline constexpr std::size_t kAnswerBytes = 8;
inline constexpr uint32_t kCommandBytesMax = 1 << 20;

}  // namespace wavetank::bench
