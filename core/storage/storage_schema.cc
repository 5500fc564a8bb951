// The migrations, and how a database is recognised.
#include "core/storage/storage_schema.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "core/base/format_version.h"

namespace wavetank {
namespace {

using Step = SqliteStatement::Step;

// Version 1 has the tables of kOldest, and its rows are converted (version_1.h). No release wrote
// version 2; it is refused.
constexpr int64_t kVersion1 = 1;
constexpr int64_t kOldest = 3;
// The first migration creates the schema of version kOldest; each later one goes from one version
// to the next. Never change them, only add new ones.
constexpr std::array kMigrations = {
    "CREATE TABLE records(id INTEGER PRIMARY KEY, content BLOB NOT NULL);"
    "CREATE TABLE runs(first INTEGER PRIMARY KEY, entries BLOB NOT NULL);"
    "CREATE TABLE pieces(place INTEGER PRIMARY KEY, content BLOB NOT NULL);"
    "CREATE TABLE seals(id INTEGER PRIMARY KEY, seal INTEGER NOT NULL);",
};
constexpr int64_t kApplicationId = 0x5776546b;  // "WvTk"
constexpr int64_t kNewest = kOldest + static_cast<int64_t>(kMigrations.size()) - 1;
constexpr int64_t kLogFiles = kNewest + 1;  // has the schema of kNewest
// These are kNewest and kLogFiles for a database that had version 1. Release b4c874ca would apply
// its entries by the wrong rules (core/raft/version_1_entry.h), so it must refuse the database.
constexpr int64_t kConverted = kLogFiles + 1;
constexpr int64_t kConvertedLogFiles = kConverted + 1;

// The migrations still needed by a database of `version`; 0: a new database.
std::span<const char* const> migrations_after(int64_t version) {
    const int64_t had = version == 0 ? 0 : version - kOldest + 1;
    return std::span(kMigrations).subspan(static_cast<std::size_t>(had));
}

// The CREATE statements of all tables, sorted by name.
Result<std::string> schema_of(SqliteDatabase& database) {
    Result<SqliteStatement> query =
        database.prepare("SELECT sql FROM sqlite_schema ORDER BY name, type");
    if (!query.ok()) return query.error();
    std::string schema;
    Step step = query.value().step();
    for (; step == Step::Row; step = query.value().step()) {
        schema.append(query.value().bytes(0)).push_back(';');
    }
    if (step == Step::Failed) return database.error("read the schema of");
    return schema;
}

// The schemas after each migration.
using Schemas = std::array<std::string, kMigrations.size()>;
Result<Schemas> make_schemas() {
    Result<SqliteDatabase> model =
        SqliteDatabase::open({":memory:", ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX);
    if (!model.ok()) return model.error();
    // A journal would take numbers from SQLite's random generator, but only in the first call. So
    // the same run could write other bytes.
    if (auto error = model.value().execute("PRAGMA journal_mode=OFF")) return *std::move(error);
    Schemas schemas;
    for (std::size_t i = 0; i < kMigrations.size(); ++i) {
        if (auto error = model.value().execute(kMigrations[i])) return *std::move(error);
        Result<std::string> schema = schema_of(model.value());
        if (!schema.ok()) return schema.error();
        schemas[i] = std::move(schema.value());
    }
    return schemas;
}

// Writes the first state record and the first seal of a new database.
std::optional<Error> begin_tables(SqliteDatabase& database, const StoredIdentity& identity,
                                  const HardState& first) {
    Result<SqliteStatement> record =
        database.prepare("INSERT INTO records(id, content) VALUES(?1, ?2)");
    if (!record.ok()) return record.error();
    const StoredState state{.hard_state = first};
    const std::string records[] = {encode(identity), encode(state)};
    for (int64_t id = 1; id <= 2; ++id) {
        const std::string& content = records[id - 1];
        if (!record.value().bind(1, id).bind(2, std::string_view(content)).run())
            return database.error("create");
    }
    return database.execute(fmt::format("INSERT INTO seals(id, seal) VALUES(1, {})", state.seal));
}

std::optional<Error> run_migrations(SqliteDatabase& database, int64_t from,
                                    const StoredIdentity& identity, const HardState& first) {
    for (const char* migration : migrations_after(from)) {
        if (auto error = database.execute(migration)) return error;
    }
    if (from == 0) {
        if (auto error = begin_tables(database, identity, first)) return error;
        if (auto error = database.execute(fmt::format("PRAGMA application_id={}", kApplicationId)))
            return error;
    }
    return database.execute(fmt::format("PRAGMA user_version={}", kNewest));
}

}  // namespace

Result<bool> is_new_database(SqliteDatabase& database) {
    const Result<int64_t> application = database.integer("PRAGMA application_id");
    if (!application.ok()) return application.error();
    const Result<int64_t> version = database.integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    const Result<std::string> schema = schema_of(database);
    if (!schema.ok()) return schema.error();
    if (application.value() == 0 && version.value() == 0 && schema.value().empty()) return true;
    if (application.value() != kApplicationId) {
        return Error{
            fmt::format("it is a database of another program (application_id {:#x}, not "
                        "{:#x})",
                        application.value(), kApplicationId)};
    }
    const auto found = static_cast<uint64_t>(std::max<int64_t>(version.value(), 0));
    if (auto error = refuse_newer("its schema", {.found = found, .newest = kConvertedLogFiles})) {
        return *std::move(error);
    }
    if (version.value() > kVersion1 && version.value() < kOldest) {
        return Error{
            fmt::format("its schema has version {}, which no release has written: use the program "
                        "that wrote it",
                        version.value())};
    }
    // Creating them takes longer than opening a small database.
    static const Result<Schemas> schemas = make_schemas();
    if (!schemas.ok()) return schemas.error();
    const auto known =
        static_cast<std::size_t>(std::clamp(version.value(), kOldest, kNewest) - kOldest);
    if (version.value() < kVersion1 || schema.value() != schemas.value()[known]) {
        return Error{
            fmt::format("its schema is not that of version {}: it is damaged", version.value())};
    }
    return false;
}

Result<bool> has_version_1(SqliteDatabase& database) {
    const Result<int64_t> version = database.integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    return version.value() == kVersion1;
}

std::optional<Error> mark_converted(SqliteDatabase& database) {
    return database.execute(fmt::format("PRAGMA user_version={}", kConverted));
}

Result<bool> has_log_files(SqliteDatabase& database) {
    const Result<int64_t> version = database.integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    return version.value() == kLogFiles || version.value() == kConvertedLogFiles;
}

std::optional<Error> mark_log_files(SqliteDatabase& database, bool in_files) {
    const Result<int64_t> version = database.integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    const int64_t in_database = version.value() >= kConverted ? kConverted : kNewest;
    return database.execute(
        fmt::format("PRAGMA user_version={}", in_database + (in_files ? 1 : 0)));
}

std::optional<Error> migrate(SqliteDatabase& database, const StoredIdentity& identity,
                             const HardState& first) {
    const Result<int64_t> version = database.integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    if (version.value() >= kNewest) return std::nullopt;
    if (auto error = database.execute("BEGIN IMMEDIATE")) return error;
    if (auto error = run_migrations(database, version.value(), identity, first)) return error;
    return database.execute("COMMIT");
}

}  // namespace wavetank
