// No switch has a default, and each action has its own function, so a new kind does not compile
// before its needs are stated.
#include "sim/setup/needs.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "sim/fault/targets.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

using Can = Capabilities;

// The relay of real servers has a port for each pair of them.
constexpr uint32_t kRealServersMax = 25;

const Need kSimulatedDisk{&Can::simulated, "a simulated disk"};
const Need kMembershipChanges{&Can::admin_requests, "membership changes"};
const Need kTransferRequests{&Can::admin_requests, "leadership transfers"};
const Need kSnapshotRequests{&Can::admin_requests, "snapshots"};
const Need kCommands{&Can::runs_commands, "an executable, beside which commands can run"};
const Need kClients{&Can::serves_clients, "Wavetank's clients, but has --client none"};
const Need kLearners{&Can::learners, "learners"};
const Need kOwnClocks{&Can::own_clocks, "a clock for each server"};
const Need kLeaderReplacement{&Can::replaces_leaders,
                              "a Raft that declares WT_REPLACES_USELESS_LEADERS"};
const Need kShownState{&Can::shows_state, "servers that show their state"};
const Need kShownFollowers{&Can::shows_followers, "servers that show when they become followers"};
const Need kShownCandidates{&Can::shows_candidates,
                            "servers that show when they become candidates"};
const Need kShownIndexes{&Can::shows_indexes, "servers that show their indexes"};
const Need kEmptyStart{&Can::starts_empty, "servers that start with an empty disk"};
const Need kWitnessChanges{&Can::simulated, "membership changes with witnesses"};
const Need kWholeLog{&Can::application_snapshots,
                     "snapshots of an application, whose replies are judged by the whole log"};

void add_needs(const Needs& more, Needs* needs) {
    needs->insert(needs->end(), more.begin(), more.end());
}

struct SettingNeed {
    bool is_needed;
    std::string field;
    Need need;
};
Needs needs_among(std::initializer_list<SettingNeed> settings) {
    Needs needs;
    for (const SettingNeed& each : settings) {
        if (each.is_needed) needs.push_back({each.need.of, each.need.words, each.field});
    }
    return needs;
}

// TCP hides all of these.
Needs needs_of_link(const LinkQuality& quality, const std::string& block) {
    const auto of = &Can::simulated;
    return needs_among(
        {{!quality.loss.never(), block + ".loss", {of, "single messages that are lost"}},
         {!quality.duplicate.never(), block + ".duplicate", {of, "repeated messages"}},
         {!quality.reorder.never(), block + ".reorder", {of, "reordered messages"}},
         {!quality.hold.never(), block + ".hold", {of, "messages that are held back"}},
         {!quality.cut_connections.never(),
          block + ".cut_connections",
          {&Can::sockets, "a Raft with its own sockets"}},
         {!quality.corrupt.never(), block + ".corrupt", {of, "changed messages"}},
         {quality.bytes_per_second > 0, block + ".bytes_per_second", {of, "a limited bandwidth"}}});
}

Needs needs_of_disk(const DiskChange& change) {
    using enum DiskChangeKind;
    switch (change.kind) {
        case Slow:
        case Mend:
            return {kSimulatedDisk};
        case Fail:
        case Fill:
            if (change.errors.open || change.errors.remove || change.in_one_commit)
                return {kSimulatedDisk, {&Can::shows_core, "the files of our own servers"}};
            return {kSimulatedDisk, {&Can::disk_errors, "disk errors"}};
        case Rot:
            if (!change.place.file && !change.place.entry)
                return {kSimulatedDisk, {&Can::disk_damage, "damaged disks"}};
            return {kSimulatedDisk, {&Can::shows_core, "the files of our own servers"}};
        case Lose:
            return {kSimulatedDisk, kMembershipChanges};
        case Misplace:
        case Save:
        case RollBack:
        case Restore:
        case Clone:
        case LoseLog:
            break;
    }
    return {kSimulatedDisk, {&Can::lost_data, "disks that lose data"}};
}

