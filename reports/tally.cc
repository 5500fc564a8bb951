// Further seeds come in waves that double, so the result does not depend on the number of workers.
#include "reports/tally.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "reports/causes.h"

namespace wavetank {
namespace {

using RowState = Requirement::State;

// What has happened in none of so many runs is not left to chance.
constexpr uint64_t kRunsForAnEffect = 21;

}  // namespace

Verdict verdict_of(Requirement::State state) {
    if (state == RowState::Broken) return Verdict::Fail;
    return state == RowState::Open ? Verdict::Unknown : Verdict::Pass;
}

Judgement judge(const VerdictCounts& runs, std::vector<Requirement> requirements,
                const std::string& missing_runs, const KnownFailures& known) {
    const auto verdict = [&] {
        VerdictCounts all = runs;
        for (const Requirement& row : requirements) add(all, verdict_of(row.state));
        return verdict_of(all);
    };
    const auto add_row = [&](const char* name, RowState state, std::string message) {
        requirements.push_back(
            {RequirementKind::OfRuns, "wavetank", "", name, state, std::move(message)});
    };
    if (!missing_runs.empty()) add_row("all runs are made", RowState::Open, missing_runs);
    if (const auto unchecked = known.unchecked(); known.must_occur() && !unchecked.empty()) {
        add_row("known failures are checked", RowState::Open,
                fmt::to_string(fmt::join(unchecked, "; ")));
    }
    if (verdict() == Verdict::Pass && known.fails()) {
        add_row("known failures occur", RowState::Broken,
                fmt::to_string(fmt::join(known.gone(), "; ")));
    }
    return {verdict(), std::move(requirements)};
}

Tally::Tally(const Options& options, std::vector<Scenario> scenarios) : options_(options) {
    for (Scenario& each : scenarios) {
        LimitTally limits(each.name, each.file, each.limits, each.known, each.seeds_of_limits);
        all_.push_back({std::move(each), std::move(limits)});
    }
}

void Tally::add(uint32_t scenario, const RunRecord& record) {
    Followed& each = all_[scenario];
    ++each.runs;
    each.scenario.seeds.erase(record.seed);
    if (record.seed <= std::max(kRunsForAnEffect, each.scenario.seeds_of_limits))
        each.low_seeds.insert(record.seed);
    each.limits.add(record);
    each.unmet.add(record);
    has_failed_ |= record.verdict() == Verdict::Fail;
}

void Tally::add_wanted(uint32_t scenario, const RunRecord& record, const std::string& command) {
    Followed& each = all_[scenario];
    const bool is_asked_for = each.runs == 0 || each.scenario.variant_of ||
                              (each.scenario.seeds.contains(record.seed) && !options_.is_one_seed);
    add(scenario, record);
    const bool fails = record.verdict() == Verdict::Fail;
    if (!fails && (record.verdict() == Verdict::Pass || !is_asked_for)) return;
    if (each.problem && std::pair(each.problem->state != RowState::Broken, each.seed_of_problem) <
                            std::pair(!fails, record.seed)) {
        return;
    }
    const Finding* finding = main_finding(record);
    each.seed_of_problem = record.seed;
    each.problem =
        Requirement{.kind = RequirementKind::OfSeed,
                    .scenario = each.scenario.name,
                    .file = each.scenario.file,
                    .name = fmt::format("seed {}", record.seed),
                    .state = fails ? RowState::Broken : RowState::Open,
                    .message = fmt::format("seed {}{}: {}: {}", record.seed,
                                           is_asked_for ? "" : ", which was run as a further one",
                                           finding->oracle, first_line_of(finding->message)),
                    .command = command};
}

// The number of runs that it should have next, or has.
uint64_t Tally::runs_wanted(const Followed& each) const {
    const Scenario& scenario = each.scenario;
    const bool judges_limits = !options_.is_shard && !options_.is_one_run;
    if (each.runs == 0 && judges_limits) {
        const uint64_t of_file = scenario.variant_of ? all_[*scenario.variant_of].runs : 1;
        return std::max<uint64_t>(1, std::min(of_file, scenario.seeds_of_limits));
    }
    if (judges_limits && !options_.has_time_limit && !options_.is_real && each.limits.lacks_seeds())
        return scenario.seeds_of_limits;
    if (each.runs >= kRunsForAnEffect || !each.unmet.may_be_chance()) return each.runs;
    return std::min(2 * each.runs, kRunsForAnEffect);
}

std::vector<Tally::Run> Tally::wanted() const {
    std::vector<Run> runs;
    for (uint32_t i = 0; i < all_.size() && !has_failed_; ++i) {
        const Followed& each = all_[i];
        const bool needs_own = !options_.is_one_seed || each.unmet.may_be_chance();
        if (needs_own && !each.scenario.seeds.empty()) {
            for (const uint64_t seed : each.scenario.seeds) runs.push_back({i, seed});
            continue;
        }
        for (uint64_t seed = 1, left = runs_wanted(each) - each.runs; left > 0; ++seed) {
            if (each.low_seeds.contains(seed)) continue;
            runs.push_back({i, seed});
            --left;
        }
    }
    return runs;
}

void Tally::add_unmet(const Followed& each, std::vector<Requirement>* rows) const {
    // Further seeds may still show it.
    const bool is_undecided = options_.is_one_run || (has_failed_ && each.runs < kRunsForAnEffect);
    int number = 0;
    // One seed cannot be a sample.
    const bool is_sample = !options_.is_one_seed && !options_.is_one_run && !has_failed_;
    for (const Unmet& unmet : each.unmet.all(is_sample ? each.scenario.situations_min : 1)) {
        bool is_required = !is_undecided || (unmet.key == kKeyOfMissedSituation && !has_failed_);
        if (unmet.kind == RequirementKind::Advice) {
            is_required = options_.requires_advice && !each.unmet.has_tested_elections();
        } else if (unmet.is_unsupported) {
            is_required = each.scenario.is_named || options_.requires_skipped;
        }
        rows->push_back({unmet.kind, each.scenario.name, each.scenario.file,
                         fmt::format("{} {}", name_of(unmet.kind), ++number),
                         is_required ? RowState::Open : RowState::Waived, unmet.why});
    }
}

std::vector<Requirement> Tally::requirements(bool is_whole, KnownFailures* known,
                                             const ExplainLimit& explain) const {
    std::vector<Requirement> rows;
    for (uint32_t i = 0; i < all_.size(); ++i) {
        const Followed& each = all_[i];
        const Scenario& scenario = each.scenario;
        if (each.problem) rows.push_back(*each.problem);
        const bool lacks_runs = (!scenario.seeds.empty() && !options_.is_one_seed) ||
                                (each.runs == 0 && !options_.is_shard);
        if (lacks_runs && is_whole && !has_failed_) {
            rows.push_back({RequirementKind::OfSeed, scenario.name, scenario.file, "seeds",
                            RowState::Open, "a seed of this scenario was not run"});
        }
        add_unmet(each, &rows);
        if (each.runs == 0 && scenario.variant_of && has_failed_) continue;
        for (LimitTally::Judged& limit : each.limits.judge(is_whole && !options_.is_shard, known)) {
            Requirement& row = limit.row;
            if (options_.is_shard) {
                row.state = RowState::Waived;
                row.message = "limit: " + row.name + " is judged by --merge";
            } else if (options_.is_one_run && limit.needs_more_seeds) {
                row.state = RowState::Waived;
            } else if (row.state == RowState::Broken && options_.is_real) {
                row.state = RowState::Open;
                row.message += "; real times depend on the machine";
            } else if (row.state == RowState::Broken && explain) {
                explain(i, &limit);
            }
            rows.push_back(std::move(row));
        }
    }
    return rows;
}

}  // namespace wavetank
