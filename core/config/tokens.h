// The tokens of a file in Protobuf text format, with their positions. Protobuf's own tokenizer is
// not useful after the first error. This one continues, so that the whole file can be checked.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank {

inline constexpr char kTextNotClosed[] =
    "this text is not closed on its line; add the closing quote";

// A position in a text. Lines and columns start at 1; columns count bytes.
struct Place {
    int line = 1;
    int column = 1;
    friend auto operator<=>(const Place&, const Place&) = default;
};

struct Mistake {
    struct Correction {
        std::string text;
        bool is_example = false;  // its value is not the one that the file has
    };
    // What may replace the text from `from` to before `to`; see corrections.h.
    struct Repair {
        Place from;
        Place to;
        std::vector<Correction> corrections;
    };

    Place place;
    std::string message;  // "what is wrong; what would be right"
    Repair repair = {};
};

enum class TokenKind : unsigned char {
    Name,      // begins with a letter or _
    Number,    // begins with a digit; includes "4 KiB", and mistakes such as "5ms" and "2.5%"
    Text,      // in quotes, on one line
    OpenText,  // a text without a closing quote; it ends with the line
    Symbol,    // any other single character
    End,
};

struct Token {
    TokenKind kind;
    std::string_view text;  // as written, with quotes; of End: "the end of the file"
    Place place;

    bool is(char symbol) const { return kind == TokenKind::Symbol && text[0] == symbol; }
    bool opens() const { return is('{') || is('[') || is('<'); }
    bool closes() const { return is('}') || is(']') || is('>'); }
    // The place after it.
    Place end() const { return {place.line, place.column + static_cast<int>(text.size())}; }
};

// Divides plain text (core/text/text_file.h) into tokens; the last one is End. Comments (from # to
// the end of the line) and blanks are dropped. The tokens refer to `text`, which must outlive them.
std::vector<Token> tokenize(std::string_view text);

// The first bracket that is never closed, that closes nothing, or that is too deep inside others.
// If several blocks may lack their "}", the indentation decides: it is the block whose "}" is
// further left than the block itself.
std::optional<Mistake> find_bracket_mistake(const std::vector<Token>& tokens);

}  // namespace wavetank
