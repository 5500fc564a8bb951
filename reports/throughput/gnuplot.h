// What all scripts for gnuplot have in common. Lengths are in points (1/72 inch).
#pragma once

#include <string>

#include "core/base/result.h"

namespace wavetank::gnuplot {

inline constexpr int kWidth = 504;  // two columns of a paper
inline constexpr int kKeyLineHeight = 13;
inline constexpr int kNoteLineHeight = 8;
inline constexpr std::size_t kNoteColumns = 150;

inline constexpr const char* kAxesStyle =
    "set border 3 lw 0.7\nset tics nomirror out scale 0.5\n"
    "set grid lc rgb '#cccccc' lw 0.5\nset title offset 0,-0.7\nset errorbars 0.5\n"
    "set pointintervalbox 0.001\n";

// They differ by shape, dashes and brightness, so the lines are distinct in grey, too.
struct Style {
    const char* colour;
    const char* dashes;
    int point;
};
const Style& style_of(std::size_t line);
// For `with`.
std::string line_style(std::size_t line);

// In single quotes, in which gnuplot replaces nothing.
std::string literal(const std::string& text);
// The same for the label of a tick, which gnuplot takes for a format.
std::string tick_label(const std::string& text);

// For `set terminal`. An error unless `file` ends in .svg, .pdf or .png.
Result<std::string> terminal_for(const std::string& file, int height);

}  // namespace wavetank::gnuplot
