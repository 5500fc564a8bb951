// Turns the bytes of a history file into UTF-8 text, and names the files that are no text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

// Returns the text without a byte order mark. It points into `bytes`, or for UTF-16 into
// `converted`. An error begins with its line.
Result<std::string_view> utf8_text(std::string_view bytes, std::string& converted);

// True if the byte at this position is the last one of a line end: LF, CR LF, or CR alone.
inline bool ends_line(std::string_view text, std::size_t at) {
    return text[at] == '\n' || (text[at] == '\r' && !text.substr(at + 1).starts_with('\n'));
}

void append_utf8(std::string& text, uint32_t code);
// The code point of two UTF-16 units; nothing if they are no surrogate pair.
std::optional<uint32_t> code_of_surrogates(uint32_t high, uint32_t low);
// Changes only ASCII letters.
std::string lower_case(std::string_view text);

}  // namespace wavetank
