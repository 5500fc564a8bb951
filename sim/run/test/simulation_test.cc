// Whole runs: setup and seed determine them completely, faults end, and the cluster must recover.
#include "sim/run/simulation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

namespace wavetank {
namespace {

wavetank::Setup rough_setup() {
    wavetank::Setup setup;
    setup.name = "rough";
    setup.servers = 5;
    setup.duration = seconds(3);
    setup.network.loss = setup.network.duplicate = setup.network.reorder = Ratio::of(1, 20);
    NemesisSetup nemesis;
    nemesis.interval = {.kind = LatencyKind::Exponential, .base = {}, .spread = milliseconds(300)};
    nemesis.duration = {.kind = LatencyKind::Exponential, .base = {}, .spread = milliseconds(400)};
    nemesis.crash = nemesis.crash_several = nemesis.crash_loop = nemesis.pause = 2;
    nemesis.partition = nemesis.isolate_leader = nemesis.one_way = nemesis.half_dead_link = 2;
    nemesis.clog = nemesis.slow_link = nemesis.lossy_network = 1;
    nemesis.clock_step = nemesis.clock_drift = 1;
    setup.nemesis = nemesis;
    return setup;
}
wavetank::Setup calm_setup() {
    wavetank::Setup setup;
    setup.duration = seconds(1);
    return setup;
}

class CountingTrace final : public TraceSink {
 public:
    void on_event(const TraceEvent&) override { ++events; }
    uint64_t events = 0;
};

bool has_finding(const RunRecord& record, const std::string& oracle, const std::string& words) {
    return std::any_of(record.findings.begin(), record.findings.end(), [&](const Finding& f) {
        return f.oracle == oracle && f.message.find(words) != std::string::npos;
    });
}
std::string what_was_found(const RunRecord& record) {
    return record.findings.empty() ? "no findings" : record.findings[0].message;
}

TEST(Simulation, AnAmbushMeetsStatesThatNoTimedFaultDoes) {
    wavetank::Setup setup = calm_setup();
    setup.duration = seconds(10);
    setup.nemesis =
        NemesisSetup{.interval = {.kind = LatencyKind::Constant, .base = seconds(60)}, .crash = 1};
    const uint32_t restart = pair_bit(static_cast<std::size_t>(ServerChange::Restart), false);
    EXPECT_EQ(run_simulation(setup, 1).pairs.at("a server writes a vote") & restart, 0U);

    setup.nemesis->ambush = Ratio::of(1, 1);
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
    EXPECT_NE(record.pairs.at("a server writes a vote") & restart, 0U);
    EXPECT_EQ(record.pairs.at("InstallSnapshot is on its way"), 0U);
    // A story repeats the run with a trace and without oracles, whose probes must not count.
    CountingTrace trace;
    setup.oracles = false;
    EXPECT_EQ(run_simulation(setup, 1, {.trace = &trace}).crashes, record.crashes);
}

TEST(Simulation, TheRecoveryWaitsForPatientClients) {
    wavetank::Setup setup = rough_setup();
    setup.workload.request_timeout = setup.workload.operation_timeout = seconds(60);
    setup.workload.patient = false;  // otherwise it notices that its request is lost
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
    EXPECT_GT(record.ended, Instant() + seconds(60));
}

// --- Determinism ---

TEST(Simulation, RandomFaultsAsStepsGiveTheSameRun) {
    int same = 0;
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        wavetank::Setup setup = rough_setup();
        std::vector<Step> steps;
        const RunRecord random = run_simulation(setup, seed, {.faults = &steps});
        setup.nemesis.reset();
        setup.timeline = steps;
        const RunRecord planned = run_simulation(setup, seed);
        same += random.messages_sent == planned.messages_sent &&
                random.highest_commit == planned.highest_commit;
    }
    EXPECT_EQ(same, 10);
}

TEST(Simulation, SameSetupAndSeedAreTheSameRun) {
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        std::vector<uint64_t> first_digests;
        std::vector<uint64_t> second_digests;
        const RunRecord first = run_simulation(rough_setup(), seed,
                                               {.trace = nullptr, .event_digests = &first_digests});
        const RunRecord second = run_simulation(
            rough_setup(), seed, {.trace = nullptr, .event_digests = &second_digests});
        EXPECT_EQ(first.verdict(), Verdict::Pass)
            << "seed " << seed << ": " << what_was_found(first);
        EXPECT_EQ(first.digest, second.digest) << "seed " << seed;
        EXPECT_EQ(first_digests, second_digests) << "seed " << seed;
        EXPECT_EQ(first_digests.size(), first.events);
        EXPECT_EQ(first.events, second.events);
        EXPECT_EQ(first.ended, second.ended);
        EXPECT_EQ(first.messages_sent, second.messages_sent);
        EXPECT_EQ(first.operations_ok, second.operations_ok);
        EXPECT_EQ(first.longest_unavailability, second.longest_unavailability);
        EXPECT_EQ(first.sometimes_reached, second.sometimes_reached);
        EXPECT_GT(first.crashes, 0U);
        EXPECT_GT(first.operations_ok, 0U);
    }
}

