// One function for each kind of value.
#include "sim/histories/edn.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <charconv>
#include <iterator>

#include "core/text/characters.h"
#include "sim/histories/edn_number.h"

namespace wavetank {
namespace {

constexpr std::string_view kEdnBlanks = " ,\t\r\n";
constexpr std::string_view kEndsAtom = " ,\t\r\n()[]{}\";";
constexpr std::string_view kEndsJsonAtom = " ,\t\r\n[]{}\":";

char closing_of(char opening) {
    return opening == '(' ? ')' : opening == '[' ? ']' : '}';
}

bool opens(char c) {
    return c == '(' || c == '[' || c == '{';
}

bool closes(char c) {
    return c == ')' || c == ']' || c == '}';
}

// The UTF-16 unit of an escape \uXXXX at the beginning of the text.
std::optional<uint16_t> escaped_unit(std::string_view text) {
    if (text.size() < 6 || !text.starts_with("\\u")) return std::nullopt;
    uint16_t unit = 0;
    const char* const end = text.data() + 6;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) return std::nullopt;
    return unit;
}

// Appends what the escape at the beginning of `text` stands for, and returns its length.
std::size_t append_escape(std::string& out, std::string_view text) {
    if (const auto unit = escaped_unit(text)) {
        using Utf16 = boost::locale::utf::utf_traits<char16_t>;
        const auto low = static_cast<uint16_t>(escaped_unit(text.substr(6)).value_or(0));
        const bool both = Utf16::is_first_surrogate(*unit) && Utf16::is_second_surrogate(low);
        boost::locale::utf::utf_traits<char>::encode(
            both ? Utf16::combine_surrogate(*unit, low) : *unit, std::back_inserter(out));
        return both ? 12 : 6;
    }
    constexpr std::string_view kNames = "ntrbf\"\\/'";
    constexpr std::string_view kMeanings = "\n\t\r\b\f\"\\/'";
    const std::size_t known = kNames.find(text[1]);
    out += known == std::string_view::npos ? text.substr(0, 2) : kMeanings.substr(known, 1);
    return 2;
}

// An atom of JSON in the spelling of EDN.
std::optional<std::string> json_atom(std::string_view atom) {
    if (atom == "null") return "nil";
    const bool is_number =
        atom.find_first_not_of("0123456789+-.eE") == std::string_view::npos && numeric_value(atom);
    if (!is_number && atom != "true" && atom != "false") return std::nullopt;
    return with_usual_spelling(atom);
}

std::string collection_text(const Edn& value, std::string (*item_text)(const Edn&)) {
    const bool is_map = value.type == Edn::Type::Map;
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < value.items.size(); ++i) {
        if (is_map && i % 2 == 1) {
            parts.back() += " " + item_text(value.items[i]);
        } else {
            parts.push_back(item_text(value.items[i]));
        }
    }
    if (value.type == Edn::Type::Sequence) return fmt::format("[{}]", fmt::join(parts, " "));
    std::sort(parts.begin(), parts.end());
    return fmt::format("{}{{{}}}", is_map ? "" : "#", fmt::join(parts, " "));
}

}  // namespace

const Edn* Edn::find(std::string_view keyword) const {
    for (std::size_t i = 0; type == Type::Map && i + 1 < items.size(); i += 2) {
        if (items[i].type == Type::Atom && items[i].text == keyword) return &items[i + 1];
    }
    return nullptr;
}

std::string edn_string(std::string_view text) {
    std::string out = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') {
            out.push_back('\\');
            out.push_back(c);
        } else if (c == '\n') {
            out += "\\n";
        } else if (static_cast<unsigned char>(c) < ' ') {
            out += fmt::format("\\u{:04x}", static_cast<unsigned char>(c));
        } else {
            out.push_back(c);
        }
    }
    return out + "\"";
}

std::string to_string(const Edn& value) {
    std::string text = value.type == Edn::Type::Atom     ? value.text
                       : value.type == Edn::Type::String ? edn_string(value.text)
                                                         : collection_text(value, to_string);
    if (!value.tag.empty()) text.insert(0, value.tag + " ");
    return text;
}

std::string without_type(const Edn& value) {
    if (value.type != Edn::Type::Atom && value.type != Edn::Type::String) {
        return collection_text(value, without_type);
    }
    if (const auto number = numeric_value(value.text)) return approximate_text(*number);
    return value.text.substr(value.text.starts_with(':') ? 1 : 0);
}

Error EdnReader::error(const std::string& what) const {
    return Error{fmt::format("line {}: {}", line_, what)};
}

void EdnReader::take(std::size_t bytes) {
    const std::string_view taken = rest_.substr(0, bytes);
    line_ += static_cast<uint64_t>(std::count(taken.begin(), taken.end(), '\n'));
    rest_.remove_prefix(taken.size());
}

void EdnReader::skip_blanks() {
    while (true) {
        take(std::min(rest_.find_first_not_of(kEdnBlanks), rest_.size()));
        if (rest_.starts_with(kByteOrderMark)) {  // of a file that was appended
            take(kByteOrderMark.size());
            continue;
        }
        if (rest_.empty() || rest_.front() != ';' || is_json_) return;
        take(std::min(rest_.find('\n'), rest_.size()));
    }
}

