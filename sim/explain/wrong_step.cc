// Finds the step that a correct Raft would not have taken. A library may show a state that lags
// behind its memory, and a lost disk excuses much. So each proof here asks for more than the paper
// does, and must concern the terms or entries of the finding: no mark is better than a wrong one.
#include <algorithm>
#include <optional>
#include <regex>
#include <set>
#include <span>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;

struct WrongStep {
    std::string what;
    std::string why;
    const Said* sent = nullptr;  // if it is this message, and not the transition that it has caused
    bool is_proved = true;       // otherwise a false message may have misled the server
    std::optional<ServerEvent> arrival = {};  // of a vote
};

bool is_newer(const ShownState& one, const ShownState& other) {
    return one.last_term &&
           std::pair(one.last_term, one.last) > std::pair(other.last_term, other.last);
}

// The numbers in the words of a message, except a commit index.
std::multiset<uint64_t> numbers_in(const Said& said) {
    static const std::regex kNumber(R"(([Cc]ommit[A-Za-z_]*[ :=]*)?(\d{1,18}))");
    std::multiset<uint64_t> numbers;
    for (auto each = std::sregex_iterator(said.words.begin(), said.words.end(), kNumber);
         each != std::sregex_iterator(); ++each) {
        if (!(*each)[1].matched) numbers.insert(std::stoull((*each)[2]));
    }
    return numbers;
}

// The transition in which the term was won; null if there is none.
const Transition* win_of(const Teller& teller, Term term) {
    const std::vector<Transition>& all = teller.course().inputs.transitions();
    const auto win = std::ranges::find_if(all, [&](const Transition& t) {
        return t.after.role == Role::Leader && t.after.term == term;
    });
    return win == all.end() ? nullptr : &*win;
}

// True if the server has had such a moment from `begin` to `end`.
bool happened(const Teller& teller, Kind kind, ServerId server, uint64_t begin, uint64_t end) {
    const auto is_it = [&](const Moment& m) {
        return m.server == server && m.event >= begin && m.event <= end;
    };
    return !teller.find(kind, is_it).empty();
}

// Paper 5.4.1. The log of a candidate does not change until it wins. The voter is to blame only if
// the request has told the truth about it.
std::optional<WrongStep> vote_for_older_log(const Teller& teller, const Transition& t) {
    const bool votes = t.after.vote != t.before.vote || t.after.term != t.before.term;
    if (t.restart || !votes || !t.after.vote || t.after.vote == t.server) return {};
    const Transition* win = win_of(teller, t.after.term);
    if (win == nullptr || win->server != t.after.vote || win->event < t.event) return {};
    const Teller::Found votes_of_winner = teller.find(Kind::Elected, [&](const Moment& m) {
        return m.server == win->server && m.term == t.after.term && m.event <= win->event;
    });
    // A vote that has not arrived has done no harm.
    const auto own = std::ranges::find(votes_of_winner, t.server, &Moment::other);
    if (own == votes_of_winner.end() && !votes_of_winner.empty()) return {};
    std::optional<ServerEvent> arrival;
    if (own != votes_of_winner.end() && (*own)->arrived != 0)
        arrival = {(*own)->arrived, win->server};
    const std::vector<Transition>& all = teller.course().inputs.transitions();
    const auto campaign = std::ranges::find_if(all, [&](const Transition& each) {
        return each.server == win->server && each.after.term == t.after.term &&
               each.after.role == Role::Candidate;
    });
    if (campaign == all.end()) return {};
    const ShownState& candidate = campaign->after;
    if (candidate.last && !candidate.last_term) return {};
    if (!is_newer(t.before, candidate) || !is_newer(t.after, candidate)) return {};
    std::multiset<uint64_t> truth{t.after.term.value(), candidate.last.value(),
                                  candidate.last_term.value()};
    truth.erase(0);  // descriptions may leave it out
    const auto tells_truth = [&](const Said& said) {
        return said.from.server == win->server && said.to.server == t.server && said.came > 0 &&
               said.first_came <= t.event && std::ranges::includes(numbers_in(said), truth);
    };
    return WrongStep{phrase("votes for server {} in term {}", win->server, t.after.term),
                     phrase("its own log is newer: it ends at {}, and server {}'s at {}",
                            words_of_log_end(t.after), win->server, words_of_log_end(candidate)),
                     nullptr, std::ranges::any_of(teller.course().messages.all(), tells_truth),
                     arrival};
}

// Paper, figure 2: term and vote are persistent. Requires a finding which shows that others knew
// them. A server may lose a term several times before anybody knows it, so only the last loss
// counts.
std::optional<WrongStep> loss_of_term_or_vote(const Teller& teller, const Transition& t) {
    const Subject& subject = teller.subject();
    const Term term = t.before.term;
    const auto loses = [&](const Transition& each) {
        const bool loses_vote = each.before.vote && each.after.vote != each.before.vote;
        return each.server == t.server && each.before.term == term &&
               (each.after.term < term || (each.after.term == term && loses_vote));
    };
    if (!loses(t) || subject.servers.empty() || subject.servers.front() != t.server) return {};
    const auto later =
        std::span(&t + 1, std::to_address(teller.course().inputs.transitions().end()));
    if (std::ranges::count(subject.terms, term) == 0 || std::ranges::any_of(later, loses))
        return {};
    if (t.after.term < term) {
        return WrongStep{t.restart ? phrase("starts again without its term {}", term)
                                   : phrase("goes back from term {} to {}", term, t.after.term),
                         "a server must keep a term that it has told others"};
    }
    const std::string vote = phrase("its vote for server {} in term {}", t.before.vote, term);
    return WrongStep{t.restart ? "starts again without " + vote
                     : t.after.vote
                         ? phrase("replaces {} by one for {}", vote, t.after.vote)
                         : phrase("forgets {}{}", vote,
                                  t.after.role == t.before.role
                                      ? ""
                                      : phrase(", as it becomes {}", name_of(t.after.role))),
                     "a server must keep its vote until the term ends"};
}

