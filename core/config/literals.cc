// One function for each type of field.
#include "core/config/literals.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>

#include "core/base/letters.h"
#include "core/base/units.h"
#include "core/config/block.h"
#include "core/config/suggest.h"
#include "core/config/tree.h"

namespace wavetank {
namespace literals {
namespace {

using google::protobuf::FieldDescriptor;

constexpr std::size_t kNone = std::string_view::npos;
constexpr int kInnerFieldsTried = 3;

bool only_digits(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789") == kNone;
}

// Without its quotes, if it has any.
std::string content_of(const Literal& literal) {
    return literal.first.kind == TokenKind::Text ? without_quotes(literal.text) : literal.text;
}

// --- What is accepted ---

// `escape` begins with the character after the backslash. Returns "" if nothing is wrong.
std::string wrong_digits(std::string_view field, std::string_view escape) {
    const std::size_t needed = escape[0] == 'U' ? 8 : escape[0] == 'u' ? 4 : escape[0] == 'x';
    if (needed == 0) return "";
    const std::string_view digits = escape.substr(1, needed);
    uint32_t code = 0;
    const char* end = std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr;
    if (static_cast<std::size_t>(end - digits.data()) == needed && code <= 0x10ffff) return "";
    return fmt::format(
        "\"{}\" has a wrong escape \\{}; write hexadecimal digits as in \\xe4, \\u00e4 or "
        "\\U0001f30a, and for a backslash \\\\",
        field, escape[0]);
}

Result<std::string> usual_text(std::string_view field, const Literal& literal) {
    const auto& [first, text] = literal;
    if (first.kind == TokenKind::OpenText) return Error{kTextNotClosed};
    if (first.kind == TokenKind::Symbol && text == first.text) {
        return Error{fmt::format("\"{}\" takes a text in quotes, found {}", field, text)};
    }
    if (first.kind != TokenKind::Text) {
        return Error{fmt::format("\"{}\" takes a text in quotes", field)};
    }
    for (std::size_t at = text.find('\\'); at != kNone; at = text.find('\\', at + 2)) {
        const std::string wrong = wrong_digits(field, std::string_view(text).substr(at + 1));
        if (!wrong.empty()) return Error{wrong};
        if (std::string_view("abfnrtvxuU\\?'\"01234567").find(text[at + 1]) != kNone) continue;
        return Error{fmt::format("\"{}\" has an unknown escape \\{}; for a backslash write \\\\",
                                 field, text[at + 1])};
    }
    return text;
}

// Decimal, hexadecimal after "0x", or octal after "0".
std::optional<uint64_t> unsigned_number(std::string_view text) {
    const bool is_hex = text.starts_with("0x") || text.starts_with("0X");
    const int base = is_hex ? 16 : text.starts_with('0') ? 8 : 10;
    const char* end = text.data() + text.size();
    uint64_t number = 0;
    const auto [rest, error] = std::from_chars(text.data() + (is_hex ? 2 : 0), end, number, base);
    return error == std::errc() && rest == end ? std::optional(number) : std::nullopt;
}

std::optional<uint64_t> size_in(std::string_view field, const Literal& literal) {
    std::string text = content_of(literal);
    if (field.ends_with("_per_second") && text.ends_with("/s")) text.resize(text.size() - 2);
    const std::optional<uint64_t> bytes = bytes_in(text);
    return bytes == kAmountTooLarge ? std::nullopt : bytes;
}

template <class Number>
Result<std::string> usual_number(std::string_view field, const Literal& literal) {
    using Limits = std::numeric_limits<Number>;
    const bool is_negative = Limits::is_signed && literal.text.starts_with('-');
    const bool is_size = field.find("bytes") != kNone;
    const std::string digits = literal.text.substr(is_negative ? 1 : 0);
    std::optional<uint64_t> number = unsigned_number(digits);
    if (!number && is_size) number = size_in(field, literal);
    if (number && *number <= static_cast<uint64_t>(Limits::max()) + (is_negative ? 1 : 0)) {
        return fmt::format("{}{}", is_negative && *number > 0 ? "-" : "", *number);
    }
    if (!number && only_digits(digits) && digits.starts_with('0')) {
        return Error{fmt::format("\"{}\" is {}, but leading zeros mean an octal number", field,
                                 literal.text)};
    }
    return Error{fmt::format("\"{}\" takes a whole number from {} to {}{}, found {}", field,
                             Limits::min(), Limits::max(),
                             is_size ? " or a size such as 4 KiB" : "", literal.text)};
}

Result<std::string> usual_bool(std::string_view field, const std::string& text) {
    const std::optional<uint64_t> number = unsigned_number(text);
    if (text == "true" || text == "True" || text == "t" || number == 1U) return written(true);
    if (text == "false" || text == "False" || text == "f" || number == 0U) return written(false);
    return Error{fmt::format("\"{}\" is true or false, not {}", field, text)};
}

std::vector<std::string> enumerators_of(const FieldDescriptor& field) {
    std::vector<std::string> names;
    names.reserve(static_cast<std::size_t>(field.enum_type()->value_count()));
    for (int i = 0; i < field.enum_type()->value_count(); ++i) {
        names.emplace_back(field.enum_type()->value(i)->name());
    }
    return names;
}

Result<std::string> usual_enumerator(const FieldDescriptor& field, const Literal& literal) {
    if (field.enum_type()->FindValueByName(literal.text) != nullptr) return literal.text;
    const std::optional<uint64_t> number = unsigned_number(literal.text);
    if (number && *number <= INT32_MAX) {
        const auto* known = field.enum_type()->FindValueByNumber(static_cast<int>(*number));
        if (known != nullptr) return std::string(known->name());
    }
    const std::vector<std::string> names = enumerators_of(field);
    const std::string near = nearest(content_of(literal), names);
    return Error{
        fmt::format("\"{}\" cannot be {}; {}", field.name(), literal.text,
                    near.empty() ? "it is " + list_of(names) : "did you mean " + near + "?")};
}

// --- What may be meant. For one type, each value gets the same number of guesses. ---

// "1.5%" for the share 0.015, and "5%" for 5.
std::string as_percentage(const std::string& number) {
    if (!number.starts_with("0.") && !number.starts_with('.')) return number + "%";
    std::string digits = number.substr(number.find('.') + 1);
    digits.resize(std::max<std::size_t>(digits.size(), 2), '0');
    if (digits.size() > 2) digits.insert(2, ".");
    return digits.substr(digits.starts_with('0') ? 1 : 0) + "%";
}

std::vector<std::string> guess_text(const Literal& literal, bool prefers_milliseconds) {
    const std::string word = content_of(literal);
    const bool is_number = word.find_first_not_of("-0123456789.") == kNone;
    if (!is_number) return {4, in_quotes(word)};
    const std::string in_seconds = in_quotes(word + "s");
    const std::string in_milliseconds = in_quotes(word + "ms");
    return {in_quotes(word), prefers_milliseconds ? in_milliseconds : in_seconds,
            prefers_milliseconds ? in_seconds : in_milliseconds, in_quotes(as_percentage(word))};
}

// Without what other languages allow in a number: +3, 3.0, 08, 65,536, 1_000 and 1e6.
std::string guess_number(std::string word) {
    if (word.starts_with('+')) word.erase(0, 1);
    if (word.ends_with(".0")) word.resize(word.size() - 2);
    for (std::size_t end = word.size();
         end > 4 && std::string_view(",_ ").find(word[end - 4]) != kNone; end -= 4) {
        word.erase(end - 4, 1);
    }
    const std::size_t e = word.find_first_of("eE");
    if (e != kNone && only_digits(word.substr(0, e))) {
        const uint64_t zeros = unsigned_number(word.substr(e + 1)).value_or(UINT64_MAX);
        if (zeros < 20) word = word.substr(0, e) + std::string(zeros, '0');
    }
    const std::size_t first = word.starts_with('-') ? 1 : 0;
    while (word.size() > first + 1 && word[first] == '0' &&
           only_digits(word.substr(first + 1, 1))) {
        word.erase(first, 1);
    }
    return word;
}

std::string guess_bool(const std::string& word) {
    const std::string lower = lower_case(word);
    if (lower == "yes" || lower == "on") return "true";
    return lower == "no" || lower == "off" ? "false" : lower;
}

// Leaves out what the field cannot take at all. Requires at least one value.
std::vector<std::string> guess_values(const FieldDescriptor& field,
                                      const std::vector<Literal>& values) {
    std::vector<std::string> guesses;
    const bool is_large = unsigned_number(content_of(values[0])) >= 100U;
    for (const Literal& value : values) {
        const std::string word = content_of(value);
        std::vector<std::string> meant;
        if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
            meant = guess_text(value, is_large);
        } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_ENUM) {
            meant = {nearest(word, enumerators_of(field))};
        } else {
            meant = {field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL ? guess_bool(word)
                                                                       : guess_number(word)};
        }
        guesses.resize(meant.size());
        for (std::size_t i = 0; i < meant.size(); ++i) {
            if (!usual_spelling(field, {tokenize(meant[i]).front(), meant[i]}).ok()) return {};
            guesses[i] += (&value == values.data() ? "" : ", ") + meant[i];
        }
    }
    guesses.erase(std::unique(guesses.begin(), guesses.end()), guesses.end());
    return guesses;
}

// A value in the place of a block may be that of a field inside, or the name of one.
std::vector<std::string> guess_blocks(const FieldDescriptor& field, const Literal& value) {
    const google::protobuf::Descriptor& type = *field.message_type();
    if (type.FindFieldByName(value.text) != nullptr) {
        return {fmt::format("{{ {}: true }}", value.text)};
    }
    std::vector<std::string> blocks;
    for (int i = 0; i < std::min(type.field_count(), kInnerFieldsTried); ++i) {
        const FieldDescriptor& inner = *type.field(i);
        if (inner.message_type() != nullptr) continue;
        for (const std::string& guess : guess_values(inner, {value})) {
            blocks.push_back(fmt::format("{{ {}: {} }}", inner.name(), guess));
        }
    }
    return blocks;
}

std::vector<std::string> examples_for(const FieldDescriptor& field) {
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_MESSAGE:
            return {"{}"};
        case FieldDescriptor::CPPTYPE_STRING:
            return {"\"text\"", "\"1s\"", "\"10ms\"", "\"1%\""};
        case FieldDescriptor::CPPTYPE_BOOL:
            return {"true"};
        case FieldDescriptor::CPPTYPE_ENUM:
            return {enumerators_of(field).front()};
        default:
            return {"1"};
    }
}

}  // namespace
}  // namespace literals

