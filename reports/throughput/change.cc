// The interval of a ratio is Welch's, for the difference of the logarithms.
#include "reports/throughput/change.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <nlohmann/json.hpp>
#include <set>

#include "core/base/text.h"
#include "core/text/quoting.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace losses {
namespace {

using State = Requirement::State;

constexpr double kRiskOfEachEnd = 0.025;

// How far the difference of two averages may be from the truth, in one direction.
double radius_of(const Average& one, const Average& other, double risk) {
    const double variance = one.error * one.error + other.error * other.error;
    if (variance == 0) return 0;
    const auto part = [variance](const Average& side) {
        return std::pow(side.error * side.error / variance, 2) / (side.count - 1);
    };
    const boost::math::students_t errors(1 / (part(one) + part(other)));
    return quantile(complement(errors, risk)) * std::sqrt(variance);
}

// Each end is wrong with the probability `risk`.
Change::Interval interval_of(Average before, Average after, double ratio, double risk) {
    if (before.value == 0 || after.value == 0) {
        const double distance = before.value + after.value;
        const bool is_clear = distance == 0 || distance > radius_of(before, after, risk);
        return is_clear ? Change::Interval{ratio, ratio} : Change::Interval{0, HUGE_VAL};
    }
    for (Average* side : {&before, &after}) side->error /= side->value;
    const double radius = radius_of(before, after, risk);
    return {ratio * std::exp(-radius - before.slack), ratio * std::exp(radius + after.slack)};
}

// True if the values of both sides would differ so much with at most the probability `risk`, if
// they were dealt to the sides at random. `before` is multiplied by `factor` for that. The
// permutation test needs only the variance of all values, if it takes the normal distribution for
// that of the difference. Its tails are at most about three times as heavy (Eaton's inequality).
bool differs_in_permutations(Average before, double factor, const Average& after, double risk) {
    constexpr double kHeavierTails = 3;
    before.value *= factor;
    before.error *= factor;
    const double all = before.count + after.count;
    const double between =
        std::pow(after.value - before.value, 2) * before.count * after.count / all;
    const auto within = [](const Average& side) {
        return side.error * side.error * side.count * (side.count - 1);
    };
    const double variance = (between + within(before) + within(after)) / (all - 1);
    return std::erfc(std::sqrt(between / variance / 2)) / 2 * kHeavierTails <= risk;
}

void judge(Change* change, const Comparison& comparison, double alarm_risk) {
    const double loss_max = comparison.loss_max.value_or(0);
    if (!change->before || !change->after) return;
    const Average &before = *change->before, &after = *change->after;
    const double ratio = before.value == after.value ? 1
                         : before.value == 0         ? HUGE_VAL
                                                     : after.value / before.value;
    change->ratio = ratio;
    if (std::min(before.count, after.count) < 2) return;
    if (!change->doubt.empty() && !change->may_fail) return;
    const double least = change->better == Change::Better::Lower ? 0 : 1 - loss_max;
    const double most = change->better == Change::Better::Higher ? HUGE_VAL : 1 + loss_max;
    if (change->better == Change::Better::Neither) alarm_risk /= 2;
    const Change::Interval wide = interval_of(before, after, ratio, alarm_risk);
    if (wide.high < least || wide.low > most) {
        const double limit = wide.high < least ? least : most;
        change->is_too_few = comparison.has_any_distribution &&
                             !differs_in_permutations(before, limit, after, alarm_risk);
        if (!change->is_too_few) change->state = State::Broken;
    }
    if (!change->doubt.empty()) return;
    const Change::Interval usual = interval_of(before, after, ratio, kRiskOfEachEnd);
    change->interval = usual;
    if (usual.low >= least && usual.high <= most) change->state = State::Met;
}

std::string interval_text(const Change& change) {
    if (!change.interval) return "";
    return fmt::format("{:.3f} to {:.3f}", change.interval->low, change.interval->high);
}

bool differs_in_table(const Comparison& comparison, std::size_t key) {
    return std::ranges::any_of(comparison.changes, [&](const Change& change) {
        return change.keys[key] != comparison.changes.front().keys[key];
    });
}

std::string name_in(const Comparison& comparison, const Change& change) {
    std::string name;
    for (std::size_t i = 0; i < change.keys.size(); ++i) {
        const auto& [key, value] = change.keys[i];
        if (differs_in_table(comparison, i) && !value.empty())
            name += fmt::format("{} {}, ", key, value);
    }
    return single_line(name + change.figure);
}

std::string message_of(const Change& change) {
    if (change.state == State::Open && !change.doubt.empty()) return change.doubt;
    if (change.is_too_few)
        return "these seeds show a loss above the limit, but so few can do that by chance; run 12 "
               "or more on each side";
    if (change.state == State::Open)
        return "the loss may be above the limit; more seeds or repeats would tell";
    return fmt::format("{:.3f} times the baseline ({})", change.ratio.value(),
                       change.interval ? interval_text(change) : change.doubt);
}

}  // namespace
}  // namespace losses

