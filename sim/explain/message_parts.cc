// The parts of a story about messages between servers, and about the requests of clients.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

using SaidKind = Said::Kind;

// The one that was sent for the first time last, and the one that was repeated last.
template <class Wanted>
std::vector<const Said*> latest(const Teller& teller, const Wanted& wanted) {
    const Said* newest = nullptr;
    const Said* repeated = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        if (said.first > teller.end() || !wanted(said)) continue;
        if (newest == nullptr || said.first >= newest->first) newest = &said;
        if (repeated == nullptr || said.last >= repeated->last) repeated = &said;
    }
    if (newest == nullptr) return {};
    return newest == repeated ? std::vector{newest} : std::vector{newest, repeated};
}

// The last terms that a server and others lead: who is deposed may not know it.
void tell_leaderships(Teller& teller, ServerId server) {
    const auto leads = teller.find(Moment::Kind::Leads, [](const Moment&) { return true; });
    const auto own = std::find_if(leads.rbegin(), leads.rend(),
                                  [&](const Moment* m) { return m->server == server; });
    if (own != leads.rend()) tell_leader_of(teller, (*own)->term);
    if (!leads.empty()) tell_leader_of(teller, leads.back()->term);
}

void tell_first_request(Teller& teller, const CommandName& name) {
    for (const Said& said : teller.course().messages.all()) {
        if (said.kind == SaidKind::Request && said.command == name)
            return teller.choose_sent(Teller::Main, said);
    }
}

}  // namespace

void tell_link(Teller& teller) {
    std::vector<ServerId> servers = teller.subject().servers;
    if (servers.empty()) return;
    if (const Said* cause = teller.cause()) servers.push_back(cause->from.server);
    const ServerId one = servers.front();
    const auto other =
        std::find_if(servers.begin(), servers.end(), [&](ServerId id) { return id && id != one; });
    if (other == servers.end()) return;
    for (const auto& [from, to] : {std::pair{one, *other}, std::pair{*other, one}}) {
        const auto wanted = [&, from = from, to = to](const Said& said) {
            const bool is_unseen = to == one && said.kind == SaidKind::Log && said.came == 0;
            return said.from.server == from && said.to.server == to &&
                   said.kind != SaidKind::Sign && said.kind != SaidKind::Other &&
                   said.last_came != teller.end() && !is_unseen;
        };
        for (const Said* said : latest(teller, wanted)) {
            if (said->first < teller.end()) teller.choose_sent(Teller::Main, *said);
        }
    }
}

void tell_last_piece(Teller& teller) {
    const std::vector<ServerId>& servers = teller.subject().servers;
    const auto is_piece = [&](const Said& said) {
        return said.kind == SaidKind::Snapshot && said.first < teller.end() &&
               std::ranges::count(servers, said.from.server) > 0 &&
               std::ranges::count(servers, said.to.server) > 0;
    };
    for (const Said* said : latest(teller, is_piece)) teller.choose_sent(Teller::Main, *said);
}

bool tell_old_messages(Teller& teller) {
    constexpr std::size_t kRecent = 10;
    const Subject& subject = teller.subject();
    if (subject.servers.empty() || subject.terms.empty()) return false;
    std::vector<const Said*> came;
    for (const Said& said : teller.course().messages.all()) {
        const bool here = said.to.server == subject.servers.front() && said.is_of_library();
        if (here && said.came > 0 && said.last_came <= teller.end()) came.push_back(&said);
    }
    std::sort(came.begin(), came.end(),
              [](const Said* a, const Said* b) { return a->last_came < b->last_came; });
    if (came.size() > kRecent) came.erase(came.begin(), came.end() - kRecent);
    std::erase_if(came,
                  [&](const Said* said) { return !said->term || said->term >= said->came_in; });
    if (came.empty()) return false;
    const Said& last = *came.back();
    tell_leader_of(teller, last.term);
    const auto is_it = [&](const Handled* each) { return each->input.number == last.last_came; };
    if (std::ranges::none_of(teller.deciding(), is_it))
        teller.choose_received(Teller::Detail, last);
    return true;
}

