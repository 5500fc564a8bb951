// What a crash keeps. The real Linux cannot show that, so these follow fsync(2).
#include <fcntl.h>
#include <gmock/gmock.h>
#include <linux/aio_abi.h>
#include <linux/fs.h>
#include <sys/mman.h>

#include <functional>
#include <set>

#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

using testing::ElementsAre;

struct Disk : TestHost {
    explicit Disk(uint64_t seed = 1, bool lenient = false)
        : TestHost(kept_directory(), 1, seed, lenient) {}
    static TcpDirectory& kept_directory() {
        static TcpDirectory directory;
        return directory;
    }
    long open(const char* path, int flags = O_RDWR | O_CREAT) {
        return (*this)(SYS_openat, AT_FDCWD, path, flags, 0644);
    }
    long append(const char* path, std::string_view text) {
        return (*this)(SYS_write, open(path, O_WRONLY | O_CREAT | O_APPEND), text.data(),
                       text.size());
    }
    long sync(const char* path) { return (*this)(SYS_fsync, open(path, O_RDONLY)); }
    void store(const char* path, std::string_view text) {
        append(path, text);
        sync(path);
    }
    long rename(const char* from, const char* to) {
        return (*this)(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to);
    }
    std::string text_of(const char* path) {
        std::string text(10000, '\0');
        const long size = (*this)(SYS_read, open(path, O_RDONLY), text.data(), text.size());
        return size < 0 ? "no file" : text.substr(0, static_cast<std::size_t>(size));
    }
};

// All that a crash can leave of the durable file "a", which has the text "old" before the changes.
std::set<std::string> texts_after_crash(const std::function<void(Disk&)>& changes,
                                        bool lenient = false) {
    std::set<std::string> texts;
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        Disk disk(seed, lenient);
        disk.store("a", "old");
        disk.sync(".");
        changes(disk);
        disk.restart(CrashRule::Torn);
        texts.insert(disk.text_of("a"));
    }
    return texts;
}

TEST(FileSystem, ASyncCoversOneFile) {
    Disk disk;
    disk.append("a", "kept");
    disk.append("b", "lost");
    disk.sync(".");
    disk.sync("a");
    EXPECT_THAT(disk.restart(), ElementsAre("writes to 'b'"));
    EXPECT_EQ(disk.text_of("a"), "kept");
    EXPECT_EQ(disk.text_of("b"), "");
}

TEST(FileSystem, ANameNeedsTheSyncOfItsOwnFolder) {
    for (const bool lenient : {false, true}) {
        Disk disk(1, lenient);
        disk(SYS_mkdirat, AT_FDCWD, "log", 0755);
        disk.store("vote", "old");
        disk.sync(".");
        disk.store("log/1", "entries");
        disk.store("new", "new");
        disk.rename("new", "vote");
        disk.sync("log");
        EXPECT_EQ(disk.restart().size(), lenient ? 0U : 2U);
        EXPECT_EQ(disk.text_of("vote"), lenient ? "new" : "old");
        EXPECT_EQ(disk.text_of("log/1"), "entries");
    }
}

TEST(FileSystem, ASyncCoversNothingAfterItsBeginning) {
    Disk disk;
    disk.append("a", "before");
    for (const char* path : {"a", "."}) {
        SystemCall sync{SYS_fsync, {disk.open(path, O_RDONLY)}};
        ASSERT_EQ(disk.calls->call(sync), kCallWaits);
    }
    disk.append("a", " and after");
    disk.open("b");
    disk.end_sync();
    disk.end_sync();
    EXPECT_THAT(disk.restart(), ElementsAre("the creation of 'b'", "writes to 'a'"));
    EXPECT_EQ(disk.text_of("a"), "before");
}

TEST(FileSystem, ASyncedFileKeepsOneOfItsNames) {
    std::set<std::string> places;
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        Disk disk(seed);
        disk(SYS_mkdirat, AT_FDCWD, "old", 0755);
        disk.store("old/a", "data");
        disk.sync(".");
        disk.sync("old");
        disk(SYS_mkdirat, AT_FDCWD, "/tmp/new", 0755);
        disk.rename("old/a", "/tmp/new/a");
        disk(SYS_unlinkat, AT_FDCWD, "old", AT_REMOVEDIR);
        if (seed % 2 == 0) disk.sync(".");
        disk.restart(CrashRule::Torn);
        const bool has_moved = disk.text_of("/tmp/new/a") == "data";
        EXPECT_NE(has_moved, disk.text_of("old/a") == "data") << seed;
        places.insert(has_moved ? "new" : "old");
    }
    EXPECT_EQ(places.size(), 2U);
}

