// A stamp is the :time or the :index of an event. Only the order of stamps matters, so their unit
// may be any.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace wavetank {

struct StampValue {
    int64_t whole = 0;
    int64_t billionths = 0;  // has the sign of the number

    auto operator<=>(const StampValue&) const = default;
};

struct Stamp {
    std::optional<StampValue> value = {};
    bool unreadable = false;  // the event has a stamp, but it gives no value
};

// Reads a number or a date.
Stamp stamp_of(std::string_view text);
// Seconds since 1970, if the text begins with a date such as 2024-05-17T09:30:00.25+02:00. A space
// may replace the T, and a comma the point. Without a zone, the time counts as UTC.
std::optional<StampValue> time_of_date(std::string_view text);

// The times of all operations of a history, or their indexes.
struct Stamps {
    struct Span {
        std::optional<StampValue> invoked;
        std::optional<StampValue> answered;
    };
    std::vector<Span> spans;       // by operation
    uint64_t unreadable_line = 0;  // the first line with a stamp that cannot be read, or 0

    // Adds the next operation.
    void invoke(const Stamp& stamp, uint64_t line);
    void answer(std::size_t place, const Stamp& stamp, uint64_t line);
};

}  // namespace wavetank
