// Latency over throughput as a figure for a paper or a page. gnuplot draws it: this writes its
// script, which contains the data, so that an author can change it and run gnuplot again.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/throughput/throughput.h"

namespace wavetank {

// The script draws `file`, which must end in .svg, .pdf or .png. There is a line for each system
// and configuration, with a point for each load. Two panels show the median and the 99th
// percentile. If several systems got several payload sizes, there is a row of panels for each size.
// If each size has only one load, the throughput and the 99th percentile are drawn over the
// payload.
Result<std::string> throughput_plot(const ThroughputSession& session, const std::string& file);
// A section for each table, with the figures of grids_by_servers.
Result<std::string> plot_by_servers(const ThroughputSession& session, const std::string& file);
// The same for rows of any origin. `note` is below the figure.
Result<std::string> plot_by_servers(const std::vector<ThroughputRow>& rows, const std::string& note,
                                    const std::string& file);
// Only messages/s: a panel for each table, over the first of payload, number of messages, servers,
// concurrency and rate that varies in it.
Result<std::string> plot_of_messages(const ThroughputSession& session, const std::string& file);

}  // namespace wavetank
