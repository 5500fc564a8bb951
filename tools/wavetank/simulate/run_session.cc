// Crashes of a run are found and explained like other failures.
#include "tools/wavetank/simulate/run_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <tuple>

#include <sstream>
#include "core/base/output_file.h"
#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "core/process/signal_guard.h"
#include "reports/causes.h"
#include "reports/checks.h"
#include "reports/ci/overview_page.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "reports/stored/failure_folder.h"
#include "reports/stored/record_format.h"
#include "reports/stored/trace_file.h"
#include "reports/summary.h"
#include "sim/record/check_reasons.h"
#include "sim/record/run_end.h"
#include "tools/runner/explain.h"
#include "tools/runner/merge_results.h"
#include "tools/runner/one_run.h"
#include "tools/runner/wanted_runs.h"
#include "tools/wavetank/simulate/kept_failures.h"
#include "tools/wavetank/simulate/progress_line.h"

namespace wavetank {
namespace {

std::vector<std::string> all_marks() {
    std::set<std::string> names;
    for (const SometimesMark* mark : sometimes_marks()) names.insert(mark->name);
    return {names.begin(), names.end()};
}

bool lacks_admin_requests(const SystemSetup& system) {
    return !system.empty() && !system.can().admin_requests && !system.can().shows_only_applied;
}

std::string cure_for_admin_requests(const SystemSetup& system) {
    return system.is_executable() ? "write steps with your own commands (docs/workloads.md)"
                                  : "export wavetank_order";
}

}  // namespace

RunSession::RunSession(const Program& program, Runner& runner, RunRequest request,
                       SelectedScenarios selected)
    : program_(program),
      runner_(runner),
      request_(std::move(request)),
      head_(std::move(selected.head)),
      unfit_(selected.unfit),
      unfit_words_(std::move(selected.unfit_words)),
      scenarios_(std::move(selected.scenarios)),
      plan_(scenarios_, chosen_seeds(request_)),
      tally_(tally_of(scenarios_,
                      {.requires_advice = request_.strict_notes,
                       .requires_skipped = request_.selection.strict_skipped,
                       .is_shard = request_.is_shard,
                       .has_time_limit = request_.budget.has_value(),
                       .is_one_seed = chosen_seeds(request_).kind == ChosenSeeds::Kind::Only,
                       .is_real = runner.engine().system().real})),
      session_(session_from_now(runner)),
      progress_(program.err, program.err_is_terminal, plan_.size(), request_.budget) {
    for (uint32_t i = 0; i < scenarios_.size(); ++i) numbers_[printable(scenarios_[i].name)] = i;
    using WhenGone = KnownFailures::WhenGone;
    session_.known = std::move(selected.known);
    session_.known.set(request_.is_shard       ? WhenGone::Silent
                       : request_.strict_known ? WhenGone::Fail
                                               : WhenGone::Tell);
    session_.selection = words_of(request_.selection);
    if (!session_.system.empty()) session_.selection += " " + session_.system;
    notes_ = selected.left_out;
    session_.requirements = std::move(selected.skipped);
    if (request_.one_of_seeds) session_.only_seed = request_.seeds[0];
    if (request_.one_of_seeds && request_.details) {
        notes_ += fmt::format("--seeds {0} is one seed; for {0} seeds write --seeds 1..{0}\n",
                              request_.seeds[0]);
    }
    if (scenarios_.size() == 1 && scenarios_[0].setup) session_.story = scenarios_[0].setup->story;
    if (!request_.json_file.empty() || !request_.merged_directory.empty())
        stamp(runner, scenarios_, &session_);
    session_.failures = request_.out_directory;
    session_.planned = plan_.size();
}

std::string RunSession::seeds_line() const {
    const SeedSet& seeds = request_.seeds;
    if (is_single()) return fmt::format("seed {}", RunPlan(plan_).next(false)->seed);
    std::string line = (seeds.size() == 1 ? "seed " : "seeds ") + seeds.text();
    if (!plan_.extra_seeds().empty()) return line + ", and those that the files name";
    const auto has_own = [](const Selected& each) { return !default_seeds(each).empty(); };
    if (request_.has_seeds || std::none_of(scenarios_.begin(), scenarios_.end(), has_own))
        return line;
    return line + ", or the one that failed";
}

// Prints scenario, seed and build first, so that even a truncated log says how to reproduce the
// run.
void RunSession::print_head() {
    if (request_.fresh) progress_.line(fmt::format("seeds from {} on", request_.seeds[0]));
    if (!request_.details) return;
    program_.out << head_ << seeds_line() << "\n";
    program_.out << fmt::format("build {}\n", to_string(session_.build)) << std::flush;
}

bool RunSession::time_is_up() const {
    return request_.budget && std::chrono::steady_clock::now() - started_ >=
                                  std::chrono::nanoseconds(request_.budget->nanos);
}

const Selected& RunSession::scenario_of(const RunRecord& record) const {
    return scenarios_[numbers_.at(printable(record.scenario))];
}

std::string RunSession::saved_text_of(const RunRecord& record) const {
    const Selected& scenario = scenario_of(record);
    return saved_text(runner_, scenario, record, text_of(runner_.engine(), scenario, record.seed));
}

// Never into an older folder, which may have to be put aside.
bool RunSession::writes_files_at_once(const RunName& run) const {
    return !request_.out_directory.empty() &&
           (is_single() || request_.keep.value_or(UINT64_MAX) == UINT64_MAX) &&
           !has_record(failure_folder(request_.out_directory, run));
}

RunJob RunSession::job_of(const RunTask& task, bool writes_files) const {
    const Selected& scenario = scenarios_[task.file];
    RunJob job{.setup = setup_of(runner_.engine(), scenario, task.seed),
               .options = {.tells_story = repeats()}};
    if (request_.out_directory.empty() || !writes_files || !repeats()) return job;
    const std::string folder =
        failure_folder(request_.out_directory, {.scenario = scenario.name, .seed = task.seed});
    job.options.event_digests_file = folder + "/" + kEventDigestsFile;
    job.options.write_page = [this, &scenario, folder](const OneRun& run, const RunRecord& record) {
        RunEntry entry{.file = "", .selection = path_word(folder), .record = record};
        entry.record.scenario = scenario.name;
        return write_run_here(folder + "/" + kPageFile, formats()[0], run, session_, entry);
    };
    return job;
}

// Finding a scenario by its name walks through the library, so the result is kept.
const std::string& RunSession::command_words(uint32_t file) {
    std::string& words = command_words_[file];
    if (words.empty()) words = short_words_of(runner_.engine(), scenarios_[file]);
    return words;
}

void RunSession::take(RunOutcome result) {
    const Selected& scenario = scenarios_[result.task.file];
    tally_.add(result.task.file, result.record);
    if (request_.json_file.empty()) result.record.figures.clear();
    std::erase_if(result.record.checks,
                  [](const Check& check) { return check.what == kCheckOfLimits; });
    RunEntry entry{.file = scenario.file,
                   .selection = result.record.verdict() == Verdict::Pass && !is_single()
                                    ? scenario.words
                                    : command_words(result.task.file),
                   .record = std::move(result.record),
                   .wall = result.wall};
    // The record of a crashed worker has no scenario name, and the engine may use another name than
    // we do.
    entry.record.scenario = scenario.name;
    if (!file_problem_ && !result.problems.empty()) file_problem_ = result.problems.front();
    add(counts_, entry.record.verdict());
    save_unfinished(entry);
    const bool is_told = died(entry.record);  // the finding contains the captured output
    if (!result.output.empty() && !is_told) {
        progress_.line(
            fmt::format("{} seed {} printed:", entry.record.scenario, entry.record.seed));
        progress_.line(indented(result.output, "  "));
    }
    if (request_.details && entry.record.verdict() != Verdict::Pass && !is_single()) {
        tell_problem(entry);
    }
    if (request_.details && !scenario.setup) tell_drawn(entry.record);
    add_run(session_, std::move(entry));
    show_progress();
}

void RunSession::save_unfinished(const RunEntry& entry) {
    const RunRecord& record = entry.record;
    if (!has_folder(session_, record) || !request_.merged_directory.empty()) return;
    const std::string folder =
        unfinished_.next_folder(session_, record, request_.keep.value_or(UINT64_MAX));
    if (folder.empty()) return;
    // An error matters only if it lasts, and then write_failures reports it.
    std::ignore = write_failure(folder, session_, entry, saved_text_of(record));
}

void RunSession::show_progress() {
    if (!is_single() && !request_.quiet) progress_.show(counts_);
}

// Prints one line at once; the summary has the details.
void RunSession::tell_problem(const RunEntry& entry) {
    std::string what = "no finding";
    if (const Finding* finding = main_finding(entry.record)) {
        what = finding->oracle + ": " + first_line_of(finding->message);
    }
    progress_.line(fmt::format("{} {} seed {}: {}",
                               entry.record.verdict() == Verdict::Fail ? "FAILED" : "UNKNOWN",
                               entry.record.scenario, entry.record.seed, what));
}

// Prints a line for each seed of the swarm, in the order of the seeds, whatever finishes first.
void RunSession::tell_drawn(const RunRecord& record) {
    drawn_[request_.seeds.position_of(record.seed).value_or(0)] =
        fmt::format("seed {} {}\n", record.seed, name_of(record.verdict()));
    if (drawn_.begin()->first != next_drawn_) return;
    progress_.clear();
    while (!drawn_.empty() && drawn_.begin()->first == next_drawn_) print_next_drawn();
    program_.out << std::flush;
}

void RunSession::print_next_drawn() {
    const auto first = drawn_.begin();
    program_.out << first->second;
    next_drawn_ = first->first + 1;
    drawn_.erase(first);
}

// Makes the further runs that the tally wants first.
std::optional<Error> RunSession::judge_requirements() {
    if (missing_runs(session_).empty()) {
        const auto show = [this](const std::string& line) {
            if (!request_.quiet) progress_.show(line);
        };
        std::optional<Error> error = make_wanted_runs(runner_, scenarios_, &tally_, show);
        progress_.clear();
        if (error) return error;
        session_.interrupted = runner_.signal() != 0 && !tally_.wanted().empty();
    }
    const auto explain = [this](uint32_t scenario, LimitTally::Judged* limit) {
        if (runner_.signal() == 0) explain_limit(*with_variants(scenarios_)[scenario], limit);
    };
    for (Requirement& row :
         tally_.requirements(missing_runs(session_).empty(), &session_.known, explain))
        session_.requirements.push_back(std::move(row));
    return std::nullopt;
}

// The worst run fails if the bound is for each value. So it is explained like any other failure.
void RunSession::explain_limit(const Selected& scenario, LimitTally::Judged* limit) {
    std::ostringstream text;
    const Program program{
        .name = program_.name, .engine = program_.engine, .out = text, .err = program_.err};
    RunSession worst(program, runner_,
                     {.seeds = {limit->worst_seed, limit->worst_seed},
                      .has_seeds = true,
                      .only_one = true,
                      .out_directory = request_.out_directory},
                     {.scenarios = {with_limit(scenario, limit->limit_of_run)}});
    if (worst.run() != kExitFailed) return;
    const RunEntry& run = worst.session_.runs.at(0);
    limit->row.explanation = "its worst run, with the same bound for each value:\n" + text.str();
    limit->row.command = reproduction_command(worst.session_, run);
    limit->row.page = page_of_failure(worst.session_, run.record);
}

// Chooses the runs that get a folder, and makes them again for their digests and pages.
void RunSession::prepare_folders() {
    if (request_.out_directory.empty()) return;
    session_.kept_failures = failures_to_keep(session_, request_.keep.value_or(UINT64_MAX));
    std::set<const RunRecord*> written;
    for (const RunEntry& entry : session_.runs) {
        const RunRecord& record = entry.record;
        if (has_folder(session_, record) && has_digest(record) &&
            writes_files_at_once({record.scenario, record.seed})) {
            written.insert(&record);
        }
    }
    const bool is_whole = !request_.is_shard && !request_.only_one;
    const auto is_own = [&](const RunRecord& stored) {
        const auto number = numbers_.find(stored.scenario);
        // A folder that is itself run must stay where it is.
        return request_.keep && number != numbers_.end() &&
               !scenarios_[number->second].recorded_seed &&
               (is_whole || plan_.contains({number->second, stored.seed}));
    };
    const EarlierFolders earlier = put_aside_earlier(
        session_, is_own, [&](const RunRecord& record) { return saved_text_of(record); });
    notes_ += earlier.notes;
    if (!file_problem_) file_problem_ = earlier.problem;
    const bool merges = !request_.merged_directory.empty();
    std::vector<RunTask> tasks;
    for (const RunEntry& entry : session_.runs) {
        const RunRecord& record = entry.record;
        if (!has_folder(session_, record)) continue;
        const std::string folder =
            failure_folder(session_.failures, {record.scenario, record.seed});
        const bool is_written =
            merges ? earlier.unchanged.contains(folder) : written.contains(&record);
        if (is_written) continue;
        remove_files_of_run(folder);
        if (has_digest(record) && repeats())
            tasks.push_back({numbers_.at(printable(record.scenario)), record.seed});
    }
    std::size_t next = 0;
    const std::optional<Error> error = runner_.run_all(
        {.next = [&] { return next < tasks.size() ? std::optional(tasks[next++]) : std::nullopt; },
         .job = [this](const RunTask& task) { return job_of(task, true); },
         .done =
             [this](const RunOutcome& result) {
                 if (!file_problem_ && !result.problems.empty()) file_problem_ = result.problems[0];
             }});
    if (!file_problem_ && error) file_problem_ = error->message;
}

std::optional<std::string> RunSession::write_failures() {
    if (request_.out_directory.empty()) return std::nullopt;
    std::optional<std::string> problem = make_folder(request_.out_directory);
    for (const RunEntry& entry : session_.runs) {
        const RunRecord& record = entry.record;
        if (problem || !has_folder(session_, record)) continue;
        const std::string folder =
            failure_folder(session_.failures, {record.scenario, record.seed});
        const std::string text = saved_text_of(record);
        problem = write_failure(folder, session_, entry, text);
        if (!problem || !make_room(session_)) continue;
        unfinished_.remove();
        file_problem_ = fmt::format(
            "the disk is full, so the folders in '{}' have no pages; 'explain FOLDER' makes one",
            session_.failures);
        problem = write_failure(folder, session_, entry, text);
    }
    if (!problem) unfinished_.remove();  // otherwise they may be the only folders
    if (!problem) notes_ += note_on_folders(session_);
    return problem;
}

// A run that ended its process could not tell what led to that, or write its page. Only done for
// the runs that are shown: the first one of each cause, and all that get a folder.
void RunSession::explain_the_rest() {
    const auto first = failures_to_keep(session_, 1);
    for (RunEntry& entry : session_.runs) {
        RunRecord& record = entry.record;
        if (!first.contains({record.scenario, record.seed}) && !has_folder(session_, record))
            continue;
        const std::string page = page_of_failure(session_, record);
        const bool needs_page = !page.empty() && !std::filesystem::exists(page);
        if (!needs_page && !died(record)) continue;
        const Setup setup = setup_of(runner_.engine(), scenario_of(record), record.seed);
        const OneRun run{.engine = runner_.engine(), .setup = setup, .seed = record.seed};
        record = with_place_of_death(runner_, run, std::move(record));
        if (runner_.signal() != 0) return;
        if (!needs_page) continue;
        std::optional<std::string> problem = make_folder_of(page);
        if (!problem) problem = write_run(runner_, page, formats()[0], run, session_, entry);
        if (!file_problem_) file_problem_ = problem;
    }
}

// Tries to write all reports, even if one of them fails. Returns the errors, if any.
std::optional<std::string> RunSession::write_reports() {
    std::optional<std::string> problem = write_failures();
    if (!problem) problem = file_problem_;
    const CiReports& reports = request_.reports;
    write_report(reports.junit_file, &problem,
                 [&](std::ostream& out) { write_junit(out, session_, reports.junit_flavor); });
    write_report(reports.html_file, &problem, [&](std::ostream& out) {
        write_overview_page(out, overview_of(session_), reports.html_file, stories_of(scenarios_));
        if (out.flush() && verdict_of(session_) != Verdict::Pass)
            notes_ += fmt::format("{} shows all runs in a browser\n", reports.html_file);
    });
    if (request_.json_out) write_json(request_.json_out(), session_);
    write_report(request_.json_out ? "" : request_.json_file, &problem,
                 [&](std::ostream& out) { write_json(out, session_); });
    write_report(request_.digests_file, &problem,
                 [&](std::ostream& out) { write_digest_list(out, session_); });
    return problem;
}

ResultStyle RunSession::style_of_result() const {
    ResultStyle style{.colour = program_.out_has_colour,
                      .brief = request_.quiet,
                      .names_files = true,
                      .is_log = program_.out_width == 0 || request_.quiet,
                      .columns = text_columns(program_),
                      .libraries = runner_.libraries_of_files(),
                      .left_out = unfit_,
                      .notes = notes_};
    // A file that runs has said itself what it tests.
    if (lacks_admin_requests(runner_.engine().system()) && (request_.selection.swarm || unfit_ > 0))
        style.untested.push_back(
            {"members, transfers, lost disks", cure_for_admin_requests(runner_.engine().system())});
    if (unfit_ > 0) style.untested.push_back({unfit_words_, "--details says what each one needs"});
    // With other settings, seeds or rules, a PASS says nothing about a saved failure.
    const auto is_saved = [](const Selected& each) {
        return each.recorded_seed && each.words == path_word(each.file);
    };
    if (std::ranges::all_of(scenarios_, is_saved) && !request_.has_seeds && !request_.budget &&
        !request_.is_shard && !session_.interrupted && !session_.without_conformance &&
        session_.known.passed() == 0) {
        // Any change of the library or of Wavetank can give a seed another run.
        style.meaning =
            fmt::format("{} now. To see whether the bug is gone, add --seeds 1..100.",
                        scenarios_.size() == 1 ? "The saved seed passes" : "All saved seeds pass");
    }
    return style;
}

void RunSession::print_result() {
    const std::string coverage = request_.coverage ? coverage_text(session_) : "";
    if (request_.quiet && verdict_of(session_) == Verdict::Pass) {
        for (const std::string& line : checks_lost(session_)) notes_ += line + "\n";
    }
    if (!request_.details) {
        program_.out << result_text(session_, style_of_result()) << coverage << std::flush;
        return;
    }
    if (!session_.system.empty()) notes_ += "with " + printable(session_.system) + "\n";
    if (lacks_admin_requests(runner_.engine().system()))
        notes_ += "members, transfers and lost disks are not tested; " +
                  cure_for_admin_requests(runner_.engine().system()) + "\n";
    const bool whole = is_single() && session_.runs.size() == 1 &&
                       verdict_of(session_) == session_.runs[0].record.verdict();
    program_.out << result_lines(session_.requirements) << note_lines(session_.requirements)
                 << session_.known.lines() << notes_ << coverage << next_commands(session_)
                 << (whole ? run_summary(session_, session_.runs[0]) : session_summary(session_))
                 << std::flush;
}

std::optional<Error> RunSession::make_runs() {
    const auto folder_of = [this](const RunTask& task) {
        return failure_folder(request_.out_directory, {scenarios_[task.file].name, task.seed});
    };
    std::set<std::string> begun;  // new folders, which a worker may be writing
    const bool writes = !request_.out_directory.empty() && repeats();
    std::error_code none;
    // This process writes the trace, so that no fault of that file can end a run.
    std::optional<TraceFile> trace;
    const LineSink write_line = [&](const ToldLine& told) {
        if (!told.is_input) trace->write(told.line);
    };
    if (!request_.trace_file.empty()) trace.emplace(request_.trace_file);
    std::optional<Error> error = runner_.run_all(
        {.next = [&]() -> std::optional<RunTask> {
             if (request_.stop_on_failure && counts_.failed > 0) return std::nullopt;
             const std::optional<RunTask> task = plan_.next(time_is_up());
             if (task && writes && !std::filesystem::exists(folder_of(*task), none))
                 begun.insert(folder_of(*task));
             return task;
         },
         .job =
             [&](const RunTask& task) {
                 RunJob job =
                     job_of(task, writes_files_at_once({scenarios_[task.file].name, task.seed}));
                 if (trace) job.options.tells_from = 0;
                 return job;
             },
         .done =
             [&](RunOutcome result) {
                 if (writes) begun.erase(folder_of(result.task));
                 take(std::move(result));
             },
         .tick = [this] { show_progress(); },
         .told = trace ? write_line : nullptr});
    if (trace && !file_problem_) file_problem_ = trace->problem();
    for (const std::string& folder : begun) {
        if (!has_record(folder)) std::filesystem::remove_all(folder, none);
    }
    session_.wall =
        nanoseconds(std::chrono::nanoseconds(std::chrono::steady_clock::now() - started_).count());
    return error;
}

// Takes the results of other machines.
std::optional<Error> RunSession::merge_runs() {
    std::optional<Error> foreign;
    std::vector<bool> seen(request_.seeds.size());
    Result<Session> merged = merge_results(request_.merged_directory, session_, [&](RunEntry run) {
        const uint64_t seed = run.record.seed;
        const auto number = numbers_.find(run.record.scenario);
        if (number != numbers_.end() && printable(scenarios_[number->second].file) == run.file &&
            plan_.contains({number->second, seed})) {
            if (const auto place = request_.seeds.position_of(seed)) seen[*place] = true;
            take({{.record = std::move(run.record)}, {number->second, seed}, run.wall, ""});
        } else if (!foreign) {
            foreign =
                Error{fmt::format("'{}' has results of another command: {}, seed {}; give the same "
                                  "files and --seeds as for the parts",
                                  request_.merged_directory, run.record.scenario, seed)};
        }
    });
    if (!merged.ok()) return merged.error();
    if (foreign) return foreign;
    session_.sometimes_reached.merge(merged.value().sometimes_reached);
    session_.wall = merged.value().wall;
    session_.is_merged = true;
    if (merged.value().program_digest == 0) {
        notes_ +=
            "some parts come from another compiler, build type or source folder, so changes since "
            "the commit would not be noticed\n";
    }
    if (run_count(session_) < session_.planned) {
        notes_ += fmt::format("'{}' lacks {}: a part is missing, or was interrupted\n",
                              printable(request_.merged_directory),
                              counted(session_.planned - run_count(session_), "run", "runs"));
        SeedSet missing;
        for (uint64_t place = 0; place < seen.size(); ++place) {
            if (!seen[place]) missing.add(request_.seeds[place], request_.seeds[place]);
        }
        if (missing.size() > 0) notes_ += "no part has the seeds " + missing.text() + "\n";
    }
    return std::nullopt;
}

int RunSession::run() {
    // Also between the runs and after them, so that no folder or report is left half written.
    const SignalGuard signals(SignalGuard::Second::Ends);
    print_head();
    const bool merges = !request_.merged_directory.empty();
    const std::optional<Error> error = merges ? merge_runs() : make_runs();
    progress_.clear();
    // After an interruption, some seeds are missing.
    while (!drawn_.empty()) print_next_drawn();
    if (error) {
        program_.err << error->message << "\n";
        return kExitUsage;
    }
    session_.interrupted =
        (merges || runner_.signal() != 0) && run_count(session_) < session_.planned;
    if (request_.budget && !request_.has_open_end && time_is_up() &&
        plan_.handed_out() < plan_.size()) {
        session_.requirements.push_back(
            {RequirementKind::OfSeed, "wavetank", "", "all seeds are run", Requirement::State::Open,
             fmt::format("--duration was over after {} of {} runs; to search from a seed on, write "
                         "--seeds {}..",
                         plan_.handed_out(), plan_.size(), request_.seeds[0])});
    }
    if (request_.budget) session_.planned = plan_.handed_out();
    session_.extra_seeds = plan_.extra_seeds();
    complete(session_, all_marks());
    prepare_folders();
    if (runner_.signal() == 0 && repeats()) explain_the_rest();
    if (const std::optional<Error> failure = judge_requirements()) {
        program_.err << failure->message << "\n";
        return kExitUsage;
    }
    session_.stopped_by_signal = runner_.signal() != 0;
    const std::optional<std::string> problem = write_reports();
    print_result();
    if (problem) program_.err << *problem << "\n";
    if (runner_.signal() != 0) return kExitSignal + runner_.signal();
    const int code = exit_code(verdict_of(session_));
    return code == kExitPassed && problem ? kExitNotWritten : code;
}

}  // namespace wavetank
