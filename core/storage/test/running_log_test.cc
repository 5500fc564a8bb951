// A server writes in the middle of the reads. No threads are used, so each case can be repeated.
#include "core/storage/running_log.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "core/base/hash.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/test/storage_contract.h"
#include "core/storage/test/stores.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

// Calls `meanwhile` before a file is opened, and before each 2 KiB that are read.
class SlowDirectory final : public SystemDirectory {
 public:
    SlowDirectory(const std::string& path, std::function<void()> meanwhile)
        : SystemDirectory(path, Access::ReadOnly), meanwhile_(std::move(meanwhile)) {}
    Result<FileRef> open(const std::string& name) override {
        meanwhile_();
        Result<FileRef> file = SystemDirectory::open(name);
        if (!file.ok()) return file;
        return FileRef(std::make_shared<Slow>(std::move(file.value()), meanwhile_));
    }

 private:
    struct Slow final : File {
        Slow(FileRef real, std::function<void()> call)
            : file(std::move(real)), meanwhile(std::move(call)) {}
        Result<std::size_t> read(uint64_t offset, std::span<char> out) override {
            constexpr std::size_t kPart = 2 << 10;
            std::size_t done = 0;
            for (std::size_t at = 0; at < out.size(); at += kPart) {
                meanwhile();
                const auto part = out.subspan(at, std::min(kPart, out.size() - at));
                done += file->read(offset + at, part).value();
            }
            return done;
        }
        std::optional<Error> write(uint64_t, std::string_view) override { return Error{"write"}; }
        std::optional<Error> sync() override { return Error{"sync"}; }
        Result<uint64_t> size() override { return file->size(); }

        const FileRef file;
        const std::function<void()> meanwhile;
    };
    const std::function<void()> meanwhile_;
};

struct BusyServer {
    BusyServer() {
        setup.vfs = vfs_without_sync();
        reopen<LogInFiles>(setup, storage);
    }
    void commit(const Write& write) { EXPECT_TRUE(storage->commit(std::span(&write, 1)).ok()); }
    // Each entry is a batch of its own, and begins with "entry INDEX ".
    void append_entries(uint64_t count) {
        for (; count > 0; --count) {
            const std::string text = "entry " + std::to_string(++last) + std::string(600, ' ');
            commit(append(++writes, last, {command(1, text)}));
        }
    }
    void snapshot(uint64_t base) {
        if (last == std::exchange(snapshot_index, last)) return;
        commit(take_snapshot(++writes, "the state", last, base));
    }
    void damage(const std::string& text) const {
        for (const std::string& name : SystemDirectory(directory.path()).list().value()) {
            if (!is_log_file(name)) continue;
            const std::size_t at = directory.read(name).find(text);
            if (at == std::string::npos) continue;
            EXPECT_FALSE(SystemDirectory(directory.path()).open(name).value()->write(at, "?"));
        }
    }
    Result<RunningLog> read(const std::function<void()>& meanwhile) {
        SlowDirectory files(directory.path(), meanwhile);
        return read_running_log(files, [&] {
            ++states_read;
            auto database = SqliteDatabase::open({directory.path() + "/raft.db", setup.vfs},
                                                 SQLITE_OPEN_READONLY);
            return read_state(database.value());
        });
    }

    TestDirectory directory;
    SqliteStorage::Setup setup = setup_in(directory.path());
    std::unique_ptr<LogFileStorage> storage;
    uint64_t last = 0, writes = 0, snapshot_index = 0;
    int states_read = 0;
};

// The verdict as a text: "intact", the damage, or the error.
std::string verdict_of(const Result<RunningLog>& log) {
    if (!log.ok()) return "error: " + log.error().message;
    return log.value().content.damage ? "damaged: " + log.value().content.damage->message
                                      : "intact";
}

