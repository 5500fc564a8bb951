// The parts of a story in which something does not happen: what is asked or sent again and again,
// what becomes of it, and where the servers have stopped.
#include <algorithm>
#include <map>
#include <tuple>

#include "core/base/text.h"
#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

// Messages on one link that differ only in their numbers, or equal requests to one server.
struct Repeats {
    const Said* last = nullptr;
    uint64_t first = 0;  // event
    uint64_t sent = 0;
    uint64_t came = 0;
    uint64_t equal = 0;  // to the last one, in a row

    void add(const Said& said, uint64_t since) {
        equal = (last != nullptr && last->words == said.words ? equal : 0) + said.times;
        first = last == nullptr ? said.first : first;
        if (last == nullptr || said.last >= last->last) last = &said;
        sent += said.times;
        came += said.last_came >= since ? said.came : 0;
    }
};

bool is_admin_request(const Said& said) {
    return said.kind == Said::Kind::Request && !said.from.client;
}

// Counts begin with the last fault that is still in force, or with the recovery.
uint64_t begin_of_counts(const Teller& teller) {
    uint64_t begin = teller.course().recovery;
    for (const Moment& m : teller.course().moments) {
        if (m.ended == Moment::kInForce && teller.precedes_end(m)) begin = std::max(begin, m.event);
    }
    return std::min(begin, teller.end());
}

// What still happens in the last third of that time does not end.
uint64_t begin_of_last_third(const Teller& teller) {
    return teller.end() - (teller.end() - begin_of_counts(teller)) / 3;
}

// Between servers; the most frequent ones first.
std::vector<Repeats> repeats_in(const Teller& teller) {
    const uint64_t since = begin_of_counts(teller);
    const uint64_t lately = begin_of_last_third(teller);
    std::map<std::tuple<ServerId, ServerId, std::string>, Repeats> by_form;
    for (const Said& said : teller.course().messages.all()) {
        if (!said.from.server || !said.to.server || said.last < since) continue;
        std::string form = said.words;
        std::erase_if(form, [](char c) { return c >= '0' && c <= '9'; });
        by_form[{said.from.server, said.to.server, form}].add(said, since);
    }
    std::vector<Repeats> found;
    for (const auto& [form, repeats] : by_form) {
        if (repeats.sent >= 3 && repeats.last->last >= lately) found.push_back(repeats);
    }
    std::ranges::stable_sort(found, std::greater(), &Repeats::sent);
    return found;
}

void tell_repeats(Teller& teller, Teller::Weight weight, const Repeats& repeats) {
    const Said& said = *repeats.last;
    const bool same = repeats.equal * 2 > repeats.sent;

    const char* fate = repeats.came == 0 ? "; none arrives now" : "";
    teller.add(weight, {said.last, said.from.server},
               phrase("sends {}: {} ({}{} times {}{})", words_of(said.to), said.words,
                      teller.course().messages.bound_of_counts(),
                      same ? repeats.equal : repeats.sent, same ? "the same" : "alike", fate));
}

// The two most frequent kinds in each direction. A message that is sent only once may have begun
// the standstill, so the last one of another kind is told, too.
void tell_exchange(Teller& teller, const std::vector<Repeats>& all, ServerId one, ServerId other) {
    std::set<std::string> names;
    for (const Link& link : {Link{one, other}, Link{other, one}}) {
        int told = 0;
        for (const Repeats& each : all) {
            if (Link(each.last->from.server, each.last->to.server) != link) continue;
            names.insert(kind_of(*each.last));
            if (++told <= 2) tell_repeats(teller, told == 1 ? Teller::Cause : Teller::Main, each);
        }
        const auto is_here = [&](const Said& said) {
            return Link(said.from.server, said.to.server) == link;
        };
        const Said* last =
            told == 0 && link.first == one && one && other ? teller.last_sent(is_here) : nullptr;
        if (last != nullptr) teller.choose_sent(Teller::Main, *last);
    }
    const std::set<std::string> rare = rare_kinds(teller.course());
    const Said* once = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        if (said.from.server != one || said.to.server != other) continue;
        const std::string kind = kind_of(said);
        if (rare.contains(kind) && !names.contains(kind)) once = &said;
        if (kind.contains("Vote")) once = nullptr;
    }
    if (once != nullptr) teller.choose_sent(Teller::Cause, *once);
}

