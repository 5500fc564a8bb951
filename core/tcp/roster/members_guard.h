// MembersGuard: lets an application that keeps data outside the log delay or refuse a membership
// change. The leader asks it before the core sees the request, whichever client has sent it.
#pragma once

#include <functional>
#include <set>
#include <string>

#include "core/quorum/configuration.h"

namespace wavetank {

struct MembersChange {
    uint64_t number = 0;  // is the same as long as the same request waits; never zero
    Configuration from;
    Configuration to;
    std::set<ServerId> running;  // the members of `from` that have answered the leader recently
};

struct GuardVerdict {
    enum class Kind : uint8_t { Wait, Allow, Refuse };
    Kind kind = Kind::Wait;
    std::string why;  // of a refusal, for the operator
};

// Is called in the server's loop, again and again while it returns Wait. It must not block.
using MembersGuard = std::function<GuardVerdict(const MembersChange& change)>;

}  // namespace wavetank
