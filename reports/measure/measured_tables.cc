// Makes grids of text, which reports/throughput writes as it does those of real servers.
#include "reports/measure/measured_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/base/text.h"
#include "core/text/quoting.h"
#include "reports/ci/overview.h"
#include "reports/measure/measured_rows.h"
#include "reports/result.h"
#include "reports/throughput/throughput_grid.h"
#include "reports/throughput/throughput_page.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace measure_tables {
namespace {

constexpr const char* kUncertainty = "+-";
constexpr const char* kAboutUncertainty =
    "+- is the uncertainty from the choice of seeds (95 % confidence). It is missing where there "
    "are too few values.";
constexpr const char* kAboutLatencies =
    "The latencies of all operations have no interval, because those of a run depend on each "
    "other. write_p99 and the like have one.";
constexpr std::size_t kHeaderColumnsMax = 24;
constexpr Statistic kShown[] = {{kMillion / 2}, {std::nullopt}, {990'000}, {kMillion}};

// A header, and a word for each line.
using Column = std::vector<std::string>;
// Columns that must stay together.
using Columns = std::vector<Column>;

struct Table {
    std::string title;
    Columns keys;
    std::vector<Columns> groups;
};

// The values, and their uncertainties if there are any.
Columns columns_of(const std::string& header, const std::vector<std::optional<Estimate>>& all) {
    Columns columns = {{header}, {kUncertainty}};
    bool has_interval = false;
    for (const std::optional<Estimate>& each : all) {
        columns[0].push_back(each ? number_text(each->value) : "");
        columns[1].emplace_back();
        if (!each || !each->interval) continue;
        has_interval = true;
        const double most =
            std::max(each->value - each->interval->low, each->interval->high - each->value);
        columns[1].back() = number_text(most, most < 1 ? 1 : 2);
    }
    if (!has_interval) columns.pop_back();
    return columns;
}

Columns figure_columns(const Measured& measured, const std::string& header,
                       const std::string& figure, const Statistic& statistic) {
    std::vector<std::optional<Estimate>> all;
    all.reserve(measured.cells.size());
    for (const MeasuredCell& cell : measured.cells)
        all.push_back(cell.estimate_of(figure, statistic));
    return columns_of(header, all);
}

bool has_long_name(const std::string& dimension) {
    return short_dimension(dimension).size() > kHeaderColumnsMax;
}

std::string header_of(const Measured& measured, std::size_t dimension) {
    const std::string& name = measured.dimensions[dimension];
    return has_long_name(name) ? fmt::format("setting {}", dimension + 1) : short_dimension(name);
}

Columns key_columns(const Measured& measured) {
    Columns keys;
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        keys.push_back({header_of(measured, i)});
        for (const MeasuredCell& cell : measured.cells) keys.back().push_back(cell.coordinates[i]);
    }
    return keys;
}

std::string with_unit(const Measured& measured, const std::string& name,
                      const std::string& figure) {
    const std::string unit = measured.facts_of(figure).unit;
    return unit.empty() ? name : fmt::format("{} ({})", name, unit);
}

// With only one cell, each figure is a line.
Table table_of_one(const Measured& measured, const std::vector<std::string>& figures) {
    const MeasuredCell& cell = measured.cells.front();
    Table table{.title = "", .keys = {{"figure"}}, .groups = {}};
    for (const std::string& figure : figures)
        table.keys[0].push_back(with_unit(measured, figure, figure));
    for (const Statistic& statistic : kShown) {
        std::vector<std::optional<Estimate>> all;
        all.reserve(figures.size());
        for (const std::string& figure : figures)
            all.push_back(cell.estimate_of(figure, statistic));
        table.groups.push_back(columns_of(to_string(statistic), all));
    }
    return table;
}

Table table_of_limits(const Measured& measured) {
    Table table{.title = "Limits", .keys = {}, .groups = {{{"limit"}, {"value"}, {"verdict"}}}};
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        table.keys.push_back({header_of(measured, i)});
    }
    for (const MeasuredCell& cell : measured.cells) {
        for (const JudgedLimit& limit : judged_limits(cell)) {
            for (std::size_t i = 0; i < table.keys.size(); ++i) {
                table.keys[i].push_back(cell.coordinates[i]);
            }
            table.groups[0][0].push_back(limit.text);
            table.groups[0][1].push_back(limit.value ? number_text(in_units(*limit.value), 4) : "");
            table.groups[0][2].emplace_back(limit.is_known() ? "known failure"
                                                             : name_of(limit.verdict()));
        }
    }
    return table;
}

std::vector<Table> tables_of(const Measured& measured) {
    std::vector<Table> tables;
    const bool is_one = measured.dimensions.empty();
    std::vector<std::string> of_one;
    Table medians{.title = "", .keys = key_columns(measured), .groups = {}};
    for (const auto& [figure, statistic] : measured.figures) {
        if (measured.by_servers) break;
        if (statistic) {
            const std::string name =
                with_unit(measured, figure + "." + to_string(*statistic), figure);
            medians.groups.push_back(figure_columns(measured, name, figure, *statistic));
        } else if (is_one) {
            of_one.push_back(figure);
        } else if (measured.in_detail || measured.facts_of(figure).kind != FigureKind::OfRun) {
            tables.push_back({with_unit(measured, figure, figure), medians.keys, {}});
            for (const Statistic& each : kShown) {
                tables.back().groups.push_back(
                    figure_columns(measured, to_string(each), figure, each));
            }
        } else {
            medians.title = "Medians over the seeds";
            medians.groups.push_back(
                figure_columns(measured, with_unit(measured, figure, figure), figure, {}));
        }
    }
    if (!of_one.empty()) tables.push_back(table_of_one(measured, of_one));
    if (!medians.groups.empty()) tables.push_back(std::move(medians));
    Table limits = table_of_limits(measured);
    if (limits.groups[0][0].size() > 1) tables.push_back(std::move(limits));
    return tables;
}

std::size_t width_of(const Columns& columns) {
    std::size_t width = 0;
    for (const Column& column : columns) {
        width += 2 + std::ranges::max(column, {}, &std::string::size).size();
    }
    return width;
}

ThroughputGrid grid_of(std::string title, const Columns& columns) {
    ThroughputGrid grid{.title = std::move(title), .caption = "", .header = {}, .lines = {}};
    grid.lines.resize(columns[0].size() - 1);
    for (const Column& column : columns) {
        grid.header.push_back(column[0]);
        for (std::size_t i = 1; i < column.size(); ++i) grid.lines[i - 1].push_back(column[i]);
    }
    return grid;
}

// A table that is wider than `width` becomes several grids, each with all keys.
std::vector<ThroughputGrid> grids_of(const Measured& measured, std::size_t width) {
    std::vector<ThroughputGrid> grids;
    if (measured.by_servers) grids = grids_by_servers(rows_of(measured));
    for (Table& table : tables_of(measured)) {
        Columns columns = table.keys;
        for (const Columns& group : table.groups) {
            if (columns.size() > table.keys.size() && width_of(columns) + width_of(group) > width) {
                grids.push_back(grid_of(std::exchange(table.title, ""), columns));
                columns = table.keys;
            }
            columns.insert(columns.end(), group.begin(), group.end());
        }
        grids.push_back(grid_of(table.title, columns));
    }
    if (measured.comparison.changes.empty()) return grids;
    grids.push_back(change_grid(measured.comparison));
    grids.back().caption.clear();  // it is among the explanations, which are wrapped
    return grids;
}

// A remark that all cells have is there once.
std::vector<std::string> all_remarks(const Measured& measured) {
    std::vector<std::vector<std::string>> of_cells;
    of_cells.reserve(measured.cells.size());
    for (const MeasuredCell& cell : measured.cells) of_cells.push_back(remarks_of(measured, cell));
    std::vector<std::string> remarks;
    for (std::size_t i = 0; i < of_cells.size(); ++i) {
        for (const std::string& remark : of_cells[i]) {
            const auto has_it = [&](const auto& others) {
                return std::ranges::count(others, remark);
            };
            if (!std::ranges::all_of(of_cells, has_it)) {
                remarks.push_back(name_of(measured, measured.cells[i]) + ": " + remark);
            } else if (i == 0) {
                remarks.push_back(remark);
            }
        }
    }
    return remarks;
}

std::vector<std::string> explanations(const Measured& measured) {
    std::vector<std::string> lines;
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        if (!has_long_name(measured.dimensions[i])) continue;
        lines.push_back(fmt::format("{} is {}.", header_of(measured, i), measured.dimensions[i]));
    }
    const auto is_pooled = [&](const FigureChoice& choice) {
        return measured.facts_of(choice.figure).kind == FigureKind::OfOperation;
    };
    if (measured.by_servers) {
        lines.append_range(notes_on_rows(measured));
    } else if (!std::ranges::all_of(measured.figures, is_pooled)) {
        lines.emplace_back(kAboutUncertainty);
    }
    if (std::ranges::any_of(measured.figures, is_pooled)) lines.emplace_back(kAboutLatencies);
    lines.push_back("Build: " + measured.build);
    if (!measured.comparison.baseline.empty())
        lines.push_back("Baseline: " + measured.comparison.baseline);
    return lines;
}

