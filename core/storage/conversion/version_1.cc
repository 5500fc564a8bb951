// Reads everything once to decide, then rewrites row by row.
#include "core/storage/conversion/version_1.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/hash.h"
#include "core/quorum/witnesses.h"
#include "core/raft/version_1_entry.h"
#include "core/storage/conversion/version_1_rows.h"
#include "core/storage/snapshot_pieces.h"
#include "core/storage/storage_recovery.h"
#include "core/storage/storage_schema.h"
#include "core/storage/wal_audit.h"

namespace wavetank {
namespace {

constexpr std::size_t kConvertedPieceBytes = 64 << 10;
constexpr int64_t kOptionsRecord = 4;

std::optional<Error> put_row(SqliteDatabase& database, const char* table, int64_t key,
                             std::string_view content) {
    auto put = database.prepare(fmt::format("INSERT OR REPLACE INTO {} VALUES(?1, ?2)", table));
    if (!put.ok()) return put.error();
    if (!put.value().bind(1, key).bind(2, content).run()) return database.error("write to");
    return std::nullopt;
}

std::optional<Error> read_old_log(SqliteDatabase& database, const EachEntry& each_entry,
                                  ContentOfVersion1& content) {
    const Result<std::vector<int64_t>> keys = keys_of_runs(database);
    if (!keys.ok()) return keys.error();
    const auto& snapshot = content.state.snapshot;
    for (const int64_t key : keys.value()) {
        const Result<RunOfVersion1> run = read_run_of_version_1(database, key);
        if (!run.ok()) return run.error();
        content.of_witness |= run.value().has_stubs;
        LogIndex index = run.value().header.first.previous();
        for (const Entry& entry : run.value().entries) {
            index = index.next();
            if (each_entry && index > content.state.base.index) each_entry(index, entry);
            if (entry.kind != EntryKind::Configuration) continue;
            if (snapshot && index <= snapshot->meta.index()) continue;
            const auto members = decode_configuration(entry.payload.bytes());
            if (!members) return Error{fmt::format("entry {} names no members", index.value())};
            content.members = *members;
            content.witnesses = decode_witnesses(entry.payload.bytes());
        }
    }
    return std::nullopt;
}

// Rows keep their keys, seals and chains, so read_storage can tell whether they belong together.
std::optional<Error> rewrite_log(SqliteDatabase& database) {
    const Result<std::vector<int64_t>> keys = keys_of_runs(database);
    if (!keys.ok()) return keys.error();
    EntryRunWriter writer;
    for (const int64_t key : keys.value()) {
        Result<RunOfVersion1> run = read_run_of_version_1(database, key);
        if (!run.ok()) return run.error();
        writer.begin(run.value().header);
        for (Entry& entry : run.value().entries) {
            entry.error = kClockErrorOfVersion1;
            writer.append(entry);
        }
        if (auto error = put_row(database, "runs", key, writer.bytes())) return error;
    }
    return std::nullopt;
}

std::optional<Error> put_snapshot(SqliteDatabase& database, std::string_view data,
                                  StoredSnapshot& snapshot) {
    snapshot.start = 0;
    snapshot.bytes = snapshot.meta.bytes = data.size();
    snapshot.meta.digest = hash_bytes(data);
    for (std::size_t place = 0; place < data.size(); place += kConvertedPieceBytes) {
        const std::string piece = encode_piece(place, data.substr(place, kConvertedPieceBytes));
        if (auto error = put_row(database, "pieces", static_cast<int64_t>(place), piece)) {
            return error;
        }
    }
    return std::nullopt;
}

// Requires a transaction. `content.snapshot` is stored as it is.
std::optional<Error> rewrite_rows(SqliteDatabase& database, const ContentOfVersion1& content) {
    StoredState state = content.state;
    state.collecting.reset();  // its leader sends it again, in the new format
    if (auto error = database.execute("DELETE FROM pieces")) return error;
    if (content.of_witness) {
        state = StoredState{.seal = state.seal, .hard_state = state.hard_state};
        state.hard_state.joined = false;
        state.hard_state.put_back = true;
        if (auto error = database.execute("DELETE FROM runs")) return error;
    }
    if (auto error = rewrite_log(database)) return error;
    if (state.snapshot) {
        if (auto error = put_snapshot(database, content.snapshot, *state.snapshot)) return error;
    }
    if (auto error = put_row(database, "records", 1, encode(content.identity))) return error;
    if (auto error = put_row(database, "records", 2, encode(state))) return error;
    if (auto error = mark_converted(database)) return error;
    const Result<StorageContent> verified = read_storage(database);
    return verified.ok() ? std::nullopt : std::optional(verified.error());
}

// Witnesses have no vote after their conversion, so the others must be a majority. Of two voters,
// one without a vote still elects the other (core/raft/no_vote.cc).
bool elects_without_witnesses(const ContentOfVersion1& content) {
    if (content.members.two_voters()) return true;
    const auto enough = [&](const std::vector<ServerId>& voters) {
        const auto others = std::ranges::count_if(
            voters, [&](ServerId id) { return std::ranges::count(content.witnesses, id) == 0; });
        return voters.empty() || static_cast<std::size_t>(others) > voters.size() / 2;
    };
    return enough(content.members.voters()) && enough(content.members.outgoing());
}

// The transaction must not follow the rest of a torn one (wal_audit.h).
std::optional<Error> cut_torn_end(const SqliteDatabase::Place& place) {
    const Result<WalExtent> log = audit_wal(place);
    if (!log.ok()) return log.error();
    return log.value().bytes == 0 ? std::nullopt : renew_wal(place, log.value().committed);
}

Error conversion_error(const SqliteDatabase& database, const Error& why) {
    return recovery_error(Error{"its conversion from version 1 has failed: " + why.message},
                          database.refused() ? Recovery::Refused : Recovery::Damaged);
}

}  // namespace

Result<ContentOfVersion1> read_version_1(SqliteDatabase& database, const EachEntry& each_entry) {
    const Result<std::string> identity = read_record_bytes(database, 1, "identity");
    if (!identity.ok()) return identity.error();
    const Result<std::string> state = read_record_bytes(database, 2, "state");
    if (!state.ok()) return state.error();
    std::optional<RecordsOfVersion1> records =
        decode_version_1({.identity = identity.value(), .state = state.value()});
    if (!records) return Error{"the identity record or the state record does not fit its digest"};
    ContentOfVersion1 content{.identity = records->identity,
                              .state = records->state,
                              .members = records->identity.configuration,
                              .witnesses = records->witnesses};
    if (const auto& snapshot = content.state.snapshot) {
        Result<std::string> data = read_snapshot_of_version_1(database, *snapshot);
        if (!data.ok()) return data.error();
        content.snapshot = std::move(data.value());
        content.of_witness = content.snapshot.empty();
        content.members = snapshot->meta.configuration;
    }
    if (auto error = read_old_log(database, each_entry, content)) return *std::move(error);
    return content;
}

std::optional<Error> verify_version_1(SqliteDatabase& database, const ContentOfVersion1& content) {
    Result<SqliteDatabase> copy = SqliteDatabase::open({":memory:", ""}, SQLITE_OPEN_READWRITE);
    if (!copy.ok()) return copy.error();
    const Result<int64_t> page_bytes = database.integer("PRAGMA page_size");
    if (!page_bytes.ok()) return page_bytes.error();
    SqliteDatabase& memory = copy.value();
    if (auto error = memory.execute(fmt::format("PRAGMA page_size={}", page_bytes.value()))) {
        return error;
    }
    sqlite3_backup* backup =
        sqlite3_backup_init(memory.handle(), "main", database.handle(), "main");
    const int copied = backup == nullptr ? SQLITE_ERROR : sqlite3_backup_step(backup, -1);
    sqlite3_backup_finish(backup);
    if (copied != SQLITE_DONE) return memory.error("copy the database to");
    if (auto error = memory.execute("BEGIN")) return error;
    return rewrite_rows(memory, content);
}

std::optional<Error> convert_version_1(SqliteDatabase& database, const SqliteDatabase::Place& place,
                                       const Conversion& conversion) {
    if (!conversion.snapshot) {
        return Error{"its schema has version 1; start `wavetank serve` on it, which converts it"};
    }
    Result<ContentOfVersion1> read = read_version_1(database, {});
    if (!read.ok()) return conversion_error(database, read.error());
    ContentOfVersion1& content = read.value();
    if (!elects_without_witnesses(content)) {
        return Error{fmt::format(
            "half of the voters of {} are witnesses, so the cluster could elect no leader after "
            "the conversion from version 1. Nothing was changed. Start the older program again, "
            "remove one witness, and then upgrade",
            content.members.to_string())};
    }
    if (!content.snapshot.empty()) {
        std::optional<std::string> data = conversion.snapshot(content.snapshot);
        if (!data) {
            return Error{
                "the sessions in its snapshot of version 1 do not fit the options. Nothing was "
                "changed. Give `sessions` in the cluster's file the values that the older program "
                "had"};
        }
        content.snapshot = *std::move(data);
    }
    if (auto error = cut_torn_end(place)) return recovery_error(*error, Recovery::Refused);
    std::optional<Error> error = database.execute("BEGIN IMMEDIATE");
    if (!error) error = rewrite_rows(database, content);
    if (!error) error = put_row(database, "records", kOptionsRecord, conversion.options);
    if (!error) error = database.execute("COMMIT");
    if (error) return conversion_error(database, *error);  // closing the connection rolls back
    if (!conversion.notice) return std::nullopt;
    conversion.notice(place.path + " was converted from version 1; earlier releases refuse it now");
    if (content.of_witness) {
        conversion.notice(
            "this server was a witness; it gets all data now, and votes again when "
            "it has caught up");
    }
    return std::nullopt;
}

std::optional<Error> check_options_of_version_1(const SqliteDatabase::Place& place,
                                                const Recovered& found,
                                                const Conversion& conversion) {
    if (found.base.index || found.entries.empty() || !is_of_version_1(found.entries[0])) {
        return std::nullopt;
    }
    Result<SqliteDatabase> database = SqliteDatabase::open(place, SQLITE_OPEN_READONLY);
    if (!database.ok()) return database.error();
    const auto options = read_record_bytes(database.value(), kOptionsRecord, "options");
    // A server that has joined after the conversion has no such record.
    if (!options.ok())
        return database.value().refused() ? std::optional(options.error()) : std::nullopt;
    if (options.value() == conversion.options) return std::nullopt;
    return Error{
        fmt::format("the log of {} begins with entries of release 0.1.0-1, and `sessions` in the "
                    "cluster's file is not what it was at their conversion. Commands could get "
                    "other results. Restore these limits; docs/upgrade.md says how to change them",
                    place.path)};
}

}  // namespace wavetank
