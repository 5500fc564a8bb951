// A file with the digest after every event of a run. If two runs end with different digests, these
// files show the first event in which they differ.
//
// The file has only the following content. All numbers are little-endian: offset 0   8 bytes
// "WTDIGEST" offset 8   u64       the seed offset 16  u64       the number of events, n offset 24
// n * u64   the chained digest after event 1, 2, ..., n
//
// This is version 1. A later version has its digit in place of the last letter of "WTDIGEST".
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

struct EventDigests {
    uint64_t seed = 0;
    std::vector<uint64_t> digests;  // [i] is the digest after event i + 1
};

// Returns an error message, or nothing if the file was written.
std::optional<std::string> write_event_digests(const std::string& path, const EventDigests& run);
Result<EventDigests> read_event_digests(const std::string& path);

// Returns the number (from 1) of the first event after which the digests differ, or that only one
// of the runs has. Returns nothing if both runs are equal.
std::optional<uint64_t> first_different_event(std::span<const uint64_t> a,
                                              std::span<const uint64_t> b);

}  // namespace wavetank
