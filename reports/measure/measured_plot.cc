// A figure consists of sections, one below the other. The panels of a section have the same lines,
// which a key above them names. Lengths are in points.
#include "reports/measure/measured_plot.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "core/base/text.h"
#include "reports/throughput/gnuplot.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace measure_plot {
namespace {

using gnuplot::literal;

constexpr int kPanelHeight = 130;
constexpr int kTitleHeight = 18;
constexpr int kAxisHeight = 34;  // numbers and label
constexpr int kAxisWidth = 48;
constexpr int kRightMargin = 12;
constexpr int kLetterWidth = 5;
constexpr std::size_t kLinesOfOnePanelMax = 5;  // if a second setting allows several panels
constexpr double kLogarithmicFrom = 30;         // the ratio of the largest and the least value

struct Panel {
    std::string title;
    std::string axes;                // commands
    std::vector<std::string> plots;  // the parts of the command `plot`
    int extra_height = 0;            // for slanted names below it
};
struct Section {
    std::vector<std::string> names;   // of the lines
    std::vector<std::string> styles;  // of the same
    std::vector<Panel> panels;
};

// The place of `name`, which is added if it is missing.
std::size_t place_of(std::vector<std::string>* names, const std::string& name) {
    const auto found = std::find(names->begin(), names->end(), name);
    if (found != names->end()) return static_cast<std::size_t>(found - names->begin());
    names->push_back(name);
    return names->size() - 1;
}

std::string capitalized(std::string text) {
    const bool is_percentile = text.starts_with("p9") || text.starts_with("p5");
    if (!text.empty() && !is_percentile) text[0] = static_cast<char>(std::toupper(text[0]));
    return text;
}

// The values of a dimension, and their places on an axis.
struct Axis {
    std::size_t dimension = 0;
    std::vector<std::string> values;
    std::vector<double> numbers;  // empty unless all values are numbers of one kind
    std::string unit;
};

Axis axis_of(const Measured& measured, std::size_t dimension) {
    Axis axis{.dimension = dimension, .values = {}, .numbers = {}, .unit = ""};
    for (const MeasuredCell& cell : measured.cells)
        place_of(&axis.values, cell.coordinates[dimension]);
    for (const std::string& value : axis.values) {
        const std::string unit = parse_duration(value) ? "ms" : value.ends_with('%') ? "%" : "";
        const std::string digits = value.substr(0, value.size() - (unit == "%" ? 1 : 0));
        char* end = nullptr;
        double number = std::strtod(digits.c_str(), &end);
        if (const auto span = parse_duration(value))
            number = static_cast<double>(span->nanos) / 1e6;
        const bool is_number = unit == "ms" || (!digits.empty() && *end == '\0');
        if (!is_number || (!axis.numbers.empty() && unit != axis.unit)) {
            axis.numbers.clear();
            return axis;
        }
        axis.unit = unit;
        axis.numbers.push_back(number);
    }
    return axis;
}

// Those with more than one value.
std::vector<Axis> axes_of(const Measured& measured) {
    std::vector<Axis> axes;
    for (std::size_t i = 0; i < measured.dimensions.size(); ++i) {
        Axis axis = axis_of(measured, i);
        if (axis.values.size() > 1) axes.push_back(std::move(axis));
    }
    return axes;
}

// The largest round step that `span` has at least four times, so that an axis has five ticks.
double step_for(double span) {
    const double power = std::pow(10, std::floor(std::log10(span / 4)));
    for (const double factor : {5.0, 4.0, 2.5, 2.0, 1.5}) {
        if (span >= 4 * factor * power) return factor * power;
    }
    return power;
}

// Logarithmic if the values differ much; otherwise from zero.
std::string scale(char axis, double least, double most) {
    if (least <= 0 || most < least * kLogarithmicFrom) {
        const double end = most > 0 ? most * 1.05 : 1;
        return fmt::format("unset logscale {0}\nset {0}range [0:{1:.6g}]\nset {0}tics {2:g}\n",
                           axis, end, step_for(end));
    }
    std::vector<std::string> marks;
    for (int power = -4; power <= 9; ++power) {
        marks.push_back(fmt::format("{:g}", std::pow(10, power)));
        const std::vector<double> between = most < least * 100    ? std::vector{2.0, 5.0}
                                            : most < least * 3000 ? std::vector{3.0}
                                                                  : std::vector<double>();
        for (const double factor : between)
            marks.push_back(fmt::format("{:g}", factor * std::pow(10, power)));
    }
    return fmt::format("set logscale {0}\nset {0}range [{1:.6g}:{2:.6g}]\nset {0}tics ({3})\n",
                       axis, least / 1.3, most * 1.3, fmt::join(marks, ","));
}

class Plot {
 public:
    explicit Plot(const Measured& measured) : measured_(measured), axes_(axes_of(measured)) {}

