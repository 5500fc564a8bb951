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
    teller.choose(weight, {phrase("server {}", server), change.words, change.event},
                  {change.event, server});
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

}  // namespace

void tell_last_changes(Teller& teller, RuleTopic topic) {
    const Subject& subject = teller.subject();
    if (subject.servers.empty() || teller.size() > 4) return;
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
