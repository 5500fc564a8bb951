// Numbers stay digits and an exponent, so that no value is rounded.
#include "sim/histories/edn_number.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace wavetank {
namespace {

bool only_digits(std::string_view text) {
    return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

std::string_view without_sign(std::string_view text) {
    return text.substr(text.starts_with('+') || text.starts_with('-') ? 1 : 0);
}

std::optional<uint64_t> number_in_base(std::string_view digits, uint64_t base) {
    if (base < 2 || base > 36) return std::nullopt;
    uint64_t number = 0;
    const char* const end = digits.data() + digits.size();
    const auto [rest, problem] =
        std::from_chars(digits.data(), end, number, static_cast<int>(base));
    if (problem != std::errc() || rest != end) return std::nullopt;
    return number;
}

// The decimal digits of 255, 255N, 0xff or 16rff.
std::optional<std::string> decimal_digits(std::string_view text) {
    std::optional<uint64_t> number;
    if (const std::size_t r = text.find('r'); r != std::string_view::npos) {
        number =
            number_in_base(text.substr(r + 1), number_in_base(text.substr(0, r), 10).value_or(0));
    } else {
        if (text.ends_with('N')) text.remove_suffix(1);
        if (only_digits(text) && (text.size() == 1 || text[0] != '0')) return std::string(text);
        if (text.starts_with("0x") || text.starts_with("0X"))
            number = number_in_base(text.substr(2), 16);
    }
    return number ? std::optional(std::to_string(*number)) : std::nullopt;
}

void drop_outer_zeros(EdnNumber& number) {
    number.digits.erase(0, number.digits.find_first_not_of('0'));
    for (; number.digits.ends_with('0'); number.digits.pop_back()) ++number.exponent;
    if (number.digits.empty()) number = {};
}

// Reads 12, -1.5 or 15e-1.
std::optional<EdnNumber> decimal_value(std::string_view text) {
    constexpr uint64_t kExponentMax = 9999;
    EdnNumber number;
    number.negative = text.starts_with('-');
    text = without_sign(text);
    if (const std::size_t e = text.find_first_of("eE"); e != std::string_view::npos) {
        const std::optional<uint64_t> size = number_in_base(without_sign(text.substr(e + 1)), 10);
        if (!size || *size > kExponentMax) return std::nullopt;
        number.exponent = static_cast<int64_t>(*size) * (text[e + 1] == '-' ? -1 : 1);
        text = text.substr(0, e);
    }
    const std::string_view whole = text.substr(0, text.find('.'));
    const std::string_view fraction = text.substr(std::min(whole.size() + 1, text.size()));
    if (!only_digits(whole) || (!fraction.empty() && !only_digits(fraction))) return std::nullopt;
    number.digits.append(whole).append(fraction);
    number.exponent -= std::ssize(fraction);
    drop_outer_zeros(number);
    return number;
}

// With a point, or with an exponent if that saves many zeros.
std::string decimal_text(const EdnNumber& number) {
    constexpr int64_t kZerosMax = 20;
    std::string text = number.negative ? "-" : "";
    if (number.exponent > kZerosMax || number.exponent < -kZerosMax - std::ssize(number.digits)) {
        return fmt::format("{}{}e{}", text, number.digits, number.exponent);
    }
    const auto after_point = static_cast<std::size_t>(std::max<int64_t>(1, -number.exponent));
    const std::size_t zeros =
        number.exponent < 0 ? 0 : static_cast<std::size_t>(number.exponent) + 1;
    text += fmt::format("{:0>{}}", number.digits + std::string(zeros, '0'), after_point + 1);
    return text.insert(text.size() - after_point, 1, '.');
}

}  // namespace

std::string with_usual_spelling(std::string_view atom) {
    const std::string_view magnitude = without_sign(atom);
    if (magnitude.empty() || magnitude[0] < '0' || magnitude[0] > '9') return std::string(atom);
    if (const auto digits = decimal_digits(magnitude)) {
        return atom.starts_with('-') && *digits != "0" ? "-" + *digits : *digits;
    }
    if (atom.find_first_of(".eE") == std::string_view::npos) return std::string(atom);
    const std::optional<EdnNumber> number = decimal_value(atom);
    return number ? decimal_text(*number) : std::string(atom);
}

std::optional<EdnNumber> numeric_value(std::string_view text) {
    if (text.ends_with('M')) text.remove_suffix(1);
    return decimal_value(with_usual_spelling(text));
}

std::string approximate_text(EdnNumber number) {
    constexpr std::size_t kDigitsKept = 15;
    if (number.exponent < 0 && number.digits.size() > kDigitsKept) {
        const uint64_t kept = *number_in_base(number.digits.substr(0, kDigitsKept + 1), 10);
        number.exponent += static_cast<int64_t>(number.digits.size() - kDigitsKept);
        number.digits = std::to_string((kept + 5) / 10);
        drop_outer_zeros(number);
    }
    return decimal_text(number);
}

}  // namespace wavetank
