// Faults and other actions as values: everything that a timeline or the nemesis does to the world.
// faults.h carries them out, and decides at that moment which servers a role refers to.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/applications/key_value/kv.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/quorum/configuration.h"
#include "core/server/session_limits.h"
#include "sim/disk/disk_change.h"
#include "sim/record/metrics.h"
#include "sim/world/conditions.h"

namespace wavetank {

// Selects servers. Roles are evaluated when the action happens; "the leader" is the running leader
// with the highest term.
enum class TargetKind : uint8_t {
    Servers,             // the listed ones
    Leader,              // none if there is no leader
    Followers,           // all running servers except the leader
    Random,              // `count` servers drawn from all
    RandomFollowers,     // `count` servers drawn from the followers
    Minority,            // the largest number of random voters that may fail: (n - 1) / 2
    MinorityWithLeader,  // the leader, and random others up to a minority
    All,
    Down,       // all servers that do not run
    Named,      // those to which an earlier step has given the name `named`
    LastToLog,  // the one that has most recently printed a line with the pattern `logged`
};
struct Target {
    TargetKind kind = TargetKind::Servers;
    std::vector<ServerId> servers;
    uint32_t count = 1;
    // Without this, a step of a timeline fails if no server is selected, or if the action is not
    // possible for any of them.
    bool may_be_nobody = false;
    std::string named = {};
    std::string except = {};  // the servers with this name are never selected
    std::string name = {};    // later steps know the selected servers by it
    std::string logged = {};
    friend bool operator==(const Target&, const Target&) = default;
};

// When a node crashes.
enum class CrashMoment : uint8_t {
    Now,      // between two events
    AtEvent,  // at its next event: before it, after it, or between the messages it sends
};
struct Crash {
    Target target;
    CrashMoment moment = CrashMoment::Now;
    std::optional<Duration> restart_after;  // none: until a Restart or the end of the faults
    std::optional<CrashCause> cause = {};
};
WAVETANK_FIELDS(Crash, target, moment, restart_after, cause);
struct Restart {
    Target target;                            // those that are down
    std::optional<SessionLimits> sessions;    // new limits, which they set when they lead
    std::optional<std::string> command = {};  // of an executable, from now on
};
WAVETANK_FIELDS(Restart, target, sessions, command);
// Pauses the process: it handles nothing, its timers do not fire, and its messages wait.
struct Pause {
    Target target;
    std::optional<Duration> resume_after;
};
WAVETANK_FIELDS(Pause, target, resume_after);
struct Resume {
    Target target;
};
WAVETANK_FIELDS(Resume, target);

enum class PartitionShape : uint8_t {
    Isolate,  // each target from all other servers
    Split,    // the targets on one side, the rest on the other
    Halves,   // a random split into two halves
    Mute,     // messages from the targets are lost
    Deaf,     // messages to the targets are lost
    Bridge,   // two halves, and one server (the first target, or a random one) that reaches both
    Ring,     // each server reaches only its two neighbours, in a random order
    Random,   // every direction of every link is cut with probability one half
};
struct Partition {
    PartitionShape shape = PartitionShape::Isolate;
    Target target;
    // Isolate, Split, Halves, Mute, Deaf: clients cannot reach the targets either.
    bool cut_clients = false;
    std::optional<Duration> heal_after = std::nullopt;  // none: until a HealNetwork or the healing
};
WAVETANK_FIELDS(Partition, shape, target, cut_clients, heal_after);

enum class LinkChange : uint8_t {
    Cut,      // messages are lost, also those under way
    Restore,  // undoes Cut
    Clog,     // messages wait
    Release,  // undoes Clog: the waiting messages arrive now
    Quality,  // `quality` from now on
};
struct ChangeLinks {
    LinkChange change = LinkChange::Cut;
    Target from;
    Target to;
    LinkQuality quality;
    // Cut, Clog, Quality; none: until another action or the healing ends it
    std::optional<Duration> lasts = std::nullopt;
    bool both_ways = false;
};
WAVETANK_FIELDS(ChangeLinks, from, to, quality, lasts, both_ways);
// Ends all partitions, cuts, clogs and changed qualities. Nodes that are down or paused stay so.
struct HealNetwork {};

struct ChangeClock {
    Target target;
    std::optional<Duration> step;  // one jump; may be negative
    std::optional<int64_t> drift_ppm;
    std::optional<Duration> drift_for = std::nullopt;  // none: until the healing
    // The clock stops for this time, and then continues from where it stopped.
    std::optional<Duration> freeze_for;
    // The clock jumps back and forth by `by`, every `every`, for `lasts`.
    struct Strobe {
        Duration by;
        Duration every;
        Duration lasts;
    };
    std::optional<Strobe> strobe;
};
WAVETANK_FIELDS(ChangeClock::Strobe, by, every, lasts);
WAVETANK_FIELDS(ChangeClock, target, step, drift_ppm, drift_for, freeze_for, strobe);

// A membership change, requested from the present leader.
// A witness is a voter with priority 0.
enum class MemberKind : uint8_t { Voter, Learner, Witness };
struct ChangeMembership {
    // Either exactly these members.
    std::optional<Configuration::Members> set;
    // Or the present members with some added or removed. Servers of `add` that are not members are
    // added as `as`. A learner in `add` is promoted if it is added as a voter.
    Target add;
    MemberKind as = MemberKind::Voter;
    Target remove;
    bool may_be_nobody = false;            // there may be no leader; see Target
    std::vector<ServerId> witnesses = {};  // those voters of `set` that are witnesses
};
WAVETANK_FIELDS(ChangeMembership, set, add, as, remove, may_be_nobody);
struct TransferLeadership {
    Target to;                   // the first one; none: the leader chooses
    bool may_be_nobody = false;  // there may be no leader; see Target
};
WAVETANK_FIELDS(TransferLeadership, to, may_be_nobody);
// The election timers of these servers fire now (campaigns.h).
struct StartCampaign {
    Target target;
};
WAVETANK_FIELDS(StartCampaign, target);
// These servers take a snapshot now, however short their log is.
struct TakeSnapshot {
    Target target;
};
WAVETANK_FIELDS(TakeSnapshot, target);
// Empties the disk of a server that is down and not a member, so that it can be added as a new one.
// Members are ignored, because they must not lose data. `members_too` includes them, in runs with
// beyond_limit.
struct WipeDisk {
    Target target;
    bool members_too = false;
    bool create = false;  // by mistake, the empty disk is made as for a new cluster
};
WAVETANK_FIELDS(WipeDisk, target, members_too, create);
// The disks hang: no write becomes durable until they are released, and then all do. A restart of
// the server does not help.
struct StallDisk {
    Target target;
    std::optional<Duration> release_after;  // none: until a ReleaseDisk or the healing
};
WAVETANK_FIELDS(StallDisk, target, release_after);
struct ReleaseDisk {
    Target target;
};
WAVETANK_FIELDS(ReleaseDisk, target);
// Changes the disks (disk_change.h). Servers that are down stay down. A server crashes first if its
// whole disk is replaced or lost. Servers without SQLite are skipped if the change has no effect on
// them.
struct ChangeDisk {
    DiskChange change;  // Clone: its `from` is ignored
    Target target;
    Target from;                         // Clone: the source; the first one
    std::optional<Duration> mend_after;  // Fail, Fill, Slow; none: until a Mend or the healing
};
// The servers start again with an empty disk, or with the saved copy, and nobody replaces them.
// Servers are skipped if the cluster could not survive that (DiskHealth::may_swap).
struct SwapDisk {
    Target target;
    bool older_copy = false;
    bool create = false;  // as in WipeDisk
};
WAVETANK_FIELDS(SwapDisk, target, older_copy, create);
// The operator replaces these servers, which can take long (replacements.h).
struct ReplaceServer {
    Target target;
};
WAVETANK_FIELDS(ReplaceServer, target);

// One of the user's own commands (own_commands.h). Exactly one of the first four is set.
enum class CommandRole : uint8_t { Setup, Workload, Fault, Check };
struct RunCommand {
    std::optional<std::string> setup = {};
    std::optional<std::string> workload = {};
    std::optional<std::string> fault = {};
    std::optional<std::string> check = {};
    Target target = {};   // it runs once for each of them; none: as its words say
    Target removes = {};  // they are no members from now on
    // The name of a mark. The cluster goes back to a copy that was made after it.
    std::optional<std::string> restores = {};

