// The faults of a story. Each is one step, which says how long the fault has lasted.
#include <algorithm>
#include <map>
#include <utility>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using Found = Teller::Found;

bool is_fault(const Moment& m) {
    return m.kind == Kind::Down || m.kind == Kind::Wiped || m.kind == Kind::DiskFails ||
           m.kind == Kind::Fault;
}

std::string words_of_fault(const Teller& teller, const Moment& m, bool of_several) {
    const Course& course = teller.course();
    const std::string time = course.time_between(m.event, std::min(m.ended, teller.end()));
    const bool lasts = m.ended == Moment::kInForce;
    if (m.kind == Kind::Wiped) return of_several ? "lose their disks" : "loses its disk";
    if (m.kind == Kind::Down) {
        std::string crash = (of_several ? "crash" : "crashes") +
                            (m.words.empty() ? "" : ", which loses " + m.words);
        if (m.ended == 0) return crash;
        return phrase("{}; {} {}", crash, lasts ? "still down after" : "down for", time);
    }
    // The recovery says what its faults are for, and the nemesis uses short names.
    const bool has_name = m.fault == FaultKind::Network && !m.server &&
                          (!course.recovery || m.event < course.recovery);
    std::string words;
    const auto& links = lasts ? course.cuts : course.link_changes;
    if (has_name && links.contains(m.event)) {
        LinkStates cut = links.at(m.event);
        std::erase_if(cut, [](const auto& link) { return link.second == LinkState::Open; });
        words = words_of_links(std::move(cut));
    }
    if (words.empty()) words = (of_several ? "each " : "") + m.words;
    if (m.ended == 0) return words;
    return phrase("{}{} {}", words, lasts ? "; still in force after" : " for", time);
}

// The same fault of several servers in one event is one step.
StoryStep& tell_fault(Teller& teller, Teller::Weight weight, const Moment& fault) {
    const bool has_plural = fault.kind != Kind::Fault || fault.fault == FaultKind::Stall;
    Found alike = teller.find(fault.kind, [&](const Moment& m) {
        return m.event == fault.event && m.ended == fault.ended && m.words == fault.words &&
               (m.server == fault.server || (m.server && fault.server && has_plural));
    });
    if (alike.empty()) alike.push_back(&fault);
    StoryStep& step = teller.choose(weight, alike, words_of_fault(teller, fault, alike.size() > 1));
    if (!fault.server) step.fact.who = fault.fault == FaultKind::Network ? "network" : "cluster";
    return step;
}

// True if the disk had the entry or the vote that the finding is about.
bool held_subject(const Teller& teller, const Moment& wiped) {
    const Subject& subject = teller.subject();
    const auto is_before = [&](const Moment& m) {
        return m.server == wiped.server && m.event < wiped.event;
    };
    const auto has_entry = [&](const Moment& m) {
        return is_before(m) && std::ranges::any_of(subject.indexes, [&](LogIndex index) {
                   return m.from <= index && index <= m.to;
               });
    };
    const auto has_vote = [&](const Moment& m) {
        return is_before(m) && std::ranges::count(subject.terms, m.term) > 0;
    };
    return !teller.find(Kind::Appends, has_entry).empty() ||
           !teller.find(Kind::Votes, has_vote).empty();
}

bool loses_a_message(const Teller& teller, const Moment& fault) {
    const auto concerns = [&](ServerId id) { return std::ranges::count(fault.concerned, id) > 0; };
    return std::ranges::any_of(teller.course().losses, [&](const auto& link) {
        const auto [from, to] = link.first;
        return (concerns(from) || concerns(to)) && (teller.names(from) || teller.names(to)) &&
               link.second.back() >= fault.event;
    });
}

// A fault can only explain what follows it, and what it has touched.
bool may_explain(const Teller& teller, const Moment& m, const Suspects& suspects) {
    const auto is_kind = [&](FaultKind kind) {
        return std::ranges::count(suspects.kinds, kind) > 0;
    };
    if (!is_fault(m) || !teller.precedes_end(m)) return false;
    const bool is_recent = std::max(m.event, m.ended) >= suspects.beginning;
    if (m.kind == Kind::Wiped) {
        return (is_recent && teller.names(m.server)) || held_subject(teller, m) ||
               (suspects.old_disks_count &&
                std::ranges::count(teller.subject().servers, m.server) > 0);
    }
    if (m.kind == Kind::DiskFails) return false;  // see tell_disk_errors
    if (!is_recent || (m.kind == Kind::Fault && !is_kind(m.fault))) return false;
    if (m.server) return teller.names(m.server);
    if (m.fault == FaultKind::Network && !suspects.delays_count && !loses_a_message(teller, m))
        return false;
    return std::ranges::any_of(m.concerned, [&](ServerId id) { return teller.names(id); });
}

// A random fault may be a nanosecond late (sim/fault/drawn_faults.h). Null if the fault comes
// after the failure.
const TraceEvent* line_of(const Course& course, const ProvedFaults::Fault& fault) {
    const std::vector<TraceEvent>& lines = course.faults_and_steps;
    uint64_t round = 0;
    auto line = std::ranges::find_if(lines, [&](const TraceEvent& each) {
        if (fault.label.empty()) return each.at + nanoseconds(1) >= fault.at;
        return each.kind == TraceKind::Step && each.gist == fault.label && round++ == fault.round;
    });
    if (line == lines.end()) return nullptr;
    const bool has_effect = line + 1 != lines.end() && line[1].number == line->number &&
                            line[1].kind == TraceKind::Fault;
    return line->kind == TraceKind::Step && has_effect ? &line[1] : &*line;
}

