// The results of `wavetank measure` as the rows that `bench` has, so that both get the same tables
// and plots by the number of servers, and can stand beside each other.
#pragma once

#include <string>
#include <vector>

#include "reports/measure/measured.h"

namespace wavetank {

// Each value is the median over the seeds, and its range is that of the seeds. The rows of
// Measured::real that have the same load follow each simulated one.
std::vector<ThroughputRow> rows_of(const Measured& measured);

// True if `bench` has measured the load of one of these cells.
bool has_a_load_of(const ThroughputSession& real, const Measured& measured);

// What a reader of these rows must know, in sentences.
std::vector<std::string> notes_on_rows(const Measured& measured);

}  // namespace wavetank
