// Valid UTF-8, and the characters that word processors and web pages put in the place of
// spaces, quotes and signs. A reader must name these, because a person cannot see the difference.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

inline constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

bool is_utf8(std::string_view text);
// What a person can do about a file for which that is false.
inline constexpr const char* kUseUtf8 =
    "convert the file, from Latin-1 for example with: iconv -f WINDOWS-1252 -t UTF-8 FILE >NEW";

struct MisleadingCharacter {
    enum class Kind : uint8_t { Invisible, Quote, Sign, NoUtf8 };
    Kind kind;
    const char* name;        // "a no-break space"
    const char* remedy;      // "replace it with a plain space"
    uint32_t code = 0;       // for NoUtf8, the byte
    std::size_t offset = 0;  // in the text
    std::size_t size = 0;    // in bytes
};
// The first such character in the text, or the first byte that is no UTF-8.
std::optional<MisleadingCharacter> find_misleading(std::string_view text);

// One line for a terminal, in which each invisible character is written as <U+200B>, and each
// byte that is no UTF-8 as <0xFC>.
std::string visible_line(std::string_view text);

}  // namespace wavetank