// What a fault has brought about. A crash may wait for the next event of its server. A random one
// has no line of its own then, so only its words name the server.
const Moment* effect_of(const Teller& teller, const TraceEvent& line, const std::string& words) {
    for (const Moment& m : teller.course().moments) {
        if (!is_fault(m) || m.event < line.number || m.event > teller.end()) continue;
        if (m.kind == Kind::Down && (words + " ").starts_with(phrase("crash server {} ", m.server)))
            return &m;
        const bool is_target = line.server ? m.server == line.server
                                           : std::ranges::count(line.concerned, m.server) > 0;
        const bool is_crash = m.kind == Kind::Down && line.fault == FaultKind::Process;
        if (is_target ? m.event == line.number || (is_crash && !line.server)
                      : m.event == line.number && m.words == line.words)
            return &m;
    }
    return nullptr;
}

}  // namespace

// The last ones matter most; in a run that has passed, the first ones.
void tell_faults(Teller& teller, const Suspects& suspects) {
    constexpr std::size_t kFaultsMax = 3;
    Found faults;
    for (const Moment& m : teller.course().moments) {
        if (may_explain(teller, m, suspects)) faults.push_back(&m);
    }
    if (teller.end() != UINT64_MAX) std::ranges::reverse(faults);
    const std::size_t size_max = teller.size() + kFaultsMax;
    for (const Moment* m : faults) {
        if (teller.size() >= size_max) return;
        const bool of_disk = m->kind == Kind::Wiped || (m->kind == Kind::Down && !m->words.empty());
        tell_fault(teller, of_disk ? Teller::Main : Teller::Fault, *m);
    }
}

// A server that has left the cluster stays down, and that is no fault.
void tell_faults_in_force(Teller& teller) {
    const auto& states = teller.course().inputs.states();
    for (const Moment& m : teller.course().moments) {
        if (m.ended != Moment::kInForce || !teller.precedes_end(m)) continue;
        const auto lacks_it = [&](const auto& each) {
            const Configuration& members = each.second.members;
            return !members.all().empty() && !members.contains(m.server);
        };
        if (m.kind == Kind::Down && !states.empty() && std::ranges::all_of(states, lacks_it))
            continue;
        tell_fault(teller, Teller::Wrong, m);
    }
}

void tell_faults_before_recovery(Teller& teller) {
    const Course& course = teller.course();
    const std::size_t size_max = teller.size() + 2;
    Teller::Weight weight = Teller::Wrong;
    for (auto m = course.moments.rbegin(); m != course.moments.rend(); ++m) {
        const bool has_lasted = m->event < course.recovery && m->ended >= course.recovery;
        if (!has_lasted || m->ended == Moment::kInForce || teller.size() >= size_max) continue;
        tell_fault(teller, std::exchange(weight, Teller::Detail), *m);
    }
}

void tell_disk_errors(Teller& teller, bool is_concerned) {
    constexpr std::size_t kServersMax = 2;
    Found errors = teller.find(
        Kind::DiskFails, [&](const Moment& m) { return is_concerned || teller.names(m.server); });
    const auto is_of_subject = [&](const Moment* m) {
        return std::ranges::count(teller.subject().servers, m->server) > 0;
    };
    std::ranges::reverse(errors);
    std::stable_partition(errors.begin(), errors.end(), is_of_subject);
    std::set<ServerId> told;
    for (const Moment* m : errors) {
        if (told.size() == kServersMax || !told.insert(m->server).second) continue;
        const bool is_main = is_of_subject(m) || (is_concerned && told.size() == 1);
        tell_fault(teller, is_main ? Teller::Wrong : Teller::Main, *m);
    }
}

// The last such crash of each server of the finding, or else the last one of any server.
void tell_lost_data(Teller& teller) {
    const Found all = teller.find(Kind::Down, [](const Moment& m) { return !m.words.empty(); });
    std::map<ServerId, const Moment*> last;
    for (const Moment* m : all) {
        if (std::ranges::count(teller.subject().servers, m->server) > 0) last[m->server] = m;
    }
    if (last.empty() && !all.empty()) tell_fault(teller, Teller::Detail, *all.back());
    for (const auto& [server, m] : last) tell_fault(teller, Teller::Main, *m);
}

void tell_needed_faults(Teller& teller, const ProvedFaults& proved) {
    for (const ProvedFaults::Fault& fault : proved.needed) {
        const TraceEvent* line = line_of(teller.course(), fault);
        if (line == nullptr) continue;
        const Moment* m = effect_of(teller, *line, fault.words);
        const bool loses_data = m != nullptr && m->kind == Kind::Down && !m->words.empty();
        StoryStep& step =
            m != nullptr ? tell_fault(teller, loses_data ? Teller::Main : Teller::Needed, *m)
                         : teller.choose(Teller::Needed, {"scenario", fault.words, line->number},
                                         {line->number, line->server});
        step.is_needed = true;
    }
}

}  // namespace wavetank
