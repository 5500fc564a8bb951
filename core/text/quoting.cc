// The rules of Markdown are those of CommonMark, and GitHub's for tables, links and formulas.
#include "core/text/quoting.h"

#include <algorithm>

#include "core/base/letters.h"
#include "core/base/text.h"

namespace wavetank {
namespace {

bool is_letter_or_digit(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

bool is_markup(std::string_view line, std::size_t at) {
    const std::string_view before = line.substr(0, at);
    const char next = at + 1 < line.size() ? line[at + 1] : ' ';
    switch (line[at]) {
        case '_':  // within a word it is no emphasis
            return at == 0 || !is_letter_or_digit(before.back()) || !is_letter_or_digit(next);
        case '<':
        case '&':
            return next != ' ';
        case '>':
            return at == 0;
        case '-':  // a list or a rule
        case '+':
            return at == 0 && (next == ' ' || next == line[at]);
        case '.':  // a numbered list, or a link without brackets
        case ')':
            if (before.ends_with("www")) return true;
            return at > 0 && next == ' ' &&
                   before.find_first_not_of("0123456789") == std::string_view::npos;
        case ':':
            return line.substr(at).starts_with("://");
        default:
            return std::string_view("\\`*[]|~#$").find(line[at]) != std::string_view::npos;
    }
}

bool may_be_formula(std::string_view text) {
    text = trimmed(text);
    if (text.find_first_of("=+-@") != 0) return false;
    const auto is_of_amount = [](char c) { return is_letter_or_digit(c) || c == '.' || c == '%'; };
    return !text.starts_with('-') || text.find_first_of("0123456789") != 1 ||
           !std::all_of(text.begin() + 1, text.end(), is_of_amount);
}

}  // namespace

std::string single_line(std::string_view text) {
    std::string line = printable(text);
    for (char& c : line) {
        if (c == '\n' || c == '\t') c = ' ';
    }
    return line;
}

std::string markdown_word(std::string_view text) {
    const std::string whole = single_line(text);
    const std::string_view line = trimmed(whole);  // an indented line is code
    std::string out;
    for (std::size_t at = 0; at < line.size(); ++at) {
        if (!is_markup(line, at)) {
            out += line[at];
        } else if (line[at] == '<' || line[at] == '&') {  // older programs know no \<
            out += line[at] == '<' ? "&lt;" : "&amp;";
        } else {
            out += {'\\', line[at]};
        }
    }
    return out;
}

std::string csv_word(std::string_view text) {
    std::string field = (may_be_formula(text) ? "'" : "") + printable(text);
    // In some countries, spreadsheets divide at semicolons.
    if (field.find_first_of(",;\"\t\n") == std::string::npos) return field;
    std::string out = "\"";
    for (const char c : field) {
        if (c == '"') out += '"';
        out += c;
    }
    return out + "\"";
}

}  // namespace wavetank
