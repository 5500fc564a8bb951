// Sorts the rows into panels and lines.
#include "reports/throughput/throughput_plot.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/base/text.h"
#include "reports/throughput/gnuplot.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

using gnuplot::Coordinate;
using gnuplot::Panel;
using gnuplot::Scale;
using gnuplot::Section;

constexpr const char* kNothingToDraw = "there is nothing to draw: no measurement succeeded";

// Names a line by what is not the same everywhere in the figure.
class Namer {
 public:
    explicit Namer(const std::vector<ThroughputRow>& rows) {
        for (const ThroughputRow& row : rows) {
            tables_.insert(row.cell.table);
            systems_.insert(row.system);
            payloads_.insert(row.cell.payload_bytes);
            servers_.insert(row.cell.servers);
            if (row.cell.messages > 0) counts_.insert(row.cell.messages);
            if (row.cell.rate > 0) limits_.insert(row.cell.concurrency);
            loops_.insert(row.cell.rate > 0);
        }
    }
    std::string group_of(const ThroughputRow& row) const {
        return has_groups() ? whole_text(row.cell.payload_bytes) + " B" : "";
    }
    std::string line_of(const ThroughputRow& row) const {
        std::string name;
        const auto add = [&](bool differs, const std::string& text) {
            if (differs) name += (name.empty() ? "" : ", ") + text;
        };
        const ThroughputCell& cell = row.cell;
        add(tables_.size() > 1, cell.table);
        add(systems_.size() > 1, row.system);
        add(payloads_.size() > 1 && !has_groups(), whole_text(cell.payload_bytes) + " B");
        add(servers_.size() > 1, whole_text(cell.servers) + " servers");
        add(counts_.size() > 1 && cell.messages > 0, whole_text(cell.messages) + " messages");
        add(limits_.size() > 1 && cell.rate > 0,
            "up to " + whole_text(cell.concurrency) + " in flight");
        add(loops_.size() > 1, cell.rate > 0 ? "fixed rate" : "closed loop");
        return name.empty() ? row.system : name;
    }

 private:
    bool has_groups() const { return systems_.size() > 1 && payloads_.size() > 1; }

    std::set<std::string> tables_;
    std::set<std::string> systems_;
    std::set<uint64_t> payloads_;
    std::set<uint32_t> servers_;
    std::set<uint64_t> counts_;
    std::set<uint32_t> limits_;
    std::set<bool> loops_;
};

Coordinate millis(Duration shown, const ThroughputRow::Range& range) {
    const auto of = [](Duration span) { return static_cast<double>(span.nanos) / 1e6; };
    return {of(shown), of(range.least), of(range.most)};
}

std::vector<ThroughputRow> measured_rows(const ThroughputSession& session) {
    std::vector<ThroughputRow> rows = rows_of(session);
    std::erase_if(rows, [](const ThroughputRow& row) { return row.measured == 0; });
    return rows;
}

// Two panels for each group. The unit is in the title: long numbers leave no space beside the axis.
Section latency_over_throughput(std::vector<ThroughputRow> rows) {
    const Namer namer(rows);
    Section section{.columns = 2};
    std::map<std::string, std::size_t> first_panel;  // by group
    for (const ThroughputRow& row : rows) {
        const std::string group = namer.group_of(row);
        if (!first_panel.emplace(group, section.panels.size()).second) continue;
        for (const std::string title : {"Median latency (ms)", "99th percentile of latency (ms)"}) {
            section.panels.push_back({title + (group.empty() ? "" : ", " + group),
                                      {"Throughput (1,000 messages/s)", Scale::FromZero},
                                      {.label = "", .is_shared = true}});
        }
    }
    std::ranges::stable_sort(rows, {}, [](const ThroughputRow& row) {
        return std::pair(row.cell.rate, row.cell.concurrency);
    });
    for (const ThroughputRow& row : rows) {
        const std::size_t first = first_panel[namer.group_of(row)];
        const std::string name = namer.line_of(row);
        const Coordinate x{row.messages_per_second / 1e3, row.slowest / 1e3, row.fastest / 1e3};
        section.panels[first].line(name).push_back(
            {x, millis(row.p50, row.p50_range), row.too_slow});
        section.panels[first + 1].line(name).push_back(
            {x, millis(row.p99, row.p99_range), row.too_slow});
    }
    return section;
}

std::string points_text(const std::vector<ThroughputRow>& rows) {
    std::set<uint32_t> loads;
    for (const ThroughputRow& row : rows) {
        if (row.cell.rate == 0) loads.insert(row.cell.concurrency);
    }
    if (loads.empty()) return "";
    std::string text = "The points of a line: ";
    for (const uint32_t load : loads) {
        text += (load == *loads.begin() ? "" : ", ") + whole_text(load);
    }
    return text + " messages in flight. ";
}

std::string note_of(const ThroughputSession& session, const std::string& points) {
    std::string text = points + "The bars: all repeats. ";
    const std::vector<ThroughputRow> rows = rows_of(session);
    if (std::any_of(rows.begin(), rows.end(), [](const auto& row) { return row.too_slow; })) {
        text +=
            "Crosses: the cluster was too slow for the rate, and latencies grew until the end. ";
    }
    for (const std::string& warning : warnings_of(session)) text += "Warning: " + warning + ". ";
    text += "Measured " + session.started;
    for (const auto& [name, condition] : conditions_of(session)) {
        text += fmt::format("; {}: {}", name, condition);
    }
    return text;
}

