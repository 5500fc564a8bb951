// Collects the repeats of each cell, and finds the reasons not to judge it.
#include "reports/throughput/throughput_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

using Sessions = std::vector<ThroughputSession>;

constexpr double kRefusedDifferenceMax = 0.05;  // a refusal is less work

// What some sessions have measured in one row.
struct Repeats {
    std::vector<double> values;
    double stolen = 0;  // see Average::slack
    bool complete = true;
    bool is_missing = false;  // in one of the sessions
    uint64_t answers = 0, refusals = 0;
    bool too_slow = false;  // then p99 mostly shows how long the measurement was
    std::string disturbance;

    double refused_share() const {
        return static_cast<double>(refusals) / static_cast<double>(answers);
    }
    std::optional<Average> average() const {
        if (values.empty()) return std::nullopt;
        Average mean = geometric_mean(values);
        mean.slack = stolen;
        return mean;
    }
};

Repeats repeats_of(const Sessions& sessions, const ThroughputRow& row) {
    Repeats out;
    double samples = 0;
    for (const ThroughputSession& session : sessions) {
        std::vector<double> values;
        for (const ThroughputSample& sample : session.samples) {
            if (sample.system != row.system || sample.cell != row.cell) continue;
            const bool measured = sample.problem.empty() && main_figure(sample) > 0;
            if (measured) values.push_back(main_figure(sample));
            const auto steal =
                static_cast<double>(std::min<uint64_t>(sample.steal_percent.value_or(0), 99));
            out.stolen -= std::log(1 - steal / 100);
            ++samples;
            out.answers += sample.messages;
            out.refusals += sample.refused;
            out.too_slow = out.too_slow || is_too_slow(sample);
            out.complete = out.complete && measured && sample.failed == 0;
        }
        if (out.disturbance.empty()) out.disturbance = disturbance_of(session, row);
        out.is_missing = out.is_missing || values.empty();
        if (sessions.size() > 1 && !values.empty()) values = {geometric_mean(values).value};
        out.values.insert(out.values.end(), values.begin(), values.end());
    }
    out.stolen /= std::max(samples, 1.0);
    return out;
}

// Why the sessions cannot be compared. Some conditions determine the work, but are no part of a
// cell: gets, delay, TLS, warm-up and so on.
std::string mismatch_of(const Sessions& before, const Sessions& after, const std::string& system) {
    std::vector<const ThroughputSession*> seen;
    for (const Sessions* side : {&before, &after}) {
        for (const ThroughputSession& session : *side) {
            if (std::ranges::any_of(seen, [&](const auto* other) { return *other == session; }))
                return "two files have the same measurement";
            seen.push_back(&session);
            for (const char* name : {"reads", "method", "servers", "processor", system.c_str()}) {
                if (condition_of(session, name) != condition_of(before[0], name))
                    return fmt::format("the files differ in the condition '{}'", name);
            }
            for (const char* name : {"build", "settings"}) {
                if (condition_of(session, name) != condition_of(side->front(), name))
                    return fmt::format("the pooled files differ in the condition '{}'", name);
            }
        }
    }
    return "";
}

std::string doubt_of(const Repeats& old, const Repeats& now) {
    if (!old.complete || !now.complete) return "a measurement failed";
    if (old.is_missing || now.is_missing) return "not all files have this cell";
    if (std::abs(old.refused_share() - now.refused_share()) > kRefusedDifferenceMax)
        return "the application refused different shares of the messages";
    if (!old.disturbance.empty()) return "in the baseline, " + old.disturbance;
    if (!now.disturbance.empty()) return now.disturbance;
    if (old.too_slow) return "the cluster of the baseline was too slow for this rate";
    if (std::min(old.values.size(), now.values.size()) < 2)
        return "each side needs two repeats or more";
    return "";
}

Change change_in(const ThroughputRow& row, const Sessions& before, const Sessions& after,
                 bool in_turns) {
    const ThroughputCell& cell = row.cell;
    const auto unless_zero = [](uint64_t number) { return number == 0 ? "" : whole_text(number); };
    const Repeats old = repeats_of(before, row), now = repeats_of(after, row);
    Change change{.keys = {{"table", cell.table},
                           {"servers", whole_text(cell.servers)},
                           {"messages", unless_zero(cell.messages)},
                           {"bytes", whole_text(cell.payload_bytes)},
                           {"in flight", whole_text(cell.concurrency)},
                           {"sent/s", unless_zero(cell.rate)},
                           {"system", row.system}},
                  .figure = cell.rate > 0 ? "p99 (ms)" : "messages/s",
                  .better = cell.rate > 0 ? Change::Better::Lower : Change::Better::Higher,
                  .before = old.average(),
                  .after = now.average(),
                  .doubt = doubt_of(old, now)};
    if (change.doubt.empty() && !in_turns) change.doubt = mismatch_of(before, after, row.system);
    if (change.doubt.empty() && now.too_slow) {
        change.doubt = "the cluster was too slow for this rate";
        change.may_fail = true;
    }
    if (in_turns && change.doubt.empty() && old.values.size() == now.values.size()) {
        std::vector<double> ratios = now.values;
        std::ranges::transform(ratios, old.values, ratios.begin(), std::divides());
        change.after->error = geometric_mean(ratios).error * change.before->value;
        change.before->error = 0;
    }
    return change;
}

ThroughputChanges changes_of(const Sessions& before, const Sessions& after, bool in_turns,
                             std::optional<double> loss_max) {
    ThroughputChanges out;
    out.baseline = "geometric means; the ratio is now / baseline";
    out.loss_max = loss_max;
    ThroughputSession all;
    for (const Sessions* side : {&before, &after}) {
        for (const ThroughputSession& session : *side)
            all.samples.insert(all.samples.end(), session.samples.begin(), session.samples.end());
    }
    for (const ThroughputRow& row : rows_of(all)) {
        if (row.system == kSimulatedSystem || row.system.starts_with(kBaselineSystem)) continue;
        out.rows.push_back(row);
        out.changes.push_back(change_in(row, before, after, in_turns));
    }
    judge_changes(&out);
    return out;
}

}  // namespace

ThroughputChanges changes_between(const Sessions& before, const Sessions& after,
                                  std::optional<double> loss_max) {
    return changes_of(before, after, false, loss_max);
}

ThroughputChanges changes_within(const ThroughputSession& session, std::optional<double> loss_max) {
    ThroughputSession before;
    for (ThroughputSample sample : session.samples) {
        if (!sample.system.starts_with(kBaselineSystem)) continue;
        sample.system.erase(0, kBaselineSystem.size());
        before.samples.push_back(std::move(sample));
    }
    if (before.samples.empty()) return {};
    return changes_of({before}, {session}, true, loss_max);
}

}  // namespace wavetank
