// CRC-32C (Castagnoli: polynomial 0x1edc6f41, reflected, initial value and final xor of all ones),
// the checksum of frames. It detects every error burst of up to 32 bits. ISA-L computes it with the
// best instructions of this processor.
#pragma once

#include <isa-l/crc.h>

#include <climits>
#include <cstdint>
#include <string_view>

#include "core/base/check.h"

namespace wavetank {

// Requires less than 2 GiB.
inline uint32_t crc32c(std::string_view bytes) {
    CHECK(bytes.size() <= INT_MAX);
    // The library does not change the bytes.
    auto* const first = reinterpret_cast<unsigned char*>(const_cast<char*>(bytes.data()));
    return ~crc32_iscsi(first, static_cast<int>(bytes.size()), UINT32_MAX);
}

}  // namespace wavetank
