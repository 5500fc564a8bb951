// Logs are compared by ranges, because a long one has only a few terms.
#include "sim/explain/log_facts.h"

#include <algorithm>
#include <set>

namespace wavetank {
namespace {

using LogState = Recording::State;

// From each of these indexes to the next, all entries fare alike.
std::vector<LogIndex> borders_of(const LogState& before, const LogState& now) {
    std::set<LogIndex> borders;
    for (const LogState* state : {&before, &now}) {
        borders.insert({state->base.next(), state->last.next(), state->commit.next()});
        for (const Recording::Terms& terms : state->log) borders.insert(terms.first);
    }
    return {borders.begin(), borders.end()};
}

void add_changes(ServerId server, const LogState& before, const LogState& now, bool is_first,
                 std::vector<LogChange>* out) {
    using Change = LogChange::Kind;
    const std::vector<LogIndex> borders = borders_of(before, now);
    for (std::size_t i = 1; i < borders.size(); ++i) {
        const LogIndex index = borders[i - 1];
        const Term had = before.term_at(index);
        const Term has = now.term_at(index);
        const auto add = [&](Change kind, Term term) {
            if (term) out->push_back({kind, now.mark, server, index, borders[i].previous(), term});
        };
        if (had != has) {
            add(index <= now.base ? Change::Compacts
                : has             ? Change::Replaces
                                  : Change::Removes,
                had);
            const bool makes_it = now.role == Role::Leader && has == now.term;
            add(is_first ? Change::StartsWith : makes_it ? Change::Appends : Change::Gets, has);
        }
        if (index <= now.commit && (had != has || index > before.commit)) add(Change::Commits, has);
    }
}

// The term that was committed first at this index. The finding's own event does not count.
Term chosen_at(const Recording& recording, const Finding& finding, LogIndex index) {
    const auto found =
        std::ranges::lower_bound(recording.chosen, index, {}, &Recording::Chosen::last);
    const bool has_it = found != recording.chosen.end() && found->first <= index;
    return has_it && found->event < finding.event ? found->term : Term();
}

// A server that has not the term `term` there in the end, and its term: one that has committed it
// if there is one, otherwise the one with the latest term.
struct Rival {
    bool has_committed = false;
    Term term;
    ServerId server;
    friend auto operator<=>(const Rival&, const Rival&) = default;
};
Rival rival_of(const Recording& recording, LogIndex index, Term term) {
    Rival found;
    for (const auto& [server, states] : recording.states) {
        const Term other = states.empty() ? Term() : states.back().term_at(index);
        if (other && other != term)
            found = std::max(found, Rival{states.back().commit >= index, other, server});
    }
    return found;
}

void add_commands(const Recording& recording, Dispute* dispute) {
    for (const Recording::Entry& entry : recording.entries) {
        const bool is_disputed = entry.index >= dispute->first && entry.index <= dispute->last &&
                                 (entry.term == dispute->own || entry.term == dispute->chosen);
        if (is_disputed && entry.client) dispute->commands.push_back(entry);
    }
    const LogState& state = recording.states.at(dispute->server).back();
    for (const Recording::Entry& entry : dispute->commands) {
        const auto keeps_it = [&](const Recording::Entry& other) {
            return other.command == entry.command && state.term_at(other.index) == other.term;
        };
        if (entry.term == dispute->chosen && entry.told > 0 && entry.command.sequence > 0 &&
            entry.index <= state.commit && std::ranges::none_of(recording.entries, keeps_it))
            ++dispute->lost;
    }
}

// Requires a dispute about one entry.
void widen(const Recording& recording, const Finding& finding, Dispute* dispute) {
    constexpr uint64_t kCommitsAround = 10;
    const LogState& state = recording.states.at(dispute->server).back();
    const auto differs = [&](LogIndex at) {
        const Term chosen = chosen_at(recording, finding, at);
        return state.term_at(at) == dispute->own &&
               (chosen ? chosen : rival_of(recording, at, dispute->own).term) == dispute->chosen;
    };
    while (differs(dispute->first.previous())) dispute->first = dispute->first.previous();
    while (differs(dispute->last.next())) dispute->last = dispute->last.next();
    for (const Recording::Chosen& each : recording.chosen) {
        if (each.event < finding.event && each.last.plus(kCommitsAround) >= dispute->first &&
            each.first <= dispute->first.plus(kCommitsAround))
            dispute->commits.push_back(each);
    }
    add_commands(recording, dispute);
}

}  // namespace

std::vector<LogChange> log_changes(const Recording& recording) {
    std::vector<LogChange> changes;
    for (const auto& [server, states] : recording.states) {
        for (std::size_t i = 0; i < states.size(); ++i) {
            const uint32_t mark = states[i].mark;
            if (mark >= recording.marks.size() ||
                std::ranges::count(recording.gaps, mark, &Recording::Gap::mark) > 0)
                continue;
            add_changes(server, i == 0 ? LogState() : states[i - 1], states[i], i == 0, &changes);
        }
    }
    std::ranges::stable_sort(changes, {}, &LogChange::mark);
    return changes;
}

Dispute dispute_of(const Recording& recording, const Finding& finding) {
    const Subject& subject = finding.subject;
    Dispute dispute;
    if (!subject.servers.empty()) dispute.server = subject.servers.front();
    if (!subject.indexes.empty()) dispute.index = std::ranges::max(subject.indexes);
    const LogIndex index = dispute.first = dispute.last = dispute.index;
    const auto states = recording.states.find(dispute.server);
    const bool has_state = states != recording.states.end() && !states->second.empty();
    const LogState state = has_state ? states->second.back() : LogState();
    const Term own = state.term_at(index);
    const Term chosen = chosen_at(recording, finding, index);
    const Rival rival = rival_of(recording, index, own);
    if (own && own != chosen && (chosen || rival.term)) {
        dispute.own = own;
        dispute.chosen = chosen ? chosen : rival.term;
    } else if (own && rival.has_committed) {
        dispute.server = rival.server;
        dispute.own = rival.term;
        dispute.chosen = chosen;
    } else {
        dispute.chosen = chosen                   ? chosen
                         : !subject.terms.empty() ? subject.terms.front()
                         : own || rival.term      ? std::max(own, rival.term)
                                                  : state.term;
        return dispute;
    }
    widen(recording, finding, &dispute);
    return dispute;
}

}  // namespace wavetank
