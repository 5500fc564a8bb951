// A table of ranges of code points.
#include "core/text/characters.h"

#include <fmt/format.h>

#include <bit>

#include "core/base/text.h"

namespace wavetank {
namespace {

using Kind = MisleadingCharacter::Kind;

constexpr const char* kUseSpace = "replace it with a plain space";
constexpr const char* kUseMinus = "replace it with -";
constexpr const char* kRemove = "remove it";
constexpr MisleadingCharacter kControl{Kind::Invisible, "a control character", kRemove};
constexpr MisleadingCharacter kNoBreak{Kind::Invisible, "a no-break space", kUseSpace};
constexpr MisleadingCharacter kOtherSpace{Kind::Invisible, "a typographic space", kUseSpace};
constexpr MisleadingCharacter kNoWidth{Kind::Invisible, "an invisible space", kRemove};
constexpr MisleadingCharacter kDirection{Kind::Invisible, "an invisible direction mark", kRemove};
constexpr MisleadingCharacter kSeparator{Kind::Invisible, "a line separator of Unicode",
                                         "replace it with a plain line end"};
constexpr MisleadingCharacter kCurly{Kind::Quote, "a curly quote", "use straight quotes (\")"};

struct CodeRange {
    uint32_t first;
    uint32_t last;
    MisleadingCharacter what;
};
constexpr CodeRange kMisleading[] = {
    {0x00, 0x08, kControl},
    {0x1b, 0x1b, {Kind::Invisible, "a terminal's colour code", "save the text without colours"}},
    {0x0a, 0x1f, kControl},
    {0x85, 0x85, kSeparator},
    {0x7f, 0x9f, kControl},
    {0xa0, 0xa0, kNoBreak},
    {0xab, 0xab, kCurly},
    {0xad, 0xad, {Kind::Invisible, "a soft hyphen", kRemove}},
    {0xbb, 0xbb, kCurly},
    {0x2000, 0x200a, kOtherSpace},
    {0x200b, 0x200d, kNoWidth},
    {0x200e, 0x200f, kDirection},
    {0x2010, 0x2015, {Kind::Sign, "a dash", kUseMinus}},
    {0x2018, 0x201f, kCurly},
    {0x2028, 0x2029, kSeparator},
    {0x202a, 0x202e, kDirection},
    {0x202f, 0x202f, kNoBreak},
    {0x205f, 0x205f, kOtherSpace},
    {0x2060, 0x2064, kNoWidth},
    {0x2066, 0x2069, kDirection},
    {0x2212, 0x2212, {Kind::Sign, "a typographic minus", kUseMinus}},
    {0x3000, 0x3000, kOtherSpace},
    {0xfeff, 0xfeff, {Kind::Invisible, "a byte order mark", kRemove}},
    {0xff0c, 0xff0c, {Kind::Sign, "a full-width comma", "replace it with ,"}},
    {0xff1a, 0xff1a, {Kind::Sign, "a full-width colon", "replace it with :"}},
};

// Only quotes and dashes are told apart from the control characters of Latin-1.
uint32_t code_of_windows_1252(unsigned char byte) {
    constexpr uint32_t kFrom91[] = {0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014};
    if (byte >= 0x91 && byte <= 0x97) return kFrom91[byte - 0x91];
    if (byte == 0x84) return 0x201e;
    return byte >= 0x80 && byte < 0xa0 ? 0xfffd : byte;
}

struct CodeAndSize {
    uint32_t code;
    std::size_t size;
};
// Requires a text that is not empty.
CodeAndSize first_code(std::string_view text) {
    const auto lead = static_cast<unsigned char>(text[0]);
    const auto size = static_cast<std::size_t>(std::countl_one(lead));
    const CodeAndSize single{code_of_windows_1252(lead), 1};
    if (size < 2 || size > 4 || size > text.size()) return single;
    uint32_t code = lead & (0x7fU >> size);
    for (const char next : text.substr(1, size - 1)) {
        if ((next & 0xc0) != 0x80) return single;
        code = code << 6 | (static_cast<unsigned char>(next) & 0x3fU);
    }
    return {code, size};
}

}  // namespace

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

std::optional<MisleadingCharacter> find_misleading(std::string_view text) {
    for (std::size_t at = 0; at < text.size();) {
        if (text[at] >= ' ' && text[at] <= '~') {
            ++at;
            continue;
        }
        const auto [code, size] = first_code(text.substr(at));
        for (const auto& [first, last, what] : kMisleading) {
            if (code < first || code > last) continue;
            return MisleadingCharacter{what.kind, what.name, what.remedy, code, at, size};
        }
        at += size;
    }
    return std::nullopt;
}

std::string visible_line(std::string_view text) {
    std::string line;
    while (const std::optional<MisleadingCharacter> found = find_misleading(text)) {
        line += text.substr(0, found->offset);
        if (found->kind == Kind::Invisible) {
            line += fmt::format("<U+{:04X}>", found->code);
        } else {
            append_utf8(line, found->code);
        }
        text.remove_prefix(found->offset + found->size);
    }
    return printable(line.append(text));
}

}  // namespace wavetank
