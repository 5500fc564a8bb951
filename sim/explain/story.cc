// Each kind of finding has its parts, and its kinds of faults that can explain it.
#include "sim/explain/story.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using Found = Teller::Found;

constexpr std::size_t kFaultsMax = 3;
constexpr std::size_t kStoryMin = 4;

// The votes of a term matter only to its candidates.
void tell_own_campaign(Teller& teller) {
    const Subject& subject = teller.subject();
    const Found own = teller.find(Kind::Campaigns, [&](const Moment& m) {
        return !subject.servers.empty() && m.server == subject.servers.front() &&
               std::ranges::count(subject.terms, m.term) > 0;
    });
    own.empty() ? tell_leader(teller) : tell_votes(teller);
}

struct Chain {
    RuleTopic about;
    std::vector<void (*)(Teller&)> parts;
    std::vector<FaultKind> faults;  // those that can explain it; crashes always can
    // What deposed the leader before is a part of it.
    bool explains_elections = false;
};
const Chain& chain_of(RuleTopic about) {
    using enum FaultKind;
    static const Chain kChains[] = {
        {RuleTopic::Entries, {tell_entry, tell_leader, tell_server}, {Network, Disk}},
        {RuleTopic::Elections, {tell_votes, tell_link, tell_server}, {Network, Disk}, true},
        {RuleTopic::Disks, {tell_writes, tell_entry_or_votes, tell_server}, {Disk}},
        {RuleTopic::Reads, {tell_read, tell_leader, tell_entry}, {Network, Clock, Stall, Disk}},
        {RuleTopic::Members, {tell_members, tell_leader}, {}},
        {RuleTopic::Snapshots,
         {tell_last_piece, tell_link, tell_snapshots, tell_server, tell_leader},
         {Disk}},
        {RuleTopic::Commands, {tell_commands, tell_server}, {Network}},
        {RuleTopic::Progress, {tell_waiting, tell_snapshots, tell_leader}, {Network, Disk, Stall}},
        {RuleTopic::Messages, {tell_link, tell_entry, tell_leader}, {Network}},
        {RuleTopic::Timers, {tell_own_campaign, tell_server}, {Network, Clock, Stall, Disk}},
        {RuleTopic::Run, {tell_last_leaders}, {Network, Disk, Clock, Stall}, true},
    };
    return kChains[static_cast<std::size_t>(about)];
}

// The same commands have given other states or replies.
bool blames_application(std::string_view oracle) {
    return oracle == kEqualityRule || oracle == kStateMachineSafety || oracle == kEqualsPrefix ||
           oracle == kReplies;
}

std::string deed_of(const Moment& m, bool of_several) {
    if (m.kind == Kind::Down) {
        return (of_several ? "crash" : "crashes") +
               (m.words.empty() ? "" : ", which loses " + m.words + ",");
    }
    if (m.kind == Kind::Up) return of_several ? "start again" : "starts again";
    if (m.kind == Kind::Wiped) return of_several ? "lose their disks" : "loses its disk";
    return of_several ? "each " + m.words : m.words;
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

// The faults that a story may tell.
struct Suspects {
    std::vector<FaultKind> kinds;
    uint64_t beginning = 0;
    bool delays_count = true;     // otherwise a fault of the network must have lost a message
    bool old_disks_count = true;  // a disk that a server of the finding has lost at any time
};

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
    if (!teller.precedes_end(m)) return false;
    const bool is_recent = m.event >= suspects.beginning;
    switch (m.kind) {
        case Kind::Wiped:
            return (is_recent && teller.names(m.server)) || held_subject(teller, m) ||
                   (suspects.old_disks_count &&
                    std::ranges::count(teller.subject().servers, m.server) > 0);
        case Kind::DiskFails:
            return is_kind(FaultKind::Disk) && teller.names(m.server);
        case Kind::Down:
        case Kind::Up:
            return is_recent && teller.names(m.server);
        case Kind::Fault:
            if (!is_recent || !is_kind(m.fault)) return false;
            if (m.server) return teller.names(m.server);
            if (m.concerned.empty()) return true;
            if (m.fault == FaultKind::Network && !suspects.delays_count &&
                !loses_a_message(teller, m)) {
                return false;
            }
            return std::ranges::any_of(m.concerned, [&](ServerId id) { return teller.names(id); });
        default:
            return false;
    }
}

