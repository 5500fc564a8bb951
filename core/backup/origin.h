// Where data comes from: which application wrote it, and after which starts of servers. Folders and
// backups store this, and servers tell each other their application.
//
// Format (core/base/bytes.h): bytes name, the three u64 of the traits, and a u64 for each start.
// One more byte follows if `has_uncommitted` is set; release 0.4.0 ignores it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/machine.h"

namespace wavetank {

struct ApplicationTraits {
    uint64_t chosen_name = 0;  // digest_of_name
    uint64_t class_name = 0;   // the same, without its lowest byte
    uint64_t verbs = 0;        // three bits for the first word of each example
};
// Zero for no name.
uint64_t digest_of_name(std::string_view name);
ApplicationTraits traits_of(const Machine& machine);
// The key-value store has had its name in every release that tells names.
bool is_key_value_store(const ApplicationTraits& traits);
// Two chosen names decide. Otherwise the class may have been renamed: two classes are one
// application if the examples of one have all verbs of the other.
bool is_same_application(const ApplicationTraits& a, const ApplicationTraits& b);

struct Origin {
    std::string name;  // of the application, for messages
    ApplicationTraits traits;
    // A server draws a number at each start. Its folder keeps the last ones, the newest first, and
    // a backup has the newest of each server. A cluster that was created again, or put back from a
    // copy of stopped servers, knows none of these. After release 0.4.0, a start has the
    // kFolderBits of the one before it.
    std::vector<uint64_t> starts = {};
    // A backup from the memory of a server may end with entries that were never committed.
    bool has_uncommitted = false;

    static constexpr std::size_t kStartsKept = 256;
    static constexpr uint64_t kFolderBits = ~uint64_t{0} << 32;
};
Origin origin_of(const Machine& machine);
std::string encode(const Origin& origin);
std::optional<Origin> decode_origin(std::string_view bytes);

// The application that wrote some data, if it is not that of `machine`. `name` is what every
// release stores: a chosen name, or in release 0.2.0 that of a class.
std::optional<std::string> other_application(const Machine& machine, const std::string& name,
                                             const std::optional<Origin>& origin);

}  // namespace wavetank
