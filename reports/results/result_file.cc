// The schema of the file, and the functions that write and read its rows.
#include "reports/results/result_file.h"

#include <fmt/format.h>

#include <filesystem>

namespace wavetank::bench {
namespace {

constexpr int64_t kApplicationId = 0x57544254;
constexpr uint64_t kForm = 6;

// The forms that can be read. For a column that a form lacks, there is the value that stands for
// it.
struct Form {
    uint64_t number;
    const char* rate = "rate";
    const char* refused = "refused";
    const char* unsent = "unsent";
    const char* others_percent = "others_percent";
    const char* steal_percent = "steal_percent";
    const char* messages = "messages";
};
constexpr Form kForms[] = {
    {.number = 1,
     .rate = "0",
     .refused = "0",
     .unsent = "0",
     .others_percent = "NULL",
     .steal_percent = "NULL"},
    {.number = 3, .steal_percent = "NULL", .messages = "0"},
    {.number = 4, .messages = "0"},
    {.number = 5},
    {.number = kForm},
};

constexpr const char* kSchema = R"(
CREATE TABLE session(started TEXT NOT NULL) STRICT;
CREATE TABLE condition(place INTEGER PRIMARY KEY, name TEXT NOT NULL, text TEXT NOT NULL) STRICT;
CREATE TABLE reference(table_title TEXT NOT NULL, system TEXT NOT NULL,
    payload_bytes INTEGER NOT NULL, figure TEXT NOT NULL, messages INTEGER NOT NULL) STRICT;
CREATE TABLE bar(against TEXT NOT NULL, concurrency INTEGER NOT NULL,
    percent_min INTEGER NOT NULL) STRICT;
CREATE TABLE sample(place INTEGER PRIMARY KEY, table_title TEXT NOT NULL, system TEXT NOT NULL,
    servers INTEGER NOT NULL, payload_bytes INTEGER NOT NULL, concurrency INTEGER NOT NULL,
    rate INTEGER NOT NULL, repeat INTEGER NOT NULL, acknowledged INTEGER NOT NULL,
    refused INTEGER NOT NULL, failed INTEGER NOT NULL, unsent INTEGER NOT NULL,
    elapsed_ns INTEGER NOT NULL, p50_ns INTEGER NOT NULL, p99_ns INTEGER NOT NULL, p999_ns INTEGER NOT NULL,
    max_ns INTEGER NOT NULL, syncs INTEGER, commits INTEGER, server_cpu_ns INTEGER,
    client_cpu_ns INTEGER NOT NULL, memory_peak_bytes INTEGER, others_percent INTEGER,
    problem TEXT NOT NULL, steal_percent INTEGER, messages INTEGER NOT NULL,
    bytes INTEGER, kernel_cpu_ns INTEGER) STRICT;
)";

std::string sample_columns(const Form& form) {
    return fmt::format(
        "table_title, system, servers, payload_bytes, concurrency, {}, repeat, acknowledged, {}, "
        "failed, {}, elapsed_ns, p50_ns, p99_ns, p999_ns, max_ns, syncs, commits, server_cpu_ns, "
        "client_cpu_ns, memory_peak_bytes, {}, problem, {}, {}, {}",
        form.rate, form.refused, form.unsent, form.others_percent, form.steal_percent,
        form.messages, form.number >= 6 ? "bytes, kernel_cpu_ns" : "NULL, NULL");
}

// Binds values to the parameters of a statement, in order.
class Binder {
 public:
    explicit Binder(SqliteStatement& statement) : statement_(statement) {}
    Binder& operator<<(const std::string& text) {
        statement_.bind_text(place_++, text);
        return *this;
    }
    Binder& operator<<(uint64_t number) {
        statement_.bind(place_++, static_cast<int64_t>(number));
        return *this;
    }
    Binder& operator<<(Duration span) {
        statement_.bind(place_++, span.nanos);
        return *this;
    }
    template <class Value>
    Binder& operator<<(const std::optional<Value>& value) {
        if (value) return *this << *value;
        statement_.bind_null(place_++);
        return *this;
    }

 private:
    SqliteStatement& statement_;
    int place_ = 1;
};

// The values of a row. Their types are checked, because a file may come from another source.
class Row {
 public:
    explicit Row(const SqliteStatement& statement) : statement_(statement) {}
    std::string text(int column) const { return std::string(statement_.bytes(column)); }
    uint64_t number(int column) {
        if (statement_.type(column) == SQLITE_INTEGER && statement_.integer(column) >= 0) {
            return static_cast<uint64_t>(statement_.integer(column));
        }
        if (!mistake_) {
            mistake_ = Error{fmt::format("column {} holds '{}', which is no number from 0 on",
                                         statement_.name(column), text(column))};
        }
        return 0;
    }
    std::optional<uint64_t> optional_number(int column) {
        if (statement_.type(column) == SQLITE_NULL) return std::nullopt;
        return number(column);
    }
    uint32_t small_number(int column) { return static_cast<uint32_t>(at_most(UINT32_MAX, column)); }
    // The limit is 18 years. It leaves the reports room to add and multiply times.
    Duration span(int column) {
        return nanoseconds(static_cast<int64_t>(at_most(INT64_MAX / 16, column)));
    }
    const std::optional<Error>& mistake() const { return mistake_; }  // the first one

