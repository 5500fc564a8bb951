// Each kind of finding has its parts, and its kinds of faults that can explain it.
#include "sim/explain/story.h"

#include <algorithm>
#include <iterator>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/simulation.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using Found = Teller::Found;

constexpr std::size_t kFaultsMax = 3;
constexpr std::size_t kStoryMin = 4;

// What an oracle looks at.
enum class About : uint8_t {
    Entries,
    Elections,
    Disks,
    Reads,
    Members,
    Snapshots,
    Commands,
    Progress,
    Messages,
    Timers,
    Run,  // all servers, for example if a scenario expects too much
};

struct Chain {
    About about;
    std::vector<void (*)(Teller&)> parts;
    std::vector<FaultKind> faults;  // those that can explain it; crashes always can
    // What deposed the leader before is a part of it.
    bool explains_elections = false;
};
const Chain& chain_of(About about) {
    using enum FaultKind;
    static const Chain kChains[] = {
        {About::Entries, {tell_entry, tell_leader, tell_server}, {Network, Disk}},
        {About::Elections, {tell_votes, tell_link, tell_server}, {Network, Disk}, true},
        {About::Disks, {tell_writes, tell_entry_or_votes, tell_server}, {Disk}},
        {About::Reads, {tell_read, tell_leader, tell_entry}, {Network, Clock, Stall, Disk}},
        {About::Members, {tell_members, tell_leader}, {}},
        {About::Snapshots, {tell_link, tell_server, tell_leader}, {Disk}},
        {About::Commands, {tell_commands, tell_server}, {Network}},
        {About::Progress, {tell_waiting, tell_leader}, {Network, Disk, Stall}},
        {About::Messages, {tell_link, tell_entry, tell_leader}, {Network}},
        {About::Timers, {tell_votes, tell_server}, {Network, Clock, Stall, Disk}},
        {About::Run, {tell_last_leaders}, {Network, Disk, Clock, Stall}, true},
    };
    return kChains[static_cast<std::size_t>(about)];
}

About about(std::string_view oracle) {
    static constexpr std::pair<std::string_view, About> kOracles[] = {
        {kAckTruth, About::Messages},
        {kAcknowledgedWrites, About::Commands},
        {kActiveConfiguration, About::Members},
        {kAnswers, About::Messages},
        {kApplying, About::Disks},
        {kBounds, About::Messages},
        {kBroadcasts, About::Messages},
        {kClientRules, About::Commands},
        {kDiskWork, About::Disks},
        {kFlow, About::Messages},
        {kLeaseUse, About::Reads},
        {kLostVotes, About::Elections},
        {kMembershipSteps, About::Members},
        {kCandidacy, About::Elections},
        {kCompaction, About::Snapshots},
        {kElectionSafety, About::Elections},
        {kElectionTimeout, About::Timers},
        {kEntryTime, About::Timers},
        {kEqualsPrefix, About::Snapshots},
        {kExactlyOnce, About::Commands},
        {kHeartbeats, About::Timers},
        {kLaterTerm, About::Elections},
        {kLeaderWork, About::Messages},
        {kLeaseExclusivity, About::Reads},
        {kLogSearch, About::Messages},
        {kMessageTruth, About::Messages},
        {kMonotonic, About::Disks},
        {kOutcomeTruth, About::Commands},
        {kPersistBeforeSend, About::Disks},
        {kQuorumCheck, About::Timers},
        {kReadIndex, About::Reads},
        {kRecovery, About::Disks},
        {kRefusals, About::Messages},
        {kRefusedMessage, About::Messages},
        {kRepetition, About::Messages},
        {kReplies, About::Reads},
        {kRequests, About::Commands},
        {kRoleEdges, About::Elections},
        {kSessionRules, About::Commands},
        {kConfigurationSafety, About::Members},
        {kStickiness, About::Elections},
        {kTransfers, About::Snapshots},
        {kSnapshotTruth, About::Snapshots},
        {kVoteTruth, About::Elections},
        {kWriteTruth, About::Disks},
        {"application", About::Run},
        {"equality", About::Run},
        {"linearizability", About::Reads},
        {"liveness", About::Progress},
        {"progress", About::Run},
        {"service", About::Progress},
        {"timeline", About::Run},
    };
    const auto* found = std::find_if(std::begin(kOracles), std::end(kOracles),
                                     [&](const auto& each) { return each.first == oracle; });
    return found == std::end(kOracles) ? About::Entries : found->second;
}

// What the server was doing when it was found to be wrong: the message that arrived, or its timer.
void tell_cause(Teller& teller) {
    const uint64_t end = teller.end();
    if (const Said* said = teller.cause()) {
        if (said->kind == Said::Kind::Request) return teller.choose_sent(Teller::Main, *said);
        const std::deque<Said>& all = teller.course().messages.all();
        const bool late = std::any_of(all.begin(), all.end(), [&](const Said& other) {
            return other.from == said->from && other.to == said->to && other.first > said->last &&
                   other.first_came > 0 && other.first_came < end;
        });
        std::string what = phrase("receives {}from {}: {}", said->came > 1 ? "again " : "",
                                  words_of(said->from), said->words);
        if (late) what += phrase(" (late, sent in event {})", said->last);
        Fact fact{words_of(said->to), std::move(what), end};
        fact.subject.servers = {said->to.server, said->from.server};
        teller.choose(Teller::Main, std::move(fact), {end, said->to.server});
        return;
    }
    const Course::Cause& cause = teller.course().cause;
    if (cause.event != end || cause.words == nullptr) return;
    teller.choose(Teller::Main, {phrase("server {}", cause.server), cause.words, end},
                  {end, cause.server});
}

