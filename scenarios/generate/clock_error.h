// The largest errors that the clocks of a run can have. Leases depend on the error bound that
// servers are given for their clocks (ClockQuality::error_bound). Code that generates or changes
// setups must not give them a smaller bound. Code that prints a scenario uses it to warn.
#pragma once

#include <optional>

#include "core/base/time.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The faults of this setup take no longer than this. Clocks do not drift in the recovery.
Duration longest_run(const Setup& setup);

// The clock of the server never differs from true time by more than this. Nothing if faults can
// make the error arbitrarily large: freezes, strobes, and all clock changes in a timeline.
std::optional<Duration> clock_error_max(const Setup& setup, ServerId server);

}  // namespace wavetank
