// A remark is about something later if it changes when the later states are removed.
#include "reports/page/cards.h"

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
    }
}

}  // namespace

std::vector<ShownStep> cards_of(const Recording& recording, const std::vector<StoryStep>& story,
                                const Finding* finding) {
    std::vector<ShownStep> steps = shown_steps(recording, story, finding);
    if (steps.empty()) return steps;
    std::ranges::stable_sort(steps.begin(), steps.end() - (finding != nullptr ? 1 : 0), {},
                             &ShownStep::mark);
    if (finding != nullptr) replace_later_remarks(recording, story, *finding, steps);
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
