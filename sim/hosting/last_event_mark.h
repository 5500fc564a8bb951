// The process of a run prints this line when the event begins in which a server crashes. The server
// has survived what it has printed before, so only the rest can be the cause. The parent of the
// process removes the line (tools/runner/workers/worker_pool.cc).
#pragma once

#include <string_view>

namespace wavetank {

inline constexpr std::string_view kLastEventMark = "wavetank marks the last event\n";

}  // namespace wavetank
