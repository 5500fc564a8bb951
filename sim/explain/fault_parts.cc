// The faults of a story. Each is one step, which says how long the fault has lasted.
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <span>
#include <utility>

#include "core/base/text.h"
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

// Null unless this crash, or the loss of this disk, has taken the missed write from its server.
const CopyChange* loss_by(const Teller& teller, const Moment& m) {
    if (m.kind != Kind::Down && m.kind != Kind::Wiped) return nullptr;
    for (const CopyChange& change : teller.course().missed_write.changes()) {
        if (change.is_loss() && change.server == m.server && change.event == m.event)
            return &change;
    }
    return nullptr;
}

std::string words_of_fault(const Teller& teller, const Moment& m, bool of_several) {
    const Course& course = teller.course();
    const std::string time = course.time_between(m.event, std::min(m.ended, teller.end()));
    const bool lasts = m.ended == Moment::kInForce;
    const CopyChange* loss = loss_by(teller, m);
    if (m.kind == Kind::Wiped) {
        return phrase("{}{}", of_several ? "lose their disks" : "loses its disk",
                      loss != nullptr ? ", and so that write" : "");
    }
    if (m.kind == Kind::Down) {
        std::string crash = (of_several ? "crash" : "crashes") +
                            (m.words.empty() ? "" : ", which loses " + m.words);
        if (loss != nullptr && loss->kind == CopyChange::Kind::LosesInStart)
            return crash + "; the next start removes that write";
        if (loss != nullptr)
            return crash + (m.words.empty() ? ", which loses that write" : ", and so that write");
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
    const auto words = [&](const Moment& m) { return words_of_fault(teller, m, false); };
    Found alike = teller.find(fault.kind, [&](const Moment& m) {
        return m.event == fault.event && words(m) == words(fault) &&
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

// The last crash of the server up to this event, if it has lost data.
void tell_crash_before(Teller& teller, ServerId server, uint64_t event) {
    const Found crashes = teller.find(
        Kind::Down, [&](const Moment& m) { return m.server == server && m.event <= event; });
    if (!crashes.empty() && !crashes.back()->words.empty())
        tell_fault(teller, Teller::Main, *crashes.back());
}

// One step for all these servers, at the event of the first one.
void tell_changes(Teller& teller, Teller::Weight weight, std::span<const CopyChange> changes,
                  const char* of_one, const char* of_several, const std::string& rest) {
    std::vector<Moment> places;
    for (const CopyChange& change : changes)
        places.push_back({.kind = Kind::Fault, .event = change.event, .server = change.server});
    if (places.empty()) return;
    Found found;
    for (const Moment& place : places) found.push_back(&place);
    const auto is_first = [&](const Moment& m) { return m.server == places.front().server; };
    teller.choose(weight, found,
                  (std::ranges::all_of(places, is_first) ? of_one : of_several) + rest);
}

// The last ones share a step, if the story has no room for each. False if there are none.
bool tell_losses_of_write(Teller& teller) {
    constexpr std::size_t kStepsMax = 4;
    Found faults;
    for (const Moment& m : teller.course().moments) {
        if (teller.precedes_end(m) && loss_by(teller, m) != nullptr) faults.push_back(&m);
    }
    const std::size_t size_max = teller.size() + kStepsMax - 1;
    std::vector<CopyChange> rest;
    std::set<uint64_t> events;
    uint64_t told = 0;
    for (const Moment* m : faults) {
        const bool is_last = rest.empty() && m->event == faults.back()->event;
        if (teller.size() < size_max || m->event == std::exchange(told, 0) || is_last) {
            tell_fault(teller, Teller::Wrong, *m);
            told = m->event;
        } else {
            rest.push_back(*loss_by(teller, *m));
            events.insert(m->event);
        }
    }
    tell_changes(teller, Teller::Wrong, rest, "loses", "lose",
                 fmt::format(" that write by the faults of events {}", fmt::join(events, ", ")));
    return !faults.empty();
}

// For example "25 days ahead".
std::string words_of_offset(Duration ahead) {
    const Duration size = magnitude(ahead);
    const auto minutes = static_cast<uint64_t>(size.nanos / seconds(60).nanos);
    constexpr uint64_t kHour = 60;
    constexpr uint64_t kDay = 24 * kHour;
    const std::string time = minutes >= 2 * kDay ? phrase("{} days", (minutes + kDay / 2) / kDay)
                             : minutes >= 2 * kHour
                                 ? phrase("{} hours", (minutes + kHour / 2) / kHour)
                                 : rounded(size);
    return time + (ahead < Duration() ? " behind" : " ahead");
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

void tell_last_faults(Teller& teller) {
    constexpr std::size_t kFaultsMax = 6;
    const Course& course = teller.course();
    const std::size_t size_max = teller.size() + kFaultsMax;
    std::size_t commands = 0;  // they are frequent, and would hide one long fault
    for (auto m = course.moments.rbegin(); m != course.moments.rend(); ++m) {
        const bool is_repair = course.recovery != 0 && m->event >= course.recovery;
        if (!is_fault(*m) || is_repair || teller.size() >= size_max) continue;
        const bool is_command = m->kind == Kind::Fault && m->fault == FaultKind::Command;
        if (!is_command || ++commands <= kFaultsMax / 2) tell_fault(teller, Teller::Fault, *m);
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

void tell_last_crash(Teller& teller, ServerId server) {
    const Found crashes =
        teller.find(Kind::Down, [&](const Moment& m) { return m.server == server; });
    if (!crashes.empty()) tell_fault(teller, Teller::Main, *crashes.back());
}

void tell_lost_data(Teller& teller) {
    const Subject& subject = teller.subject();
    if (!subject.indexes.empty()) {
        const LogIndex index = std::ranges::max(subject.indexes);
        std::set<ServerId> holders;
        for (const Moment& m : teller.course().moments) {
            if (m.from > index || !teller.precedes_end(m)) continue;
            if (m.kind == Kind::Appends && index <= m.to) holders.insert(m.server);
            if (m.kind != Kind::Removes && m.kind != Kind::Loses) continue;
            if (holders.erase(m.server) > 0 && m.kind == Kind::Loses && !m.damaged)
                tell_crash_before(teller, m.server, m.event);
        }
    }
    std::map<ServerId, uint64_t> last_restarts;
    for (const Transition& t : teller.course().inputs.transitions()) {
        const bool lacks_vote =
            t.after.term == t.before.term && t.before.vote && t.after.vote != t.before.vote;
        const bool is_named = std::ranges::contains(subject.servers, t.server) &&
                              std::ranges::contains(subject.terms, t.before.term);
        if (t.restart && is_named && (t.after.term < t.before.term || lacks_vote))
            last_restarts[t.server] = t.restart;
    }
    for (const auto& [server, restart] : last_restarts) tell_crash_before(teller, server, restart);
}

bool tell_missed_write(Teller& teller) {
    using enum CopyChange::Kind;
    const FollowedWrite& write = teller.course().missed_write;
    const auto of_kind = [&](CopyChange::Kind kind) {
        std::vector<CopyChange> changes = write.changes();
        std::erase_if(changes, [&](const CopyChange& change) { return change.kind != kind; });
        return changes;
    };
    const std::vector<CopyChange> stores = of_kind(Stores);
    const auto follows = [&](const Moment& m) { return m.event >= write.asked(); };
    const bool is_safe =
        stores.size() == write.changes().size() && teller.find(Kind::Down, follows).empty();
    if (write.asked() == 0 || is_safe) return false;
    if (stores.empty()) {
        const char* why = write.is_too_short() ? "its value is too short to find it in a file"
                          : write.has_twin()   ? "no file has got its bytes while its client waited"
                                               : "its bytes were seen in no file";
        teller.choose(
            Teller::Wrong,
            {"not known", phrase("who has stored {}; {}", write.words(), why), write.asked()},
            {write.asked(), {}});
        return false;
    }
    std::set<std::string> paths;
    for (const CopyChange& each : stores) paths.insert(printable(each.path));
    const bool is_unsure = std::ranges::any_of(stores, &CopyChange::may_be_other);
    tell_changes(teller, Teller::Wrong, stores, "stores", "store",
                 phrase(" {}{} in '{}'{}", write.words(), is_unsure ? ", or an equal one," : "",
                        *paths.begin(), paths.size() > 1 ? " or another file" : ""));
    tell_changes(teller, Teller::Cause, of_kind(Removes), "has", "have",
                 " removed that write from the files");
    std::vector<CopyChange> kept;
    for (const ServerId server : write.holders()) kept.push_back({Stores, server, teller.end()});
    tell_changes(teller, Teller::Cause, kept, "has", "have", " that write in a file");
    return tell_losses_of_write(teller);
}

void tell_wrong_clocks(Teller& teller, Teller::Weight weight) {
    const std::map<ServerId, Duration>& clocks = teller.course().clocks;
    const Duration large = std::max(seconds(1), teller.course().election_timeout);
    std::vector<std::string> parts;
    bool differ = false;
    for (const auto& [server, ahead] : clocks) {
        differ |= magnitude(ahead - clocks.begin()->second) >= large;
        if (magnitude(ahead) * 2 >= large)
            parts.push_back(phrase("server {} is {}", server, words_of_offset(ahead)));
    }
    if (!differ) return;
    teller.choose(weight, {"clocks", fmt::format("{}", fmt::join(parts, ", ")), teller.end()},
                  {teller.end(), {}});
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