 private:
    uint64_t at_most(uint64_t limit, int column) {
        const uint64_t value = number(column);
        if (value > limit && !mistake_) {
            mistake_ = Error{fmt::format("column {} holds {}, which is more than {}",
                                         statement_.name(column), value, limit)};
        }
        return value;
    }

    const SqliteStatement& statement_;
    std::optional<Error> mistake_;
};

// Prepares `sql`, and runs it once for each of `values`. `bind` sets the parameters.
template <class Values, class Bind>
std::optional<Error> insert_all(SqliteDatabase& database, const std::string& sql,
                                const Values& values, const Bind& bind) {
    Result<SqliteStatement> statement = database.prepare(sql);
    if (!statement.ok()) return statement.error();
    for (const auto& value : values) {
        bind(Binder(statement.value()), value);
        if (!statement.value().run()) return database.error("write to");
    }
    return std::nullopt;
}

std::optional<Error> write_head(SqliteDatabase& database, const ThroughputSession& session) {
    const std::string head =
        fmt::format("PRAGMA application_id = {}; PRAGMA user_version = {}; BEGIN; {}",
                    kApplicationId, kForm, kSchema);
    if (auto error = database.execute(head)) return error;
    auto error =
        insert_all(database, "INSERT INTO session VALUES (?)", std::vector{session.started},
                   [](Binder binder, const std::string& started) { binder << started; });
    if (error) return error;
    error =
        insert_all(database, "INSERT INTO condition(name, text) VALUES (?, ?)", session.conditions,
                   [](Binder binder, const auto& each) { binder << each.first << each.second; });
    if (error) return error;
    error = insert_all(database, "INSERT INTO reference VALUES (?, ?, ?, ?, ?)", session.references,
                       [](Binder binder, const ThroughputReference& each) {
                           binder << each.table << each.system << each.payload_bytes << each.figure
                                  << each.messages;
                       });
    if (error) return error;
    error = insert_all(database, "INSERT INTO bar VALUES (?, ?, ?)", session.bars,
                       [](Binder binder, const ThroughputBar& each) {
                           binder << each.against << uint64_t{each.concurrency} << each.percent_min;
                       });
    if (error) return error;
    return database.execute("COMMIT");
}

// Runs `sql`, and passes every row to `take`.
template <class Take>
std::optional<Error> read_all(SqliteDatabase& database, const std::string& sql, const Take& take) {
    Result<SqliteStatement> statement = database.prepare(sql);
    if (!statement.ok()) return statement.error();
    for (Row row(statement.value());; take(row)) {
        const SqliteStatement::Step step = statement.value().step();
        if (step == SqliteStatement::Step::Failed) return database.error("read");
        if (step == SqliteStatement::Step::Done) return row.mistake();
    }
}

ThroughputSample read_sample(Row& row) {
    ThroughputSample sample{.system = row.text(1)};
    sample.cell = {.table = row.text(0),
                   .servers = row.small_number(2),
                   .payload_bytes = row.number(3),
                   .concurrency = row.small_number(4),
                   .rate = row.number(5),
                   .messages = row.number(24)};
    sample.repeat = row.small_number(6);
    sample.messages = row.number(7);
    sample.refused = row.number(8);
    sample.failed = row.number(9);
    sample.unsent = row.number(10);
    sample.elapsed = row.span(11);
    sample.p50 = row.span(12);
    sample.p99 = row.span(13);
    sample.p999 = row.span(14);
    sample.max = row.span(15);
    sample.syncs = row.optional_number(16);
    sample.commits = row.optional_number(17);
    if (row.optional_number(18)) sample.server_cpu = row.span(18);
    sample.client_cpu = row.span(19);
    sample.memory_peak_bytes = row.optional_number(20);
    sample.others_percent = row.optional_number(21);
    sample.problem = row.text(22);
    sample.steal_percent = row.optional_number(23);
    sample.bytes = row.optional_number(25);
    if (row.optional_number(26)) sample.kernel_cpu = row.span(26);
    // Earlier releases took that for a result.
    if (sample.problem.empty() && sample.refused > 0 && sample.refused == sample.messages) {
        sample.problem = kAllRefused;
    }
    return sample;
}

std::optional<Error> read_session(SqliteDatabase& database, const Form& form,
                                  ThroughputSession* session) {
    auto error = read_all(database, "SELECT started FROM session",
                          [&](Row& row) { session->started = row.text(0); });
    if (error) return error;
    error = read_all(database, "SELECT name, text FROM condition ORDER BY place",
                     [&](Row& row) { session->conditions.emplace_back(row.text(0), row.text(1)); });
    if (error) return error;
    error =
        read_all(database,
                 fmt::format("SELECT table_title, system, payload_bytes, figure, {} FROM reference "
                             "ORDER BY rowid",
                             form.messages),
                 [&](Row& row) {
                     session->references.push_back({.table = row.text(0),
                                                    .system = row.text(1),
                                                    .payload_bytes = row.number(2),
                                                    .figure = row.text(3),
                                                    .messages = row.number(4)});
                 });
    if (error) return error;
    error = read_all(database, "SELECT against, concurrency, percent_min FROM bar ORDER BY rowid",
                     [&](Row& row) {
                         session->bars.push_back({.against = row.text(0),
                                                  .concurrency = row.small_number(1),
                                                  .percent_min = row.number(2)});
                     });
    if (error) return error;
    return read_all(database,
                    fmt::format("SELECT {} FROM sample ORDER BY place", sample_columns(form)),
                    [&](Row& row) { session->samples.push_back(read_sample(row)); });
}

constexpr const char* kNoResultFile = "it is not a file of 'wavetank bench'";

// Returns an error if the file is not a result file of a known format version.
Result<Form> read_form(SqliteDatabase& database) {
    uint64_t application = 0, form = 0;
    auto error =
        read_all(database, "PRAGMA application_id", [&](Row& row) { application = row.number(0); });
    if (error) return *error;
    if (application != kApplicationId) return Error{kNoResultFile};
    error = read_all(database, "PRAGMA user_version", [&](Row& row) { form = row.number(0); });
    if (error) return *error;
    for (const Form& known : kForms) {
        if (known.number == form) return known;
    }
    if (form < kForm) {
        return Error{fmt::format(
            "its form is {}, which no release has written; use the wavetank that wrote it", form)};
    }
    return Error{
        fmt::format("its form is {}, so a newer wavetank wrote it; this program reads forms up "
                    "to {}",
                    form, kForm)};
}

}  // namespace

