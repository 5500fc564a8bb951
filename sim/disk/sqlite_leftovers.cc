// Counts the rows on a copy of the disk.
#include "sim/disk/sqlite_leftovers.h"

#include "core/storage/sqlite.h"
#include "core/storage/storage_recovery.h"
#include "sim/disk/sim_vfs.h"
#include "sim/disk/sqlite_places.h"

namespace wavetank {
namespace {

// Rows whose key is in [from, to).
Result<uint64_t> rows_between(SqliteDatabase& database, const char* sql, uint64_t from,
                              uint64_t to) {
    Result<SqliteStatement> query = database.prepare(sql);
    if (!query.ok()) return query.error();
    query.value().bind(1, static_cast<int64_t>(from)).bind(2, static_cast<int64_t>(to));
    if (query.value().step() != SqliteStatement::Step::Row) return database.error("read");
    return static_cast<uint64_t>(query.value().integer(0));
}

}  // namespace

Result<uint64_t> leftover_rows(const SimDisk::Image& image, const std::string& vfs) {
    SimDisk copy(0);
    copy.replace(image);
    const SimVfs registered(copy, vfs);
    Result<SqliteDatabase> database =
        SqliteDatabase::open({kDatabaseFile, vfs}, SQLITE_OPEN_READWRITE);
    if (!database.ok()) return database.error();
    const Result<StoredState> state = read_state(database.value());
    if (!state.ok()) return state.error();

    // The row with the first entry of the log may begin with earlier entries.
    const Result<uint64_t> runs =
        rows_between(database.value(),
                     "SELECT count(*) FROM runs WHERE first >= ?1 AND first < "
                     "(SELECT max(first) FROM runs WHERE first <= ?2)",
                     0, state.value().base.index.next().value());
    if (!runs.ok()) return runs;
    uint64_t left = runs.value();
    uint64_t from = 0;
    for (const auto& counts : {state.value().snapshot, state.value().collecting}) {
        if (!counts) continue;
        const Result<uint64_t> before = rows_between(
            database.value(), "SELECT count(*) FROM pieces WHERE place >= ?1 AND place < ?2", from,
            counts->start);
        if (!before.ok()) return before;
        left += before.value();
        from = counts->end();
    }
    return left;
}

}  // namespace wavetank
