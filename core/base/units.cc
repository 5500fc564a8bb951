// An amount is a decimal number and a word, and is computed with 128 bits.
#include "core/base/units.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/letters.h"

namespace wavetank {
namespace amounts {
namespace {

__extension__ using Wide = unsigned __int128;

constexpr std::string_view kDigitsAndPoint = "0123456789.";
constexpr std::size_t kDecimalsMax = 9;

// Typesetting puts a no-break or thin space before a unit. A0 alone is that of Latin-1.
constexpr std::string_view kSpaces[] = {" ", "\t", "\u00a0", "\u202f", "\u2009", "\xa0"};

// The micro sign, the Greek letter that looks the same, and the micro sign of Latin-1.
constexpr std::pair<std::string_view, uint64_t> kTimeUnits[] = {{"h", 3'600'000'000'000},
                                                                {"m", 60'000'000'000},
                                                                {"s", 1'000'000'000},
                                                                {"ms", 1'000'000},
                                                                {"us", 1'000},
                                                                {"\u00b5s", 1'000},
                                                                {"\u03bcs", 1'000},
                                                                {"ns", 1}};

struct Part {
    std::string_view number;
    std::string_view unit;
};

// Removes a number and its unit from the beginning of `text`.
Part take_part(std::string_view& text) {
    const std::string_view number = text.substr(0, text.find_first_not_of(kDigitsAndPoint));
    text.remove_prefix(number.size());
    for (const std::string_view space : kSpaces) {
        if (text.starts_with(space)) text.remove_prefix(space.size());
    }
    const std::string_view unit = text.substr(0, text.find_first_of(kDigitsAndPoint));
    text.remove_prefix(unit.size());
    return {number, trimmed(unit)};
}

uint64_t limited(Wide amount) {
    return static_cast<uint64_t>(std::min<Wide>(amount, kAmountTooLarge));
}

// Nothing unless the product is a whole number.
std::optional<uint64_t> product(std::string_view number, uint64_t unit) {
    const std::string_view whole = number.substr(0, number.find('.'));
    const std::string_view decimals = number.substr(std::min(whole.size() + 1, number.size()));
    if (whole.empty() && decimals.empty()) return std::nullopt;
    if (decimals.size() > kDecimalsMax || decimals.contains('.')) {
        return std::nullopt;
    }
    const auto value_of = [](std::string_view digits) {
        Wide value = 0;
        for (const char digit : digits)
            value = limited(value * 10 + static_cast<Wide>(digit - '0'));
        return value;
    };
    Wide scale = 1;
    for (std::size_t i = 0; i < decimals.size(); ++i) scale *= 10;
    const Wide fraction = value_of(decimals) * unit;
    if (fraction % scale != 0) return std::nullopt;
    return limited(value_of(whole) * unit + fraction / scale);
}

std::optional<uint64_t> bytes_of_unit(std::string_view unit) {
    const std::string lower = lower_case(unit);
    if (lower == "b" || lower == "byte" || lower == "bytes") return 1;
    if (unit.empty() || (unit[0] != lower[0] && unit.substr(1) == "b")) return std::nullopt;
    const std::size_t power = std::string_view("kmgt").find(lower[0]);
    const std::string rest = lower.substr(1);
    const bool is_binary = rest.empty() || rest == "i" || rest == "ib";
    if (power == std::string_view::npos || (!is_binary && rest != "b")) return std::nullopt;
    uint64_t bytes = 1;
    for (std::size_t i = 0; i <= power; ++i) bytes *= is_binary ? 1024 : 1000;
    return bytes;
}

}  // namespace
}  // namespace amounts

std::optional<uint64_t> nanoseconds_in(std::string_view text) {
    using namespace amounts;
    text = trimmed(text);
    uint64_t sum = 0;
    uint64_t last_unit = UINT64_MAX;
    do {
        const Part part = take_part(text);
        const auto* unit = std::find_if(std::begin(kTimeUnits), std::end(kTimeUnits),
                                        [&](const auto& each) { return each.first == part.unit; });
        if (unit == std::end(kTimeUnits) || unit->second >= last_unit) return std::nullopt;
        const std::optional<uint64_t> nanos = product(part.number, unit->second);
        if (!nanos) return std::nullopt;
        sum = limited(Wide{sum} + *nanos);
        last_unit = unit->second;
    } while (!text.empty());
    return sum;
}

std::optional<uint64_t> bytes_in(std::string_view text) {
    using namespace amounts;
    text = trimmed(text);
    const Part part = take_part(text);
    const std::optional<uint64_t> unit = bytes_of_unit(part.unit);
    return unit && text.empty() ? product(part.number, *unit) : std::nullopt;
}

}  // namespace wavetank
