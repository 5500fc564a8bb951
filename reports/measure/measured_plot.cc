// Chooses the panels and their lines. The distributions are one section, and the curves another.
#include "reports/measure/measured_plot.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "core/base/text.h"
#include "reports/measure/measured_rows.h"
#include "reports/throughput/gnuplot.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace measure_plot {
namespace {

using gnuplot::Panel;
using gnuplot::Point;
using gnuplot::Scale;
using gnuplot::Section;

constexpr std::size_t kLinesOfOnePanelMax = 5;  // if a second setting allows several panels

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

class Plot {
 public:
    explicit Plot(const Measured& measured) : measured_(measured), axes_(axes_of(measured)) {}

    bool has_axis() const { return !axes_.empty(); }
    bool has_numbers() const { return has_axis() && !x_axis().numbers.empty(); }
    void add_cumulative(const std::vector<std::string>& figures);
    void add_curves(const std::vector<FigureChoice>& choices);
    Result<std::string> script(const std::string& file) const;
    std::string note() const;

 private:
    const Axis& x_axis() const {
        const auto is_numeric = [](const Axis& axis) { return !axis.numbers.empty(); };
        const auto found = std::find_if(axes_.begin(), axes_.end(), is_numeric);
        return found == axes_.end() ? axes_.front() : *found;
    }
    void add_distributions(const std::string& figure, const Axis* facet, Section* section);
    Panel curve(const FigureChoice& choice);

    const Measured& measured_;
    const std::vector<Axis> axes_;
    std::vector<Section> sections_;
    bool has_curves_ = false;
    bool has_intervals_ = false;
    std::set<std::string> of_few_values_;  // percentiles that are only the least or largest value
};

// Value and per cent. Steps of less than 0.2 % are joined, except for the last ones.
std::vector<Point> cumulative_points(const FigureHistogram& values) {
    std::vector<Point> points = {{{in_units(values.at_rank(1))}, {0}}};
    const auto all = static_cast<double>(values.count());
    double seen = 0;
    double shown = 0;
    for (const auto& [key, bucket] : values.buckets()) {
        seen += static_cast<double>(bucket.count);
        if (seen - shown < std::min(all / 500, (all - seen) / 4)) continue;
        // Without values in between, the line stays level.
        const gnuplot::Coordinate x{in_units(bucket.most)};
        points.push_back({x, {100 * (seen - static_cast<double>(bucket.count)) / all}});
        points.push_back({x, {100 * seen / all}});
        shown = seen;
    }
    return points;
}

// A panel for each value of `facet`, or one for all cells.
void Plot::add_distributions(const std::string& figure, const Axis* facet, Section* section) {
    std::vector<std::size_t> left_out;
    if (facet != nullptr) left_out.push_back(facet->dimension);
    std::vector<std::size_t> others;
    for (std::size_t i = 0; i < measured_.dimensions.size(); ++i) {
        if (facet == nullptr || i != facet->dimension) others.push_back(i);
    }
    const gnuplot::Axis x{.label = capitalized(title_of_figure(figure, measured_.of_steps)),
                          .is_shared = true};
    const std::size_t first = section->panels.size();
    std::vector<std::string> titles;
    for (const MeasuredCell& cell : measured_.cells) {
        const auto found = cell.values.find(figure);
        if (found == cell.values.end()) continue;
        const std::size_t panel = first + place_of(&titles, name_of(measured_, cell, others));
        if (panel == section->panels.size())
            section->panels.push_back({titles.back(), x, {"Cumulative (%)", Scale::Percent}});
        section->panels[panel].line(name_of(measured_, cell, left_out)) =
            cumulative_points(found->second);
    }
}

void Plot::add_cumulative(const std::vector<std::string>& figures) {
    const Axis* facet = nullptr;
    for (const Axis& axis : axes_) {
        if (axes_.size() < 2 || measured_.cells.size() <= kLinesOfOnePanelMax) break;
        if (facet == nullptr || axis.values.size() <= facet->values.size()) facet = &axis;
    }
    Section section{gnuplot::Shape::Lines};
    for (const std::string& figure : figures) add_distributions(figure, facet, &section);
    if (!section.panels.empty()) sections_.push_back(std::move(section));
}

Panel Plot::curve(const FigureChoice& choice) {
    const Axis& axis = x_axis();
    const std::string& dimension = measured_.dimensions[axis.dimension];
    Panel panel{capitalized(title_of_figure(choice.figure, measured_.of_steps)),
                {.label = short_dimension(dimension), .scale = Scale::Values, .is_shared = true},
                {}};
    if (choice.statistic) panel.title += ", " + to_string(*choice.statistic);
    if (axis.numbers.empty()) {
        panel.x.scale = Scale::Names;
        panel.x.names = axis.values;
        panel.y.scale = Scale::FromZero;
    } else if (!axis.unit.empty()) {
        panel.x.label += " (" + axis.unit + ")";
    }
    if (dimension == "variant" || dimension == "system" || dimension == "scenario")
        panel.x.label = "";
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
        const auto place = static_cast<std::size_t>(
            std::ranges::find(axis.values, cell.coordinates[axis.dimension]) - axis.values.begin());
        const double x = axis.numbers.empty() ? static_cast<double>(place) : axis.numbers[place];
        panel.line(name_of(measured_, cell, {axis.dimension}))
            .push_back({{x}, {found->value, low, high}});
    }
    for (gnuplot::Line& line : panel.lines)
        std::ranges::stable_sort(line.points, {}, [](const Point& point) { return point.x.value; });
    return panel;
}

void Plot::add_curves(const std::vector<FigureChoice>& choices) {
    Section section{has_numbers() ? gnuplot::Shape::LinesWithPoints : gnuplot::Shape::Bars};
    for (const FigureChoice& choice : choices) {
        Panel panel = curve(choice);
        if (!panel.lines.empty()) section.panels.push_back(std::move(panel));
    }
    has_curves_ = !section.panels.empty();
    if (has_curves_) sections_.push_back(std::move(section));
}

std::string Plot::note() const {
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
    return text;
}

Result<std::string> Plot::script(const std::string& file) const {
    if (sections_.empty()) return Error{"there is nothing to draw: these figures have no values"};
    return gnuplot::script(sections_, note(), file);
}

}  // namespace
}  // namespace measure_plot

Result<std::string> measured_plot(const Measured& measured, PlotKind kind,
                                  const std::string& file) {
    measure_plot::Plot plot(measured);
    if (measured.by_servers) {
        const std::string note = fmt::format("{} The bars: all seeds or repeats. {}", plot.note(),
                                             fmt::join(notes_on_rows(measured), " "));
        return plot_by_servers(rows_of(measured), note, file);
    }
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
