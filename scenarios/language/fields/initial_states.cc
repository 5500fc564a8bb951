// Checks the states that servers start with against each other. Terms, votes and logs are compared
// by the rules of Raft: a term has at most one leader, and it has written all entries of this term.
#include "scenarios/language/fields/initial_states.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/setup/start.h"

namespace wavetank {
namespace {

void check_logs_after_past(const Block& file, const Setup& setup) {
    if (!setup.members || setup.past_entries == 0) return;
    const std::vector<Block> blocks = file.children("initial");
    for (std::size_t i = 0; i < setup.initial.size(); ++i) {
        const InitialState& state = setup.initial[i];
        if (state.log.empty() || Configuration(*setup.members).contains(state.server)) continue;
        blocks[i].error("log",
                        fmt::format("server {} waits to be added, and has nothing of the past that "
                                    "its log would go on after; leave out log or past_entries",
                                    state.server.value()));
    }
}

// One leader has written all entries of a term, into its own log. So they begin at the same index
// and after the same entry in all logs. Then logs with the same entry are equal up to it
// (paper 5.3).
void check_log_matching(const Block& file, const Setup& setup) {
    struct Beginning {
        ServerId server;
        std::size_t number;  // of the first entry of the term
        Term before;
        std::string words() const {
            const std::string after =
                before ? fmt::format(" (after one of term {})", before.value()) : "";
            return fmt::format("entry {}{} on server {}", number, after, server.value());
        }
    };
    std::map<Term, Beginning> beginnings;
    const std::vector<Block> blocks = file.children("initial");
    for (std::size_t i = 0; i < setup.initial.size(); ++i) {
        const InitialState& state = setup.initial[i];
        Term before;
        std::size_t number = 0;
        for (const Term term : state.log) {
            const Beginning here{state.server, ++number, std::exchange(before, term)};
            if (term == here.before) continue;
            const Beginning& known = beginnings.try_emplace(term, here).first->second;
            if (known.number == here.number && known.before == here.before) continue;
            blocks[i].error("log", fmt::format("the first entry of term {} is {}, but {}; it must "
                                               "be the same on all servers, because a term has "
                                               "only one leader",
                                               term.value(), known.words(), here.words()));
            break;
        }
    }
}

// The term and the vote that each voter starts with.
std::map<ServerId, HardState> initial_votes(const Setup& setup) {
    std::map<ServerId, HardState> votes;
    const Configuration members = initial_members(setup);
    for (const ServerId voter : members.voters()) votes[voter] = {};
    for (const InitialState& state : setup.initial) {
        const auto voter = votes.find(state.server);
        if (voter != votes.end()) voter->second = state.hard_state;
    }
    return votes;
}

// The voters that a majority could elect in this term.
std::vector<ServerId> possible_leaders_of(const std::map<ServerId, HardState>& votes, Term term) {
    std::vector<ServerId> leaders;
    for (const auto& [candidate, own] : votes) {
        if (own.current_term >= term) continue;
        std::size_t granted = 0;
        for (const auto& [voter, state] : votes) {
            const bool free = !state.voted_for || state.voted_for == candidate;
            if (state.current_term < term || (state.current_term == term && free)) ++granted;
        }
        if (granted * 2 > votes.size()) leaders.push_back(candidate);
    }
    return leaders;
}

// An entry of a term means that a majority has elected the leader of this term. It must not be able
// to elect another one. Each server is named once, with the highest such term.
void check_terms(const Block& file, const Setup& setup) {
    const std::map<ServerId, HardState> votes = initial_votes(setup);
    const std::vector<Block> blocks = file.children("initial");
    std::map<Term, std::size_t, std::greater<>>
        holders;  // the first block with an entry of the term
    for (std::size_t i = 0; i < setup.initial.size(); ++i) {
        for (const Term term : setup.initial[i].log) holders.emplace(term, i);
    }
    std::set<ServerId> named;
    for (const auto& [term, holder] : holders) {
        for (const ServerId other : possible_leaders_of(votes, term)) {
            if (!named.insert(other).second) continue;
            const auto own = static_cast<std::size_t>(
                std::ranges::find(setup.initial, other, &InitialState::server) -
                setup.initial.begin());
            blocks[own < blocks.size() ? own : holder].error(
                fmt::format("server {} has an entry of term {}, but server {} could still "
                            "be elected in that term; say initial {{ server: {} term: {} }}",
                            setup.initial[holder].server.value(), term.value(), other.value(),
                            other.value(), term.value()));
        }
    }
}

}  // namespace

void check_initial_states(const Block& file, const Setup& setup) {
    check_logs_after_past(file, setup);
    check_log_matching(file, setup);
    check_terms(file, setup);
}

}  // namespace wavetank
