// A failure that the user expects, because its defect is known and not yet fixed. The finding of
// such a failure has the verdict Pass. All other findings of the run count as usual.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sim/record/oracles.h"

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
    bool covers(std::string_view oracle, std::string_view text) const {
        if (oracle != rule) return false;
        if (message.empty()) return true;
        std::size_t end = text.find('\n');
        if (rule == kCrashRule && end != std::string_view::npos) end = text.find('\n', end + 1);
        text = text.substr(0, end);
        const auto is_digit = [&](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
        const auto cuts_number = [&](std::size_t at) {
            return at > 0 && at < text.size() && is_digit(at - 1) && is_digit(at);
        };
        const bool is_line = message.starts_with("line ");
        const auto is_reference = [&](std::size_t at) {
            return rule == kTimelineRule && at > 0 &&
                   (is_line || text.substr(0, at).ends_with("step \""));
        };
        for (std::size_t at = text.find(message); at != std::string_view::npos;
             at = text.find(message, at + 1)) {
            if (!cuts_number(at) && !cuts_number(at + message.size()) && !is_reference(at))
                return true;
        }
        return false;
    }
    friend bool operator==(const KnownFailure&, const KnownFailure&) = default;
};

}  // namespace wavetank
