// An option of the command line, with its type. Commands list their options in a table
// (command_table.h), which checks each value before the command runs. So reading one cannot fail.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct Option {
    enum class Kind : uint8_t {
        Flag,
        Text,
        OptionalText,  // its value may be left out
        List,          // it may be given several times
        Number,
        Size,  // a number of bytes, which may have a unit
        Time,
    };
    const char* name;  // without "--"
    Kind kind;
    NumberRange range = {};  // of a number or a size, unless the table has another one

    bool in(const Arguments& given) const { return given.has(name); }
    // As it was written; empty if it was not given.
    std::string text(const Arguments& given) const { return given.text(name); }
};

struct FlagOption : Option {
    explicit constexpr FlagOption(const char* named) : Option{named, Kind::Flag} {}
};
struct TextOption : Option {
    explicit constexpr TextOption(const char* named, Kind of_kind = Kind::Text)
        : Option{named, of_kind} {}
};
struct ListOption : Option {
    explicit constexpr ListOption(const char* named) : Option{named, Kind::List} {}
    std::vector<std::string> all(const Arguments& given) const {
        return in(given) ? given.options.at(name) : std::vector<std::string>();
    }
};
// `read` leaves the value as it is if the option was not given.
struct NumberOption : Option {
    explicit constexpr NumberOption(const char* named, NumberRange within = {},
                                    Kind of_kind = Kind::Number)
        : Option{named, of_kind, within} {}
    template <class Number>
    void read(const Arguments& given, Number* value) const {
        if (in(given)) *value = static_cast<Number>(read_size(name, text(given)).value());
    }
};
struct TimeOption : Option {
    explicit constexpr TimeOption(const char* named) : Option{named, Kind::Time} {}
    void read(const Arguments& given, Duration* value) const {
        if (in(given)) *value = read_time(name, text(given)).value();
    }
};

// An error if both options were given.
inline std::optional<Error> exclusive(const Arguments& given, const Option& one,
                                      const Option& other) {
    return exclusive(given, one.name, other.name);
}

}  // namespace wavetank
