// The plotter of all commands. It turns a description of a figure into a script for gnuplot, which
// contains the data, so that an author can change it and draw it again.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace wavetank::gnuplot {

// With the ends of its error bar, which has no length by default.
struct Coordinate {
    double value = 0;
    double low = value;
    double high = value;
};

struct Point {
    Coordinate x;
    Coordinate y;
    bool is_apart = false;  // a cross beside the line
};

enum class Scale : uint8_t {
    Fitting,  // logarithmic if the values differ much; otherwise from zero
    FromZero,
    Percent,
    Values,  // only for x: it spans the points, and has a mark at each if there is room
    Names,   // only for x: the values are positions in `names`
};

struct Axis {
    std::string label;
    Scale scale = Scale::Fitting;
    std::vector<std::string> names = {};
    bool is_shared = false;  // one range for all axes of the section with this label
};

struct Line {
    std::string name;
    std::vector<Point> points;  // in the order in which they are connected
};

struct Panel {
    std::string title;
    Axis x;
    Axis y;
    std::vector<Line> lines = {};

    // The points of the line with this name, which is added if it is missing.
    std::vector<Point>& line(const std::string& name);
};

enum class Shape : uint8_t { Lines, LinesWithPoints, Bars };

// Lines with the same name look the same in all panels, and a key above the panels names them.
struct Section {
    Shape shape = Shape::LinesWithPoints;
    std::vector<Panel> panels = {};  // each has a point
    int columns = 0;                 // zero: what fits the number of panels
};

// The sections are below each other, and the note is below all. The script draws `file`, which
// must end in .svg, .pdf or .png. Requires that each section has a panel.
Result<std::string> script(const std::vector<Section>& sections, const std::string& note,
                           const std::string& file);

}  // namespace wavetank::gnuplot
