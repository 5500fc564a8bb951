// Gathers sentences by event, and keeps the events that matter most.
#include "sim/explain/passing_story.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "core/base/text.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

constexpr std::size_t kCardsMax = 15;
constexpr std::size_t kCardsOfTopicMax = 10;
constexpr std::size_t kSentencesMax = 8;

struct Card {
    enum Topic : uint8_t { Recovery, Step, Logs, Election, Fault };  // the first ones matter most
    Topic topic = Fault;
    std::string title = "cluster";
    std::vector<std::string> sentences;
    std::vector<ServerEvent> places;

    void add(Topic about, const std::string& name, std::string sentence) {
        if (about < topic) title = name;
        topic = std::min(topic, about);
        if (sentence.empty() || sentences.size() > kSentencesMax) return;
        if (sentence[0] >= 'a' && sentence[0] <= 'z') sentence[0] -= 'a' - 'A';
        sentences.push_back(sentences.size() == kSentencesMax ? "..." : sentence + ".");
    }
};
using Cards = std::map<uint64_t, Card>;  // by event
using EntryName = std::pair<LogIndex, Term>;

std::string server_list(const std::set<uint32_t>& ids) {
    return fmt::format("server{} {}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "));
}

void add_elections(const Course& course, uint64_t recovery, Cards& cards) {
    std::map<std::pair<ServerId, Term>, std::vector<ServerEvent>> votes;
    for (const Moment& m : course.moments) {
        if (m.kind == Moment::Kind::Elected)
            votes[{m.server, m.term}].push_back({m.event, m.server});
        if (m.kind != Moment::Kind::Leads || m.event >= recovery) continue;
        Card& card = cards[m.event];
        card.add(Card::Election, "election", phrase("server {} leads term {}", m.server, m.term));
        card.places = votes[{m.server, m.term}];
        card.places.push_back({m.event, m.server});
    }
}

// A step is described by its effects.
void add_lines(const Course& course, const std::vector<TraceEvent>& lines, Cards& cards) {
    for (auto line = lines.begin(); line != lines.end(); ++line) {
        Card& card = cards[line->number];
        const auto next = std::next(line);
        const bool has_effect =
            next != lines.end() && next->number == line->number && next->kind != TraceKind::Step;
        if (line->kind == TraceKind::Step) {
            card.add(Card::Step, line->gist.empty() ? "step" : line->gist, "");
        } else if (line->fault == FaultKind::Network) {
            // The links only show the sum of several faults.
            const auto same =
                std::span(std::ranges::lower_bound(lines, line->number, {}, &TraceEvent::number),
                          std::ranges::upper_bound(lines, line->number, {}, &TraceEvent::number));
            const bool is_alone = std::ranges::count(same, line->fault, &TraceEvent::fault) == 1;
            const std::string links = is_alone ? course.words_of_links_in(line->number) : "";
            card.add(Card::Fault, "", links.empty() ? line->words : "the network " + links);
        } else if (line->server) {
            const char* colon = line->fault == FaultKind::Process ? "" : ":";
            card.add(Card::Fault, "", phrase("server {}{} {}", line->server, colon, line->words));
        } else if (line->kind == TraceKind::Check || line->fault != FaultKind::Process ||
                   !has_effect) {
            card.add(Card::Fault, "", line->words);  // each server has its own line for a crash
        }
    }
}

// The first entry that a running server has removed or replaced; zero if there is none.
LogIndex first_removed(const Recording::State& before, const Recording::State& after) {
    LogIndex first;
    if (!before.role || !after.role) return first;
    for (LogIndex i = before.last;
         i > std::max(before.base, after.base) && before.term_at(i) != after.term_at(i);
         i = i.previous()) {
        first = i;
    }
    return first;
}

// One card for each entry, in the event in which the last server overwrites it.
std::vector<EntryName> add_overwrites(const Recording& run, Cards& cards) {
    std::map<std::pair<EntryName, Term>, std::set<uint32_t>> marks;  // by entry and new term
    for (const auto& [server, states] : run.states) {
        for (std::size_t i = 1; i < states.size(); ++i) {
            const uint32_t mark = states[i].mark;
            const LogIndex index = first_removed(states[i - 1], states[i]);
            if (!index || mark >= run.marks.size() || run.marks[mark].server != server) continue;
            marks[{{index, states[i - 1].term_at(index)}, states[i].term_at(index)}].insert(mark);
        }
    }
    std::vector<EntryName> entries;
    for (const auto& [change, where] : marks) {
        const auto& [entry, term] = change;
        Card& card = cards[run.marks[*where.rbegin()].event];
        std::set<uint32_t> ids;
        for (const uint32_t mark : where) {
            ids.insert(run.marks[mark].server.value());
            card.places.push_back({run.marks[mark].event, run.marks[mark].server});
        }
        card.add(Card::Logs, "logs",
                 phrase("entry {} of term {} is {} on {}", entry.first, entry.second,
                        term ? phrase("overwritten by that of term {}", term) : "removed",
                        server_list(ids)));
        entries.push_back(entry);
    }
    return entries;
}

