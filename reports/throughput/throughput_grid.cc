// Builds a grid column by column. A column has a name, and a function that returns the text of a
// line.
#include "reports/throughput/throughput_grid.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "reports/throughput/throughput_comparison.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

template <class Line>
struct Column {
    std::string name;
    std::function<std::string(const Line&)> word;
};

template <class Line>
ThroughputGrid fill(const std::vector<Line>& lines, const std::vector<Column<Line>>& columns) {
    ThroughputGrid grid;
    grid.lines.resize(lines.size());
    for (const Column<Line>& column : columns) {
        std::vector<std::string> words;
        for (const Line& line : lines) words.push_back(column.word(line));
        const bool empty = std::all_of(words.begin(), words.end(),
                                       [](const std::string& word) { return word.empty(); });
        if (empty) continue;
        grid.header.push_back(column.name);
        for (std::size_t i = 0; i < lines.size(); ++i) grid.lines[i].push_back(words[i]);
    }
    return grid;
}

// The numbers that describe a cell. Some of them are the same in a whole table.
struct Dimension {
    const char* column;
    std::string (*caption)(uint64_t);
    uint64_t (*of)(const ThroughputCell&);
    bool is_optional = false;  // zero is not shown
};
const Dimension kDimensions[] = {
    {"servers", [](uint64_t n) { return fmt::format("{} server{}", n, n == 1 ? "" : "s"); },
     [](const ThroughputCell& cell) { return static_cast<uint64_t>(cell.servers); }, true},
    {"messages", [](uint64_t n) { return whole_text(n) + (n == 1 ? " message" : " messages"); },
     [](const ThroughputCell& cell) { return cell.messages; }, true},
    {"bytes", [](uint64_t n) { return "payload " + whole_text(n) + " B"; },
     [](const ThroughputCell& cell) { return cell.payload_bytes; }},
    {"in flight", [](uint64_t n) { return whole_text(n) + " in flight"; },
     [](const ThroughputCell& cell) { return static_cast<uint64_t>(cell.concurrency); }},
    {"sent/s",
     [](uint64_t n) { return n == 0 ? "closed loop" : whole_text(n) + " messages/s are sent"; },
     [](const ThroughputCell& cell) { return cell.rate; }},
};

// Numbers that differ between the lines become columns. The others become part of the caption.
template <class Line>
std::string split_dimensions(const std::vector<Line>& lines, std::vector<Column<Line>>* columns) {
    std::string caption;
    for (const Dimension& dimension : kDimensions) {
        std::set<uint64_t> values;
        for (const Line& line : lines) values.insert(dimension.of(line.cell));
        if (values.size() == 1) {
            if (dimension.is_optional && *values.begin() == 0) continue;
            caption += (caption.empty() ? "" : ", ") + dimension.caption(*values.begin());
            continue;
        }
        columns->push_back({dimension.column, [dimension](const Line& line) {
                                const uint64_t value = dimension.of(line.cell);
                                return dimension.is_optional && value == 0 ? "" : whole_text(value);
                            }});
    }
    return caption;
}

using Row = ThroughputRow;

Column<Row> latency(const char* name, Duration Row::*member) {
    return {name, [member](const Row& row) {
                return row.measured == 0 ? std::string() : span_text(row.*member);
            }};
}

Column<Row> figure(const char* name, std::function<std::string(const Row&)> word) {
    return {name, [word = std::move(word)](const Row& row) {
                return row.measured == 0 ? std::string() : word(row);
            }};
}

// The least and the greatest throughput of all repeats, compared with the one in this line. With a
// rate, the same for p99, because all have the same throughput.
std::string repeats_text(const Row& row) {
    if (row.measured < 2) return "";
    const auto change = [](double other, double shown) { return (other / shown - 1) * 100; };
    const auto p99 = static_cast<double>(row.p99.nanos);
    const bool has_rate = row.cell.rate > 0;
    return fmt::format("{:+.0f} {:+.0f} %",
                       has_rate ? change(static_cast<double>(row.p99_range.least.nanos), p99)
                                : change(row.slowest, row.messages_per_second),
                       has_rate ? change(static_cast<double>(row.p99_range.most.nanos), p99)
                                : change(row.fastest, row.messages_per_second));
}

void add_figures(std::vector<Column<Row>>* columns) {
    const auto add = [&](const char* name, std::function<std::string(const Row&)> word) {
        columns->push_back(figure(name, std::move(word)));
    };
    add("messages/s", [](const Row& row) { return figure_text(row.messages_per_second); });
    add("+-", [](const Row& row) {
        return row.uncertainty && row.cell.rate == 0 ? number_text(*row.uncertainty, 2) : "";
    });
    columns->push_back(latency("p50", &Row::p50));
    columns->push_back(latency("p99", &Row::p99));
    add("+-", [](const Row& row) {
        return row.uncertainty && row.cell.rate > 0 ? number_text(*row.uncertainty, 2) + " ms" : "";
    });
    add("p99.9", [](const Row& row) { return row.p999 ? span_text(*row.p999) : std::string(); });
    columns->push_back(latency("max", &Row::max));
    add("repeats", repeats_text);
    add("MB/s", [](const Row& row) {
        return row.megabytes_per_second > 0 ? figure_text(row.megabytes_per_second) : "";
    });
}

