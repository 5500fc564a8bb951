// Each kind of finding has its parts, and its kinds of faults that can explain it.
#include "sim/explain/story.h"

#include <algorithm>

#include "sim/explain/teller.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using Kind = Moment::Kind;
using Found = Teller::Found;

// See Finding::site.
constexpr std::string_view kStorageDefectSite = "judge/on_storage_defect";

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
        {RuleTopic::Reads,
         {tell_read, tell_leader, tell_entry},
         {Network, Clock, Stall, Disk, Command}},
        {RuleTopic::Members, {tell_members, tell_leader}, {}},
        {RuleTopic::Snapshots,
         {tell_last_piece, tell_link, tell_snapshots, tell_server, tell_leader},
         {Disk}},
        {RuleTopic::Commands, {tell_commands, tell_server}, {Network}},
        {RuleTopic::Progress, {tell_leader}, {}},
        {RuleTopic::Messages, {tell_link, tell_entry, tell_leader}, {Network}},
        {RuleTopic::Timers, {tell_own_campaign, tell_server}, {Network, Clock, Stall, Disk}},
        {RuleTopic::Run, {tell_last_leaders}, {Network, Disk, Clock, Stall, Command}, true},
    };
    return kChains[static_cast<std::size_t>(about)];
}

// The same commands have given other states or replies.
bool blames_application(std::string_view oracle) {
    return oracle == kEqualityRule || oracle == kStateMachineSafety || oracle == kEqualsPrefix ||
           oracle == kReplies;
}

// Returns true if the finding is about a storage, and its story needs nothing but the faults.
bool tell_only_storage(Teller& teller, const Finding& finding) {
    if (finding.oracle == kRecovery) return tell_storage(teller);
    const bool is_of_storage = finding.oracle == kBounds && finding.site == kStorageDefectSite;
    if (finding.oracle != kStorageGrowth && !is_of_storage) return false;
    tell_freeing_writes(teller);
    tell_checkpoints(teller);
    return true;
}

// A bad value may be much older than the event in which it shows.
void tell_origins(Teller& teller, std::string_view oracle) {
    if (oracle == kEqualsPrefix || oracle == kSnapshotTruth) tell_snapshot_origins(teller);
    if (oracle == kRequests || oracle == kStateMachineSafety) tell_machine_steps(teller);
    if (oracle == kDurableQuorum || oracle == kStateMachineSafety) tell_claim_of_entry(teller);
    if (oracle == kLinearizabilityRule) tell_repeated_command(teller);
    if (oracle == kQuorumCheck) tell_silent_voters(teller);
    if (oracle == kLeaderWork) tell_wait_for_lease(teller);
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
    if (old_messages)
        suspects.kinds.insert(suspects.kinds.end(), {FaultKind::Network, FaultKind::Stall});
    suspects.delays_count =
        old_messages || (topic != RuleTopic::Messages && topic != RuleTopic::Commands);
    suspects.old_disks_count = topic == RuleTopic::Elections || topic == RuleTopic::Progress;
    return suspects;
}

// False if the finding needs the usual story.
bool tell_special_story(Teller& teller, const Finding& finding, bool of_application) {
    // The application has been tried alone, and the finding has its commands.
    if (finding.oracle == kApplicationRule) return true;
    if (tell_only_storage(teller, finding)) {
        if (!finding.proved.others_are_needless)
            tell_faults(teller, {{FaultKind::Disk}, teller.beginning()});
        return true;
    }
    if (finding.site == kDeadlockSite) {
        tell_snapshots(teller);
        tell_leader(teller);
        return true;
    }
    if (const std::optional<Fact>& other = teller.course().other_state;
        other && finding.oracle == kStateMachineSafety) {
        teller.choose(Teller::Cause, *other, {other->event, other->subject.servers.front()});
        tell_snapshots(teller);
    }
    if (!of_application || !blames_application(finding.oracle)) return false;
    if (finding.oracle != kReplies) tell_last_commands(teller);
    if (finding.oracle == kEqualsPrefix) tell_snapshot_origins(teller);
    tell_snapshots(teller);
    return true;
}

