// The file of --plot. gnuplot draws it. Its script stays beside it, so that an author can change
// it.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// An error if gnuplot is missing, which `option` needs.
std::optional<Error> check_gnuplot(const std::string& option);
// The content of the file `name`, which the script draws. It leaves no file.
Result<std::string> figure_of_script(const std::string& script, const std::string& name);

// An error if this file could not be drawn, so that nobody learns this after a long measurement.
std::optional<Error> check_plot_file(const std::string& file);

struct PlotSource {
    // The script that draws a figure with this name, which ends in .svg, .pdf or .png.
    std::function<Result<std::string>(const std::string& name)> script;
    // The page with this SVG document.
    std::function<Result<std::string>(const std::string& figure)> page;
};
// Draws the file, and says so. A page also leaves its figure as an SVG file.
std::optional<Error> draw_plot(const Program& program, const std::string& file,
                               const PlotSource& source);

}  // namespace wavetank
