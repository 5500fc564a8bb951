// The parts of a story that do not depend on the rule.
#include <algorithm>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

// The message that was sent last; null if there is none.
template <class Wanted>
const Said* sent_last(const Teller& teller, const Wanted& wanted) {
    const Said* found = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        if (said.first <= teller.end() && wanted(said) &&
            (found == nullptr || said.last >= found->last))
            found = &said;
    }
    return found;
}

void tell_change(Teller& teller, Teller::Weight weight, ServerId server,
                 const StateChange& change) {
    if (change.event == 0 || teller.has({change.event, server})) return;
    teller
        .choose(weight, {phrase("server {}", server), change.words, change.event},
                {change.event, server})
        .without_message = change.without_message;
}

void tell_last_heard(Teller& teller, ServerId server, ServerId from) {
    const Said* said = sent_last(teller, [&](const Said& each) {
        return each.from.server == from && each.to.server == server && each.came > 0 &&
               each.last_came < teller.end();
    });
    if (said == nullptr || teller.has({said->first, from}) || said->is_of_library()) return;
    tell_change(teller, Teller::Detail, server,
                {said->last_came, phrase("last hears from server {}: {}", from, said->words)});
}

void tell_last_campaign(Teller& teller) {
    const Said* asks = sent_last(teller, [](const Said& each) { return each.asks_for_vote; });
    if (asks == nullptr) return;
    teller.choose_sent(Teller::Cause, *asks);
    for (const auto& voter : teller.course().inputs.last()) {
        const Said* answer = sent_last(teller, [&](const Said& each) {
            return each.kind == Said::Kind::Election && !each.asks_for_vote &&
                   each.from.server == voter.first && each.to == asks->from;
        });
        if (answer != nullptr) teller.choose_sent(Teller::Main, *answer);
    }
}

}  // namespace

void tell_state_of(Teller& teller, ServerId server) {
    std::string state = teller.course().inputs.state_of(server);
    if (state.empty()) return;
    const auto open = teller.course().open_writes.find(server);
    const auto loses_it = [&](const Moment& m) {
        return m.server == server && m.event >= open->second.front().event;
    };
    if (open != teller.course().open_writes.end() && !open->second.empty() &&
        teller.find(Moment::Kind::Down, loses_it).empty()) {
        const OpenWrite& write = open->second.front();
        state += phrase("; has not finished its write of event {}: {}", write.event, write.words);
    }
    teller.choose(Teller::Cause, {phrase("server {}", server), state, teller.end()},
                  {teller.end(), server});
}

void tell_last_changes(Teller& teller, RuleTopic topic) {
    const Subject& subject = teller.subject();
    if (subject.servers.empty()) return;
    const ServerId server = subject.servers.front();
    const bool is_named[] = {!subject.terms.empty(), !subject.indexes.empty(),
                             !subject.indexes.empty(), topic == RuleTopic::Members};
    const uint64_t decided =
        teller.deciding().empty() ? teller.end() + 1 : teller.deciding().front()->began;
    for (const auto& [place, changes] : teller.course().inputs.changes()) {
        if (place.first != server || !is_named[place.second]) continue;
        tell_change(teller, Teller::Detail, server, changes[changes[1].event < decided ? 1 : 0]);
    }
    const auto other =
        std::ranges::find_if(subject.servers, [&](ServerId id) { return id != server; });
    if (other != subject.servers.end()) tell_last_heard(teller, server, *other);
}

bool tell_last_news(Teller& teller) {
    const Inputs::Changes::value_type* election = nullptr;
    bool has_news = false;
    for (const auto& each : teller.course().inputs.changes()) {
        const StateChange& change = each.second[1];
        if (change.event == teller.end()) {
            tell_change(teller, Teller::Cause, each.first.first, change);
            has_news = true;
        }
        const bool is_later = election == nullptr || change.event > election->second[1].event;
        if (each.first.second == StateChange::Election && is_later) election = &each;
    }
    const Teller::Found led = teller.find(Moment::Kind::Leads, [](const Moment&) { return true; });
    const Teller::Found unsettled = teller.find(Moment::Kind::Deposed, [&](const Moment& m) {
        return !led.empty() && m.term == led.back()->term;
    });
    if (!has_news && election != nullptr && (led.empty() || !unsettled.empty())) {
        tell_change(teller, Teller::Main, election->first.first, election->second[1]);
    }
    return has_news;
}

// A random fault is logged up to a nanosecond late (sim/fault/fault_log.h).
void tell_proved_faults(Teller& teller, const ProvedFaults& proved) {
    const std::vector<TraceEvent>& lines = teller.course().faults_and_steps;
    for (const ProvedFaults::Fault& fault : proved.needed) {
        uint64_t round = 0;
        auto line = std::ranges::find_if(lines, [&](const TraceEvent& each) {
            if (fault.label.empty()) return each.at + nanoseconds(1) >= fault.at;
            return each.kind == TraceKind::Step && each.gist == fault.label &&
                   round++ == fault.round;
        });
        if (line == lines.end()) continue;  // it comes after the failure
        const bool has_effect = line + 1 != lines.end() && line[1].number == line->number &&
                                line[1].kind == TraceKind::Fault;
        if (line->kind == TraceKind::Step && has_effect) ++line;
        teller.choose(Teller::Proved, {"needed", fault.words, line->number},
                      {line->number, line->server});
    }
}

