// The parts of a story about logs, leaders and disks.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using Found = Teller::Found;

constexpr std::size_t kDeedsMax = 4;
constexpr std::size_t kWritesMax = 2;
constexpr std::size_t kChangesMax = 3;

std::string words_of(const Moment& m) {
    const std::string entries =
        m.from == m.to ? phrase("entry {}", m.to) : phrase("entries {} to {}", m.from, m.to);
    switch (m.kind) {
        case Kind::Appends:
            return phrase("appends {} of term {}", entries, m.term);
        case Kind::Removes:
            return phrase("removes its entries from {} on", m.from);
        case Kind::Loses:
            return phrase("has lost its entries from {} on {}", m.from,
                          m.damaged ? "to damage" : "in a crash");
        case Kind::Installs:
            return phrase("installs a snapshot up to entry {}", m.to);
        case Kind::Loads:
            return phrase("loads a snapshot up to entry {}", m.to);
        default:
            return phrase("knows that {} {} committed", entries, m.from == m.to ? "is" : "are");
    }
}

std::string content_of(const Teller& teller, LogIndex index, Term term) {
    const auto entry = teller.course().entries.find({index, term});
    const bool known = entry != teller.course().entries.end() && !entry->second.words.empty();
    return known ? phrase(" ({})", entry->second.words) : "";
}

// The members under which a leader has won, unless they are the first ones. Those may be outdated
// if it has not applied all that is committed.
std::string words_of_win(const Teller& teller, const Moment& leads) {
    for (const Transition& t : teller.course().inputs.transitions()) {
        const ShownState& was = t.before;
        if (t.event != leads.event || t.server != leads.server || t.restart) continue;
        const auto is_news = [&](const Moment& m) {
            const std::vector<LogIndex>& indexes = teller.subject().indexes;
            return !indexes.empty() && m.event < t.event && was.commit < indexes[0] &&
                   indexes[0] <= m.to;
        };
        if (teller.subject().terms.empty() && !teller.find(Kind::Commits, is_news).empty())
            return phrase("; its commit index is still {}", was.commit);
        if (was.members == t.after.members || was.applied >= was.commit) break;
        return phrase(", with the members {}; has applied only {} of {} committed entries",
                      was.members.to_string(), was.applied, was.commit);
    }
    return leads.words.empty() ? "" : ", with the members " + leads.words;
}

// Who appended the entry, and who received it before it was committed or replaced. Those who got it
// only after another election are a step of their own.
void tell_append(Teller& teller, LogIndex index, Term term, const Found& appended) {
    const auto is_first = [&](const Moment* m) { return m->term == term; };
    const Moment& first = **std::find_if(appended.begin(), appended.end(), is_first);
    uint64_t election = UINT64_MAX;
    uint64_t end = UINT64_MAX;
    for (const Moment& m : teller.course().moments) {
        if (m.event <= first.event) continue;
        const bool here = m.from <= index && index <= m.to;
        const bool replaced = m.kind == Kind::Appends && m.term > term;
        if (m.kind == Kind::Leads) election = std::min(election, m.event);
        if (here && (m.kind == Kind::Commits || replaced)) end = std::min(end, m.event);
    }
    Found soon;
    Found later;
    for (const Moment* m : appended) {
        if (m->term != term || m->server == first.server || m->event >= end) continue;
        (m->event < election ? soon : later).push_back(m);
    }
    const std::string entry = phrase("entry {} of term {}", index, term);
    const auto receive = [](const Found& found) {
        return found.size() > 1 ? "receive" : "receives";
    };
    const std::string to =
        soon.empty() ? "" : phrase(", which {} {}", servers_of(soon), receive(soon));
    // The leader of an earlier term may have appended it before the run began.
    const Found led = teller.find(Kind::Leads, [](const Moment&) { return true; });
    const bool is_old = !led.empty() && led.front()->term > term;
    StoryStep& step = teller.choose(
        Teller::Main, {&first},
        (is_old ? "receives " : "appends ") + entry + content_of(teller, index, term) + to);
    for (const Moment* m : soon) step.places.push_back({m->event, m->server});
    if (!later.empty()) {
        teller.choose(Teller::Main, later, phrase("{} {}", receive(later), entry));
    }
}

