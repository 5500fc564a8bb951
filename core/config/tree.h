// A text in Protobuf's text format as a tree of fields. It is read by text_format.h, or built with
// `add`, and formatted for people: a block is written on one line if it fits.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/base/strong.h"
#include "core/base/time.h"
#include "core/config/tokens.h"

namespace wavetank {

// The names of the enumerators in configuration files: an array of EnumName. Each enumeration that
// is used there has its own.
template <class Enum>
struct EnumName {
    const char* name;
    Enum value;
};
template <class Enum>
inline constexpr auto kNames = nullptr;

// In double quotes, with escapes where text format needs them.
std::string in_quotes(std::string_view text);
// The text of one or more values in quotes, with its escapes replaced.
std::string without_quotes(std::string_view values);

// A value as it is written in a file.
template <std::integral Number>
std::string written(Number number) {
    if constexpr (std::same_as<Number, bool>) return number ? "true" : "false";
    return std::to_string(number);
}
template <class Tag, class Rep>
std::string written(const Strong<Tag, Rep>& value) {
    return written(value.value());
}
inline std::string written(const std::string& text) {
    return in_quotes(text);
}
inline std::string written(Duration span) {
    return in_quotes(to_string(span));
}
template <class Enum>
requires std::is_enum_v<Enum> std::string written(Enum value) {
    for (const auto& known : kNames<Enum>) {
        if (known.value == value) return known.name;
    }
    return "";
}
template <class Value>
std::string written(const std::vector<Value>& values) {
    std::string list;
    for (const Value& value : values) list += (list.empty() ? "" : ", ") + written(value);
    return "[" + list + "]";
}

struct TextTree {
    struct Field {
        std::string name;
        std::string value;             // in its usual spelling (literals.h); empty for a block
        std::vector<TextTree> blocks;  // exactly one element for a block; otherwise none
        Place place;                   // of the name in the file
    };
    std::vector<Field> fields;  // a field for each element of a list [a, b] in a file
    // Something in this block was wrong and is left out. Do not report that something is missing.
    bool damaged = false;
    Place inside = {};  // in the file, after the opening bracket

    // These add one field to the block.
    template <class Value>
    void add(const char* name, const Value& value) {
        add_word(name, written(value));
    }
    void add_word(const char* name, std::string word) { fields.push_back({name, word, {}, {}}); }
    void add(const char* name, TextTree block) { fields.push_back({name, "", {block}, {}}); }

    // Removes the field with this name, if there is one.
    void remove(const char* name);
    // The fields of the outermost block, each on one or more lines.
    std::string layout() const;
    // Everything on one line, without a newline.
    std::string on_one_line() const;
};

}  // namespace wavetank
