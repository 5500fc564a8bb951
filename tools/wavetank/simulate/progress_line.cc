// The rate is the average since the start, because that is stable enough for an estimate.
#include "tools/wavetank/simulate/progress_line.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr auto kTerminalInterval = std::chrono::milliseconds(200);
constexpr auto kPlainInterval = std::chrono::seconds(10);

// "1:02:03" or "2:03".
std::string clock_text(uint64_t total_seconds) {
    const uint64_t hours = total_seconds / 3600;
    const uint64_t minutes = total_seconds / 60 % 60;
    if (hours == 0) return fmt::format("{}:{:02}", minutes, total_seconds % 60);
    return fmt::format("{}:{:02}:{:02}", hours, minutes, total_seconds % 60);
}

}  // namespace

std::string progress_text(uint64_t planned, const VerdictCounts& counts, Duration elapsed,
                          std::optional<Duration> budget) {
    const uint64_t made = counts.passed + counts.failed + counts.unknown;
    const double in_seconds = std::max(static_cast<double>(elapsed.nanos) / 1e9, 1e-3);
    const double rate = static_cast<double>(made) / in_seconds;
    std::string out = budget ? counted(made, "run", "runs")
                             : fmt::format("{} of {}", made, counted(planned, "run", "runs"));
    out += fmt::format(", {:.1f} per second", rate);
    if (budget) {
        const int64_t left = std::max<int64_t>((*budget - elapsed).nanos, 0);
        out += fmt::format(", {} to go", clock_text(static_cast<uint64_t>(left / 1'000'000'000)));
    } else if (made > 0) {
        const double left = static_cast<double>(planned - made) / rate;
        out += fmt::format(", {} to go", clock_text(static_cast<uint64_t>(left + 0.5)));
    }
    if (counts.failed > 0) out += fmt::format(", {} failed", counts.failed);
    if (counts.unknown > 0) out += fmt::format(", {} unknown", counts.unknown);
    return out;
}

ProgressLine::ProgressLine(std::ostream& out, bool is_terminal, uint64_t planned,
                           std::optional<Duration> budget)
    : out_(out), is_terminal_(is_terminal), planned_(planned), budget_(budget) {}

void ProgressLine::show(const VerdictCounts& counts) {
    const std::chrono::nanoseconds elapsed = std::chrono::steady_clock::now() - started_;
    if (is_due()) show(progress_text(planned_, counts, nanoseconds(elapsed.count()), budget_));
}

bool ProgressLine::is_due() const {
    const auto waited = std::chrono::steady_clock::now() - shown_;
    return is_terminal_ ? waited >= kTerminalInterval : waited >= kPlainInterval;
}

void ProgressLine::show(const std::string& text) {
    if (!is_due()) return;
    shown_ = std::chrono::steady_clock::now();
    // Carriage return, and "erase to the end of the line" of ECMA-48.
    if (is_terminal_)
        out_ << "\r\x1b[K" << text << std::flush;
    else
        out_ << text << "\n" << std::flush;
}

void ProgressLine::line(const std::string& text) {
    clear();
    out_ << text << "\n" << std::flush;
}

void ProgressLine::clear() {
    if (is_terminal_) out_ << "\r\x1b[K" << std::flush;
}

}  // namespace wavetank
