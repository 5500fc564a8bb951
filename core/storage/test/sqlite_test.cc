// Statements that are prepared when they are first used.
#include "core/storage/sqlite/sqlite.h"

#include <gtest/gtest.h>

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

}  // namespace
}  // namespace wavetank
