// The connection that reads while another one commits. It reads old entries and pieces of a
// snapshot for followers that are behind, and for the state machine when a server starts. Each read
// is a transaction, so it sees one consistent state of the database. Everything it returns is
// verified.
#pragma once

#include <memory>
#include <optional>

#include "core/base/result.h"
#include "core/raft/durable.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/stored_state.h"

namespace wavetank {

class StorageReader {
 public:
    // Takes a separate connection to a database with the newest schema.
    static Result<std::unique_ptr<StorageReader>> open(SqliteDatabase database);

    // See Store.
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count);
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part);
    uint64_t reusable_bytes();
    const std::optional<Error>& damage() const { return damage_; }

 private:
    explicit StorageReader(SqliteDatabase database) : database_(std::move(database)) {}
    void prepare();

    // These run within a transaction. They return nothing if the data is damaged or does not exist.
    std::optional<StoredState> state();
    std::optional<EntryRange> entries(LogIndex first, uint32_t count);
    std::optional<Payload> pieces(const StoredSnapshot& snapshot, Payload::Part wanted);
    void damaged(Error error);

    SqliteDatabase database_;
    SqliteStatement begin_, end_, record_, runs_, pieces_;
    std::optional<Error> damage_;
};

}  // namespace wavetank