    CommandRole role() const {
        using enum CommandRole;
        return setup ? Setup : workload ? Workload : fault ? Fault : Check;
    }
    const std::string& command() const {
        return (setup ? setup : workload ? workload : fault ? fault : check).value();
    }
};
WAVETANK_FIELDS(RunCommand, setup, workload, fault, check, target, removes, restores);

// A wait without `within` is stuck after such a time without progress (stuck_time in setup.h). It
// stays undecided after so many of them with progress.
constexpr Duration kStuckAfter = seconds(60);
constexpr int64_t kPeriodsOfProgressMax = 20;

// These three take time, and the next step waits for them (sim/timeline/backups.h).
struct MakeBackup {
    std::optional<Duration> within = {};
    bool may_fail = false;  // of all three: the run goes on if the command refuses or gives up
};
WAVETANK_FIELDS(MakeBackup, within, may_fail);
// A new cluster of the first members begins with the last backup.
struct RestoreBackup {
    bool older = false;  // the backup before the last one
    bool may_fail = false;
};
WAVETANK_FIELDS(RestoreBackup, older, may_fail);
// A new cluster of one server begins with what is on its disk.
struct Recover {
    Target target;       // the first one
    bool again = false;  // by mistake, the last recovery is repeated for this server
    bool may_fail = false;
};
WAVETANK_FIELDS(Recover, target, again, may_fail);

// Extra operations, first sent to `target`.
struct Invoke {
    static constexpr uint32_t kConcurrentMax = 1000;  // open at the same time, of all steps
    uint32_t count = 1;
    bool concurrent = true;  // each by its own client; else all by one client, one after another
    bool stick = false;      // the client never tries another server
    Target target{.kind = TargetKind::Leader, .servers = {}, .count = 1, .may_be_nobody = true};
    // Without a key, they are puts, each with its own value and one of a few keys.
    std::optional<std::string> key = {};
    std::optional<std::string> value = {};     // only with a key; none for a read
    std::optional<std::string> expected = {};  // only with a value: it is a compare-and-set
    bool read = false;
    // The client sends one request, and no second one. It waits for the reply until its
    // operation_timeout, or the end of the faults.
    bool once = false;
};
WAVETANK_FIELDS(Invoke, count, concurrent, stick, target, key, value, expected, read, once);
// Requires a key.
KvCommand command_of(const Invoke& invoke);
// The clients of the workload stop invoking operations, or continue.
struct RunClients {
    bool run = true;
};
// The nemesis ends its faults and starts no others, or it continues.
struct RunNemesis {
    bool run = true;
};

// --- Questions of a timeline ---

// Stores the values of the metrics that count something (HighestTerm, Messages, OperationsOk,
// ChangesDone, ...). Questions with `since_mark` then refer to the increase since.
struct Mark {
    std::string name = {};  // for MeasureFigure; may be empty
};
WAVETANK_FIELDS(Mark, name);
// Only gives a name to servers (Target::name).
struct Choose {
    Target target;
};
WAVETANK_FIELDS(Choose, target);

enum class ServerState : uint8_t {
    Up,
    Down,
    Paused,
    Leader,     // it believes so
    Follower,   // also a learner
    Candidate,  // also before its pre-vote
    Voter,      // these three: in the present configuration (sim/world/members.h)
    Learner,
    Member,
    CaughtUp,  // it has the highest commit index of all running servers
};
// What must be true of each server of a target (sim/timeline/server_questions.h).
struct ServerQuestion {
    enum class Kind : uint8_t {
        Is,       // in `state`
        IsNot,    // in `state`
        Follows,  // it takes one of `leader` for the leader
        Number,   // its own term or commit index is as the Expect says
        HasKey,   // its state machine has `key`, with `value` if that is set
        LacksKey,
        HasEntry,  // its disk has an entry of the only one of `terms` at `index`
        HasLog,    // the entries on its disk have these `terms`
        Logged,    // it has printed a line with the pattern `key`
    };
    Kind kind = Kind::Is;
    Target target;
    ServerState state = ServerState::Up;
    Target leader = {};
    std::string key = {};
    std::optional<std::string> value = {};
    LogIndex index = {};
    std::vector<Term> terms = {};

