// The end of a story: the input that decided, and what the server did with it.
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

constexpr std::size_t kResultsLengthMax = 60;

std::string words_of_arrival(const Teller& teller, const Said& said, uint64_t event) {
    const std::deque<Said>& all = teller.course().messages.all();
    const bool late = std::any_of(all.begin(), all.end(), [&](const Said& other) {
        return other.from == said.from && other.to == said.to && other.first > said.last &&
               other.first_came > 0 && other.first_came < event;
    });
    std::string what = phrase("receives {}from {}: {}", said.came > 1 ? "again " : "",
                              words_of(said.from), said.words);
    if (late) what += phrase(" (late, sent in event {})", said.last);
    return what;
}

void tell_arrival(Teller& teller, const Said& said, uint64_t event) {
    if (said.kind == Said::Kind::Request) {
        Fact fact{words_of(said.from), phrase("asks {}: {}", words_of(said.to), said.words), event};
        if (said.times > 1) fact.what += phrase(" (again; first in event {})", said.first);
        teller.choose(Teller::Cause, std::move(fact), {event, said.to.server});
        return;
    }
    Fact fact{words_of(said.to), words_of_arrival(teller, said, event), event};
    fact.subject.servers = {said.to.server, said.from.server};
    teller.choose(Teller::Cause, std::move(fact), {event, said.to.server});
}

// The message that has arrived last on this link, up to `event`; null if there is none.
const Said* last_arrival(const Teller& teller, ServerId from, ServerId to, uint64_t event) {
    const Said* found = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        const bool here = said.from.server == from && said.to.server == to;
        if (!here || said.came == 0 || said.last_came > event) continue;
        if (found == nullptr || said.last_came >= found->last_came) found = &said;
    }
    return found;
}

void tell_input(Teller& teller, const Handled& handled) {
    // A library may react to a message only when its write has ended.
    const Said* awaited =
        last_arrival(teller, handled.awaited.peer, handled.input.server, teller.end());
    const bool waits = handled.awaited.peer && awaited != nullptr && awaited->is_of_library();
    const TraceEvent& input = waits ? handled.awaited : handled.input;
    if (handled.said != nullptr) return tell_arrival(teller, *handled.said, handled.began);
    const uint64_t event = waits ? input.number : handled.began;
    Fact fact{phrase("server {}", input.server), input.words, event};
    const Said* said = last_arrival(teller, input.peer, input.server, input.number);
    if (input.peer && said != nullptr && said->last_came == input.number) {
        fact.what += words_of_age(teller.course(), *said);
        fact.subject.servers = {input.server, input.peer};
    }
    teller.choose(Teller::Cause, std::move(fact), {event, input.server});
}

// Changes of the state come before a library's messages, which are long.
std::string words_of_results(const std::vector<const Handled*>& all) {
    std::vector<std::string> results;
    for (const Handled* handled : all) {
        results.insert(results.end(), handled->results.begin(), handled->results.end());
        for (const auto& [to, text] : handled->sends)
            results.push_back(phrase("sends to {}{}{}", to, text.empty() ? "" : ": ", text));
    }
    std::string words;
    for (const std::string& result : results) {
        if (words.size() > kResultsLengthMax) return words + "; ...";
        words += (words.empty() ? "" : "; ") + result;
    }
    return words.empty() ? "changes nothing and sends nothing" : words;
}

// The last ones have run closest to the finding.
std::string words_of_threads(const Handled& handled) {
    constexpr std::ptrdiff_t kThreadsMax = 3;
    const std::vector<std::string>& all = handled.threads;
    if (all.empty()) return "";
    const auto first = all.end() - std::min(std::ssize(all), kThreadsMax);
    return fmt::format("runs {}{}; ", first == all.begin() ? "" : "..., ",
                       fmt::join(first, all.end(), ", "));
}

}  // namespace

