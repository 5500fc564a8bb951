// A throughput session as an SVG picture that needs no other program. It shows messages/s on a
// logarithmic axis, over the first of payload, number of messages, servers, concurrency and rate
// that varies in a table. There is a line for each system and load. Bars go from the slowest to the
// fastest repeat. throughput_plot.h draws the latencies.
#pragma once

#include <string>

#include "reports/throughput/throughput.h"

namespace wavetank {

// A complete document in UTF-8. If nothing was measured, the picture says so.
std::string throughput_svg(const ThroughputSession& session);
// The same over the number of servers.
std::string svg_by_servers(const ThroughputSession& session);

}  // namespace wavetank