void add_costs(std::vector<Column<Row>>* columns) {
    const auto add = [&](const char* name, std::function<std::string(const Row&)> word) {
        columns->push_back(figure(name, std::move(word)));
    };
    add("fsyncs/message", [](const Row& row) {
        return row.syncs_per_message ? figure_text(*row.syncs_per_message) : std::string();
    });
    add("messages/commit", [](const Row& row) {
        return row.messages_per_commit ? figure_text(*row.messages_per_commit) : std::string();
    });
    add("CPU/message", [](const Row& row) {
        return row.cpu_per_message ? span_text(*row.cpu_per_message) : std::string();
    });
    add("memory", [](const Row& row) {
        return row.memory_peak_bytes
                   ? figure_text(static_cast<double>(*row.memory_peak_bytes) / 1e6) + " MB"
                   : std::string();
    });
}

bool belongs_to(const ThroughputReference& reference, const ThroughputCell& cell) {
    return reference.table == cell.table && reference.payload_bytes == cell.payload_bytes &&
           (reference.messages == 0 || reference.messages == cell.messages);
}

void add_references(const ThroughputSession& session, const std::string& table,
                    std::vector<Column<Row>>* columns) {
    std::vector<std::string> names;
    for (const ThroughputReference& reference : session.references) {
        if (reference.table != table) continue;
        if (std::find(names.begin(), names.end(), reference.system) == names.end()) {
            names.push_back(reference.system);
        }
    }
    for (const std::string& name : names) {
        columns->push_back({name, [&session, name](const Row& row) {
                                for (const ThroughputReference& each : session.references) {
                                    if (each.system == name && belongs_to(each, row.cell)) {
                                        return each.figure;
                                    }
                                }
                                return std::string();
                            }});
    }
}

ThroughputGrid table_grid(const ThroughputSession& session, const std::string& table) {
    std::vector<Row> rows;
    for (Row& row : rows_of(session)) {
        if (row.cell.table == table) rows.push_back(std::move(row));
    }
    std::vector<Column<Row>> columns;
    std::string caption = split_dimensions(rows, &columns);
    if (systems_of(session).size() > 1) {
        columns.push_back({"system", [](const Row& row) { return row.system; }});
    } else {
        caption += (caption.empty() ? "" : ", ") + systems_of(session).front();
    }
    add_figures(&columns);
    columns.push_back({kRemarkColumn, [](const Row& row) { return row.remark; }});
    add_costs(&columns);
    add_references(session, table, &columns);
    ThroughputGrid grid = fill(rows, columns);
    grid.title = table;
    grid.caption = std::move(caption);
    return grid;
}

// The columns with the throughput. With a rate they are empty, because all systems get the same
// load: then the latencies are compared.
void add_ratios(std::vector<Column<ThroughputComparison>>* columns) {
    using Line = ThroughputComparison;
    const auto add = [&](const char* name, std::function<std::string(const Line&)> word) {
        columns->push_back({name, [word = std::move(word)](const Line& line) {
                                return line.cell.rate > 0 && !line.bar ? "" : word(line);
                            }});
    };
    const auto factor = [](double value) { return figure_text(value) + " x"; };
    add("messages/s", [](const Line& line) { return figure_text(line.own); });
    add("theirs", [](const Line& line) { return figure_text(line.other); });
    add("ratio", [factor](const Line& line) { return factor(line.ratio); });
    add("goal", [factor](const Line& line) {
        if (!line.bar) return std::string();
        if (!line.doubt.empty()) return factor(*line.bar) + ", unknown: " + line.doubt;
        return factor(*line.bar) + (line.met ? ", met" : ", missed");
    });
}

std::string range_text(const ThroughputComparison& line, const ThroughputRow::Range& range) {
    if (line.cell.rate == 0 || range.least == range.most) return "";
    return span_text(range.least) + " to " + span_text(range.most);
}

ThroughputGrid comparison_grid(const ThroughputSession& session) {
    using Line = ThroughputComparison;
    const std::vector<Line> lines = comparisons_of(session);
    std::vector<Column<Line>> columns;
    std::string caption = split_dimensions(lines, &columns);
    columns.push_back({"against", [](const Line& line) { return line.against; }});
    add_ratios(&columns);
    columns.push_back({"p99", [](const Line& line) { return span_text(line.own_p99); }});
    columns.push_back(
        {"repeats", [](const Line& line) { return range_text(line, line.own_p99_range); }});
    columns.push_back({"their p99", [](const Line& line) { return span_text(line.other_p99); }});
    columns.push_back(
        {"their repeats", [](const Line& line) { return range_text(line, line.other_p99_range); }});
    ThroughputGrid grid = fill(lines, columns);
    grid.title = systems_of(session).front() + " compared with the others";
    grid.caption = std::move(caption);
    return grid;
}

