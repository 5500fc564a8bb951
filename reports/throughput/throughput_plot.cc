// Lengths are in points (1/72 inch).
#include "reports/throughput/throughput_plot.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <set>

#include "core/base/text.h"
#include "reports/throughput/gnuplot.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

using gnuplot::kKeyLineHeight;
using gnuplot::kNoteColumns;
using gnuplot::kNoteLineHeight;
using gnuplot::line_style;
using gnuplot::literal;

constexpr int kPanelHeight = 150;
constexpr int kAxisHeight = 36;  // numbers and unit
constexpr int kTitleHeight = 20;
constexpr std::size_t kKeyNameColumns = 34;  // two names of this length are beside each other

struct Line {
    std::string name;
    std::vector<ThroughputRow> rows;  // by load
    std::vector<ThroughputRow> slow;  // points beside the line: the cluster was too slow for a rate
};
struct Group {
    std::string title;
    std::vector<Line> lines;  // the same names in all groups; some may have no points
};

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

// The element with this name, which is added if it is missing.
template <class Element>
Element& named(std::vector<Element>& elements, std::string Element::*name,
               const std::string& text) {
    for (Element& each : elements) {
        if (each.*name == text) return each;
    }
    elements.emplace_back();
    elements.back().*name = text;
    return elements.back();
}

std::vector<Group> groups_of(const std::vector<ThroughputRow>& rows) {
    const Namer namer(rows);
    std::vector<Group> groups;
    for (const ThroughputRow& row : rows) named(groups, &Group::title, namer.group_of(row));
    for (Group& group : groups) {
        for (const ThroughputRow& row : rows) named(group.lines, &Line::name, namer.line_of(row));
    }
    for (const ThroughputRow& row : rows) {
        Group& group = named(groups, &Group::title, namer.group_of(row));
        Line& line = named(group.lines, &Line::name, namer.line_of(row));
        (row.too_slow ? line.slow : line.rows).push_back(row);
    }
    const auto by_load = [](const ThroughputRow& a, const ThroughputRow& b) {
        return std::pair(a.cell.rate, a.cell.concurrency) <
               std::pair(b.cell.rate, b.cell.concurrency);
    };
    for (Group& group : groups) {
        for (Line& line : group.lines) std::sort(line.rows.begin(), line.rows.end(), by_load);
    }
    return groups;
}

double millis(Duration span) {
    return static_cast<double>(span.nanos) / 1e6;
}

std::string block(const std::string& name, const std::vector<ThroughputRow>& rows) {
    if (rows.empty()) return "";
    std::string out = name + " << END\n";
    for (const ThroughputRow& row : rows) {
        out +=
            fmt::format("{:.6g} {:.6g} {:.6g}  {:.6g} {:.6g} {:.6g}  {:.6g} {:.6g} {:.6g}\n",
                        row.messages_per_second / 1e3, row.slowest / 1e3, row.fastest / 1e3,
                        millis(row.p50), millis(row.p50_range.least), millis(row.p50_range.most),
                        millis(row.p99), millis(row.p99_range.least), millis(row.p99_range.most));
    }
    return out + "END\n";
}

std::string block_name(const char* kind, std::size_t group, std::size_t line) {
    return fmt::format("${}_{}_{}", kind, group, line);
}

// Blocks of data for each line: throughput, median and 99th percentile, each with its range.
std::string data_of(const std::vector<Group>& groups) {
    std::string out =
        "# 1,000 messages/s, median in ms, 99th percentile in ms; each: shown, least, most\n";
    for (std::size_t g = 0; g < groups.size(); ++g) {
        for (std::size_t i = 0; i < groups[g].lines.size(); ++i) {
            out += block(block_name("line", g, i), groups[g].lines[i].rows);
            out += block(block_name("slow", g, i), groups[g].lines[i].slow);
        }
    }
    return out;
}

