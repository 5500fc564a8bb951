// Each step takes the marks of its events, and follows them back to where their messages were sent.
#include "sim/explain/shown_steps.h"

#include <algorithm>

#include "sim/observe/findings.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using Mark = Recording::Mark;

// Back to where the message was sent, also if a write was begun by it and had to end first.
void add_with_causes(const Recording& recording, uint32_t mark, std::set<uint32_t>* marks) {
    marks->insert(mark);
    const Mark& what = recording.marks[mark];
    if (!what.cause) return;
    marks->insert(*what.cause);
    const Mark& before = recording.marks[*what.cause];
    if (what.kind == Recording::Kind::Disk && before.cause) marks->insert(*before.cause);
}

// Adds nothing if the step was before the recording began.
void add_step(const Recording& recording, const StoryStep& step, std::vector<ShownStep>* out) {
    std::set<uint32_t> marks;
    std::set<ServerId> servers;
    for (const ServerEvent& place : step.places) {
        if (const auto mark = recording.find(place.event, place.server)) {
            add_with_causes(recording, *mark, &marks);
            servers.insert(place.server);
        }
    }
    // The event of a crash has no mark, and the marks of one event may be in another order.
    const ServerEvent& main = step.places.front();
    const auto later = std::ranges::upper_bound(recording.marks, main.event, {}, &Mark::event);
    if (later == recording.marks.begin()) return;
    const auto nearest = static_cast<uint32_t>(later - recording.marks.begin() - 1);
    const uint32_t mark = std::max(recording.find(main.event, main.server).value_or(nearest),
                                   out->empty() ? 0 : out->back().mark);
    marks.insert(mark);
    // Messages between the servers of the step, for example votes, arrive in it.
    for (const Recording::Flight& flight : recording.flights) {
        if (flight.came && *flight.came <= *marks.rbegin() && marks.contains(flight.left) &&
            servers.contains(flight.to) && servers.contains(flight.from)) {
            marks.insert(*flight.came);
        }
    }
    out->push_back(
        {step.fact.who, step.fact.what, step.wrong, mark, std::move(marks), step.is_needed});
    if (step.fact.who == phrase("server {}", main.server))
        out->back().pin = recording.find(main.event, main.server).value_or(mark);
}

}  // namespace

StoryStep step_of(const Finding& finding) {
    StoryStep step{.fact = {finding.oracle, finding.message.substr(0, finding.message.find('\n')),
                            finding.event},
                   .places = {{finding.event, ServerId()}}};
    if (!finding.subject.servers.empty()) {
        const ServerId server = finding.subject.servers.front();
        step.places[0].server = server;
        step.fact.who = phrase("server {}", server);
    }
    // The facts of a wait only say where the servers are.
    if (kind_of(finding.oracle) == RuleKind::Liveness) return step;
    for (const Fact& fact : finding.facts) {
        if (fact.event != finding.event || fact.subject.servers.empty()) continue;
        step.fact = fact;
        step.places[0].server = fact.subject.servers.front();
    }
    return step;
}

std::vector<ShownStep> shown_steps(const Recording& recording, const std::vector<StoryStep>& story,
                                   const Finding* finding) {
    std::vector<ShownStep> steps;
    for (const StoryStep& step : story) add_step(recording, step, &steps);
    if (finding == nullptr) return steps;
    const StoryStep last = step_of(*finding);
    if (const std::optional<uint32_t> mark = recording.finding) {
        steps.push_back({last.fact.who, last.fact.what, "", *mark, {}});
        add_with_causes(recording, *mark, &steps.back().marks);
    } else {
        add_step(recording, last, &steps);
    }
    return steps;
}

}  // namespace wavetank