TEST(Simulation, AnotherSeedIsAnotherRun) {
    EXPECT_NE(run_simulation(calm_setup(), 1).digest, run_simulation(calm_setup(), 2).digest);
}

TEST(Simulation, WatchingChangesNothing) {
    CountingTrace trace;
    const RunRecord plain = run_simulation(rough_setup(), 4);
    const RunRecord traced = run_simulation(rough_setup(), 4, {.trace = &trace});
    EXPECT_EQ(plain.digest, traced.digest);
    EXPECT_EQ(plain.events, traced.events);
    EXPECT_GT(trace.events, 1000U);
    wavetank::Setup without_oracles = rough_setup();
    without_oracles.oracles = false;
    const RunRecord unjudged = run_simulation(without_oracles, 4);
    EXPECT_EQ(unjudged.digest, plain.digest);
    EXPECT_EQ(unjudged.verdict(), Verdict::Unknown);
    EXPECT_TRUE(has_finding(unjudged, "judgement", "nothing was checked"));
}

// The story of a failure is taken from a run without oracles.
TEST(Simulation, OraclesChangeNoTurn) {
    wavetank::Setup setup = rough_setup();
    setup.processor.emplace();
    setup.processor->turn = {.kind = LatencyKind::Constant, .base = milliseconds(2)};
    const uint64_t digest = run_simulation(setup, 4).digest;
    setup.conformance = false;
    EXPECT_EQ(run_simulation(setup, 4).digest, digest);
    setup.oracles = false;
    EXPECT_EQ(run_simulation(setup, 4).digest, digest);
}

TEST(Simulation, StepByStepIsTheSameRun) {
    Simulation simulation(calm_setup(), 1);
    simulation.run_until(100);
    EXPECT_EQ(simulation.events(), 100U);
    while (simulation.step()) {
    }
    EXPECT_FALSE(simulation.step()) << "it is over";
    const RunRecord record = simulation.finish();
    EXPECT_EQ(record.digest, run_simulation(calm_setup(), 1).digest);
    EXPECT_EQ(record.events, simulation.events());
}

TEST(Simulation, TwoAtATimeDoNotDisturbEachOther) {
    Simulation one(calm_setup(), 1);
    Simulation two(calm_setup(), 2);
    bool going = true;
    while (going) {
        going = one.step();
        going = two.step() || going;
    }
    EXPECT_EQ(one.finish().digest, run_simulation(calm_setup(), 1).digest);
    EXPECT_EQ(two.finish().digest, run_simulation(calm_setup(), 2).digest);
}

// --- The record ---

TEST(Simulation, RecordSaysWhatHappened) {
    wavetank::Setup setup = calm_setup();
    setup.name = "calm";
    const RunRecord record = run_simulation(setup, 7);
    EXPECT_EQ(record.scenario, "calm");
    EXPECT_EQ(record.seed, 7U);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
    EXPECT_TRUE(record.findings.empty());
    EXPECT_EQ(record.elections_won, 1U);
    EXPECT_EQ(record.highest_term, 1U);
    EXPECT_EQ(record.crashes, 0U);
    EXPECT_GT(record.operations_ok, 10U);
    EXPECT_EQ(record.operations_info, 0U);
    EXPECT_GT(record.highest_commit, 1U);
    EXPECT_GE(record.ended, Instant{} + seconds(1));
    EXPECT_GT(record.longest_unavailability, milliseconds(100)) << "the first election";
    EXPECT_LT(record.longest_unavailability, seconds(1));
}

