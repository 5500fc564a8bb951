// Lengths are in points (1/72 inch).
#include "reports/throughput/gnuplot.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "core/base/text.h"

namespace wavetank::gnuplot {
namespace {

constexpr int kWidth = 504;  // two columns of a paper
constexpr int kPanelHeight = 130;
constexpr int kTitleHeight = 18;
constexpr int kAxisHeight = 34;  // numbers and label
constexpr int kAxisWidth = 48;
constexpr int kRightMargin = 12;
constexpr int kLetterWidth = 5;
constexpr int kKeyLineHeight = 13;
constexpr int kNoteLineHeight = 8;
constexpr std::size_t kNoteColumns = 150;
constexpr double kLogarithmicFrom = 30;  // the ratio of the largest and the least value

// They differ by shape, dashes and brightness, so the lines are distinct in grey, too. The colours
// are those of Okabe and Ito, and two dark ones.
struct Style {
    const char* colour;
    const char* dashes;
    int point;
};
constexpr Style kStyles[] = {
    {"#000000", "1", 7},     {"#0072b2", "'-'", 5}, {"#e69f00", "'_.'", 9}, {"#777777", "'..'", 4},
    {"#009e73", "'_-'", 13}, {"#cc79a7", "'_'", 6}, {"#d55e00", "1", 11},   {"#56b4e9", "1", 8},
    {"#332288", "'.-'", 12}, {"#7f4f00", "'-'", 10}};

// For `with`.
std::string look_of(Shape shape, std::size_t line) {
    const char* const colour = kStyles[line % std::size(kStyles)].colour;
    const char* const dashes = kStyles[line % std::size(kStyles)].dashes;
    // When the colours repeat, each gets another shape.
    const int point = kStyles[(line + line / std::size(kStyles)) % std::size(kStyles)].point;
    if (shape == Shape::Bars) return fmt::format("boxes lc rgb '{}'", colour);
    if (shape == Shape::Lines) return fmt::format("lines lc rgb '{}' dt {} lw 1.4", colour, dashes);
    return fmt::format("linespoints lc rgb '{}' dt {} pt {} ps 0.6 lw 1.4", colour, dashes, point);
}

// In single quotes, in which gnuplot replaces nothing. It misreads doubled apostrophes at the
// beginning of a string, so each one is joined to it.
std::string literal(const std::string& text) {
    std::string out = "'";
    for (const char c : printable(text)) {
        if (c == '\'') out += R"('."\047".)";
        out += c == '\n' || c == '\t' ? ' ' : c;
    }
    return out + "'";
}

Result<std::string> terminal_for(const std::string& file, int height) {
    const std::string font = "noenhanced font 'Helvetica,9'";
    if (file.ends_with(".pdf")) {
        return fmt::format("pdfcairo {} fontscale 0.75 linewidth 1.5 size {}in,{:.3f}in", font,
                           kWidth / 72, height / 72.0);
    }
    if (file.ends_with(".svg")) {
        return fmt::format("svg {} size {},{} background '#ffffff'", font, kWidth, height);
    }
    if (file.ends_with(".png")) {
        // It takes a point for 4/3 of a pixel.
        return fmt::format("pngcairo {} size {},{} fontscale 3 linewidth 3 pointscale 3", font,
                           4 * kWidth, 4 * height);
    }
    return Error{fmt::format("'{}' must end in .svg, .pdf or .png", file)};
}

// The largest round step that `span` has at least four times, so that an axis has five ticks.
double step_for(double span) {
    const double power = std::pow(10, std::floor(std::log10(span / 4)));
    for (const double factor : {5.0, 4.0, 2.5, 2.0, 1.5}) {
        if (span >= 4 * factor * power) return factor * power;
    }
    return power;
}

std::string linear(char axis, double from, double to, const std::string& ticks) {
    return fmt::format("unset logscale {0}\nset {0}range [{1:.6g}:{2:.6g}]\nset {0}tics {3}\n",
                       axis, from, to, ticks);
}

std::string logarithmic(char axis, double least, double most) {
    const std::vector<double> factors = most < least * 100    ? std::vector{1.0, 2.0, 5.0}
                                        : most < least * 3000 ? std::vector{1.0, 3.0}
                                                              : std::vector{1.0};
    std::vector<double> marks;
    for (int power = -4; power <= 9; ++power) {
        for (const double factor : factors) marks.push_back(factor * std::pow(10, power));
    }
    return fmt::format("set logscale {0}\nset {0}range [{1:.6g}:{2:.6g}]\nset {0}tics ({3:g})\n",
                       axis, least / 1.3, most * 1.3, fmt::join(marks, ","));
}

// `values` are those that the axis must show. Requires that there is one.
std::string scale_of(char letter, const Axis& axis, const std::set<double>& values) {
    if (axis.scale == Scale::Percent) return linear(letter, 0, 100, "0,20");
    if (axis.scale == Scale::Names) {
        std::vector<std::string> marks;
        for (const std::string& name : axis.names) {
            std::string format;  // gnuplot takes the label of a tick for one
            for (const char c : name) format.append(c == '%' ? 2 : 1, c);
            marks.push_back(fmt::format("{} {}", literal(format), marks.size()));
        }
        return linear(letter, -0.6, static_cast<double>(marks.size()) - 0.4,
                      fmt::format("({})", fmt::join(marks, ",")));
    }
    const double least = *values.begin();
    const double most = *values.rbegin();
    if (axis.scale != Scale::FromZero && least > 0 && most >= least * kLogarithmicFrom)
        return logarithmic(letter, least, most);
    if (axis.scale != Scale::Values) {
        const double end = most > 0 ? most * 1.05 : 1;
        return linear(letter, 0, end, fmt::format("{:g}", step_for(end)));
    }
    const double span = most > least ? most - least : std::max(std::abs(most), 1.0);
    const auto is_close = [&](double a, double b) { return b - a < span / 10; };
    return linear(letter, least - span / 20, most + span / 20,
                  std::ranges::adjacent_find(values, is_close) != values.end()
                      ? fmt::format("{:g}", step_for(span))
                      : fmt::format("({:g})", fmt::join(values, ",")));
}

int longest_of(const std::vector<std::string>& names) {
    std::size_t size = 0;
    for (const std::string& name : names) size = std::max(size, name.size());
    return kLetterWidth * static_cast<int>(size);
}

// Knows the places of the parts of a section, and writes their commands.
class SectionWriter {
 public:
    explicit SectionWriter(const Section& section);