Needs needs_of_servers(const ServerQuestion& question, Metric metric) {
    using Kind = ServerQuestion::Kind;
    if (question.kind == Kind::Logged) return {};  // see needs_of(Step)
    if (question.is_about_key()) return {{&Can::shows_core, "servers that show their keys"}};
    if (question.is_about_log()) return {{&Can::shows_core, "servers that show their stored log"}};
    if (question.kind == Kind::Follows)
        return {{&Can::shows_leader, "servers that show whom they take for the leader"}};
    const auto is_about = [&](ServerState state) {
        return question.kind != Kind::Number && question.state == state;
    };
    if (is_about(ServerState::Learner)) return {kLearners};
    if (is_about(ServerState::CaughtUp) ||
        (question.kind == Kind::Number && metric != Metric::HighestTerm)) {
        return {kShownState, kShownIndexes};
    }
    if (is_about(ServerState::Leader)) return {kShownState, kShownFollowers};
    if (is_about(ServerState::Follower) || is_about(ServerState::Candidate) ||
        question.kind == Kind::Number) {
        return {kShownState, kShownFollowers, kShownCandidates};
    }
    const bool of_process =
        is_about(ServerState::Up) || is_about(ServerState::Down) || is_about(ServerState::Paused);
    const TargetKind who = question.target.kind;
    const bool needs_state =
        !of_process || who == TargetKind::Leader || who == TargetKind::Followers;
    return needs_state ? Needs{kShownState} : Needs{};
}

// True if the condition depends on whether a server that has won still leads. A wait for a leader
// ends with a win.
bool asks_who_leads(const Expect& question, bool awaits_win) {
    if (question.parts.empty())
        return !question.of && question.metric == Metric::Leader &&
               !(awaits_win && question.min > 0);
    return std::ranges::any_of(question.parts, [&](const Expect& part) {
        return asks_who_leads(part, awaits_win && question.join != Expect::Join::Not);
    });
}

// No executable promises to survive a damaged disk, or to wait until it is added. So only the steps
// of a file may ask for that.
bool has_own_operator(const Setup& setup) {
    return setup.is_from_file && setup.system.can().runs_commands;
}

template <class Kind, class... Kinds>
concept OneOf = (std::is_same_v<Kind, Kinds> || ...);

struct ActionNeeds {
    const Setup& setup;

    // Every system has processes, links and clients. The needs of questions are added for the step.
    Needs operator()(const OneOf<Pause, Resume, Partition, HealNetwork, RunClients, RunNemesis,
                                 Mark, Expect, MeasureFigure, Choose, Always> auto&) const {
        return {};
    }
    Needs operator()(const Invoke& invoke) const {
        return needs_among({{true, "", kClients},
                            {invoke.expected.has_value(), "", {&Can::cas, "compare-and-set"}}});
    }
    Needs operator()(const RunCommand&) const { return {kCommands}; }
    Needs operator()(const Crash& crash) const {
        return needs_among(
            {{crash.cause == CrashCause::PowerCut, "", {&Can::simulated, "a loss of power"}}});
    }
    Needs operator()(const Restart& restart) const {
        return needs_among({{restart.sessions.has_value(),
                             "",
                             {&Can::shows_core, "limits that differ between servers"}},
                            {restart.command.has_value(), "", kCommands}});
    }
    Needs operator()(const ChangeLinks& change) const {
        return change.change == LinkChange::Quality ? needs_of_link(change.quality, "") : Needs{};
    }
    // Servers that share their monotonic clock still have a wall clock each, which a step moves.
    Needs operator()(const ChangeClock& change) const {
        if (change.step && !change.drift_ppm && !change.freeze_for && !change.strobe)
            return {{&Can::simulated, "a simulated clock"}};
        return {{&Can::simulated, "a simulated clock"}, kOwnClocks};
    }
    Needs operator()(const StartCampaign&) const {
        return {{&Can::shows_core, "an election timer that a step can fire"}};
    }
    Needs operator()(const ChangeMembership& change) const {
        Needs needs = {kMembershipChanges};
        if (change.as == MemberKind::Learner) needs.push_back(kLearners);
        if (change.as == MemberKind::Witness || !change.witnesses.empty() ||
            !setup.witnesses.empty()) {
            needs.push_back(kWitnessChanges);
        }
        return needs;
    }
    Needs operator()(const TransferLeadership&) const { return {kTransferRequests}; }
    Needs operator()(const TakeSnapshot&) const {
        return setup.judged_by_log ? Needs{kWholeLog} : Needs{kSnapshotRequests};
    }
    Needs operator()(const OneOf<StallDisk, ReleaseDisk> auto&) const { return {kSimulatedDisk}; }
    Needs operator()(const OneOf<WipeDisk, SwapDisk> auto&) const {
        return {kSimulatedDisk, kEmptyStart};
    }
    Needs operator()(const ChangeDisk& disk) const {
        const DiskChange& change = disk.change;
        const bool rots =
            change.kind == DiskChangeKind::Rot && !change.place.file && !change.place.entry;
        if (has_own_operator(setup) && (rots || change.kind == DiskChangeKind::Lose)) return {};
        return needs_of_disk(change);
    }
    Needs operator()(const ReplaceServer&) const { return {kSimulatedDisk, kMembershipChanges}; }
    Needs operator()(const Recover& recover) const {
        Needs needs = (*this)(MakeBackup{});
        if (recover.again) needs.push_back({&Can::simulated, "a repeated recovery"});
        return needs;
    }
    Needs operator()(const OneOf<MakeBackup, RestoreBackup> auto&) const {
        return needs_among(
            {{true, "", {&Can::backups, "backups and recovery"}},
             {setup.judged_by_log,
              "",
              {&Can::application_snapshots, "the backup or recovery of an application"}},
             {true, "", {&Can::local_data, "a backup or recovery with --hosts"}}});
    }
};