// The event of the death is in no course, so the finding has its lines.
void tell_death(Teller& teller, const Finding& finding) {
    bool has_message = false;
    for (const Fact& fact : finding.facts) {
        if (fact.event <= teller.end()) continue;
        const bool is_message = fact.subject.servers.size() > 1;
        teller.choose(is_message ? Teller::Cause : Teller::Main, fact, {fact.event, {}});
        has_message |= is_message;
    }
    if (finding.subject.servers.empty()) return;
    const ServerId server = finding.subject.servers.front();
    tell_position(teller, Teller::Cause, server);
    // Nothing else tells what its disk holds, and a large server reads that long after its start.
    if (!teller.course().shown.entries && !finding.proved.others_are_needless)
        tell_last_crash(teller, server);
    tell_snapshots(teller);
    const Said* came = nullptr;

    for (const Said& said : teller.course().messages.all()) {
        const bool is_later = said.last_came > (came == nullptr ? 0 : came->last_came);
        if (said.from.server && said.to.server == server && is_later) came = &said;
    }
    if (has_message || came == nullptr) return;
    teller.choose_received(Teller::Main, *came);
    const auto is_its = [&](const Said& said) {
        return said.from.server == server && said.to.server;
    };
    if (const Said* sent = teller.last_sent(is_its)) teller.choose_sent(Teller::Detail, *sent);
    tell_logged(teller, Teller::Main, server, came->last_came);
}

void tell_usual_story(Teller& teller, const Finding& finding) {
    const std::string_view oracle = finding.oracle;
    const RuleTopic topic = row_of_rule(oracle).topic;
    const RuleKind kind = kind_of(oracle);
    // Wavetank does not know what the user's own rules are about.
    if (oracle == kWorkloadRule || oracle == kCheckRule || oracle == kAssertionRule) {
        for (const ServerId server : finding.subject.servers)
            tell_logged(teller, Teller::Main, server, finding.event);
        tell_last_leaders(teller);
        if (!finding.proved.others_are_needless) tell_last_faults(teller);
        return;
    }
    const bool dies = ends_process(oracle);
    // The event in which a time is over has decided nothing.
    const bool is_stuck = topic == RuleTopic::Progress || oracle == kProgressRule;
    if (dies) tell_death(teller, finding);
    if (!dies && !is_stuck) tell_cause(teller);
    if (topic != RuleTopic::Progress && topic != RuleTopic::Run) tell_interruptions(teller);
    for (const Fact& fact : finding.facts) {
        if (fact.who == "cluster" && kind == RuleKind::Safety)
            teller.choose(Teller::Cause, fact, {fact.event, {}});
    }
    const std::size_t steps_of_cause = teller.size();
    tell_wrong_step(teller, oracle);
    tell_origins(teller, oracle);
    if (dies || topic == RuleTopic::Reads || topic == RuleTopic::Snapshots)
        tell_rare_messages(teller);
    const bool old_messages = !is_stuck && tell_old_messages(teller);
    if (topic != RuleTopic::Run && !is_stuck && !dies) tell_open_requests(teller);
    for (const auto part : chain_of(topic).parts) part(teller);
    if (topic == RuleTopic::Commands) tell_client(teller);
    const bool waits = is_stuck || (kind == RuleKind::Liveness && !dies) ||
                       (oracle == kTimelineRule && !tell_last_news(teller));
    if (waits) tell_faults_in_force(teller);
    if (waits) tell_what_is_stuck(teller, oracle != kTimelineRule);
    if (is_stuck || dies || topic == RuleTopic::Members) tell_administration(teller, is_stuck);
    const bool faults_may_matter =
        !tell_missed_write(teller) && !finding.proved.others_are_needless;
    if (waits) tell_wrong_clocks(teller, Teller::Wrong);
    if (is_stuck && faults_may_matter) tell_faults_before_recovery(teller);
    if (is_stuck) return;
    tell_held_goroutines(teller);
    const Suspects suspects = suspects_for(teller, oracle, old_messages);
    if (faults_may_matter) tell_faults(teller, suspects);
    if (faults_may_matter && kind == RuleKind::Safety) tell_lost_data(teller);
    // A short story also says how the cluster came into its state.
    if (teller.size() < kStoryMax / 2) tell_members(teller);
    if (teller.size() < kStoryMax / 2) tell_leader(teller);
    if (teller.size() == std::max<std::size_t>(steps_of_cause, 1)) tell_server(teller);
    if (std::ranges::contains(suspects.kinds, FaultKind::Clock))
        tell_wrong_clocks(teller, Teller::Fault);
}

