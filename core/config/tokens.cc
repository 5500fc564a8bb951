// Divides a text into tokens, and checks its brackets.
#include "core/config/tokens.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/units.h"

namespace wavetank {
namespace {

constexpr std::size_t kDepthMax = 32;
constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kWord =
    "0123456789.%_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

// The length of the text in quotes at the beginning of `rest`, up to the end of the line.
std::size_t quoted(std::string_view rest, TokenKind* kind) {
    *kind = TokenKind::OpenText;
    for (std::size_t i = 1; i < rest.size() && rest[i] != '\n'; ++i) {
        if (rest[i] == rest[0]) {
            *kind = TokenKind::Text;
            return i + 1;
        }
        if (rest[i] == '\\' && i + 1 < rest.size() && rest[i + 1] != '\n') ++i;
    }
    return std::min(rest.find('\n'), rest.size());
}

// The length of the number at the beginning of `rest`, with the unit of a size: "4 KiB", "1MB/s".
std::size_t number_length(std::string_view rest) {
    const auto end_of = [&](std::string_view letters, std::size_t from) {
        return std::min(rest.find_first_not_of(letters, from), rest.size());
    };
    std::size_t length = end_of(kWord, 0);
    const std::size_t unit = end_of(" \t", length);
    const std::size_t after_unit = end_of(kWord, unit);
    const bool is_field = rest.substr(end_of(" \t", after_unit)).starts_with(':');
    if (after_unit > unit && !is_field && bytes_in(rest.substr(0, after_unit))) length = after_unit;
    const bool is_rate = rest.substr(length).starts_with("/s") && bytes_in(rest.substr(0, length));
    return is_rate ? length + 2 : length;
}

Mistake never_closed(const std::vector<Token>& tokens, std::size_t open) {
    for (const Token& token : tokens) {  // it may contain the bracket
        if (token.kind == TokenKind::OpenText) return {token.place, kTextNotClosed};
    }
    // A block is identified by the name before its bracket; there may be a colon between them.
    std::size_t name = open;
    while (name > 0 && name + 2 > open && tokens[name].kind != TokenKind::Name) --name;
    const Token& bracket = tokens[open];
    const char* closing = bracket.is('{') ? "}" : bracket.is('[') ? "]" : ">";
    const bool named = tokens[name].kind == TokenKind::Name;
    return {tokens[named ? name : open].place,
            fmt::format("\"{}{}\" is opened at line {} and never closed; add \"{}\"",
                        named ? std::string(tokens[name].text) + " " : "", bracket.text,
                        bracket.place.line, closing)};
}

}  // namespace

std::vector<Token> tokenize(std::string_view text) {
    std::vector<Token> tokens;
    int line = 1;
    std::size_t line_start = 0;
    std::size_t at = 0;
    while (true) {
        at = std::min(text.find_first_not_of(" \t\r\f\v", at), text.size());
        const Place place{line, static_cast<int>(at - line_start) + 1};
        if (at == text.size()) {
            tokens.push_back({TokenKind::End, "the end of the file", place});
            return tokens;
        }
        const std::string_view rest = text.substr(at);
        TokenKind kind = TokenKind::Symbol;
        std::size_t length = 1;
        if (rest[0] == '\n') {
            ++line;
            line_start = ++at;
            continue;
        }
        if (rest[0] == '#') {
            at = std::min(text.find('\n', at), text.size());
            continue;
        }
        if (kDigits.find(rest[0]) != kDigits.npos) {
            kind = TokenKind::Number;
            length = number_length(rest);
        } else if (kWord.find(rest[0]) != kWord.npos) {
            kind = TokenKind::Name;
            length = std::min(rest.find_first_not_of(kWord), rest.size());
        } else if (rest[0] == '"' || rest[0] == '\'') {
            length = quoted(rest, &kind);
        } else {  // one character of UTF-8
            while (length < rest.size() && (rest[length] & 0xC0) == 0x80) ++length;
        }
        tokens.push_back({kind, rest.substr(0, length), place});
        at += length;
    }
}

std::optional<Mistake> find_bracket_mistake(const std::vector<Token>& tokens) {
    struct Opened {
        std::size_t token = 0;
        int indent = 0;  // column of the first token in its line
    };
    std::vector<Opened> open;
    std::optional<std::size_t> suspect;
    Place first;  // token of its line
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        const Token& token = tokens[i];
        const Place place = token.place;
        if (place.line != first.line) first = place;
        if (token.opens()) {
            open.push_back({i, first.column});
            if (open.size() <= kDepthMax) continue;
            return Mistake{
                place,
                fmt::format("blocks stand in each other more than {} deep; use fewer", kDepthMax)};
        }
        if (!token.closes()) continue;
        if (open.empty()) {
            return Mistake{place,
                           fmt::format("this \"{}\" closes nothing; remove it, or look for a "
                                       "block above that was closed too early",
                                       token.text)};
        }
        const Opened last = open.back();
        open.pop_back();
        const Token& opening = tokens[last.token];
        // '[' and ']', '{' and '}', '<' and '>' are two apart.
        if (token.text[0] != opening.text[0] + 2) return never_closed(tokens, last.token);
        const bool outdented =
            place == first && opening.place.line != place.line && place.column < last.indent;
        if (outdented && !suspect) suspect = last.token;
    }
    if (open.empty()) return std::nullopt;
    return never_closed(tokens, suspect.value_or(open.back().token));
}

}  // namespace wavetank
