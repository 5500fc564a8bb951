// The target of an HTTP request (RFC 9112, 3.2), split into path and query. Percent-encoding stands
// for bytes, not for text, because keys may contain any bytes.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

struct RequestTarget {
    std::string path;  // begins with a slash; still percent-encoded
    // Names and values, decoded, in their order. No name occurs twice. "?raw" has an empty value. A
    // plus sign stands for a blank, as in an HTML form, unless the value writes its blanks as %20.
    std::vector<std::pair<std::string, std::string>> query;

    // Null if there is no such name.
    const std::string* find(std::string_view name) const;
};

// Accepts "/path?query" and "http://host/path?query".
Result<RequestTarget> parse_target(std::string_view text);

// "%2f" becomes "/". An error if two hexadecimal digits do not follow a percent sign.
Result<std::string> percent_decoded(std::string_view text);

}  // namespace wavetank
