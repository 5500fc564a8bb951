// One line per event: server, vector clock, number, time, words.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/export/formats.h"
#include "sim/explain/shown_steps.h"

namespace wavetank {
namespace {

using Clock = std::map<ServerId, uint32_t>;

// ShiViz draws each event as an element of the page, so it becomes slow with many.
constexpr std::size_t kLoggedMax = 1000;

constexpr const char* kExpression =
    R"(^(?<host>\S+) (?<clock>\{[^}]*\}) (?<number>\d+) (?<time>\S+) (?<event>.*)$)";

std::set<uint32_t> logged_marks(const RecordedRun& run) {
    const std::vector<Recording::Mark>& marks = run.recording.marks;
    std::set<uint32_t> logged;
    for (const ShownStep& step :
         shown_steps(run.recording, run.story, main_finding(run.entry.record))) {
        for (const uint32_t mark : step.marks) {
            if (marks[mark].server) logged.insert(mark);
        }
    }
    for (std::size_t i = marks.size(); i > 0 && logged.size() < kLoggedMax; --i) {
        if (marks[i - 1].server) logged.insert(static_cast<uint32_t>(i - 1));
    }
    return logged;
}

std::string text_of(const Clock& clock) {
    std::vector<std::string> parts;
    for (const auto& [server, count] : clock) {
        parts.push_back(fmt::format("\"server{}\":{}", server.value(), count));
    }
    return fmt::format("{{{}}}", fmt::join(parts, ","));
}

std::string one_line(std::string_view text) {
    std::string line = printable(text);
    std::replace(line.begin(), line.end(), '\n', ';');
    return line;
}

}  // namespace

std::string shiviz_of(const RecordedRun& run) {
    const std::set<uint32_t> logged = logged_marks(run);
    std::string out = fmt::format("{}\n\n", kExpression);
    std::map<ServerId, Clock> now;
    std::vector<Clock> after;  // each mark; also those that are not logged pass on what they know
    for (const Recording::Mark& mark : run.recording.marks) {
        Clock& clock = now[mark.server];
        if (mark.cause) {
            for (const auto& [server, count] : after[*mark.cause]) {
                clock[server] = std::max(clock[server], count);
            }
        }
        if (logged.contains(static_cast<uint32_t>(after.size()))) {
            ++clock[mark.server];
            out += fmt::format("server{} {} {} {} {}\n", mark.server.value(), text_of(clock),
                               mark.event, to_string(mark.at), one_line(mark.words));
        }
        after.push_back(clock);
    }
    return out;
}

}  // namespace wavetank
