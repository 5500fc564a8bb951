// The spellings of numbers in EDN, and in what Clojure prints.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

// Gives equal numbers the same text: "2" for 2N, +2 and 0x2; "1.5" for 1.50 and 15e-1. As in
// Clojure, 1.0 stays different from 1. Returns any other atom unchanged, also 010, which may mean 8
// or 10.
std::string with_usual_spelling(std::string_view atom);

// The exact value of a number: digits * 10^exponent.
struct EdnNumber {
    bool negative = false;
    std::string digits;  // without zeros at either end; empty for zero
    int64_t exponent = 0;
};
// Reads an integer or a decimal number of any type; nothing for other text.
std::optional<EdnNumber> numeric_value(std::string_view text);
// The same text for numbers that are equal in the 15 digits that every 64-bit float keeps. Integers
// are not rounded.
std::string approximate_text(EdnNumber number);

}  // namespace wavetank
