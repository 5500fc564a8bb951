// Files are stored in chunks. The name of a chunk is the SHA-256 of its bytes, so equal chunks are
// stored once, and everybody who receives a chunk can check it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank {

// Only the last chunk of a file may be shorter.
inline constexpr uint64_t kChunkBytes = 4 << 20;
inline constexpr uint64_t kFileBytesMax = uint64_t{64} << 30;  // then `put` has 1 MiB

// Returns 64 hexadecimal digits.
std::string name_of_chunk(std::string_view bytes);
bool is_chunk_name(std::string_view text);

// The parts of a text between these separators.
std::vector<std::string> split(std::string_view text, char separator);

}  // namespace wavetank
