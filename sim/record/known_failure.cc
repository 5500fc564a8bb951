#include "sim/record/known_failure.h"

namespace wavetank {
namespace {

bool is_part_of(std::string_view text, const KnownFailure& failure) {
    const std::string& message = failure.message;
    const auto is_digit = [&](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
    const auto cuts_number = [&](std::size_t at) {
        return at > 0 && at < text.size() && is_digit(at - 1) && is_digit(at);
    };
    const bool is_line = message.starts_with("line ");
    const auto is_reference = [&](std::size_t at) {
        return failure.rule == kTimelineRule && at > 0 &&
               (is_line || text.substr(0, at).ends_with("step \""));
    };
    for (std::size_t at = text.find(message); at != std::string_view::npos;
         at = text.find(message, at + 1)) {
        if (!cuts_number(at) && !cuts_number(at + message.size()) && !is_reference(at)) return true;
    }
    return false;
}

}  // namespace

bool KnownFailure::covers(std::string_view oracle, std::string_view text) const {
    if (oracle != rule) return false;
    if (message.empty()) return true;
    std::size_t end = text.find('\n');
    if (rule == kCrashRule && end != std::string_view::npos) end = text.find('\n', end + 1);
    return is_part_of(text.substr(0, end), *this);
}

}  // namespace wavetank
