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

Result<uint64_t> parse_bound(const std::string& figure, const FigureFacts& facts,
                             std::string_view text) {
    if (facts.is_share()) {
        const auto percent = text.ends_with('%')
                                 ? parse_millionths(trimmed(text.substr(0, text.size() - 1)))
                                 : std::nullopt;
        if (percent && *percent <= 100 * kMillion) return *percent;
        return Error{fmt::format("{} is compared with a share, such as 5%, and not with \"{}\"",
                                 figure, text)};
    }
    if (!facts.is_time()) {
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

FigureFacts figure_facts(std::string_view name, const StepFigures& of_steps) {
    for (const FigureFacts& known : kFigures) {
        if (name == known.name) return known;
    }
    const auto own = std::ranges::find(of_steps, name, &StepFigure::name);
    return {.name = "",
            .unit = own == of_steps.end() ? "ms" : own->unit,
            .words = "",
            .kind = FigureKind::OfStep};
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

std::string FigureLimit::for_each_value() const {
    return fmt::format("{}.{} {}", figure, is_upper ? "max" : "min",
                       text.substr(text.find_first_of("<>")));
}

uint64_t FigureLimit::values_needed() const {
    const uint64_t share = statistic.share.value_or(facts.is_share() ? (bound + 99) / 100 : 0);
    const uint64_t tail = std::min(share, kMillion - share);
    return tail == 0 ? 1 : (kMillion + tail - 1) / tail;
}

bool FigureLimit::lacks_clients(const FigureValues& values) const {
    const auto outage = values.find("outage");
    return (figure == "outage" || figure == "unanswered") && outage != values.end() &&
           outage->second.at_rank(1) == 0;
}

std::string FigureLimit::broken_by(uint64_t value) const {
    std::string number = fmt::format("{}.{:03}", value / kMillion, value % kMillion / 1000);
    number.erase(number.find_last_not_of('0') + 1);
    if (number.ends_with('.')) number.pop_back();
    const char* unit = facts.is_time() ? " ms" : facts.is_share() ? " %" : "";
    return fmt::format("{} does not hold: it is {}{}", text, number, unit);
}

Result<FigureLimit> parse_figure_limit(std::string_view text, const StepFigures& of_steps) {
    const std::size_t sign = text.find_first_of("<>");
    if (sign == std::string_view::npos) {
        return Error{fmt::format(
            "\"{}\" has none of <, <=, > and >=; write a limit as \"failover.p99 < 800ms\"", text)};
    }
    const Result<FigureChoice> choice = parse_figure_choice(text.substr(0, sign));
    if (!choice.ok()) return choice.error();
    const auto& [figure, statistic] = choice.value();
    const FigureFacts facts = figure_facts(figure, of_steps);
    if (!statistic && !facts.is_share()) {
        return Error{
            fmt::format("\"{0}\" has many values; say which one is limited, such as "
                        "{0}.median, {0}.p99 or {0}.max",
                        figure)};
    }
    const bool allows_equal = text.substr(sign + 1).starts_with('=');
    const Result<uint64_t> bound =
        parse_bound(figure, facts, trimmed(text.substr(sign + (allows_equal ? 2 : 1))));
    if (!bound.ok()) return bound.error();
    return FigureLimit{.text = std::string(text),
                       .figure = figure,
                       .facts = facts,
                       .statistic = statistic.value_or(Statistic{std::nullopt}),
                       .bound = bound.value(),
                       .is_upper = text[sign] == '<',
                       .allows_equal = allows_equal};
}

}  // namespace wavetank
