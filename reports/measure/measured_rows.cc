// A simulated lane sends a fixed number of messages, so the number of all messages is a multiple of
// those in flight. A real load counts as the same if it takes equally many rounds.
#include "reports/measure/measured_rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <set>
#include <tuple>

namespace wavetank {
namespace measure_rows {
namespace {

bool is_same_load(ThroughputCell real, const ThroughputCell& simulated) {
    const uint64_t in_flight = std::max(real.concurrency, 1U);
    real.messages = (real.messages + in_flight - 1) / in_flight * in_flight;
    real.table = simulated.table;
    return real == simulated;
}

std::vector<ThroughputRow> real_rows(const ThroughputSession& real, const ThroughputCell& load,
                                     bool names_system = false) {
    std::vector<ThroughputRow> rows = rows_of(real);
    std::erase_if(rows, [&](const ThroughputRow& row) {
        return row.system == kSimulatedSystem || !is_same_load(row.cell, load);
    });
    // Its own table comes first, if several have this load.
    const auto is_own = [&](const ThroughputRow& row) { return row.cell.table == load.table; };
    if (std::ranges::any_of(rows, is_own)) std::erase_if(rows, std::not_fn(is_own));
    for (ThroughputRow& row : rows) {
        row.cell.table = load.table;
        row.system = names_system || systems_of(real).size() > 1 ? row.system + ", real" : "real";
    }
    return rows;
}

// Without the cells that have no run. Variants whose settings the user has replaced are there once.
std::vector<MeasuredCell> shown_cells(const Measured& measured) {
    const auto variant = std::ranges::find(measured.dimensions, "variant");
    std::set<std::tuple<ThroughputCell, std::vector<std::string>, uint64_t>> seen;
    std::vector<MeasuredCell> cells = measured.cells;
    std::erase_if(cells, [&](const MeasuredCell& cell) {
        std::vector<std::string> others = cell.coordinates;
        if (variant != measured.dimensions.end())
            others.erase(others.begin() + (variant - measured.dimensions.begin()));
        const auto values = cell.values.find("throughput");
        const uint64_t mean = values == cell.values.end() ? 0 : values->second.mean();
        return cell.runs() == 0 || !seen.emplace(cell.load, others, mean).second;
    });
    return cells;
}

// Those that tell no two cells with the same load apart, because the load says all about them.
std::vector<std::size_t> dimensions_of_load(const Measured& measured,
                                            const std::vector<MeasuredCell>& cells) {
    std::vector<std::size_t> dimensions;
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        std::map<ThroughputCell, std::string> values;
        const auto is_implied = [&](const MeasuredCell& cell) {
            return values.try_emplace(cell.load, cell.coordinates[i]).first->second ==
                   cell.coordinates[i];
        };
        if (std::ranges::all_of(cells, is_implied)) dimensions.push_back(i);
    }
    return dimensions;
}

ThroughputRow row_of(const MeasuredCell& cell, std::string system) {
    const auto value = [&](const char* figure, uint64_t share) {
        return cell.estimate_of(figure, {share}).value_or(Estimate()).value;
    };
    const auto p99 = [&](uint64_t share) {
        const double millis = std::max(value("write_p99", share), value("read_p99", share));
        return nanoseconds(std::llround(millis * 1e6));
    };
    return {.system = std::move(system),
            .cell = cell.load,
            .measured =
                cell.values.contains("throughput") ? static_cast<uint32_t>(cell.with_figures) : 0,
            .messages_per_second = value("throughput", kMillion / 2),
            .slowest = value("throughput", 0),
            .fastest = value("throughput", kMillion),
            .p99 = p99(kMillion / 2),
            .p99_range = {p99(0), p99(kMillion)}};
}

}  // namespace
}  // namespace measure_rows

std::vector<ThroughputRow> rows_of(const Measured& measured) {
    using namespace measure_rows;
    const std::vector<MeasuredCell> cells = shown_cells(measured);
    const std::vector<std::size_t> left_out = dimensions_of_load(measured, cells);
    std::vector<ThroughputRow> rows;
    std::set<ThroughputCell> loads;
    for (const MeasuredCell& cell : cells) {
        const std::string name = name_of(measured, cell, left_out);
        const std::string ending = measured.real ? std::string(", ") + kSimulatedSystem : "";
        rows.push_back(row_of(cell, name.empty() ? kSimulatedSystem : name + ending));
        if (measured.real && loads.insert(cell.load).second)
            rows.append_range(real_rows(measured.real->session, cell.load, !name.empty()));
    }
    return rows;
}

bool has_a_load_of(const ThroughputSession& real, const Measured& measured) {
    return std::ranges::any_of(measured.cells, [&](const MeasuredCell& cell) {
        return !measure_rows::real_rows(real, cell.load).empty();
    });
}

std::vector<std::string> notes_on_rows(const Measured& measured) {
    std::vector<std::string> notes = {"Each simulated value is the median over the seeds."};
    if (!measured.real) return notes;
    const auto& [name, real] = *measured.real;
    const bool has_reads = !condition_of(real, "reads").empty();
    if (has_reads || !std::ranges::all_of(measured.cells, &MeasuredCell::only_puts_at_once)) {
        notes.push_back(fmt::format(
            "Warning: the loads may differ. The real clients {} without a pause. Compare that with "
            "`mix` and `think` of the simulated ones.",
            has_reads ? "get and put" : "only put,"));
    }
    std::string conditions = fmt::format("Real: {}, measured {}", name, real.started);
    for (const auto& [what, text] : conditions_of(real))
        conditions += fmt::format("; {}: {}", what, text);
    notes.push_back(conditions + ".");
    for (const std::string& warning : warnings_of(real))
        notes.push_back(fmt::format("Warning for the real values: {}.", warning));
    return notes;
}

}  // namespace wavetank
