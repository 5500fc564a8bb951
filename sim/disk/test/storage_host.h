// A host whose production storage is on a simulated disk, for tests with crashes and faults.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/log_file_storage.h"
#include "core/storage/test/random_writes.h"
#include "sim/disk/sim_directory.h"
#include "sim/disk/sim_vfs.h"

namespace wavetank {

struct SimulatedSqlite {
    using Storage = SqliteStorage;
    static Result<std::unique_ptr<Storage>> open(const SqliteStorage::Setup& setup, SimDisk&) {
        return Storage::open(setup);
    }
};

// Small files, so that the log often continues in another one.
struct SimulatedLogFiles {
    using Storage = LogFileStorage;
    static Storage::Setup with_files(const SqliteStorage::Setup& setup, SimDisk& disk) {
        return {.database = setup,
                .directory = std::make_shared<SimDirectory>(disk, setup.directory),
                .file_bytes = 8 << 10};
    }
    static Result<std::unique_ptr<Storage>> open(const SqliteStorage::Setup& setup, SimDisk& disk) {
        return Storage::open(with_files(setup, disk));
    }
};

// A host whose storage is on a simulated disk, with a model of what it must contain.
template <class Kind>
class StorageHost {
 public:
    explicit StorageHost(uint64_t seed)
        : random_(mix(seed, 1)),
          disk_(seed, {.short_writes = true, .garbage = true}),
          vfs_(disk_, "sim_test") {
        SimVfs::seed_sqlite(seed);
        setup_.directory = "data";
        setup_.cluster = 0xc1;
        setup_.server = ServerId(1);
        setup_.vfs = vfs_.name();
        setup_.page_bytes = seed % 2 == 0 ? 512 : 4096;
        setup_.log_bytes = 64 << 10;
        model_.emplace(Recovered{});
        states_[digest()] = 0;
    }

    // Empty if the storage opens and recovers. Then it has an acknowledged state, or the next one,
    // whose commit was interrupted by the crash.
    std::string start() {
        auto opened = Kind::open(setup_, disk_);
        if (!opened.ok()) return opened.error().message;
        storage_ = std::move(opened.value());
        const Result<Recovered> found = storage_->recover();
        if (!found.ok()) {
            storage_.reset();
            return found.error().message;
        }
        found_ = digest_of(found.value());
        random_.restart();
        return "";
    }
    // Writes one group. Returns false if the storage failed.
    bool commit() {
        std::vector<Write> group;
        in_flight_.emplace(*model_);
        const uint64_t size = 1 + random_.below(3);
        for (uint64_t i = 0; i < size; ++i) {
            group.push_back(random_.next(*in_flight_));
            Write copy = group.back();
            in_flight_->submit(copy);
            in_flight_->sync_one();
        }
        if (!storage_->commit(group).ok()) return false;
        acknowledge();
        if (random_.below(3) == 0) storage_->checkpoint();
        return true;
    }
    // Seals the disk as a host does after some idle time. Returns false if the storage failed.
    bool seal() { return !storage_->seal(); }
    void crash() {
        storage_.reset();
        disk_.crash();
    }
    // The process ends, but the host keeps its power.
    void end_process() {
        storage_.reset();
        disk_.end_process();
    }
    // After a start: the write that was in flight is there completely or not at all.
    void expect_nothing_lost() {
        if (in_flight_ && found_ == digest_of(in_flight_->recover().value())) acknowledge();
        in_flight_.reset();
        EXPECT_EQ(found_, digest());
    }
    // The number of acknowledged groups in the state that was found. Nothing if there never was
    // such a state.
    std::optional<uint64_t> found() const {
        const auto state = states_.find(found_);
        return state == states_.end() ? std::nullopt : std::optional(state->second);
    }
    uint64_t acknowledged() const { return acknowledged_; }
    SimDisk& disk() { return disk_; }
    RandomWrites& random() { return random_; }

 private:
    uint64_t digest() const { return digest_of(model_->recover().value()); }
    void acknowledge() {
        model_.emplace(*in_flight_);
        in_flight_.reset();
        states_[digest()] = ++acknowledged_;
    }