TEST(RunningLogTest, IsIntactIfTheServerAppends) {
    int repeated = 0;
    for (int period = 1; period <= 20; ++period) {
        BusyServer server;
        server.append_entries(20);
        int calls = 0;
        const Result<RunningLog> log = server.read([&] {
            if (++calls % period == 0) server.append_entries(8);
        });
        ASSERT_EQ(verdict_of(log), "intact") << "period " << period;
        EXPECT_GE(log.value().content.entries.size(), 20U);
        EXPECT_LE(server.states_read, 2);
        repeated += server.states_read - 1;
    }
    EXPECT_GT(repeated, 0);  // some first reads have seen a gap
}

TEST(RunningLogTest, FindsDamageInEveryEntryWhileTheServerAppends) {
    for (int index = 1; index <= 20; ++index) {
        BusyServer server;
        server.append_entries(20);
        server.damage("entry " + std::to_string(index) + " ");
        EXPECT_THAT(verdict_of(server.read([&] { server.append_entries(1); })),
                    HasSubstr("damaged: "))
            << "entry " << index;
    }
}

TEST(RunningLogTest, IsNeverDamagedIfTheServerFreesFilesAndUsesThemAgain) {
    int intact_after_repeats = 0;
    for (uint64_t period = 16; period < 76; ++period) {
        BusyServer server;
        server.append_entries(40);
        uint64_t calls = 0;
        const Result<RunningLog> log = server.read([&] {
            const uint64_t draw = mix(period, ++calls) % period;
            if (draw == 0) server.snapshot(server.last);
            if (draw == 1) server.append_entries(40);
        });
        const std::string verdict = verdict_of(log);
        if (verdict == "intact") {
            EXPECT_EQ(log.value().content.state.base.index, log.value().state.base.index);
        }
        EXPECT_THAT(verdict, testing::Not(HasSubstr("damaged: "))) << "period " << period;
        intact_after_repeats += verdict == "intact" && server.states_read > 2 ? 1 : 0;
    }
    EXPECT_GT(intact_after_repeats, 0);
}

// The first read meets a snapshot that leaves the log empty. If that fills its file, the next entry
// frees the file, during the second read and without another snapshot.
TEST(RunningLogTest, IsIntactIfTheLastFileOfAnEmptyLogIsUsedAgain) {
    int most_reads = 0;
    for (uint64_t entries = 60; entries < 80; ++entries) {
        BusyServer server;
        server.append_entries(40);
        int calls = 0;
        const Result<RunningLog> log = server.read([&] {
            if (server.states_read == 1 && ++calls == 20) {
                server.append_entries(entries);
                server.snapshot(server.last);
            }
            if (server.states_read == 2 && server.last < 200) server.append_entries(200);
        });
        EXPECT_EQ(verdict_of(log), "intact") << entries << " entries";
        most_reads = std::max(most_reads, server.states_read);
    }
    EXPECT_EQ(most_reads, 3);
}

TEST(RunningLogTest, HasNoVerdictOnDamageIfSnapshotsComeAllTheTime) {
    BusyServer server;
    server.append_entries(20);
    server.damage("entry 5 ");
    int states_before = 0;
    const Result<RunningLog> log = server.read([&] {
        if (std::exchange(states_before, server.states_read) == server.states_read) return;
        server.append_entries(1);
        server.snapshot(1);
    });
    EXPECT_THAT(verdict_of(log), HasSubstr("error: no verdict"));
    EXPECT_THAT(verdict_of(log), HasSubstr("the log continues after entry 1,"));
}

TEST(RunningLogTest, HasNoVerdictIfTheServerMovesTheLogIntoTheDatabase) {
    BusyServer server;
    server.append_entries(20);
    const Result<RunningLog> log = server.read([&] {
        if (!server.storage) return;
        server.storage.reset();
        EXPECT_TRUE(LogFileStorage::open_database(LogInFiles::with_files(server.setup)).ok());
    });
    EXPECT_THAT(verdict_of(log), HasSubstr("error: the log has moved"));
}

TEST(RunningLogTest, ReportsAFileThatCanNeverBeOpened) {
    BusyServer server;
    std::filesystem::create_symlink("nowhere", server.directory.path() + "/log-000099");
    EXPECT_THAT(verdict_of(server.read([] {})), testing::StartsWith("error: cannot open"));
}

}  // namespace
}  // namespace wavetank
