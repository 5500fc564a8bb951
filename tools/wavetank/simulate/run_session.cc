// Crashes of a run are found and explained like other failures.
#include "tools/wavetank/simulate/run_session.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <iostream>
#include <set>

#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/failure_folder.h"
#include "reports/record_format.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "reports/summary.h"
#include "scenarios/run/explain.h"
#include "scenarios/run/merge_results.h"
#include "scenarios/run/one_run.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/system_option.h"

namespace wavetank {
namespace {

// With --system, one of so many seeds is run twice.
constexpr uint64_t kCheckedSeeds = 16;

std::string utc_now() {
    const std::time_t now = std::time(nullptr);
    std::tm parts = {};
    ::gmtime_r(&now, &parts);
    char text[32];
    return {text, std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", &parts)};
}

std::string host_name() {
    char name[256] = {};
    return ::gethostname(name, sizeof(name) - 1) == 0 ? printable(name) : "localhost";
}

std::vector<std::string> all_marks() {
    std::set<std::string> names;
    for (const SometimesMark* mark : sometimes_marks()) names.insert(mark->name);
    return {names.begin(), names.end()};
}

// An application is known by its examples, a library by its bytes.
uint64_t digest_of_tested(const Program& program) {
    Digest digest;
    for (const std::string& example : program.examples) digest.add_bytes(example);
    const SystemSetup system = program.engine->system();
    for (const std::string& library : {system.library, system.upgrade}) {
        digest.add_bytes(library.empty() ? "" : read_file(library).value_or(library));
    }
    return digest.value();
}

}  // namespace

RunSession::RunSession(const Program& program, RunRequest request, SelectedScenarios selected)
    : program_(program),
      request_(std::move(request)),
      head_(std::move(selected.head)),
      scenarios_(std::move(selected.scenarios)),
      progress_(program.err, program.err_is_terminal, seeds() * scenarios_.size(), request_.budget),
      next_drawn_(request_.seeds.first) {
    session_.program = program.name;
    session_.selection = words_of(request_.selection);
    notes_ = selected.left_out;
    if (request_.one_of_seeds) {
        notes_ += fmt::format("--seeds {0} is one seed; for {0} seeds write --seeds 1..{0}\n",
                              request_.seeds.first);
    }
    if (!program.engine->system().empty()) {
        session_.system = words_of(program.engine->system());
        session_.selection += " " + session_.system;
    }
    if (scenarios_.size() == 1 && scenarios_[0].setup) session_.story = scenarios_[0].setup->story;
    session_.build = build_info();
    if (!request_.json_file.empty() || !request_.merged_directory.empty()) {
        session_.tested = digest_of_tested(program);
        for (const Selected& scenario : scenarios_) {
            if (!scenario.setup) continue;  // the build alone decides what the swarm draws
            session_.scenario_texts[scenario.name] =
                hash_bytes(text_of(*program.engine, scenario, 0));
        }
    }
    session_.started = utc_now();
    session_.host = host_name();
    session_.timeout = request_.timeout;
    session_.check_determinism = request_.check_determinism;
    session_.failures = request_.out_directory;
    session_.planned = seeds() * scenarios_.size();
}

// Prints scenario, seed and build first, so that even a truncated log says how to reproduce the
// run.
void RunSession::print_head() {
    if (request_.fresh) progress_.line(fmt::format("seeds from {} on", request_.seeds.first));
    if (!request_.details) return;
    program_.out << head_;
    if (is_single()) {
        program_.out << fmt::format("seed {}\n", seed_of(scenarios_[0], 0));
    } else if (seeds() == 1) {
        program_.out << fmt::format("seed {}{}\n", request_.seeds.first,
                                    has_recorded() ? ", or the one that failed" : "");
    } else {
        program_.out << fmt::format("seeds {}..{}\n", request_.seeds.first, request_.seeds.last);
    }
    program_.out << fmt::format("build {}\n", to_string(session_.build)) << std::flush;
}

bool RunSession::time_is_up() const {
    return request_.budget && std::chrono::steady_clock::now() - started_ >=
                                  std::chrono::nanoseconds(request_.budget->nanos);
}

// For each seed, runs all scenarios before the next seed starts. So a search that is stopped early
// has covered every scenario. A time budget ends between two seeds, so that the same range can be
// run again.
std::optional<RunTask> RunSession::next_task() {
    const bool stopped = request_.stop_on_failure && counts_.failed > 0;
    if (handed_out_ == session_.planned || stopped) return std::nullopt;
    const bool between_seeds = handed_out_ > 0 && handed_out_ % scenarios_.size() == 0;
    if (between_seeds && time_is_up()) return std::nullopt;
    const uint64_t number = handed_out_++;
    const auto file = static_cast<uint32_t>(number % scenarios_.size());
    return RunTask{.file = file, .seed = seed_of(scenarios_[file], number / scenarios_.size())};
}

RunRecord RunSession::make_in_worker(const RunTask& task, const LiveReport& report) const {
    const Selected& scenario = scenarios_[task.file];
    const Setup setup = setup_of(*program_.engine, scenario, task.seed);
    // The code of a library may depend on things that are not simulated.
    const bool is_sample = !program_.engine->system().empty() && task.seed % kCheckedSeeds == 0;
    OneRunOptions options{.trace_file = request_.trace_file,
                          .event_digests_file = "",
                          .check_determinism = request_.check_determinism || is_sample,
                          .report = report};
    const OneRun run{.engine = *program_.engine, .setup = setup, .seed = task.seed};
    if (request_.out_directory.empty()) return make_run(run, options);
    const std::string folder =
        failure_folder(request_.out_directory, {.scenario = scenario.name, .seed = task.seed});
    options.event_digests_file = folder + "/" + kEventDigestsFile;
    RunEntry entry{.file = "", .selection = shell_quoted(folder), .record = make_run(run, options)};
    if (entry.record.verdict != Verdict::Pass) {
        entry.record.scenario = scenario.name;
        write_page(run, entry, false);
    }
    return entry.record;
}

// Finding a scenario by its name walks through the library, so the result is kept.
const std::string& RunSession::command_words(uint32_t file) {
    std::string& words = command_words_[file];
    if (words.empty()) words = short_words_of(*program_.engine, scenarios_[file]);
    return words;
}

void RunSession::take(TaskResult result) {
    const Selected& scenario = scenarios_[result.task.file];
    RunEntry entry{.file = scenario.file,
                   .selection = result.record.verdict == Verdict::Pass && !is_single()
                                    ? scenario.words
                                    : command_words(result.task.file),
                   .record = std::move(result.record),
                   .wall = result.wall};
    // The record of a crashed worker has no scenario name, and the engine may use another name than
    // we do.
    entry.record.scenario = scenario.name;
    std::erase_if(entry.record.findings, [this](const Finding& finding) {
        if (finding.oracle != kTraceNotWritten) return false;
        trace_problem_ = finding.message;
        return true;
    });
    add(counts_, entry.record.verdict);
    const bool is_told = died(entry.record);  // the finding contains the captured output
    if (!result.output.empty() && !is_told) {
        progress_.line(
            fmt::format("{} seed {} printed:", entry.record.scenario, entry.record.seed));
        progress_.line(indented(result.output, "  "));
    }
    if (request_.details && entry.record.verdict != Verdict::Pass && !is_single()) {
        tell_problem(entry);
    }
    if (request_.details && !scenario.setup) tell_drawn(entry.record);
    add_run(session_, std::move(entry));
    show_progress();
}

void RunSession::show_progress() {
    if (!is_single() && !request_.quiet) progress_.show(counts_);
}

// Prints one line at once; the summary has the details.
void RunSession::tell_problem(const RunEntry& entry) {
    std::string what = "no finding";
    if (const Finding* finding = main_finding(entry.record)) {
        what = finding->oracle + ": " +
               printable(finding->message.substr(0, finding->message.find('\n')));
    }
    progress_.line(fmt::format("{} {} seed {}: {}",
                               entry.record.verdict == Verdict::Fail ? "FAILED" : "UNKNOWN",
                               entry.record.scenario, entry.record.seed, what));
}

// Prints a line for each seed of the swarm, in the order of the seeds, whatever finishes first.
void RunSession::tell_drawn(const RunRecord& record) {
    drawn_[record.seed] = fmt::format("seed {} {}\n", record.seed, name_of(record.verdict));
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

std::optional<std::string> RunSession::write_failures() {
    if (request_.out_directory.empty()) return std::nullopt;
    std::optional<std::string> problem = make_folder(request_.out_directory);
    for (const RunEntry& entry : session_.runs) {
        if (problem) break;
        const std::string folder = failure_folder(
            request_.out_directory, {.scenario = entry.record.scenario, .seed = entry.record.seed});
        if (entry.record.verdict == Verdict::Pass) {
            std::error_code none;
            if (!std::filesystem::exists(folder, none)) continue;
            notes_ += fmt::format("{} is of an earlier run; this seed passes now\n", folder);
            continue;
        }
        for (const Selected& scenario : scenarios_) {
            if (scenario.name != entry.record.scenario) continue;
            problem = write_failure(folder, session_, entry,
                                    text_of(*program_.engine, scenario, entry.record.seed));
        }
    }
    if (verdict_of(counts_) != Verdict::Pass) {
        // That of the run that the result describes.
        const std::vector<Cause> causes = causes_of(session_);
        const std::string page =
            causes.empty() ? "" : page_of_failure(session_, causes[0].runs[0]->record);
        if (!page.empty()) notes_ += fmt::format("{} shows it in a browser\n", page);
        notes_ +=
            fmt::format("{} has a folder for each run that did not pass\n", request_.out_directory);
    }
    return problem;
}

// A run that ended its process could not tell what led to that, and other machines have written no
// pages here. Only done for the runs that are shown: the first one of each cause, and all that get
// a folder. Returns the signal that ended this, or zero.
int RunSession::explain_the_rest() {
    std::set<std::pair<std::string, uint64_t>> shown;
    for (const Cause& cause : causes_of(session_)) {
        const std::size_t count = request_.out_directory.empty() ? 1 : cause.runs.size();
        for (std::size_t i = 0; i < count; ++i) {
            shown.emplace(cause.runs[i]->record.scenario, cause.runs[i]->record.seed);
        }
    }
    for (RunEntry& entry : session_.runs) {
        RunRecord& record = entry.record;
        if (!shown.contains({record.scenario, record.seed})) continue;
        const std::string page = page_of_failure(session_, record);
        const Finding* finding = main_finding(record);
        if (finding == nullptr) continue;
        const bool hangs = finding->oracle == kHangOracle;
        const bool is_located =
            (finding->oracle != kCrashOracle && !hangs) || !finding->facts.empty();
        if (is_located && (page.empty() || std::filesystem::exists(page))) continue;
        const auto scenario =
            std::find_if(scenarios_.begin(), scenarios_.end(),
                         [&](const Selected& each) { return each.name == record.scenario; });
        const Setup setup = setup_of(*program_.engine, *scenario, record.seed);
        const OneRun run{.engine = *program_.engine, .setup = setup, .seed = record.seed};
        if (hangs) {  // to make the run again would take too long
            record = with_place_of_death(run, std::move(record));
            write_page(run, entry, true);
            continue;
        }
        auto explained = explained_run(program_, run);
        if (const auto* interrupted = std::get_if<Interrupted>(&explained)) {
            return interrupted->signal;
        }
        RunRecord& again = std::get<RunRecord>(explained);
        if (cause_key(again) != cause_key(record)) continue;  // it was killed from outside
        again.scenario = record.scenario;
        record = std::move(again);
        write_page(run, entry, true);
    }
    return 0;
}

void RunSession::write_page(const OneRun& run, const RunEntry& entry, bool apart) const {
    const std::string page = page_of_failure(session_, entry.record);
    if (page.empty()) return;
    auto problem = make_folder(std::filesystem::path(page).parent_path().string());
    if (!problem && apart) problem = write_run_apart(page, formats()[0], run, session_, entry);
    if (!problem && !apart) problem = write_run(page, formats()[0], run, session_, entry);
    if (problem) std::cerr << *problem << "\n";
}

// Tries to write all reports, even if one of them fails. Returns the last error, if any.
std::optional<std::string> RunSession::write_reports() {
    std::optional<std::string> problem = write_failures();
    if (!problem) problem = trace_problem_;
    const auto write = [&](const std::string& path, const auto& content) {
        if (path.empty()) return;
        if (auto failed = write_file(path, content())) problem = failed;
    };
    write(request_.junit_file, [&] { return junit_xml(session_, request_.junit_flavor); });
    write(request_.json_file, [&] { return session_to_json(session_); });
    write(request_.digests_file, [&] { return digest_list(session_); });
    return problem;
}

void RunSession::print_result() {
    const std::string coverage = request_.coverage ? coverage_text(session_) : "";
    // A failure needs the whole screen. What was checked matters most if nothing was found.
    const bool has_room = request_.details || verdict_of(session_) != Verdict::Fail;
    if (!program_.engine->system().empty() && !request_.quiet && has_room) {
        notes_ += system_note(program_.engine->system());
    }
    if (!request_.details) {
        program_.out << result_text(session_, {.colour = program_.out_has_colour,
                                               .brief = request_.quiet,
                                               .lines_after = lines_of(notes_).size()})
                     << notes_ << coverage << std::flush;
        return;
    }
    const bool whole = is_single() && session_.runs.size() == 1;
    program_.out << notes_ << coverage
                 << (whole ? run_summary(session_, session_.runs[0]) : session_summary(session_))
                 << std::flush;
}

// Returns the signal that ended the runs, or zero.
Result<int> RunSession::make_runs() {
    const uint64_t workers = std::min<uint64_t>(request_.jobs, session_.planned);
    Result<int> signal = run_in_workers(
        {.workers = static_cast<uint32_t>(workers),
         .timeout = request_.timeout,
         .one_run_each = !program_.engine->system().empty()},
        {.next = [this] { return next_task(); },
         .run = [this](const RunTask& task,
                       const LiveReport& report) { return make_in_worker(task, report); },
         .done = [this](TaskResult result) { take(std::move(result)); },
         .tick = [this] { show_progress(); }});
    session_.wall =
        nanoseconds(std::chrono::nanoseconds(std::chrono::steady_clock::now() - started_).count());
    return signal;
}

// Takes the results of other machines. Returns zero, like make_runs() without a signal.
Result<int> RunSession::merge_runs() {
    Result<Session> merged = merge_results(request_.merged_directory, session_);
    if (!merged.ok()) return merged.error();
    for (RunEntry& run : merged.value().runs) {
        const uint64_t seed = run.record.seed;
        const auto scenario =
            std::find_if(scenarios_.begin(), scenarios_.end(), [&](const Selected& each) {
                return each.name == run.record.scenario && each.file == run.file;
            });
        if (scenario == scenarios_.end() || seed < request_.seeds.first ||
            seed > request_.seeds.last) {
            return Error{fmt::format("'{}' has results of another command: {}, seed {}",
                                     request_.merged_directory, run.record.scenario, seed)};
        }
        take({.task = {.file = static_cast<uint32_t>(scenario - scenarios_.begin()), .seed = seed},
              .record = std::move(run.record),
              .wall = run.wall,
              .output = ""});
    }
    session_.sometimes_reached.merge(merged.value().sometimes_reached);
    session_.wall = merged.value().wall;
    return 0;
}

int RunSession::run() {
    print_head();
    const bool merges = !request_.merged_directory.empty();
    const Result<int> signal = merges ? merge_runs() : make_runs();
    progress_.clear();
    // After an interruption, some seeds are missing.
    while (!drawn_.empty()) print_next_drawn();
    if (!signal.ok()) {
        program_.err << signal.error().message << "\n";
        return kExitUsage;
    }
    session_.interrupted =
        (merges || signal.value() != 0) && session_.runs.size() < session_.planned;
    if (request_.budget) session_.planned = handed_out_;
    complete(session_, all_marks());
    const int ended = session_.interrupted ? 0 : explain_the_rest();
    const std::optional<std::string> problem = write_reports();
    print_result();
    if (problem) program_.err << *problem << "\n";
    if (session_.interrupted && !merges) return kExitSignal + signal.value();
    if (ended != 0) return kExitSignal + ended;
    const int code = exit_code(verdict_of(session_));
    return code == kExitPassed && problem ? kExitNotWritten : code;
}

}  // namespace wavetank