Needs needs_of_settings(const Setup& setup) {
    const auto simulated = [](std::string words) {
        return Need{&Can::simulated, std::move(words)};
    };
    const DiskQuality usual;
    const DiskQuality& disk = setup.disk;
    const auto between_servers = [](const MessageFault& fault) { return fault.from && fault.to; };
    const auto destroys = [](const DiskSetup& own) { return !own.quality.powersafe_overwrite; };
    const auto is_wrong = [](const ClockSetup& own) {
        return own.quality.offset != Duration() || own.quality.drift_ppm != 0;
    };
    const Need earlier_log{&Can::initial_state, "a log from before the run"};
    return needs_among(
        {{setup.servers > kRealServersMax, "servers",
          simulated(fmt::format("more than {} servers", kRealServersMax))},
         {disk.write != usual.write, "disk.write", simulated("a disk of a chosen speed")},
         {disk.bytes_per_second > 0, "disk.bytes_per_second",
          simulated("a disk of a chosen speed")},
         {disk.on_crash != usual.on_crash, "disk.on_crash", simulated("a loss of power")},
         {!disk.powersafe_overwrite, "disk.powersafe_overwrite", simulated("a loss of power")},
         {!setup.disks.empty(), "server_disk", kSimulatedDisk},
         {setup.processor.has_value(), "processor", simulated("a processor of a chosen speed")},
         {setup.hold_ups.has_value(),
          "hold_ups",
          {&Can::hold_ups, "an adapter in Go that sets wavetank.HoldUpPackages"}},
         {!setup.clocks.empty(), "clock", simulated("a simulated clock")},
         {std::ranges::any_of(setup.clocks, is_wrong), "clock", kOwnClocks},
         {setup.liveness.fast_links_and_disks, "liveness.fast_links_and_disks",
          simulated("links and disks of a chosen speed")},
         {setup.liveness.bare_majority_first, "liveness.bare_majority_first",
          simulated("a minority that stays faulty")},
         {setup.liveness.bare_majority_first, "liveness.bare_majority_first", kLeaderReplacement},
         {setup.options.lease_duration > Duration(), "options.lease_duration",
          simulated("clocks with a known error")},
         {setup.socket_buffer_bytes != kSocketBufferBytes,
          "socket_buffer_bytes",
          {&Can::sockets, "a Raft with its own sockets"}},
         {setup.timers, "timers", {&Can::shows_core, "a simulated store with timers"}},
         {setup.sizes_divided_by > 1,
          "sizes_divided_by",
          {&Can::shows_core, "the sizes of Wavetank's own simulated Raft"}},
         {setup.liveness.throughput_period.has_value(), "liveness.throughput_period",
          simulated("a throughput that does not depend on the machine")},
         {setup.past_entries > 0, "past_entries", earlier_log},
         {!setup.initial.empty(), "initial", earlier_log},
         {setup.beyond_limit, "beyond_limit", {&Can::lost_data, "disk faults"}},
         {!disk.powersafe_overwrite || std::ranges::any_of(setup.disks, destroys),
          "disk.powersafe_overwrite",
          {&Can::lost_data, "a disk without powersafe overwrite"}},
         {!setup.server_options.empty(), "server_options",
          simulated("options that differ between servers")},
         {!setup.server_sessions.empty(), "server_sessions",
          simulated("limits that differ between servers")},
         {std::ranges::any_of(setup.message_faults, between_servers), "message_fault",
          simulated("faults of single messages between servers")}});
}

