// What a story, a narration or a page may say about a server's log. The other facts of a library's
// server are zeros or copies, and must be told as "not shown".
#pragma once

#include "sim/world/capabilities.h"

namespace wavetank {

struct ShownFacts {
    bool entries = true;  // the term of each one
    bool log_end = true;  // also its members, and a commit index of its own
    bool commit = true;   // an index that is at least committed

    static constexpr ShownFacts of(const Capabilities& can) {
        return {.entries = can.shows_log,
                .log_end = can.shows_indexes && !can.shows_only_applied && !can.shows_only_commit,
                .commit = can.shows_indexes};
    }
};

}  // namespace wavetank
