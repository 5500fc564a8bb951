// A libFuzzer target for the files of `wavetank bench`: plans and results. All tables and figures
// must be able to show accepted results.
//
// Most changes to the bytes of a database only test SQLite. So an input that begins with '=' is a
// list of changes to the samples of a valid file: u8 rows (a bit each), u8 column, u64 value.
#include <fmt/format.h>

#include <filesystem>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "reports/results/result_file.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_table.h"
#include "tools/throughput/plan.h"

namespace wavetank::bench {
namespace {

void try_as_plan(std::string_view text) {
    const Result<Plan> plan = parse_plan(text, "fuzz");
    if (!plan.ok()) {
        CHECK(plan.error().message.starts_with("fuzz:"));
        CHECK(printable(plan.error().message) == plan.error().message);
        return;
    }
    const std::vector<ThroughputCell> cells = cells_of(plan.value());
    CHECK(cells.size() <= PlanLimits::kCells);
    for (const ThroughputCell& cell : cells) {
        CHECK(cell.servers >= 1 && cell.servers <= PlanLimits::kServers);
        CHECK(cell.concurrency >= 1 && cell.concurrency <= PlanLimits::kConcurrency);
        CHECK(cell.payload_bytes <= PlanLimits::kPayloadBytes);
    }
}

// Two systems, two loads and two repeats.
ThroughputSession valid_session() {
    ThroughputSession session{.bars = {{.against = "1"}}};
    for (uint32_t i = 0; i < 8; ++i) {
        session.samples.push_back({.system = std::to_string(i % 2),
                                   .cell = {.payload_bytes = 4, .concurrency = 1 + i / 2 % 2},
                                   .repeat = 1 + i / 4,
                                   .messages = 1'000 + i,
                                   .elapsed = seconds(1),
                                   .p50 = milliseconds(1),
                                   .p99 = milliseconds(2)});
    }
    return session;
}

void change_samples(const std::string& path, std::string_view changes) {
    Result<SqliteDatabase> database = SqliteDatabase::open({path, ""}, SQLITE_OPEN_READWRITE);
    CHECK(database.ok());
    const Result<SqliteStatement> columns = database.value().prepare("SELECT * FROM sample");
    CHECK(columns.ok());
    std::string sql = "PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF; BEGIN;";
    for (Decoder in(changes); in.ok();) {
        const unsigned rows = in.u8();
        const char* column = columns.value().name(1 + in.u8() % 32);
        const auto value = static_cast<int64_t>(in.u64());
        if (column == nullptr || !in.ok()) continue;
        sql += fmt::format("UPDATE sample SET {} = {} WHERE {} >> (place - 1) & 1;", column, value,
                           rows);
    }
    CHECK(!database.value().execute(sql + "COMMIT"));
}

void check_reports(const ThroughputSession& session) {
    const ThroughputChanges changes = changes_between({valid_session()}, {session}, 0.1);
    (void)change_grid(changes);
    (void)loss_text(changes);
    (void)throughput_json(session, changes, "pass");
    (void)throughput_csv(session);
    (void)throughput_text(session);
    (void)grids_as_markdown(session, grids_by_servers(rows_of(session)));
    (void)plot_of_messages(session, "figure.svg");
    (void)throughput_plot(session, "figure.svg");
    (void)plot_by_servers(session, "figure.svg");
}

void try_as_results(std::string_view changes) {
    static const auto folder = TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string valid = folder.value().path_of("valid");
    if (!std::filesystem::exists(valid)) CHECK(ResultFile::create(valid, valid_session()).ok());
    const std::string path = folder.value().path_of("changed");
    std::filesystem::copy_file(valid, path);
    change_samples(path, changes);
    const Result<ThroughputSession> session = read_result_file(path);
    std::filesystem::remove(path);
    if (session.ok()) check_reports(session.value());
}

}  // namespace
}  // namespace wavetank::bench

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    if (input.starts_with('=')) {
        wavetank::bench::try_as_results(input.substr(1));
    } else {
        wavetank::bench::try_as_plan(input);
    }
    return 0;
}
