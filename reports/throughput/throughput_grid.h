// The tables of a session as grids of text, before they become plain text or Markdown. Empty
// columns are left out.
#pragma once

#include <string>
#include <vector>

#include "reports/throughput/grid.h"
#include "reports/throughput/throughput.h"

namespace wavetank {

// One grid per table. If there are several systems, a last grid compares them.
std::vector<ThroughputGrid> grids_of(const ThroughputSession& session, bool with_ratios = true);
// One grid per table, with a line for each load and a column for each size of cluster. It has
// messages/s, or with a rate p99.
std::vector<ThroughputGrid> grids_by_servers(const std::vector<ThroughputRow>& rows);

}  // namespace wavetank
