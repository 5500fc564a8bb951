// Everything about a run except its seed. A scenario file is converted to a Setup. The Setup and
// the seed determine the run completely.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/raft/options.h"
#include "core/server/session_limits.h"
#include "sim/check/linearizability/check.h"
#include "sim/fault/fault.h"
#include "sim/fault/nemesis_setup.h"
#include "sim/record/known_failure.h"
#include "sim/setup/regions.h"
#include "sim/setup/system_setup.h"
#include "sim/workload/workload.h"
#include "sim/world/conditions.h"

namespace wavetank {

// Another quality for one link. Zero as a server means "every server".
struct LinkSetup {
    ServerId from;
    ServerId to;
    LinkQuality quality;
};
WAVETANK_FIELDS(LinkSetup, from, to, quality);
struct DiskSetup {
    ServerId server;
    DiskQuality quality;
};
WAVETANK_FIELDS(DiskSetup, server, quality);
struct OptionsSetup {
    ServerId server;
    Options options;
};
WAVETANK_FIELDS(OptionsSetup, server, options);
struct PrioritySetup {
    ServerId server;
    uint32_t priority;
};
WAVETANK_FIELDS(PrioritySetup, server, priority);
struct SessionsSetup {
    ServerId server;
    SessionLimits sessions;
};
WAVETANK_FIELDS(SessionsSetup, server, sessions);
struct ClockSetup {
    ServerId server;
    ClockQuality quality;
};

// What the cluster must do after the faults have stopped. The first limit counts from the end of
// the faults, the others from the end of the phase before. A limit that is given is hard; the
// others follow the progress (sim/check/liveness/slow_work.h).
struct LivenessSetup {
    bool owed = true;
    std::optional<Duration> leader_within;
    std::optional<Duration> commit_within;           // a new client operation is answered
    std::optional<Duration> caught_up_within;        // all servers have applied the same entries
    bool fast_links_and_disks = false;               // see in_recovery
    bool bare_majority_first = false;                // it must serve before the others are repaired
    std::optional<Duration> stuck_after = {};        // replaces the default of each limit
    std::optional<Duration> throughput_period = {};  // see sim/check/liveness/throughput_check.h
};
WAVETANK_FIELDS(LivenessSetup, owed, leader_within, commit_within, caught_up_within,
                fast_links_and_disks, bare_majority_first, stuck_after, throughput_period);

// What a Raft must have declared to be judged by a scenario (core/system/wavetank_system.h).
enum class Declaration : uint8_t {
    LeaderReplacement,
    Transfers,
    MembershipChanges,
    LeaderRemoval,
    OldIds,
};

// What `wavetank measure` does with a scenario.
struct MeasureSetup {
    struct Variant {
        std::string name;
        std::vector<std::string> settings;  // each as for --set
    };
    uint64_t seeds = 100;              // from 1 on
    Duration warmup;                   // see sim/timeline/meter.h
    std::vector<std::string> figures;  // for parse_figure_choice (sim/figures/figures.h)
    std::vector<std::string> limits;   // for parse_figure_limit
    std::vector<Variant> variants;
};

// The runs that make a scenario a test, although only some seeds show its bug.
struct SampleSetup {
    uint32_t seeds = 0;           // from 1 on
    uint32_t situations_min = 1;  // runs in which all assumptions hold (Step::assume)
    friend bool operator==(const SampleSetup&, const SampleSetup&) = default;
};

struct Setup {
    // These are compiled once, because they are long.
    Setup();
    Setup(const Setup& other);
    Setup(Setup&& other) noexcept;
    Setup& operator=(const Setup& other);
    Setup& operator=(Setup&& other) noexcept;
    ~Setup();

    std::string name;
    std::string story;  // what it shows, in one line
    uint32_t servers = 3;
    // The first configuration. The other servers run and wait to be added. Default: all are voters.
    std::optional<Configuration::Members> members;
    MakeMachine machine = make_machine<KvMachine>;  // the application
    SystemSetup system;
    Options options;                             // the id is set for each server
    std::vector<OptionsSetup> server_options;    // replace `options`; leases must be the same
    std::vector<PrioritySetup> priorities;       // replace options.priority
    SessionLimits sessions;                      // a leader sets them for all servers
    std::vector<SessionsSetup> server_sessions;  // replace `sessions`

