// A server that does not admit a caller sends this in place of its handshake: a frame of the kind
// Handshake with the word "REFUSED ", and then the reason as text.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

// The whole frame. A reason that is too long for it is cut.
std::string refusal_frame(const std::string& why);
// The reason, if this body of a Handshake frame is a refusal.
std::optional<std::string> reason_of_refusal_frame(std::string_view body);

}  // namespace wavetank
