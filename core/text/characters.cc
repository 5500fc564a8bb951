// A table of ranges of code points.
#include "core/text/characters.h"

#include <fmt/format.h>

#include <boost/locale/utf.hpp>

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

// Takes one character. Requires a text that is not empty. Nothing if it is no UTF-8.
std::optional<uint32_t> take_code(std::string_view& text) {
    namespace utf = boost::locale::utf;
    const char* next = text.data();
    const utf::code_point code = utf::utf_traits<char>::decode(next, text.data() + text.size());
    if (code == utf::illegal || code == utf::incomplete) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(next - text.data()));
    return code;
}

}  // namespace

bool is_utf8(std::string_view text) {
    while (!text.empty()) {
        if (!take_code(text)) return false;
    }
    return true;
}

std::optional<MisleadingCharacter> find_misleading(std::string_view text) {
    for (std::string_view rest = text; !rest.empty();) {
        const std::size_t at = text.size() - rest.size();
        const std::optional<uint32_t> code = take_code(rest);
        if (!code) {
            return MisleadingCharacter{Kind::NoUtf8, "a byte that is not UTF-8",
                                       kUseUtf8,     static_cast<unsigned char>(rest[0]),
                                       at,           1};
        }
        if (*code >= ' ' && *code <= '~') continue;
        for (const auto& [first, last, what] : kMisleading) {
            if (*code < first || *code > last) continue;
            const std::size_t size = text.size() - rest.size() - at;
            return MisleadingCharacter{what.kind, what.name, what.remedy, *code, at, size};
        }
    }
    return std::nullopt;
}

std::string visible_line(std::string_view text) {
    std::string line;
    while (const std::optional<MisleadingCharacter> found = find_misleading(text)) {
        line += text.substr(0, found->offset);
        line += found->kind == Kind::Invisible ? fmt::format("<U+{:04X}>", found->code)
                : found->kind == Kind::NoUtf8
                    ? fmt::format("<0x{:02X}>", found->code)
                    : std::string(text.substr(found->offset, found->size));
        text.remove_prefix(found->offset + found->size);
    }
    return printable(line.append(text));
}

}  // namespace wavetank