TEST(Simulation, HistoryIsOfEveryClient) {
    Simulation simulation(calm_setup(), 1);
    simulation.run_until(UINT64_MAX);
    std::vector<uint64_t> of_client(10, 0);
    for (const Operation& operation : simulation.history().operations()) {
        ++of_client[operation.client.value()];
        if (operation.outcome == OperationOutcome::Ok) {
            EXPECT_LT(operation.invoked, operation.completed);
        }
    }
    for (uint64_t client = 1; client <= 3; ++client) EXPECT_GT(of_client[client], 3U);
    EXPECT_EQ(of_client[4], 7U) << "the probe, with each kind of operation";
}

TEST(Simulation, DescribesAServer) {
    wavetank::Setup setup = calm_setup();
    setup.liveness.owed = false;  // no transfer afterwards
    Simulation simulation(setup, 1);
    simulation.run_until(UINT64_MAX);
    EXPECT_NE(simulation.describe(ServerId(2)).find("term 1"), std::string::npos)
        << simulation.describe(ServerId(2));
}

// --- Setups ---

// Paper figure 7: a cluster that starts with these logs makes them equal.
TEST(Simulation, BeginsWithTheLogsOfTheSetup) {
    const auto terms = [](const std::vector<uint64_t>& numbers) {
        std::vector<Term> log;
        log.reserve(numbers.size());
        for (const uint64_t number : numbers) log.push_back(Term(number));
        return log;
    };
    wavetank::Setup setup = calm_setup();
    setup.servers = 3;
    setup.initial = {
        {ServerId(1), HardState{Term(7), ServerId()}, terms({1, 1, 1, 4, 4, 5, 5, 6, 6, 6})},
        {ServerId(2), HardState{Term(7), ServerId()}, terms({1, 1, 1, 4, 4, 4, 4})},
        {ServerId(3), HardState{Term(7), ServerId()}, terms({1, 1, 1, 4})}};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
    EXPECT_GE(record.highest_term, 8U);
    EXPECT_GT(record.highest_commit, 10U);
}

// A server whose term is as high as that of the first leader may acknowledge entries before it
// writes a term. So its disk must say from the start that it has a vote, as after a real first
// term.
TEST(Simulation, BeginsWithAVoteOnEachDiskWithATerm) {
    for (const uint64_t past : {0U, 100U}) {
        wavetank::Setup setup = calm_setup();
        setup.past_entries = past;
        setup.initial = {{ServerId(1), HardState{Term(2), ServerId()}, {Term(1)}},
                         {ServerId(2), HardState{Term(1), ServerId()}, {}},
                         {ServerId(3), HardState{Term(1), ServerId()}, {}}};
        for (uint64_t seed = 1; seed <= 10; ++seed) {
            const RunRecord record = run_simulation(setup, seed);
            EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
        }
    }
}

// Logs continue after a snapshot, into the next chunk and beyond 32 bits, with all storages. A
// server with an empty disk gets everything from the others.
TEST(Simulation, BeginsWithAPast) {
    for (const uint64_t entries : {uint64_t{250}, (uint64_t{1} << 32) - 20}) {
        for (const StorageKind storage :
             {StorageKind::Memory, StorageKind::Sqlite, StorageKind::LogFiles}) {
            wavetank::Setup setup = calm_setup();
            setup.past_entries = entries;
            setup.disk.storage = storage;
            setup.options.log_memory_entries = 5;
            setup.initial = {{ServerId(2), HardState{Term(2), ServerId()}, {Term(1), Term(2)}}};
            const RunRecord record = run_simulation(setup, entries);
            EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
            EXPECT_GT(record.highest_commit, entries + 20);
        }
    }
}

