// Truncates or changes the files of a storage at every byte, on a simulated disk, because there
// each attempt takes less than a millisecond. Opening the result either returns exactly the state
// after some commit, or refuses it. The process never crashes. A changed byte must never bring back
// an older state: neither in the database file, nor within the log, nor, once the log was sealed,
// at its end. The log is SQLite's write-ahead log, or the log's own files.
#include <gtest/gtest.h>

#include <map>

#include "core/storage/log_recovery.h"
#include "core/storage/wal_audit.h"
#include "sim/disk/sqlite_places.h"
#include "sim/disk/test/storage_host.h"

namespace wavetank {
namespace {

template <class Kind>
class Sweep : public testing::Test {
 protected:
    static constexpr bool kInFiles = std::is_same_v<Kind, SimulatedLogFiles>;
    using Files = std::map<std::string, std::string>;

    Sweep() {
        setup_.directory = kSqliteDirectory;
        setup_.cluster = 0xc1;
        setup_.server = ServerId(1);
        setup_.vfs = vfs_.name();
        setup_.page_bytes = 512;
    }

    // The files of a server that was killed: half of the `commits` came after its last start,
    // followed by a seal.
    void record(uint64_t seed, int commits) {
        SimVfs::seed_sqlite(seed);
        RandomWrites random(seed);
        uint64_t number = 0;
        std::unique_ptr<typename Kind::Storage> storage;
        std::optional<MemoryStorage> model;
        for (int i = 0; i < commits; ++i) {
            // The restart begins with a checkpoint.
            if (i == 0 || i == commits / 2) {
                random.restart();
                storage.reset();
                storage = std::move(Kind::open(setup_, disk_).value());
                const Recovered found = storage->recover().value();
                if (!model) model.emplace(found);
                states_[digest_of(found)] = number;
            }
            std::vector<Write> writes = {random.next(*model)};
            ASSERT_TRUE(storage->commit(writes).ok());
            if (i == commits / 2) storage->checkpoint();
            model->submit(writes[0]);
            model->sync_one();
            states_[digest_of(model->recover().value())] = ++number;
        }
        last_ = number;
        unsealed_ = disk_.image().files;
        const uint64_t wal_end = end_of_wal();
        ASSERT_FALSE(storage->seal());
        sealed_ = disk_.image().files;
        find_seal({wal_end, end_of_wal()});
        ASSERT_GT(seal_.end, seal_.begin);
        storage.reset();
        ASSERT_EQ(open(sealed_), static_cast<int64_t>(last_));
    }

    static constexpr int64_t kRefused = -1;
    static constexpr int64_t kWrong = -2;
    // The number of commits in the state that was found, or one of the constants above.
    int64_t open(const Files& files) {
        disk_.replace({files});
        auto opened = Kind::open(setup_, disk_);
        if (!opened.ok()) return kRefused;
        const Result<Recovered> found = opened.value()->recover();
        if (!found.ok()) return kRefused;
        const auto state = states_.find(digest_of(found.value()));
        return state == states_.end() ? kWrong : static_cast<int64_t>(state->second);
    }
    int64_t open_flipped(const Files& files, const std::string& name, std::size_t at) {
        Files flipped = files;
        char& byte = flipped[name][at];
        byte = static_cast<char>(byte ^ 1 << at % 8);
        return open(flipped);
    }