// Says where an uncommitted entry is, on each card at which it has reached more servers.
void add_copies(const Recording& run, EntryName entry, Cards& cards) {
    std::size_t most = 0;
    for (auto& [event, card] : cards) {
        const auto end = std::ranges::upper_bound(run.marks, event, {}, &Recording::Mark::event);
        std::set<uint32_t> ids;
        for (const auto& [server, states] : run.states) {
            const auto next = std::ranges::lower_bound(states, end - run.marks.begin(), {},
                                                       &Recording::State::mark);
            if (next == states.begin() || std::prev(next)->term_at(entry.first) != entry.second)
                continue;
            if (std::prev(next)->commit >= entry.first) return;
            ids.insert(server.value());
        }
        if (ids.size() <= most) continue;
        most = ids.size();
        card.add(Card::Fault, "",
                 phrase("entry {} of term {} is on {}, not committed", entry.first, entry.second,
                        server_list(ids)));
    }
}

void keep_main_cards(Cards& cards) {
    if (cards.size() <= kCardsMax) return;
    Cards kept;
    for (const auto topic : {Card::Recovery, Card::Step, Card::Logs, Card::Election, Card::Fault}) {
        const std::size_t size_max = std::min(kCardsMax, kept.size() + kCardsOfTopicMax);
        for (const auto& each : cards) {
            if (each.second.topic == topic && kept.size() < size_max) kept.insert(each);
        }
    }
    kept.rbegin()->second.sentences.push_back(phrase(
        "(No room for {}.)", counted(cards.size() - kept.size(), "more card", "more cards")));
    cards = std::move(kept);
}

}  // namespace

void StepRecorder::on_event(const TraceEvent& event) {
    Recorder::on_event(event);
    if (!is_wanted_) return;
    // A step needs a mark, also if nothing else happens in its event.
    if (event.kind == TraceKind::Step)
        Recorder::on_event(
            {.number = event.number, .kind = TraceKind::Check, .words = event.words});
    if (event.topic == TraceTopic::Recovery) recovery_ = event.number;
    if (recovery_ != UINT64_MAX) return;
    // Not the first starts, and not the changes of clocks by which a step starts an election.
    const bool is_detail =
        event.server && (event.fault == FaultKind::Clock || (event.number == 0 && lines_.empty()));
    const bool is_fault = event.kind == TraceKind::Fault && !is_detail;
    if (is_fault || event.kind == TraceKind::Step || event.kind == TraceKind::Check)
        lines_.push_back(event);
}

void StepRecorder::on_awaited(const std::string& condition) {
    if (!lines_.empty() && recovery_ == UINT64_MAX)
        awaited_.try_emplace(lines_.back().number, condition);
}

std::vector<StoryStep> StepRecorder::passing_story(const Recording& recording) const {
    const std::vector<Recording::Mark>& marks = recording.marks;
    Cards cards;
    add_elections(all(), recovery_, cards);
    add_lines(all(), lines_, cards);
    if (recovery_ != UINT64_MAX)
        cards[recovery_].add(Card::Recovery, "recovery",
                             "all faults end, and Wavetank tests that the cluster works");
    const std::vector<EntryName> overwritten = add_overwrites(recording, cards);
    for (auto& [event, card] : cards) {
        auto mark = std::ranges::lower_bound(marks, event, {}, &Recording::Mark::event);
        for (; mark != marks.end() && mark->event == event; ++mark)
            card.places.push_back({event, mark->server});
    }
    std::erase_if(cards, [&](const auto& card) {
        return !std::ranges::binary_search(marks, card.first, {}, &Recording::Mark::event);
    });
    keep_main_cards(cards);
    for (const EntryName& entry : overwritten) add_copies(recording, entry, cards);
    std::vector<StoryStep> story;
    story.reserve(cards.size());
    for (const auto& [event, card] : cards) {
        std::string text = fmt::format("{}", fmt::join(card.sentences, " "));
        if (text.empty()) {
            text = awaited_.contains(event)
                       ? phrase("The scenario has waited for {}.", awaited_.at(event))
                       : "The scenario carries out this step.";
        }
        story.push_back({.fact = {card.title, text, event}, .places = card.places});
    }
    return story;
}

}  // namespace wavetank
