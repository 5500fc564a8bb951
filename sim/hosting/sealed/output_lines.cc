#include "sim/hosting/sealed/output_lines.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"

namespace wavetank::sealed {
namespace {

// A message of Maelstrom is one line, and may have a whole log.
constexpr std::size_t kLineMibMax = 16;
// A story keeps the lines of its run.
constexpr uint64_t kLinesInSecondMax = 1'000'000;

constexpr std::size_t kKeptLineBytesMax = 400;
constexpr std::size_t kSurvivedLinesKept = 12;
// A runtime prints the reason of a crash first, and then perhaps a stack for each thread.
constexpr std::size_t kLastLinesKept = 200;
// What a process does within this time belongs together, such as an error in its log and its reply.
constexpr Duration kTimeOfOneAct = milliseconds(1);
constexpr Duration kTimeOfDying = seconds(1);

}  // namespace

void OutputLines::add(Begun& both, std::string_view bytes, bool is_error, Instant at) {
    std::string& begun = both[is_error ? 1 : 0];
    while (!bytes.empty() && excess_.empty()) {
        const std::size_t end = std::min(bytes.find('\n'), bytes.size());
        if (begun.size() + end > kLineMibMax << 20) {
            excess_ =
                fmt::format("prints a line that is longer than the limit of {} MiB", kLineMibMax);
            return;
        }
        begun.append(bytes.substr(0, end));
        if (end == bytes.size()) return;
        on_line(begun, is_error, at);
        begun.clear();
        bytes.remove_prefix(end + 1);
    }
}

void OutputLines::on_line(std::string_view line, bool is_error, Instant at) {
    if (at >= counted_since_ + seconds(1)) {
        counted_since_ = at;
        counted_lines_ = 0;
    }
    if (++counted_lines_ > kLinesInSecondMax) {
        excess_ = fmt::format("prints more than the limit of {} lines in one simulated second",
                              kLinesInSecondMax);
        return;
    }
    host_.on_line(line, is_error, at);
    if (sends_by_output_ && !is_error) return on_send(at);
    survive_until(at - kTimeOfDying);
    if (last_.size() == kLastLinesKept) last_.erase(last_.begin() + kLastLinesKept / 2);
    last_.push_back({std::string(line.substr(0, kKeptLineBytesMax)), at});
}

void OutputLines::on_send(Instant at) {
    survive_until(at - kTimeOfOneAct);
}

void OutputLines::survive_until(Instant time) {
    for (; !last_.empty() && last_.front().at < time; last_.pop_front()) {
        if (survived_.size() == kSurvivedLinesKept) survived_.pop_front();
        survived_.push_back(std::move(last_.front()));
    }
}

void OutputLines::flush(Begun& begun) {
    for (const bool is_error : {false, true}) {
        if (!begun[is_error ? 1 : 0].empty()) add(begun, "\n", is_error, host_.now());
    }
}

void OutputLines::finish(SealedEnd* end) {
    survive_until(host_.now() - kTimeOfDying);
    for (const Line& line : survived_) end->survived_lines += without_colours(line.text) + "\n";
    for (const Line& line : last_) end->last_lines += without_colours(line.text) + "\n";
}

}  // namespace wavetank::sealed
