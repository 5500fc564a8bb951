// The words in a scenario file for the values of a Setup.
#pragma once

#include "core/config/block.h"
#include "sim/fault/targets.h"
#include "sim/setup/setup.h"

namespace wavetank {

template <>
inline constexpr EnumName<CrashRule> kNames<CrashRule>[] = {
    {"LOSE_ALL", CrashRule::LoseAll}, {"IN_ORDER", CrashRule::InOrder}, {"TORN", CrashRule::Torn}};
template <>
inline constexpr EnumName<Declaration> kNames<Declaration>[] = {
    {"LEADER_REPLACEMENT", Declaration::LeaderReplacement},
    {"TRANSFERS", Declaration::Transfers},
    {"MEMBERSHIP_CHANGES", Declaration::MembershipChanges},
    {"LEADER_REMOVAL", Declaration::LeaderRemoval},
    {"OLD_IDS", Declaration::OldIds}};
template <>
inline constexpr EnumName<MessageFate> kNames<MessageFate>[] = {
    {"LOST", MessageFate::Lost},
    {"DUPLICATED", MessageFate::Duplicated},
    {"REORDERED", MessageFate::Reordered},
    {"CORRUPTED", MessageFate::Corrupted}};
template <>
inline constexpr EnumName<StorageKind> kNames<StorageKind>[] = {
    {"MEMORY", StorageKind::Memory},
    {"SQLITE", StorageKind::Sqlite},
    {"LOG_FILES", StorageKind::LogFiles}};
template <>
inline constexpr EnumName<ValueDomain> kNames<ValueDomain>[] = {{"UNIQUE", ValueDomain::Unique},
                                                                {"SMALL", ValueDomain::Small}};
template <>
inline constexpr EnumName<CrashMoment> kNames<CrashMoment>[] = {{"NOW", CrashMoment::Now},
                                                                {"AT_EVENT", CrashMoment::AtEvent}};
template <>
inline constexpr EnumName<CrashCause> kNames<CrashCause>[] = {{"POWER_CUT", CrashCause::PowerCut},
                                                              {"KILL", CrashCause::Kill}};
template <>
inline constexpr EnumName<PartitionShape> kNames<PartitionShape>[] = {
    {"ISOLATE", PartitionShape::Isolate}, {"SPLIT", PartitionShape::Split},
    {"HALVES", PartitionShape::Halves},   {"MUTE", PartitionShape::Mute},
    {"DEAF", PartitionShape::Deaf},       {"BRIDGE", PartitionShape::Bridge},
    {"RING", PartitionShape::Ring},       {"RANDOM", PartitionShape::Random}};
template <>
inline constexpr EnumName<SimDisk::Misplaced> kNames<SimDisk::Misplaced>[] = {
    {"NOWHERE", SimDisk::Misplaced::Nowhere}, {"ELSEWHERE", SimDisk::Misplaced::Elsewhere}};
template <>
inline constexpr EnumName<RotPlace::File> kNames<RotPlace::File>[] = {
    {"DATABASE", RotPlace::File::Database}, {"WAL", RotPlace::File::Wal}};
template <>
inline constexpr EnumName<LogPart> kNames<LogPart>[] = {
    {"FILE", LogPart::File}, {"END", LogPart::End}, {"RECENT", LogPart::Recent}};
template <>
inline constexpr EnumName<MemberKind> kNames<MemberKind>[] = {{"VOTER", MemberKind::Voter},
                                                              {"LEARNER", MemberKind::Learner},
                                                              {"WITNESS", MemberKind::Witness}};
template <>
inline constexpr EnumName<ServerState> kNames<ServerState>[] = {
    {"UP", ServerState::Up},
    {"DOWN", ServerState::Down},
    {"PAUSED", ServerState::Paused},
    {"LEADER", ServerState::Leader},
    {"FOLLOWER", ServerState::Follower},
    {"CANDIDATE", ServerState::Candidate},
    {"VOTER", ServerState::Voter},
    {"LEARNER", ServerState::Learner},
    {"MEMBER", ServerState::Member},
    {"CAUGHT_UP", ServerState::CaughtUp}};

// True if a target is given. A target without servers means that none is given.
inline bool names_somebody(const Target& target) {
    return target.kind != TargetKind::Servers || !target.servers.empty();
}

// A condition with a boolean value: its name, its meaning with this value, and a description. Most
// of them are only valid with true.
struct FlagQuestion {
    const char* name;
    bool value;
    struct {
        Metric metric;
        uint64_t min = 0;
        uint64_t max = UINT64_MAX;
    } meaning;
    const char* words;

    Expect expect() const {
        return {.metric = meaning.metric, .min = meaning.min, .max = meaning.max};
    }
};
inline constexpr FlagQuestion kFlagQuestions[] = {
    {"leader_exists", true, {.metric = Metric::Leader, .min = 1}, "there is a leader"},
    {"no_leader", true, {.metric = Metric::Leader, .max = 0}, "there is no leader"},
    {"new_leader",
     true,
     {.metric = Metric::NewLeader, .min = 1},
     "another server leads than at the mark"},
    {"one_leader",
     true,
     {.metric = Metric::Leaders, .min = 1, .max = 1},
     "there is exactly one leader"},
    {"all_answered",
     true,
     {.metric = Metric::OperationsOpen, .max = 0},
     "all operations are answered"},
    {"caught_up", true, {.metric = Metric::Behind, .max = 0}, "all running members have caught up"},
    {"joint", true, {.metric = Metric::Joint, .min = 1}, "the leader's configuration is joint"},
    {"joint",
     false,
     {.metric = Metric::Joint, .max = 0},
     "the leader's configuration is not joint"},
};

// The fields whose blocks are the parts of a condition.
inline constexpr EnumName<Expect::Join> kJoins[] = {
    {"all_of", Expect::Join::AllOf}, {"any_of", Expect::Join::AnyOf}, {"not", Expect::Join::Not}};

// A condition with a number: a metric must be at least, at most or exactly this number.
enum class Bound : uint8_t { Least, Most, Exact };
struct NumberQuestion {
    const char* name;
    Metric metric;
    Bound bound = Bound::Least;
    uint64_t smallest = 1;  // the smallest valid number

    Expect with(uint64_t number) const {
        return {.metric = metric,
                .min = bound == Bound::Most ? 0 : number,
                .max = bound == Bound::Least ? UINT64_MAX : number};
    }
};
inline constexpr NumberQuestion kNumberQuestions[] = {
    {"leader_is", Metric::Leader, Bound::Exact},
    {"committed", Metric::Commit},
    {"operations_ok", Metric::OperationsOk},
    {"voters", Metric::Voters, Bound::Exact},
    {"learners", Metric::Learners, Bound::Exact, 0},
    {"changes_done", Metric::ChangesDone},
    {"transfers_done", Metric::TransfersDone},
    {"snapshots_taken", Metric::SnapshotsTaken},
    {"snapshots_installed", Metric::SnapshotsInstalled},
    {"lease_reads", Metric::LeaseReads},
    {"sessions_expired", Metric::SessionsExpired},
    {"disk_stops", Metric::DiskStops},
    {"disks_refused", Metric::DisksRefused},
    {"servers_replaced", Metric::ServersReplaced},
    {"need_operator", Metric::NeedOperator, Bound::Exact, 0},
    {"log_entries_max", Metric::LogEntries, Bound::Most, 0},
};

}  // namespace wavetank
