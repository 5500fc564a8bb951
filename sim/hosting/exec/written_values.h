// The values that clients have sent in one run. They tell a damaged value, which the check of
// linearizability must get, from an error that only fits the user's pattern for a value.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

#include "sim/hosting/exec/client_protocol.h"

namespace wavetank {

class WrittenValues {
 public:
    void add(std::string_view value) { heads_.emplace(head_of(value)); }
    // Only the first bytes of a long value count.
    bool has(std::string_view value) const { return heads_.contains(head_of(value)); }

    // False if this answer to a read may be an error. It learns from the answers that it gets.
    bool is_surely_value(const ServerAnswer& answer) {
        if (answer.doubt == ServerAnswer::Doubt::None) return true;
        if (answer.doubt == ServerAnswer::Doubt::BareBody) return resembles_one(answer.text);
        std::string frame = answer.whole;
        if (const std::size_t at = frame.find(answer.word); at != frame.npos)
            frame.erase(at, answer.word.size());
        std::erase_if(frame, [](char c) { return c >= '0' && c <= '9'; });
        if (has(answer.text)) frames_.insert(frame);
        return frames_.contains(frame);
    }

 private:
    static std::string_view head_of(std::string_view value) { return value.substr(0, 64); }

    // A value that is cut off, continued or zeroed does.
    bool resembles_one(std::string_view text) const {
        constexpr std::size_t kTellingBytesMin = 3;
        if (has(text) || text.find('\0') != text.npos) return true;
        return std::ranges::any_of(heads_, [&](const std::string& head) {
            return head.starts_with(text) ||
                   (head.size() >= kTellingBytesMin && text.starts_with(head));
        });
    }

    std::set<std::string, std::less<>> heads_;
    std::set<std::string> frames_;  // the answers around written values, without their numbers
};

}  // namespace wavetank
