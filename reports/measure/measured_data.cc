// Numbers have six decimals, as the figures do, so that they are the same on every machine.
#include "reports/measure/measured_data.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/base/text.h"
#include "core/text/quoting.h"

namespace wavetank {
namespace {

using Json = nlohmann::ordered_json;

double with_six_decimals(double value) {
    return std::round(value * 1e6) / 1e6;
}

std::vector<Statistic> statistics_of(const Measured& measured, const std::string& figure) {
    std::vector<Statistic> all = {{0},       {kMillion / 2}, {std::nullopt},
                                  {900'000}, {990'000},      {kMillion}};
    for (const auto& [name, statistic] : measured.figures) {
        if (name != figure || !statistic || std::ranges::count(all, *statistic) > 0) continue;
        all.push_back(*statistic);
    }
    return all;
}

Json figures_json(const Measured& measured, const MeasuredCell& cell) {
    Json figures = Json::object();
    for (const auto& [name, values] : cell.values) {
        const FigureFacts facts = measured.facts_of(name);
        Json& figure = figures[name];
        figure["unit"] = facts.unit;
        figure["values"] = values.count();
        for (const Statistic& statistic : statistics_of(measured, name)) {
            const auto [value, interval] = estimate(values, facts, statistic);
            Json& entry = figure[to_string(statistic)];
            entry["value"] = with_six_decimals(value);
            if (!interval) continue;
            entry["low"] = with_six_decimals(interval->low);
            entry["high"] = with_six_decimals(interval->high);
        }
    }
    return figures;
}

Json cell_json(const Measured& measured, const MeasuredCell& cell) {
    Json out;
    out["settings"] = Json::object();
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        out["settings"][printable(measured.dimensions[i])] = printable(cell.coordinates[i]);
    }
    out["first_seed"] = cell.first_seed;
    out["runs"] = cell.runs();
    out["failed"] = cell.verdicts.failed;
    out["unknown"] = cell.verdicts.unknown;
    out["complete"] = has_all_figures(cell);
    if (cell.problem) out["seed_that_did_not_pass"] = cell.problem->seed;
    out["remarks"] = Json::array();
    for (const std::string& remark : remarks_of(measured, cell)) {
        out["remarks"].push_back(printable(remark));
    }
    out["limits"] = Json::array();
    for (const JudgedLimit& limit : judged_limits(cell)) {
        Json& entry = out["limits"].emplace_back();
        entry["limit"] = printable(limit.text);
        entry["verdict"] = name_of(limit.verdict());
        if (limit.value) entry["value"] = with_six_decimals(in_units(*limit.value));
        if (limit.is_known()) entry["known_failure"] = true;
    }
    out["figures"] = figures_json(measured, cell);
    return out;
}

}  // namespace

std::string measured_csv(const Measured& measured) {
    std::string out;
    for (const std::string& dimension : measured.dimensions) out += csv_word(dimension) + ",";
    out += "figure,unit,statistic,value,low,high,values,runs,failed,unknown,build\n";
    for (const MeasuredCell& cell : measured.cells) {
        std::string place;
        for (const std::string& coordinate : cell.coordinates) place += csv_word(coordinate) + ",";
        const std::string runs = fmt::format("{},{},{},{}", cell.runs(), cell.verdicts.failed,
                                             cell.verdicts.unknown, csv_word(measured.build));
        if (cell.values.empty()) out += fmt::format("{},,,,,,0,{}\n", place, runs);
        for (const auto& [name, values] : cell.values) {
            const FigureFacts facts = measured.facts_of(name);
            for (const Statistic& statistic : statistics_of(measured, name)) {
                const auto [value, interval] = estimate(values, facts, statistic);
                const std::string ends =
                    interval ? fmt::format("{},{}", with_six_decimals(interval->low),
                                           with_six_decimals(interval->high))
                             : ",";
                out += fmt::format("{}{},{},{},{},{},{},{}\n", place, name, facts.unit,
                                   to_string(statistic), with_six_decimals(value), ends,
                                   values.count(), runs);
            }
        }
    }
    return out;
}

std::string measured_json(const Measured& measured) {
    Json out;
    out["version"] = kMeasuredDataVersion;
    out["title"] = printable(measured.title);
    out["build"] = printable(measured.build);
    out["verdict"] = name_of(verdict_of(measured));
    for (const MeasuredCell& cell : measured.cells)
        out["cells"].push_back(cell_json(measured, cell));
    const Comparison& comparison = measured.comparison;
    if (!comparison.baseline.empty()) out["baseline"] = printable(comparison.baseline);
    for (const Change& change : comparison.changes) {
        Json& entry = out["changes"].emplace_back(change_json(comparison, change));
        entry["settings"] = Json::object();
        for (std::size_t i = 0; i < change.keys.size(); ++i)
            entry["settings"][printable(measured.dimensions[i])] = printable(change.keys[i].second);
    }
    return out.dump(1) + "\n";
}

}  // namespace wavetank