// A message has changed a log, but is not from the leader. Its sender is to blame only if the
// message has the term of that leader; an earlier one had to be refused.
std::optional<WrongStep> message_of_false_leader(const Teller& teller, const Transition& t,
                                                 ServerId leader) {
    const Term term = t.after.term;
    for (const Said& said : teller.course().messages.all()) {
        if (said.to.server != t.server || said.from.server != t.input.peer) continue;
        if (said.last_came != t.input.number || said.term != term) continue;
        if (said.words.find(phrase("{{Term:{} ", term)) == std::string::npos &&
            said.words.find(phrase("{{term:{} ", term)) == std::string::npos)
            continue;
        if (said.words.find("AppendEntries{") != 0 || MessageText(said.words).answer) continue;
        return WrongStep{phrase("sends server {}: {}", t.server, said.words),
                         phrase("it has never led term {}; server {} has", term, leader), &said};
    }
    return {};
}

// Paper 5.3: an entry that the leader has, too, is in no conflict with the leader's log.
std::optional<WrongStep> removal_without_conflict(const Teller& teller, const Transition& t) {
    const ShownState& had = t.before;
    if (t.restart || t.after.last >= had.last || !had.last_term || had.term != t.after.term)
        return {};
    const Transition* win = win_of(teller, had.term);
    if (win == nullptr || win->server == t.server || win->event > t.event) return {};
    const bool leader_has_it =
        had.last_term == had.term ||
        (win->before.last_term == had.last_term && win->before.last >= had.last);
    const auto is_removed = [&](LogIndex index) {
        return t.after.last < index && index <= had.last;
    };
    const std::vector<LogIndex>& indexes = teller.subject().indexes;
    if (!leader_has_it || (!indexes.empty() && std::ranges::none_of(indexes, is_removed)))
        return {};
    if (t.input.peer && t.input.peer != win->server)
        return message_of_false_leader(teller, t, win->server);
    const bool loads = happened(teller, Kind::Loads, t.server, t.input.number, t.event);
    // A message that names a removed entry may have claimed a conflict.
    const auto claims_none = [&](const Said& said) {
        if (said.to.server != t.server || said.last_came != t.input.number) return false;
        std::multiset<uint64_t> numbers = numbers_in(said);
        const bool has_term = !numbers.extract(had.term.value()).empty();
        return has_term && std::ranges::none_of(numbers, [&](uint64_t number) {
                   return is_removed(LogIndex(number));
               });
    };
    return WrongStep{
        phrase("{}cuts its log back from {} to {}", loads ? "loads a snapshot, and " : "",
               words_of_log_end(had), words_of_log_end(t.after)),
        phrase("there is no conflict: its leader, server {}, has these entries, too", win->server),
        nullptr, loads || std::ranges::any_of(teller.course().messages.all(), claims_none)};
}

std::optional<WrongStep> judge(const Teller& teller, const Transition& t, std::string_view oracle) {
    if (auto wrong = vote_for_older_log(teller, t)) return wrong;
    if (oracle == kVoteTruth || oracle == kMonotonic) {
        auto wrong = loss_of_term_or_vote(teller, t);
        if (wrong && !(t.restart && happened(teller, Kind::Wiped, t.server, 0, t.event)))
            return wrong;
    }
    auto wrong = removal_without_conflict(teller, t);
    // After a failed write, a server may remove what it could not store.
    return wrong && !happened(teller, Kind::DiskFails, t.server, 0, t.event) ? wrong : std::nullopt;
}

void tell(Teller& teller, const Transition& t, const WrongStep& wrong) {
    ServerEvent place{t.restart ? t.restart : t.event, t.server};
    if (wrong.sent != nullptr) {
        place = {wrong.sent->first, wrong.sent->from.server};
    } else if (!t.restart && !teller.has({t.input.number, t.server})) {
        teller.add(Teller::Cause, {t.input.number, t.server}, t.input.words);
    }
    const std::string what = wrong.is_proved ? wrong.what : wrong.what + ", although " + wrong.why;
    StoryStep& step = teller.add(Teller::Wrong, place, what);
    step.wrong = wrong.is_proved ? wrong.why : "";
    if (wrong.arrival) step.places.push_back(*wrong.arrival);
}

}  // namespace

// The same mistake may have done no harm earlier, so one in the finding's last term comes first.
void tell_wrong_step(Teller& teller, std::string_view oracle) {
    if (kind_of(oracle) != RuleKind::Safety) return;
    const std::vector<Term>& terms = teller.subject().terms;
    for (const Term since : {terms.empty() ? Term() : std::ranges::max(terms), Term()}) {
        for (const Transition& t : teller.course().inputs.transitions()) {
            if (std::max(t.before.term, t.after.term) < since) continue;
            if (const auto wrong = judge(teller, t, oracle)) return tell(teller, t, *wrong);
        }
    }
    if (oracle != kStateMachineSafety && oracle != kEqualityRule) return;
    for (const auto& [server, wrong] : teller.course().misapplied) {
        const std::vector<LogIndex>& indexes = teller.subject().indexes;
        const bool follows_harm =
            !indexes.empty() && wrong.first.subject.indexes.at(0) > std::ranges::max(indexes);
        if (!teller.names(server) || follows_harm) continue;
        teller.choose(Teller::Wrong, wrong.first, {wrong.first.event, server}).wrong = wrong.second;
        return;
    }
}

}  // namespace wavetank