void tell_commands(Teller& teller) {
    const std::vector<LogIndex>& indexes = teller.subject().indexes;
    if (teller.subject().commands.empty()) return tell_entry(teller);
    for (const CommandName& name : teller.subject().commands) {
        tell_first_request(teller, name);
        for (const auto& [place, entry] : teller.course().entries) {
            if (entry.command != name || entry.event == 0) continue;
            const auto [index, term] = place;
            const bool named = std::find(indexes.begin(), indexes.end(), index) != indexes.end();
            if (!indexes.empty() && !named) continue;
            const auto appended =
                teller.find(Moment::Kind::Appends, [&, index = index, term = term](const auto& m) {
                    return m.term == term && m.from <= index && index <= m.to;
                });
            if (appended.empty()) continue;
            tell_leader_of(teller, term);
            teller.choose(named ? Teller::Cause : Teller::Main, {appended.front()},
                          phrase("appends that command as entry {} of term {} ({})", index, term,
                                 entry.words));
        }
    }
}

void tell_read(Teller& teller) {
    if (teller.subject().clients.empty()) return;
    const ClientId client = teller.subject().clients.front();
    // Another server may have answered later than the one whose answer has just arrived.
    const Fact& reply = teller.course().last_reply;
    const Said* answer = teller.last_sent([&](const Said& said) {
        return said.to.client == client &&
               (reply.event != teller.end() ||
                std::ranges::contains(reply.subject.servers, said.from.server));
    });
    if (answer == nullptr) return;
    const ServerId server = answer->from.server;
    teller.name(server);
    const auto asks = [&](const Said& said) {
        return said.kind == SaidKind::Request && said.from.client == answer->to.client &&
               said.request == answer->request && said.to.server == server;
    };
    for (const Said* said : latest(teller, asks)) teller.choose_sent(Teller::Main, *said);
    teller.choose_sent(Teller::Cause, *answer);
    for (const CommandName& write : teller.subject().commands) {
        if (const Said* told = teller.course().messages.acknowledgement(write)) {
            teller.choose(Teller::Cause,
                          {words_of(told->to),
                           phrase("is told by {} that its write is done: {}", words_of(told->from),
                                  told->asked),
                           told->first},
                          {told->first, told->from.server});
        }
    }
    tell_leaderships(teller, server);
}

// A client's entries follow each other in the log, unless it has several lanes.
void tell_repeated_command(Teller& teller) {
    const auto is_committed = [&](LogIndex index) {
        const auto covers = [&](const Moment& m) { return m.from <= index && index <= m.to; };
        return !teller.find(Moment::Kind::Commits, covers).empty();
    };
    std::map<ClientId, std::pair<LogIndex, const KnownEntry*>> last;
    std::optional<Fact> newest;
    for (const auto& [place, entry] : teller.course().entries) {
        if (!entry.client || entry.command.sequence == 0 || entry.event == 0) continue;
        const auto [index, before] = std::exchange(last[entry.client], {place.first, &entry});
        if (before == nullptr || index == place.first || before->words != entry.words ||
            before->command == entry.command || !is_committed(place.first) ||
            teller.course().messages.acknowledgement(before->command) != nullptr)
            continue;
        newest = {phrase("client {}", entry.client),
                  phrase("follows an unanswered command with an equal one, so entries {} and {} "
                         "both have it: {}",
                         index, place.first, entry.words),
                  entry.event};
    }
    if (newest) teller.choose(Teller::Cause, *newest, {newest->event, {}});
}

std::string kind_of(const Said& said) {
    std::string kind = said.words.substr(0, said.words.find('{'));
    std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
    return kind;
}

