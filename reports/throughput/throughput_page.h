// A session of `wavetank bench` as a page for a browser: the figure, the tables, and the
// conditions. The page is one file without references to others.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/throughput/throughput.h"

namespace wavetank {

// `figure` is an SVG document, made with throughput_plot.
Result<std::string> throughput_page(const ThroughputSession& session, const std::string& figure);

}  // namespace wavetank
