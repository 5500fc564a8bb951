// The connection keeps its lock, so two hunts cannot use the same folder.
#include "tools/runner/hunt/hunt_results.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/format_version.h"
#include "core/base/output_file.h"
#include "core/base/text.h"
#include "reports/stored/failure_folder.h"

namespace wavetank {
namespace {

constexpr const char* kFile = "/hunt.db";

constexpr const char* kLock = "PRAGMA locking_mode = EXCLUSIVE; BEGIN IMMEDIATE; COMMIT;";

// SQLite's user_version. Release b4c874ca left it at 0. Versions 0 and 1 have no `problems`.
constexpr uint64_t kHuntVersion = 2;

constexpr const char* kSchema = R"(
CREATE TABLE IF NOT EXISTS searched (first INTEGER PRIMARY KEY, runs INTEGER);
CREATE TABLE IF NOT EXISTS failures (scenario TEXT, seed INTEGER, cause TEXT, oracle TEXT,
                                     message TEXT, events INTEGER, PRIMARY KEY (scenario, seed));
CREATE TABLE IF NOT EXISTS scenarios (cause TEXT PRIMARY KEY, name TEXT, seed INTEGER, text TEXT);
CREATE TABLE IF NOT EXISTS problems (scenario TEXT, name TEXT, outcome TEXT, file TEXT,
                                     message TEXT, left_out INTEGER,
                                     PRIMARY KEY (scenario, name, outcome));
)";

// SQLite takes the columns without a function from the row with the minimum.
constexpr const char* kCauses = R"(
SELECT f.cause, oracle, scenario, f.seed, message, count(*), coalesce(s.name, ''), s.seed,
       coalesce(s.text, ''), min(events)
FROM failures f LEFT JOIN scenarios s ON s.cause = f.cause
GROUP BY f.cause ORDER BY 6 DESC, f.cause
)";

KnownCause failure_in(const SqliteStatement& row) {
    return {.cause = std::string(row.bytes(0)),
            .oracle = std::string(row.bytes(1)),
            .scenario = std::string(row.bytes(2)),
            .seed = static_cast<uint64_t>(row.integer(3)),
            .message = std::string(row.bytes(4))};
}

}  // namespace

