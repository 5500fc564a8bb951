// Durations and sizes as people write them, in files and on the command line. The results are
// exact: there is no floating point, and a fraction of a nanosecond or of a byte is refused. A
// space may stand before a unit.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace wavetank {

// The result for all amounts that 64 bits cannot hold, so that a caller can say "too large".
inline constexpr uint64_t kAmountTooLarge = UINT64_MAX;

// Reads "250ms", "1.5 s", "500µs", or several parts with falling units: "1m30s".
std::optional<uint64_t> nanoseconds_in(std::string_view text);

// Reads "512 B", "4 KiB", "1.5MiB" or "10 MB". As in GNU's tools, k, M, G and T alone are powers of
// 1024, and kB, MB, GB and TB powers of 1000. Letter case does not matter, but "Mb" is refused,
// because it may mean bits. The unit is required.
std::optional<uint64_t> bytes_in(std::string_view text);

}  // namespace wavetank
