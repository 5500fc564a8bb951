// Runs with damaged disks. Within the limit the cluster must recover; beyond it, it may stop but
// must not give wrong answers.
#include <gtest/gtest.h>

#include "sim/check/raft_oracles.h"
#include "sim/fault/faults.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

constexpr Duration kLater = milliseconds(800);

Target those(const std::vector<uint32_t>& ids) {
    Target target;
    for (const uint32_t id : ids) target.servers.push_back(ServerId(id));
    return target;
}
// Changes these disks after a while, and restarts every server that can start.
wavetank::Setup setup_with(DiskChangeKind kind, const std::vector<uint32_t>& ids) {
    wavetank::Setup setup;
    setup.disk.storage = StorageKind::Sqlite;
    setup.duration = seconds(2);
    ChangeDisk change{{.kind = kind, .bits = 400}, those(ids), {}, std::nullopt};
    const Target all{.kind = TargetKind::All, .servers = {}, .count = 1};
    setup.timeline = {{.at = kLater, .action = change, .label = "damage"},
                      {.action = Crash{all, CrashMoment::Now, milliseconds(5)}}};
    return setup;
}
std::string oracle_of(const RunRecord& record) {
    if (record.findings.empty()) return "none";
    return record.findings[0].oracle + ": " + record.findings[0].message;
}

TEST(DiskLimit, WithinItServersAreReplacedAndLivenessIsOwed) {
    for (const DiskChangeKind kind :
         {DiskChangeKind::Rot, DiskChangeKind::RollBack, DiskChangeKind::Lose}) {
        const RunRecord record = run_simulation(setup_with(kind, {2}), 3);
        EXPECT_EQ(record.verdict(), Verdict::Pass) << oracle_of(record);
        EXPECT_GE(record.changes_done, 2u) << "removed and added again";
    }
}

// The storage writes sectors again that hold durable data, so it needs powersafe overwrite.
TEST(DiskLimit, DataThatTheStorageLosesIsAFindingOfRecovery) {
    wavetank::Setup setup;
    setup.disk.storage = StorageKind::LogFiles;
    setup.disk.write = {.kind = LatencyKind::Constant, .base = milliseconds(5)};
    setup.duration = seconds(1);
    setup.nemesis.emplace().crash = 1;
    setup.nemesis->interval = {.kind = LatencyKind::Constant, .base = milliseconds(20)};
    setup.nemesis->duration = setup.nemesis->interval;
    std::vector<Finding> findings;
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        setup.disk.powersafe_overwrite = true;
        EXPECT_EQ(oracle_of(run_simulation(setup, seed)), "none");
        setup.disk.powersafe_overwrite = false;
        const RunRecord record = run_simulation(setup, seed);
        if (record.verdict() == Verdict::Fail) findings.push_back(record.findings[0]);
    }
    ASSERT_FALSE(findings.empty());
    for (const Finding& finding : findings) {
        EXPECT_EQ(finding.oracle, "recovery");
        EXPECT_TRUE(finding.message.starts_with("the storage of server ")) << finding.message;
    }
}

TEST(DiskLimit, AScenarioMustSayThatItGoesBeyond) {
    for (const DiskChangeKind kind :
         {DiskChangeKind::Rot, DiskChangeKind::RollBack, DiskChangeKind::Lose}) {
        wavetank::Setup setup = setup_with(kind, {1, 2});
        const RunRecord record = run_simulation(setup, 3);
        EXPECT_EQ(record.verdict(), Verdict::Fail);
        EXPECT_EQ(oracle_of(record),
                  "timeline: damage: more disks are damaged than the cluster can tolerate; damage "
                  "fewer at a time, or set beyond_limit: true");
        setup.beyond_limit = true;
        const RunRecord beyond = run_simulation(setup, 3);
        EXPECT_EQ(beyond.verdict(), Verdict::Pass) << oracle_of(beyond);
        EXPECT_EQ(beyond.changes_done, 0u);
    }
}

// Without beyond_limit, a cluster without a leader is a failure.
TEST(DiskLimit, LivenessIsOwedOnlyWithinIt) {
    wavetank::Setup setup = setup_with(DiskChangeKind::Lose, {1, 2});
    setup.timeline[0].action = ChangeDisk{{.kind = DiskChangeKind::Fail, .errors = {.write = true}},
                                          those({1, 2, 3}),
                                          {},
                                          std::nullopt};
    const RunRecord mended = run_simulation(setup, 3);
    EXPECT_EQ(mended.verdict(), Verdict::Pass) << "the healing mends disks: " << oracle_of(mended);
}

// --- Rules that also hold beyond the limit, each broken by an invented start ---

class MustNotLie : public testing::Test {
 protected:
    MustNotLie() {
        WorldSetup setup;
        setup.servers = 3;
        for (uint32_t i = 0; i < 3; ++i) {
            Node::Setup& node = setup.nodes.emplace_back();
            node.position = i;
            node.options.id = ServerId(i + 1);
            node.initial.configuration = members();
        }
        world_.emplace(setup, 1, &oracles_, nullptr);
        world_->start_all();
        while (!current_leader(*world_) ||
               world_->node(0).replica().raft().commit_index() < LogIndex(1)) {
            world_->step();
        }
        for (int i = 0; i < 300; ++i) world_->step();
        EXPECT_TRUE(findings_.empty());
    }
    static Configuration members() {
        return Configuration::of_voters({ServerId(1), ServerId(2), ServerId(3)});
    }
    // Server 1 crashes, and starts from `found`.
    void start_from(const Recovered& found) {
        world_->crash(0);
        Options options;
        options.id = ServerId(1);
        oracles_.on_start(options, found);
    }
    Recovered on_disk() { return world_->node(0).storage().recover().value(); }
    std::string oracle() { return findings_.empty() ? "none" : findings_.kept()[0].oracle; }

    Findings findings_;
    RaftOracles oracles_{Cluster{{ServerId(1), ServerId(2), ServerId(3)}, members()},
                         findings_,
                         {.required_actions = false}};
    std::optional<World> world_;
};

TEST_F(MustNotLie, StartingFromWhatIsThereIsFine) {
    start_from(on_disk());
    EXPECT_EQ(oracle(), "none");
}

TEST_F(MustNotLie, AnOlderLogIsRejected) {
    Recovered older = on_disk();
    ASSERT_FALSE(older.entries.empty());
    older.entries.pop_back();
    start_from(older);
    EXPECT_EQ(oracle(), "recovery");
}

TEST_F(MustNotLie, AnOlderTermOrVoteIsRejected) {
    Recovered older = on_disk();
    older.hard_state = HardState{};
    older.hard_state.joined = true;
    start_from(older);
    EXPECT_EQ(oracle(), "recovery");
}

TEST_F(MustNotLie, AnEmptyDiskUnderTheOldNameIsRejected) {
    Recovered empty;
    empty.configuration = members();
    start_from(empty);
    EXPECT_EQ(oracle(), "recovery");
}

}  // namespace
}  // namespace wavetank