Result<HuntResults> HuntResults::open(const std::string& folder) {
    std::error_code failed;
    std::filesystem::create_directories(folder, failed);
    Result<SqliteDatabase> database =
        SqliteDatabase::open({folder + kFile, ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    if (!database.ok()) return database.error();
    if (database.value().execute(kLock)) {
        return Error{fmt::format("another hunt uses '{}', or it cannot be written", folder)};
    }
    const Result<int64_t> version = database.value().integer("PRAGMA user_version");
    if (!version.ok()) return version.error();
    const auto found = static_cast<uint64_t>(version.value());
    if (auto error = refuse_newer(folder + kFile, {.found = found, .newest = kHuntVersion})) {
        return *error;
    }
    if (found < kHuntVersion) {
        const std::string create =
            fmt::format("BEGIN; {} PRAGMA user_version = {}; COMMIT;", kSchema, kHuntVersion);
        if (auto error = database.value().execute(create)) return *error;
    }
    HuntResults results(folder, std::move(database.value()));
    results.causes();
    results.runs();
    if (results.read_error_) return *results.read_error_;
    return results;
}

template <class... Values>
bool HuntResults::write(const char* sql, const Values&... values) {
    Result<SqliteStatement> statement = database_.prepare(sql);
    if (!statement.ok()) return false;
    int parameter = 0;
    (statement.value().bind(++parameter, values), ...);
    return statement.value().run();
}

bool HuntResults::add_runs(uint64_t first, uint64_t runs) {
    return write("INSERT INTO searched VALUES (?1, ?2) ON CONFLICT DO UPDATE SET runs = ?2",
                 static_cast<int64_t>(first), static_cast<int64_t>(runs));
}

bool HuntResults::add_failure(std::string_view cause, const RunRecord& record,
                              const Finding& finding) {
    return write("INSERT OR REPLACE INTO failures VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
                 std::string_view(record.scenario), static_cast<int64_t>(record.seed), cause,
                 std::string_view(finding.oracle), std::string_view(finding.message),
                 static_cast<int64_t>(record.events));
}

bool HuntResults::add_problem(const Requirement& row) {
    return write("INSERT OR REPLACE INTO problems VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
                 std::string_view(row.scenario), std::string_view(row.name),
                 std::string_view(outcome_of(row)), std::string_view(row.file),
                 std::string_view(row.message), int64_t{row.kind == RequirementKind::OfFile});
}

bool HuntResults::forget_problems(std::string_view scenario) {
    return write("DELETE FROM problems WHERE scenario = ?1", scenario);
}

std::vector<Requirement> HuntResults::problems() {
    std::vector<Requirement> all;
    read("SELECT * FROM problems ORDER BY 1, 2, 3", [&](const SqliteStatement& row) {
        using enum Requirement::State;
        const std::string_view outcome = row.bytes(2);
        all.push_back({row.integer(5) != 0 ? RequirementKind::OfFile : RequirementKind::OfSeed,
                       std::string(row.bytes(0)), std::string(row.bytes(3)),
                       std::string(row.bytes(1)),
                       outcome == "fail"      ? Broken
                       : outcome == "skipped" ? Waived
                                              : Open,
                       std::string(row.bytes(4))});
    });
    return all;
}

std::optional<Error> HuntResults::add_scenario(const KnownCause& known, const std::string& text,
                                               uint64_t seed) {
    std::string stem = known.oracle;
    for (char& c : stem) c = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? c : '_';
    std::string name = stem + ".textproto";
    for (int number = 2; std::filesystem::exists(folder_ + "/" + name); ++number) {
        name = fmt::format("{}_{}.textproto", stem, number);
    }
    if (const auto problem = write_whole(folder_ + "/" + name, text)) return Error{*problem};
    if (write("INSERT OR REPLACE INTO scenarios VALUES (?1, ?2, ?3, ?4)",
              std::string_view(known.cause), std::string_view(name), static_cast<int64_t>(seed),
              std::string_view(text))) {
        return std::nullopt;
    }
    return problem();
}

bool HuntResults::forget(std::string_view cause) {
    return write("DELETE FROM scenarios WHERE cause = ?1", cause) &&
           write("DELETE FROM failures WHERE cause = ?1", cause);
}

std::optional<Error> HuntResults::merge(const std::string& folder,
                                        const std::set<std::string>& outdated) {
    if (!std::filesystem::exists(folder + kFile)) {
        return Error{fmt::format("'{}' does not exist: no hunt has been there", folder + kFile)};
    }
    {
        Result<HuntResults> other = open(folder);
        if (!other.ok()) return other.error();
        for (const KnownCause& known : other.value().causes()) {
            if (outdated.contains(known.cause) && !forget(known.cause)) return problem();
        }
        std::vector<std::string> have;
        // Also those without a scenario: that of the other folder may be outdated.
        for (const KnownCause& known : causes()) have.push_back(known.cause);
        for (const KnownCause& known : other.value().causes()) {
            const bool is_new = std::find(have.begin(), have.end(), known.cause) == have.end();
            if (known.file.empty() || !is_new) continue;
            if (const auto error = add_scenario(known, known.text, known.file_seed)) return error;
        }
        if (other.value().read_error()) return other.value().read_error();
    }
    if (!write("ATTACH ?1 AS other", std::string_view(folder + kFile))) return problem();
    return database_.execute(
        "INSERT OR IGNORE INTO searched SELECT * FROM other.searched;"
        "INSERT OR IGNORE INTO problems SELECT * FROM other.problems;"
        "INSERT OR IGNORE INTO failures SELECT * FROM other.failures; DETACH other;");
}

uint64_t HuntResults::runs() {
    const Result<int64_t> runs = database_.integer("SELECT coalesce(sum(runs), 0) FROM searched");
    if (!runs.ok()) read_error_ = runs.error();
    return runs.ok() ? static_cast<uint64_t>(runs.value()) : 0;
}

void HuntResults::read(const char* sql, const std::function<void(const SqliteStatement&)>& visit) {
    Result<SqliteStatement> rows = database_.prepare(sql);
    SqliteStatement::Step step = SqliteStatement::Step::Failed;
    while (rows.ok() && (step = rows.value().step()) == SqliteStatement::Step::Row)
        visit(rows.value());
    if (step == SqliteStatement::Step::Failed) read_error_ = database_.error("read");
}

std::vector<KnownCause> HuntResults::causes() {
    std::vector<KnownCause> causes;
    read(kCauses, [&](const SqliteStatement& row) {
        KnownCause& known = causes.emplace_back(failure_in(row));
        known.runs = static_cast<uint64_t>(row.integer(5));
        if (!row.bytes(6).empty()) known.file = folder_ + "/" + std::string(row.bytes(6));
        known.file_seed = static_cast<uint64_t>(row.integer(7));
        known.text = row.bytes(8);
    });
    return causes;
}

// Seeds are stored with a sign.
void HuntResults::for_each_failure(const std::function<void(const KnownCause&)>& visit) {
    read(
        "SELECT cause, oracle, scenario, seed, message FROM failures ORDER BY scenario, seed < 0, "
        "seed",
        [&](const SqliteStatement& row) { visit(failure_in(row)); });
}

}  // namespace wavetank
