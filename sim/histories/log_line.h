// A log has events among other messages, so its reader must skip lines. These functions keep it
// from skipping an event in silence.
#pragma once

#include <string>
#include <string_view>

#include "sim/histories/stamp.h"

namespace wavetank {

// True if the text seems to have an event of a client, or the beginning of one: in capitals,
// without colons, wrapped, with an unknown type, or as a map. False for the analysis at the end of
// Jepsen's logs, whose maps are indented.
bool looks_like_event(std::string_view text);

// The first date in the text that stands before an event.
Stamp time_of_log_line(std::string_view before_event);

}  // namespace wavetank
