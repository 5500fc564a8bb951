// What a run reports: the findings of the oracles, what it has not done, the digest and statistics.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/env/request_id.h"
#include "sim/figures/figure_histogram.h"
#include "sim/record/metrics.h"
#include "sim/record/pairs.h"

namespace wavetank {

enum class Verdict : uint8_t { Pass, Fail, Unknown };
const char* name_of(Verdict verdict);  // "pass", "fail", "unknown"

struct VerdictCounts {
    uint64_t passed = 0;
    uint64_t failed = 0;
    uint64_t unknown = 0;
};
void add(VerdictCounts& counts, Verdict verdict);
// The worst one that occurs; Pass if there is none.
Verdict verdict_of(const VerdictCounts& counts);

// What a finding is about: the servers, indexes and so on that it names, in that order.
struct Subject {
    std::vector<ServerId> servers;
    std::vector<LogIndex> indexes;
    std::vector<Term> terms;
    std::vector<ClientId> clients;
    std::vector<CommandName> commands;
    uint64_t request = 0;  // of the first client
    // The number of inputs that servers had begun to handle in the run (TraceSink::on_input), so
    // the last of them decided. Zero: unknown. kLaterInput: one after the finding's event did.
    uint64_t input = 0;
    static constexpr uint64_t kLaterInput = UINT64_MAX;

    void add(ServerId server) { servers.push_back(server); }
    void add(LogIndex index) { indexes.push_back(index); }
    void add(Term term) { terms.push_back(term); }
    void add(ClientId client) { clients.push_back(client); }
    void add(const CommandName& command) { commands.push_back(command); }
    void add(const Subject& other) {
        servers.insert(servers.end(), other.servers.begin(), other.servers.end());
        indexes.insert(indexes.end(), other.indexes.begin(), other.indexes.end());
        terms.insert(terms.end(), other.terms.begin(), other.terms.end());
        clients.insert(clients.end(), other.clients.begin(), other.clients.end());
        commands.insert(commands.end(), other.commands.begin(), other.commands.end());
        if (request == 0) request = other.request;
    }
};

// The faults that runs without them have shown to be enough for a failure.
struct ProvedFaults {
    struct Fault {
        std::string words;
        Instant at;          // it began then, or later
        std::string label;   // of its step; empty for a random fault
        uint64_t round = 0;  // the number of earlier steps with this label
    };
    std::vector<Fault> needed = {};
    bool others_are_needless = false;
};

// One of the states that cannot all be true, for example "server 3", "voted for server 2 in term
// 5".
struct Fact {
    std::string who;
    std::string what;
    uint64_t event = 0;  // in which it happened, or was seen
    Subject subject = {};
};

// A message of an oracle.
struct Finding {
    enum class Kind : uint8_t {
        Violation,
        Doubt,  // something could not be checked, for example because a budget was too small
        Known,  // a violation that a known failure covers
    };
    std::string oracle;  // for example "election safety" or "linearizability"
    Kind kind = Kind::Violation;
    std::string message;           // what happened, where, and with which values
    Instant at;                    // true time
    uint64_t event = 0;            // number of the event in the run, for `replay --until`
    std::vector<Fact> facts = {};  // the evidence, if states contradict each other
    Subject subject = {};
    // A key of the place in the oracle that reported, which does not depend on the wording of the
    // message. Empty if there is none.
    std::string site = {};
    uint32_t step = 0;         // that has failed: its place in Setup::timeline, from 1; zero: none
    ProvedFaults proved = {};  // not stored