    int height() const { return key_height() + row_ * ((panels_ + columns_ - 1) / columns_); }
    // `top` and `whole`: the heights of its upper edge and of the figure, from the bottom.
    std::string commands(int top, int whole) const;

 private:
    int key_height() const { return key_lines_ * kKeyLineHeight + 4; }
    bool is_slanted(const Axis& axis) const {
        return longest_of(axis.names) * std::ssize(axis.names) >
               kWidth / columns_ - kAxisWidth - kRightMargin;
    }
    std::string axis_commands(char letter, const Panel& panel) const;
    std::string plot_command(const Panel& panel, bool has_key) const;

    const Section& section_;
    const int panels_;
    const int columns_;
    std::vector<std::string> names_;  // of the lines
    int key_lines_ = 0;
    int title_ = kTitleHeight / 3;
    int row_ = 0;
};

SectionWriter::SectionWriter(const Section& section)
    : section_(section),
      panels_(static_cast<int>(section.panels.size())),
      columns_(section.columns > 0 ? section.columns
               : panels_ == 4      ? 2
                                   : std::min(panels_, 3)) {
    int slant = 0;
    for (const Panel& panel : section.panels) {
        for (const Line& line : panel.lines) {
            if (std::ranges::count(names_, line.name) == 0) names_.push_back(line.name);
        }
        if (!panel.title.empty()) title_ = kTitleHeight;
        if (is_slanted(panel.x)) slant = std::max(slant, longest_of(panel.x.names) * 6 / 10);
    }
    row_ = title_ + kPanelHeight + kAxisHeight + slant;
    const int across = std::max(kWidth / (longest_of(names_) + 48), 1);
    if (longest_of(names_) > 0)
        key_lines_ = (static_cast<int>(names_.size()) + across - 1) / across;
}

std::string SectionWriter::axis_commands(char letter, const Panel& panel) const {
    const auto axis_of = [&](const Panel& of) -> const Axis& {
        return letter == 'x' ? of.x : of.y;
    };
    const Axis& axis = axis_of(panel);
    std::set<double> values;
    for (const Panel& other : section_.panels) {
        if (&other != &panel && !(axis.is_shared && axis_of(other).label == axis.label)) continue;
        for (const Line& line : other.lines) {
            for (const Point& point : line.points) {
                const Coordinate& at = letter == 'x' ? point.x : point.y;
                values.insert({at.low, at.value, at.high});
            }
        }
    }
    return fmt::format(
        "{1}set {0}tics {2}\nset {0}label {3}\n", letter, scale_of(letter, axis, values),
        is_slanted(axis) ? "rotate by 35 right" : "norotate autojustify", literal(axis.label));
}

std::string SectionWriter::plot_command(const Panel& panel, bool has_key) const {
    const bool is_bar = section_.shape == Shape::Bars;
    const double bar = 0.8 / static_cast<double>(names_.size());
    std::string blocks;
    std::vector<std::string> parts;
    for (const Line& line : panel.lines) {
        const auto i =
            static_cast<std::size_t>(std::ranges::find(names_, line.name) - names_.begin());
        const char* const colour = kStyles[i % std::size(kStyles)].colour;
        const double shift = is_bar ? bar * (static_cast<double>(i) + 0.5) - 0.4 : 0;
        for (const bool apart : {false, true}) {
            std::string rows;
            for (const auto& [x, y, is_apart] : line.points) {
                if (is_apart != apart) continue;
                rows += fmt::format("{:.6g} {:.6g}", x.value + shift, y.value);
                if (section_.shape != Shape::Lines) {
                    rows += fmt::format("  {:.6g} {:.6g}  {:.6g} {:.6g}", x.low + shift,
                                        x.high + shift, y.low, y.high);
                }
                rows += '\n';
            }
            if (rows.empty()) continue;
            const std::string name = fmt::format("${}_{}", apart ? "apart" : "line", i + 1);
            blocks += fmt::format("{} << END\n{}END\n", name, rows);
            parts.push_back(fmt::format("{} using 1:2{} with {} notitle", name,
                                        is_bar ? fmt::format(":({:.4g})", bar * 0.9) : "",
                                        apart
                                            ? fmt::format("points pt 2 ps 0.8 lc rgb '{}'", colour)
                                            : look_of(section_.shape, i)));
            if (section_.shape == Shape::Lines) continue;
            const bool has_width = std::ranges::any_of(
                line.points, [](const Point& point) { return point.x.low < point.x.high; });
            // Error bars are behind points, and in front of boxes.
            parts.insert(parts.end() - (is_bar ? 0 : 1),
                         fmt::format("{} using 1:2:{}errorbars lc rgb '{}' pt 0 lw 0.6 notitle",
                                     name, has_width ? "3:4:5:6 with xy" : "5:6 with y", colour));
        }
    }
    for (std::size_t i = 0; has_key && i < names_.size(); ++i) {
        parts.push_back(fmt::format("keyentry with {} title {}", look_of(section_.shape, i),
                                    literal(names_[i])));
    }
    return fmt::format("{}plot {}\n", blocks, fmt::join(parts, ", \\\n    "));
}

std::string SectionWriter::commands(int top, int whole) const {
    const auto up = [&](int points) { return static_cast<double>(points) / whole; };
    const auto right = [](int points) { return static_cast<double>(points) / kWidth; };
    const int width = kWidth / columns_;
    std::string out;
    for (int i = 0; i < panels_; ++i) {
        const Panel& panel = section_.panels[static_cast<std::size_t>(i)];
        const int left = i % columns_ * width;
        const int upper = top - key_height() - i / columns_ * row_ - title_;
        out += fmt::format(
            "\nset title {}\nset lmargin at screen {:.4f}\nset rmargin at screen {:.4f}\n"
            "set tmargin at screen {:.4f}\nset bmargin at screen {:.4f}\n",
            literal(panel.title), right(left + kAxisWidth), right(left + width - kRightMargin),
            up(upper), up(upper - kPanelHeight));
        const bool has_key = i == 0 && key_lines_ > 0;
        out += has_key ? fmt::format(
                             "set key at screen 0.5, screen {:.4f} center top vertical "
                             "maxrows {} reverse Left samplen 3\n",
                             up(top - 2), key_lines_)
                       : "unset key\n";
        out += axis_commands('x', panel) + axis_commands('y', panel);
        out += plot_command(panel, has_key) + "unset label\n";
    }
    return out;
}

}  // namespace

std::vector<Point>& Panel::line(const std::string& name) {
    const auto found = std::ranges::find(lines, name, &Line::name);
    return found != lines.end() ? found->points : lines.emplace_back(Line{name, {}}).points;
}

Result<std::string> script(const std::vector<Section>& sections, const std::string& note,
                           const std::string& file) {
    const std::vector<std::string> notes = wrapped(note, kNoteColumns);
    int note_top = kNoteLineHeight * static_cast<int>(notes.size());
    int height = note_top + 6;
    for (const Section& section : sections) height += SectionWriter(section).height();
    const Result<std::string> terminal = terminal_for(file, height);
    if (!terminal.ok()) return terminal.error();
    std::string out = fmt::format(
        "# By Wavetank. Draw it with gnuplot 5.4.\n"
        "# A line of data has x and y, and then perhaps the ranges of x and of y.\n"
        "set terminal {}\nset output {}\nset border 3 lw 0.7\nset tics nomirror out scale 0.5\n"
        "set grid lc rgb '#cccccc' lw 0.5\nset title offset 0,-0.7\nset errorbars 0.5\n"
        "set pointintervalbox 0.001\nset style fill solid 0.25 border\nset xlabel offset 0,0.6\n"
        "set format '%.10g'\n",
        terminal.value(), literal(file));
    for (const std::string& line : notes) {
        out += fmt::format("set label {} at screen 0.01, screen {:.4f} font ',6'\n", literal(line),
                           static_cast<double>(note_top) / height);
        note_top -= kNoteLineHeight;
    }
    out += "set multiplot\n";
    int top = height;
    for (const Section& section : sections) {
        const SectionWriter writer(section);
        out += writer.commands(top, height);
        top -= writer.height();
    }
    return out + "unset multiplot\n";
}

}  // namespace wavetank::gnuplot
