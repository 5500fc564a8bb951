// Each side trial accepts the production storage, and rejects one with the defect that it is for.
#include "sim/disk/trials/side_trials.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/disk/sqlite_places.h"
#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

class SideTrials : public testing::TestWithParam<bool> {
 protected:
    // Does something to the disk before the storage opens it.
    using Defect = std::function<void(SimDisk&, const SideTrial::Settings&)>;
    using Attempt = std::function<std::optional<StorageDefect>(SideTrial&, uint64_t seed)>;

    static SideTrial::Opened open(SimDisk& disk, const std::string& vfs,
                                  const SideTrial::Settings& settings) {
        const LogFileStorage::Setup setup = SimulatedLogFiles::with_files(
            {.directory = "data", .cluster = settings.cluster, .server = ServerId(1), .vfs = vfs},
            disk);
        const auto as_store = [](auto opened) -> SideTrial::Opened {
            if (!opened.ok()) return opened.error();
            return std::unique_ptr<Store>(std::move(opened.value()));
        };
        return settings.log_files ? as_store(LogFileStorage::open(setup))
                                  : as_store(LogFileStorage::open_database(setup));
    }

    void SetUp() override {
        const SimVfs vfs(disk_, "side_trials_test");
        const SideTrial::Opened store = open(disk_, vfs.name(), settings_);
        MemoryStorage model(store.value()->recover().value());
        RandomWrites random(1);
        for (int i = 0; i < 30; ++i) {
            std::vector<Write> writes = {random.next(model)};
            ASSERT_TRUE(store.value()->commit(writes).ok());
            model.submit(writes[0]);
            model.sync_one();
        }
        written_ = model.recover().value();
    }

    // The first complaint of some trials; empty if there is none.
    std::string complaint(const Attempt& attempt, const Defect& defect = {}) {
        const auto open_with_defect = [&](SimDisk& disk, const std::string& vfs,
                                          const SideTrial::Settings& settings) {
            if (defect) defect(disk, settings);
            return open(disk, vfs, settings);
        };
        for (uint64_t seed = 1; seed <= 40; ++seed) {
            SideTrial trial({ServerId(1), settings_, open_with_defect, written_, seed},
                            disk_.contents());
            if (const auto found = attempt(trial, seed)) return found->what;
        }
        return "";
    }

    const SideTrial::Settings settings_{.cluster = 1, .log_files = GetParam()};
    SimDisk disk_{1};
    Recovered written_;
};

TEST_P(SideTrials, ALostFileMustBeNoticed) {
    std::vector<std::string> names = disk_.names();
    std::erase(names, kWalFile);
    const Attempt lose = [&](SideTrial& trial, uint64_t seed) {
        return trial.lose_file(names[seed % names.size()]);
    };
    EXPECT_EQ(complaint(lose), "");
    const Defect begins_anew = [](SimDisk& disk, const auto&) {
        if (!disk.exists(kDatabaseFile)) disk.replace({});
    };
    EXPECT_THAT(complaint(lose, begins_anew), testing::HasSubstr("without the file raft.db"));
}

TEST_P(SideTrials, AStartMayBeInterrupted) {
    const Defect rewrites_in_place = [](SimDisk& disk, const auto&) {
        const std::string bytes = disk.image().files.at(kWalFile);
        const SimDisk::FileRef file = disk.open(kWalFile, false);
        (void)disk.truncate(*file, 0);
        (void)disk.sync(*file);
        (void)disk.write(*file, 0, bytes);
        (void)disk.sync(*file);
    };
    for (const bool moves_log : {false, true}) {
        const Attempt start = [&](SideTrial& trial, uint64_t) {
            return trial.interrupt_start(moves_log);
        };
        EXPECT_EQ(complaint(start), "");
        EXPECT_THAT(complaint(start, rewrites_in_place),
                    testing::HasSubstr(moves_log ? "after a power cut in the move"
                                                 : "after a power cut in a start"));
    }
}

TEST_P(SideTrials, ARecoveryLeavesTheOldClusterOrTheNewOne) {
    const Attempt recover = [](SideTrial& trial, uint64_t) { return trial.interrupt_recovery(); };
    EXPECT_EQ(complaint(recover), "");
    const Defect loses_new_cluster = [](SimDisk& disk, const SideTrial::Settings& settings) {
        if (settings.cluster != 1) disk.replace({});
    };
    EXPECT_THAT(complaint(recover, loses_new_cluster),
                testing::HasSubstr("after a power cut in a disaster recovery"));
}

INSTANTIATE_TEST_SUITE_P(BothLogs, SideTrials, testing::Bool());

}  // namespace
}  // namespace wavetank
