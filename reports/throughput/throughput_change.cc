// Welch's interval for the difference of the logarithms, and Bonferroni's correction.
#include "reports/throughput/throughput_change.h"

#include <algorithm>
#include <boost/math/distributions/students_t.hpp>
#include <cmath>
#include <map>
#include <numeric>

namespace wavetank {
namespace {

constexpr double kRisk = 0.05;
constexpr double kRefusedDifferenceMax = 0.05;  // a refusal is less work

// The logarithms of the repeats of a row.
struct Logarithms {
    double count = 0, mean = 0;
    double variance = 0;  // of the mean
    double stolen = 0;    // the mean may be too low by this much, because of steal time
    bool complete = true;
    uint64_t answers = 0, refusals = 0;
    bool too_slow = false;  // then p99 mostly shows how long the measurement was

    double refused_share() const {
        return static_cast<double>(refusals) / static_cast<double>(answers);
    }
};

Logarithms logarithms_of(const ThroughputSession& session, const ThroughputRow& row) {
    Logarithms out;
    std::vector<double> values;
    for (const ThroughputSample& sample : session.samples) {
        if (sample.system != row.system || sample.cell != row.cell) continue;
        const double value = row.cell.rate > 0 ? -std::log(static_cast<double>(sample.p99.nanos))
                                               : std::log(messages_per_second(sample));
        const bool measured = sample.problem.empty() && std::isfinite(value);
        if (measured) values.push_back(value);
        const auto steal =
            static_cast<double>(std::min<uint64_t>(sample.steal_percent.value_or(0), 99));
        out.stolen -= std::log(1 - steal / 100);
        out.answers += sample.messages;
        out.refusals += sample.refused;
        out.too_slow = out.too_slow || is_too_slow(sample);
        out.complete = out.complete && measured && sample.failed == 0;
    }
    if (values.empty()) return out;
    out.count = static_cast<double>(values.size());
    out.mean = std::accumulate(values.begin(), values.end(), 0.0) / out.count;
    out.stolen /= out.count;
    if (values.size() == 1) return out;
    for (const double value : values) out.variance += std::pow(value - out.mean, 2);
    out.variance /= out.count * (out.count - 1);
    return out;
}

ThroughputChange::Interval interval_of(const Logarithms& before, const Logarithms& after,
                                       double risk) {
    const double variance = before.variance + after.variance;
    double radius = 0;
    if (variance > 0) {
        const auto part = [variance](const Logarithms& side) {
            return std::pow(side.variance / variance, 2) / (side.count - 1);
        };
        const boost::math::students_t errors(1 / (part(before) + part(after)));
        radius = quantile(errors, 1 - risk / 2) * std::sqrt(variance);
    }
    return {std::exp(after.mean - before.mean - radius - before.stolen),
            std::exp(after.mean - before.mean + radius + after.stolen)};
}

// What determines the work, but is no part of a cell: gets, delay, TLS, warm-up and so on.
std::string other_condition(const ThroughputSession& before, const ThroughputSession& after,
                            const std::string& system) {
    using Conditions = std::map<std::string, std::string>;
    Conditions old(before.conditions.begin(), before.conditions.end());
    Conditions now(after.conditions.begin(), after.conditions.end());
    for (const char* name : {"reads", "method", "servers", "processor", system.c_str()}) {
        if (old[name] != now[name]) return name;
    }
    return "";
}

}  // namespace

std::vector<ThroughputChange> changes_between(const ThroughputSession& before,
                                              const ThroughputSession& after) {
    std::vector<ThroughputRow> rows = rows_of(before);
    std::erase_if(rows, [](const ThroughputRow& row) { return row.system == kSimulatedSystem; });
    std::vector<ThroughputChange> changes;
    for (const ThroughputRow& row : rows) {
        const Logarithms old = logarithms_of(before, row), now = logarithms_of(after, row);
        ThroughputChange change{.system = row.system, .cell = row.cell};
        if (old.count > 0 && now.count > 0) change.ratio = std::exp(now.mean - old.mean);
        if (!old.complete || !now.complete) {
            change.doubt = "a measurement failed";
        } else if (!change.ratio) {
            change.doubt = "only the first file has this cell";
        } else if (before == after) {
            change.doubt = "both files have the same measurement";
        } else if (const auto name = other_condition(before, after, row.system); !name.empty()) {
            change.doubt = "the files differ in the condition '" + name + "'";
        } else if (std::abs(old.refused_share() - now.refused_share()) > kRefusedDifferenceMax) {
            change.doubt = "the application refused different shares of the messages";
        } else if (const auto first = disturbance_of(before, row); !first.empty()) {
            change.doubt = "in the first file, " + first;
        } else if (const auto second = disturbance_of(after, row); !second.empty()) {
            change.doubt = "in the second file, " + second;
        } else if (old.too_slow) {
            change.doubt = "the cluster of the first file was too slow for this rate";
        } else if (std::min(old.count, now.count) < 2) {
            change.doubt = "each file needs two repeats or more";
        } else {
            if (now.too_slow)
                change.doubt = "the cluster of the second file was too slow for this rate";
            if (!now.too_slow) change.alone = interval_of(old, now, kRisk);
            change.among_all = interval_of(old, now, kRisk / static_cast<double>(rows.size()));
        }
        changes.push_back(std::move(change));
    }
    return changes;
}

// One cell is enough for an alarm, so it must hold among all. To pass, each cell must pass anyway.
Loss loss_of(const ThroughputChange& change, double share_max) {
    if (change.among_all && change.among_all->most < 1 - share_max) return Loss::Beyond;
    return change.alone && change.alone->least >= 1 - share_max ? Loss::Within : Loss::Uncertain;
}

}  // namespace wavetank