TEST(Simulation, LinkDiskAndClockSetupsAreUsed) {
    const uint64_t usual = run_simulation(calm_setup(), 1).digest;
    wavetank::Setup slow_link = calm_setup();
    LinkQuality quality;
    quality.latency = {.kind = LatencyKind::Constant, .base = milliseconds(5)};
    slow_link.links = {{ServerId(1), ServerId(), quality}};
    wavetank::Setup slow_disk = calm_setup();
    slow_disk.disks = {
        {ServerId(1), {.write = {.kind = LatencyKind::Constant, .base = milliseconds(5)}}}};
    wavetank::Setup fast_clock = calm_setup();
    fast_clock.clocks = {{ServerId(1), {.offset = {}, .drift_ppm = 1000}}};
    for (const wavetank::Setup& setup : {slow_link, slow_disk, fast_clock}) {
        const RunRecord record = run_simulation(setup, 1);
        EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
        EXPECT_NE(record.digest, usual);
    }
}

TEST(Simulation, ClustersOfEverySizePass) {
    for (uint32_t servers = 1; servers <= 7; ++servers) {
        wavetank::Setup setup = calm_setup();
        setup.servers = servers;
        const RunRecord record = run_simulation(setup, servers);
        EXPECT_EQ(record.verdict(), Verdict::Pass) << servers << ": " << what_was_found(record);
    }
}

// --- The cluster must recover after the faults, and a failure to do so is reported ---

// The network is slower than the longest election timeout, so each candidate gives up before it
// receives votes. This latency stays after the faults have ended.
TEST(Liveness, NoLeaderIsReported) {
    wavetank::Setup setup = calm_setup();
    setup.network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(400)};
    setup.liveness.leader_within = seconds(5);
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(has_finding(record, "liveness", "no leader 5s after the faults stopped"))
        << what_was_found(record);
    EXPECT_EQ(record.elections_won, 0U);
    EXPECT_LT(record.ended, Instant{} + seconds(7));
}

// The timeouts cannot grow that far.
TEST(Liveness, WithoutABoundATooSlowNetworkFailsAsStuck) {
    wavetank::Setup setup = calm_setup();
    setup.network.latency = {.kind = LatencyKind::Constant, .base = seconds(4)};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(has_finding(record, "liveness", "no leader")) << what_was_found(record);
    EXPECT_GT(record.ended, Instant{} + seconds(60));
}

// Votes are slower than an election timeout, so the servers need several elections to learn to
// wait.
TEST(Liveness, SlowDisksExplainALateLeader) {
    wavetank::Setup setup = calm_setup();
    setup.disk.write = {.kind = LatencyKind::Constant, .base = milliseconds(900)};
    setup.workload.clients = 0;
    for (uint64_t seed = 1; seed <= 30; ++seed) {
        const RunRecord record = run_simulation(setup, seed);
        EXPECT_NE(record.verdict(), Verdict::Fail) << seed << ": " << what_was_found(record);
    }
}

TEST(Liveness, AWrittenLimitIsHardHoweverShortItIs) {
    wavetank::Setup setup = calm_setup();
    setup.liveness.commit_within = nanoseconds(1);
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_TRUE(has_finding(record, "liveness", "within 1ns")) << what_was_found(record);
}

TEST(Liveness, FastLinksLetTheClusterRecover) {
    wavetank::Setup setup = calm_setup();
    setup.network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(400)};
    setup.disk.write = setup.network.latency;
    setup.workload.may_be_unanswered = setup.liveness.fast_links_and_disks = true;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
}

TEST(Liveness, ABareMajorityServesFirst) {
    const auto skipped_because = [](uint32_t servers, uint64_t seed) {
        wavetank::Setup setup = calm_setup();
        setup.servers = servers;
        setup.liveness.bare_majority_first = true;
        const RunRecord record = run_simulation(setup, seed);
        EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
        const auto check =
            std::ranges::find(record.checks, "the service of a bare majority", &Check::what);
        return check == record.checks.end() ? "no such check" : check->missing_because;
    };
    for (uint64_t seed = 1; seed <= 12; ++seed) EXPECT_EQ(skipped_because(5, seed), "") << seed;
    EXPECT_EQ(skipped_because(2, 1), "no voter could be spared");
}

