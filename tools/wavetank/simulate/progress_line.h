// Shows the progress of many runs. On a terminal it rewrites one line; elsewhere (in a CI log) it
// prints a line from time to time.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <ostream>
#include <string>

#include "core/base/time.h"
#include "reports/session.h"

namespace wavetank {

// "137 of 1000 runs, 45.6 per second, 0:19 to go, 1 failed". With a time budget the number of runs
// is unknown: "137 runs, 45.6 per second, 0:19 to go".
std::string progress_text(uint64_t planned, const VerdictCounts& counts, Duration elapsed,
                          std::optional<Duration> budget = std::nullopt);

class ProgressLine {
 public:
    ProgressLine(std::ostream& out, bool is_terminal, uint64_t planned,
                 std::optional<Duration> budget);

    // Shows the progress if the last update was long enough ago.
    void show(const VerdictCounts& counts);
    void show(const std::string& text);
    // Prints a separate line above the progress line.
    void line(const std::string& text);
    // Removes the progress line from the terminal.
    void clear();

 private:
    bool is_due() const;

    std::ostream& out_;
    bool is_terminal_;
    uint64_t planned_;
    std::optional<Duration> budget_;
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    std::chrono::steady_clock::time_point shown_ = started_;
};

}  // namespace wavetank
