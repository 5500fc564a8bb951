// Keys and values as words that need no quoting in a line, a URL or JSON. Letters, digits, '_' and
// '.' stay as they are. Any other byte becomes '~' and two hexadecimal digits. The empty text is
// "~".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/system/wavetank_system.h"

namespace wavetank {

// All such words, for a TextPattern.
inline constexpr std::string_view kPlainWordExpression = "[0-9A-Za-z_.~]+";

std::string plain_word_of(wt_bytes bytes);
// Nothing if plain_word_of never returns this word.
std::optional<std::string> bytes_of_plain_word(std::string_view word);

}  // namespace wavetank
