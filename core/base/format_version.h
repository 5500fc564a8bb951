// Every stored format has a version. A program reads all versions up to its own, and refuses a
// newer one before it changes anything. docs/upgrade.md lists the formats.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/result.h"

namespace wavetank {

struct FormatVersion {
    uint64_t found = 0;
    uint64_t newest = 0;  // that this program knows
};

// An error if `what`, for example the path of a file, has a newer version.
inline std::optional<Error> refuse_newer(const std::string& what, const FormatVersion& version) {
    if (version.found <= version.newest) return std::nullopt;
    return Error{what + " has version " + std::to_string(version.found) +
                 ", this program knows versions up to " + std::to_string(version.newest) +
                 ": use the newer program that wrote it"};
}

}  // namespace wavetank