// How far an admin request has come: the message of a rare kind that follows it, the next one from
// the receiver of that, and so on, until a receiver is silent.
void tell_sequel(Teller& teller, const Said& request) {
    const Course& course = teller.course();
    const std::deque<Said>& all = course.messages.all();
    const std::set<std::string> rare = rare_kinds(course);
    const Said* last = &request;
    for (int told = 0; told < 3 && last->came > 0; ++told) {
        const auto follows = [&](const Said& said) {
            return said.from == last->to && said.first >= last->first_came;
        };
        const auto back = std::ranges::find_if(
            all, [&](const Said& said) { return follows(said) && said.to == last->from; });
        const uint64_t event = back == all.end() ? teller.end() : back->first;
        if (told > 0 &&
            course.at(event) - course.at(last->first_came) > course.election_timeout / 2) {
            const std::string what =
                phrase("receives that, and sends {} nothing for {}", words_of(last->from),
                       course.time_between(last->first_came, event));
            teller.add(Teller::Cause, {last->first_came, last->to.server}, what);
            return;
        }
        auto next = std::ranges::find_if(
            all, [&](const Said& said) { return follows(said) && rare.contains(kind_of(said)); });
        if (next == all.end()) return;
        // Of a message to several servers, the copy for a third one says more.
        if (next->to == last->from && next + 1 != all.end() && next[1].from == next->from &&
            next[1].words == next->words)
            ++next;
        last = &*next;
        teller.choose_sent(Teller::Cause, *last);
    }
}

// The requests with the same words that have gone to the same server, and the last answer.
void tell_request(Teller& teller, Teller::Weight weight, const Said& last, uint64_t since) {
    Repeats asked;
    std::set<uint64_t> numbers;
    const Said* answer = nullptr;
    for (const Said& said : teller.course().messages.all()) {
        if (said.last < since && &said != &last) continue;
        if (said.from == last.from && said.to == last.to && said.words == last.words) {
            asked.add(said, since);
            numbers.insert(said.request);
        } else if (said.from == last.to && said.to == last.from && numbers.contains(said.request)) {
            if (answer == nullptr || said.last >= answer->last) answer = &said;
        }
    }
    const std::string times =
        asked.sent == 1 ? ""
                        : phrase(" ({} times in {})", asked.sent,
                                 teller.course().time_between(asked.first, asked.last->last));
    const std::string result = answer == nullptr ? "no answer" : "answer: " + answer->words;
    teller.choose(
        weight,
        {words_of(last.from),
         phrase("asks {}: {}{}; {}", words_of(last.to), last.words, times, result), asked.first},
        {asked.first, last.to.server});
}

// The servers that believe they are the leader, the newest one first. An outdated one counts only
// if another server still hears it.
std::vector<ServerId> leaders_at_end(const Teller& teller, const std::vector<Repeats>& all) {
    const auto& states = teller.course().inputs.states();
    std::vector<ServerId> leaders;
    for (const auto& [server, state] : states) {
        const auto is_heard = [id = server](const Repeats& each) {
            return each.last->from.server == id && each.came > 0;
        };
        const auto is_later = [term = state.term](const auto& other) {
            return other.second.term > term;
        };
        const bool counts =
            std::ranges::none_of(states, is_later) || std::ranges::any_of(all, is_heard);
        if (state.role == Role::Leader && counts) leaders.push_back(server);
    }
    std::ranges::stable_sort(leaders, std::greater(),
                             [&](ServerId id) { return states.at(id).term; });
    return leaders;
}

// The event in which the server has last started again; zero if it has never crashed.
uint64_t last_restart(const Teller& teller, ServerId server) {
    const Teller::Found crashes =
        teller.find(Moment::Kind::Down, [&](const Moment& m) { return m.server == server; });
    return crashes.empty() || crashes.back()->ended > teller.end() ? 0 : crashes.back()->ended;
}

// "; has heard only server 4 for 10 s", unless it hears a majority of its voters.
std::string words_of_silence(const Teller& teller, ServerId server, const ShownState& state) {
    const uint64_t restart = last_restart(teller, server);
    const uint64_t lately = std::max(begin_of_last_third(teller), restart);
    std::map<ServerId, uint64_t> heard;
    for (const Said& said : teller.course().messages.all()) {
        if (said.from.server && said.to.server == server)
            heard[said.from.server] = std::max(heard[said.from.server], said.last_came);
    }
    std::string some;
    const std::deque<Said>& all = teller.course().messages.all();
    uint64_t since = all.empty() ? 0 : all.front().first;  // older ones may be forgotten
    std::size_t voters = 1;
    for (const auto& [peer, event] : heard) {
        if (event < lately) since = std::max(since, event);
        if (event >= lately) some += phrase("{} {}", some.empty() ? "" : ",", peer);
        if (event >= lately && state.members.is_voter(peer)) ++voters;
    }
    if (voters * 2 > state.members.voters().size() || (!some.empty() && state.role != Role::Leader))
        return "";
    const std::string time = teller.course().time_between(std::max(since, restart), teller.end());
    return phrase("; has heard {}{} {}", some.empty() ? "no server" : "only the servers", some,
                  restart > since ? phrase("since its restart {} ago", time) : "for " + time);
}