// Who removed or lost this entry or earlier ones. Servers that replace the same entries with those
// of one term are one step.
void tell_removals(Teller& teller, LogIndex index, uint64_t since) {
    const auto touches = [&](const Moment& m) {
        const auto had_it = [&](const Moment& own) {
            return own.server == m.server && own.event <= m.event && own.from <= index &&
                   index <= own.to;
        };
        return m.from <= index && m.event >= since &&
               (teller.names(m.server) || !teller.find(Kind::Appends, had_it).empty());
    };
    std::map<std::pair<LogIndex, Term>, Found> replaced;
    for (const Moment* m : teller.find(Kind::Removes, touches)) {
        const Found instead = teller.find(Kind::Appends, [&](const Moment& next) {
            return next.event == m->event && next.server == m->server && next.from == m->from;
        });
        if (instead.empty()) {
            teller.choose(Teller::Main, {m}, words_of(*m));
        } else {
            replaced[{m->from, instead.front()->term}].push_back(m);
        }
    }
    for (const auto& [place, found] : replaced) {
        teller.choose(
            Teller::Main, found,
            phrase("{} entries from {} on with those of term {}",
                   found.size() > 1 ? "replace their" : "replaces its", place.first, place.second));
    }
    for (const Moment* m : teller.find(Kind::Loses, touches)) {
        teller.choose(Teller::Main, {m}, words_of(*m));
    }
}

}  // namespace

void tell_entry(Teller& teller) {
    const std::vector<LogIndex>& indexes = teller.subject().indexes;
    const auto highest = std::max_element(indexes.begin(), indexes.end());
    if (highest == indexes.end() || !*highest) return;
    const LogIndex index = *highest;
    const auto has = [&](const Moment& m) { return m.from <= index && index <= m.to; };
    for (const Moment* m :
         teller.find(Kind::Appends, [&](const Moment& m) { return has(m) && m.conflicts; })) {
        teller.choose(Teller::Main, {m},
                      phrase("appends another entry {} of term {}", index, m->term));
    }
    const Found appended =
        teller.find(Kind::Appends, [&](const Moment& m) { return has(m) && !m.conflicts; });
    std::vector<Term> terms;
    for (const Moment* m : appended) {
        if (std::find(terms.begin(), terms.end(), m->term) == terms.end()) terms.push_back(m->term);
    }
    for (const Term term : terms) {
        tell_leader_of(teller, term);
        tell_append(teller, index, term, appended);
    }
    tell_removals(teller, index, appended.empty() ? 0 : appended.front()->event);
    const Found committed = teller.find(Kind::Commits, has);
    std::set<ServerId> told;  // a server learns it again after each restart
    for (const Moment* m : committed) {
        if (!told.insert(m->server).second) continue;
        if (m->event == teller.end()) continue;  // that is the finding itself
        if (m != committed.front() && !teller.names(m->server)) continue;
        teller.choose(m == committed.front() ? Teller::Main : Teller::Detail, {m},
                      phrase("knows that entry {} is committed", index));
    }
}

void tell_leader_of(Teller& teller, Term term) {
    const auto of_term = [&](const Moment& m) { return m.term == term; };
    for (const Moment* m : teller.find(Kind::Leads, of_term)) {
        std::set<uint32_t> voters;
        for (const Moment* vote : teller.find(Kind::Elected, of_term)) {
            if (vote->server == m->server && vote->event <= m->event) {
                voters.insert(vote->other.value());
            }
        }
        const std::string elected =
            voters.empty() ? "" : fmt::format(", elected by {}", fmt::join(voters, ", "));
        StoryStep& step =
            teller.choose(Teller::Detail, {m},
                          phrase("leads term {}{}{}", term, elected, words_of_win(teller, *m)));
        for (const Moment* vote : teller.find(Kind::Votes, of_term)) {
            const bool helped = vote->other == m->server && vote->event < m->event &&
                                voters.contains(vote->server.value());
            if (helped) step.places.push_back({vote->event, vote->server});
        }
    }
}

void tell_leader(Teller& teller) {
    const std::vector<Term>& terms = teller.subject().terms;
    const auto newest = std::max_element(terms.begin(), terms.end());
    if (newest != terms.end()) return tell_leader_of(teller, *newest);
    const Found led = teller.find(Kind::Leads, [](const Moment&) { return true; });
    if (!led.empty()) tell_leader_of(teller, led.back()->term);
}

void tell_last_leaders(Teller& teller) {
    for (const Moment& m : teller.course().moments) teller.name(m.server);
    const Found led = teller.find(Kind::Leads, [](const Moment&) { return true; });
    for (std::size_t i = led.size() - std::min(led.size(), std::size_t{2}); i < led.size(); ++i) {
        tell_leader_of(teller, led[i]->term);
    }
}