// The unit is in the title. Beside the axis, long numbers would leave no space for it.
std::string panel(const Group& group, std::size_t number, bool is_p99) {
    const std::string title = is_p99 ? "99th percentile of latency (ms)" : "Median latency (ms)";
    std::vector<std::string> parts;
    for (std::size_t i = 0; i < group.lines.size(); ++i) {
        const std::string colour = gnuplot::style_of(i).colour;
        const auto add = [&](const char* kind, const std::string& style) {
            const std::string data =
                fmt::format("{} using 1:{}", block_name(kind, number, i), is_p99 ? 7 : 4);
            parts.push_back(
                fmt::format("{}:2:3:{} with xyerrorbars lc rgb '{}' pt 0 lw 0.6 notitle", data,
                            is_p99 ? "8:9" : "5:6", colour));
            parts.push_back(fmt::format("{} with {} notitle", data, style));
        };
        if (!group.lines[i].rows.empty()) add("line", line_style(i));
        if (!group.lines[i].slow.empty()) add("slow", "points pt 2 ps 0.8 lc rgb '" + colour + "'");
    }
    // The first panel names the lines of all.
    const bool has_key = number == 0 && !is_p99;
    for (std::size_t i = 0; has_key && i < group.lines.size(); ++i) {
        parts.push_back(
            fmt::format("keyentry with {} title {}", line_style(i), literal(group.lines[i].name)));
    }
    return fmt::format("set title {}\n{} key\nplot {}\n",
                       literal(title + (group.title.empty() ? "" : ", " + group.title)),
                       has_key ? "set" : "unset", fmt::join(parts, ", \\\n    "));
}