// True if `next` ends the fault `last`, or happens to the same server in the same event.
bool goes_on(const Moment& last, const Moment& next) {
    if (last.server != next.server) return false;
    if (last.event == next.event) return true;
    if (last.kind == Kind::Down) return next.kind == Kind::Up;
    const bool are_faults = last.kind == Kind::Fault && next.kind == Kind::Fault;
    if (!are_faults || last.fault != next.fault) return false;
    return next.fault == FaultKind::Stall || (!next.server && next.concerned.empty());
}

// Groups of moments, each with a fault and its end. Of equal faults, only the last one counts.
std::vector<Found> faults_of(const Teller& teller, const Suspects& suspects) {
    std::vector<Found> faults;
    for (const Moment& m : teller.course().moments) {
        if (!may_explain(teller, m, suspects)) continue;
        if (!faults.empty() && goes_on(*faults.back().back(), m)) {
            // Of the ends of several partitions, the last one is told.
            Found& deeds = faults.back();
            const bool again = m.kind == Kind::Fault && deeds.back()->words == m.words;
            if (again && deeds.size() > 1) deeds.pop_back();
            deeds.push_back(&m);
            continue;
        }
        // The end of a fault that is not told.
        if (m.kind == Kind::Fault && !m.server && m.concerned.empty()) continue;
        std::erase_if(faults, [&](const Found& known) {
            const Moment& first = *known.front();
            return m.kind == Kind::Fault && first.server == m.server && first.words == m.words;
        });
        faults.emplace_back();
        if (m.kind == Kind::Up) {
            const Found crashes = teller.find(Kind::Down, [&](const Moment& down) {
                return down.server == m.server && down.event < m.event;
            });
            if (!crashes.empty()) faults.back().push_back(crashes.back());
        }
        faults.back().push_back(&m);
    }
    return faults;
}

std::string deeds_in_words(const Found& deeds, bool of_several) {
    const Moment& first = *deeds.front();
    const bool lasts = deeds.back()->event != first.event;
    if (!first.server && lasts) {
        return phrase("{}; {} in event {}", first.words, deeds.back()->words, deeds.back()->event);
    }
    std::string what = deed_of(first, of_several);
    for (std::size_t next = 1; next < deeds.size(); ++next) {
        what += next + 1 == deeds.size() ? " and " : what.ends_with(',') ? " " : ", ";
        what += deed_of(*deeds[next], of_several);
    }
    if (what.ends_with(',')) what.pop_back();
    return lasts ? what + phrase(" in event {}", deeds.back()->event) : what;
}

// The last ones matter most. The same fault of several servers in one event is one step.
void tell_faults(Teller& teller, const Suspects& suspects) {
    struct Alike {
        Found deeds;   // of the first server
        Found firsts;  // of each server
    };
    std::vector<Alike> faults;
    for (const Found& deeds : faults_of(teller, suspects)) {
        const auto is_alike = [&](const Alike& known) {
            return deeds.front()->server && known.deeds.front()->event == deeds.front()->event &&
                   deeds_in_words(known.deeds, false) == deeds_in_words(deeds, false);
        };
        auto found = std::ranges::find_if(faults, is_alike);
        if (found == faults.end()) found = faults.insert(found, {deeds, {}});
        found->firsts.push_back(deeds.front());
    }
    if (faults.empty()) return;
    // All faults of an event are told, or none.
    const auto event_of = [&](std::size_t i) { return faults[i].deeds.front()->event; };
    const std::size_t count = std::min(faults.size(), kFaultsMax);
    const std::size_t from = teller.end() == UINT64_MAX ? 0 : faults.size() - count;
    for (std::size_t i = 0; i < faults.size(); ++i) {
        const bool is_told = (i >= from && i < from + count) || event_of(i) == event_of(from);
        if (!is_told) continue;
        const Moment& first = *faults[i].deeds.front();
        const bool of_disk = first.kind == Kind::DiskFails || first.kind == Kind::Wiped ||
                             (first.kind == Kind::Down && !first.words.empty());
        StoryStep& step =
            teller.choose(of_disk ? Teller::Main : Teller::Fault, faults[i].firsts,
                          deeds_in_words(faults[i].deeds, faults[i].firsts.size() > 1));
        if (!first.server)
            step.fact.who = first.fault == FaultKind::Network ? "network" : "cluster";
    }
}