    bool has_axis() const { return !axes_.empty(); }
    bool has_numbers() const { return has_axis() && !x_axis().numbers.empty(); }
    void add_cumulative(const std::vector<std::string>& figures);
    void add_curves(const std::vector<FigureChoice>& choices);
    Result<std::string> script(const std::string& file) const;

 private:
    const Axis& x_axis() const {
        const auto is_numeric = [](const Axis& axis) { return !axis.numbers.empty(); };
        const auto found = std::find_if(axes_.begin(), axes_.end(), is_numeric);
        return found == axes_.end() ? axes_.front() : *found;
    }
    // Returns the name of a new block of data.
    std::string block(const std::string& lines) {
        std::string name = fmt::format("$data_{}", ++blocks_);
        data_ += fmt::format("{} << END\n{}END\n", name, lines);
        return name;
    }
    void add_distributions(const std::string& figure, const Axis* facet, Section* section);
    Panel curve(const FigureChoice& choice, const std::vector<std::string>& names);
    std::vector<std::string> notes() const;

    const Measured& measured_;
    const std::vector<Axis> axes_;
    std::vector<Section> sections_;
    std::string data_;
    int blocks_ = 0;
    bool has_curves_ = false;
    bool has_intervals_ = false;
    std::set<std::string> of_few_values_;  // percentiles that are only the least or largest value
};

// Value and per cent. Steps of less than 0.2 % are joined, except for the last ones.
std::string cumulative_points(const FigureHistogram& values) {
    std::string lines = fmt::format("{:.6g} 0\n", in_units(values.at_rank(1)));
    const auto all = static_cast<double>(values.count());
    double seen = 0;
    double shown = 0;
    for (const auto& [key, bucket] : values.buckets()) {
        seen += static_cast<double>(bucket.count);
        if (seen - shown < std::min(all / 500, (all - seen) / 4)) continue;
        // Without values in between, the line stays level.
        lines += fmt::format("{:.6g} {:.6g}\n", in_units(bucket.most),
                             100 * (seen - static_cast<double>(bucket.count)) / all);
        shown = seen;
        lines += fmt::format("{:.6g} {:.6g}\n", in_units(bucket.most), 100 * seen / all);
    }
    return lines;
}

// A panel for each value of `facet`, or one for all cells.
void Plot::add_distributions(const std::string& figure, const Axis* facet, Section* section) {
    std::vector<std::size_t> left_out;
    if (facet != nullptr) left_out.push_back(facet->dimension);
    std::vector<std::string> titles;
    std::vector<Panel> panels;
    double least = 1e300;
    double most = 0;
    for (const MeasuredCell& cell : measured_.cells) {
        const auto found = cell.values.find(figure);
        if (found == cell.values.end()) continue;
        least = std::min(least, in_units(found->second.at_rank(1)));
        most = std::max(most, in_units(found->second.quantile(kMillion)));
        std::vector<std::size_t> others;
        for (std::size_t i = 0; i < cell.coordinates.size(); ++i) {
            if (facet == nullptr || i != facet->dimension) others.push_back(i);
        }
        const std::size_t panel = place_of(&titles, name_of(measured_, cell, others));
        const std::size_t line = place_of(&section->names, name_of(measured_, cell, left_out));
        const gnuplot::Style& style = gnuplot::style_of(line);
        const std::string look =
            fmt::format("lc rgb '{}' dt {} lw 1.4", style.colour, style.dashes);
        if (line == section->styles.size()) section->styles.push_back("lines " + look);
        panels.resize(titles.size());
        panels[panel].title = titles[panel];
        panels[panel].plots.push_back(fmt::format("{} using 1:2 with lines {} notitle",
                                                  block(cumulative_points(found->second)), look));
    }
    for (Panel& panel : panels) {
        panel.axes = scale('x', least, most) +
                     fmt::format(
                         "unset logscale y\nset yrange [0:100]\nset ytics 0,20\n"
                         "set xlabel {}\nset ylabel 'Cumulative (%)'\n",
                         literal(capitalized(title_of_figure(figure, measured_.of_steps))));
        section->panels.push_back(std::move(panel));
    }
}

void Plot::add_cumulative(const std::vector<std::string>& figures) {
    const Axis* facet = nullptr;
    for (const Axis& axis : axes_) {
        if (axes_.size() < 2 || measured_.cells.size() <= kLinesOfOnePanelMax) break;
        if (facet == nullptr || axis.values.size() <= facet->values.size()) facet = &axis;
    }
    Section section;
    for (const std::string& figure : figures) add_distributions(figure, facet, &section);
    if (!section.panels.empty()) sections_.push_back(std::move(section));
}

std::string marks_of(const Axis& axis, bool slanted) {
    std::vector<std::string> marks;
    for (std::size_t i = 0; i < axis.values.size(); ++i) {
        marks.push_back(axis.numbers.empty()
                            ? fmt::format("{} {}", gnuplot::tick_label(axis.values[i]), i)
                            : fmt::format("{:g}", axis.numbers[i]));
    }
    const std::string list = fmt::format("set xtics ({})", fmt::join(marks, ","));
    if (axis.numbers.empty()) {
        return fmt::format("unset logscale x\nset xrange [-0.6:{}.6]\n{}{}\n", marks.size() - 1,
                           list, slanted ? " rotate by 35 right" : "");
    }
    std::vector<double> numbers = axis.numbers;
    std::sort(numbers.begin(), numbers.end());
    const double least = numbers.front();
    const double most = numbers.back();
    if (least > 0 && most >= least * kLogarithmicFrom) return scale('x', least, most);
    const double span = std::max(most - least, 1e-6);
    const auto is_close = [&](double a, double b) { return b - a < span / 10; };
    const bool is_crowded =
        std::adjacent_find(numbers.begin(), numbers.end(), is_close) != numbers.end();
    return fmt::format("unset logscale x\nset xrange [{:.6g}:{:.6g}]\n{}\n", least - span / 20,
                       most + span / 20,
                       is_crowded ? fmt::format("set xtics {:g}", step_for(span)) : list);
}

Panel Plot::curve(const FigureChoice& choice, const std::vector<std::string>& names) {
    const Axis& axis = x_axis();
    const double bar = 0.8 / static_cast<double>(names.size());
    std::vector<std::vector<std::array<double, 4>>> lines(names.size());
    double least = 1e300;
    double most = 0;
    for (const MeasuredCell& cell : measured_.cells) {
        const auto found = cell.estimate_of(choice.figure, choice.statistic.value_or(Statistic()));
        if (!found) continue;
        FigureLimit limit;
        limit.facts = measured_.facts_of(choice.figure);
        limit.statistic = choice.statistic.value_or(Statistic());
        if (choice.statistic && cell.values.at(choice.figure).count() < limit.values_needed())
            of_few_values_.insert(choice.figure + "." + to_string(*choice.statistic));
        has_intervals_ |= found->interval.has_value();
        const auto [low, high] =
            found->interval.value_or(Estimate::Interval{found->value, found->value});
        const auto line =
            std::ranges::find(names, name_of(measured_, cell, {axis.dimension})) - names.begin();
        const auto place =
            std::ranges::find(axis.values, cell.coordinates[axis.dimension]) - axis.values.begin();
        const double x = axis.numbers.empty() ? static_cast<double>(place) - 0.4 +
                                                    bar * (static_cast<double>(line) + 0.5)
                                              : axis.numbers[static_cast<std::size_t>(place)];
        lines[static_cast<std::size_t>(line)].push_back({x, found->value, low, high});
        least = std::min(least, low);
        most = std::max(most, high);
    }
    Panel panel;
    for (std::size_t i = 0; i < lines.size(); ++i) {
        if (lines[i].empty()) continue;
        std::sort(lines[i].begin(), lines[i].end());
        std::string points;
        for (const auto& point : lines[i]) points += fmt::format("{:.6g}\n", fmt::join(point, " "));
        const std::string data = block(points);
        const char* colour = gnuplot::style_of(i).colour;
        panel.plots.push_back(
            axis.numbers.empty()
                ? fmt::format("{} using 1:2:({:.4g}) with boxes lc rgb '{}' notitle", data,
                              bar * 0.9, colour)
                : fmt::format("{} using 1:2 with {} notitle", data, gnuplot::line_style(i)));
        panel.plots.push_back(fmt::format(
            "{} using 1:2:3:4 with yerrorbars lc rgb '{}' pt 0 lw 0.6 notitle", data, colour));
    }
    panel.title = capitalized(title_of_figure(choice.figure, measured_.of_steps));
    if (choice.statistic) panel.title += ", " + to_string(*choice.statistic);
    panel.axes = scale('y', axis.numbers.empty() ? 0 : least, most) + "unset ylabel\n";
    return panel;
}

int columns_for(std::size_t panels) {
    return panels == 4 ? 2 : static_cast<int>(std::min<std::size_t>(panels, 3));
}

void Plot::add_curves(const std::vector<FigureChoice>& choices) {
    const Axis& axis = x_axis();
    Section section;
    for (const MeasuredCell& cell : measured_.cells) {
        const std::size_t line =
            place_of(&section.names, name_of(measured_, cell, {axis.dimension}));
        if (line < section.styles.size()) continue;
        section.styles.push_back(
            axis.numbers.empty() ? fmt::format("boxes lc rgb '{}'", gnuplot::style_of(line).colour)
                                 : gnuplot::line_style(line));
    }
    for (const FigureChoice& choice : choices) {
        Panel panel = curve(choice, section.names);
        if (!panel.plots.empty()) section.panels.push_back(std::move(panel));
    }
    if (section.panels.empty()) return;
    const int longest =
        kLetterWidth *
        static_cast<int>(std::ranges::max(axis.values, {}, &std::string::size).size());
    const int room =
        gnuplot::kWidth / columns_for(section.panels.size()) - kAxisWidth - kRightMargin;
    const bool slanted =
        axis.numbers.empty() && longest * static_cast<int>(axis.values.size()) > room;
    const std::string& dimension = measured_.dimensions[axis.dimension];
    std::string label = short_dimension(dimension);
    if (!axis.numbers.empty() && !axis.unit.empty()) label += " (" + axis.unit + ")";
    if (dimension == "variant" || dimension == "system" || dimension == "scenario") label = "";
    for (Panel& panel : section.panels) {
        panel.axes += marks_of(axis, slanted) + fmt::format("set xlabel {}\n", literal(label));
        panel.extra_height = slanted ? longest * 6 / 10 - (label.empty() ? 12 : 0) : 0;
    }
    has_curves_ = true;
    sections_.push_back(std::move(section));
}

std::vector<std::string> Plot::notes() const {
    std::string text = fmt::format("{}, simulated with {}. Build: {}.", measured_.title,
                                   seeds_text(measured_), measured_.build);
    if (has_curves_) text += " Medians, unless a title says otherwise.";
    if (has_intervals_) text += " Error bars, where drawn, are 95 % confidence intervals.";
    if (!of_few_values_.empty()) {
        text += fmt::format(" Warning: too few values for {}; run more seeds.",
                            fmt::join(of_few_values_, ", "));
    }
    std::vector<std::string> doubtful;
    for (const MeasuredCell& cell : measured_.cells) {
        const bool is_whole =
            cell.verdicts.passed == cell.planned && cell.with_figures == cell.planned;
        if (!is_whole) doubtful.push_back(name_of(measured_, cell));
    }
    if (!doubtful.empty()) {
        text += fmt::format(" Warning: runs are missing or did not pass{}{}.",
                            has_axis() ? " for " : "", fmt::join(doubtful, "; "));
    }
    return wrapped(text, gnuplot::kNoteColumns);
}

// The places of the parts of a section, from its top.
struct Layout {
    explicit Layout(const Section& section)
        : columns(columns_for(section.panels.size())),
          title(section.panels[0].title.empty() ? kTitleHeight / 3 : kTitleHeight),
          row(title + kPanelHeight + kAxisHeight + section.panels[0].extra_height) {
        const int names = static_cast<int>(section.names.size());
        const std::size_t longest = std::ranges::max(section.names, {}, &std::string::size).size();
        const int across =
            std::max(gnuplot::kWidth / (kLetterWidth * static_cast<int>(longest) + 48), 1);
        key_lines = names > 1 ? (names + across - 1) / across : 0;
        key = key_lines * gnuplot::kKeyLineHeight + 4;
        height = key + row * ((static_cast<int>(section.panels.size()) + columns - 1) / columns);
    }
    int columns = 1;
    int title = 0;
    int row = 0;
    int key_lines = 0;
    int key = 0;
    int height = 0;
};

// `top` and `height`: of the section, and of the whole figure, from the bottom.
std::string commands_of(const Section& section, int top, int height) {
    const Layout layout(section);
    const auto up = [&](int points) { return static_cast<double>(points) / height; };
    const auto right = [](int points) { return static_cast<double>(points) / gnuplot::kWidth; };
    std::string out;
    for (std::size_t i = 0; i < section.panels.size(); ++i) {
        const Panel& panel = section.panels[i];
        const int column = static_cast<int>(i) % layout.columns;
        const int width = gnuplot::kWidth / layout.columns;
        const int upper =
            top - layout.key - static_cast<int>(i) / layout.columns * layout.row - layout.title;
        out += fmt::format(
            "\nset lmargin at screen {:.4f}\nset rmargin at screen {:.4f}\n"
            "set tmargin at screen {:.4f}\nset bmargin at screen {:.4f}\n"
            "set title {}\nset xtics norotate center\nunset key\n{}",
            right(column * width + kAxisWidth), right((column + 1) * width - kRightMargin),
            up(upper), up(upper - kPanelHeight), literal(panel.title), panel.axes);
        std::vector<std::string> plots = panel.plots;
        for (std::size_t line = 0; i == 0 && layout.key_lines > 0 && line < section.names.size();
             ++line) {
            plots.push_back(fmt::format("keyentry with {} title {}", section.styles[line],
                                        literal(section.names[line])));
        }
        if (plots.size() > panel.plots.size()) {
            out += fmt::format(
                "set key at screen 0.5, screen {:.4f} center top vertical maxrows {} "
                "reverse Left samplen 3\n",
                up(top - 2), layout.key_lines);
        }
        out += fmt::format("plot {}\nunset label\n", fmt::join(plots, ", \\\n    "));
    }
    return out;
}

Result<std::string> Plot::script(const std::string& file) const {
    if (sections_.empty()) return Error{"there is nothing to draw: these figures have no values"};
    const std::vector<std::string> lines = notes();
    int top = gnuplot::kNoteLineHeight * static_cast<int>(lines.size()) + 6;
    int note = top - 6;
    for (const Section& section : sections_) top += Layout(section).height;
    const int height = top;
    const Result<std::string> terminal = gnuplot::terminal_for(file, height);
    if (!terminal.ok()) return terminal.error();
    std::string out =
        "# By `wavetank measure`. Draw it with gnuplot 5.4. Distributions: value, per cent.\n"
        "# Curves: setting, value, and the ends of its interval.\n" +
        data_;
    out += fmt::format("set terminal {}\nset output {}\n{}", terminal.value(), literal(file),
                       gnuplot::kAxesStyle);
    out += "set style fill solid 0.25 border\nset xlabel offset 0,0.6\nset format '%.10g'\n";
    for (const std::string& line : lines) {
        out += fmt::format("set label {} at screen 0.01, screen {:.4f} font ',6'\n", literal(line),
                           static_cast<double>(note) / height);
        note -= gnuplot::kNoteLineHeight;
    }
    out += "set multiplot\n";
    for (const Section& section : sections_) {
        out += commands_of(section, top, height);
        top -= Layout(section).height;
    }
    return out + "unset multiplot\n";
}

}  // namespace
}  // namespace measure_plot

Result<std::string> measured_plot(const Measured& measured, PlotKind kind,
                                  const std::string& file) {
    measure_plot::Plot plot(measured);
    if (kind == PlotKind::Curve && !plot.has_axis()) {
        return Error{"a curve needs a setting with several values; give --vary"};
    }
    std::vector<std::string> distributions;
    std::vector<FigureChoice> curves;
    for (const FigureChoice& choice : measured.figures) {
        const bool has_many =
            measured.facts_of(choice.figure).kind != FigureKind::OfRun && !choice.statistic;
        const bool fits = kind == PlotKind::Fitting;
        if (kind == PlotKind::Cumulative || (fits && (has_many || !plot.has_axis()))) {
            measure_plot::place_of(&distributions, choice.figure);
            if (!fits || !plot.has_numbers()) continue;
        }
        if (has_many) curves.push_back({choice.figure, Statistic()});
        curves.push_back(has_many ? FigureChoice{choice.figure, Statistic{990'000}} : choice);
    }
    plot.add_cumulative(distributions);
    if (!curves.empty()) plot.add_curves(curves);
    return plot.script(file);
}

}  // namespace wavetank
