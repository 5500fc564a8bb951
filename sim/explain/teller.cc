// Steps that say the same of the same event are one.
#include "sim/explain/teller.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/observe/findings.h"

namespace wavetank {

std::string servers_of(const Teller::Found& moments) {
    std::set<uint32_t> ids;
    for (const Moment* moment : moments) ids.insert(moment->server.value());
    return fmt::format("server{} {}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "));
}

Teller::Teller(const Course& course, const Finding* finding)
    : course_(course),
      subject_(finding == nullptr ? Subject() : finding->subject),
      end_(finding == nullptr || finding->event == 0 ? UINT64_MAX : finding->event),
      named_(subject_.servers.begin(), subject_.servers.end()) {}

uint64_t Teller::beginning() const {
    uint64_t first = end_;
    for (const Chosen& chosen : chosen_) first = std::min(first, chosen.step.fact.event);
    return first == end_ ? 0 : first;
}

const Said* Teller::cause() const {
    for (const Said& said : course_.messages.all()) {
        if (said.last_came == end_) return &said;
    }
    return nullptr;
}

StoryStep& Teller::choose(Weight weight, Fact fact, const ServerEvent& place) {
    for (Chosen& c : chosen_) {
        const Fact& known = c.step.fact;
        if (known.event == fact.event && known.what == fact.what) return c.step;
    }
    if (place.server) name(place.server);
    return chosen_.emplace_back(Chosen{{std::move(fact), {place}}, weight}).step;
}

StoryStep& Teller::choose(Weight weight, const Found& moments, std::string what) {
    const Moment& first = *moments.front();
    StoryStep& step = choose(weight, {servers_of(moments), std::move(what), first.event},
                             {first.event, first.server});
    step.moment = first;
    for (const Moment* m : moments) {
        if (m != &first) step.places.push_back({m->event, m->server});
    }
    return step;
}

void Teller::choose_sent(Weight weight, const Said& said) {
    const bool asks = said.kind == Said::Kind::Request;
    const bool answers = said.kind == Said::Kind::Answer;
    std::string what = phrase("{} {}: {}",
                              asks      ? "asks"
                              : answers ? "answers"
                                        : "sends",
                              words_of(said.to), said.words);
    if (said.times > 1) what += phrase(" ({} times, until event {})", said.times, said.last);
    if (!answers && said.came == 0) what += ", which has not arrived";
    choose(weight, {words_of(said.from), std::move(what), said.first},
           {said.first, asks ? said.to.server : said.from.server})
        .said = said;
}

std::vector<StoryStep> Teller::steps() {
    std::stable_sort(chosen_.begin(), chosen_.end(), [](const Chosen& a, const Chosen& b) {
        return a.step.fact.event < b.step.fact.event;
    });
    for (const Weight weight : {Fault, Detail, Main}) {
        for (std::size_t i = 0; chosen_.size() > kStoryMax && i < chosen_.size();) {
            if (chosen_[i].weight == weight) {
                chosen_.erase(chosen_.begin() + static_cast<std::ptrdiff_t>(i));
            } else {
                ++i;
            }
        }
    }
    std::vector<StoryStep> steps;
    for (Chosen& chosen : chosen_) steps.push_back(std::move(chosen.step));
    return steps;
}

}  // namespace wavetank
