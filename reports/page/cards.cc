#include "reports/page/cards.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/explain/reasons.h"

namespace wavetank {
namespace {

void forget_after(uint32_t mark, Recording& run) {
    for (auto& [server, states] : run.states)
        std::erase_if(states, [&](const Recording::State& state) { return state.mark > mark; });
    std::erase_if(run.states, [](const auto& server) { return server.second.empty(); });
    for (Recording::Entry& entry : run.entries) {
        if (entry.told > run.marks[mark].event) entry.told = 0;
    }
}

// For a new leader: the entry of the finding, if that was committed and the leader does not have
// it.
std::string lacked_entry(const Recording& past, const Finding& finding, ServerId leader) {
    if (finding.subject.indexes.empty() || !past.states.contains(leader)) return "";
    const LogIndex index = std::ranges::max(finding.subject.indexes);
    const Recording::State& own = past.states.at(leader).back();
    for (const auto& [server, states] : past.states) {
        for (const Recording::State& state : states) {
            const Term term =
                index > own.base && index <= state.commit ? state.term_at(index) : Term();
            if (!term || term == own.term_at(index)) continue;
            return fmt::format("it lacks entry {} of term {}, which server {} has committed",
                               index.value(), term.value(), server.value());
        }
    }
    return "";
}

// The effect of a needed fault, if the recording has no other in its place. Otherwise the action
// of its step.
std::string words_of_needed(const Recording& run, const StoryStep& step, bool is_alone) {
    const ServerId server = step.places.front().server;
    const auto mark = run.find(step.fact.event, server);
    const std::string line = mark ? run.marks[*mark].words : "";
    if (is_alone && !line.empty() && line.find('\n') == std::string::npos) {
        if (server)
            return fmt::format("Server {}{} {}", server.value(),
                               run.marks[*mark].is_about_device ? ":" : "", line);
        const std::string links = run.words_of_links(step.fact.event);
        if (!links.empty()) return "The network " + links;
    }
    return step.fact.what;
}

// The story has a fault as the scenario or the trace writes it. A card says what it does.
std::vector<StoryStep> reworded_for_cards(const Recording& run, std::vector<StoryStep> story) {
    for (StoryStep& step : story) {
        const auto is_needed_here = [&](const StoryStep& each) {
            return each.fact.who == "needed" && each.fact.event == step.fact.event;
        };
        if (is_needed_here(step))
            step.fact.what =
                words_of_needed(run, step, std::ranges::count_if(story, is_needed_here) == 1);
        // The arrow and the panel of the event show the message that caused a change.
        if (!step.without_message.empty()) step.fact.what = step.without_message;
        if (!step.moment || step.moment->fault != FaultKind::Network) continue;
        const std::string links = run.words_of_links(step.moment->event);
        if (!links.empty()) step.fact.what = links;
    }
    return story;
}

// What a crash has destroyed and what becomes of a message belong to their cards, and stay.
void replace_later_remarks(Recording past, const std::vector<StoryStep>& story,
                           const Finding& finding, std::vector<ShownStep>& cards) {
    for (auto card = std::next(cards.rbegin()); card != cards.rend(); ++card) {
        forget_after(card->mark, past);
        const auto step = std::ranges::find_if(story, [&](const StoryStep& each) {
            return each.fact.who == card->title && card->text.starts_with(each.fact.what);
        });
        if (step == story.end() || !step->moment) continue;
        const Moment::Kind kind = step->moment->kind;
        if (kind == Moment::Kind::Down || kind == Moment::Kind::Wiped) continue;
        if (reason_of(past, finding, *step, card->mark) != card->why)
            card->why = reason_of(past, finding, {.fact = {}, .places = step->places}, card->mark);
        if (kind != Moment::Kind::Leads) continue;
        const std::string lacked = lacked_entry(past, finding, step->moment->server);
        if (!lacked.empty()) card->why = lacked;
    }
}

}  // namespace

std::vector<ShownStep> cards_of(const Recording& recording, const std::vector<StoryStep>& story,
                                const Finding* finding) {
    const std::vector<StoryStep> reworded = reworded_for_cards(recording, story);
    std::vector<ShownStep> steps = shown_steps(recording, reworded, finding);
    if (steps.empty()) return steps;
    std::ranges::stable_sort(steps.begin(), steps.end() - (finding != nullptr ? 1 : 0), {},
                             &ShownStep::mark);
    if (finding != nullptr) replace_later_remarks(recording, reworded, *finding, steps);
    std::vector<ShownStep> cards;
    for (ShownStep& step : steps) {
        if (cards.empty() || cards.back().mark != step.mark) {
            cards.push_back(std::move(step));
            continue;
        }
        ShownStep& card = cards.back();
        card.text += "; " + (step.title == card.title ? "" : step.title + " ") + step.text;
        card.why = step.why;
        card.marks.merge(step.marks);
    }
    return cards;
}

}  // namespace wavetank
