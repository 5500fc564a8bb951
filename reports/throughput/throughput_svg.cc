// Sorts the rows into panels and lines, and draws each panel. pugixml escapes the texts. The
// colours are those of Okabe and Ito, which people with colour blindness can distinguish.
#include "reports/throughput/throughput_svg.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <pugixml.hpp>
#include <set>
#include <sstream>

#include "core/base/text.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace picture {
namespace {

constexpr const char* kColours[] = {"#0072b2", "#d55e00", "#009e73", "#cc79a7",
                                    "#e69f00", "#56b4e9", "#000000"};
constexpr double kPanelWidth = 460, kPanelHeight = 340;
constexpr double kLeft = 72, kRight = 16, kTop = 40, kBottom = 44;
constexpr double kLegendLine = 16;

// A number that describes a cell. If it is not on the x axis, it is in a title or a legend.
struct Axis {
    const char* name;
    const char* unit;
    bool in_legend;
    uint64_t (*of)(const ThroughputCell&);
};
constexpr Axis kAxes[] = {
    {"payload, bytes", "B", false, [](const ThroughputCell& cell) { return cell.payload_bytes; }},
    {"messages", "messages", false, [](const ThroughputCell& cell) { return cell.messages; }},
    {"servers", "servers", false,
     [](const ThroughputCell& cell) { return uint64_t{cell.servers}; }},
    {"concurrency", "in flight", true,
     [](const ThroughputCell& cell) { return uint64_t{cell.concurrency}; }},
    {"messages/s sent", "sent/s", true, [](const ThroughputCell& cell) { return cell.rate; }},
};
constexpr const Axis* kServersAxis = &kAxes[2];

struct Panel {
    std::string title;
    const Axis* axis = nullptr;
    std::map<std::string, std::vector<ThroughputRow>> lines;  // by legend
};

std::set<uint64_t> values_on(const Axis& axis, const std::vector<ThroughputRow>& rows) {
    std::set<uint64_t> values;
    for (const ThroughputRow& row : rows) values.insert(axis.of(row.cell));
    return values;
}

// The first axis on which the rows differ.
const Axis* axis_of(const std::vector<ThroughputRow>& rows) {
    for (const Axis& axis : kAxes) {
        if (values_on(axis, rows).size() > 1) return &axis;
    }
    return kAxes;
}

// Adds the numbers of the cell that belong into a legend, or those of a title, to `text`.
std::string with_numbers(std::string text, const ThroughputCell& cell, const Axis* x_axis,
                         bool is_legend) {
    for (const Axis& axis : kAxes) {
        if (&axis == x_axis || axis.in_legend != is_legend || axis.of(cell) == 0) continue;
        text +=
            fmt::format("{}{} {}", text.empty() ? "" : ", ", whole_text(axis.of(cell)), axis.unit);
    }
    return text;
}

std::vector<Panel> panels_of(const ThroughputSession& session, const Axis* wanted = nullptr) {
    std::map<std::string, std::vector<ThroughputRow>> by_table;
    for (ThroughputRow& row : rows_of(session)) {
        if (row.measured > 0) by_table[row.cell.table].push_back(std::move(row));
    }
    std::vector<Panel> panels;
    for (const std::string& table : tables_of(session)) {
        const std::vector<ThroughputRow>& rows = by_table[table];
        const Axis* axis = wanted != nullptr ? wanted : axis_of(rows);
        for (const ThroughputRow& row : rows) {
            const std::string title = with_numbers(table, row.cell, axis, false);
            auto panel = std::find_if(panels.begin(), panels.end(),
                                      [&](const Panel& each) { return each.title == title; });
            if (panel == panels.end()) {
                panel = panels.insert(panel, Panel{.title = title, .axis = axis});
            }
            panel->lines[with_numbers(row.system, row.cell, axis, true)].push_back(row);
        }
    }
    return panels;
}

struct Point {
    double x = 0, y = 0;
};

// Draws one panel. The values of the x axis are at equal distances. The y axis begins and ends at a
// power of ten.
class Painter {
 public:
    Painter(pugi::xml_node group, const Panel& panel) : group_(group), panel_(panel) {
        double low = 1e300, high = 0;
        for (const auto& [legend, rows] : panel.lines) {
            for (const uint64_t value : values_on(*panel.axis, rows)) values_.insert(value);
            for (const ThroughputRow& row : rows) {
                low = std::min(low, row.slowest);
                high = std::max(high, row.fastest);
            }
        }
        decade_low_ = std::floor(std::log10(std::max(low, 0.001)));
        decade_high_ = std::max(decade_low_ + 1, std::ceil(std::log10(std::max(high, 0.001))));
    }

