// Numbers are read as durations are, because those have exact decimals.
#include "sim/figures/figures.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/letters.h"
#include "core/base/time.h"

namespace wavetank {
namespace {

struct NamedStatistic {
    const char* name;
    Statistic statistic;
};
constexpr NamedStatistic kStatistics[] = {
    {"median", {kMillion / 2}}, {"mean", {std::nullopt}}, {"min", {0}}, {"max", {kMillion}}};

// "2.5" in millionths.
std::optional<uint64_t> parse_millionths(std::string_view text) {
    if (text.find_first_not_of("0123456789.") != std::string_view::npos) return std::nullopt;
    const std::optional<Duration> span = parse_duration(std::string(text) + "ms");
    if (!span) return std::nullopt;
    return static_cast<uint64_t>(span->nanos);
}

std::optional<Statistic> parse_statistic(std::string_view text) {
    for (const NamedStatistic& known : kStatistics) {
        if (text == known.name) return known.statistic;
    }
    if (!text.starts_with('p')) return std::nullopt;
    const std::optional<uint64_t> percent = parse_millionths(text.substr(1));
    if (!percent || *percent > 100 * kMillion || *percent % 100 != 0) return std::nullopt;
    return Statistic{*percent / 100};
}

Result<uint64_t> parse_bound(const std::string& figure, std::string_view text) {
    if (!figure_facts(figure).is_time()) {
        if (const std::optional<uint64_t> number = parse_millionths(text)) return *number;
        return Error{
            fmt::format("{} is compared with a number without a unit, such as 2.5, and "
                        "not with \"{}\"",
                        figure, text)};
    }
    if (const std::optional<Duration> span = parse_duration(text)) {
        return static_cast<uint64_t>(span->nanos);
    }
    return Error{fmt::format("{} is compared with a duration, such as 800ms, and not with \"{}\"",
                             figure, text)};
}

}  // namespace

FigureFacts figure_facts(std::string_view name) {
    for (const FigureFacts& known : kFigures) {
        if (name == known.name) return known;
    }
    return {.name = "", .unit = "ms", .words = "", .kind = FigureKind::OfStep};
}

std::string to_string(const Statistic& statistic) {
    for (const NamedStatistic& known : kStatistics) {
        if (statistic == known.statistic) return known.name;
    }
    const uint64_t share = statistic.share.value_or(0);
    std::string text = fmt::format("p{}.{:04}", share / 10'000, share % 10'000);
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    return text;
}

Result<FigureChoice> parse_figure_choice(std::string_view text) {
    text = trimmed(text);
    const std::size_t dot = text.find('.');
    FigureChoice choice{.figure = std::string(text.substr(0, dot))};
    if (dot == std::string_view::npos) return choice;
    choice.statistic = parse_statistic(text.substr(dot + 1));
    if (choice.statistic) return choice;
    return Error{
        fmt::format("\"{}\" is no statistic; write median, mean, min, max, or a "
                    "percentile such as p99 or p99.9",
                    text.substr(dot + 1))};
}

Result<FigureLimit> parse_figure_limit(std::string_view text) {
    const std::size_t sign = text.find_first_of("<>");
    if (sign == std::string_view::npos) {
        return Error{fmt::format(
            "\"{}\" has none of <, <=, > and >=; write a limit as \"failover.p99 < 800ms\"", text)};
    }
    const Result<FigureChoice> choice = parse_figure_choice(text.substr(0, sign));
    if (!choice.ok()) return choice.error();
    const auto& [figure, statistic] = choice.value();
    if (!statistic) {
        return Error{
            fmt::format("\"{0}\" has many values; say which one is limited, such as "
                        "{0}.median, {0}.p99 or {0}.max",
                        figure)};
    }
    const bool allows_equal = text.substr(sign + 1).starts_with('=');
    const Result<uint64_t> bound =
        parse_bound(figure, trimmed(text.substr(sign + (allows_equal ? 2 : 1))));
    if (!bound.ok()) return bound.error();
    return FigureLimit{.figure = figure,
                       .statistic = *statistic,
                       .bound = bound.value(),
                       .is_upper = text[sign] == '<',
                       .allows_equal = allows_equal};
}

}  // namespace wavetank
