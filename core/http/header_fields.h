// The meaning of a request's header fields, without the library that has read them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/http/exchange.h"

namespace wavetank {

// Names and values in the order of the request. A name may occur several times.
using HeaderFields = std::vector<std::pair<std::string_view, std::string_view>>;

// Names of hosts, fields and media types are compared in lower case.
std::string in_lower_case(std::string_view text);

struct BodyUse {
    bool http_1_0 = false;
    bool stored = false;                 // the method is one whose body is used
    std::optional<uint64_t> bytes = {};  // its size; nothing before it has been read
};
// The gateway takes a body as the whole value or command, byte for byte, also if it is compressed.
// Returns the refusal if the fields say that the body is only a part, or ends at an uncertain
// place.
std::optional<HttpAnswer> refuse_body(const HeaderFields& fields, BodyUse use);

// False if these bytes cannot be the first ones of a request.
bool may_begin_request(std::string_view bytes);

// How much the field Accept asks for a media type (RFC 9110, 12.5.1). More is better.
struct Acceptance {
    enum class Match : uint8_t { None, Any, Group, Exact };  // nothing, */*, text/*, text/plain
    double quality = 0;
    Match match = Match::None;
    friend auto operator<=>(const Acceptance&, const Acceptance&) = default;
};
struct Accept {
    std::string_view field;
    // Requires a type in lower case, without parameters.
    Acceptance of(std::string_view type) const;
};

}  // namespace wavetank