// Only the answer of a leader says why a request is not carried out.
void tell_unserved_client(Teller& teller, ClientId client, ServerId leader) {
    const auto is_its = [&](const Said& said) { return said.from == Party{{}, client}; };
    const Said* last = teller.last_sent(is_its);
    if (last == nullptr) return;
    const Said* to_leader = teller.last_sent([&](const Said& said) {
        return is_its(said) && said.to.server == leader && said.words == last->words;
    });
    if (to_leader != nullptr) last = to_leader;
    tell_request(teller, Teller::Cause, *last, client ? last->first : teller.course().recovery);
    tell_logged(teller, Teller::Detail, last->to.server, last->first);
}

// The server that should lead, if none does: the one with the newest log of those that send.
ServerId best_candidate(const Teller& teller, const std::vector<Repeats>& all) {
    const auto& states = teller.course().inputs.states();
    const auto log_of = [&](const Repeats& each) {
        const auto state = states.find(each.last->from.server);
        if (state == states.end()) return std::tuple(false, false, Term(), LogIndex());
        const ShownState& s = state->second;
        return std::tuple(each.came > 0, s.members.is_voter(state->first), s.last_term, s.last);
    };
    return all.empty() ? ServerId() : std::ranges::max_element(all, {}, log_of)->last->from.server;
}

// Of those that `one` sends to, a server that no fault keeps from answering is of most interest:
// first one that sends little back, then one that the finding names, then the one furthest behind.
ServerId peer_of_interest(const Teller& teller, const std::vector<Repeats>& all, ServerId one) {
    std::map<ServerId, std::pair<uint64_t, uint64_t>> arrived;  // there, and back
    for (const Repeats& each : all) {
        if (each.last->from.server == one) arrived[each.last->to.server].first += each.came;
        if (each.last->to.server == one) arrived[each.last->from.server].second += each.sent;
    }
    const std::vector<ServerId>& named = teller.subject().servers;
    for (const ServerId server : named) arrived.try_emplace(server);
    arrived.erase(one);
    const Course& course = teller.course();
    const auto interest = [&](const auto& each) {
        const auto [there, back] = each.second;
        const auto is_its_fault = [&](const Moment& m) {
            return m.ended == Moment::kInForce && m.server == each.first;
        };
        const auto parts_them = [&](const auto& cut) {
            return cut.second.contains({one, each.first}) || cut.second.contains({each.first, one});
        };
        const bool works = std::ranges::none_of(course.cuts, parts_them) &&
                           std::ranges::none_of(course.moments, is_its_fault);
        const auto state = course.inputs.states().find(each.first);
        const uint64_t last =
            state == course.inputs.states().end() ? 0 : state->second.last.value();
        return std::tuple(works, there > 0 && back * 2 < there,
                          named.end() - std::ranges::find(named, each.first), UINT64_MAX - last);
    };
    return arrived.empty() ? ServerId() : std::ranges::max_element(arrived, {}, interest)->first;
}

bool keeps_up(const Teller& teller, ServerId follower, ServerId leader) {
    const auto& states = teller.course().inputs.states();
    if (!states.contains(follower)) return !follower;
    const auto is_recent = [follower, lately = begin_of_last_third(teller)](const Moment& m) {
        return m.server == follower && m.event >= lately;
    };
    return states.at(follower).commit >= states.at(leader).last ||
           !teller.find(Moment::Kind::Commits, is_recent).empty();
}

// The last admin request, if the recovery still makes it near the end; otherwise null.
const Said* stuck_admin_request(const Teller& teller) {
    const Said* last = teller.last_sent([](const Said& said) { return is_admin_request(said); });
    const bool is_late = last != nullptr && last->last >= begin_of_last_third(teller);
    return teller.course().recovery > 0 && is_late ? last : nullptr;
}

}  // namespace

void tell_logged(Teller& teller, Teller::Weight weight, ServerId server, uint64_t since) {
    const auto logged = teller.course().last_logged.find(server);
    if (logged != teller.course().last_logged.end() && logged->second.event >= since)
        teller.choose(weight, logged->second, {logged->second.event, server});
}

