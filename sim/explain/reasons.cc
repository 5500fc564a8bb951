// Compares the servers at the mark of the step, and with their states at the end. If nothing is
// special about the step, it says who led then.
#include "sim/explain/reasons.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using State = Recording::State;
using Flight = Recording::Flight;

std::string servers(const std::set<uint32_t>& ids) {
    return fmt::format("server{} {}", ids.size() == 1 ? "" : "s", fmt::join(ids, ", "));
}

class Reasons {
 public:
    Reasons(const Recording& run, const Finding& finding, uint32_t mark)
        : run_(run), mark_(mark), are_ambiguous_(finding.oracle == kLogMatching) {
        const std::vector<LogIndex>& indexes = finding.subject.indexes;
        if (!indexes.empty()) index_ = *std::max_element(indexes.begin(), indexes.end());
    }

    std::string of(const Moment& m) const;
    std::string of_message(const Said& said) const;
    // Who believes that it leads; first what `server` believes.
    std::string leadership(ServerId server) const;

 private:
    // Null: the server has not started yet.
    const State* state(ServerId server, uint32_t mark) const;
    const State* now(ServerId server) const { return state(server, mark_); }
    bool leads_ever(ServerId server, Term term) const;
    // The newest entry that others have at the index of the story, if `server` has an older one or
    // none there; otherwise zero.
    Term misses(ServerId server) const;

    std::string of_election(const Moment& m) const;
    std::string of_vote(const Moment& m) const;
    std::string of_entry(const Moment& m) const;
    std::string of_removal(const Moment& m) const;
    std::string of_commit(const Moment& m) const;
    std::string of_crash(const Moment& m) const;
    std::string of_snapshot(const Moment& m) const;
    std::string of_network() const;

    const Recording& run_;
    const uint32_t mark_;
    const bool are_ambiguous_;  // index and term of an entry
    LogIndex index_;            // of the entry that the story follows; zero: none
};

const State* Reasons::state(ServerId server, uint32_t mark) const {
    const auto found = run_.states.find(server);
    if (found == run_.states.end()) return nullptr;
    const State* last = nullptr;
    for (const State& each : found->second) {
        if (each.mark <= mark) last = &each;
    }
    return last;
}

bool Reasons::leads_ever(ServerId server, Term term) const {
    const auto found = run_.states.find(server);
    return found != run_.states.end() &&
           std::any_of(found->second.begin(), found->second.end(), [&](const State& each) {
               return each.role == Role::Leader && each.term == term;
           });
}

std::string Reasons::leadership(ServerId server) const {
    ServerId leader;
    Term newest;
    for (const auto& [id, states] : run_.states) {
        const State* each = now(id);
        if (each == nullptr || each->role != Role::Leader || each->term < newest) continue;
        leader = id;
        newest = each->term;
    }
    if (!leader) return "no server leads then";
    const State* own = now(server);
    if (own != nullptr && own->role == Role::Leader && own->term < newest) {
        return phrase("it believes that it leads term {}, but server {} leads term {}", own->term,
                      leader, newest);
    }
    return server == leader ? phrase("it leads term {} then", newest)
                            : phrase("server {} leads term {} then", leader, newest);
}

Term Reasons::misses(ServerId server) const {
    const State* own = now(server);
    if (!index_ || own == nullptr || index_ <= own->base) return Term();
    Term newest;
    for (const auto& [id, states] : run_.states) {
        if (const State* other = now(id)) newest = std::max(newest, other->term_at(index_));
    }
    return newest > own->term_at(index_) ? newest : Term();
}

