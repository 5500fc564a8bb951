// Counts the rows on a copy of the disk, and the frames in the bytes of a -wal file.
#include "sim/disk/sqlite_leftovers.h"

#include <algorithm>

#include "core/storage/sqlite/sqlite.h"
#include "core/storage/storage_recovery.h"
#include "sim/disk/sim_vfs.h"
#include "sim/disk/sqlite_places.h"

namespace wavetank {
namespace {

// See https://www.sqlite.org/fileformat2.html#wal_file_format.
constexpr std::size_t kWalHeaderBytes = 32;
constexpr std::size_t kPageSizeAt = 8;
constexpr std::size_t kSaltsAt = 16;
constexpr std::size_t kFrameHeaderBytes = 24;
constexpr std::size_t kFrameSaltsAt = 8;
constexpr std::size_t kSaltsBytes = 8;

std::size_t bytes_of_frame(std::string_view wal) {
    std::size_t page = 0;
    for (const char byte : wal.substr(kPageSizeAt, 4)) {
        page = page << 8 | static_cast<unsigned char>(byte);
    }
    return kFrameHeaderBytes + page;
}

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

Result<LeftoverRows> leftover_rows(const SimDisk::Image& image, const std::string& vfs) {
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
    if (!runs.ok()) return runs.error();
    LeftoverRows left{.runs = runs.value()};
    uint64_t from = 0;
    for (const auto& counts : {state.value().snapshot, state.value().collecting}) {
        if (!counts) continue;
        const Result<uint64_t> before = rows_between(
            database.value(), "SELECT count(*) FROM pieces WHERE place >= ?1 AND place < ?2", from,
            counts->start);
        if (!before.ok()) return before.error();
        left.pieces += before.value();
        from = counts->end();
    }
    return left;
}

std::string_view salts_of_wal(std::string_view wal) {
    return wal.size() < kWalHeaderBytes ? std::string_view() : wal.substr(kSaltsAt, kSaltsBytes);
}

uint64_t leftover_wal_bytes(const WalAfterStart& log) {
    const std::string_view salts = salts_of_wal(log.wal);
    if (salts.empty() || salts == log.salts_before) return log.wal.size() - log.committed;
    const std::size_t frame_bytes = bytes_of_frame(log.wal);
    uint64_t left = 0;
    for (std::size_t at = std::max<std::size_t>(log.committed, kWalHeaderBytes);
         at < log.wal.size(); at += frame_bytes) {
        const std::string_view frame = log.wal.substr(at, frame_bytes);
        const bool is_old =
            frame.size() == frame_bytes && frame.substr(kFrameSaltsAt, kSaltsBytes) != salts;
        if (!is_old) left += frame.size();
    }
    return left;
}

}  // namespace wavetank