void tell_standstill(Teller& teller) {
    const Teller::Found led = teller.find(Moment::Kind::Leads, [](const Moment&) { return true; });
    const auto ends_term = [&](const Moment& m) {
        return m.server == led.back()->server && m.event > led.back()->event;
    };
    if (led.empty() || !teller.find(Moment::Kind::Deposed, ends_term).empty() ||
        !teller.find(Moment::Kind::Down, ends_term).empty()) {
        return tell_last_campaign(teller);
    }
    const ServerId leader = led.back()->server;
    const std::vector<ServerId>& named = teller.subject().servers;
    const auto behind = std::ranges::find_if(named, [&](ServerId id) { return id != leader; });
    for (const bool from_leader : {true, false}) {
        for (const bool is_sign : {false, true}) {
            const Said* said = sent_last(teller, [&](const Said& each) {
                const ServerId peer = (from_leader ? each.to : each.from).server;
                return (from_leader ? each.from : each.to).server == leader && peer &&
                       (behind == named.end() || peer == *behind) && !each.is_of_library() &&
                       (each.kind == Said::Kind::Sign) == is_sign;
            });
            if (said != nullptr) teller.choose_sent(is_sign ? Teller::Main : Teller::Cause, *said);
        }
    }
    tell_state_of(teller, behind == named.end() ? leader : *behind);
}

void tell_snapshot_origins(Teller& teller) {
    for (const auto& [held, origin] : teller.course().snapshot_origins) {
        if (std::ranges::count(teller.subject().servers, held.first) == 0) continue;
        if (std::ranges::count(teller.subject().indexes, held.second) == 0) continue;
        teller.choose(Teller::Cause, origin, {origin.event, origin.subject.servers.front()});
    }
}

void tell_machine_steps(Teller& teller) {
    if (teller.subject().servers.empty()) return;
    const auto found = teller.course().machine_steps.find(teller.subject().servers.front());
    if (found == teller.course().machine_steps.end()) return;
    const auto& [server, steps] = *found;
    for (const LogIndex index : teller.subject().indexes) {
        const auto step = std::ranges::find_if(
            steps, [&](const MachineStep& each) { return each.index >= index; });
        if (!index || step == steps.end()) continue;
        Fact told = fact(server, "gives its state machine {}entry {}",
                         step->loads ? "the snapshot up to " : "", step->index);
        const LogIndex before = step == steps.begin() ? LogIndex() : step[-1].index;
        if (!step->loads && step->index != before.next())
            told.what +=
                phrase("; its host has reported no snapshot as loaded since entry {}", before);
        teller.choose(Teller::Cause, since(step->event, told), {step->event, server});
    }
}

void tell_freeing_writes(Teller& teller) {
    for (const auto& [server, writes] : teller.course().freeing_writes) {
        if (!teller.names(server)) continue;
        for (const Fact& write : writes) teller.choose(Teller::Cause, write, {write.event, server});
    }
}

void tell_client(Teller& teller) {
    if (teller.subject().clients.empty()) return;
    const ClientId client = teller.subject().clients.front();
    const Said* request =
        sent_last(teller, [&](const Said& each) { return each.from.client == client; });
    for (const Said* said :
         {request, sent_last(teller, [&](const Said& each) { return each.to.client == client; })}) {
        const bool is_new = said != nullptr && !teller.is_deciding(*said) &&
                            !teller.has({said->first, said->to.server});
        if (is_new && said->first < teller.end()) teller.choose_sent(Teller::Main, *said);
    }
    Fact reply = teller.course().last_reply;
    if (request != nullptr)
        reply.what +=
            phrase("; the client's newest request that has arrived is number {}", request->request);
    if (reply.event == teller.end()) {
        teller.choose(Teller::Cause, reply, {reply.event, {}});
    } else if (teller.deciding().empty() && teller.subject().servers.empty()) {
        teller.choose(Teller::Cause,
                      {phrase("client {}", client), "goes on without a new reply", teller.end()},
                      {teller.end(), {}});
    }
}

bool tell_storage(Teller& teller) {
    constexpr std::size_t kLastLines = 6;
    if (teller.subject().servers.empty()) return false;
    const ServerId server = teller.subject().servers.front();
    const auto work = teller.course().storage_work.find(server);
    if (work == teller.course().storage_work.end()) return false;
    std::size_t left = work->second.size();
    for (const Fact& line : work->second) {
        // Of the earlier ones, those that a later mistake most often goes back to.
        const auto says = [&](const char* word) {
            return line.what.find(word) != std::string::npos;
        };
        const bool is_last = left-- <= kLastLines;
        if (is_last || says("(fails)") || says("removal") || says("creates")) {
            teller.choose(is_last ? Teller::Cause : Teller::Detail, line, {line.event, server});
        }
    }
    return true;
}

}  // namespace wavetank
