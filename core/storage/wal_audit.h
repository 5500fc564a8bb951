// Distinguishes a torn transaction at the end of SQLite's write-ahead log from damage within the
// log. SQLite takes the first frame with a wrong checksum as the end, whatever follows it. That is
// right after a crash. But if bits change in an old transaction, SQLite silently drops all later
// ones as well, and with them entries that this server has acknowledged. A transaction only begins
// after the previous one was synced. So intact frames of a later transaction after the bad one
// prove that the bad one was durable.
//
// The last transaction remains in doubt: if it is bad, nobody can tell whether it was ever synced.
// It is taken as torn, as SQLite does. The one before it is also in doubt if the header of its last
// frame is damaged and exactly one frame follows: the two frames could be one torn transaction.
//
// A *seal* ends this doubt: a transaction without content of its own, which carries a mark. The
// mark records how many frames were durable when it was written. An intact mark proves that these
// frames existed, even if they or the rest of the seal are damaged now. If the seal itself is
// damaged but the frames before it are intact, nothing is lost.
//
// When SQLite starts its log again, the new header may be lost as well, by a disk that only claims
// to have written it. Then the first frame has newer salts than the header.
//
// Format: https://www.sqlite.org/fileformat2.html, section 4. A header of 32 bytes: magic (the last
// bit gives the byte order of the checksums), version, page size, sequence, two salts, two
// checksums. Then frames, each with a header of 24 bytes and a page. The header of a frame: page
// number, size of the database if the frame ends a transaction (otherwise zero), the salts, and the
// checksums of all frames so far.
//
// A mark may be anywhere in the file: "WvTkSeal", u64 salts of the log to which it refers (both as
// one number), u64 number of frames before the seal, u64 digest (hash_bytes) of these, encoded with
// core/base/bytes.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/storage/sqlite/sqlite.h"

namespace wavetank {

struct WalExtent {
    int64_t bytes = 0;      // size of the file; zero also if there is none
    int64_t committed = 0;  // bytes up to the end of the last complete transaction
    uint64_t frames = 0;    // frames up to there
};
// Checks the -wal file of a database. An error if it is damaged, or exists without a database.
// Requires that nobody writes to the files, and that the rest of a torn transaction is cut off
// after each crash: otherwise the remains of two transactions could follow each other.
Result<WalExtent> audit_wal(const SqliteDatabase::Place& database);

// True if there is neither a page of a database nor a frame in a -wal file. Creates nothing.
Result<bool> nothing_there(const SqliteDatabase::Place& database);

// Cuts off what follows the first `bytes` of the -wal file, writes these again, and syncs them. If
// a sync has failed before, the system may still read them from its cache, but not write them any
// more. Requires that nobody else writes to the file, and that there is no complete transaction
// after `bytes`.
std::optional<Error> renew_wal(const SqliteDatabase::Place& database, int64_t bytes);

// The mark of a seal that follows `frames` durable frames. Empty if there are none. An error if the
// log's salts cannot be read.
Result<std::string> seal_mark(const SqliteDatabase& database, uint64_t frames);

}  // namespace wavetank