TEST(Liveness, AFileDoesNotPassWithoutTheBareMajorityThatItAsksFor) {
    const auto verdict = [](uint32_t servers, bool owed) {
        wavetank::Setup setup = calm_setup();
        setup.is_from_file = true;
        setup.servers = servers;
        setup.liveness.owed = owed;
        setup.liveness.bare_majority_first = true;
        return run_simulation(setup, 1).verdict();
    };
    EXPECT_EQ(verdict(3, true), Verdict::Pass);
    EXPECT_EQ(verdict(2, true), Verdict::Unknown) << "no voter can be spared";
    EXPECT_EQ(verdict(3, false), Verdict::Unknown) << "there is no recovery";
}

TEST(Liveness, TheProbeHasItsOwnPatience) {
    wavetank::Setup setup = calm_setup();
    setup.client_network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(10)};
    setup.workload.operation_timeout = milliseconds(40);
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
}

TEST(Liveness, AnUnansweredOperationIsReported) {
    wavetank::Setup setup = calm_setup();
    setup.workload.clients = 0;
    setup.client_network.latency = {.kind = LatencyKind::Constant, .base = seconds(30)};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(
        has_finding(record, "liveness", "the leader answered no client operation within 10s"))
        << what_was_found(record);
    EXPECT_EQ(record.operations_info, 1U) << "the probe waits as long as these links need";
}

TEST(Liveness, ServersThatStayBehindAreReported) {
    wavetank::Setup setup = calm_setup();
    // Server 3 receives everything too late. It votes and follows, but is always behind.
    LinkQuality slow;
    slow.latency = {.kind = LatencyKind::Constant, .base = seconds(60)};
    setup.links = {{ServerId(), ServerId(3), slow}};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(has_finding(record, "liveness", "did not become equal within 20s: 1 behind"))
        << what_was_found(record);
}

TEST(Liveness, IsNotJudgedWhenNotOwed) {
    wavetank::Setup setup = calm_setup();
    setup.network.latency = {.kind = LatencyKind::Constant, .base = milliseconds(400)};
    setup.liveness.owed = false;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Unknown) << what_was_found(record);
    EXPECT_TRUE(has_finding(record, "judgement", "no client operation was answered"));
    EXPECT_EQ(record.ended, Instant{} + seconds(1));
    setup.workload.clients = 0;
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Pass) << "it has no clients on purpose";
}

// The recovery also repairs the network of the clients.
TEST(Liveness, AnswersAfterTheRecoveryAreNotEnough) {
    wavetank::Setup setup = calm_setup();
    setup.client_network.loss = Ratio::always();
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_GT(record.operations_ok, 0U);
    EXPECT_EQ(record.verdict(), Verdict::Unknown) << what_was_found(record);
    EXPECT_TRUE(has_finding(record, "judgement", "answered before the recovery"));
    setup.workload.may_be_unanswered = true;
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Pass);
}

TEST(Liveness, CrashedAndCutOffServersComeBack) {
    wavetank::Setup setup = calm_setup();
    const Target all{.kind = TargetKind::All, .servers = {}, .count = 1};
    setup.timeline = {
        {.at = milliseconds(600), .action = Partition{PartitionShape::Isolate, all, true}},
        {.action = Crash{all, CrashMoment::Now, std::nullopt}}};
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Pass) << what_was_found(record);
    EXPECT_EQ(record.crashes, 3U);
}

TEST(Simulation, TooManyEventsAreAFailure) {
    wavetank::Setup setup = calm_setup();
    setup.events_max = 500;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(has_finding(record, "progress", "more than 500 events")) << what_was_found(record);
    EXPECT_EQ(record.events, 500U);
}

// A key-value store that gives each query the answer to the one before.
class WrongReads : public Machine {
 public:
    std::string apply(const Command& command) override { return store_.apply(command); }
    std::string query(std::string_view question) const override {
        if (previous_.empty()) previous_ = store_.query(question);
        return std::exchange(previous_, store_.query(question));
    }
    void freeze() override { store_.freeze(); }
    bool save_some(std::string& out, std::size_t bytes_max) override {
        return store_.save_some(out, bytes_max);
    }
    void thaw() override { store_.thaw(); }
    bool load(std::string_view saved) override { return store_.load(saved); }
    uint64_t digest() const override { return store_.digest(); }