void tell_votes(Teller& teller) {
    const Subject& subject = teller.subject();
    if (subject.terms.empty()) return;
    const Term term = subject.terms.front();
    const bool names_nobody = subject.servers.empty();
    for (const Moment* m : teller.find(Kind::Campaigns, [&](const Moment& m) {
             return m.term == term && (names_nobody || teller.names(m.server));
         })) {
        teller.choose(Teller::Detail, {m}, phrase("campaigns in term {}", term));
    }
    for (const Moment* m : teller.find(Kind::Votes, [&](const Moment& m) {
             return m.term == term &&
                    (names_nobody || teller.names(m.server) || teller.names(m.other));
         })) {
        teller.choose(Teller::Main, {m}, phrase("votes for server {} in term {}", m->other, term));
    }
    tell_leader_of(teller, term);
    for (const Moment* m :
         teller.find(Kind::Deposed, [&](const Moment& m) { return m.term == term; })) {
        teller.choose(Teller::Detail, {m}, phrase("leads term {} no more", term));
    }
}

void tell_entry_or_votes(Teller& teller) {
    if (teller.subject().indexes.empty()) return tell_votes(teller);
    tell_entry(teller);
}

void tell_members(Teller& teller) {
    std::vector<std::pair<uint64_t, std::pair<LogIndex, Term>>> changes;
    for (const auto& [place, entry] : teller.course().entries) {
        if (entry.members && entry.event > 0) changes.push_back({entry.event, place});
    }
    std::sort(changes.begin(), changes.end());
    const std::size_t first = changes.size() - std::min(changes.size(), kChangesMax);
    for (std::size_t i = first; i < changes.size(); ++i) {
        const LogIndex index = changes[i].second.first;
        const Term term = changes[i].second.second;
        const Found appended = teller.find(Kind::Appends, [&](const Moment& m) {
            return m.term == term && m.from <= index && index <= m.to;
        });
        if (!appended.empty()) tell_append(teller, index, term, appended);
    }
}

void tell_writes(Teller& teller) {
    if (teller.subject().servers.empty()) return;
    const ServerId server = teller.subject().servers.front();
    const auto open = teller.course().open_writes.find(server);
    if (open == teller.course().open_writes.end()) return;
    const Found crashes =
        teller.find(Kind::Down, [&](const Moment& m) { return m.server == server; });
    const std::vector<OpenWrite>& writes = open->second;
    for (std::size_t i = writes.size() - std::min(writes.size(), kWritesMax); i < writes.size();
         ++i) {
        const OpenWrite& write = writes[i];
        const bool crashed = !crashes.empty() && crashes.back()->event >= write.event;
        teller.add(
            Teller::Main, {write.event, server},
            phrase("begins to write {}{}", write.words,
                   crashed ? ", and crashes during that write" : ", which is not on its disk yet"));
    }
}

void tell_snapshots(Teller& teller) {
    for (const ServerId server : teller.subject().servers) {
        const auto is_own = [&](const Moment& m) { return m.server == server; };
        const Found loaded = teller.find(Kind::Loads, is_own);
        const Found crashes = teller.find(Kind::Down, is_own);
        if (loaded.empty() || (!crashes.empty() && crashes.back()->event > loaded.back()->event)) {
            continue;
        }
        const bool at_start = !crashes.empty() && crashes.back()->ended == loaded.back()->event;
        teller.choose(server == teller.subject().servers.front() ? Teller::Main : Teller::Detail,
                      {loaded.back()},
                      (at_start ? "starts again, and " : "") + words_of(*loaded.back()));
    }
}

void tell_server(Teller& teller) {
    const Subject& subject = teller.subject();
    if (teller.size() > 4 || subject.servers.empty()) return;
    const bool only_of_terms = subject.indexes.empty() && !subject.terms.empty();
    if (only_of_terms && teller.size() > 0) return;
    const ServerId server = teller.subject().servers.front();
    Found did;
    for (const Moment& m : teller.course().moments) {
        const bool is_known = m.kind == Kind::Appends || m.kind == Kind::Removes ||
                              m.kind == Kind::Installs || m.kind == Kind::Loads ||
                              m.kind == Kind::Commits;
        // The deciding input tells its own results.
        const bool in_time =
            m.event > 0 &&
            (m.event < teller.end() || (m.event == teller.end() && teller.deciding().empty()));
        if (m.server == server && is_known && in_time) did.push_back(&m);
    }
    for (std::size_t i = did.size() - std::min(did.size(), kDeedsMax); i < did.size(); ++i) {
        teller.choose(Teller::Detail, {did[i]}, words_of(*did[i]));
    }
}

}  // namespace wavetank