Needs needs_of_clients(const WorkloadSetup& workload) {
    const auto sends = [&](const char* word) {
        return std::ranges::any_of(workload.commands, [&](const std::string& command) {
            return command.find(word) != command.npos;
        });
    };
    return needs_among(
        {{sends(" append ") || sends(" delete "),
          "clients.command",
          {&Can::uses_our_machine, "appends and deletes"}},
         {sends(" cas "), "clients.command", {&Can::cas, "compare-and-set"}},
         // Only the log tells whether the servers had forgotten the id of a repeated command.
         {workload.repeats > 0,
          "clients.repeats",
          {&Can::simulated, "commands that are repeated by their id"}}});
}

Needs needs_of_declaration(Declaration declaration) {
    const Need completes{&Can::completes_admin_requests,
                         "a Raft that declares WT_COMPLETES_ORDERS"};
    switch (declaration) {
        case Declaration::LeaderReplacement:
            return {kLeaderReplacement};
        case Declaration::Transfers:
            return {kTransferRequests, {&Can::transfers, kTransferRequests.words}, completes};
        case Declaration::MembershipChanges:
            return {kMembershipChanges, completes};
        case Declaration::LeaderRemoval:
            return {kMembershipChanges, {&Can::own_removal, "a leader that can remove itself"}};
        case Declaration::OldIds:
            break;
    }
    return {kMembershipChanges, {&Can::old_ids, "servers that are added again after a removal"}};
}

Needs needs_of_application(const Setup& setup) {
    if (!setup.judged_by_log) return {};
    return needs_among(
        {{true, "", {&Can::applications, "an application other than the key-value store"}},
         {true, "", {&Can::local_data, "the log of an application from another host"}},
         {setup.options.snapshot_entries > 0, "options.snapshot_entries", kWholeLog},
         {setup.options.snapshot_bytes > 0, "options.snapshot_bytes", kWholeLog},
         {setup.nemesis && setup.nemesis->snapshot > 0, "nemesis.snapshot", kWholeLog},
         {!setup.liveness.owed,
          "liveness.owed",
          {&Can::application_snapshots,
           "the log of an application without a recovery of the cluster"}}});
}

Needs needs_of_nemesis(const NemesisSetup& nemesis, const Setup& setup) {
    Needs needs = nemesis.slow_link > 0 ? needs_of_link(nemesis.slow, "nemesis") : Needs{};
    for (const NemesisFault& fault : kNemesisFaults) {
        if (nemesis.*fault.weight == 0) continue;
        for (const Need& need : needs_of(fault)) {
            needs.push_back({need.of, fmt::format("the random fault {}", fault.name),
                             fmt::format("nemesis.{}", fault.name)});
        }
    }
    add_needs(needs_among({{nemesis.crash_at_writes > 0,
                            "nemesis.crash_at_writes",
                            {&Can::shows_core, "crashes at chosen writes"}},
                           {nemesis.majority_rounds > 0,
                            "nemesis.majority_rounds",
                            {&Can::simulated, "faults at a server's syncs"}},
                           {nemesis.majority_rounds > 0, "nemesis.majority_rounds", kClients},
                           {!nemesis.ambush.never(),
                            "nemesis.ambush",
                            {&Can::simulated, "faults at rare states"}},
                           {nemesis.witnesses_max > 0,
                            "nemesis.witnesses_max",
                            {&Can::simulated, "new witnesses"}},
                           {nemesis.change_members > 0 && !setup.witnesses.empty(),
                            "nemesis.change_members", kWitnessChanges}}),
              &needs);
    return needs;
}

}  // namespace

