// The JSON has intervals and no single values, so a standard error is derived from each interval.
#include "reports/measure/measured_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "core/base/format_version.h"
#include "core/base/text.h"
#include "reports/measure/measured_data.h"

namespace wavetank {
namespace measure_change {
namespace {

using Cell = StoredTable::Cell;

constexpr uint64_t kRunsForChangeMin = 5;
constexpr const char* kCore = "wavetank";

// These two throw what the JSON library throws.
StoredTable::Figure read_figure(const nlohmann::json& json) {
    StoredTable::Figure figure{.values = json.at("values"), .statistics = {}};
    for (const auto& [name, entry] : json.items()) {
        if (!entry.is_object()) continue;
        Estimate& estimate = figure.statistics[name];
        estimate.value = std::clamp(entry.at("value").get<double>(), 0.0, 1e18);
        if (!entry.contains("low")) continue;
        estimate.interval = {std::clamp(entry.at("low").get<double>(), 0.0, 1e18),
                             std::clamp(entry.at("high").get<double>(), 0.0, 1e18)};
    }
    return figure;
}

Cell read_cell(const nlohmann::json& json, bool is_decided) {
    Cell cell{.settings = json.at("settings"),
              .system = json.at("settings").value("system", kCore),
              .first_seed = json.at("first_seed"),
              .runs = json.at("runs"),
              .is_complete = json.value("complete", is_decided && json.at("unknown") == 0),
              .figures = {}};
    cell.settings.erase("system");
    for (const auto& [name, figure] : json.at("figures").items())
        cell.figures[name] = read_figure(figure);
    return cell;
}

// That of the same system. Otherwise the only one of a system that is not measured now: a library
// may have another name after a fix. Our core is no version of a library.
const Cell* partner_of(const Cell& cell, const StoredTable& baseline, const StoredTable& now) {
    std::vector<const Cell*> others;
    for (const Cell& each : baseline.cells) {
        if (each.settings != cell.settings) continue;
        if (each.system == cell.system) return &each;
        if (each.system == kCore || cell.system == kCore) continue;
        if (std::ranges::count(now.cells, each.system, &Cell::system) == 0) others.push_back(&each);
    }
    return others.size() == 1 ? others[0] : nullptr;
}

// True if the same seeds have given the same figures. Then no difference is left to estimate.
bool has_same_runs(const Cell& one, const Cell& other) {
    if (one.first_seed != other.first_seed || one.runs != other.runs) return false;
    return std::ranges::all_of(one.figures, [&](const auto& named) {
        const auto found = other.figures.find(named.first);
        if (found == other.figures.end()) return true;
        return std::ranges::all_of(named.second.statistics, [&](const auto& statistic) {
            const auto same = found->second.statistics.find(statistic.first);
            return same == found->second.statistics.end() ||
                   same->second.value == statistic.second.value;
        });
    });
}

std::optional<Average> average_of(const Cell& cell, const std::string& name,
                                  const Statistic& statistic) {
    const auto figure = cell.figures.find(name);
    if (figure == cell.figures.end()) return std::nullopt;
    const auto found = figure->second.statistics.find(to_string(statistic));
    if (found == figure->second.statistics.end()) return std::nullopt;
    const auto& [value, interval] = found->second;
    const auto values = static_cast<double>(figure->second.values);
    const double runs = std::min(values, static_cast<double>(cell.runs));
    if (!interval || runs < kRunsForChangeMin) return Average{.value = value};
    const double longer_side = std::max({value - interval->low, interval->high - value, 0.0});
    // The values of one run may depend on each other; at worst they count as one.
    return Average{.value = value,
                   .error = longer_side / errors_in_interval(values) * std::sqrt(values / runs),
                   .count = runs};
}

void fill_change(const Cell* old, const Cell& now, const std::string& figure, FigureKind kind,
                 const Statistic& statistic, Change* change) {
    change->after = average_of(now, figure, statistic);
    if (old != nullptr) change->before = average_of(*old, figure, statistic);
    const auto lacks_values = [&](const Cell& cell) {
        return cell.figures.at(figure).values < cell.runs;
    };
    if (old == nullptr) {
        change->doubt = "the baseline has no row with these settings and this system";
    } else if (!change->before || !change->after) {
        change->doubt =
            change->after ? "the baseline lacks this figure" : "the figure has no value";
    } else if (!old->is_complete || lacks_values(*old)) {
        change->doubt = "the baseline does not have the figures of all its runs";
    } else if (!now.is_complete || lacks_values(now)) {
        change->doubt = "the figures of some runs are missing";
    } else if (std::min(old->runs, now.runs) < kRunsForChangeMin) {
        change->doubt = fmt::format("each side needs {} seeds or more", kRunsForChangeMin);
    } else if (has_same_runs(*old, now)) {
        change->before =
            change->after = {.value = change->after->value, .count = static_cast<double>(now.runs)};
    } else if (std::min(change->before->count, change->after->count) == 0) {
        change->doubt =
            kind == FigureKind::OfOperation
                ? "this figure never has an interval; choose another --figure, such as write_p50 "
                  "or read_p99"
                : "this statistic has no interval; run more seeds, or choose another --figure";
    }
}

Change::Better better_of(const std::string& figure, const FigureFacts& facts) {
    if (figure == "throughput") return Change::Better::Higher;
    const bool is_cost =
        facts.kind == FigureKind::OfStep ? facts.is_time() : figure != "measured_time";
    return is_cost ? Change::Better::Lower : Change::Better::Neither;
}

// For a row that only the baseline has.
Change unmeasured(const Cell& old, const Measured& measured) {
    std::map<std::string, std::string> settings = old.settings;
    settings["system"] = old.system;
    Change change{.keys = {}, .figure = "all figures", .doubt = "the baseline's row"};
    for (const auto& [name, value] : settings) change.doubt += fmt::format(" {}={}", name, value);
    change.doubt = printable(change.doubt + " was not measured now");
    for (const std::string& dimension : measured.dimensions)
        change.keys.emplace_back(short_dimension(dimension), settings[dimension]);
    return change;
}

// A title is the name of the scenario, and then the settings, which may differ.
std::string scenario_of(const StoredTable& table) {
    return table.title.substr(0, table.title.find(", "));
}

}  // namespace
}  // namespace measure_change

Result<StoredTable> parse_measured_json(const std::string& text) {
    try {
        const nlohmann::json json = nlohmann::json::parse(text);
        if (!json.contains("cells")) return Error{"it has no table of `measure`"};
        const FormatVersion version{.found = json.at("version"), .newest = kMeasuredDataVersion};
        if (auto newer = refuse_newer("the table", version)) return *newer;
        StoredTable table{.title = json.at("title"), .build = json.value("build", ""), .cells = {}};
        for (const nlohmann::json& cell : json.at("cells"))
            table.cells.push_back(measure_change::read_cell(cell, json.at("verdict") != "unknown"));
        return table;
    } catch (const nlohmann::json::exception& error) {
        return Error{fmt::format("it is not the JSON of `measure`: {}", error.what())};
    }
}

Comparison changes_since(const StoredTable& baseline, const std::string& source,
                         const Measured& measured, std::optional<double> loss_max) {
    using namespace measure_change;
    const StoredTable now = parse_measured_json(measured_json(measured)).value();
    Comparison out{.baseline = fmt::format(
                       "{}: {}; {}", source, baseline.title,
                       baseline.build.empty() ? "it does not name its build" : baseline.build),
                   .loss_max = loss_max,
                   .changes = {},
                   .has_any_distribution = true};
    std::set<const Cell*> compared;
    for (std::size_t i = 0; i < now.cells.size(); ++i) {
        const Cell& cell = now.cells[i];
        const Cell* old = partner_of(cell, baseline, now);
        compared.insert(old);
        for (const FigureChoice& choice : measured.figures) {
            const auto has_it = [&](const Cell& each) {
                return each.figures.contains(choice.figure);
            };
            // The figure is for other rows, such as that of a step of another scenario.
            if (old != nullptr && !has_it(*old) && !has_it(cell) &&
                std::ranges::any_of(now.cells, has_it))
                continue;
            const Statistic statistic = choice.statistic.value_or(Statistic{std::nullopt});
            Change& change = out.changes.emplace_back();
            for (std::size_t at = 0; at < measured.dimensions.size(); ++at) {
                change.keys.emplace_back(short_dimension(measured.dimensions[at]),
                                         measured.cells[i].coordinates[at]);
            }
            change.figure = choice.figure + "." + to_string(statistic);
            change.better = better_of(choice.figure, measured.facts_of(choice.figure));
            fill_change(old, cell, choice.figure, measured.facts_of(choice.figure).kind, statistic,
                        &change);
            if (scenario_of(baseline) != scenario_of(now))
                change.doubt = "the baseline is of another scenario, " + scenario_of(baseline);
        }
    }
    for (const Cell& old : baseline.cells) {
        if (!compared.contains(&old)) out.changes.push_back(unmeasured(old, measured));
    }
    judge_changes(&out);
    return out;
}

}  // namespace wavetank
