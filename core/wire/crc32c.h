// CRC-32C (Castagnoli: polynomial 0x1edc6f41, reflected, initial value and final xor of all ones),
// the checksum of frames. It detects every error burst of up to 32 bits. ISA-L computes it with the
// best instructions of this processor.
#pragma once

#include <isa-l/crc.h>

#include <climits>
#include <cstdint>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/check.h"

namespace wavetank {

#ifdef __x86_64__
// For a short frame, the library takes longer to choose its way than this does.
[[gnu::target("sse4.2")]] inline uint32_t crc32c_of_short(std::string_view bytes) {
    uint64_t wide = UINT32_MAX;
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
        wide = __builtin_ia32_crc32di(wide, Decoder(bytes).u64());
    }
    auto crc = static_cast<uint32_t>(wide);
    for (const char byte : bytes) crc = __builtin_ia32_crc32qi(crc, static_cast<uint8_t>(byte));
    return ~crc;
}
#endif

// Requires less than 2 GiB.
inline uint32_t crc32c(std::string_view bytes) {
#ifdef __x86_64__
    if (bytes.size() <= 128 && __builtin_cpu_supports("sse4.2")) return crc32c_of_short(bytes);
#endif
    CHECK(bytes.size() <= INT_MAX);
    // The library does not change the bytes.
    auto* const first = reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data()));
    return ~crc32_iscsi(first, static_cast<int>(bytes.size()), UINT32_MAX);
}

}  // namespace wavetank
