// Restore and recovery replace a server's data in one step, whatever the disk does meanwhile.
#include "core/backup/founding.h"

#include <gtest/gtest.h>

#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

template <class Kind>
class Founding : public testing::Test {
 protected:
    static constexpr uint64_t kOld = 0xc1;
    static constexpr uint64_t kNew = 0xc2;

    struct Opened {
        std::unique_ptr<typename Kind::Storage> store;
        Recovered data;
    };
    std::optional<Opened> open(uint64_t cluster) {
        auto opened = Kind::open({.directory = "data",
                                  .cluster = cluster,
                                  .server = ServerId(1),
                                  .vfs = vfs_.name(),
                                  .page_bytes = 4096},
                                 disk_);
        if (!opened.ok()) return std::nullopt;
        Result<Recovered> data = opened.value()->recover();
        if (!data.ok()) return std::nullopt;
        return Opened{std::move(opened.value()), std::move(data.value())};
    }

    void make_server(uint64_t seed, int commits, std::size_t state_bytes) {
        disk_.replace({});
        SimVfs::seed_sqlite(seed);
        RandomWrites random(seed);
        std::optional<Opened> server = open(kOld);
        ASSERT_TRUE(server);
        MemoryStorage model(server->data);
        for (int i = 0; i < commits; ++i) {
            std::vector<Write> writes = {random.next(model)};
            ASSERT_TRUE(server->store->commit(writes).ok());
            model.submit(writes[0]);
            model.sync_one();
        }
        server.reset();
        disk_.crash();
        image_ = disk_.image();
        old_ = model.recover().value();
        state_ = {.last = {.index = old_.base.index.plus(old_.entries.size() + 1),
                           .term = old_.hard_state.current_term},
                  .data = std::string(state_bytes, 's')};
    }

    bool attempt() {
        const std::optional<Opened> server = open(kOld);
        return server && !found(*server->store, ServerId(1), cluster_, state_);
    }
    // The disk is the old server, with which a new attempt succeeds, or the new one.
    void expect_old_or_new(bool succeeded) {
        if (std::optional<Opened> server = open(kOld)) {
            ASSERT_FALSE(succeeded);
            server->data.partial = old_.partial;
            EXPECT_EQ(digest_of(server->data), digest_of(old_));
            server.reset();
            ASSERT_TRUE(attempt());
        }
        const std::optional<Opened> server = open(kNew);
        ASSERT_TRUE(server);
        EXPECT_EQ(digest_of(server->data), digest_of(founder_of(cluster_, state_)));
        const auto end =
            server->store->read_snapshot(state_.last.index.next(), {state_.data.size() - 1, 1});
        EXPECT_TRUE(end && end->bytes() == "s");
    }

    void crash_at_each_change(uint64_t stride) {
        bool succeeded = false;
        for (uint64_t calls = 1; !succeeded && !HasFailure(); calls += stride) {
            SCOPED_TRACE(calls);
            disk_.replace(image_);
            disk_.die_after(calls, SimDisk::Counted::Changes);
            succeeded = attempt();
            disk_.crash();
            expect_old_or_new(succeeded);
            disk_.crash();
        }
    }

    SimDisk disk_{1, {.short_writes = true, .garbage = true}};
    SimVfs vfs_{disk_, "sim_founding"};
    const NewCluster cluster_{kNew, Configuration::of_voters({ServerId(1)}), Term(1000)};
    SimDisk::Image image_;
    Recovered old_;
    SavedState state_;
};
using FoundingKinds = testing::Types<SimulatedSqlite, SimulatedLogFiles>;
TYPED_TEST_SUITE(Founding, FoundingKinds);

TYPED_TEST(Founding, SurvivesACrashAtEachChange) {
    for (const int commits : {0, 5, 30, 60}) {
        ASSERT_NO_FATAL_FAILURE(this->make_server(3, commits, 20'000));
        this->crash_at_each_change(1);
    }
}

TYPED_TEST(Founding, OfAStateThatNeedsSeveralCommits) {
    ASSERT_NO_FATAL_FAILURE(this->make_server(4, 30, 4'500'000));
    this->crash_at_each_change(97);
}

TYPED_TEST(Founding, SurvivesAFullDisk) {
    ASSERT_NO_FATAL_FAILURE(this->make_server(5, 30, 100'000));
    uint64_t failures = 0;
    for (bool succeeded = false; !succeeded && !this->HasFailure();) {
        this->disk_.replace(this->image_);
        this->disk_.limit(this->disk_.bytes_used() + failures * 3000);
        succeeded = this->attempt();
        failures += succeeded ? 0 : 1;
        this->disk_.limit(std::nullopt);
        this->disk_.end_process();
        this->expect_old_or_new(succeeded);
        this->disk_.crash();
    }
    EXPECT_GT(failures, 5U);
}

}  // namespace
}  // namespace wavetank
