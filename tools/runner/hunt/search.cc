// Failures are stored at once, and the number of runs several times a second.
#include "tools/runner/hunt/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "sim/record/run_end.h"
#include "tools/runner/explain.h"
#include "tools/runner/shrink/shrink.h"

namespace wavetank {
namespace {

std::optional<Error> write_page_of(Runner& runner, const KnownCause& known) {
    const Result<Setup> parsed = runner.engine().parse(known.text, known.file);
    if (!parsed.ok()) return std::nullopt;  // another program has written it, and may have a page
    const Setup& setup = parsed.value();
    const OneRun run{.engine = runner.engine(), .setup = setup, .seed = known.file_seed};
    const RunRecord record = explained_run(runner, run);
    if (record.verdict() == Verdict::Unknown && !has_digest(record)) return std::nullopt;
    const Selected scenario{
        .name = setup.name, .file = known.file, .words = path_word(known.file), .setup = setup};
    const Session session = session_of(runner, scenario, setup, record);
    const auto problem =
        write_run(runner, page_of_cause(known.file), formats()[0], run, session, session.runs[0]);
    // A run that crashes again leaves no page. The search goes on.
    if (!problem || died(record) || runner.signal() != 0) return std::nullopt;
    return Error{*problem};
}

}  // namespace

std::string page_of_cause(const std::string& file) {
    return std::filesystem::path(file).replace_extension("html");
}

std::optional<Error> write_pages_of_causes(Runner& runner, HuntResults& results) {
    for (const KnownCause& known : results.causes()) {
        if (known.file.empty() || std::filesystem::exists(page_of_cause(known.file))) continue;
        if (auto error = write_page_of(runner, known)) return error;
    }
    return std::nullopt;
}

Hunt::Hunt(Runner& runner, HuntResults& results, std::vector<Selected> scenarios,
           HuntOptions options)
    : runner_(runner),
      results_(results),
      scenarios_(std::move(scenarios)),
      options_(std::move(options)),
      first_(uint64_t{std::random_device()()} << (options_.guided ? 24 : 30)),
      earlier_(try_earlier_causes(runner, results, scenarios_)) {
    for (const FailedSeeds& failed : failures()) causes_.insert(failed.cause);
    known_ = causes_.size();
    for (uint32_t file = 0; file < scenarios_.size(); ++file) {
        for (const uint64_t seed : default_seeds(scenarios_[file])) named_.push_back({file, seed});
        rows_.push_back({scenarios_[file].name, scenarios_[file].file});
    }
}

std::string Hunt::file_of(const std::string& scenario) const {
    const auto found = std::ranges::find(scenarios_, scenario, &Selected::name);
    return found == scenarios_.end() ? "" : found->file;
}

Result<std::vector<Requirement>> Hunt::requirements() {
    if (auto error = make_wanted_runs(runner_, scenarios_, &tally_)) return *error;
    const auto explain = [this](uint32_t scenario, LimitTally::Judged* limit) {
        const Selected worst =
            with_limit(*with_variants(scenarios_)[scenario], limit->limit_of_run);
        limit->row.command = command_of(runner_, worst, limit->worst_seed);
    };
    std::vector<Requirement> rows = tally_.requirements(true, &known_failures_, explain);
    for (auto& [file, row] : unjudged_) {
        row.message =
            fmt::format("{} not judged, such as {}",
                        counted(rows_[file].counts.unknown, "run was", "runs were"), row.message);
        rows.push_back(row);
    }
    for (const Requirement& row : rows) {
        if (verdict_of(row.state) != Verdict::Pass && !results_.add_problem(row))
            return results_.problem();
    }
    return rows;
}

std::vector<FailedSeeds> Hunt::failures() {
    std::vector<FailedSeeds> all;
    std::map<std::pair<std::string, std::string>, std::size_t> places;
    std::map<std::string, std::string> files;
    for (const Selected& scenario : scenarios_) files.emplace(scenario.name, scenario.file);
    results_.for_each_failure([&](const KnownCause& run) {
        const std::string& file = files[run.scenario];
        if (earlier_.passing.contains(run.cause)) return;
        if (known_failures_.covers(file, run.oracle, run.message)) return;
        const auto [place, is_new] = places.try_emplace({run.scenario, run.cause}, all.size());
        if (is_new) {
            all.push_back(
                {.scenario = run.scenario,
                 .file = file,
                 .cause = run.cause,
                 .oracle = run.oracle,
                 .message = first_line_of(run.message),
                 .follows_known = follows_known_.contains(run.cause) && follows_known_[run.cause]});
        }
        all[place->second].add(run.seed, run.message);
    });
    return all;
}

std::optional<Error> Hunt::run(const HuntDisplay& display) {
    for (const Selected* each : with_variants(scenarios_))
        lost_ |= !results_.forget_problems(each->name);
    while (true) {
        if (auto error = search(display)) return error;
        if (runner_.signal() != 0) return std::nullopt;
        if (auto error = explain()) return error;
        if (runner_.signal() != 0 || is_over()) return std::nullopt;
    }
}

bool Hunt::is_over() const {
    const bool time_is_up =
        Clock::now() - started_ > std::chrono::nanoseconds(options_.budget.nanos);
    return (time_is_up && named_.empty()) || causes_.size() - known_ >= options_.causes;
}

RunTask Hunt::next_task() {
    if (!named_.empty()) {
        const RunTask task = named_.back();
        named_.pop_back();
        return task;
    }
    varies_ = options_.guided && !varies_;
    if (const auto seed = varies_ ? variations_.next() : std::nullopt) return {0, *seed};
    const uint64_t number = next_++;
    return {static_cast<uint32_t>(number % scenarios_.size()), first_ + number / scenarios_.size()};
}

// Until a new cause is found.
std::optional<Error> Hunt::search(const HuntDisplay& display) {
    const std::size_t before = causes_.size();
    std::optional<Error> error = runner_.run_all(
        {.next = [&]() -> std::optional<RunTask> {
             if (is_over() || lost_ || causes_.size() > before) return std::nullopt;
             return next_task();
         },
         .job =
             [&](const RunTask& task) {
                 return RunJob{setup_of(runner_.engine(), scenarios_[task.file], task.seed),
                               {.lists_checks = false}};
             },
         .done = [&](RunOutcome outcome) { take(std::move(outcome), display); },
         .tick =
             [&] {
                 display.progress(counts_);
                 lost_ |= !results_.add_runs(first_, counts_.passed + counts_.failed);
             }});
    lost_ |= !results_.add_runs(first_, counts_.passed + counts_.failed);
    display.clear();
    if (lost_) return results_.problem();
    return error;
}

// Writes a small scenario for each cause that has none.
std::optional<Error> Hunt::explain() {
    for (const KnownCause& known : results_.causes()) {
        const auto scenario =
            std::find_if(scenarios_.begin(), scenarios_.end(),
                         [&](const Selected& each) { return each.name == known.scenario; });
        if (!known.file.empty() || scenario == scenarios_.end()) continue;
        const SmallestScenario smallest =
            shrink(runner_, *scenario, known.seed, options_.shrinking);
        if (runner_.signal() != 0) return std::nullopt;  // the next hunt tries it again
        if (smallest.text.empty()) continue;             // another build of the program found it
        if (auto error = results_.add_scenario(known, smallest.text, smallest.seed)) return error;
    }
    return write_pages_of_causes(runner_, results_);
}

void Hunt::take(RunOutcome outcome, const HuntDisplay& display) {
    RunRecord& record = outcome.record;
    const Selected& scenario = scenarios_[outcome.task.file];
    record.scenario = scenario.name;
    tally_.add(outcome.task.file, record);
    if (!scenario.known.empty()) known_failures_.count({.file = scenario.file, .record = record});
    Overview::ScenarioRow& row = rows_[outcome.task.file];
    add(row.counts, record.verdict());
    if (record.verdict() == Verdict::Pass && first_known(record) != nullptr) ++row.known;
    if (novelty_.add(record) && options_.guided) variations_.add(outcome.task.seed);
    add(counts_, record.verdict());
    const Finding* finding = main_finding(record);
    if (record.verdict() == Verdict::Unknown && row.counts.unknown == 1) {
        lost_ |= !results_.add_problem(
            unjudged_[outcome.task.file] = {
                RequirementKind::OfSeed, scenario.name, scenario.file, "all runs are judged",
                Requirement::State::Open,
                fmt::format("seed {}: {}", record.seed, first_line_of(finding->message))});
    }
    if (finding == nullptr || record.verdict() != Verdict::Fail) return;
    const std::string cause = earlier_.stored_key(record);
    if (earlier_.passing.erase(cause) > 0) lost_ |= !results_.forget(cause);
    lost_ |= !results_.add_failure(cause, record, *finding);
    follows_known_.try_emplace(cause, true).first->second &= follows_known(record);
    if (causes_.insert(cause).second) display.new_cause(*finding);
}

}  // namespace wavetank