// Marks at 1, 2 and 5 times the powers of ten, because latencies often span less than two of them.
std::string latency_axis(const std::vector<ThroughputRow>& rows) {
    double least = 1e9, most = 0;
    for (const ThroughputRow& row : rows) {
        least = std::min(least, std::max(millis(row.p50_range.least), 1e-3));
        most = std::max(most, millis(row.p99_range.most));
    }
    std::string marks;
    for (int power = -3; power <= 6; ++power) {
        for (const int digit : {1, 2, 5}) {
            marks += fmt::format("{}{:g}", marks.empty() ? "" : ",", digit * std::pow(10, power));
        }
    }
    return fmt::format("set logscale y\nset yrange [{:.4g}:{:.4g}]\nset ytics ({})\n", least / 1.5,
                       most * 1.6, marks);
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

std::vector<std::string> notes_of(const ThroughputSession& session, const std::string& points) {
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
    return wrapped(text, kNoteColumns);
}

// The heights of the parts, from top to bottom: names of the lines, rows of panels, notes.
struct Layout {
    int key = 0, panels = 0, notes = 0;
    std::size_t key_lines = 0;

    Layout(const std::vector<Group>& groups, std::size_t note_lines) {
        const std::vector<Line>& lines = groups[0].lines;
        const bool is_wide = std::any_of(lines.begin(), lines.end(), [](const Line& line) {
            return line.name.size() > kKeyNameColumns;
        });
        key_lines = is_wide ? lines.size() : (lines.size() + 1) / 2;
        key = kKeyLineHeight * static_cast<int>(key_lines) + 4;
        panels = (kTitleHeight + kPanelHeight + kAxisHeight) * static_cast<int>(groups.size());
        notes = kNoteLineHeight * static_cast<int>(note_lines) + 6;
    }
    int height() const { return key + panels + notes; }
    // As gnuplot wants it: from the bottom, as a part of the whole.
    double screen(int points) const { return static_cast<double>(points) / height(); }
};

// `panels` has their numbers, and the left and right margins.
std::string notes_and_panels(const Layout& layout, const std::vector<std::string>& notes,
                             const std::string& panels) {
    std::string out;
    for (std::size_t i = 0; i < notes.size(); ++i) {
        const int y = layout.notes - kNoteLineHeight * static_cast<int>(i) - 6;
        out += fmt::format("set label {} at screen 0.01, screen {:.4f} font ',6'\n",
                           literal(notes[i]), layout.screen(y));
    }
    out += fmt::format("set multiplot layout {},{:.4f},{:.4f} ", panels,
                       layout.screen(layout.notes + kAxisHeight),
                       layout.screen(layout.notes + layout.panels - kTitleHeight));
    out += fmt::format("spacing screen 0.085,{:.4f}\n", layout.screen(kTitleHeight + kAxisHeight));
    return out;
}

std::string frame(const Layout& layout, const std::vector<std::string>& notes, std::size_t rows) {
    std::string out =
        notes_and_panels(layout, notes, fmt::format("{},2 margins screen 0.075,0.975", rows));
    out += fmt::format("set key at screen 0.5, screen {:.4f} center top vertical maxrows {} ",
                       layout.screen(layout.height() - 2), layout.key_lines);
    return out + "reverse Left samplen 3\n" + gnuplot::kAxesStyle +
           "set xrange [0:*]\n"
           "set xlabel 'Throughput (1,000 messages/s)' offset 0,0.6\n";
}

// What a figure has on its horizontal axis, if that is not the throughput.
enum class Axis : uint8_t { Servers, Payload };

std::string load_text(const ThroughputRow& row, Axis axis, bool with_system) {
    const ThroughputCell& cell = row.cell;
    const std::string messages = cell.messages > 0 ? whole_text(cell.messages) + " of " : "";
    return fmt::format("{}{}, {} in flight{}", with_system ? row.system + ", " : "",
                       axis == Axis::Servers ? messages + whole_text(cell.payload_bytes) + " B"
                                             : counted(cell.servers, "server", "servers"),
                       whole_text(cell.concurrency),
                       cell.rate > 0 ? ", " + whole_text(cell.rate) + "/s" : "");
}

// `rows` are those of one table.
std::string panel_over(Axis axis, std::vector<ThroughputRow> rows, bool is_p99, bool with_system) {
    const auto value = [&](const ThroughputRow& row) {
        return axis == Axis::Servers ? row.cell.servers : row.cell.payload_bytes;
    };
    // The axis of payloads is logarithmic, so it has no place for zero.
    const auto place = [&](const ThroughputRow& row) {
        return std::max(static_cast<double>(value(row)), 0.5);
    };
    std::ranges::stable_sort(rows, {}, value);
    std::set<std::string> marks;
    std::vector<std::string> names, parts;
    std::map<std::string, std::string> points;
    for (const ThroughputRow& row : rows) {
        const std::string name = load_text(row, axis, with_system);
        if (!points.contains(name)) names.push_back(name);
        marks.insert(fmt::format("'{}' {}", whole_text(value(row)), place(row)));
        const auto values = is_p99 ? std::array{millis(row.p99), millis(row.p99_range.least),
                                                millis(row.p99_range.most)}
                                   : std::array{row.messages_per_second, row.slowest, row.fastest};
        points[name] += fmt::format("{} {:.6g}\n", place(row), fmt::join(values, " "));
    }
    std::string data;
    for (std::size_t i = 0; i < names.size(); ++i) {
        data += fmt::format("$line{} << END\n{}END\n", i, points[names[i]]);
        parts.push_back(fmt::format("$line{} with yerrorbars lc rgb '{}' pt 0 lw 0.6 notitle", i,
                                    gnuplot::style_of(i).colour));
        parts.push_back(
            fmt::format("$line{} with {} title {}", i, line_style(i), literal(names[i])));
    }
    const double first = place(rows.front());
    const double last = place(rows.back());
    return fmt::format("{}set title {}\nset xrange [{}:{}]\nset xtics ({})\nplot {}\nunset label\n",
                       data,
                       literal(rows[0].cell.table + (is_p99 ? " (p99, ms)" : " (messages/s)")),
                       axis == Axis::Servers ? first - 0.5 : first / 2,
                       axis == Axis::Servers ? last + 0.5 : last * 2, fmt::join(marks, ","),
                       fmt::join(parts, ", \\\n    "));
}

Result<std::string> plot_over(Axis axis, const ThroughputSession& session,
                              const std::string& file) {
    std::map<std::pair<std::string, bool>, std::vector<ThroughputRow>> tables;
    for (const ThroughputRow& row : rows_of(session)) {
        if (row.measured == 0) continue;
        if (row.cell.rate == 0) tables[{row.cell.table, false}].push_back(row);
        if (row.cell.rate > 0 || axis == Axis::Payload)
            tables[{row.cell.table, true}].push_back(row);
    }
    if (tables.empty()) return Error{"there is nothing to draw: no measurement succeeded"};
    const std::vector<std::string> notes = notes_of(session, "");
    const Layout layout(std::vector<Group>(tables.size()), notes.size());
    const Result<std::string> terminal = gnuplot::terminal_for(file, layout.height());
    if (!terminal.ok()) return terminal.error();
    std::string out = fmt::format(
        "# By `wavetank bench`. Draw it with gnuplot 5.4.\nset terminal {}\nset output {}\n",
        terminal.value(), literal(file));
    out +=
        notes_and_panels(layout, notes, fmt::format("{},1 margins screen 0.1,0.6", tables.size()));
    out += gnuplot::kAxesStyle;
    out +=
        axis == Axis::Servers ? "set xlabel 'Servers'" : "set logscale x\nset xlabel 'Payload (B)'";
    out +=
        " offset 0,0.6\nset logscale y\nset key at graph 1.02, graph 1 left top reverse Left "
        "samplen 3\n";
    for (const auto& [table, rows] : tables)
        out += panel_over(axis, rows, table.second, systems_of(session).size() > 1);
    return out + "unset multiplot\n";
}

// True if the payloads differ, and no line over the throughput would have a second point.
bool is_table_of_payloads(const std::vector<ThroughputRow>& rows,
                          const std::vector<Group>& groups) {
    std::map<uint64_t, uint64_t> messages;  // by payload; lines over it cannot tell two apart
    for (const ThroughputRow& row : rows) {
        const ThroughputCell& cell = row.cell;
        if (messages.emplace(cell.payload_bytes, cell.messages).first->second != cell.messages)
            return false;
    }
    const auto is_point = [](const Line& line) {
        return line.rows.size() < 2 && line.slow.empty();
    };
    return messages.size() > 1 && std::ranges::all_of(groups, [&](const Group& group) {
               return std::ranges::all_of(group.lines, is_point);
           });
}

}  // namespace