std::optional<Error> EdnReader::skip_discarded(int depth) {
    for (skip_blanks(); !is_json_ && rest_.starts_with("#_"); skip_blanks()) {
        take(2);
        Edn discarded;
        if (auto problem = read(discarded, depth + 1)) return problem;
        if (depth == 0) parts_ = 0;
    }
    return std::nullopt;
}

void EdnReader::enter() {
    skip_blanks();
    if (rest_.empty() || (rest_.front() != '[' && rest_.front() != '(')) return;
    closing_ = closing_of(rest_.front());
    take(1);
}

Result<std::optional<Edn>> EdnReader::next() {
    parts_ = 0;
    if (const auto problem = skip_discarded(0)) return *problem;
    if (closing_ != 0 && !rest_.empty() && rest_.front() == closing_) {
        take(1);
        skip_blanks();
        closing_ = 0;
        ended_ = true;
    }
    if (ended_ && !rest_.empty()) return error("there is text after the end of the history");
    if (rest_.empty()) {
        if (closing_ != 0) return error(fmt::format("the last '{}' is missing", closing_));
        return std::optional<Edn>();
    }
    value_line_ = line_;
    std::optional<Edn> value(std::in_place);
    if (const auto problem = read(*value, 0)) return *problem;
    return value;
}

std::optional<Error> EdnReader::read(Edn& value, int depth) {
    if (depth > kDepthMax) return error(fmt::format("more than {} brackets deep", kDepthMax));
    if (auto problem = skip_discarded(depth)) return problem;
    if (rest_.empty()) return error("the text ends within a value");
    if (++parts_ > kPartsMax) {
        return error(fmt::format("a value has more than {} parts", kPartsMax));
    }
    if (!is_json_ && rest_.starts_with("#{")) {
        take(1);
        return read_items(value, Edn::Type::Set, depth);
    }
    const char first = rest_.front();
    if (opens(first)) {
        return read_items(value, first == '{' ? Edn::Type::Map : Edn::Type::Sequence, depth);
    }
    if (closes(first)) return error(fmt::format("'{}' closes nothing", first));
    return first == '"' ? read_string(value) : read_atom(value, depth);
}

std::optional<Error> EdnReader::read_atom(Edn& value, int depth) {
    // In a character such as \( the second byte is part of the name.
    const std::string_view atom = rest_.substr(
        0,
        rest_.find_first_of(is_json_ ? kEndsJsonAtom : kEndsAtom, rest_.front() == '\\' ? 2 : 1));
    // As part of a name, such a character would silently give another key or value.
    if (const auto found = find_misleading(atom)) {
        return error(fmt::format("'{}' has {}; {}", visible_line(atom.substr(0, 40)), found->name,
                                 found->remedy));
    }
    take(atom.size());
    if (is_json_) {
        const std::optional<std::string> text = json_atom(atom);
        value.text = text.value_or("");
        if (text) return std::nullopt;
        return error(
            fmt::format("'{}' is no value of JSON; write a number, true, false, null, or a text in "
                        "double quotes",
                        atom.substr(0, 40)));
    }
    // After a tag comes the value that it describes. ##NaN and #'name are no tags.
    if (atom.starts_with('#') && !atom.starts_with("##") && !atom.starts_with("#'")) {
        value.tag += atom;
        return read(value, depth + 1);
    }
    value.type = Edn::Type::Atom;
    value.text = with_usual_spelling(atom);
    return std::nullopt;
}

std::optional<Error> EdnReader::read_items(Edn& value, Edn::Type type, int depth) {
    const char closing = closing_of(rest_.front());
    value.type = type;
    take(1);
    while (true) {
        if (auto problem = skip_discarded(depth + 1)) return problem;
        if (rest_.empty()) return error(fmt::format("a '{}' is missing", closing));
        if (rest_.front() == closing) break;
        if (const auto problem = read(value.items.emplace_back(), depth + 1)) return problem;
        if (!is_json_ || type != Edn::Type::Map || value.items.size() % 2 == 0) continue;
        skip_blanks();
        if (value.items.back().type != Edn::Type::String || !rest_.starts_with(':')) {
            return error("expected a name in quotes and a colon, or '}'");
        }
        take(1);
    }
    if (type == Edn::Type::Map && value.items.size() % 2 != 0) {
        return error("a map has an odd number of parts; each key needs exactly one value");
    }
    take(1);
    return std::nullopt;
}

std::optional<Error> EdnReader::read_string(Edn& value) {
    value.type = Edn::Type::String;
    value.text.clear();
    std::size_t at = 1;
    while (at < rest_.size() && rest_[at] != '"' && !(is_json_ && rest_[at] == '\n')) {
        if (rest_[at] != '\\') {
            value.text.push_back(rest_[at++]);
            continue;
        }
        if (at + 1 >= rest_.size()) break;
        at += append_escape(value.text, rest_.substr(at));
    }
    if (at >= rest_.size() || rest_[at] != '"') return error("a string has no end");
    take(at + 1);
    return std::nullopt;
}

}  // namespace wavetank