std::set<std::string> rare_kinds(const Course& course) {
    std::map<std::string, std::size_t> counts;
    std::size_t all = 0;
    for (const Said& said : course.messages.all()) {
        if (!said.is_described) continue;
        ++counts[kind_of(said)];
        ++all;
    }
    std::set<std::string> rare;
    for (const auto& [kind, count] : counts) {
        if (count * 10 < all || kind.find("Snap") != std::string::npos) rare.insert(kind);
    }
    return rare;
}

void tell_rare_messages(Teller& teller) {
    if (teller.subject().servers.empty()) return;
    const ServerId server = teller.subject().servers.front();
    const Teller::Found crashes =
        teller.find(Moment::Kind::Down, [&](const Moment& m) { return m.server == server; });
    const std::set<std::string> rare = rare_kinds(teller.course());
    const Said* last = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        const bool has_come = said.first_came > (crashes.empty() ? 0 : crashes.back()->event);
        // Elections have their own steps.
        if (said.to.server != server || !has_come ||
            kind_of(said).find("Vote") != std::string::npos)
            continue;
        if (rare.contains(kind_of(said)) && !MessageText(said.words).answer) last = &said;
    }
    if (last == nullptr) return;
    // The step of a deciding input says when it came.
    teller.deciding().empty() ? teller.choose_received(Teller::Main, *last)
                              : teller.choose_sent(Teller::Main, *last);
}

void tell_claim_of_entry(Teller& teller) {
    const std::vector<LogIndex>& indexes = teller.subject().indexes;
    if (indexes.empty()) return;
    const LogIndex index = std::ranges::max(indexes);
    const auto has_index = [&](const Moment& m) { return m.from <= index && index <= m.to; };
    const Teller::Found appends = teller.find(Moment::Kind::Appends, has_index);
    if (appends.empty()) return;
    const Moment& made = **std::ranges::max_element(appends, {}, &Moment::term);
    const auto names_it = [&](const Said& said) {
        return said.words.find(phrase(":{} ", index)) != std::string::npos ||
               said.words.find(phrase(":{}}}", index)) != std::string::npos;
    };
    std::set<std::string> of_leader;  // these kinds are no answers
    for (const Said& said : teller.course().messages.all()) {
        if (said.first < made.event || !names_it(said)) continue;
        if (said.from.server == made.server) of_leader.insert(kind_of(said));
        const auto has_it = [&](const Moment* m) {
            return m->server == said.from.server && m->term == made.term;
        };
        if (said.to.server != made.server || said.term != made.term) continue;
        const auto covers_it = [&](const Moment& m) {
            return m.server == said.from.server && m.to >= index;
        };
        if (!teller.find(Moment::Kind::Loads, covers_it).empty()) continue;
        if (of_leader.contains(kind_of(said)) || std::ranges::any_of(appends, has_it)) continue;
        teller.add(Teller::Cause, {said.first, said.from.server},
                   phrase("lacks entry {} of term {}, and sends {}: {}", index, made.term,
                          words_of(said.to), said.words));
        return;
    }
}

void tell_last_commands(Teller& teller) {
    constexpr std::size_t kCommandsMax = 5;
    const std::vector<LogIndex>& indexes = teller.subject().indexes;
    const LogIndex upto = indexes.empty() ? LogIndex(UINT64_MAX) : std::ranges::max(indexes);
    const auto& entries = teller.course().entries;
    std::size_t told = 0;
    LogIndex last_told;
    for (auto each = entries.rbegin(); each != entries.rend() && told < kCommandsMax; ++each) {
        const auto& [place, entry] = *each;
        // At one index, the entry of the latest term has replaced the others.
        if (place.first > upto || std::exchange(last_told, place.first) == place.first) continue;
        if (entry.command.sequence == 0 || entry.event == 0) continue;
        std::string what = phrase("entry {}: {}", place.first, entry.words);
        if (const Said* answer = teller.course().messages.acknowledgement(entry.command)) {
            what += phrase("; {} answers: {}", words_of(answer->from), answer->words);
        }
        teller.choose(Teller::Main, {"log", std::move(what), entry.event}, {entry.event, {}});
        ++told;
    }
}

}  // namespace wavetank
