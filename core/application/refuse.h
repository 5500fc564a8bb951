// How an application refuses a command or a query. The reply then has a mark before its text.
// `client` prints the text and ends with 1, and HTTP answers with 409. An application that returns
// texts of users should not accept any that begin with the mark.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

inline constexpr std::string_view kRefusalMark = "\x15refused: ";  // NAK

// To be returned by `apply` or `query`. A refused command must have changed nothing.
inline std::string refuse(std::string_view why) {
    return std::string(kRefusalMark) + std::string(why);
}

// The key-value store refuses what another application's client sends with this reply. It has no
// mark, because replies are part of the replicated state, and earlier releases give the same one.
inline constexpr std::string_view kNoKeyValueCommand =
    "this is a key-value store, and this is not one of its commands";
inline constexpr std::string_view kMayBeDoneElsewhere =
    "but the command is in the log, so servers with the right program carry it out";

// The reason, if this reply is a refusal.
inline std::optional<std::string> refusal_in(std::string_view reply) {
    if (reply == kNoKeyValueCommand) return std::string(reply);
    if (!reply.starts_with(kRefusalMark)) return std::nullopt;
    return std::string(reply.substr(kRefusalMark.size()));
}

// The refusal of something that no reply to a client could carry, such as "the answer".
inline constexpr std::string_view kTooLarge = "too large: ";
inline std::string refuse_size(std::string_view what, std::size_t bytes, std::size_t bytes_max) {
    return refuse(std::string(kTooLarge).append(what) + " would have " + std::to_string(bytes) +
                  " bytes, and the limit for one reply is " + std::to_string(bytes_max));
}
inline std::optional<std::string> refused_size_in(std::string_view reply) {
    std::optional<std::string> why = refusal_in(reply);
    return why && why->starts_with(kTooLarge) ? why : std::nullopt;
}

// A reply or a refusal as text for people.
inline std::string reply_text(std::string_view reply) {
    return refusal_in(reply).value_or(std::string(reply));
}

}  // namespace wavetank