    // Tests each `step`-th byte of all files; each call tests different ones.
    void sweep(std::size_t step) {
        for (const auto& [name, bytes] : sealed_) {
            for (std::size_t at = 0; at < bytes.size(); at += step) sweep_at(name, at);
        }
    }
    void sweep_at(const std::string& name, std::size_t at) {
        const auto last = static_cast<int64_t>(last_);
        const int64_t found = open_flipped(sealed_, name, at);
        EXPECT_TRUE(found == last || (found == kRefused && is_before_seal(name, at)))
            << name << " flipped at " << at << ": " << found << " of " << last;
        Files files = sealed_;
        files[name].resize(at);
        const int64_t cut = open(files);
        EXPECT_NE(cut, kWrong) << name << " cut at " << at;
        // The database knows the last batch in the log's own files, but not its write-ahead log.
        const bool may_be_older = name == kWalFile && is_before_seal(name, at);
        EXPECT_TRUE(cut == last || may_be_older || (cut == kRefused && name != kWalFile))
            << name << " cut at " << at << ": " << cut;
    }
    // The same without the seal. Only the last transaction, or (see wal_audit.h) the last two, may
    // look as if they had never been synced.
    void sweep_unsealed(std::size_t step) {
        ASSERT_EQ(open(unsealed_), static_cast<int64_t>(last_));
        for (std::size_t at = 0; at < unsealed_[log_].size(); at += step) {
            const int64_t found = open_flipped(unsealed_, log_, at);
            EXPECT_TRUE(found == kRefused || found + 2 >= static_cast<int64_t>(last_))
                << "unsealed log flipped at " << at << ": " << found << " of " << last_;
        }
    }
    bool is_before_seal(const std::string& name, std::size_t at) const {
        return name != log_ || at < seal_.begin;
    }

    uint64_t end_of_wal() const {
        return static_cast<uint64_t>(audit_wal({kDatabaseFile, vfs_.name()}).value().committed);
    }
    struct Range {
        uint64_t begin = 0;
        uint64_t end = 0;
    };
    // Finds the log and the place of the seal in it.
    void find_seal(const Range& in_wal) {
        log_ = kWalFile;
        seal_ = in_wal;
        for (const auto& [name, bytes] : sealed_) {
            if (!is_log_file(name.substr(name.find('/') + 1)) || bytes == unsealed_[name]) continue;
            log_ = name;
            const auto changed = std::mismatch(bytes.begin(), bytes.end(), unsealed_[name].begin());
            seal_.begin = static_cast<uint64_t>(changed.first - bytes.begin()) / 512 * 512;
            seal_.end = seal_.begin + 512;
        }
    }

    SimDisk disk_{1};
    SimVfs vfs_{disk_, "sim_sweep"};
    SqliteStorage::Setup setup_;
    std::map<uint64_t, uint64_t> states_;  // digest to number of commits
    uint64_t last_ = 0;
    Files unsealed_;
    Files sealed_;
    std::string log_;  // the name of the file with the seal
    Range seal_;       // in that file
};
using Kinds = testing::Types<SimulatedSqlite, SimulatedLogFiles>;
TYPED_TEST_SUITE(Sweep, Kinds);

TYPED_TEST(Sweep, OfAFewBytes) {
    ASSERT_NO_FATAL_FAILURE(this->record(3, 40));
    std::size_t bytes = 0;
    for (const auto& [name, content] : this->sealed_) bytes += content.size();
    this->sweep(bytes / 50 | 1);
    this->sweep_unsealed(this->unsealed_[this->log_].size() / 20 | 1);
}

// The purpose of a seal: detecting damage in the last part before it and in its own bytes. Changes
// all bytes of the headers, and some of the rest.
TYPED_TEST(Sweep, OfTheEnd) {
    ASSERT_NO_FATAL_FAILURE(this->record(3, 40));
    const std::size_t unit = this->kInFiles ? 512 : 24 + 512;  // a sector, or a frame
    const std::size_t header = this->kInFiles ? BatchHeader::kBytes : 24;
    const std::size_t begin = this->seal_.end - (this->kInFiles ? 2 : 5) * unit;
    for (std::size_t at = begin; at < this->seal_.end;
         at += (at - begin) % unit < header ? 1U : 37U) {
        const bool before = this->is_before_seal(this->log_, at);
        // The rest of a sector may be unused.
        if (this->kInFiles && before && (at - begin) % unit >= header) continue;
        EXPECT_EQ(this->open_flipped(this->sealed_, this->log_, at),
                  before ? this->kRefused : static_cast<int64_t>(this->last_))
            << "log flipped at " << at << " of " << this->seal_.begin;
    }
}

// Labelled "slow": run by the tests storage_sweep_0 and storage_sweep_1.
TYPED_TEST(Sweep, DISABLED_OfEveryByte) {
    ASSERT_NO_FATAL_FAILURE(this->record(3, 40));
    this->sweep(1);
    this->sweep_unsealed(1);
}

}  // namespace
}  // namespace wavetank