// A number that describes a cell. If it is not on the horizontal axis, it is in the name of a line.
struct Setting {
    const char* label;
    const char* unit;
    uint64_t (*of)(const ThroughputCell&);
};
constexpr Setting kSettings[] = {
    {"Payload (B)", " B", [](const ThroughputCell& cell) { return cell.payload_bytes; }},
    {"Messages", " messages", [](const ThroughputCell& cell) { return cell.messages; }},
    {"Servers", " servers", [](const ThroughputCell& cell) { return uint64_t{cell.servers}; }},
    {"In flight", " in flight",
     [](const ThroughputCell& cell) { return uint64_t{cell.concurrency}; }},
    {"Messages/s sent", "/s", [](const ThroughputCell& cell) { return cell.rate; }},
};
constexpr const Setting* kPayload = &kSettings[0];
constexpr const Setting* kMessages = &kSettings[1];
constexpr const Setting* kServers = &kSettings[2];

std::set<uint64_t> values_of(const Setting& setting, const std::vector<ThroughputRow>& rows) {
    std::set<uint64_t> values;
    for (const ThroughputRow& row : rows) values.insert(setting.of(row.cell));
    return values;
}

bool has_one_count_per_payload(const std::vector<ThroughputRow>& rows) {
    std::set<std::pair<uint64_t, uint64_t>> both;
    for (const ThroughputRow& row : rows) both.emplace(row.cell.payload_bytes, row.cell.messages);
    return both.size() == values_of(*kPayload, rows).size();
}

// `rows` are of one table. Servers are at their true distances, and other values at equal ones.
Panel panel_over(const Setting* x, std::vector<ThroughputRow> rows, bool is_p99) {
    const std::set<uint64_t> values = values_of(*x, rows);
    const std::string table = rows[0].cell.table;
    const std::string unit = is_p99 ? "p99 latency, ms" : "messages/s";
    Panel panel{table.empty() ? unit : table + " (" + unit + ")", {x->label, Scale::Values}, {}};
    if (x != kServers) {
        panel.x.scale = Scale::Names;
        for (const uint64_t value : values) panel.x.names.push_back(whole_text(value));
    }
    const bool hides_count = x == kPayload && has_one_count_per_payload(rows);
    std::ranges::stable_sort(rows, {}, [&](const ThroughputRow& row) { return x->of(row.cell); });
    for (const ThroughputRow& row : rows) {
        std::string name = row.system;
        for (const Setting& other : kSettings) {
            if (&other == x || (&other == kMessages && hides_count)) continue;
            const uint64_t number = other.of(row.cell);
            if (number > 0) name += ", " + whole_text(number) + other.unit;
            if (number == 1 && (&other == kServers || &other == kMessages)) name.pop_back();
        }
        const uint64_t value = x->of(row.cell);
        const auto place = std::distance(values.begin(), values.find(value));
        panel.line(name).push_back(
            {{x == kServers ? static_cast<double>(value) : static_cast<double>(place)},
             is_p99 ? millis(row.p99, row.p99_range)
                    : Coordinate{row.messages_per_second, row.slowest, row.fastest},
             row.too_slow});
    }
    return panel;
}

// A section for each table. Without `x`, it shows only messages/s, over the first that varies.
Result<std::string> plot_over(const Setting* x, const std::vector<ThroughputRow>& all,
                              const std::string& note, const std::string& file) {
    std::vector<Section> sections;
    for (const std::string& table : tables_of(all)) {
        std::vector<ThroughputRow> rows = all;
        std::erase_if(rows, [&](const ThroughputRow& row) {
            return row.cell.table != table || row.measured == 0;
        });
        if (rows.empty()) continue;
        Section& section = sections.emplace_back();
        if (x == nullptr) {
            const Setting* first = std::ranges::find_if(
                kSettings, [&](const Setting& each) { return values_of(each, rows).size() > 1; });
            section.panels = {
                panel_over(first == std::end(kSettings) ? kPayload : first, rows, false)};
            continue;
        }
        for (const bool is_p99 : {false, true}) {
            std::vector<ThroughputRow> shown = rows;
            std::erase_if(shown, [&](const ThroughputRow& row) {
                return is_p99 ? row.cell.rate == 0 && x != kPayload : row.cell.rate > 0;
            });
            if (!shown.empty()) section.panels.push_back(panel_over(x, shown, is_p99));
        }
    }
    if (sections.empty()) return Error{kNothingToDraw};
    return gnuplot::script(sections, note, file);
}

// True if the payloads differ, and no line over the throughput has a second point.
bool is_table_of_payloads(const std::vector<ThroughputRow>& rows, const Section& latencies) {
    const auto is_point = [](const gnuplot::Line& line) {
        return line.points.size() == 1 && !line.points[0].is_apart;
    };
    return values_of(*kPayload, rows).size() > 1 && has_one_count_per_payload(rows) &&
           std::ranges::all_of(latencies.panels, [&](const Panel& panel) {
               return std::ranges::all_of(panel.lines, is_point);
           });
}

}  // namespace

Result<std::string> plot_by_servers(const ThroughputSession& session, const std::string& file) {
    return plot_by_servers(rows_of(session), note_of(session, ""), file);
}

Result<std::string> plot_by_servers(const std::vector<ThroughputRow>& rows, const std::string& note,
                                    const std::string& file) {
    return plot_over(kServers, rows, note, file);
}

Result<std::string> plot_of_messages(const ThroughputSession& session, const std::string& file) {
    return plot_over(nullptr, rows_of(session), note_of(session, ""), file);
}

Result<std::string> throughput_plot(const ThroughputSession& session, const std::string& file) {
    const std::vector<ThroughputRow> rows = measured_rows(session);
    if (rows.empty()) return Error{kNothingToDraw};
    const Section latencies = latency_over_throughput(rows);
    if (is_table_of_payloads(rows, latencies))
        return plot_over(kPayload, rows, note_of(session, ""), file);
    return gnuplot::script({latencies}, note_of(session, points_text(rows)), file);
}

}  // namespace wavetank
