// Looks at single tokens, and counts the lines of each cause.
#include "core/config/foreign_marks.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "core/base/text.h"
#include "core/text/characters.h"

namespace wavetank {
namespace {

struct ForeignMark {
    std::string_view cause;
    Mistake mistake;
    bool spoils_line = false;  // the rest of its line is a comment or a text
    int last_line = 0;
    uint64_t more_lines = 0;
};

// Requires that the token is not the last one.
std::optional<ForeignMark> comment_at(const std::vector<Token>& tokens, std::size_t at) {
    const Token& token = tokens[at];
    const bool is_in_url = at > 0 && tokens[at - 1].is(':') && tokens[at - 1].end() == token.place;
    if (!token.is('/') || token.end() != tokens[at + 1].place || is_in_url) return std::nullopt;
    if (tokens[at + 1].is('/')) {
        return ForeignMark{"//", {token.place, "comments begin with #; replace // with #"}, true};
    }
    if (!tokens[at + 1].is('*')) return std::nullopt;
    return ForeignMark{
        "/*",
        {token.place, "there are no /* */ comments; begin each line of a comment with #"},
        true};
}

std::optional<ForeignMark> character_in(const Token& token) {
    using Kind = MisleadingCharacter::Kind;
    std::optional<MisleadingCharacter> found;
    Place place = token.place;
    if (token.kind == TokenKind::Symbol) {
        found = find_misleading(token.text);
        if (found && found->offset > 0) found.reset();
    }
    // A text may be closed with a curly quote.
    for (std::string_view rest = token.text; token.kind == TokenKind::OpenText;) {
        found = find_misleading(rest);
        if (!found || found->kind == Kind::Quote) break;
        rest.remove_prefix(found->offset + found->size);
        place.column += static_cast<int>(found->offset + found->size);
    }
    if (!found) return std::nullopt;
    place.column += static_cast<int>(found->offset);
    return ForeignMark{
        found->name,
        {place, fmt::format("this is {} (U+{:04X}); {}", found->name, found->code, found->remedy)},
        found->kind == Kind::Quote};
}

}  // namespace

std::vector<Mistake> find_foreign_marks(const std::vector<Token>& tokens) {
    std::vector<ForeignMark> causes;
    int spoilt_line = 0;
    for (std::size_t at = 0; at + 1 < tokens.size(); ++at) {
        if (!is_utf8(tokens[at].text))
            return {{tokens[at].place, fmt::format("this is not UTF-8; {}", kUseUtf8)}};
        const int line = tokens[at].place.line;
        if (line == spoilt_line) continue;
        std::optional<ForeignMark> mark = comment_at(tokens, at);
        if (!mark) mark = character_in(tokens[at]);
        if (!mark) continue;
        if (mark->spoils_line) spoilt_line = line;
        auto known = std::ranges::find(causes, mark->cause, &ForeignMark::cause);
        if (known == causes.end()) {
            known = causes.insert(causes.end(), *std::move(mark));
        } else if (known->last_line != line) {
            ++known->more_lines;
        }
        known->last_line = line;
    }
    std::vector<Mistake> mistakes;
    for (ForeignMark& each : causes) {
        if (each.more_lines > 0) {
            each.mistake.message +=
                ", here and in " + counted(each.more_lines, "more line", "more lines");
        }
        mistakes.push_back(std::move(each.mistake));
    }
    return mistakes;
}

}  // namespace wavetank