// Each measured row beside the simulated one of its cell.
ThroughputGrid prediction_grid(const ThroughputSession& session) {
    struct Line {
        ThroughputCell cell;
        Row measured;
        Row simulated;
    };
    std::vector<Line> lines;
    const std::vector<Row> rows = rows_of(session);
    for (std::size_t i = 1; i < rows.size(); ++i) {
        const Row& real = rows[i - 1];
        const bool is_pair = rows[i].system == kSimulatedSystem && real.cell == rows[i].cell;
        if (is_pair && real.measured > 0 && rows[i].measured > 0)
            lines.push_back({real.cell, real, rows[i]});
    }
    std::vector<Column<Line>> columns;
    std::string caption = split_dimensions(lines, &columns);
    const auto add = [&](const char* name, auto of, auto text) {
        columns.push_back({name, [=](const Line& line) { return text(of(line.measured)); }});
        columns.push_back({"sim.", [=](const Line& line) { return text(of(line.simulated)); }});
        columns.push_back({"error", [=](const Line& line) {
                               return fmt::format(
                                   "{:+.0f} %", (of(line.simulated) / of(line.measured) - 1) * 100);
                           }});
    };
    const auto time = [](double nanos) { return span_text({static_cast<int64_t>(nanos)}); };
    add(
        "messages/s", [](const Row& row) { return row.messages_per_second; }, figure_text);
    add(
        "p50", [](const Row& row) { return static_cast<double>(row.p50.nanos); }, time);
    ThroughputGrid grid = fill(lines, columns);
    grid.title = "Measured, and predicted by the simulator";
    grid.caption = std::move(caption);
    return grid;
}

// The rows of a system that differ only in the number of servers.
struct Sizes {
    ThroughputCell cell;  // with no servers
    std::string system;
    std::map<uint32_t, Row> rows;

    std::string figure_at(uint32_t servers) const {
        if (!rows.contains(servers)) return "";
        const Row& row = rows.at(servers);
        if (row.measured == 0) return "failed";
        return cell.rate > 0 ? span_text(row.p99) : figure_text(row.messages_per_second);
    }
    std::string remarks() const {
        std::string text;
        for (const auto& [servers, row] : rows) {
            if (row.remark.empty()) continue;
            text +=
                (text.empty() ? "" : "; ") + kDimensions[0].caption(servers) + ": " + row.remark;
        }
        return text;
    }
};

ThroughputGrid grid_by_servers(const std::vector<Row>& rows, const std::string& table) {
    std::vector<Sizes> lines;
    std::set<uint32_t> sizes;
    for (const Row& row : rows) {
        if (row.cell.table != table) continue;
        ThroughputCell load = row.cell;
        sizes.insert(std::exchange(load.servers, 0));
        auto line = std::ranges::find_if(lines, [&](const Sizes& each) {
            return each.cell == load && each.system == row.system;
        });
        if (line == lines.end()) line = lines.insert(line, {load, row.system});
        line->rows[row.cell.servers] = row;
    }
    std::ranges::stable_sort(lines, {}, [](const Sizes& line) { return line.cell.concurrency; });
    std::vector<Column<Sizes>> columns;
    const std::string common = split_dimensions(lines, &columns);
    if (std::ranges::count(rows, rows[0].system, &Row::system) < std::ssize(rows))
        columns.push_back({"system", &Sizes::system});
    for (const uint32_t size : sizes) {
        columns.push_back({kDimensions[0].caption(size),
                           [size](const Sizes& line) { return line.figure_at(size); }});
    }
    columns.push_back({kRemarkColumn, &Sizes::remarks});
    ThroughputGrid grid = fill(lines, columns);
    grid.title = table;
    grid.caption = fmt::format("{}{}{}", lines[0].cell.rate > 0 ? "p99" : "messages/s",
                               common.empty() ? "" : "; ", common);
    return grid;
}

}  // namespace

std::vector<ThroughputGrid> grids_by_servers(const std::vector<ThroughputRow>& rows) {
    std::vector<ThroughputGrid> grids;
    for (const std::string& table : tables_of(rows)) grids.push_back(grid_by_servers(rows, table));
    return grids;
}

std::vector<ThroughputGrid> grids_of(const ThroughputSession& session, bool with_ratios) {
    std::vector<ThroughputGrid> grids;
    for (const std::string& table : tables_of(rows_of(session)))
        grids.push_back(table_grid(session, table));
    if (ThroughputGrid predicted = prediction_grid(session); !predicted.lines.empty()) {
        grids.push_back(std::move(predicted));
        return grids;
    }
    if (with_ratios && !comparisons_of(session).empty()) grids.push_back(comparison_grid(session));
    return grids;
}

}  // namespace wavetank