void tell_cause(Teller& teller) {
    const std::vector<const Handled*>& deciding = teller.deciding();
    if (deciding.empty()) {
        if (const Said* said = teller.cause()) tell_arrival(teller, *said, teller.end());
        return;
    }
    const Handled& first = *deciding.front();
    const Handled& last = *deciding.back();
    const ServerId server = first.input.server;
    for (const Handled* handled : deciding) {
        if (!handled->ends_turn) tell_input(teller, *handled);
        // A reply that had to wait for the disk answers an earlier message.
        if (handled->input.kind == TraceKind::Deliver || first.said != nullptr) continue;
        if (handled->answered.empty()) continue;
        const Said* asked = last_arrival(teller, handled->answered.back(), server, teller.end());
        if (asked != nullptr) tell_arrival(teller, *asked, asked->last_came);
    }
    const std::string role = first.role.empty() ? "then " : phrase("as {}, ", first.role);
    teller.add(Teller::Cause, {last.ended, server},
               role + words_of_threads(last) + words_of_results(deciding));
}

// Of each server, the last one of a thread that has run for its last input, and the last one at
// all.
void tell_interruptions(Teller& teller) {
    for (const auto& [server, handled] : teller.course().inputs.last()) {
        const auto all = teller.course().interruptions.find(server);
        if (!teller.names(server) || handled.empty()) continue;
        if (all == teller.course().interruptions.end()) continue;
        const Interruption* last = nullptr;
        const Interruption* of_input = nullptr;
        for (const Interruption& each : all->second) {
            if (!each.overtaken) continue;
            last = &each;
            if (std::ranges::count(handled.back().threads, each.thread) > 0) of_input = &each;
        }
        for (const Interruption* each : {of_input, last}) {
            if (each == nullptr) continue;
            Fact fact{phrase("server {}", server), each->words, each->event};
            if (each->ended != each->event && each->ended != UINT64_MAX) {
                fact.what += phrase(", until event {}", each->ended);
            }
            teller.choose(each == of_input ? Teller::Detail : Teller::Fault, std::move(fact),
                          {each->event, server});
        }
    }
}

// Most hold-ups are harmless, and no rule knows which one was not. So this names a few places, the
// likeliest and latest first. The harm may show at another server.
void tell_held_goroutines(Teller& teller) {
    std::set<std::string_view> told;
    const auto tell = [&](std::size_t places_max, Teller::Weight weight, const auto& is_wanted) {
        const std::vector<HeldGoroutine>& all = teller.course().held_goroutines;
        for (auto each = all.rbegin(); each != all.rend(); ++each) {
            const HeldGoroutine& held = *each;
            if (told.size() >= places_max || held.ended > teller.end() || !is_wanted(held))
                continue;
            if (!told.insert(held.place).second) continue;
            teller.add(weight, {held.ended, held.server}, held.words);
        }
    };
    tell(2, Teller::Main, [](const auto& held) { return held.is_gap && held.outlasts_role; });
    tell(3, Teller::Main, [](const auto& held) { return held.is_gap; });
    tell(3, Teller::Detail,
         [&](const auto& held) { return held.outlasts_role && teller.names(held.server); });
    tell(1, Teller::Detail, [&](const auto& held) { return teller.names(held.server); });
}

void tell_open_requests(Teller& teller) {
    if (teller.subject().servers.empty()) return;
    const Party server{teller.subject().servers.front(), {}};
    const std::deque<Said>& all = teller.course().messages.all();
    const ClientId client =
        teller.subject().clients.empty() ? ClientId() : teller.subject().clients.front();
    const Teller::Found crashes =
        teller.find(Moment::Kind::Down, [&](const Moment& m) { return m.server == server.server; });
    const uint64_t started = crashes.empty() ? 0 : crashes.back()->event;
    for (const Said& said : all) {
        if (said.kind != Said::Kind::Request || said.to != server || teller.is_deciding(said)) {
            continue;
        }
        const bool is_named =
            said.from.client == client && said.request == teller.subject().request;
        const auto answers = [&](const Said& other) {
            return other.kind == Said::Kind::Answer && other.to == said.from &&
                   other.request == said.request && other.first < teller.end();
        };
        const bool of_operator = !said.from.client && said.first > started;
        if (is_named || (of_operator && std::none_of(all.begin(), all.end(), answers))) {
            teller.choose_sent(Teller::Main, said);
        }
    }
}

}  // namespace wavetank
