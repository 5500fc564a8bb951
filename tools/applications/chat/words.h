// Reads the words of the chat's commands.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string_view>

namespace wavetank::chat {

// Removes the text up to `end` from `rest`, and returns it.
inline std::string_view cut(std::string_view& rest, char end = ' ') {
    const std::string_view piece = rest.substr(0, rest.find(end));
    rest.remove_prefix(std::min(rest.size(), piece.size() + 1));
    return piece;
}

// Zero if the text is not a number.
inline uint64_t number_in(std::string_view text) {
    uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

// Control characters could change the terminal of the reader. A newline separates messages.
inline bool is_line(std::string_view text) {
    return std::none_of(text.begin(), text.end(),
                        [](unsigned char each) { return each < ' ' || each == 127; });
}

inline bool is_name(std::string_view text) {
    return !text.empty() && is_line(text) && text.find('#') == std::string_view::npos;
}

inline bool is_group(std::string_view text) {
    return text.starts_with('#') && is_name(text.substr(1));
}

}  // namespace wavetank::chat