    LinkQuality network;         // between servers
    LinkQuality client_network;  // between clients and servers, both ways
    // Every message is encoded and decoded on its way. Otherwise only one in 64, and the result is
    // compared.
    bool encoded_links = false;
    uint32_t socket_buffer_bytes = kSocketBufferBytes;
    std::vector<LinkSetup> links;
    std::vector<MessageFault> message_faults;
    DiskQuality disk;
    std::vector<DiskSetup> disks;
    // Of all servers. Nothing if inputs take no time; then each one is handled alone.
    std::optional<ProcessorQuality> processor;
    std::vector<ClockSetup> clocks;
    // This number of entries was applied before the run and is in a snapshot. Logs continue after
    // it.
    uint64_t past_entries = 0;
    std::vector<InitialState> initial;

    WorkloadSetup workload;
    std::vector<Step> timeline;
    std::optional<NemesisSetup> nemesis;
    std::optional<HoldUps> hold_ups;

    // The faults last for this time, and at least until the timeline is finished. Then they stop,
    // the network heals, all servers restart, and the cluster must meet `liveness`.
    Duration duration = seconds(10);
    LivenessSetup liveness;

    // True if disks may be damaged, lost or rolled back on more servers than the cluster can
    // survive (sim/fault/disk_health.h). Then the cluster may stop and servers may refuse to start,
    // so liveness is not required. All safety rules still apply: nothing is acknowledged that is
    // not on a majority, no two state machines differ, and no acknowledged write is lost or
    // replaced while servers still answer.
    bool beyond_limit = false;

    // The clients' replies are judged by the order of the log (sim/check/clients/replies.h), and
    // not by the model of the key-value store.
    bool judged_by_log = false;
    // The oracles that watch every event. They are off only to measure what they cost. A run
    // without them has the verdict Unknown, unless it fails for another reason.
    bool oracles = true;
    // Also the rules that only state the policy of our own core (RuleKind::Conformance).
    bool conformance = true;
    LinearizabilityBudget linearizability{.expansions_max = 2'000'000, .bytes_max = 512 << 20};
    // A run with more events than this fails, because something repeats without end.
    uint64_t events_max = 200'000'000;

    // Names of dimensions that an option matrix must not change here (scenarios/generate/matrix.h).
    // Without effect on a run.
    std::vector<std::string> matrix_leave_out;

    // The voters of `members` that have priority 0 until they are added again in another role.
    std::vector<ServerId> witnesses;
    // For the author, a line each: what the file says, but is not done literally. Without effect on
    // a run.
    std::vector<std::string> notices;
    // A person may have written it, so its runs list what they have not done.
    bool is_from_file = false;
    bool is_edited = false;  // the swarm has drawn it, and a person has changed it
    bool has_requirements() const { return is_from_file || is_edited; }
    std::map<std::string, std::vector<uint32_t>> lines;  // of its outermost blocks; see place_of
    // The seeds that are always run, for example because they once failed. Without effect on a run.
    std::vector<uint64_t> seeds;
    SampleSetup sample;                      // the same
    bool timers = false;                     // the engine takes a TimedStore as the `machine`
    uint32_t sizes_divided_by = 1;           // see Sizes
    std::optional<Duration> operator_pause;  // between the requests of its long work
    // Their findings do not make a run fail.
    std::vector<KnownFailure> known_failures;

    Regions regions;
    MeasureSetup measure;
    std::vector<Declaration> needs;
};

// "line 7: nemesis", or only the name if no file has that block.
std::string place_of(const Setup& setup, const std::string& block, std::size_t which = 0);

// The largest election_timeout_max of all servers.
Duration longest_election_timeout(const Setup& setup);

// The same, or what an executable with timeouts of its own has needed to replace its leader.
Duration failover_time(const Setup& setup);

struct RecoveryLimits {
    Duration leader_within;
    Duration commit_within;
    Duration caught_up_within;
    friend bool operator==(const RecoveryLimits&, const RecoveryLimits&) = default;
};
// The limits for a file that gives none. They grow with a failover time above 500 ms, and with the
// time that a server needs to start.
RecoveryLimits default_limits(const Setup& setup);
// Those that it gives, and otherwise the default ones.
RecoveryLimits recovery_limits(const Setup& setup);
// A cluster without progress for so long is stuck, whatever its timeouts are.
Duration stuck_time(const Setup& setup);

// The setup with the links and disks of its recovery. They have no random faults. With
// LivenessSetup::fast_links_and_disks, all of them are equal, and too fast for any timeout.
Setup in_recovery(Setup setup);

}  // namespace wavetank
