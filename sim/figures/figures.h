// The figures that `wavetank measure` knows, the statistics of their values, and limits for them.
// Steps of a scenario add figures with names of their own.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <vector>
#include "core/base/result.h"
#include "sim/figures/figure_histogram.h"

namespace wavetank {

enum class FigureKind : uint8_t {
    OfRun,        // one value for each run
    OfOperation,  // one for each operation; those of a run depend on each other
    OfStep,       // one each time that a step measures it
};

struct FigureFacts {
    const char* name;
    const char* unit;  // "ms" for all times
    const char* words;
    FigureKind kind = FigureKind::OfRun;

    bool is_time() const { return std::string_view(unit) == "ms"; }
    // Each value is 0 or 100, so only their mean says something.
    bool is_share() const { return std::string_view(unit) == "%"; }
};

inline constexpr FigureFacts kFigures[] = {
    {"throughput", "1/s", "operations answered"},
    {"write_p50", "ms", "median latency of writes"},
    {"write_p99", "ms", "p99 latency of writes"},
    {"write_max", "ms", "longest latency of writes"},
    {"read_p50", "ms", "median latency of reads"},
    {"read_p99", "ms", "p99 latency of reads"},
    {"read_max", "ms", "longest latency of reads"},
    {"write_latency", "ms", "latency of writes", FigureKind::OfOperation},
    {"read_latency", "ms", "latency of reads", FigureKind::OfOperation},
    {"unanswered", "", "operations without an answer"},
    {"backlog", "ms", "delay behind the rate at the end"},
    {"leaderless", "ms", "time without a leader"},
    {"outage", "ms", "longest outage"},
    {"elections", "", "elections won"},
    {"messages_per_commit", "", "messages per committed entry"},
    {"bytes_per_commit", "", "bytes per committed entry"},
    {"syncs_per_commit", "", "syncs per committed entry"},
    {"measured_time", "ms", "measured time"},
};

struct StepFigure {
    std::string name;
    const char* unit = "ms";  // "" for a metric, "%" for a condition
};
using StepFigures = std::vector<StepFigure>;

// Any name that is not in kFigures is that of a step's figure; its `name` and `words` are empty.
FigureFacts figure_facts(std::string_view name, const StepFigures& of_steps);

struct Statistic {
    std::optional<uint64_t> share = kMillion / 2;  // of a quantile; nothing: the mean

    // Requires values.count() > 0.
    uint64_t of(const FigureHistogram& values) const {
        return share ? values.quantile(*share) : values.mean();
    }
    friend bool operator==(const Statistic&, const Statistic&) = default;
};
// "median", "mean", "min", "max", "p99.9".
std::string to_string(const Statistic& statistic);

// "failover", or "failover.p99".
struct FigureChoice {
    std::string figure;
    std::optional<Statistic> statistic = {};
    friend bool operator==(const FigureChoice&, const FigureChoice&) = default;
};
// Does not look whether there is such a figure.
Result<FigureChoice> parse_figure_choice(std::string_view text);

// "failover.p99 < 800ms".
struct FigureLimit {
    std::string text;
    std::string figure;
    FigureFacts facts;
    Statistic statistic;
    uint64_t bound = 0;
    bool is_upper = true;
    bool allows_equal = false;

    bool allows(uint64_t value) const {
        return value == bound ? allows_equal : (value < bound) == is_upper;
    }
    // True if it bounds each single value, so that one run can break it.
    bool bounds_each_value() const { return statistic.share == (is_upper ? kMillion : 0); }
    // The text of the limit that bounds each value in the same way.
    std::string for_each_value() const;
    // With fewer values it cannot be judged: the p99 of ten values is only their maximum.
    uint64_t values_needed() const;
    // True if these values only say that no client has waited.
    bool lacks_clients(const FigureValues& values) const;
    // "outage.max < 1s does not hold: it is 1202.5 ms".
    std::string broken_by(uint64_t value) const;
};
Result<FigureLimit> parse_figure_limit(std::string_view text, const StepFigures& of_steps);

}  // namespace wavetank
