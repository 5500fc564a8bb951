// Code points in UTF-8, and the characters that word processors and web pages put in the place of
// spaces, quotes and signs. A reader must name these, because a person cannot see the difference.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

void append_utf8(std::string& text, uint32_t code);
// The code point of two UTF-16 units; nothing if they are no surrogate pair.
std::optional<uint32_t> code_of_surrogates(uint32_t high, uint32_t low);

struct MisleadingCharacter {
    enum class Kind : uint8_t { Invisible, Quote, Sign };
    Kind kind;
    const char* name;    // "a no-break space"
    const char* remedy;  // "replace it with a plain space"
    uint32_t code = 0;
    std::size_t offset = 0;  // in the text
    std::size_t size = 0;    // in bytes
};
// The first such character in the text. Bytes that are no UTF-8 count as Windows-1252.
std::optional<MisleadingCharacter> find_misleading(std::string_view text);

// One line for a terminal, in which each invisible character is written as <U+200B>.
std::string visible_line(std::string_view text);

}  // namespace wavetank