    bool is_about_log() const { return kind == Kind::HasEntry || kind == Kind::HasLog; }
    bool is_about_key() const { return kind == Kind::HasKey || kind == Kind::LacksKey; }
    friend bool operator==(const ServerQuestion&, const ServerQuestion&) = default;
};
// A question. The run fails if the answer is outside [min, max].
struct Expect {
    Metric metric = Metric::Leader;
    bool since_mark = false;
    uint64_t min = 0;
    uint64_t max = UINT64_MAX;
    // If set, the question is not about the cluster, and only Kind::Number uses the other members.
    std::optional<ServerQuestion> of = {};
    // It may hold only because servers are down, or there is no leader or client to ask.
    bool may_be_nobody = false;
    // Unless this is None, the question is made of `parts`, and has no metric of its own.
    enum class Join : uint8_t { None, AllOf, AnyOf, Not };
    Join join = Join::None;
    std::vector<Expect> parts = {};
    friend bool operator==(const Expect&, const Expect&) = default;
};
// From this step on, the run fails after the first event after which `holds` is false. Later steps
// do not wait for it. Without one of the other members, it ends with the faults.
struct Always {
    Expect holds;
    std::optional<Duration> lasts = {};
    std::string until = {};  // the label of a later step; it ends before the action of that step
    bool also_in_recovery = false;
};
WAVETANK_FIELDS(Always, holds, lasts, until, also_in_recovery);
// Adds a value to the figure `name` (sim/timeline/meter.h): the time since a mark, the value of the
// question's metric, or whether the question holds.
struct MeasureFigure {
    std::string name;
    std::string since;  // the name of the mark; empty: the last mark
    std::optional<Expect> question = {};
    bool is_share = false;
};

using ActionKinds =
    std::variant<Crash, Restart, Pause, Resume, Partition, ChangeLinks, HealNetwork, ChangeClock,
                 ChangeMembership, TransferLeadership, TakeSnapshot, WipeDisk, StallDisk,
                 ReleaseDisk, ChangeDisk, SwapDisk, ReplaceServer, Invoke, RunClients, Mark, Expect,
                 MakeBackup, RestoreBackup, Recover, MeasureFigure, Choose, Always, RunNemesis,
                 StartCampaign, RunCommand>;
// Its copies are compiled once. Otherwise each file that copies a step or a setup needs seconds for
// them.
struct Action : ActionKinds {
    using ActionKinds::variant;
    Action();
    Action(const Action& other);
    Action(Action&& other) noexcept;
    Action& operator=(const Action& other);
    Action& operator=(Action&& other) noexcept;
    ~Action();
};

// Requests of an operator are no faults.
enum class FaultRole : uint8_t { None, Begins, Ends };
FaultRole fault_role_of(const Action& action);
// The time after which the fault ends by itself, if it has one.
std::optional<Duration> planned_span_of(const Action& action);

// A step as a scenario file has it. All its repetitions share this.
struct WrittenStep {
    uint32_t number = 0;  // in the order of the file, from 1; steps inside a repeat count too
    uint32_t line = 0;
    std::string label;                         // empty if the file gives none
    std::string text;                          // on one line; of a repeat without its steps
    uint32_t times = 0;                        // of a repeat; otherwise zero
    std::shared_ptr<WrittenStep> repeat = {};  // the one around it
};

// A step of the timeline and its time. Steps happen in order; each waits for the one before it.
struct Step {
    // Not before this time after the start of the run.
    std::optional<Duration> at;
    // Not before this time after the previous step.
    std::optional<Duration> after;
    // Not before this is true. The run fails if that takes longer than `within`, or without
    // that if the cluster is stuck.
    std::optional<Expect> when;
    std::optional<Duration> within = {};
    std::optional<Action> action;  // none: the step only waits
    std::string label;             // for messages, for example "line 12"
    // The step comes later than `at` and `after` say, by a random time below this.
    Duration jitter = {};
    // Null if it is not from a file. Without effect on a run, like the next two members.
    std::shared_ptr<WrittenStep> written = {};
    std::vector<uint32_t> rounds = {};  // of the repeats around it, from 1; the innermost first
    bool may_be_idle = false;           // it is no requirement (sim/record/requirements.h)
    // It happens at `at`, like a random fault. It waits for no other step, and none waits for it.
    bool independent = false;
    // If `when` is not true in time, the run does not fail, but misses the situation of its file.
    bool assume = false;
};

}  // namespace wavetank