Result<std::string> usual_spelling(const google::protobuf::FieldDescriptor& field,
                                   const Literal& literal) {
    using namespace literals;
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_MESSAGE:
            return Error{fmt::format("expected a block {{ ... }} in the list {}, found {}",
                                     field.name(), literal.text)};
        case FieldDescriptor::CPPTYPE_STRING:
            return usual_text(field.name(), literal);
        case FieldDescriptor::CPPTYPE_BOOL:
            return usual_bool(field.name(), literal.text);
        case FieldDescriptor::CPPTYPE_ENUM:
            return usual_enumerator(field, literal);
        case FieldDescriptor::CPPTYPE_UINT32:
            return usual_number<uint32_t>(field.name(), literal);
        case FieldDescriptor::CPPTYPE_UINT64:
            return usual_number<uint64_t>(field.name(), literal);
        default:
            return usual_number<int64_t>(field.name(), literal);
    }
}

std::vector<Mistake::Correction> guess_corrections(const google::protobuf::FieldDescriptor& field,
                                                   const std::vector<Literal>& values,
                                                   bool examples) {
    using namespace literals;
    const bool is_block = field.message_type() != nullptr;
    const std::string name = std::string(field.name()) + (is_block ? " " : ": ");
    std::vector<Mistake::Correction> corrections;
    const bool fit = values.size() == 1 || (!values.empty() && field.is_repeated() && !is_block);
    if (fit) {
        for (const std::string& guess :
             is_block ? guess_blocks(field, values[0]) : guess_values(field, values)) {
            const std::string value = values.size() > 1 ? fmt::format("[{}]", guess) : guess;
            corrections.push_back({name + value, is_block});
        }
    }
    if (!examples) return corrections;
    if (is_required(field)) corrections.push_back({example_of(field), true});
    for (const std::string& value : examples_for(field))
        corrections.push_back({name + value, true});
    return corrections;
}

}  // namespace wavetank
