// One label may be the beginning of another, so the longest one counts.
#include "scenarios/run/failed_step.h"

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// With the separator after it; empty if there is none.
std::string label_in(const Setup& setup, const Finding& finding) {
    std::string longest;
    if (finding.oracle != kTimelineRule) return longest;
    for (const Step& step : setup.timeline) {
        const std::string label = step.label + ": ";
        if (label.size() > longest.size() && finding.message.starts_with(label)) longest = label;
    }
    return longest;
}

}  // namespace

std::vector<std::size_t> failed_steps(const Setup& setup, const Finding& finding) {
    const std::string label = label_in(setup, finding);
    std::vector<std::size_t> steps;
    for (std::size_t i = 0; !label.empty() && i < setup.timeline.size(); ++i) {
        if (setup.timeline[i].label + ": " == label) steps.push_back(i);
    }
    return steps;
}

std::string message_without_label(const Setup& setup, const Finding& finding) {
    return finding.message.substr(label_in(setup, finding).size());
}

}  // namespace wavetank