 private:
    KvMachine store_;
    mutable std::string previous_;
};

TEST(Simulation, AFailureOfLivenessDoesNotHideOneOfSafety) {
    wavetank::Setup setup = calm_setup();
    setup.liveness.commit_within = nanoseconds(0);
    const RunRecord only_late = run_simulation(setup, 1);
    ASSERT_EQ(only_late.findings.size(), 1U);
    EXPECT_EQ(only_late.findings[0].oracle, "liveness");

    setup.machine = make_machine<WrongReads>;
    const RunRecord both = run_simulation(setup, 1);
    ASSERT_EQ(both.findings.size(), 2U);
    EXPECT_EQ(both.findings[0].oracle, "linearizability");
    EXPECT_EQ(both.findings[1].oracle, "liveness");
}

TEST(Simulation, TheLogDecidesIfACheckDoesNotFitItsBudget) {
    wavetank::Setup setup = calm_setup();
    setup.linearizability.expansions_max = 0;
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Pass);

    setup.machine = make_machine<WrongReads>;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_TRUE(has_finding(record, "linearizable replies", "was not true at any time"))
        << what_was_found(record);
}

struct CountedMachine final : WrongReads {
    CountedMachine() { ++made; }
    static inline uint32_t made = 0;
};

TEST(Simulation, ManyClientsNeedNoSecondRunForTheLog) {
    wavetank::Setup setup = calm_setup();
    setup.duration = milliseconds(500);
    setup.linearizability.expansions_max = 0;
    setup.machine = make_machine<CountedMachine>;
    const auto machines_for = [&](uint32_t clients) {
        setup.workload.clients = clients;
        CountedMachine::made = 0;
        const RunRecord record = run_simulation(setup, 1);
        EXPECT_TRUE(has_finding(record, "linearizable replies", "was not true at any time"))
            << what_was_found(record);
        return CountedMachine::made;
    };
    EXPECT_LE(machines_for(70) + setup.servers, machines_for(5));
}

TEST(Simulation, APartOfARunIsNotJudgedForWhatIsOwedAtTheEnd) {
    wavetank::Setup setup = calm_setup();
    setup.oracles = false;
    ASSERT_EQ(run_simulation(setup, 1).verdict(), Verdict::Unknown);
    Simulation simulation(setup, 1);
    simulation.run_until(300);
    EXPECT_EQ(simulation.finish().verdict(), Verdict::Pass);
}

struct NeverLoads final : WrongReads {
    bool load(std::string_view) override { return false; }
};

TEST(Simulation, ASnapshotThatCannotBeLoadedIsAFinding) {
    wavetank::Setup setup = calm_setup();
    setup.machine = make_machine<NeverLoads>;
    setup.options.snapshot_entries = 5;
    setup.timeline = {{.at = milliseconds(600), .action = Crash{.target = {TargetKind::Leader}}}};
    const Finding found = run_simulation(setup, 1).findings.at(0);
    EXPECT_TRUE(found.facts.at(0).what.ends_with("state machine refuses it")) << found.message;
    EXPECT_EQ(found.oracle, kEqualsPrefix);
}

TEST(Simulation, AWrongRecoveryViolatesSafety) {
    wavetank::Setup setup = calm_setup();
    setup.machine = make_machine<NeverLoads>;
    setup.workload.clients = 0;
    setup.timeline = {{.at = milliseconds(600), .action = Recover{.target = {TargetKind::Leader}}}};
    EXPECT_EQ(run_simulation(setup, 1).findings.at(0).oracle, kBackupTruth);
    setup.known_failures = {{.rule = "timeline", .message = "cannot be loaded", .ends_run = true}};
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Fail);
    setup.known_failures[0].rule = kBackupTruth;
    EXPECT_EQ(run_simulation(setup, 1).verdict(), Verdict::Pass);
}

}  // namespace
}  // namespace wavetank
