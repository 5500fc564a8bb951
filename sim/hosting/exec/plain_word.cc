#include "sim/hosting/exec/plain_word.h"

#include <fmt/format.h>

#include <cctype>
#include <charconv>

namespace wavetank {

std::string plain_word_of(wt_bytes bytes) {
    if (bytes.size == 0) return "~";
    std::string word;
    for (const char c : std::string_view(static_cast<const char*>(bytes.data), bytes.size)) {
        const auto byte = static_cast<unsigned char>(c);
        if ((byte < 128 && std::isalnum(byte) != 0) || c == '_' || c == '.') {
            word += c;
        } else {
            word += fmt::format("~{:02x}", byte);
        }
    }
    return word;
}

std::optional<std::string> bytes_of_plain_word(std::string_view word) {
    std::string bytes;
    for (std::size_t i = 0; i < word.size(); ++i) {
        if (word[i] != '~') {
            bytes += word[i];
        } else if (i + 2 < word.size()) {
            unsigned char byte = 0;
            std::from_chars(&word[i + 1], &word[i + 1] + 2, byte, 16);
            bytes += static_cast<char>(byte);
            i += 2;
        }
    }
    if (plain_word_of(wt_of(bytes.data(), bytes.size())) != word) return std::nullopt;
    return bytes;
}

}  // namespace wavetank
