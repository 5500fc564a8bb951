// Time as integers: nanoseconds since an origin that the host chooses. A `Duration` is a length of
// time, an `Instant` a point in time. The protocol only compares instants of the same server. There
// is no floating point, because simulated time must be the same with every compiler.
#pragma once

#include <compare>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

struct Duration {
    int64_t nanos = 0;
    friend constexpr auto operator<=>(const Duration&, const Duration&) = default;
    constexpr Duration operator+(Duration other) const { return {nanos + other.nanos}; }
    constexpr Duration operator-(Duration other) const { return {nanos - other.nanos}; }
    constexpr Duration operator*(int64_t factor) const { return {nanos * factor}; }
    constexpr Duration operator/(int64_t divisor) const { return {nanos / divisor}; }
};

struct Instant {
    int64_t nanos = 0;
    friend constexpr auto operator<=>(const Instant&, const Instant&) = default;
    constexpr Instant operator+(Duration span) const { return {nanos + span.nanos}; }
    constexpr Instant operator-(Duration span) const { return {nanos - span.nanos}; }
    constexpr Duration operator-(Instant other) const { return {nanos - other.nanos}; }

    static constexpr Instant never() { return {std::numeric_limits<int64_t>::max()}; }
};

// For times from other servers, which may be any number: the results end at the limits of their
// types, and are never the lowest value, so they can be negated.
constexpr Instant saturated(Instant at, Duration span) {
    int64_t sum = 0;
    if (!__builtin_add_overflow(at.nanos, span.nanos, &sum)) return {sum};
    return span.nanos > 0 ? Instant::never() : Instant{-Instant::never().nanos};
}
constexpr Duration saturated_difference(Instant later, Instant earlier) {
    int64_t span = 0;
    const bool fits = !__builtin_sub_overflow(later.nanos, earlier.nanos, &span);
    if (fits && span != std::numeric_limits<int64_t>::min()) return {span};
    return {later > earlier ? Instant::never().nanos : -Instant::never().nanos};
}
constexpr Duration magnitude(Duration span) {
    return span.nanos < 0 ? Duration{-span.nanos} : span;
}

// What a server's clock shows, and how far it may be from true time. Only leases use `error`;
// everything else uses `local` alone and works with any clock. If `error` is known (not negative),
// true time, which is the same for all servers, lies within [local - error, local + error].
struct ClockReading {
    static constexpr Duration kUnknown{-1};
    Instant local;
    Duration error = kUnknown;
    // By how much `local` was set forward or back, in all, as far as the host knows it from a
    // steady clock. Zero for a clock that never jumps while its server runs.
    Duration jumps;

    constexpr ClockReading() = default;
    // A clock with an unknown error.
    constexpr ClockReading(Instant at) : local(at) {}  // NOLINT(google-explicit-constructor)
    constexpr ClockReading(Instant at, Duration bound) : local(at), error(bound) {}
    constexpr bool bounded() const { return error.nanos >= 0; }
    constexpr Instant earliest() const { return local - error; }
    constexpr Instant latest() const { return local + error; }
    friend constexpr bool operator==(const ClockReading&, const ClockReading&) = default;
};

constexpr Duration nanoseconds(int64_t count) {
    return {count};
}
constexpr Duration microseconds(int64_t count) {
    return {count * 1'000};
}
constexpr Duration milliseconds(int64_t count) {
    return {count * 1'000'000};
}
constexpr Duration seconds(int64_t count) {
    return {count * 1'000'000'000};
}

// Parses "250ms", "1.5s", "100us", "1m30s" and the other spellings of units.h. Exact: at most nine
// decimals, no floating point. Returns nothing for any other text, including negative durations and
// durations over 292 years.
std::optional<Duration> parse_duration(std::string_view text);

// The shortest exact text: "250ms", "1.5s", "0s".
std::string to_string(Duration span);

// Seconds with six decimals, for logs and traces: "12.345678".
std::string to_string(Instant point);

}  // namespace wavetank
