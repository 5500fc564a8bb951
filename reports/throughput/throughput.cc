// Computes rows from samples. A row shows one repeat, and no means or medians of single columns:
// then its throughput and its latencies were measured together.
#include "reports/throughput/throughput.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/base/check.h"
#include "reports/throughput/change.h"

namespace wavetank {
namespace {

constexpr uint64_t kOthersPercentMax = 10;  // also of steal time

bool is_client_limited(const ThroughputSample& sample) {
    return sample.client_cpu * 10 > sample.elapsed * 9;
}

double seconds_of(Duration span) {
    return static_cast<double>(span.nanos) / 1e9;
}

using Samples = std::vector<const ThroughputSample*>;

// The worse one first. With a rate, the throughput is given, and the latency is the result.
bool is_worse(const ThroughputSample* a, const ThroughputSample* b) {
    if (a->cell.rate > 0) return a->p99 > b->p99;
    return messages_per_second(*a) < messages_per_second(*b);
}

const ThroughputSample* median_of(Samples samples) {
    CHECK(!samples.empty());
    const auto middle = samples.begin() + static_cast<std::ptrdiff_t>((samples.size() - 1) / 2);
    std::nth_element(samples.begin(), middle, samples.end(), is_worse);
    return *middle;
}

// A percentile needs some messages above it, which are one of `one_of`. In a closed loop, the
// messages that are in flight together wait for the same event, so they count as one.
bool has_enough(const ThroughputSample& sample, uint64_t one_of) {
    constexpr uint64_t kAboveMin = 10;
    const uint64_t together = sample.cell.rate > 0 ? 1 : sample.cell.concurrency;
    return sample.messages / one_of >= std::max(kAboveMin, together);
}

ThroughputRow::Range range_of(const Samples& samples, Duration ThroughputSample::*latency) {
    const auto [least, most] = std::minmax_element(
        samples.begin(), samples.end(),
        [latency](const auto* a, const auto* b) { return a->*latency < b->*latency; });
    return {.least = (*least)->*latency, .most = (*most)->*latency};
}

// The fewest messages that were sent in one of the samples.
uint64_t fewest_sent(const Samples& samples) {
    uint64_t fewest = UINT64_MAX;
    for (const ThroughputSample* sample : samples) {
        fewest = std::min(fewest, sample->messages + sample->failed);
    }
    return fewest;
}

std::string remark_of(const Samples& all, const Samples& measured) {
    std::string remark;
    const auto add = [&](const std::string& text) {
        if (remark.find(text) != std::string::npos) return;
        remark += (remark.empty() ? "" : "; ") + text;
    };
    uint64_t messages = 0;
    uint64_t refused = 0;
    uint64_t failed = 0;
    uint64_t unsent = 0;
    const auto too_slow = static_cast<std::size_t>(
        std::count_if(measured.begin(), measured.end(),
                      [](const ThroughputSample* sample) { return is_too_slow(*sample); }));
    for (const ThroughputSample* sample : all) {
        if (!sample->problem.empty()) add(sample->problem);
        messages += sample->messages;
        refused += sample->refused;
        failed += sample->failed;
        unsent += sample->unsent;
    }
    if (refused > 0 && remark != kAllRefused) {
        add(fmt::format("the application refused {:.0f} % of the messages",
                        100.0 * static_cast<double>(refused) / static_cast<double>(messages)));
    }
    if (failed > 0) add(fmt::format("{} messages failed", failed));
    if (too_slow > 0) {
        add(fmt::format("too slow for this rate{}: latencies grew until the end",
                        too_slow == measured.size()
                            ? ""
                            : fmt::format(" in {} of {} repeats", too_slow, measured.size())));
    }
    // A rate is missed only while all places for messages are taken. Little's law gives their time.
    if (too_slow > 0 && failed == 0 && fewest_sent(measured) > 0) {
        const ThroughputSample& slow = **std::ranges::find_if(
            measured, [](const ThroughputSample* sample) { return is_too_slow(*sample); });
        const double each = slow.cell.concurrency / messages_per_second(slow);
        add(fmt::format(
            "the limit of {} in flight was reached, and at {:.1f} ms for each message the rate "
            "needs --concurrency {:.0f}",
            slow.cell.concurrency, each * 1000,
            std::ceil(each * static_cast<double>(slow.cell.rate))));
    }
    if (unsent > 0)
        add(fmt::format("{} messages not sent{}", unsent, all.size() > 1 ? " in all repeats" : ""));
    if (const uint64_t sent = fewest_sent(measured); sent < all.front()->cell.messages) {
        add(fmt::format("time limit after {} messages", sent));
    }
    if (!measured.empty() && measured.size() < all.size()) {
        add(fmt::format("{} of {} repeats", measured.size(), all.size()));
    }
    return remark;
}

void fill_costs(const ThroughputSample& sample, ThroughputRow& row) {
    const auto messages = static_cast<double>(sample.messages);
    if (sample.syncs) row.syncs_per_message = static_cast<double>(*sample.syncs) / messages;
    if (sample.commits && *sample.commits > 0) {
        row.messages_per_commit = messages / static_cast<double>(*sample.commits);
    }
    if (sample.server_cpu) {
        row.cpu_per_message = (*sample.server_cpu + sample.kernel_cpu.value_or(Duration{})) /
                              static_cast<int64_t>(sample.messages);
    }
    row.memory_peak_bytes = sample.memory_peak_bytes;
}

// Files of earlier releases lack the bytes. They follow from the payload only for puts.
bool has_only_puts(const ThroughputSession& session) {
    return std::ranges::none_of(session.conditions, [](const auto& condition) {
        return condition.first.ends_with("reads") ||
               condition.second.find("example") != std::string::npos;
    });
}

std::optional<double> uncertainty_of(const Samples& measured, double shown) {
    std::vector<double> values;
    for (const ThroughputSample* sample : measured) values.push_back(main_figure(*sample));
    if (values.size() < 2 || std::ranges::min(values) <= 0) return std::nullopt;
    const Average mean = geometric_mean(values);
    return std::abs(shown - mean.value) + errors_in_interval(mean.count) * mean.error;
}

ThroughputRow row_of(const Samples& all, bool only_puts) {
    ThroughputRow row{.system = all.front()->system, .cell = all.front()->cell};
    Samples measured;
    for (const ThroughputSample* sample : all) {
        if (sample->problem.empty() && sample->messages > 0) measured.push_back(sample);
    }
    row.remark = remark_of(all, measured);
    row.measured = static_cast<uint32_t>(measured.size());
    if (measured.empty()) return row;
    const ThroughputSample& shown = *median_of(measured);
    row.too_slow = is_too_slow(shown);
    row.messages_per_second = row.slowest = row.fastest = messages_per_second(shown);
    for (const ThroughputSample* sample : measured) {
        row.slowest = std::min(row.slowest, messages_per_second(*sample));
        row.fastest = std::max(row.fastest, messages_per_second(*sample));
    }
    row.uncertainty = uncertainty_of(measured, main_figure(shown));
    const uint64_t bytes =
        shown.bytes.value_or(only_puts ? shown.messages * row.cell.payload_bytes : 0);
    row.megabytes_per_second = row.messages_per_second *
                               (static_cast<double>(bytes) / static_cast<double>(shown.messages)) /
                               1e6;
    row.p50 = shown.p50;
    row.p99 = shown.p99;
    row.max = shown.max;
    if (has_enough(shown, 1'000)) row.p999 = shown.p999;
    row.p50_range = range_of(measured, &ThroughputSample::p50);
    row.p99_range = range_of(measured, &ThroughputSample::p99);
    fill_costs(shown, row);
    return row;
}

// Adds `value` if it is not there yet.
template <class Value>
void add_once(std::vector<Value>& values, const Value& value) {
    if (std::find(values.begin(), values.end(), value) == values.end()) values.push_back(value);
}

}  // namespace

double messages_per_second(const ThroughputSample& sample) {
    if (sample.elapsed.nanos <= 0) return 0;
    return static_cast<double>(sample.messages) / seconds_of(sample.elapsed);
}

double main_figure(const ThroughputSample& sample) {
    return sample.cell.rate > 0 ? seconds_of(sample.p99) * 1e3 : messages_per_second(sample);
}

std::string condition_of(const ThroughputSession& session, const std::string& name) {
    const auto found =
        std::ranges::find(session.conditions, name, &std::pair<std::string, std::string>::first);
    return found == session.conditions.end() ? "" : found->second;
}

std::string build_of(const ThroughputSession& session, const std::string& system) {
    for (std::size_t end = system.size(); end != 0 && end != std::string::npos;
         end = system.rfind(' ', end - 1)) {
        const std::string own = condition_of(session, system.substr(0, end) + ", build");
        if (!own.empty()) return own;
    }
    return condition_of(session, "build");
}

// After a measurement of 10 s, such a cluster is at least 0.3 s behind. The stops of a cluster that
// is fast enough are mostly shorter, and only those at the very end matter.
bool is_too_slow(const ThroughputSample& sample) {
    return messages_per_second(sample) < 0.97 * static_cast<double>(sample.cell.rate);
}

std::string disturbance_of(const ThroughputSession& session, const ThroughputRow& row) {
    const bool judges_p99 = row.cell.rate > 0;
    for (const ThroughputSample& sample : session.samples) {
        if (sample.system != row.system || sample.cell != row.cell) continue;
        if (sample.others_percent > kOthersPercentMax) return "other programs used the processors";
        if (sample.steal_percent > (judges_p99 ? 0 : kOthersPercentMax))
            return "the host stopped the virtual machine";
        if (is_client_limited(sample)) return "the load generator was at its limit";
        if (judges_p99 && !has_enough(sample, 100)) return "there were too few messages for a p99";
    }
    return "";
}

std::vector<ThroughputRow> rows_of(const ThroughputSession& session) {
    std::vector<ThroughputCell> cells;
    for (const ThroughputSample& sample : session.samples) add_once(cells, sample.cell);
    std::vector<ThroughputRow> rows;
    for (const ThroughputCell& cell : cells) {
        for (const std::string& system : systems_of(session)) {
            Samples samples;
            for (const ThroughputSample& sample : session.samples) {
                if (sample.cell == cell && sample.system == system) samples.push_back(&sample);
            }
            if (!samples.empty()) rows.push_back(row_of(samples, has_only_puts(session)));
        }
    }
    return rows;
}

std::vector<std::pair<std::string, std::string>> conditions_of(const ThroughputSession& session) {
    auto conditions = session.conditions;
    std::vector<ThroughputRow> rows = rows_of(session);
    std::erase_if(rows, [](const ThroughputRow& row) { return row.system == kSimulatedSystem; });
    if (rows.empty()) return conditions;
    const auto [least, most] =
        std::minmax_element(rows.begin(), rows.end(),
                            [](const auto& a, const auto& b) { return a.measured < b.measured; });
    const std::string range =
        least->measured == most->measured ? "" : fmt::format("{} to ", least->measured);
    conditions.emplace_back(
        "repeats",
        fmt::format("{}{}{}", range, most->measured,
                    most->measured > 1
                        ? "; a line shows the median one, and +- its uncertainty (95 % confidence)"
                        : ""));
    return conditions;
}

std::vector<std::string> warnings_of(const ThroughputSession& session) {
    std::size_t disturbed = 0, stopped = 0, limited = 0, few = 0, total = 0;
    uint64_t most = 0, most_steal = 0;
    for (const ThroughputSample& sample : session.samples) {
        if (sample.system == kSimulatedSystem) continue;
        ++total;
        const uint64_t others = sample.others_percent.value_or(0);
        if (others > kOthersPercentMax) ++disturbed;
        most = std::max(most, others);
        const uint64_t steal = sample.steal_percent.value_or(0);
        if (steal > 0) ++stopped;  // one per cent can determine p99
        most_steal = std::max(most_steal, steal);
        if (is_client_limited(sample)) ++limited;
        if (sample.problem.empty() && !has_enough(sample, 100)) ++few;
    }
    std::vector<std::string> warnings;
    if (disturbed > 0) {
        warnings.push_back(
            fmt::format("other programs used up to {} % of the processors, in {} of "
                        "{} measurements; repeat them on an idle machine",
                        most, disturbed, total));
    }
    if (stopped > 0) {
        warnings.push_back(
            fmt::format("the host stopped this virtual machine for up to {} % of its working time "
                        "(steal time), in {} of {} measurements; the latencies include these stops",
                        most_steal, stopped, total));
    }
    if (limited > 0) {
        warnings.push_back(
            fmt::format("the load generator was at its limit in {} of {} "
                        "measurements; the cluster may be faster",
                        limited, total));
    }
    if (few > 0) {
        warnings.push_back(
            fmt::format("there were too few messages for a reliable p99 in {} of {} measurements; "
                        "measure for longer",
                        few, total));
    }
    const std::vector<ThroughputRow> rows = rows_of(session);
    const auto same_cell = [](const auto& a, const auto& b) { return a.cell == b.cell; };
    if (systems_of(session).size() > 1 &&
        std::adjacent_find(rows.begin(), rows.end(), same_cell) == rows.end()) {
        warnings.push_back(
            "nothing is compared: no two systems have a measurement with the same table, servers, "
            "payload and load");
    }
    return warnings;
}

std::vector<std::string> systems_of(const ThroughputSession& session) {
    std::vector<std::string> systems;
    for (const ThroughputSample& sample : session.samples) add_once(systems, sample.system);
    return systems;
}

std::vector<std::string> tables_of(const std::vector<ThroughputRow>& rows) {
    std::vector<std::string> titles;
    for (const ThroughputRow& row : rows) {
        if (!std::ranges::contains(titles, row.cell.table)) titles.push_back(row.cell.table);
    }
    return titles;
}

}  // namespace wavetank
