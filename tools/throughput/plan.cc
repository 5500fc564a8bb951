// Checks the values of a plan file one by one. core/config/text_format.h describes how such files
// are read.
#include "tools/throughput/plan.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "bench.pb.h"
#include "core/config/block.h"
#include "core/config/text_format.h"
#include "core/text/text_file.h"

namespace wavetank::bench {
namespace {

constexpr TextKind kPlanFile{.name = "a plan", .bytes_max = 1 << 20};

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
    if (block.read("messages", &reference.messages) &&
        !contains(table.messages, reference.messages)) {
        block.error("messages", fmt::format("the table has no cell with {} messages; add it there "
                                            "or remove the reference",
                                            reference.messages));
    } else if (!contains(table.payload_bytes, reference.payload_bytes)) {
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
        break;
    }
    if (block.has("warmup")) block.read("warmup", &table.warmup.emplace());
    using Limits = PlanLimits;
    read_list(block, {"servers", Limits::kServers}, &table.servers);
    read_list(block, {"payload_bytes", Limits::kPayloadBytes}, &table.payload_bytes);
    read_list(block, {"concurrency", Limits::kConcurrency}, &table.concurrency);
    read_list(block, {"rate", Limits::kRate}, &table.rate);
    read_list(block, {"messages", Limits::kMessages}, &table.messages);
    if (block.has("messages") && block.has("rate")) {
        block.error("messages",
                    "a table with a rate is measured for a time; remove messages or rate");
    }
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

// A field that no table uses would have no effect, which its author does not expect.
void refuse_unused(const Block& file) {
    const std::vector<Block> tables = file.children("table");
    const auto counted = static_cast<std::size_t>(std::count_if(
        tables.begin(), tables.end(), [](const Block& table) { return table.has("messages"); }));
    const auto damaged = [](const Block& table) { return table.damaged(); };
    if (tables.empty() || std::any_of(tables.begin(), tables.end(), damaged)) return;
    const auto refuse = [&](const char* field, const char* kind, const char* instead) {
        if (!file.has(field)) return;
        file.error(field, fmt::format("{} is for tables {} messages, and there is none; write {}",
                                      field, kind, instead));
    };
    if (counted == tables.size()) refuse("duration", "without", "time_limit");
    if (counted > 0) return;
    refuse("time_limit", "with", "duration");
    refuse("warmup_messages", "with", "warmup");
}

// A list that is not given has one cell, in which its value is zero.
std::vector<uint64_t> or_zero(const std::vector<uint64_t>& values) {
    return values.empty() ? std::vector<uint64_t>{0} : values;
}

// Adds the cells of the table that have the servers and messages of `cell`.
void add_cells(const PlanTable& table, ThroughputCell cell, std::vector<ThroughputCell>* cells) {
    for (const uint64_t payload_bytes : table.payload_bytes) {
        for (const uint64_t concurrency : table.concurrency) {
            for (const uint64_t rate : or_zero(table.rate)) {
                cell.payload_bytes = payload_bytes;
                cell.concurrency = static_cast<uint32_t>(concurrency);
                cell.rate = rate;
                cells->push_back(cell);
            }
        }
    }
}

Plan read_plan(const Block& file) {
    Plan plan;
    file.read("repeats", &plan.repeats, Range{.min = 1, .max = PlanLimits::kRepeats});
    file.read("warmup", &plan.warmup);
    file.read("duration", &plan.duration);
    file.read("time_limit", &plan.time_limit);
    if (file.has("warmup")) plan.warmup_messages.reset();
    if (uint64_t count = 0;
        file.read("warmup_messages", &count, Range{.max = PlanLimits::kMessages})) {
        plan.warmup_messages = count;
    }
    refuse_unused(file);
    if (!file.has("table")) {
        file.missing(
            "the plan has no table; add for example "
            "table { payload_bytes: 4 concurrency: [1, 64] }");
    }
    for (const Block& table : file.children("table")) {
        if (plan.tables.size() <= PlanLimits::kCells) read_table(table, &plan);
    }
    for (const Block& bar : file.children("bar")) read_bar(bar, &plan);
    uint64_t cells = 0;
    for (const PlanTable& table : plan.tables) {
        cells += table.servers.size() * table.payload_bytes.size() * table.concurrency.size() *
                 or_zero(table.rate).size() * or_zero(table.messages).size();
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
        {text, file_name, *bench_plan::Plan::descriptor(), "the plan", kPlanFile},
        [&](const Block& file) {
            Plan plan = read_plan(file);
            plan.notices = notices_of(file, file_name);
            return plan;
        });
}

Result<Plan> load_plan(const std::string& path) {
    const Result<std::string> text = read_text_file(path, kPlanFile);
    return text.ok() ? parse_plan(text.value(), path) : text.error();
}

bool has_counted_table(const Plan& plan) {
    return std::any_of(plan.tables.begin(), plan.tables.end(),
                       [](const PlanTable& table) { return !table.messages.empty(); });
}

bool has_timed_table(const Plan& plan) {
    return std::any_of(plan.tables.begin(), plan.tables.end(),
                       [](const PlanTable& table) { return table.messages.empty(); });
}

std::vector<ThroughputCell> cells_of(const Plan& plan) {
    std::vector<ThroughputCell> cells;
    for (const PlanTable& table : plan.tables) {
        for (const uint64_t servers : table.servers) {
            for (const uint64_t messages : or_zero(table.messages)) {
                add_cells(table,
                          {.table = table.title,
                           .servers = static_cast<uint32_t>(servers),
                           .messages = messages},
                          &cells);
            }
        }
    }
    return cells;
}

}  // namespace wavetank::bench
