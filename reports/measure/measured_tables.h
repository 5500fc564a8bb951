// The results of `wavetank measure` for people. A figure that a step measures, or that each
// operation has, gets a table of its distribution. The others share a table of their medians.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/base/text.h"
#include "reports/measure/measured.h"

namespace wavetank {

// Tables that are wider than a terminal are divided.
std::string measured_text(const Measured& measured, std::size_t columns = kScreenColumns);
std::string measured_markdown(const Measured& measured);
// `figure` is an SVG document, made with measured_plot.
Result<std::string> measured_page(const Measured& measured, const std::string& figure);

// The verdict, with commands that repeat a run that did not pass.
std::string measured_verdict(const Measured& measured, bool colour);

}  // namespace wavetank