// An executable shows little else than its log. Each server of the story gets its last line.
std::vector<Fact> with_last_log_lines(std::vector<Fact> rows, const Course& course) {
    for (const auto& [server, line] : course.last_logged) {
        const auto names = [server = server](const Fact& row) {
            return std::ranges::count(row.subject.servers, server) > 0;
        };
        const auto is_it = [&line = line](const Fact& row) { return row.what == line.what; };
        if (std::ranges::none_of(rows, names) || std::ranges::any_of(rows, is_it)) continue;
        const auto is_later = [&line = line](const Fact& row) { return row.event > line.event; };
        rows.insert(std::ranges::find_if(rows, is_later), line);
    }
    return rows;
}

}  // namespace

std::vector<StoryStep> steps_of(const Course& course, const Finding* finding, bool of_application) {
    Teller teller(course, finding);
    if (finding == nullptr) {
        for (const Moment* m : teller.find(Kind::Leads, [](const Moment&) { return true; })) {
            teller.name(m->server);
            if (teller.size() < kStoryMax / 2) tell_leader_of(teller, m->term);
        }
        tell_faults(teller,
                    {{FaultKind::Network, FaultKind::Clock, FaultKind::Disk, FaultKind::Stall}});
    } else {
        if (!tell_special_story(teller, *finding, of_application))
            tell_usual_story(teller, *finding);
        if (!finding->proved.others_are_needless || !finding->proved.needed.empty()) {
            tell_disk_errors(teller, finding->subject.servers.empty() ||
                                         kind_of(finding->oracle) == RuleKind::Liveness);
        }
        tell_needed_faults(teller, finding->proved);
    }
    return teller.steps();
}

std::vector<Fact> rows_of(const std::vector<StoryStep>& steps) {
    std::vector<Fact> rows;
    for (const StoryStep& step : steps) {
        Fact& row = rows.emplace_back(step.fact);
        if (step.is_needed) row.what.insert(0, "needed fault: ");
        for (const ServerEvent& place : step.places) {
            if (place.server && std::ranges::count(row.subject.servers, place.server) == 0)
                row.subject.add(place.server);
        }
        if (!step.wrong.empty()) rows.push_back({"^ wrong", step.wrong, step.fact.event});
    }
    return rows;
}

bool runs_application(const Setup& setup) {
    return setup.judged_by_log;
}

std::vector<Fact> story_of(const Setup& setup, uint64_t seed, const Finding& finding) {
    if (finding.event == 0) return {};
    Moments moments;
    moments.expect(finding);
    moments.expect(ShownFacts::of(setup.system.can()));
    Setup unjudged = setup;
    unjudged.oracles = false;
    Simulation simulation(unjudged, seed, {.trace = &moments, .observer = &moments});
    simulation.run_until(finding.event);
    const std::vector<Fact> rows =
        rows_of(steps_of(moments.all(), &finding, runs_application(setup)));
    return setup.system.is_executable() ? with_last_log_lines(rows, moments.all()) : rows;
}

}  // namespace wavetank
