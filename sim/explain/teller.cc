// Steps that say the same of the same event are one.
#include "sim/explain/teller.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// The lines that reports/facts.h needs for these rows on a terminal of 100 columns.
std::size_t lines_for(const std::vector<Fact>& rows) {
    constexpr std::size_t kColumns = 92;
    std::size_t who = 0;
    for (const Fact& row : rows) who = std::max(who, row.who.size());
    const std::size_t taken = who + phrase("    event {}", rows.back().event).size();
    std::size_t lines = 0;
    for (const Fact& row : rows)
        lines += wrapped(row.what, kColumns - std::min(taken, kColumns - 20)).size();
    return lines;
}

// A library's messages have many fields that their kind does not use. So positions in the log that
// are zero are left out, such as "Commit:0"; flags stay.
void drop_zero_positions(std::string& words) {
    for (const std::string_view key :
         {"ndex:", "erm:", "ommit:", "ntries:", "ntry:", "count:", "Hint:"}) {
        for (std::size_t at = 0; (at = words.find(key, at + 1)) != std::string::npos;) {
            const std::size_t end = words.find_first_of(" }", at);
            const std::size_t begin = words.find_last_of(" {", at);
            const std::string value = words.substr(at + key.size(), end - at - key.size());
            if (end == std::string::npos || begin == std::string::npos) break;
            if (value != "0" && value != "[0]") continue;
            const bool is_first = words[begin] == '{';
            words.erase(is_first ? begin + 1 : begin,
                        end - begin - (is_first && words[end] == '}' ? 1 : 0));
            at = begin;
        }
    }
}

}  // namespace

std::string words_of_age(const Course& course, const Said& said) {
    const bool is_outdated = said.term && said.term < said.came_in;
    if (!is_outdated && said.age <= course.election_timeout) return "";
    return phrase(" (sent {} earlier{})", rounded(said.age),
                  said.term ? phrase(", in term {}", said.term) : "");
}

std::string servers_of(const Teller::Found& moments) {
    std::set<uint32_t> ids;
    for (const Moment* moment : moments) ids.insert(moment->server.value());
    if (ids.size() > 5 && *ids.rbegin() - *ids.begin() + 1 == ids.size())
        return fmt::format("servers {} to {}", *ids.begin(), *ids.rbegin());
    return fmt::format("server{} {}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "));
}

Teller::Teller(const Course& course, const Finding* finding)
    : course_(course),
      subject_(finding == nullptr ? Subject() : finding->subject),
      end_(finding == nullptr || finding->event == 0 ? UINT64_MAX : finding->event),
      named_(subject_.servers.begin(), subject_.servers.end()),
      has_cause_(finding != nullptr && subject_.input != Subject::kLaterInput &&
                 !ends_process(finding->oracle) &&
                 kind_of(finding->oracle) != RuleKind::Expectation) {
    if (has_cause_) find_deciding();
}

void Teller::find_deciding() {
    constexpr std::size_t kInputsMax = 3;
    const std::vector<Handled>* of_server = nullptr;
    for (const auto& [server, handled] : course_.inputs.last()) {
        if (handled.empty() || handled.back().ended != end_) continue;
        const bool has_it =
            handled.front().ordinal <= subject_.input && subject_.input <= handled.back().ordinal;
        if (of_server == nullptr || names(server) || has_it) of_server = &handled;
        if (has_it) break;
    }
    if (of_server == nullptr) return;
    // Other servers may have begun inputs while the deciding one waited for the disk.
    for (const Handled& handled : *of_server) {
        if (subject_.input != 0 && handled.ordinal > subject_.input && !deciding_.empty()) break;
        deciding_.push_back(&handled);
    }
    if (!deciding_.back()->ends_turn) {
        deciding_ = {deciding_.back()};
        return;
    }
    // Of a long turn, first those are left out that are from other servers and brought nothing.
    for (const bool any : {false, true}) {
        for (std::size_t i = 0; deciding_.size() > kInputsMax + 1 && i + 1 < deciding_.size();) {
            const Handled& each = *deciding_[i];
            const bool idle = each.results.empty() && each.input.peer && !names(each.input.peer);
            if (idle || any) {
                deciding_.erase(deciding_.begin() + static_cast<std::ptrdiff_t>(i));
            } else {
                ++i;
            }
        }
    }
}

bool Teller::is_deciding(const Said& said) const {
    return std::any_of(deciding_.begin(), deciding_.end(),
                       [&](const Handled* handled) { return handled->said == &said; });
}

