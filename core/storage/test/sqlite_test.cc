// Statements that are prepared when they are first used.
#include "core/storage/sqlite/sqlite.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cerrno>

#include "core/storage/test/test_directory.h"

namespace wavetank {
namespace {

TEST(SqliteStatement, NeverRunsWithoutAParameterThatItWasGiven) {
    Result<SqliteDatabase> opened = SqliteDatabase::open({":memory:", ""}, SQLITE_OPEN_READWRITE);
    SqliteDatabase& database = opened.value();
    SqliteStatement insert;
    database.prepare_on_use({{insert, "INSERT INTO late VALUES(?1, ?2)"}});
    insert.bind(1, 1);
    ASSERT_FALSE(database.execute("CREATE TABLE late(a, b)"));
    EXPECT_FALSE(insert.bind(2, 2).run());
    EXPECT_TRUE(insert.bind(1, 3).bind(2, 4).run());
    EXPECT_EQ(database.integer("SELECT sum(a) + sum(b) FROM late").value(), 7);
}

// SQLite extends the file of its shared memory with writes of one byte.
template <int kCause>
ssize_t fail_to_extend(int file, const void* bytes, std::size_t size, off_t offset) {
    if (size > 1) return ::pwrite(file, bytes, size, offset);
    errno = kCause;
    return -1;
}

template <int kCause>
std::string error_of_shared_memory() {
    const TestDirectory directory;
    sqlite3_vfs* const vfs = sqlite3_vfs_find(nullptr);
    // A build of SQLite uses one of the two.
    for (const char* call : {"pwrite", "pwrite64"}) {
        vfs->xSetSystemCall(vfs, call,
                            reinterpret_cast<sqlite3_syscall_ptr>(&fail_to_extend<kCause>));
    }
    Result<SqliteDatabase> opened = SqliteDatabase::open(
        {directory.file("a.db"), ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    const auto error = opened.value().execute("PRAGMA journal_mode=WAL; CREATE TABLE a(b)");
    vfs->xSetSystemCall(vfs, nullptr, nullptr);
    EXPECT_EQ(opened.value().code(), SQLITE_IOERR_SHMSIZE);
    return error ? error->message : "";
}

TEST(SqliteDatabase, TellsAFailingDiskFromAFullOne) {
    EXPECT_THAT(error_of_shared_memory<ENOSPC>(), testing::HasSubstr("no space left"));
    EXPECT_THAT(error_of_shared_memory<EIO>(), testing::HasSubstr("Input/output error"));
}

}  // namespace
}  // namespace wavetank
