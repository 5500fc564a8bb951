// Numbers and dates become a whole part and nine decimal places.
#include "sim/histories/stamp.h"

#include <algorithm>
#include <ctime>

#include "sim/histories/edn_number.h"

namespace wavetank {
namespace {

// In the pattern, 9 stands for a digit, and _ for any character.
bool begins_like(std::string_view text, std::string_view pattern) {
    return text.size() >= pattern.size() &&
           std::equal(pattern.begin(), pattern.end(), text.begin(), [](char wanted, char c) {
               return wanted == '9' ? c >= '0' && c <= '9' : wanted == '_' || wanted == c;
           });
}

int two_digits(std::string_view text, std::size_t at) {
    return (text[at] - '0') * 10 + (text[at + 1] - '0');
}

int minutes_east_of_utc(std::string_view zone) {
    if (!zone.starts_with('+') && !zone.starts_with('-')) return 0;
    if (!begins_like(zone, "_99")) return 0;
    const int minutes = begins_like(zone, "_99:99")  ? two_digits(zone, 4)
                        : begins_like(zone, "_9999") ? two_digits(zone, 3)
                                                     : 0;
    return (zone[0] == '-' ? -1 : 1) * (two_digits(zone, 1) * 60 + minutes);
}

// Drops the digits after the ninth behind the point. Nothing if the number needs more than 64 bits.
std::optional<StampValue> stamp_of_number(const EdnNumber& number) {
    const int64_t before_point = std::ssize(number.digits) + number.exponent;
    const auto digit = [&](int64_t at) {
        return at >= 0 && at < std::ssize(number.digits)
                   ? number.digits[static_cast<std::size_t>(at)] - '0'
                   : 0;
    };
    StampValue value;
    for (int64_t at = 0; at < before_point; ++at) {
        if (value.whole > (INT64_MAX - digit(at)) / 10) return std::nullopt;
        value.whole = value.whole * 10 + digit(at);
    }
    for (int64_t at = before_point; at < before_point + 9; ++at)
        value.billionths = value.billionths * 10 + digit(at);
    return number.negative ? StampValue{.whole = -value.whole, .billionths = -value.billionths}
                           : value;
}

}  // namespace

std::optional<StampValue> time_of_date(std::string_view text) {
    constexpr std::string_view kDate = "9999-99-99_99:99:99";
    if (!begins_like(text, kDate)) return std::nullopt;
    std::tm date{.tm_sec = two_digits(text, 17),
                 .tm_min = two_digits(text, 14),
                 .tm_hour = two_digits(text, 11),
                 .tm_mday = two_digits(text, 8),
                 .tm_mon = two_digits(text, 5) - 1,
                 .tm_year = two_digits(text, 0) * 100 + two_digits(text, 2) - 1900};
    std::string_view rest = text.substr(kDate.size());
    int64_t nanos = 0;
    if (rest.starts_with('.') || rest.starts_with(',')) {
        rest.remove_prefix(1);
        for (int64_t unit = 100'000'000; begins_like(rest, "9"); unit /= 10) {
            nanos += unit * (rest[0] - '0');
            rest.remove_prefix(1);
        }
    }
    date.tm_min -= minutes_east_of_utc(rest);
    return StampValue{.whole = ::timegm(&date), .billionths = nanos};
}

Stamp stamp_of(std::string_view text) {
    const std::optional<EdnNumber> number = numeric_value(text);
    const std::optional<StampValue> value = number ? stamp_of_number(*number) : time_of_date(text);
    return {.value = value, .unreadable = !value};
}

void Stamps::invoke(const Stamp& stamp, uint64_t line) {
    spans.push_back({.invoked = stamp.value, .answered = {}});
    if (stamp.unreadable && unreadable_line == 0) unreadable_line = line;
}

void Stamps::answer(std::size_t place, const Stamp& stamp, uint64_t line) {
    spans[place].answered = stamp.value;
    if (stamp.unreadable && unreadable_line == 0) unreadable_line = line;
}

}  // namespace wavetank