Needs needs_of(const Expect& question) {
    if (question.of) return needs_of_servers(*question.of, question.metric);
    // The status of a real server does not have this number.
    const Need counted{&Can::simulated, facts_of(question.metric).words};
    using enum Metric;
    switch (question.metric) {
        case OperationsOk:
        case OperationsOpen:
        case SessionsExpired:
        case Outage:
        case WriteOutage:
            return {kClients};
        case Leader:
        case NewLeader:
        case Voters:
            return {kShownState};
        case Leaders:
            return {kShownState, kShownFollowers};
        case HighestTerm:
            return {kShownState, kShownFollowers, kShownCandidates};
        case Commit:
        case Behind:
            return {kShownState, kShownIndexes};
        case Messages:
        case Bytes:
            return {counted};
        case Learners:
            return {kLearners};
        case Joint:
            return {{&Can::member_roles, "joint configurations"}};
        case ChangesDone:
        case VoterChanges:
            return {kMembershipChanges};
        case ServersReplaced:
            return {counted, kMembershipChanges};
        case TransfersDone:
            return {kTransferRequests};
        case LogEntries:
            return {kSnapshotRequests};
        case SnapshotsTaken:
        case SnapshotsInstalled:
            return {counted, kSnapshotRequests};
        case LeaseReads:
            return {counted, {&Can::lease_reads, "lease reads"}};
        case DiskStops:
        case DisksRefused:
            return {counted, {&Can::disk_errors, "disk errors"}};
        case NeedOperator:
            break;
    }
    return {counted, {&Can::lost_data, "disk faults"}};
}

Needs needs_of(const NemesisFault& fault) {
    using enum NemesisKind;
    switch (fault.kind) {
        case Crash:
        case CrashLeader:
        case CrashSeveral:
        case CrashLoop:
        case Pause:
        case Partition:
        case IsolateLeader:
        case IsolateLeaders:
        case OneWay:
        case HalfDeadLink:
        case Clog:
        case SlowLink:
            return {};
        case Transfer:
            return {kTransferRequests, {&Can::transfers, kTransferRequests.words}};
        case ChangeMembers:
        case Snapshot:
            return {{&Can::admin_requests, "admin requests"}};
        case ClockStep:
        case ClockDrift:
        case ClockFreeze:
        case ClockStrobe:
            return {kOwnClocks};
        case LossyNetwork:
        case CorruptNetwork:
        case StallDisk:
        case LagDisk:
        case OldMessages:
        case LeaderReturns:
            return {{&Can::simulated, "a simulated world"}};
        case SwapDisk:
            return {kSimulatedDisk, kEmptyStart};
        case Command:
            return {kCommands};
        case FailDiskCall:
            return needs_of_disk({.kind = DiskChangeKind::Fail});
        case FailDisk:
        case FillDisk:
        case SlowDisk:
        case RotDisk:
        case MisplaceWrite:
        case RollBackDisk:
        case CloneDisk:
        case LoseDisk:
        case LoseLog:
            break;
    }
    return needs_of_disk({.kind = fault.disk_change.value()});
}

