// The first bytes of a file tell its format and its encoding.
#include "sim/histories/history_text.h"

#include <fmt/format.h>

#include <utility>

namespace wavetank {
namespace {

constexpr std::pair<std::string_view, const char*> kOtherFormats[] = {
    {"\x1f\x8b", "compressed with gzip; use: zcat FILE | wavetank check-history -"},
    {"\x28\xb5\x2f\xfd", "compressed with zstd; use: zstdcat FILE | wavetank check-history -"},
    {"\xfd\x37zXZ", "compressed with xz; use: xzcat FILE | wavetank check-history -"},
    {"BZh", "compressed with bzip2; use: bzcat FILE | wavetank check-history -"},
    {"PK\x03\x04", "a zip archive; unpack it"},
    {std::string_view("\xff\xfe\0\0", 4), "in UTF-32; save it as UTF-8"},
    {std::string_view("\0\0\xfe\xff", 4), "in UTF-32; save it as UTF-8"}};

Error error_after(std::string_view text_before, const char* what) {
    uint64_t line = 1;
    for (std::size_t at = 0; at < text_before.size(); ++at) {
        if (ends_line(text_before, at)) ++line;
    }
    return Error{fmt::format("line {}: {}", line, what)};
}

// Which byte of a UTF-16 unit is the high one; nothing for another encoding. Without a byte order
// mark, UTF-16 shows in the first two characters, which are ASCII.
std::optional<std::size_t> high_byte_of_utf16(std::string_view bytes) {
    if (bytes.starts_with("\xff\xfe")) return 1;
    if (bytes.starts_with("\xfe\xff")) return 0;
    if (bytes.size() < 4) return std::nullopt;
    for (const std::size_t high : {0U, 1U}) {
        const std::size_t low = 1 - high;
        if (bytes[high] == 0 && bytes[high + 2] == 0 && bytes[low] != 0 && bytes[low + 2] != 0) {
            return high;
        }
    }
    return std::nullopt;
}

std::string from_utf16(std::string_view bytes, std::size_t high) {
    const auto unit = [&](std::size_t at) -> uint32_t {
        if (at + 1 >= bytes.size()) return 0;
        return static_cast<unsigned char>(bytes[at + high]) * 256U +
               static_cast<unsigned char>(bytes[at + 1 - high]);
    };
    std::string text;
    for (std::size_t at = 0; at + 1 < bytes.size();) {
        const std::optional<uint32_t> both = code_of_surrogates(unit(at), unit(at + 2));
        append_utf8(text, both.value_or(unit(at)));
        at += both ? 4U : 2U;
    }
    return text;
}

}  // namespace

Result<std::string_view> utf8_text(std::string_view bytes, std::string& converted) {
    for (const auto& [beginning, name] : kOtherFormats) {
        if (bytes.starts_with(beginning)) return Error{fmt::format("line 1: the file is {}", name)};
    }
    std::string_view text = bytes;
    if (const auto high = high_byte_of_utf16(bytes)) {
        converted = from_utf16(bytes, *high);
        text = converted;
        // Appended UTF-8 would become other characters, and a log would lose these lines. It
        // shows in an odd size, or in a last line feed that has only one byte.
        bool mixed = bytes.size() % 2 != 0;
        if (!mixed) mixed = bytes.back() == '\n' && bytes[bytes.size() - 2] != 0;
        if (mixed)
            return error_after(text,
                               "the file begins in UTF-16, but is cut or ends in another encoding");
    }
    if (const std::size_t zero = text.find('\0'); zero != std::string_view::npos) {
        return error_after(text.substr(0, zero),
                           "a zero byte: the file is binary, is damaged, or mixes encodings");
    }
    while (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    return text;
}

void append_utf8(std::string& text, uint32_t code) {
    constexpr uint32_t kFirstByte[] = {0x00, 0xc0, 0xe0, 0xf0};
    uint32_t following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    text.push_back(static_cast<char>(kFirstByte[following] | code >> (6 * following)));
    while (following-- > 0)
        text.push_back(static_cast<char>(0x80 | (code >> (6 * following) & 0x3f)));
}

std::optional<uint32_t> code_of_surrogates(uint32_t high, uint32_t low) {
    if ((high & 0xfc00) != 0xd800 || (low & 0xfc00) != 0xdc00) return std::nullopt;
    return 0x10000 + ((high & 0x3ff) << 10 | (low & 0x3ff));
}

std::string lower_case(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return lower;
}

}  // namespace wavetank