std::string paragraph(const std::string& text, std::size_t columns,
                      std::string_view further_indent = "") {
    std::string out;
    for (const std::string& line : wrapped(single_line(text), columns - further_indent.size())) {
        out += fmt::format("{}{}\n", out.empty() ? "" : further_indent, line);
    }
    return out;
}

std::string head_of(const Measured& measured) {
    return fmt::format("{}, simulated with {}", measured.title, seeds_text(measured));
}

}  // namespace
}  // namespace measure_tables

std::string measured_text(const Measured& measured, std::size_t columns) {
    using namespace measure_tables;
    std::string out =
        paragraph(head_of(measured), columns) + paragraph(measured.story, columns) + "\n";
    for (ThroughputGrid& grid : grids_of(measured, columns)) {
        out += paragraph(std::exchange(grid.title, ""), columns);
        out += text_grid(grid, SIZE_MAX) + "\n";
    }
    for (const std::string& line : explanations(measured)) out += paragraph(line, columns);
    for (const std::string& line : all_remarks(measured))
        out += paragraph("warning: " + line, columns, "  ");
    return out;
}

std::string measured_markdown(const Measured& measured) {
    using namespace measure_tables;
    std::string out =
        fmt::format("{}. {}\n\n", markdown_word(head_of(measured)), markdown_word(measured.story));
    for (const ThroughputGrid& grid : grids_of(measured, SIZE_MAX))
        out += markdown_grid(grid) + "\n";
    for (const std::string& remark : all_remarks(measured)) {
        out += fmt::format("**Warning: {}.**\n\n", markdown_word(remark));
    }
    for (const std::string& line : explanations(measured)) out += markdown_word(line) + "\n";
    return out;
}