    Verdict verdict() const;  // of a run that has only this finding
};

// What the user can ask for. Runs: that all are made. Advice: only --strict-notes asks for it.
enum class RequirementKind : uint8_t {
    OfFile,
    OfSeed,
    OfStep,
    OfFault,
    OfOperation,
    OfSetting,
    OfUpgrade,
    OfLimit,
    OfCheck,
    OfRuns,
    Advice
};
const char* name_of(RequirementKind kind);  // "file", "seed", ...

// Something that the user has asked for, and that a run has not done.
struct Unmet {
    RequirementKind kind = RequirementKind::OfStep;
    std::string key;              // unlike the words, it is the same for all seeds
    std::string why;              // its line, what has not happened, and what to change
    bool is_unsupported = false;  // the system under test cannot do it, with any seed
};
// The keys of the advice to a run that has served no client under its random faults. The second
// has gone on electing leaders, so it has tested something.
inline constexpr const char* kKeyOfUnserved = "unserved";
inline constexpr const char* kKeyOfUnservedWithElections = "unserved with elections";

// The key of a run of the swarm in which another Raft has answered nobody before the recovery. It
// counts if most runs have it.
inline constexpr const char* kKeyOfNoAnswer = "no answer";

// The only Unmet of a run in which an assumption has not held.
inline constexpr const char* kKeyOfMissedSituation = "situation";

// Why a check is missing, if the reports treat that reason in a way of its own. Records store these
// numbers.
enum class CheckReason : uint8_t {
    Other,
    // The reports have the words for these five.
    StateNotShown,
    LogNotShown,
    AppliedNotShown,
    NoStateToCompare,
    NeverShown,  // by any Raft but our own
    NothingAnswered,
    RecoveryNotAsked,
    ServiceNotPromised,
    ServiceNotPromisedInGo,
    OrdersNotPromised,
    OrdersNotPromisedInGo,
};

// Something that oracles look at: "logs", "recovery after the faults".
struct Check {
    std::string what;
    std::string missing_because;  // why it was not checked in this run, unless `reason` says all
    // It is missing because of what happened in the run, which the user could not know before.
    bool is_lost = false;
    CheckReason reason = CheckReason::Other;
    bool is_of_executable = false;  // only with a `reason`
    bool is_made() const { return missing_because.empty() && reason == CheckReason::Other; }
    friend bool operator==(const Check&, const Check&) = default;
};

enum class StepState : uint8_t { NotReached, Waiting, Done, Failed };
const char* name_of(StepState state);  // "not reached", "waiting", "done", "failed"

// A step of the scenario's file, and what became of it; inside a repeat, in the last round.
struct StepRecord {
    uint32_t number = 0;  // in the order of the file, from 1
    uint32_t line = 0;
    uint32_t depth = 0;  // the number of repeats around it
    std::string text;    // as it is written, on one line
    StepState state = StepState::NotReached;
    Instant at;  // when it was carried out, or when it failed
    uint64_t event = 0;
    std::string note = {};               // "the leader: server 3", "round 2 of 5"
    std::vector<ServerId> servers = {};  // those that its roles and names have selected
};

// The scenario of a run in which a step has failed.
struct FailedTimeline {
    std::string story;   // the user's sentence
    std::string fact;    // what the first failed step expected, and what it saw
    std::string reason;  // why, if the simulator knows it
    // A key of the question, the answer and the kinds of the reasons. It is equal for runs that
    // fail in the same way, also after the scenario was made smaller
    // (sim/timeline/step_signature.h).
    std::string signature;
    uint32_t steps_in_file = 0;
    std::vector<StepRecord> steps;  // of a long file, only those near the failure
};

struct TimelineEvidence;  // sim/record/evidence.h

struct RunRecord : RunCounts {
    std::string scenario;
    uint64_t seed = 0;
    std::vector<Finding> findings;  // those of safety first, then by their events; only a few
    std::vector<Fact> story;        // how the first one came about (sim/explain/story.h)
    std::vector<Check> checks;
    std::optional<FailedTimeline> timeline;

    uint64_t digest = 0;  // covers every event of the run
    Instant ended;        // true time since the beginning of the run

    uint64_t operations_ok = 0;
    uint64_t operations_fail = 0;
    uint64_t operations_info = 0;
    uint64_t highest_term = 0;
    uint64_t highest_commit = 0;
    // The margin is the shortest time between the last lease read of a leader and the first entry
    // that a later leader chose. The drift is in parts per million: if the clocks had drifted apart
    // that much during one lease, the margin would be gone. Not set if this never happened.
    std::optional<Duration> lease_margin;
    std::optional<int64_t> lease_drift_ppm;
    // The figure `outage` (sim/timeline/meter.h).
    Duration longest_outage;
    // The longest wait of the clients while a majority of the servers was running and connected.
    Duration longest_unavailability;
    // Those with a limit that only many runs together can judge.
    FigureValues figures;
    std::string figures_gap;  // see Meter::gap
    // A run that has ended early does not know what it has not done, and nobody has asked for what
    // the swarm draws. Such runs have no account.
    bool has_account = false;
    std::vector<Unmet> unmet;
    // What the checks of the steps saw. Null if there are none.
    std::shared_ptr<const TimelineEvidence> evidence;

    std::vector<std::string> sometimes_reached;  // names of the coverage probes (SOMETIMES), sorted
    ReachedPairs pairs = {};                     // not stored

    // The worst of its findings. A PASS of a command needs more (reports/tally.h).
    Verdict verdict() const;
};

}  // namespace wavetank
