// Throughput sessions as tables: for a terminal, for a Markdown page, and as CSV for other
// programs. Text and Markdown have one line per cell and system, with the median one of its
// repeats. Values that are the same in a whole table are in its caption. CSV has every sample.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reports/throughput/throughput.h"
#include "reports/throughput/throughput_change.h"
#include "reports/throughput/throughput_grid.h"

namespace wavetank {

std::string throughput_text(const ThroughputSession& session);
std::string throughput_markdown(const ThroughputSession& session);
// The same with other grids than grids_of(session).
std::string grids_as_text(const ThroughputSession& session,
                          const std::vector<ThroughputGrid>& grids, std::size_t columns);
std::string grids_as_markdown(const ThroughputSession& session,
                              const std::vector<ThroughputGrid>& grids);

// RFC 4180, but with "\n" as line end. The first line has the names of the columns. A field is
// empty if the system does not report the value. Times are in nanoseconds, and sizes in bytes.
std::string throughput_csv(const ThroughputSession& session);
// The samples with the names of the CSV, the median row of each cell, and the conditions.
std::string throughput_json(const ThroughputSession& session, const ThroughputChanges& changes,
                            std::string_view verdict);

// A part of the text and of the Markdown, also for other results.
std::string text_grid(const ThroughputGrid& grid, std::size_t columns);
std::string markdown_grid(const ThroughputGrid& grid);

// For example "1,234,567", "12.3" or "0.07". Numbers below 100 have three digits.
std::string figure_text(double value);
// With at least `digits` significant digits, and commas between thousands: "0.0853", "12,345".
std::string number_text(double value, int digits = 3);
// For example "1,234,567".
std::string whole_text(uint64_t number);
// For example "85 us", "1.23 ms" or "12.3 s".
std::string span_text(Duration span);

}  // namespace wavetank