    RandomWrites random_;
    SimDisk disk_;
    SimVfs vfs_;
    SqliteStorage::Setup setup_;
    std::unique_ptr<typename Kind::Storage> storage_;
    std::optional<MemoryStorage> model_;
    std::optional<MemoryStorage> in_flight_;
    std::map<uint64_t, uint64_t> states_;
    uint64_t acknowledged_ = 0;
    uint64_t found_ = 0;
};

// Several runs of one host. Each ends with a crash at some call of the disk: in a commit, in a
// checkpoint or during the start.
template <class Host>
uint64_t crash_again_and_again(uint64_t seed, int lives) {
    Host host(seed);
    uint64_t crashes = 0;
    for (int life = 0; life < lives && !testing::Test::HasFailure(); ++life) {
        host.disk().die_after(1 + host.random().below(300));
        const std::string refusal = host.start();
        if (refusal.empty()) {
            host.expect_nothing_lost();
            while (host.commit() && (host.random().below(4) != 0 || host.seal())) continue;
        } else {
            EXPECT_TRUE(host.disk().dead()) << refusal;
        }
        host.crash();
        ++crashes;
    }
    EXPECT_EQ(host.start(), "") << "seed " << seed;
    host.expect_nothing_lost();
    EXPECT_FALSE(testing::Test::HasFailure()) << "seed " << seed;
    return crashes;
}

// Several runs of one host, in which writes and syncs begin to fail at any time, also before the
// start. Each run ends with a power cut, or with the end of the process alone.
template <class Host>
void fail_again_and_again(uint64_t seed, int lives) {
    Host host(seed);
    RandomWrites& random = host.random();
    const auto fail_sometimes = [&](uint64_t once_in) {
        if (random.below(once_in) != 0) return;
        const bool sync = random.below(3) > 0;
        host.disk().fail({.write = !sync, .sync = sync});
    };
    for (int life = 0; life < lives && !testing::Test::HasFailure(); ++life) {
        fail_sometimes(5);
        host.disk().die_after(1 + random.below(random.below(2) == 0 ? 20 : 200),
                              SimDisk::Counted::Changes);
        const std::string refusal = host.start();
        if (refusal.empty()) {
            host.expect_nothing_lost();
            do {
                fail_sometimes(10);
            } while (random.below(4) == 0 ? host.seal() : host.commit());
        } else {
            EXPECT_TRUE(host.disk().dead() || host.disk().failing()) << refusal;
        }
        host.disk().fail({});
        random.below(2) == 0 ? host.crash() : host.end_process();
    }
    EXPECT_EQ(host.start(), "");
    host.expect_nothing_lost();
    EXPECT_FALSE(testing::Test::HasFailure()) << "seed " << seed;
}

// A fault of the disk must be found, or have no effect. On a disk that was not sealed, the last
// transaction may look as if it had never been synced. In some cases these are the last `unclear`
// transactions (see core/storage/wal_audit.h).
struct FaultOutcome {
    std::string refusal;  // empty: it was not refused
    std::string fault;    // for messages
    bool sealed = false;
    uint64_t unclear = 2;
};
template <class Host>
void expect_found_or_harmless(const Host& host, const FaultOutcome& what) {
    if (!what.refusal.empty()) return;
    ASSERT_TRUE(host.found()) << what.fault << ": a state that never was";
    EXPECT_GE(*host.found() + (what.sealed ? 0 : what.unclear), host.acknowledged())
        << what.fault << ": an older state, sealed: " << what.sealed;
}

// Changes one durable bit after a crash, with 300 seeds. More than `found_min` of them must be
// found.
template <class Host>
void rot_is_found_or_harmless(int found_min) {
    int found = 0;
    for (uint64_t seed = 1; seed <= 300 && !testing::Test::HasFailure(); ++seed) {
        Host host(seed);
        ASSERT_EQ(host.start(), "");
        for (uint64_t i = host.random().below(60) + 1; i > 0; --i) ASSERT_TRUE(host.commit());
        const bool sealed = host.random().below(3) > 0;
        ASSERT_TRUE(!sealed || host.seal());
        host.crash();
        const auto place = host.disk().rot();
        ASSERT_TRUE(place);
        const std::string refusal = host.start();
        expect_found_or_harmless(host,
                                 {refusal, *place + ", seed " + std::to_string(seed), sealed});
        found += refusal.empty() ? 0 : 1;
    }
    EXPECT_GT(found, found_min);
}

// After a failed sync, the next process still finds the write in the system's cache, and may tell
// others about it. But the system does not write it to the disk any more, so the start has to.
template <class Host>
void what_a_start_has_found_is_durable() {
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        Host host(seed);
        ASSERT_EQ(host.start(), "");
        for (int i = 0; i < 10; ++i) ASSERT_TRUE(host.commit());
        host.disk().fail({.sync = true});
        EXPECT_FALSE(host.commit());
        host.disk().fail({});
        host.end_process();
        ASSERT_EQ(host.start(), "");
        host.expect_nothing_lost();
        host.crash();
        ASSERT_EQ(host.start(), "") << seed;
        host.expect_nothing_lost();
    }
}

}  // namespace wavetank
