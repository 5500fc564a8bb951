// The model of a disk meets production code: in the commands of an operator, and in replays.
#include "sim/disk/node_disk.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "core/backup/store_commands.h"
#include "core/storage/test/random_writes.h"
#include "sim/disk/recovered_difference.h"
#include "sim/disk/trials/commit_replay.h"

namespace wavetank {
namespace {

const Configuration kTwoVoters = Configuration::of_voters({ServerId(1), ServerId(2)});

class DiskOfEachKind : public testing::TestWithParam<StorageKind> {
 protected:
    // It has some entries, and its server is down.
    std::unique_ptr<NodeDisk> used_disk(const Chance& chance) {
        const Recovered initial{.configuration = kTwoVoters,
                                .hard_state = {Term(1), ServerId(2), true},
                                .entries = std::vector<Entry>(5, Entry{.term = Term(1)})};
        return NodeDisk::create(
            {.server = ServerId(1),
             .quality = {.storage = GetParam()},
             .chance = chance,
             .initial = initial,
             .snapshot = Payload(),
             .report = [this](const StorageDefect& defect) { defects_.push_back(defect.what); }});
    }

    std::vector<std::string> defects_;
};
INSTANTIATE_TEST_SUITE_P(Commands, DiskOfEachKind,
                         testing::Values(StorageKind::Memory, StorageKind::Sqlite,
                                         StorageKind::LogFiles));

TEST_P(DiskOfEachKind, TakesOverWhatACommandLeavesAlsoAfterAPowerCut) {
    const SavedState state{.last = {LogIndex(5), Term(1)}, .data = std::string(100, 'x')};
    const NewCluster cluster = recovered_cluster(2, ServerId(1), Term(1), {});
    int repeated = 0;
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        const Chance chance(seed);
        const auto disk = used_disk(chance);
        int calls = 0;
        const auto work = [&](Store& store, const Recovered&, uint64_t) {
            repeated += ++calls - 1;
            return found(store, ServerId(1), cluster, state, 2);
        };
        ASSERT_TRUE(disk->run({.name = "recover", .cluster = 2, .work = work})) << defects_.at(0);
        EXPECT_TRUE(same(disk->recover().value(), founder_of(cluster, state)));
    }
    EXPECT_GT(repeated, 0);
    EXPECT_THAT(defects_, testing::IsEmpty());
}

TEST_P(DiskOfEachKind, ReportsACommandThatKeepsTheOldCluster) {
    const Chance chance(1);
    EXPECT_FALSE(used_disk(chance)->run({.name = "recover", .cluster = 2}));
    EXPECT_THAT(defects_, testing::ElementsAre(testing::HasSubstr("not to server 1 of cluster 2")));
}

TEST_P(DiskOfEachKind, ReportsACommandForANewDiskThatAcceptsAUsedOne) {
    const Chance chance(1);
    used_disk(chance)->try_by_mistake({.start = StoreStart::Create, .members = kTwoVoters});
    EXPECT_THAT(defects_, testing::IsEmpty());
    used_disk(chance)->try_by_mistake({.start = StoreStart::Join, .members = kTwoVoters});
    EXPECT_THAT(defects_, testing::SizeIs(1));
}

// The defects that a replay finds in random commits. The model may get another vote than the
// storage.
std::vector<std::string> defects_of_replay(bool log_files, bool model_differs) {
    std::vector<std::string> defects;
    const Recovered initial{.configuration = kTwoVoters};
    const auto report = [&](const StorageDefect& defect) { defects.push_back(defect.what); };
    CommitReplay replay({.server = ServerId(1), .log_files = log_files, .report = report}, initial,
                        {});
    MemoryStorage model(initial);
    RandomWrites writes(1);
    for (int commit = 0; commit < 60; ++commit) {
        for (int i = 0; i < 3; ++i) {
            Write write = writes.next(model);
            replay.submit(write);
            if (write.hard_state && model_differs) write.hard_state->voted_for = ServerId(9);
            model.submit(write);
            model.sync_one();
        }
        replay.commit(3, model);
    }
    return defects;
}

TEST(CommitReplay, ReportsOnlyAStorageThatDiffersFromTheModel) {
    for (const bool log_files : {false, true}) {
        EXPECT_THAT(defects_of_replay(log_files, false), testing::IsEmpty());
        EXPECT_THAT(defects_of_replay(log_files, true),
                    testing::ElementsAre(testing::HasSubstr(log_files ? "log files" : "SQLite")));
    }
}

}  // namespace
}  // namespace wavetank