std::string Reasons::of_election(const Moment& m) const {
    if (const Term missing = misses(m.server)) {
        return phrase("it does not have entry {} of term {}", index_, missing);
    }
    for (const auto& [id, states] : run_.states) {
        if (id == m.server) continue;
        if (leads_ever(id, m.term)) return phrase("server {} leads term {}, too", id, m.term);
        const State* other = now(id);
        if (other != nullptr && other->role == Role::Leader && other->term < m.term) {
            return phrase("server {} still believes that it leads term {}", id, other->term);
        }
    }
    const State* own = now(m.server);
    const Term there = own == nullptr ? Term() : own->term_at(index_);
    if (there) return phrase("it has entry {} of term {}", index_, there);
    if (m.kind == Kind::Leads) return phrase("only it may write entries of term {}", m.term);
    return leads_ever(m.server, m.term) ? phrase("it wins term {}", m.term) : leadership(m.server);
}

std::string Reasons::of_vote(const Moment& m) const {
    const auto voter = run_.states.find(m.server);
    if (voter != run_.states.end()) {
        for (const State& each : voter->second) {
            if (each.term == m.term && each.voted_for && each.voted_for != m.other) {
                return phrase("it votes for server {} in the same term", each.voted_for);
            }
        }
    }
    const State* own = now(m.server);
    const State* candidate = now(m.other);
    if (own != nullptr && candidate != nullptr && own->last) {
        const Term newest = own->term_at(own->last);
        const Term other = candidate->term_at(candidate->last);
        if (newest > other || (newest == other && own->last > candidate->last)) {
            return phrase("its own log is newer, with entry {} of term {}", own->last, newest);
        }
    }
    return phrase("server {} {} term {}", m.other,
                  leads_ever(m.other, m.term) ? "wins" : "does not win", m.term);
}

std::string Reasons::of_entry(const Moment& m) const {
    const LogIndex index = m.from <= index_ && index_ <= m.to ? index_ : m.to;
    for (const Recording::Entry& entry : run_.entries) {
        const bool is_this = entry.index == index && entry.term == m.term;
        if (is_this && entry.told > 0)
            return phrase("client {} is told that it is done", entry.client);
    }
    std::set<uint32_t> holders;
    for (const auto& [id, states] : run_.states) {
        if (states.back().base >= index) {
            return phrase("server {} has a snapshot up to entry {} later", id, states.back().base);
        }
        if (states.back().term_at(index) == m.term) holders.insert(id.value());
    }
    // Then two different entries have this index and term, and nothing tells who has which.
    if (are_ambiguous_) return leadership(m.server);
    const std::string entry = phrase("entry {} of term {}", index, m.term);
    if (holders.empty()) return phrase("no server has {} in the end", entry);
    if (holders.size() == run_.states.size()) {
        return phrase("all servers have {} in the end", entry);
    }
    return phrase("in the end only {} {} {}", servers(holders),
                  holders.size() == 1 ? "has" : "have", entry);
}

std::string Reasons::of_removal(const Moment& m) const {
    const State* before = mark_ > 0 ? state(m.server, mark_ - 1) : nullptr;
    const Term term = before == nullptr ? Term() : before->term_at(m.from);
    if (!term) return leadership(m.server);
    for (const auto& [id, states] : run_.states) {
        const State* other = state(id, mark_ - 1);
        if (other != nullptr && other->commit >= m.from && other->term_at(m.from) == term) {
            return phrase("server {} knows that entry {} of term {} is committed", id, m.from,
                          term);
        }
    }
    return "no server knows yet that they are committed";
}

std::string Reasons::of_commit(const Moment& m) const {
    const LogIndex index = m.from <= index_ && index_ <= m.to ? index_ : m.to;
    const State* own = now(m.server);
    const Term term = own == nullptr ? Term() : own->term_at(index);
    std::set<uint32_t> others;
    for (const auto& [id, states] : run_.states) {
        const State* other = now(id);
        const Term there = other == nullptr ? Term() : other->term_at(index);
        if (there && there != term) others.insert(id.value());
    }
    if (term && !others.empty()) {
        return phrase("{} {} another entry there", servers(others),
                      others.size() == 1 ? "has" : "have");
    }
    return "it must stay on all servers from now on";
}

