// The tables of a session as grids of text, before they become plain text or Markdown. Empty
// columns are left out.
#pragma once

#include <string>
#include <vector>

#include "reports/throughput/throughput.h"
#include "reports/throughput/throughput_change.h"

namespace wavetank {

inline constexpr const char* kRemarkColumn = "remark";

struct ThroughputGrid {
    std::string title;
    std::string caption;  // what all lines have in common, e.g. "3 servers, concurrency 64"
    std::vector<std::string> header;
    std::vector<std::vector<std::string>> lines;  // each has one text per column
};

// One grid per table. If there are several systems, a last grid compares them.
std::vector<ThroughputGrid> grids_of(const ThroughputSession& session, bool with_ratios = true);
// One grid per table, with a line for each load and a column for each size of cluster. It has
// messages/s, or with a rate p99.
std::vector<ThroughputGrid> grids_by_servers(const ThroughputSession& session);
// With `loss_max`, it marks the cells that are not surely within it.
ThroughputGrid change_grid(const std::vector<ThroughputChange>& changes,
                           std::optional<double> loss_max);

}  // namespace wavetank