    void draw() {
        text({kLeft, 20}, panel_.title, "start", "bold");
        draw_grid();
        std::size_t number = 0;
        for (const auto& [legend, rows] : panel_.lines) {
            draw_line(rows, kColours[number % std::size(kColours)]);
            draw_legend(legend, number);
            ++number;
        }
    }

 private:
    double x_of(uint64_t value) const {
        const auto place = static_cast<double>(std::distance(values_.begin(), values_.find(value)));
        const double step = (kPanelWidth - kLeft - kRight) / static_cast<double>(values_.size());
        return kLeft + step * (place + 0.5);
    }
    double y_of(double figure) const {
        const double share =
            (std::log10(std::max(figure, 0.001)) - decade_low_) / (decade_high_ - decade_low_);
        return kPanelHeight - kBottom - share * (kPanelHeight - kTop - kBottom);
    }

    pugi::xml_node line(Point from, Point to, const char* colour) {
        pugi::xml_node node = group_.append_child("line");
        node.append_attribute("x1") = fmt::format("{:.1f}", from.x).c_str();
        node.append_attribute("y1") = fmt::format("{:.1f}", from.y).c_str();
        node.append_attribute("x2") = fmt::format("{:.1f}", to.x).c_str();
        node.append_attribute("y2") = fmt::format("{:.1f}", to.y).c_str();
        node.append_attribute("stroke") = colour;
        return node;
    }
    void text(Point at, const std::string& words, const char* anchor, const char* weight) {
        pugi::xml_node node = group_.append_child("text");
        node.append_attribute("x") = fmt::format("{:.1f}", at.x).c_str();
        node.append_attribute("y") = fmt::format("{:.1f}", at.y).c_str();
        node.append_attribute("text-anchor") = anchor;
        node.append_attribute("font-weight") = weight;
        node.text().set(printable(words).c_str());
    }

    void draw_grid() {
        for (int step = 0; decade_low_ + step <= decade_high_; ++step) {
            const double figure = std::pow(10, decade_low_ + step);
            const double y = y_of(figure);
            line({kLeft, y}, {kPanelWidth - kRight, y}, "#cccccc");
            text({kLeft - 6, y + 4}, figure_text(figure), "end", "normal");
        }
        for (const uint64_t value : values_) {
            text({x_of(value), kPanelHeight - kBottom + 16}, whole_text(value), "middle", "normal");
        }
        text({kLeft, kTop - 6}, "messages/s", "end", "normal");
        text({(kLeft + kPanelWidth - kRight) / 2, kPanelHeight - kBottom + 34}, panel_.axis->name,
             "middle", "normal");
    }

    void draw_line(std::vector<ThroughputRow> rows, const char* colour) {
        std::stable_sort(rows.begin(), rows.end(), [&](const auto& a, const auto& b) {
            return panel_.axis->of(a.cell) < panel_.axis->of(b.cell);
        });
        std::string points;
        for (const ThroughputRow& row : rows) {
            const Point at{x_of(panel_.axis->of(row.cell)), y_of(row.messages_per_second)};
            points += fmt::format("{:.1f},{:.1f} ", at.x, at.y);
            line({at.x, y_of(row.slowest)}, {at.x, y_of(row.fastest)}, colour);
            pugi::xml_node dot = group_.append_child("circle");
            dot.append_attribute("cx") = fmt::format("{:.1f}", at.x).c_str();
            dot.append_attribute("cy") = fmt::format("{:.1f}", at.y).c_str();
            dot.append_attribute("r") = "3";
            dot.append_attribute("fill") = colour;
            dot.append_child("title").text().set(
                fmt::format("{} messages/s", figure_text(row.messages_per_second)).c_str());
        }
        pugi::xml_node path = group_.append_child("polyline");
        path.append_attribute("points") = points.c_str();
        path.append_attribute("fill") = "none";
        path.append_attribute("stroke") = colour;
        path.append_attribute("stroke-width") = "2";
    }