Average geometric_mean(const std::vector<double>& values) {
    const auto count = static_cast<double>(values.size());
    double mean = 0, squares = 0;
    for (const double value : values) mean += std::log(value) / count;
    for (const double value : values) squares += std::pow(std::log(value) - mean, 2);
    const double error = count < 2 ? 0 : std::sqrt(squares / count / (count - 1));
    return {.value = std::exp(mean), .error = std::exp(mean) * error, .count = count};
}

double errors_in_interval(double count) {
    return quantile(complement(boost::math::students_t(count - 1), losses::kRiskOfEachEnd));
}

void judge_changes(Comparison* comparison) {
    const double risk = kAlarmRisk / std::max(1.0, static_cast<double>(comparison->changes.size()));
    for (Change& change : comparison->changes) losses::judge(&change, *comparison, risk);
}

ThroughputGrid change_grid(const Comparison& comparison) {
    ThroughputGrid grid{.title = "Compared with the baseline", .caption = comparison.baseline};
    grid.lines.resize(comparison.changes.size());
    const auto add = [&](const std::string& name, const auto& word) {
        const auto is_empty = [&](const Change& change) { return word(change).empty(); };
        if (std::ranges::all_of(comparison.changes, is_empty)) return;
        grid.header.push_back(name);
        for (std::size_t i = 0; i < grid.lines.size(); ++i)
            grid.lines[i].push_back(word(comparison.changes[i]));
    };
    for (std::size_t i = 0; !grid.lines.empty() && i < comparison.changes[0].keys.size(); ++i) {
        if (!losses::differs_in_table(comparison, i)) continue;
        add(comparison.changes[0].keys[i].first,
            [i](const Change& it) { return it.keys[i].second; });
    }
    const auto text = [](const std::optional<Average>& side) {
        return side ? number_text(side->value) : "";
    };
    add("figure", [](const Change& it) { return it.figure; });
    add("ratio", [](const Change& it) { return it.ratio ? fmt::format("{:.3f}", *it.ratio) : ""; });
    add("95 % confidence", losses::interval_text);
    add("verdict", [&](const Change& it) {
        return std::string(comparison.loss_max ? name_of(verdict_of(it.state)) : "");
    });
    add("baseline", [&](const Change& it) { return text(it.before); });
    add("now", [&](const Change& it) { return text(it.after); });
    add(kRemarkColumn, [](const Change& it) { return it.doubt; });
    return grid;
}

nlohmann::ordered_json change_json(const Comparison& comparison, const Change& change) {
    using Json = nlohmann::ordered_json;
    const auto& interval = change.interval;
    return {{"figure", change.figure},
            {"baseline", change.before ? Json(change.before->value) : Json()},
            {"now", change.after ? Json(change.after->value) : Json()},
            {"ratio", change.ratio ? Json(*change.ratio) : Json()},
            {"interval", interval ? Json::array({interval->low, interval->high}) : Json()},
            {"verdict", comparison.loss_max ? Json(name_of(verdict_of(change.state))) : Json()},
            {"remark", printable(change.doubt)}};
}

std::vector<Requirement> loss_requirements(const Comparison& comparison) {
    std::vector<Requirement> rows;
    if (!comparison.loss_max) return rows;
    const auto add = [&](std::string name, Requirement::State state, const std::string& message) {
        rows.push_back({RequirementKind::OfLimit, "baseline", "", std::move(name), state,
                        single_line(message)});
    };
    for (const Change& change : comparison.changes)
        add(losses::name_in(comparison, change), change.state, losses::message_of(change));
    if (rows.empty()) add("loss", Requirement::State::Open, "there are no values to compare");
    return rows;
}

std::string loss_text(const Comparison& comparison) {
    if (!comparison.loss_max) return "";
    const std::vector<Requirement> rows = loss_requirements(comparison);
    std::string lines;
    std::set<std::string> doubts;
    std::size_t broken = 0, open = 0;
    for (const Requirement& row : rows) {
        if (row.state == Requirement::State::Broken) {
            ++broken;
            lines += fmt::format("      {}: {}\n", row.name, row.message);
        } else if (row.state == Requirement::State::Open) {
            ++open;
            doubts.insert(row.message);
        }
    }
    for (const std::string& doubt : doubts) lines += fmt::format("      not decided: {}\n", doubt);
    const auto [count, words] = broken > 0 ? std::pair(broken, "lost more than")
                                : open > 0 ? std::pair(open, "could not be shown to lose at most")
                                           : std::pair(rows.size(), "lost at most");
    return fmt::format("{} of {} cells {} {:g} %\n{}", count, rows.size(), words,
                       *comparison.loss_max * 100, lines);
}

}  // namespace wavetank