Result<std::string> measured_page(const Measured& measured, const std::string& figure) {
    using namespace measure_tables;
    ResultsPage page{.title = measured.title,
                     .warnings = all_remarks(measured),
                     .grids = grids_of(measured, SIZE_MAX),
                     .conditions = {{"simulated", seeds_text(measured)},
                                    {"verdict", name_of(verdict_of(measured))}}};
    if (!measured.story.empty()) page.conditions.emplace_back("scenario", measured.story);
    for (const std::string& line : explanations(measured))
        page.conditions.emplace_back("note", line);
    return results_page(page, figure);
}

std::string measured_verdict(const Measured& measured, bool colour) {
    VerdictCounts runs;
    VerdictCounts limits;
    const MeasuredCell* worst = nullptr;
    for (const MeasuredCell& cell : measured.cells) {
        runs = {.passed = runs.passed + cell.verdicts.passed,
                .failed = runs.failed + cell.verdicts.failed,
                .unknown = runs.unknown + cell.verdicts.unknown};
        for (const JudgedLimit& limit : judged_limits(cell)) add(limits, limit.verdict());
        const bool is_worse =
            worst == nullptr || (worst->verdicts.failed == 0 && cell.verdicts.failed > 0);
        if (cell.problem && is_worse) worst = &cell;
    }
    std::string out =
        measured.known.lines() +
        fmt::format("{}  runs: {}", verdict_word(verdict_of(measured), colour), to_string(runs));
    if (limits.passed + limits.failed + limits.unknown > 0) out += "; limits: " + to_string(limits);
    std::vector<Requirement> others;
    for (const MeasuredCell& cell : measured.cells)
        others.insert(others.end(), cell.requirements.begin(), cell.requirements.end());
    const std::string losses = loss_text(measured.comparison);
    out += (losses.empty() ? "\n" : "; " + losses) + result_lines(others, true);
    if (worst == nullptr || !worst->problem) return out;
    return out + fmt::format("to see why:\n  {} run {} --seed {}\n", shell_quoted(measured.program),
                             printable(worst->selection), worst->problem->seed);
}

}  // namespace wavetank
