// Parsing and printing of durations and instants, with integers only.
#include "core/base/time.h"

#include <fmt/format.h>

#include <array>

#include "core/base/units.h"

namespace wavetank {
namespace {

struct Unit {
    std::string_view name;
    int64_t nanos;
};
// Longest unit first, so that printing finds the largest unit that fits.
constexpr std::array<Unit, 6> kUnits = {{
    {"h", 3'600'000'000'000},
    {"m", 60'000'000'000},
    {"s", 1'000'000'000},
    {"ms", 1'000'000},
    {"us", 1'000},
    {"ns", 1},
}};

}  // namespace

std::optional<Duration> parse_duration(std::string_view text) {
    const std::optional<uint64_t> nanos = nanoseconds_in(text);
    if (!nanos || *nanos > std::numeric_limits<int64_t>::max()) return std::nullopt;
    return Duration{static_cast<int64_t>(*nanos)};
}

std::string to_string(Duration span) {
    if (span.nanos == 0) return "0s";
    const std::string sign = span.nanos < 0 ? "-" : "";
    const int64_t nanos = span.nanos < 0 ? -span.nanos : span.nanos;
    // Seconds are the largest unit with decimals. Minutes and hours are used only if exact.
    for (const Unit& unit : kUnits) {
        if (nanos % unit.nanos == 0)
            return fmt::format("{}{}{}", sign, nanos / unit.nanos, unit.name);
        if (nanos > unit.nanos && unit.nanos <= 1'000'000'000) {
            std::string decimals =
                fmt::format("{:09}", nanos % unit.nanos * (1'000'000'000 / unit.nanos));
            decimals.erase(decimals.find_last_not_of('0') + 1);
            return fmt::format("{}{}.{}{}", sign, nanos / unit.nanos, decimals, unit.name);
        }
    }
    return fmt::format("{}{}ns", sign, nanos);
}

std::string to_string(Instant point) {
    if (point == Instant::never()) return "never";
    const int64_t micros = point.nanos / 1'000;
    const int64_t magnitude = micros < 0 ? -micros : micros;
    return fmt::format("{}{}.{:06}", micros < 0 ? "-" : "", magnitude / 1'000'000,
                       magnitude % 1'000'000);
}

}  // namespace wavetank
