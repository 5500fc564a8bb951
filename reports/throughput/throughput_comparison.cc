// Compares each row of another system with the first system's row of the same cell.
#include "reports/throughput/throughput_comparison.h"

#include <algorithm>

namespace wavetank {
namespace {

const ThroughputBar* bar_on(const ThroughputSession& session, const ThroughputRow& other) {
    for (const ThroughputBar& bar : session.bars) {
        if (bar.against == other.system && bar.concurrency == other.cell.concurrency) return &bar;
    }
    return nullptr;
}

ThroughputComparison compare(const ThroughputRow& own, const ThroughputRow& other,
                             const ThroughputBar* bar) {
    ThroughputComparison out{.cell = own.cell,
                             .against = other.system,
                             .own = own.messages_per_second,
                             .other = other.messages_per_second,
                             .own_p99 = own.p99,
                             .other_p99 = other.p99,
                             .own_p99_range = own.p99_range,
                             .other_p99_range = other.p99_range};
    const bool measured = own.measured > 0 && other.measured > 0;
    if (measured && out.other > 0) out.ratio = out.own / out.other;
    if (bar != nullptr) {
        out.bar = static_cast<double>(bar->percent_min) / 100;
        out.met = measured && out.ratio >= *out.bar && out.own_p99 < out.other_p99;
    }
    return out;
}

}  // namespace

std::vector<ThroughputComparison> comparisons_of(const ThroughputSession& session) {
    const std::vector<std::string> systems = systems_of(session);
    const std::vector<ThroughputRow> rows = rows_of(session);
    std::vector<ThroughputComparison> comparisons;
    for (const ThroughputRow& other : rows) {
        if (other.system == systems.front()) continue;
        const auto own = std::find_if(rows.begin(), rows.end(), [&](const ThroughputRow& row) {
            return row.system == systems.front() && row.cell == other.cell;
        });
        if (own == rows.end()) continue;
        const ThroughputBar* bar = bar_on(session, other);
        if (bar == nullptr && (own->measured == 0 || other.measured == 0)) continue;
        std::string& doubt = comparisons.emplace_back(compare(*own, other, bar)).doubt;
        if (bar == nullptr) continue;
        doubt = disturbance_of(session, *own);
        if (doubt.empty()) doubt = disturbance_of(session, other);
    }
    return comparisons;
}

Goals judge_bars(const ThroughputSession& session) {
    const std::vector<ThroughputComparison> comparisons = comparisons_of(session);
    for (const ThroughputBar& bar : session.bars) {
        const bool has_cells =
            std::any_of(comparisons.begin(), comparisons.end(), [&](const auto& comparison) {
                return comparison.against == bar.against &&
                       comparison.cell.concurrency == bar.concurrency;
            });
        if (!has_cells) return Goals::Missed;
    }
    Goals goals = Goals::Met;
    for (const ThroughputComparison& comparison : comparisons) {
        if (comparison.doubt.empty() && !comparison.met) return Goals::Missed;
        if (!comparison.doubt.empty()) goals = Goals::Unknown;
    }
    return goals;
}

ThroughputSession side_by_side(const std::vector<NamedThroughput>& sessions) {
    ThroughputSession all;
    const auto in_all = [&](const auto& condition) {
        return std::all_of(sessions.begin(), sessions.end(), [&](const NamedThroughput& each) {
            const auto& conditions = each.session.conditions;
            return std::find(conditions.begin(), conditions.end(), condition) != conditions.end();
        });
    };
    for (const NamedThroughput& each : sessions) {
        const bool is_first = &each == &sessions.front();
        all.started += (is_first ? "" : " and ") + each.session.started;
        for (const auto& condition : each.session.conditions) {
            if (!in_all(condition)) {
                all.conditions.emplace_back(each.name + ", " + condition.first, condition.second);
            } else if (is_first) {
                all.conditions.push_back(condition);
            }
        }
        const bool has_one = systems_of(each.session).size() == 1;
        for (ThroughputSample sample : each.session.samples) {
            sample.system = has_one ? each.name : each.name + " " + sample.system;
            all.samples.push_back(std::move(sample));
        }
    }
    return all;
}

}  // namespace wavetank
