// A command takes effect before the size of its reply is known. If no message can carry that reply,
// the client gets a short one in its place, which says so. It is not a refusal (refuse.h), because
// a refused command has changed nothing. `client` ends with 74 for it, and HTTP answers with 507.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

inline constexpr std::string_view kOmissionMark = "\x06";  // ACK
inline constexpr std::string_view kOmissionWords =
    "the command was done, but its reply is too large: it has ";

inline std::string omitted_reply(std::size_t bytes, std::size_t bytes_max) {
    return std::string(kOmissionMark).append(kOmissionWords) + std::to_string(bytes) +
           " bytes, and the limit for one reply is " + std::to_string(bytes_max);
}

// The text for people, if this reply to a command stands for one that was too large.
inline std::optional<std::string> omission_in(std::string_view reply) {
    if (!reply.starts_with(kOmissionMark)) return std::nullopt;
    reply.remove_prefix(kOmissionMark.size());
    return reply.starts_with(kOmissionWords) ? std::optional(std::string(reply)) : std::nullopt;
}

}  // namespace wavetank