bool Teller::has(const ServerEvent& place) const {
    return std::ranges::any_of(chosen_, [&](const Chosen& chosen) {
        const ServerEvent& own = chosen.step.places.front();
        return own.event == place.event && own.server == place.server;
    });
}

uint64_t Teller::beginning() const {
    uint64_t first = end_;
    for (const Chosen& chosen : chosen_) first = std::min(first, chosen.step.fact.event);
    return first == end_ ? 0 : first;
}

const Said* Teller::cause() const {
    for (auto handled = deciding_.rbegin(); handled != deciding_.rend(); ++handled) {
        if ((*handled)->said != nullptr) return (*handled)->said;
    }
    if (!has_cause_ || !deciding_.empty()) return nullptr;
    for (const Said& said : course_.messages.all()) {
        if (said.last_came == end_) return &said;
    }
    return nullptr;
}

StoryStep& Teller::choose(Weight weight, Fact fact, const ServerEvent& place) {
    for (Chosen& c : chosen_) {
        const Fact& known = c.step.fact;
        if (known.event != fact.event || known.what != fact.what) continue;
        c.weight = std::max(c.weight, weight);
        return c.step;
    }
    if (place.server) name(place.server);
    return chosen_.emplace_back(Chosen{{std::move(fact), {place}}, weight}).step;
}

StoryStep& Teller::choose(Weight weight, const Found& moments, std::string what) {
    const Moment& first = *moments.front();
    StoryStep& step = choose(weight, {servers_of(moments), std::move(what), first.event},
                             {first.event, first.server});
    for (const Moment* m : moments) {
        if (m != &first) step.places.push_back({m->event, m->server});
    }
    return step;
}

StoryStep& Teller::add(Weight weight, const ServerEvent& place, std::string what) {
    return choose(weight, {phrase("server {}", place.server), std::move(what), place.event}, place);
}

void Teller::choose_received(Weight weight, const Said& said) {
    add(weight, {said.last_came, said.to.server},
        phrase("receives from {}: {}{}", words_of(said.from), said.words,
               words_of_age(course_, said)));
}

void Teller::choose_sent(Weight weight, const Said& said) {
    const bool asks = said.kind == Said::Kind::Request;
    const bool answers = said.kind == Said::Kind::Answer;
    std::string what = phrase("{} {}: {}",
                              asks      ? "asks"
                              : answers ? "answers"
                                        : "sends",
                              words_of(said.to), said.words);
    if (said.times > 1)
        what +=
            phrase(" ({} times in {})", said.times, course_.time_between(said.first, said.last));
    if (!answers && said.came == 0) {
        const auto losses = course_.losses.find({said.from.server, said.to.server});
        // A loss does not say which message of its event it is.
        const auto is_missing = [&](const Said& each) {
            return each.from == said.from && each.to == said.to && each.last == said.last &&
                   each.came == 0;
        };
        const bool lost = losses != course_.losses.end() &&
                          std::ranges::count(losses->second, said.last) >=
                              std::ranges::count_if(course_.messages.all(), is_missing);
        what += lost ? ", which is lost" : ", which has not arrived";
    }
    choose(weight, {words_of(said.from), std::move(what), said.first},
           {said.first, asks ? said.to.server : said.from.server});
}

// Of equal weights, the oldest step is left out first.
std::vector<StoryStep> Teller::steps() {
    constexpr std::size_t kLengthMax = 200;
    std::ranges::stable_sort(chosen_, {}, [](const Chosen& c) { return c.step.fact.event; });
    const auto wrong =
        std::ranges::find_if(chosen_, [](const Chosen& c) { return !c.step.wrong.empty(); });
    if (wrong != chosen_.end()) {
        std::erase_if(chosen_, [fact = wrong->step.fact](const Chosen& c) {
            return c.weight < Cause && c.step.fact.event == fact.event &&
                   c.step.fact.who == fact.who;
        });
    }
    for (Chosen& chosen : chosen_) {
        std::string& what = chosen.step.fact.what;
        drop_zero_positions(what);
        if (what.size() > kLengthMax) what = wrapped(what, kLengthMax).front() + " ...";
    }
    while (true) {
        std::vector<StoryStep> steps;
        steps.reserve(chosen_.size());
        for (const Chosen& chosen : chosen_) steps.push_back(chosen.step);
        const bool is_short = steps.size() <= kStoryMax;
        if (steps.size() <= 1 || (is_short && lines_for(rows_of(steps)) <= kStoryLinesMax))
            return steps;
        chosen_.erase(std::ranges::min_element(chosen_, {}, &Chosen::weight));
    }
}

}  // namespace wavetank