std::string deed_of(const Moment& m) {
    return m.kind == Kind::Down    ? "crashes"
           : m.kind == Kind::Up    ? "starts again"
           : m.kind == Kind::Wiped ? "loses its disk"
                                   : m.words;
}

// A fault can only explain what follows it, and what it has touched.
bool may_explain(const Teller& teller, const Moment& m, const std::vector<FaultKind>& kinds,
                 uint64_t beginning) {
    const auto is_kind = [&](FaultKind kind) {
        return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
    };
    if (m.event == 0 || m.event > teller.end()) return false;
    switch (m.kind) {
        case Kind::Wiped:
        case Kind::DiskFails:
            return is_kind(FaultKind::Disk) && teller.names(m.server);
        case Kind::Down:
        case Kind::Up:
            return m.event >= beginning && teller.names(m.server);
        case Kind::Fault:
            if (m.event < beginning || !is_kind(m.fault)) return false;
            if (m.server) return teller.names(m.server);
            return m.concerned.empty() ||
                   std::any_of(m.concerned.begin(), m.concerned.end(),
                               [&](ServerId id) { return teller.names(id); });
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
std::vector<Found> faults_of(const Teller& teller, const std::vector<FaultKind>& kinds,
                             uint64_t beginning) {
    std::vector<Found> faults;
    for (const Moment& m : teller.course().moments) {
        if (!may_explain(teller, m, kinds, beginning)) continue;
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

// The last ones matter most.
void tell_faults(Teller& teller, const std::vector<FaultKind>& kinds, uint64_t beginning) {
    const std::vector<Found> faults = faults_of(teller, kinds, beginning);
    const std::size_t count = std::min(faults.size(), kFaultsMax);
    const std::size_t from = teller.end() == UINT64_MAX ? 0 : faults.size() - count;
    for (std::size_t i = from; i < from + count; ++i) {
        const Found& deeds = faults[i];
        std::string what = deed_of(*deeds.front());
        for (std::size_t next = 1; next < deeds.size(); ++next) {
            what += next + 1 == deeds.size() ? " and " : ", ";
            what += deed_of(*deeds[next]);
        }
        const Moment& first = *deeds.front();
        if (deeds.back()->event != first.event) what += phrase(" in event {}", deeds.back()->event);
        if (!first.server && deeds.back()->event != first.event) {
            what =
                phrase("{}; {} in event {}", first.words, deeds.back()->words, deeds.back()->event);
        }
        const bool of_disk = first.kind == Kind::DiskFails || first.kind == Kind::Wiped;
        StoryStep& step = teller.choose(of_disk ? Teller::Main : Teller::Fault, {&first}, what);
        if (!first.server)
            step.fact.who = first.fault == FaultKind::Network ? "network" : "cluster";
    }
}

}  // namespace

std::vector<StoryStep> steps_of(const Course& course, const Finding* finding) {
    Teller teller(course, finding);
    if (finding == nullptr) {
        for (const Moment* m : teller.find(Kind::Leads, [](const Moment&) { return true; })) {
            teller.name(m->server);
            if (teller.size() + kFaultsMax < kStoryMax) tell_leader_of(teller, m->term);
        }
        tell_faults(teller,
                    {FaultKind::Network, FaultKind::Clock, FaultKind::Disk, FaultKind::Stall}, 0);
        return teller.steps();
    }
    const Chain& chain = chain_of(about(finding->oracle));
    tell_cause(teller);
    const bool old_messages = tell_old_messages(teller);
    for (const auto part : chain.parts) part(teller);
    uint64_t beginning = teller.beginning();
    if (chain.explains_elections) {
        const Found led =
            teller.find(Kind::Leads, [&](const Moment& m) { return m.event < teller.beginning(); });
        beginning = led.empty() ? 0 : led.back()->event;
    }
    std::vector<FaultKind> faults = chain.faults;
    // What may have delayed them.
    if (old_messages) faults.insert(faults.end(), {FaultKind::Network, FaultKind::Stall});
    tell_faults(teller, faults, beginning);
    // A short story also says how the cluster came into its state.
    for (const auto part : {tell_members, tell_leader}) {
        if (teller.size() < kStoryMin) part(teller);
    }
    if (teller.size() == 1) {
        tell_server(teller);
        tell_faults(teller, faults, 0);
    }
    return teller.steps();
}

std::vector<Fact> story_of(const Setup& setup, uint64_t seed, const Finding& finding) {
    if (finding.event == 0) return {};
    Moments moments;
    Setup unjudged = setup;
    unjudged.oracles = false;
    Simulation simulation(unjudged, seed, {.trace = &moments, .observer = &moments});
    simulation.run_until(finding.event);
    std::vector<Fact> facts;
    for (StoryStep& step : steps_of(moments.all(), &finding)) {
        facts.push_back(std::move(step.fact));
    }
    return facts;
}

}  // namespace wavetank