TEST(FileSystem, ACrashTearsUnsyncedWrites) {
    std::set<std::size_t> kept;
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        Disk disk(seed);
        disk.append("a", std::string(1024, 'x'));
        disk.sync(".");
        disk.restart(CrashRule::Torn);
        kept.insert(static_cast<std::size_t>(std::ranges::count(disk.text_of("a"), 'x')));
    }
    EXPECT_THAT(kept, ElementsAre(0, 512, 1024));
}

TEST(FileSystem, ACrashInOrderKeepsTheFirstChangesOfAllFiles) {
    std::set<std::string> kept;
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        Disk disk(seed);
        disk.append("b", "1");
        disk.append("a", "2");
        disk.append("b", "3");
        disk.restart(CrashRule::InOrder);
        std::string both = disk.text_of("a") + disk.text_of("b");
        std::erase_if(both, [](char each) { return each < '1' || each > '3'; });
        kept.insert(both);
    }
    EXPECT_THAT(kept, ElementsAre("", "1", "21", "213"));
}

TEST(FileSystem, ASectorKeepsTheFirstOfItsWrites) {
    const auto changes = [](Disk& disk) {
        const long file = disk.open("a");
        disk(SYS_pwrite64, file, "T", 1, 0);
        disk(SYS_pwrite64, file, "V", 1, 2);
    };
    EXPECT_THAT(texts_after_crash(changes), ElementsAre("TlV", "Tld", "old"));
}

TEST(FileSystem, AFileKeepsItsSizesInOrder) {
    const auto rewrites = [](Disk& disk) {
        disk(SYS_write, disk.open("a", O_WRONLY | O_TRUNC), "n", 1);
    };
    EXPECT_THAT(texts_after_crash(rewrites), ElementsAre("", "n", "old"));
    const auto grows = [](Disk& disk) {
        disk(SYS_ftruncate, disk.open("a"), 6);
        disk(SYS_pwrite64, disk.open("a"), "DE", 2, 2);
    };
    using namespace std::string_literals;
    EXPECT_THAT(texts_after_crash(grows), ElementsAre("olD", "olDE\0\0"s, "old", "old\0\0\0"s));
}

TEST(FileSystem, AFileThatMovesByALinkKeepsOneOfItsNames) {
    for (uint64_t seed = 1; seed <= 50; ++seed) {
        Disk disk(seed);
        disk.store("a", "data");
        disk.sync(".");
        disk(SYS_mkdirat, AT_FDCWD, "new", 0755);
        disk(SYS_linkat, AT_FDCWD, "a", AT_FDCWD, "new/a", 0);
        disk(SYS_unlinkat, AT_FDCWD, "a", 0);
        disk.restart(CrashRule::Torn);
        EXPECT_TRUE(disk.text_of("a") == "data" || disk.text_of("new/a") == "data") << seed;
    }
}

TEST(FileSystem, OnlyExt4ReplacesAFileWithItsDataAndKeepsNamesInOrder) {
    const auto replaces = [](Disk& disk) {
        disk.append("b", "new");
        disk.rename("b", "a");
    };
    EXPECT_THAT(texts_after_crash(replaces), ElementsAre("", "new", "old"));
    EXPECT_THAT(texts_after_crash(replaces, true), ElementsAre("new", "old"));
    for (const bool lenient : {false, true}) {
        bool has_gap = false;
        for (uint64_t seed = 1; seed <= 50; ++seed) {
            Disk disk(seed, lenient);
            disk.open("first");
            disk.open("second");
            disk.restart(CrashRule::Torn);
            has_gap |= disk.text_of("first") == "no file" && disk.text_of("second").empty();
        }
        EXPECT_NE(has_gap, lenient);
    }
}

TEST(FileSystem, AKillKeepsTheCacheButStoresNothing) {
    Disk disk;
    disk.store("a", "old");
    disk.sync(".");
    disk.append("a", " and new");
    disk.append("b", "new");
    disk.append("/run/c", "new");
    disk.kill();
    EXPECT_EQ(disk.text_of("a") + disk.text_of("b") + disk.text_of("/run/c"), "old and newnewnew");
    EXPECT_THAT(disk.restart(),
                ElementsAre("the creation of 'b'", "writes to 'a'", "writes to 'b'"));
    EXPECT_EQ(disk.text_of("a"), "old");
}

