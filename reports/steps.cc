// Rows are added in the order of their importance, as long as the table fits.
#include "reports/steps.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

#include "core/base/text.h"
#include "reports/causes.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using StepRows = std::set<std::size_t>;  // places in FailedTimeline::steps

constexpr std::size_t kStepColumnsMin = 30;

bool has_time(const StepRecord& step) {
    return step.state == StepState::Done || step.state == StepState::Failed;
}

std::string time_or_state(const StepRecord& step) {
    if (!has_time(step)) return step.state == StepState::Waiting ? "waiting" : "not run";
    return fmt::format("{:.3f} s", static_cast<double>(step.at.nanos) / 1e9);
}

// The text of a step, and its note as a comment. Only the note is wrapped to this width.
std::vector<std::string> step_lines(const StepRecord& step, std::size_t width) {
    const std::string indent(std::size_t{2} * std::min<uint32_t>(step.depth, 8), ' ');
    width = std::max(width - std::min(width, indent.size()), kStepColumnsMin);
    const std::string text = printable(step.text);
    const std::string note = step.note.empty() ? "" : "# " + printable(step.note);
    std::vector<std::string> lines = {text};
    if (!note.empty() && lines.back().size() + note.size() + 4 <= width) {
        lines.back() += "  " + note;
    } else if (!note.empty()) {
        for (std::string& line : wrapped(note, width - 2)) lines.push_back(std::move(line));
    }
    for (std::size_t i = 0; i < lines.size(); ++i) lines[i].insert(0, indent + (i > 0 ? "  " : ""));
    return lines;
}

std::string table_of_steps(const FailedTimeline& timeline, const StepRows& rows,
                           std::size_t columns) {
    std::size_t line_width = 0;
    std::size_t time_width = 0;
    for (const std::size_t row : rows) {
        line_width = std::max(line_width, fmt::formatted_size("{}", timeline.steps[row].line));
        time_width = std::max(time_width, time_or_state(timeline.steps[row]).size());
    }
    std::string out;
    uint32_t next = 1;
    const auto count_up_to = [&](uint32_t number, const char* which) {
        if (number <= next) return;
        out += fmt::format("  ... {} {}\n", counted(number - next, "step", "steps"), which);
    };
    for (const std::size_t row : rows) {
        const StepRecord& step = timeline.steps[row];
        count_up_to(step.number, next == 1 ? "before" : "in between");
        next = step.number + 1;
        std::string head =
            fmt::format("{} {} {:<{}}  {:>{}}  ", step.state == StepState::Failed ? '>' : ' ',
                        step.line > 0 ? "line" : "step", step.line > 0 ? step.line : step.number,
                        line_width, time_or_state(step), time_width);
        for (const std::string& line : step_lines(step, columns - std::min(columns, head.size()))) {
            out += head + line + "\n";
            head.assign(head.size(), ' ');
        }
    }
    const bool any_ran =
        std::any_of(timeline.steps.begin() + static_cast<std::ptrdiff_t>(*rows.rbegin()) + 1,
                    timeline.steps.end(), has_time);
    count_up_to(timeline.steps_in_file + 1, any_ran ? "after this" : "not run");
    return out;
}

// The first failed step, the repeats around it, the steps that were done from the last one
// backwards, and then the others.
std::vector<std::size_t> rows_by_importance(const std::vector<StepRecord>& steps) {
    const auto failed = std::ranges::find(steps, StepState::Failed, &StepRecord::state);
    const std::size_t first =
        failed == steps.end() ? 0 : static_cast<std::size_t>(failed - steps.begin());
    std::vector<std::size_t> order = {first};
    uint32_t depth = steps[first].depth;
    for (std::size_t row = first; row-- > 0;) {
        if (steps[row].depth >= depth) continue;
        depth = steps[row].depth;
        order.push_back(row);
    }
    for (std::size_t row = steps.size(); row-- > 0;) {
        if (has_time(steps[row])) order.push_back(row);
    }
    for (std::size_t row = 0; row < steps.size(); ++row) {
        if (!has_time(steps[row])) order.push_back(row);
    }
    return order;
}

}  // namespace

const FailedTimeline* failed_timeline(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    const bool is_of_step = finding != nullptr && kind_of(finding->oracle) == RuleKind::Expectation;
    return is_of_step && record.timeline ? &*record.timeline : nullptr;
}

std::string failed_story(const RunRecord& record) {
    const FailedTimeline* timeline = failed_timeline(record);
    if (timeline == nullptr || timeline->story.empty()) return "";
    // Steps without a line are drawn by the swarm, whose story claims nothing.
    if (!timeline->steps.empty() && timeline->steps.front().line == 0) return "";
    return fmt::format("failed story: \"{}\"", printable(timeline->story));
}

std::size_t screen_lines(std::string_view text, std::size_t columns) {
    std::size_t count = 0;
    for (const std::string_view line : lines_of(text))
        count += std::max<std::size_t>((line.size() + columns - 1) / columns, 1);
    return count;
}

std::string steps_table(const RunRecord& record, StepsRoom room) {
    const FailedTimeline* timeline = failed_timeline(record);
    if (timeline == nullptr || timeline->steps.empty()) return "";
    const std::vector<std::size_t> order = rows_by_importance(timeline->steps);
    std::string table = table_of_steps(*timeline, {order.begin(), order.end()}, room.columns);
    if (screen_lines(table, room.columns) <= room.lines) return table;
    StepRows rows;
    for (const std::size_t row : order) {
        rows.insert(row);
        std::string longer = table_of_steps(*timeline, rows, room.columns);
        if (rows.size() > 1 && screen_lines(longer, room.columns) > room.lines) break;
        table = std::move(longer);
    }
    return table;
}

std::string story_and_steps(const RunRecord& record) {
    const std::string story = failed_story(record);
    return (story.empty() ? "" : story + "\n") + steps_table(record);
}

std::string outcome_in_words(const StepRecord& step) {
    const char* verb = step.state == StepState::Failed ? "FAILS at " : has_time(step) ? "at " : "";
    return fmt::format("step {} {}{}{}{}", step.number, verb, time_or_state(step),
                       step.note.empty() ? "" : "; ", printable(step.note));
}

}  // namespace wavetank