Result<std::string> plot_by_servers(const ThroughputSession& session, const std::string& file) {
    return plot_over(Axis::Servers, session, file);
}

Result<std::string> throughput_plot(const ThroughputSession& session, const std::string& file) {
    std::vector<ThroughputRow> rows = rows_of(session);
    std::erase_if(rows, [](const ThroughputRow& row) { return row.measured == 0; });
    if (rows.empty()) return Error{"there is nothing to draw: no measurement succeeded"};
    const std::vector<Group> groups = groups_of(rows);
    if (is_table_of_payloads(rows, groups)) return plot_over(Axis::Payload, session, file);
    const std::vector<std::string> notes = notes_of(session, points_text(rows));
    const Layout layout(groups, notes.size());
    const Result<std::string> terminal = gnuplot::terminal_for(file, layout.height());
    if (!terminal.ok()) return terminal.error();

    std::string out = "# Latency over throughput, by `wavetank bench`. Draw it with gnuplot 5.4.\n";
    out += data_of(groups);
    out += fmt::format("set terminal {}\nset output {}\n", terminal.value(), literal(file));
    out += frame(layout, notes, groups.size()) + latency_axis(rows);
    for (std::size_t i = 0; i < groups.size(); ++i) {
        out += panel(groups[i], i, false);
        if (i == 0) out += "unset label\n";  // the notes are drawn
        out += panel(groups[i], i, true);
    }
    return out + "unset multiplot\n";
}

}  // namespace wavetank