std::string Reasons::of_crash(const Moment& m) const {
    const auto own = run_.states.find(m.server);
    if (own == run_.states.end()) return leadership(m.server);
    const State* before = nullptr;
    const State* after = nullptr;
    for (const State& each : own->second) {
        if (!each.role) continue;
        if (each.mark < mark_) before = &each;
        if (each.mark >= mark_ && after == nullptr) after = &each;
    }
    if (before == nullptr) return leadership(m.server);
    if (after == nullptr) return "it stays down until the end";
    if (after->term < before->term)
        return phrase("it does not know term {} any more", before->term);
    if (after->term == before->term && before->voted_for && after->voted_for != before->voted_for) {
        return phrase("it does not know any more that it voted for server {} in term {}",
                      before->voted_for, before->term);
    }
    if (after->last < before->last) {
        return phrase("it does not have its entries from {} on any more", after->last.next());
    }
    if (before->role == Role::Leader) return phrase("it led term {} before", before->term);
    return "it still has its vote and its log afterwards";
}

std::string Reasons::of_snapshot(const Moment& m) const {
    const State* before = mark_ > 0 ? state(m.server, mark_ - 1) : nullptr;
    return before == nullptr || !before->last ? "it had no log before"
                                              : phrase("its log ended with entry {}", before->last);
}

// What the network loses from now on.
std::string Reasons::of_network() const {
    std::set<uint32_t> without_entry;
    std::size_t lost = 0;
    for (const Flight& flight : run_.flights) {
        if (!flight.lost || flight.left < mark_) continue;
        ++lost;
        if (index_ && flight.first <= index_ && index_ <= flight.last) {
            without_entry.insert(flight.to.value());
        }
    }
    if (!without_entry.empty()) {
        return phrase("entry {} is lost on its way to {}", index_, servers(without_entry));
    }
    return lost == 0 ? "no message is lost afterwards"
                     : phrase("{} messages are lost afterwards", lost);
}

std::string Reasons::of(const Moment& m) const {
    switch (m.kind) {
        case Kind::Leads:
        case Kind::Campaigns:
            return of_election(m);
        case Kind::Votes:
        case Kind::Elected:
            return of_vote(m);
        case Kind::Appends:
            return of_entry(m);
        case Kind::Removes:
        case Kind::Loses:
            return of_removal(m);
        case Kind::Commits:
            return of_commit(m);
        case Kind::Down:
        case Kind::Up:
        case Kind::Wiped:
        case Kind::DiskFails:
            return of_crash(m);
        case Kind::Fault:
            return m.fault == FaultKind::Network ? of_network() : leadership(m.server);
        case Kind::Installs:
        case Kind::Loads:
            return of_snapshot(m);
        case Kind::Deposed:
            break;
    }
    return leadership(m.server);
}

// Of a client's request or its answer, what matters is who led. Of others, when they came.
std::string Reasons::of_message(const Said& said) const {
    const bool of_client = said.from.client || said.to.client;
    const ServerId receiver = said.to.server;
    if (of_client) return leadership(receiver ? receiver : said.from.server);
    for (const Flight& flight : run_.flights) {
        if (flight.left != mark_ || flight.to != receiver) continue;
        if (flight.lost) return "it is lost on its way";
        if (!flight.came) return "it has not arrived in the end";
        const Duration took = run_.marks[*flight.came].at - run_.marks[mark_].at;
        const State* there = state(receiver, *flight.came);
        if (there == nullptr || !there->role) return phrase("server {} crashes then", receiver);
        const State* sender = now(said.from.server);
        const std::string after = phrase("it arrives after {}", rounded(took));
        return sender == nullptr || sender->term == there->term
                   ? after
                   : phrase("{}, when server {} is in term {}", after, receiver, there->term);
    }
    return leadership(receiver);
}

}  // namespace

std::string reason_of(const Recording& recording, const Finding& finding, const StoryStep& step,
                      uint32_t mark) {
    const Reasons reasons(recording, finding, mark);
    if (step.moment) return reasons.of(*step.moment);
    if (step.said) return reasons.of_message(*step.said);
    return reasons.leadership(step.places.front().server);
}

}  // namespace wavetank
