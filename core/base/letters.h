// Small changes to a word or a line that a person wrote.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace wavetank {

// Without spaces, tabs and line ends at either end.
inline std::string_view trimmed(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
    return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

// Changes only ASCII letters.
inline std::string lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return lower;
}

// A longer text is cut between two characters of UTF-8, and ends with "...". Requires that
// `bytes_max` is at least 3.
inline std::string cut_to(std::string_view text, std::size_t bytes_max) {
    if (text.size() <= bytes_max) return std::string(text);
    std::size_t size = bytes_max - 3;
    while (size > 0 && (text[size] & 0xC0) == 0x80) --size;
    return std::string(text.substr(0, size)) + "...";
}

}  // namespace wavetank