// Lost data may do its harm long after the crash. So the last such crash of each server of the
// finding is told, or else the last one of any server.
void tell_lost_data(Teller& teller) {
    const Found all = teller.find(Kind::Down, [](const Moment& m) { return !m.words.empty(); });
    std::map<ServerId, const Moment*> last;
    for (const Moment* m : all) {
        if (std::ranges::count(teller.subject().servers, m->server) > 0) last[m->server] = m;
    }
    if (last.empty() && !all.empty()) last[all.back()->server] = all.back();
    for (const auto& [server, m] : last) {
        if (!teller.has({m->event, server}))
            teller.choose(Teller::Main, {m}, deeds_in_words({m}, false));
    }
}

// Returns true if the finding is about a storage, and its story needs nothing but the faults.
bool tell_only_storage(Teller& teller, const Finding& finding) {
    if (finding.oracle == kRecovery) return tell_storage(teller);
    if (finding.oracle != kStorageGrowth) return false;
    tell_freeing_writes(teller);
    tell_state(teller);
    return true;
}

// A bad value may be much older than the event in which it shows.
void tell_origins(Teller& teller, std::string_view oracle) {
    if (oracle == kEqualsPrefix || oracle == kSnapshotTruth) tell_snapshot_origins(teller);
    if (oracle == kLeaderCompleteness) tell_deciding_votes(teller);
    if (oracle == kRequests || oracle == kStateMachineSafety) tell_machine_steps(teller);
    if (oracle == kLinearizabilityRule) tell_repeated_command(teller);
    if (oracle != kBackupTruth) return;
    for (const TraceEvent& line : teller.course().faults_and_steps) {
        if (line.number != teller.end() || line.fault != FaultKind::Request) continue;
        teller.choose(Teller::Cause, {"cluster", line.words, line.number},
                      {line.number, line.server});
    }
    teller.choose(Teller::Cause, {"operator", "gets this result of its command", teller.end()},
                  {teller.end(), {}});
}

Suspects suspects_for(const Teller& teller, std::string_view oracle, bool old_messages) {
    const RuleTopic topic = row_of_rule(oracle).topic;
    const Chain& chain = chain_of(topic);
    Suspects suspects{.kinds = chain.faults, .beginning = teller.beginning()};
    if (chain.explains_elections) {
        const Found led =
            teller.find(Kind::Leads, [&](const Moment& m) { return m.event < teller.beginning(); });
        suspects.beginning = led.empty() ? 0 : led.back()->event;
    }
    // These rules are about what a server does with its inputs, however they came about.
    if (kind_of(oracle) == RuleKind::Conformance) std::erase(suspects.kinds, FaultKind::Network);
    // What may have delayed them.
    if (old_messages) {
        suspects.kinds.insert(suspects.kinds.end(), {FaultKind::Network, FaultKind::Stall});
    }
    suspects.delays_count =
        old_messages || (topic != RuleTopic::Messages && topic != RuleTopic::Commands);
    suspects.old_disks_count = topic == RuleTopic::Elections || topic == RuleTopic::Progress;
    return suspects;
}

}  // namespace

