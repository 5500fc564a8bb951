// The parts of a story that do not depend on the rule.
#include <fmt/ranges.h>

#include <algorithm>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {

bool tell_last_news(Teller& teller) {
    bool has_news = false;
    for (const Transition& t : teller.course().inputs.transitions()) {
        const std::vector<std::string> changes = changes_between(t.before, t.after);
        if (t.event != teller.end() || changes.empty()) continue;
        teller.add(Teller::Cause, {t.event, t.server}, fmt::format("{}", fmt::join(changes, ", ")));
        has_news = true;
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
        teller.last_sent([&](const Said& each) { return each.from.client == client; });
    for (const Said* said :
         {request, teller.last_sent([&](const Said& each) { return each.to.client == client; })}) {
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