void tell_position(Teller& teller, Teller::Weight weight, ServerId server) {
    const Course& course = teller.course();
    const auto& states = course.inputs.states();
    if (!states.contains(server)) return;
    const ShownState& state = states.at(server);
    std::string words = "is " + words_of_role(state);
    if (!state.only_applied) {
        words += phrase(" at {}", words_of_log_end(state));
        if (state.commit < state.last) words += phrase(", committed up to {}", state.commit);
        if (state.applied < state.commit) words += phrase(", applied up to {}", state.applied);
    }
    const auto differs = [&](const auto& other) { return other.second.members != state.members; };
    const bool is_usual =
        state.members.voters().size() >= states.size() && state.members.is_voter(server);
    if (!state.only_applied &&
        ((!is_usual && !state.members.all().empty()) || std::ranges::any_of(states, differs))) {
        words += state.members.all().empty()
                     ? ", and knows no voters"
                     : phrase(", {} the voters {}",
                              state.members.is_voter(server) ? "with" : "not among",
                              state.members.to_string());
    }
    words += words_of_silence(teller, server, state);
    if (course.open_writes.contains(server) && !course.open_writes.at(server).empty()) {
        const OpenWrite& write = course.open_writes.at(server).front();
        const auto loses_it = [&](const Moment& m) {
            return m.server == server && m.event >= write.event;
        };
        if (teller.find(Moment::Kind::Down, loses_it).empty())
            words += "; still writes " + write.words;
    }
    teller.add(weight, {teller.end(), server}, words);
}

// The finding's first server is the one that waits. If the operator waits, who is client zero, the
// servers only exchange heartbeats.
void tell_what_is_stuck(Teller& teller, bool is_stuck) {
    const Subject& subject = teller.subject();
    const std::vector<Repeats> all = repeats_in(teller);
    const std::vector<ServerId> leaders = leaders_at_end(teller, all);
    const ServerId leader = leaders.empty() ? ServerId() : leaders.front();
    const auto& states = teller.course().inputs.states();
    const ServerId asked = leader || states.empty() ? leader : states.begin()->first;
    for (const ClientId client : subject.clients) tell_unserved_client(teller, client, asked);
    if (std::ranges::count(subject.clients, ClientId()) > 0) return;
    // An old leader is less usual than a new one.
    const ServerId active = leader ? leaders.back() : best_candidate(teller, all);
    const ServerId other = peer_of_interest(teller, all, active);
    if (!is_stuck && leaders.size() == 1 && keeps_up(teller, other, leader)) return;
    const Said* admin = stuck_admin_request(teller);
    if (admin == nullptr || !subject.clients.empty()) tell_exchange(teller, all, active, other);
    for (const auto& [server, state] : states) {
        if (!leader || server == leader) tell_position(teller, Teller::Main, server);
    }
    tell_logged(teller, Teller::Detail, other, begin_of_last_third(teller));
    tell_position(teller, Teller::Cause, active);
    tell_position(teller, Teller::Cause, other);
}

void tell_administration(Teller& teller, bool waits) {
    const Course& course = teller.course();
    if (const Said* stuck = waits ? stuck_admin_request(teller) : nullptr) {
        tell_request(teller, Teller::Cause, *stuck, course.recovery);
        // The last attempt may not be over.
        const Said* before = teller.last_sent([&](const Said& said) {
            return is_admin_request(said) && said.words == stuck->words && said.last < stuck->first;
        });
        return tell_sequel(teller, before != nullptr ? *before : *stuck);
    }
    std::set<uint64_t> refused;
    for (const Said& said : course.messages.all()) {
        if (said.kind == Said::Kind::Answer && !said.to.client && !said.ok)
            refused.insert(said.request);
    }
    std::string told;
    for (const Teller::Weight weight : {Teller::Main, Teller::Detail}) {
        const Said* last = teller.last_sent([&](const Said& said) {
            return is_admin_request(said) && !refused.contains(said.request) && said.words != told;
        });
        if (last == nullptr) break;
        tell_request(teller, weight, *last, last->first);
        told = last->words;
    }
    const std::vector<Transition>& all = course.inputs.transitions();
    const std::vector<ServerId>& named = teller.subject().servers;
    const auto change = std::find_if(all.rbegin(), all.rend(), [&](const Transition& t) {
        const bool is_named = named.empty() ? teller.names(t.server) : t.server == named.front();
        return !t.restart && t.before.members != t.after.members && is_named;
    });
    if (change == all.rend() || change->before.members.all().empty()) return;
    teller.add(Teller::Detail, {change->event, change->server},
               phrase("changes its voters from {} to {}", change->before.members.to_string(),
                      change->after.members.to_string()));
}

}  // namespace wavetank
