// Computes times.
#include "sim/kernel/bandwidth.h"

#include <algorithm>

#include "core/base/check.h"

namespace wavetank {
namespace {

constexpr Duration kLongest = seconds(1000 * 3600);

}  // namespace

Duration transfer_time(uint64_t bytes, uint64_t bytes_per_second) {
    CHECK(bytes_per_second > 0);
    constexpr uint64_t kSecond = 1'000'000'000;
    // Divisions of 64 bits are much faster, and nearly always enough.
    if (bytes <= INT64_MAX / kSecond) {
        const uint64_t nanos = bytes * kSecond / bytes_per_second;
        return std::min(Duration{static_cast<int64_t>(nanos)}, kLongest);
    }
    __extension__ using WideBytes = unsigned __int128;
    const WideBytes nanos = static_cast<WideBytes>(bytes) * kSecond / bytes_per_second;
    return {static_cast<int64_t>(std::min(nanos, static_cast<WideBytes>(kLongest.nanos)))};
}

}  // namespace wavetank