    void draw_legend(const std::string& legend, std::size_t number) {
        const double y = kPanelHeight + 8 + kLegendLine * static_cast<double>(number);
        pugi::xml_node mark =
            line({kLeft, y}, {kLeft + 24, y}, kColours[number % std::size(kColours)]);
        mark.append_attribute("stroke-width") = "3";
        text({kLeft + 32, y + 4}, legend, "start", "normal");
    }

    pugi::xml_node group_;
    const Panel& panel_;
    std::set<uint64_t> values_;  // of the x axis
    double decade_low_ = 0, decade_high_ = 1;
};

// The builds of the session, on lines that fit below one panel.
std::vector<std::string> build_lines(const ThroughputSession& session) {
    constexpr std::size_t kColumns = 64;
    std::vector<std::string> lines;
    for (const auto& [name, text] : session.conditions) {
        if (!name.ends_with("build")) continue;
        for (std::string& line : wrapped(printable(fmt::format("{}: {}", name, text)), kColumns))
            lines.push_back(std::move(line));
    }
    return lines;
}

std::string document_of(const std::vector<Panel>& panels, const ThroughputSession& session) {
    const std::vector<std::string> builds = build_lines(session);
    std::size_t legends = 1;
    for (const Panel& panel : panels) legends = std::max(legends, panel.lines.size());
    const double panel_height = kPanelHeight + 24 + kLegendLine * static_cast<double>(legends);
    const std::size_t across = std::min<std::size_t>(std::max<std::size_t>(panels.size(), 1), 2);
    const std::size_t down = std::max<std::size_t>((panels.size() + across - 1) / across, 1);

    pugi::xml_document document;
    pugi::xml_node svg = document.append_child("svg");
    svg.append_attribute("xmlns") = "http://www.w3.org/2000/svg";
    const double width = kPanelWidth * static_cast<double>(across);
    double note_y = panel_height * static_cast<double>(down);
    const double height = note_y + kLegendLine * static_cast<double>(builds.size());
    svg.append_attribute("width") = fmt::format("{:.0f}", width).c_str();
    svg.append_attribute("height") = fmt::format("{:.0f}", height).c_str();
    svg.append_attribute("viewBox") = fmt::format("0 0 {:.0f} {:.0f}", width, height).c_str();
    svg.append_attribute("font-family") = "sans-serif";
    svg.append_attribute("font-size") = "11";
    pugi::xml_node background = svg.append_child("rect");
    background.append_attribute("width") = "100%";
    background.append_attribute("height") = "100%";
    background.append_attribute("fill") = "white";
    for (std::size_t i = 0; i < panels.size(); ++i) {
        const std::size_t column = i % across, line = i / across;
        pugi::xml_node group = svg.append_child("g");
        group.append_attribute("transform") =
            fmt::format("translate({:.0f} {:.0f})", kPanelWidth * static_cast<double>(column),
                        panel_height * static_cast<double>(line))
                .c_str();
        Painter(group, panels[i]).draw();
    }
    for (const std::string& line : builds) {
        pugi::xml_node note = svg.append_child("text");
        note.append_attribute("x") = "20";
        note.append_attribute("y") = fmt::format("{:.0f}", note_y + kLegendLine / 2).c_str();
        note.text().set(line.c_str());
        note_y += kLegendLine;
    }
    if (panels.empty()) {
        pugi::xml_node note = svg.append_child("text");
        note.append_attribute("x") = "20";
        note.append_attribute("y") = "30";
        note.text().set("nothing was measured");
    }
    std::ostringstream out;
    document.save(out, "  ", pugi::format_default, pugi::encoding_utf8);
    return out.str();
}

}  // namespace
}  // namespace picture

std::string throughput_svg(const ThroughputSession& session) {
    return picture::document_of(picture::panels_of(session), session);
}

std::string svg_by_servers(const ThroughputSession& session) {
    return picture::document_of(picture::panels_of(session, picture::kServersAxis), session);
}

}  // namespace wavetank
