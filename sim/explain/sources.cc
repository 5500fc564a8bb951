// The parts of a story that do not depend on the rule.
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"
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
    std::size_t left = work->second.lines.size();
    for (const Fact& line : work->second.lines) {
        // Of the earlier ones, those that a later mistake most often goes back to.
        const auto says = [&](const char* word) { return line.what.contains(word); };
        const bool is_last = left-- <= kLastLines;
        if (is_last || says("(fails)") || says("removal") || says("creates")) {
            teller.choose(is_last ? Teller::Cause : Teller::Detail, line, {line.event, server});
        }
    }
    if (const std::optional<Fact>& failure = work->second.failure)
        teller.choose(Teller::Wrong, *failure, {failure->event, server});
    return true;
}

void tell_checkpoints(Teller& teller) {
    for (const auto& [server, work] : teller.course().storage_work) {
        if (!teller.names(server) || work.commits_to_wal == 0) continue;
        if (work.checkpoint > 0)
            teller.add(Teller::Wrong, {work.checkpoint, server}, "makes its last checkpoint");
        const Fact& last = work.lines.back();
        teller.choose(Teller::Cause, last, {last.event, server});
        teller.add(Teller::Wrong, {last.event, server},
                   phrase("has made {} to SQLite's log without a checkpoint",
                          counted(work.commits_to_wal, "commit", "commits")));
    }
}

void tell_silent_voters(Teller& teller) {
    const Course& course = teller.course();
    if (teller.subject().servers.empty()) return;
    const ServerId server = teller.subject().servers.front();
    const auto state = course.inputs.states().find(server);
    if (state == course.inputs.states().end()) return;
    const Configuration& members = state->second.members;
    std::map<ServerId, uint64_t> heard;
    for (const Said& said : course.messages.all()) {
        if (said.to.server == server)
            heard[said.from.server] = std::max(heard[said.from.server], said.last_came);
    }
    std::vector<uint32_t> silent;
    for (const ServerId id : members.all()) {
        const bool votes = members.is_voter(id) || std::ranges::count(members.outgoing(), id) > 0;
        if (votes && id != server &&
            course.at(teller.end()) - course.at(heard[id]) >= course.election_timeout)
            silent.push_back(id.value());
    }
    const std::string who =
        silent.empty() ? "every voter"
                       : fmt::format("nothing from voter{} {}", silent.size() == 1 ? "" : "s",
                                     fmt::join(silent, ", "));
    teller.add(Teller::Wrong, {teller.end(), server},
               phrase("has the {}configuration {}, and has heard {} in the last {}",
                      members.joint() ? "joint " : "", members.to_string(), who,
                      rounded(course.election_timeout)));
}

// See core/raft/lease.cc.
void tell_wait_for_lease(Teller& teller) {
    const Course& course = teller.course();
    if (course.lease_duration == Duration() || teller.subject().servers.empty()) return;
    const ServerId server = teller.subject().servers.front();
    const auto state = course.inputs.states().find(server);
    if (state == course.inputs.states().end() || state->second.role != Role::Leader) return;
    const Teller::Found won =
        teller.find(Moment::Kind::Leads, [&](const Moment& m) { return m.server == server; });
    if (won.empty()) return;
    const uint64_t election = won.back()->event;
    const auto is_own = [&](const Moment& m) { return m.server == server && m.event > election; };
    const auto is_older = [&](const Moment& m) { return m.term < won.back()->term; };
    if (!teller.find(Moment::Kind::Commits, is_own).empty() ||
        teller.find(Moment::Kind::Appends, is_older).empty())
        return;
    tell_leader_of(teller, won.back()->term);
    teller.add(Teller::Wrong, {election, server},
               phrase("must wait until the lease of an earlier leader has ended (lease_duration "
                      "{}); commits nothing in the next {}",
                      rounded(course.lease_duration), course.time_between(election, teller.end())));
}

}  // namespace wavetank