TEST(FileSystem, AKillUndoesWhatRanAheadOfASync) {
    Disk disk;
    disk.append("a", "before");
    disk.append("b", "other");
    disk.files.begin_pause();
    disk.append("a", " and after");
    disk.rename("a", "b");
    disk.append("c", "after");
    disk.kill();
    EXPECT_EQ(disk.text_of("a") + disk.text_of("b") + disk.text_of("c"), "beforeotherno file");
}

TEST(FileSystem, ADiskThatFillsUpTakesAPartOfAWrite) {
    std::set<long> counts;
    for (uint64_t seed = 1; seed <= 30; ++seed) {
        Disk disk(seed);
        disk.append("a", "old");
        disk.write_error = ENOSPC;
        const long count = disk.append("a", std::string(2000, 'x'));
        counts.insert(count);
        EXPECT_EQ(std::ssize(disk.text_of("a")), 3 + count);
        EXPECT_EQ(disk.append("a", std::string(2000, 'x')), -ENOSPC);
    }
    EXPECT_THAT(counts, ElementsAre(509, 1021, 1533));
}

TEST(FileSystem, ASynchronousWriteStoresOnlyItsPages) {
    Disk disk;
    disk.store("a", std::string(8192, '.'));
    disk.sync(".");
    disk(SYS_pwrite64, disk.open("a"), "ab", 2, 4095);
    disk(SYS_pwrite64, disk.open("a", O_WRONLY | O_DSYNC), "c", 1, 4097);
    disk.restart();
    EXPECT_EQ(disk.text_of("a").substr(4095, 3), ".bc");
}

TEST(FileSystem, MsyncStoresItsRangeOfEachMapping) {
    Disk disk;
    for (const char* name : {"a", "b"}) disk.store(name, std::string(8192, '.'));
    disk.sync(".");
    const SystemCall all{0,
                         {disk(SYS_mmap, 0, 16384, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)}};
    char* memory = all.pointer(0);
    disk(SYS_mmap, memory, 8192, PROT_WRITE, MAP_SHARED | MAP_FIXED, disk.open("a"), 0);
    disk(SYS_mmap, memory + 8192, 8192, PROT_WRITE, MAP_SHARED | MAP_FIXED, disk.open("b"), 0);
    std::fill_n(memory, 16384, 'x');
    EXPECT_EQ(disk.text_of("a"), std::string(8192, 'x'));
    EXPECT_EQ(disk(SYS_msync, memory + 1, 4096, MS_SYNC), -EINVAL);
    EXPECT_EQ(disk(SYS_msync, memory + 4096, 4097, MS_SYNC), 0);
    disk.restart();
    EXPECT_EQ(disk.text_of("a").substr(4095, 2) + disk.text_of("b").substr(4095, 2), ".xx.");
}

TEST(FileSystem, AFailedSyncDoesNotForgetATruncation) {
    Disk disk;
    disk.store("a", "older");
    disk.sync(".");
    disk.open("a", O_WRONLY | O_TRUNC);
    disk.syncs_fail = true;
    disk.sync("a");
    disk.syncs_fail = false;
    disk.store("a", "new");
    disk.restart();
    EXPECT_EQ(disk.text_of("a"), "new");
}

TEST(FileSystem, NoLaterSyncStoresWhatAFailedOneHasLost) {
    Disk disk;
    disk.append("a", "first");
    disk.sync(".");
    disk.syncs_fail = true;
    EXPECT_EQ(disk.sync("a"), -EIO);
    disk.syncs_fail = false;
    EXPECT_EQ(disk.sync("a"), 0);
    EXPECT_EQ(disk.text_of("a"), "first");
    disk.restart();
    EXPECT_EQ(disk.text_of("a"), "");
}

TEST(FileSystem, AFailedSyncOfAFolderStoresNoName) {
    Disk disk;
    disk.store("a", "data");
    disk.syncs_fail = true;
    EXPECT_EQ(disk.sync("."), -EIO);
    disk.restart();
    EXPECT_EQ(disk.text_of("a"), "no file");
}

TEST(FileSystem, TheFlagsOfAFileSyncItsWritesAndDemandTheirAlignment) {
    Disk disk;
    const long file = disk.open("a", O_WRONLY | O_CREAT | O_DSYNC | O_DIRECT);
    disk.sync(".");
    alignas(512) std::array<char, 513> bytes{};
    EXPECT_EQ(disk(SYS_write, file, &bytes[1], 512), -EINVAL);
    EXPECT_EQ(disk(SYS_write, file, bytes.data(), 512), 512);
    disk.restart();
    EXPECT_EQ(disk.text_of("a").size(), 512U);
}