std::vector<StoryStep> steps_of(const Course& course, const Finding* finding, bool of_application) {
    Teller teller(course, finding);
    if (finding == nullptr) {
        for (const Moment* m : teller.find(Kind::Leads, [](const Moment&) { return true; })) {
            teller.name(m->server);
            if (teller.size() + kFaultsMax < kStoryMax) tell_leader_of(teller, m->term);
        }
        tell_faults(teller,
                    {{FaultKind::Network, FaultKind::Clock, FaultKind::Disk, FaultKind::Stall}});
        return teller.steps();
    }
    // The application has been tried alone, and the finding has its commands.
    if (finding->oracle == kApplicationRule) return {};
    tell_proved_faults(teller, finding->proved);
    const bool guesses_faults = !finding->proved.others_are_needless;
    if (tell_only_storage(teller, *finding)) {
        if (guesses_faults) tell_faults(teller, {{FaultKind::Disk}, teller.beginning()});
        return teller.steps();
    }
    if (finding->site == kDeadlockSite) {
        tell_snapshots(teller);
        tell_leader(teller);
        return teller.steps();
    }
    if (const std::optional<Fact>& other = course.other_state;
        other && finding->oracle == kStateMachineSafety) {
        teller.choose(Teller::Cause, *other, {other->event, other->subject.servers.front()});
        tell_snapshots(teller);
    }
    if (of_application && blames_application(finding->oracle)) {
        if (finding->oracle != kReplies) tell_last_commands(teller);
        if (finding->oracle == kEqualsPrefix) tell_snapshot_origins(teller);
        tell_snapshots(teller);
        return teller.steps();
    }
    const RuleTopic topic = row_of_rule(finding->oracle).topic;
    const Chain& chain = chain_of(topic);
    const bool dies = ends_process(finding->oracle);
    if (dies) tell_state(teller);
    if (finding->oracle == kTesterRule) tell_last_snapshot_call(teller);
    // The event in which a time is over has decided nothing.
    if (!dies && finding->oracle != kLivenessRule) tell_cause(teller);
    if (topic != RuleTopic::Progress && topic != RuleTopic::Run) tell_interruptions(teller);
    const std::size_t steps_of_cause = teller.size();
    tell_origins(teller, finding->oracle);
    const bool old_messages = tell_old_messages(teller);
    if (topic != RuleTopic::Run) tell_open_requests(teller);
    for (const auto part : chain.parts) part(teller);
    const RuleKind kind = kind_of(finding->oracle);
    const bool stands = topic == RuleTopic::Progress || finding->oracle == kProgressRule;
    stands ? tell_standstill(teller) : tell_last_changes(teller, topic);
    if (topic == RuleTopic::Commands) tell_client(teller);
    tell_held_goroutines(teller);
    const bool waits =
        kind == RuleKind::Liveness || (finding->oracle == kTimelineRule && !tell_last_news(teller));
    waits && !dies ? tell_repeats(teller) : tell_irregularities(teller);
    Suspects suspects = suspects_for(teller, finding->oracle, old_messages);
    if (guesses_faults) tell_faults(teller, suspects);
    if (guesses_faults && kind == RuleKind::Safety) tell_lost_data(teller);
    // A short story also says how the cluster came into its state.
    for (const auto part : {tell_members, tell_leader}) {
        if (teller.size() < kStoryMin) part(teller);
    }
    if (teller.size() == std::max<std::size_t>(steps_of_cause, 1)) {
        tell_server(teller);
        suspects.beginning = 0;
        if (guesses_faults) tell_faults(teller, suspects);
    }
    return teller.steps();
}

bool runs_application(const Setup& setup) {
    return setup.judged_by_log;
}

std::vector<Fact> story_of(const Setup& setup, uint64_t seed, const Finding& finding) {
    if (finding.event == 0) return {};
    Moments moments;
    moments.expect(finding.proved);
    Setup unjudged = setup;
    unjudged.oracles = false;
    Simulation simulation(unjudged, seed, {.trace = &moments, .observer = &moments});
    simulation.run_until(finding.event);
    std::vector<Fact> facts;
    for (StoryStep& step : steps_of(moments.all(), &finding, runs_application(setup))) {
        std::vector<ServerId>& servers = step.fact.subject.servers;
        for (const ServerEvent& place : step.places) {
            if (place.server && std::ranges::count(servers, place.server) == 0)
                servers.push_back(place.server);
        }
        facts.push_back(std::move(step.fact));
    }
    return facts;
}

}  // namespace wavetank
