// Each step takes the marks of its events, and follows them back to where their messages were sent.
#include "sim/explain/shown_steps.h"

#include <algorithm>

#include "sim/explain/reasons.h"
#include "sim/observe/findings.h"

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

// The last fact that cannot be true together with this one.
std::string contradiction(const Finding& finding, const Fact& last) {
    const auto other = std::find_if(
        finding.facts.rbegin(), finding.facts.rend(),
        [&](const Fact& fact) { return fact.who != last.who || fact.what != last.what; });
    if (other == finding.facts.rend()) return "";
    const std::string who = other->who == last.who    ? "it"
                            : other->who == "cluster" ? "the cluster"
                                                      : other->who;
    return phrase("but {} {}", who, other->what);
}

// Adds nothing if the step was before the recording began.
void add_step(const Recording& recording, const StoryStep& step, const Finding* finding,
              std::vector<ShownStep>* out) {
    std::set<uint32_t> marks;
    std::set<ServerId> servers;
    for (const ServerEvent& place : step.places) {
        if (const auto mark = recording.find(place.event, place.server)) {
            add_with_causes(recording, *mark, &marks);
            servers.insert(place.server);
        }
    }
    if (marks.empty()) return;
    const ServerEvent& main = *std::max_element(
        step.places.begin(), step.places.end(),
        [](const ServerEvent& a, const ServerEvent& b) { return a.event < b.event; });
    const uint32_t mark = recording.find(main.event, main.server).value_or(*marks.rbegin());
    // Messages between the servers of the step, for example votes, arrive in it.
    for (const Recording::Flight& flight : recording.flights) {
        if (flight.came && *flight.came < mark && marks.contains(flight.left) &&
            servers.contains(flight.to) && servers.contains(flight.from)) {
            marks.insert(*flight.came);
        }
    }
    // A step that ends in the same event as the one before is a part of it.
    if (!out->empty() && out->back().mark == mark) {
        if (out->back().text.ends_with('.')) out->back().text.pop_back();
        const std::string subject = step.fact.who == out->back().title ? "" : step.fact.who + " ";
        out->back().text += "; " + subject + step.fact.what;
        out->back().marks.merge(marks);
        return;
    }
    std::string why = finding == nullptr ? "" : reason_of(recording, *finding, step, mark);
    out->push_back({step.fact.who, step.fact.what, std::move(why), mark, std::move(marks)});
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
    if (finding == nullptr) {
        for (const StoryStep& step : story) add_step(recording, step, finding, &steps);
        return steps;
    }
    StoryStep last = step_of(*finding);
    for (const StoryStep& step : story) {
        const bool same = step.fact.event == last.fact.event && step.fact.who == last.fact.who;
        if (!same) add_step(recording, step, finding, &steps);
    }
    if (recording.finding) {
        const uint32_t mark = *recording.finding;
        if (!steps.empty() && steps.back().mark == mark) {
            last.fact.what = steps.back().text + "; " + last.fact.what;
            steps.pop_back();
        }
        steps.push_back(
            {last.fact.who, last.fact.what, contradiction(*finding, last.fact), mark, {mark}});
        return steps;
    }
    ServerEvent& place = last.places[0];
    if (!recording.find(place.event, place.server) && !recording.marks.empty()) {
        // The last event of this server; if it names none, that of any.
        const auto its =
            std::find_if(recording.marks.rbegin(), recording.marks.rend(),
                         [&](const Recording::Mark& mark) { return mark.server == place.server; });
        const Recording::Mark& mark = its != recording.marks.rend() ? *its : recording.marks.back();
        place = {mark.event, mark.server};
    }
    add_step(recording, last, nullptr, &steps);
    if (!steps.empty()) steps.back().why = contradiction(*finding, last.fact);
    return steps;
}

}  // namespace wavetank