TEST(FileSystem, ARemovedFileGivesBackItsMirror) {
    Disk disk;
    std::set<int> mirrors;
    for (int round = 0; round < 10; ++round) {
        const long file = disk.open("a");
        disk(SYS_munmap, disk(SYS_mmap, 0, 4096, PROT_READ, MAP_SHARED, file, 0), 4096);
        mirrors.insert(disk.files.root()->entries.at("data")->entries.at("a")->mirror);
        disk(SYS_close, file);
        disk(SYS_unlinkat, AT_FDCWD, "a", 0);
        disk.sync(".");
    }
    EXPECT_EQ(mirrors.size(), 1U);
}

TEST(FileSystem, ErrorsChangeNothingAndSpareTheMemory) {
    Disk disk;
    disk.append("a", "old");
    disk.write_error = EIO;
    EXPECT_EQ(disk.append("a", "more"), -EIO);
    EXPECT_EQ(disk.open("b"), -EIO);
    EXPECT_EQ(disk.text_of("a") + disk.text_of("b"), "oldno file");
    disk.store("/run/settings", "1");
    EXPECT_EQ(disk.text_of("/run/settings"), "1");
    disk.restart();
    EXPECT_EQ(disk.text_of("/run/settings"), "no file");
}

TEST(FileSystem, DamageSparesTheLastSyncAndEndsWithTheNextCrash) {
    for (uint64_t chance = 1; chance <= 20; ++chance) {
        Disk disk;
        disk.store("a", "older");
        disk.store("a", "newest");
        disk.sync(".");
        disk.restart();
        disk.files.damage(mix(chance, 1));
        EXPECT_FALSE(disk.text_of("a").starts_with("older"));
        EXPECT_TRUE(disk.text_of("a").ends_with("newest"));
        chance % 2 == 0 ? disk.kill() : void(disk.restart());
        EXPECT_EQ(disk.text_of("a"), "oldernewest");
    }
}

TEST(FileSystem, AMappingIsTheFileAndNeedsItsSync) {
    Disk disk;
    disk.store("a", "abc");
    disk.sync(".");
    SystemCall result{
        0, {disk(SYS_mmap, 0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, disk.open("a"), 0)}};
    char* memory = result.pointer(0);
    disk.append("a", "d");
    EXPECT_STREQ(memory, "abcd");
    memory[0] = 'A';
    EXPECT_EQ(disk(SYS_msync, memory, 4096, MS_SYNC), 0);
    memory[1] = 'B';
    EXPECT_EQ(disk.text_of("a"), "ABcd");
    disk.restart();
    EXPECT_EQ(disk.text_of("a"), "Abcd");
}

TEST(FileSystem, AnAsynchronousWriteCompletesWithItsSync) {
    for (const bool ends : {false, true}) {
        Disk disk;
        const long file = disk.open("a");
        disk.sync(".");
        aio_context_t context = 0;
        ASSERT_EQ(disk(SYS_io_setup, 1, &context), 0);
        const long counter = disk(SYS_eventfd2, 0, O_NONBLOCK);
        iocb request{};
        request.aio_data = 7;
        request.aio_lio_opcode = IOCB_CMD_PWRITE;
        request.aio_rw_flags = RWF_DSYNC;
        request.aio_fildes = static_cast<uint32_t>(file);
        request.aio_buf = static_cast<uint64_t>(as_argument("data"));
        request.aio_nbytes = 4;
        request.aio_flags = IOCB_FLAG_RESFD;
        request.aio_resfd = static_cast<uint32_t>(counter);
        iocb* all[] = {&request};
        ASSERT_EQ(disk(SYS_io_submit, context, 1, &all), 1);
        if (ends) disk.end_sync();
        io_event event{};
        uint64_t count = 0;
        EXPECT_EQ(disk(SYS_read, counter, &count, 8), ends ? 8 : -EAGAIN);
        EXPECT_EQ(disk(SYS_io_getevents, context, 1, 1, &event, 0), ends ? 1 : kCallWaits);
        EXPECT_EQ(event.data * 10 + static_cast<uint64_t>(event.res), ends ? 74U : 0U);
        disk.restart();
        EXPECT_EQ(disk.text_of("a"), ends ? "data" : "");
    }
}

}  // namespace
}  // namespace wavetank