Result<ResultFile> ResultFile::create(const std::string& path, const ThroughputSession& session) {
    if (std::filesystem::exists(path)) {
        return Error{fmt::format("'{}' exists already; give the results another name", path)};
    }
    Result<SqliteDatabase> database =
        SqliteDatabase::open({path, ""}, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE);
    if (!database.ok()) return database.error();
    if (auto error = write_head(database.value(), session)) return *error;
    Result<SqliteStatement> insert = database.value().prepare(fmt::format(
        "INSERT INTO sample({}) VALUES "
        "(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
        sample_columns({.number = kForm})));
    if (!insert.ok()) return insert.error();
    ResultFile file(std::move(database.value()), std::move(insert.value()));
    for (const ThroughputSample& sample : session.samples) {
        if (auto error = file.add(sample)) return *error;
    }
    return file;
}

std::optional<Error> ResultFile::add(const ThroughputSample& sample) {
    const ThroughputCell& cell = sample.cell;
    Binder(insert_) << cell.table << sample.system << uint64_t{cell.servers} << cell.payload_bytes
                    << uint64_t{cell.concurrency} << cell.rate << uint64_t{sample.repeat}
                    << sample.messages << sample.refused << sample.failed << sample.unsent
                    << sample.elapsed << sample.p50 << sample.p99 << sample.p999 << sample.max
                    << sample.syncs << sample.commits << sample.server_cpu << sample.client_cpu
                    << sample.memory_peak_bytes << sample.others_percent << sample.problem
                    << sample.steal_percent << cell.messages << sample.bytes << sample.kernel_cpu;
    if (insert_.run()) return std::nullopt;
    return database_.error("write to");
}

Result<ThroughputSession> read_result_file(const std::string& path) {
    if (!std::filesystem::exists(path)) return Error{fmt::format("there is no file '{}'", path)};
    // SQLite takes a file of up to one byte as empty, and even a reader then deletes its -wal file.
    if (std::error_code no_size; std::filesystem::file_size(path, no_size) <= 1) {
        return Error{fmt::format("cannot read '{}': {}", path, kNoResultFile)};
    }
    Result<SqliteDatabase> database = SqliteDatabase::open({path, ""}, SQLITE_OPEN_READONLY);
    if (!database.ok()) return database.error();
    ThroughputSession session;
    const Result<Form> form = read_form(database.value());
    const std::optional<Error> error =
        form.ok() ? read_session(database.value(), form.value(), &session) : form.error();
    if (error) return Error{fmt::format("cannot read '{}': {}", path, error->message)};
    return session;
}

}  // namespace wavetank::bench
