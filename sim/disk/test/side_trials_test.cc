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
    using Defect = std::function<void(SimDisk&)>;
    using Attempt = std::function<std::optional<StorageDefect>(const SideTrial&)>;
    using Opened = Result<std::unique_ptr<Store>>;

    static Opened open(SimDisk& disk, const std::string& vfs, bool log_files) {
        const LogFileStorage::Setup setup = SimulatedLogFiles::with_files(
            {.directory = "data", .cluster = 1, .server = ServerId(1), .vfs = vfs}, disk);
        const auto as_store = [](auto opened) -> Opened {
            if (!opened.ok()) return opened.error();
            return std::unique_ptr<Store>(std::move(opened.value()));
        };
        return log_files ? as_store(LogFileStorage::open(setup))
                         : as_store(LogFileStorage::open_database(setup));
    }

    void SetUp() override {
        const SimVfs vfs(disk_, "side_trials_test");
        const Opened store = open(disk_, vfs.name(), GetParam());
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
        const auto start = [&](SimDisk& disk, const std::string& vfs, bool log_files) {
            if (defect) defect(disk);
            const Opened opened = open(disk, vfs, log_files);
            return opened.ok() ? opened.value()->recover() : opened.error();
        };
        for (uint64_t seed = 1; seed <= 40; ++seed) {
            const auto found = attempt({disk_.contents(), written_, GetParam(), start, seed});
            if (found) return found->what;
        }
        return "";
    }

    SimDisk disk_{1};
    Recovered written_;
};

TEST_P(SideTrials, ALostFileMustBeNoticed) {
    std::vector<std::string> names = disk_.names();
    std::erase(names, kWalFile);
    const Attempt lose = [&](const SideTrial& trial) {
        return try_lost_file(trial, names[trial.seed % names.size()]);
    };
    EXPECT_EQ(complaint(lose), "");
    const Defect begins_anew = [](SimDisk& disk) {
        if (!disk.exists(kDatabaseFile)) disk.replace({});
    };
    EXPECT_THAT(complaint(lose, begins_anew), testing::HasSubstr("without the file data/raft.db"));
}

TEST_P(SideTrials, AStartMayBeInterrupted) {
    const Defect rewrites_in_place = [](SimDisk& disk) {
        const std::string bytes = disk.image().files.at(kWalFile);
        const SimDisk::FileRef file = disk.open(kWalFile, false);
        (void)disk.truncate(*file, 0);
        (void)disk.sync(*file);
        (void)disk.write(*file, 0, bytes);
        (void)disk.sync(*file);
    };
    for (const bool moves_log : {false, true}) {
        const Attempt start = [&](const SideTrial& trial) {
            return try_interrupted_start(trial, moves_log);
        };
        EXPECT_EQ(complaint(start), "");
        EXPECT_THAT(complaint(start, rewrites_in_place),
                    testing::HasSubstr(moves_log ? "after a power cut in the move"
                                                 : "after a power cut in a start"));
    }
}

INSTANTIATE_TEST_SUITE_P(BothLogs, SideTrials, testing::Bool());

}  // namespace
}  // namespace wavetank
