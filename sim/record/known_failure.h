// A failure that the user expects, because its defect is known and not yet fixed. The finding of
// such a failure has the verdict Pass. All other findings of the run count as usual.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/record/oracles.h"
#include "sim/record/run_record.h"

namespace wavetank {

struct KnownFailure {
    std::string rule;          // its id (oracles.h)
    std::string message = {};  // a part of the finding's message; empty: any
    std::string reason = {};   // for the reader of a result
    bool ends_run = false;

    // Whether this is the failure of a finding with this rule and message. Only the first line of
    // the message counts, because the others are states and logs, in which any words may occur. The
    // second line of a crash has its signal, so it counts too. "line 8" is no part of "line 80".
    // The message of a step may refer to another step, which does not make it that one's failure.
    bool covers(std::string_view oracle, std::string_view text) const;
    friend bool operator==(const KnownFailure&, const KnownFailure&) = default;
};

}  // namespace wavetank
