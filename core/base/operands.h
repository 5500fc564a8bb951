// The two numbers of a comparison, for the message of a check that has failed. `<=>` binds more
// tightly than `<`, so `Operands() <=> a < b` collects a and b. Any other condition compiles, too.
#pragma once

#include <cstdint>
#include <type_traits>

namespace wavetank {

// The condition is evaluated a second time. So it must be one comparison, and nothing in it may
// take arguments or count.
constexpr bool is_plain_comparison(const char* text) {
    bool compares = false;
    for (; *text != 0; ++text) {
        const char c = *text;
        compares |= (c == '<' || c == '>' || c == '=') && text[1] == ' ';
        if (c == '&' || c == '|' || c == '?' || (c == '(' && text[1] != ')')) return false;
        if ((c == '+' || c == '-') && text[1] == c) return false;
    }
    return compares;
}

struct Operands {
    int64_t left = 0;
    int64_t right = 0;
    int count = 0;

    Operands() = default;
    template <class Other>
    constexpr Operands(const Other&) {}  // the result of && or ||
    constexpr explicit operator bool() const { return false; }

    template <class T>
    constexpr Operands with(const T& side) const {
        if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
            Operands more = *this;
            (more.count++ == 0 ? more.left : more.right) = static_cast<int64_t>(side);
            return more;
        } else if constexpr (
            requires { T(side.value()); } && !requires { *side; } && !requires { side.ok(); }) {
            return with(side.value());
        } else if constexpr (requires { side.nanos; }) {
            return with(side.nanos);
        } else {
            return *this;
        }
    }
    constexpr Operands operator<=>(const auto& side) const { return with(side); }
    constexpr Operands operator==(const auto& side) const { return with(side); }
    constexpr Operands operator!=(const auto& side) const { return with(side); }
    constexpr Operands operator<(const auto& side) const { return with(side); }
    constexpr Operands operator<=(const auto& side) const { return with(side); }
    constexpr Operands operator>(const auto& side) const { return with(side); }
    constexpr Operands operator>=(const auto& side) const { return with(side); }
    constexpr Operands operator&(const auto&) const { return {}; }
    constexpr Operands operator|(const auto&) const { return {}; }
    constexpr Operands operator^(const auto&) const { return {}; }
};

}  // namespace wavetank
