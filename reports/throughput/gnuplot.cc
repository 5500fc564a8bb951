// The colours are those of Okabe and Ito, and two dark ones.
#include "reports/throughput/gnuplot.h"

#include <fmt/format.h>

#include "core/base/text.h"

namespace wavetank::gnuplot {
namespace {

constexpr Style kStyles[] = {
    {"#000000", "1", 7},     {"#0072b2", "'-'", 5}, {"#e69f00", "'_.'", 9}, {"#777777", "'..'", 4},
    {"#009e73", "'_-'", 13}, {"#cc79a7", "'_'", 6}, {"#d55e00", "1", 11},   {"#56b4e9", "1", 8},
    {"#332288", "'.-'", 12}, {"#7f4f00", "'-'", 10}};

}  // namespace

const Style& style_of(std::size_t line) {
    return kStyles[line % std::size(kStyles)];
}

std::string line_style(std::size_t line) {
    const auto& [colour, dashes, point] = style_of(line);
    return fmt::format("linespoints lc rgb '{}' dt {} pt {} ps 0.6 lw 1.4", colour, dashes, point);
}

// gnuplot misreads doubled apostrophes at the beginning of a string, so each one is joined to it.
std::string literal(const std::string& text) {
    std::string out = "'";
    for (const char c : printable(text)) {
        if (c == '\'') out += R"('."\047".)";
        out += c == '\n' || c == '\t' ? ' ' : c;
    }
    return out + "'";
}

std::string tick_label(const std::string& text) {
    std::string format;
    for (const char c : text) format.append(c == '%' ? 2 : 1, c);
    return literal(format);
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

}  // namespace wavetank::gnuplot
