// Checks the values of a plan file one by one. core/config/text_format.h describes how such files
// are read.
#include "bench/throughput/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "bench.pb.h"
#include "core/base/text.h"
#include "core/config/block.h"
#include "core/config/text_format.h"

namespace wavetank::bench {
namespace {

constexpr uint64_t kNoRate = 0;  // a closed loop

struct ListRule {
    const char* field;
    uint64_t max;
};

void read_list(const Block& block, const ListRule& rule, std::vector<uint64_t>* values) {
    std::vector<uint64_t> read;
    if (!block.given(rule.field)) return;
    block.read(rule.field, &read);
    std::set<uint64_t> seen;
    for (const uint64_t value : read) {
        if (value < 1 || value > rule.max) {
            block.error(rule.field, fmt::format("{} has {}; each must be from 1 to {}", rule.field,
                                                value, rule.max));
            return;
        }
        if (seen.insert(value).second) continue;
        block.error(rule.field, fmt::format("{} has {} twice; once is enough", rule.field, value));
        return;
    }
    *values = std::move(read);
}

bool contains(const std::vector<uint64_t>& values, uint64_t value) {
    return std::find(values.begin(), values.end(), value) != values.end();
}

void read_reference(const Block& block, const PlanTable& table, Plan* plan) {
    ThroughputReference reference{.table = table.title};
    const bool complete =
        block.given("system") && block.given("payload_bytes") && block.given("figure");
    if (!complete) return;
    block.read("system", &reference.system);
    block.read("payload_bytes", &reference.payload_bytes);
    block.read("figure", &reference.figure);
    if (!contains(table.payload_bytes, reference.payload_bytes)) {
        block.error("payload_bytes", fmt::format("the table has no cell with a payload of {}; add "
                                                 "it there or remove the reference",
                                                 reference.payload_bytes));
    } else {
        plan->references.push_back(std::move(reference));
    }
}

void read_table(const Block& block, Plan* plan) {
    PlanTable table;
    block.read("title", &table.title);
    for (const PlanTable& other : plan->tables) {
        if (other.title != table.title) continue;
        block.error(
            fmt::format("two tables have the title \"{}\"; give each its own", table.title));
    }
    using Limits = PlanLimits;
    read_list(block, {"servers", Limits::kServers}, &table.servers);
    read_list(block, {"payload_bytes", Limits::kPayloadBytes}, &table.payload_bytes);
    read_list(block, {"concurrency", Limits::kConcurrency}, &table.concurrency);
    read_list(block, {"rate", Limits::kRate}, &table.rate);
    for (const Block& reference : block.children("reference")) {
        read_reference(reference, table, plan);
    }
    plan->tables.push_back(std::move(table));
}

void read_bar(const Block& block, Plan* plan) {
    ThroughputBar bar;
    const bool complete =
        block.given("against") && block.given("concurrency") && block.given("percent_min");
    if (!complete) return;
    block.read("against", &bar.against);
    block.read("concurrency", &bar.concurrency, Range{.min = 1, .max = PlanLimits::kConcurrency});
    block.read("percent_min", &bar.percent_min, Range{.min = 1, .max = 1'000'000});
    plan->bars.push_back(std::move(bar));
}

Plan read_plan(const Block& file) {
    Plan plan;
    file.read("repeats", &plan.repeats, Range{.min = 1, .max = PlanLimits::kRepeats});
    file.read("warmup", &plan.warmup);
    file.read("duration", &plan.duration);
    if (!file.has("table")) {
        file.missing(
            "the plan has no table; add for example "
            "table { payload_bytes: 4 concurrency: [1, 64] }");
    }
    for (const Block& table : file.children("table")) read_table(table, &plan);
    for (const Block& bar : file.children("bar")) read_bar(bar, &plan);
    uint64_t cells = 0;
    for (const PlanTable& table : plan.tables) {
        cells += table.servers.size() * table.payload_bytes.size() * table.concurrency.size() *
                 std::max<uint64_t>(table.rate.size(), 1);
    }
    if (cells > PlanLimits::kCells) {
        file.error("table", fmt::format("the tables have {} cells; at most {} are measured at once",
                                        cells, PlanLimits::kCells));
    }
    return plan;
}

}  // namespace

Result<Plan> parse_plan(std::string_view text, std::string_view file_name) {
    return read_text_format<Plan>(
        {text, file_name, *bench_plan::Plan::descriptor(), "the plan", "a benchmark plan"},
        read_plan);
}

Result<Plan> load_plan(const std::string& path) {
    const std::string text = read_file(path).value_or("");
    if (!text.empty()) return parse_plan(text, path);
    return Error{fmt::format("cannot read a plan from '{}': no such file, or nothing in it", path)};
}

std::vector<ThroughputCell> cells_of(const Plan& plan) {
    std::vector<ThroughputCell> cells;
    for (const PlanTable& table : plan.tables) {
        const std::vector<uint64_t> rates = table.rate.empty() ? std::vector{kNoRate} : table.rate;
        for (const uint64_t servers : table.servers) {
            for (const uint64_t payload_bytes : table.payload_bytes) {
                for (const uint64_t concurrency : table.concurrency) {
                    for (const uint64_t rate : rates) {
                        cells.push_back({.table = table.title,
                                         .servers = static_cast<uint32_t>(servers),
                                         .payload_bytes = payload_bytes,
                                         .concurrency = static_cast<uint32_t>(concurrency),
                                         .rate = rate});
                    }
                }
            }
        }
    }
    return cells;
}

}  // namespace wavetank::bench