Needs needs_of(const Step& step, const Setup& setup) {
    Needs needs = step.action ? std::visit(ActionNeeds{setup}, *step.action) : Needs{};
    for (const Expect* question : leaves_of(step)) add_needs(needs_of(*question), &needs);
    const Expect* expected = step.action ? question_of(*step.action) : nullptr;
    if ((step.when && asks_who_leads(*step.when, /*awaits_win=*/true)) ||
        (expected != nullptr && asks_who_leads(*expected, /*awaits_win=*/false)))
        needs.push_back(kShownFollowers);
    if (!log_patterns_of(step).empty())
        needs.push_back({&Can::runs_commands, "the output of an executable"});
    for (Need& need : needs) need.step = &step;
    return needs;
}

// A library only knows how many servers the cluster begins with.
Needs needs_of_first_members(const Setup& setup) {
    if (!setup.members) return {};
    const Configuration members(*setup.members);
    const bool are_first =
        members.learners().empty() && members.voters().back().value() == members.voters().size();
    if (are_first && has_own_operator(setup)) return {};
    return {{are_first ? &Can::admin_requests : &Can::member_roles,
             "other members than the first servers", "members"}};
}

Needs needs_of(const Setup& setup) {
    Needs needs = needs_of_application(setup);
    for (const Declaration each : setup.needs) add_needs(needs_of_declaration(each), &needs);
    if (has_witnesses(setup)) needs.push_back({&Can::member_roles, "witnesses", "members"});
    add_needs(needs_of_first_members(setup), &needs);
    add_needs(needs_of_settings(setup), &needs);
    add_needs(needs_of_clients(setup.workload), &needs);
    add_needs(needs_of_link(setup.network, "network"), &needs);
    for (const LinkSetup& link : setup.links)
        add_needs(needs_of_link(link.quality, "link"), &needs);
    if (setup.nemesis) add_needs(needs_of_nemesis(*setup.nemesis, setup), &needs);
    for (const Step& step : setup.timeline) add_needs(needs_of(step, setup), &needs);
    return needs;
}

std::optional<Need> first_unmet(const Needs& needs, const Capabilities& can) {
    const auto found =
        std::ranges::find_if(needs, [&](const Need& need) { return !(can.*need.of); });
    return found == needs.end() ? std::nullopt : std::optional(*found);
}

std::string words_of(const Need& need) {
    if (need.step == nullptr || need.step->label.empty()) return need.words;
    if (!need.step->written) return fmt::format("{} ({})", need.words, need.step->label);
    return fmt::format("{} (line {})", need.words, need.step->written->line);
}

namespace {

std::string words_for_system(Need need, const SystemSetup& system) {
    const auto printed = {kShownState.of, kShownFollowers.of, kShownCandidates.of,
                          kShownIndexes.of};
    if (system.is_executable() && std::ranges::contains(printed, need.of))
        need.words += " through --status or a report line";
    return words_of(need);
}

}  // namespace

std::string unmet_need(const Setup& setup) {
    const std::optional<Need> need = first_unmet(needs_of(setup), setup.system.can());
    if (need && need->step == nullptr) return words_for_system(*need, setup.system);
    for (const Unmet& left_out : setup.system.left_out) {
        if (setup.is_from_file && !setup.nemesis && left_out.kind == RequirementKind::OfFault)
            return "the random fault " + left_out.key;
    }
    return need ? words_for_system(*need, setup.system) : unmet_need_of_questions(setup);
}

std::string unmet_need_of_questions(const Setup& setup) {
    const bool has_keys = setup.workload.commands.empty() || setup.workload.for_key_value;
    const Capabilities can = setup.system.can();
    if (!has_keys && setup.nemesis && setup.nemesis->majority_rounds > 0)
        return "the key-value store, because of nemesis.majority_rounds";
    for (const Step& step : setup.timeline) {
        const auto* invoke = step.action ? std::get_if<Invoke>(&*step.action) : nullptr;
        bool needs_keys = invoke != nullptr && invoke->key;
        for (const Expect* question : leaves_of(step)) {
            if (!question->of) continue;
            needs_keys |= question->of->is_about_key();
            const std::optional<Need> need = first_unmet(needs_of(*question), can);
            if (need) return words_for_system({need->of, need->words, "", &step}, setup.system);
        }
        if (needs_keys && !has_keys) return words_of({nullptr, "the key-value store", "", &step});
    }
    return "";
}

}  // namespace wavetank
