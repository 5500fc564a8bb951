// A session of `wavetank bench` as a page for a browser: the figure, the tables, and the
// conditions. The page is one file without references to others.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/throughput/throughput.h"
#include "reports/throughput/throughput_grid.h"

namespace wavetank {

// `figure` is an SVG document, made with throughput_plot.
Result<std::string> throughput_page(const ThroughputSession& session, const std::string& figure);
Result<std::string> grids_as_page(const ThroughputSession& session,
                                  const std::vector<ThroughputGrid>& grids,
                                  const std::string& figure);

// The same for other results.
struct ResultsPage {
    std::string title;
    std::vector<std::string> warnings;
    std::vector<ThroughputGrid> grids;
    std::vector<std::pair<std::string, std::string>> conditions;
};
Result<std::string> results_page(const ResultsPage& results, const std::string& figure);

}  // namespace wavetank
