// The messages between the runner and its workers are in worker.proto.
#include "tools/runner/runner.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/known_failures.h"
#include "reports/stored/record_format.h"
#include "sim/explain/story.h"
#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/contract_check.h"
#include "tools/runner/workers/process_traces.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

// The code of a library may depend on things that are not simulated. So one of this many seeds is
// run twice.
constexpr uint64_t kSampledSeeds = 16;
// A page or a story takes the time of at most this many runs.
constexpr int64_t kRunsOfOtherWork = 5;
constexpr std::chrono::seconds kLongRun(2);
// A new worker costs as much as several runs, and a search often ends with one of its first seeds.
constexpr Duration kFirstWorksAlone = milliseconds(50);
constexpr std::size_t kDeadRunsMax = 256;  // that are held back

worker::RunNote note_of(const ToldLine& told) {
    worker::RunNote note;
    worker::RunNote::Line& line = *note.mutable_line();
    line.set_event(told.line.number);
    line.set_at_nanos(told.line.at.nanos);
    line.set_kind(static_cast<uint32_t>(told.line.kind));
    line.set_server(told.line.server.value());
    line.set_peer(told.line.peer.value());
    line.set_words(told.line.words);
    line.set_is_input(told.is_input);
    line.set_topic(static_cast<uint32_t>(told.line.topic));
    return note;
}

ToldLine told_in(const worker::RunNote::Line& line) {
    return {{.number = line.event(),
             .at = Instant{line.at_nanos()},
             .kind = static_cast<TraceKind>(line.kind()),
             .server = ServerId(line.server()),
             .peer = ServerId(line.peer()),
             .words = line.words(),
             .topic = static_cast<TraceTopic>(line.topic())},
            line.is_input()};
}

// False if the note is not for display.
bool show_note(const RunDisplay& display, std::string_view bytes) {
    worker::RunNote note;
    if (!note.ParseFromString(std::string(bytes))) return false;
    if (note.has_line() && display.told) display.told(told_in(note.line()));
    if (!note.has_narration()) return note.has_line();
    if (display.narrated) display.narrated(note.narration().event(), note.narration().text());
    return true;
}

RunListener listener_of(const LiveReport& report) {
    const auto send = [&report](const worker::RunNote& note) {
        report.note(note.SerializeAsString());
    };
    return {.found =
                [send](const Finding& finding) {
                    worker::RunNote note;
                    note.set_finding(encode_finding(finding));
                    send(note);
                },
            .judged =
                [send](const RunRecord& record) {
                    worker::RunNote note;
                    note.set_record(encode_record(record));
                    send(note);
                },
            .narrated =
                [send](uint64_t event, const std::string& text) {
                    worker::RunNote note;
                    note.mutable_narration()->set_event(event);
                    note.mutable_narration()->set_text(text);
                    send(note);
                },
            .progress = report.progress,
            .told = [send](const ToldLine& told) { send(note_of(told)); }};
}

Isolated<MadeRun> made_run_in(const Isolated<std::string>& bytes) {
    const Isolated<worker::RunResult> sent = message_in<worker::RunResult>(bytes);
    if (const auto* end = std::get_if<ProcessEnd>(&sent)) return *end;
    const auto& result = std::get<worker::RunResult>(sent);
    Result<RunRecord> record = decode_record(result.record());
    if (!record.ok()) return ProcessEnd{.kind = ProcessEnd::Kind::InvalidResult};
    FigureValues figures;
    for (const worker::RunResult::Figure& figure : result.figures()) {
        figures[figure.name()] =
            FigureHistogram::from_words({figure.words().begin(), figure.words().end()});
    }
    return MadeRun{.record = std::move(record.value()),
                   .problems = {result.problems().begin(), result.problems().end()},
                   .states = {result.states().begin(), result.states().end()},
                   .event_digests = {result.event_digests().begin(), result.event_digests().end()},
                   .figures = std::move(figures)};
}

// What is known of a run whose worker has ended. Findings that were made before come first, because
// they are closer to the cause.
MadeRun rest_of_run(const ProcessEnd& end, const std::vector<std::string>& notes) {
    MadeRun made;
    Finding last = finding_of(end);
    for (const std::string& bytes : notes) {
        worker::RunNote note;
        if (!note.ParseFromString(bytes)) continue;
        if (note.note_case() == worker::RunNote::kFinding) {
            Result<Finding> found = decode_finding(note.finding());
            if (found.ok()) made.record.findings.push_back(std::move(found.value()));
        } else if (Result<RunRecord> judged = decode_record(note.record()); judged.ok()) {
            std::string problem = fmt::format("the story or the page of seed {} is missing: {}",
                                              judged.value().seed, last.message);
            return {.record = std::move(judged.value()), .problems = {std::move(problem)}};
        }
    }
    made.record.findings.push_back(std::move(last));
    return made;
}

// A run cannot tell that its own crash or hang is a known failure. True if it passes thereby, but
// has made events, whose history has died with its process.
bool accept_known_death(const Setup& setup, RunRecord* record) {
    const Finding* death = death_in(*record);
    const uint64_t event = death->event;
    for (Finding& finding : record->findings) {
        const auto covers = [&](const KnownFailure& each) {
            return each.covers(finding.oracle, finding.message);
        };
        if (&finding == death && std::ranges::any_of(setup.known_failures, covers))
            finding.kind = Finding::Kind::Known;
    }
    std::stable_partition(record->findings.begin(), record->findings.end(), std::not_fn(is_known));
    return event > 0 && record->verdict() == Verdict::Pass;
}

// True if the user's code has failed in a run that is not yet known to repeat. A story shows that
// it does. A hang would take the whole timeout again. Without `is_wanted`, it is true only for a
// crash whose cause is not yet told from the lines that it has survived.
bool needs_confirmation(const Setup& setup, const RunOutcome& outcome, bool is_wanted) {
    const RunRecord& record = outcome.record;
    if (record.verdict() != Verdict::Fail || setup.system.real) return false;
    if (const Finding* death = death_in(record)) {
        return death->oracle != kHangRule && (!setup.system.empty() || runs_application(setup)) &&
               (is_wanted || (!outcome.output.empty() && !setup.system.is_executable()));
    }
    return is_wanted && !setup.system.empty() && record.story.empty() &&
           main_finding(record)->oracle != kDeterminismRule;
}

// The repetition of a crash also shows what the last event has printed. An executable shows that
// at once.
OneRunOptions options_of_confirmation(const Setup& setup, const RunRecord& record,
                                      uint64_t last_event) {
    OneRunOptions options{.last_event = last_event};
    const Finding* death = death_in(record);
    if (death != nullptr && !setup.system.is_executable()) options.marked_event = death->event;
    return options;
}

// `again` has had the options above.
void confirm_by(const Setup& setup, const RunRecord& again, RunRecord* record) {
    const Finding* limit = limit_in(again);
    if (limit != nullptr && end_of(*limit) != RunEnd::Stopped) return;  // the machine was too small
    const Finding* death = death_in(*record);
    const Finding* death_again = death_in(again);
    if (death != nullptr && death_again != nullptr) {
        const bool is_same =
            death->oracle == death_again->oracle && death->event == death_again->event &&
            (!setup.system.is_executable() || death->message == death_again->message);
        if (is_same) record->findings = again.findings;
        // Code that damages the memory of this process need not crash at the same place.
        if (is_same || owes_repetition(setup.system)) return;
    } else if (death == nullptr && again.verdict() == Verdict::Fail &&
               again.digest == record->digest) {
        return;
    }
    doubt_failure(setup, again, record);
}

OneRunOptions until_death(const RunRecord& record) {
    return {.last_event = death_in(record)->event, .judges_history_so_far = true};
}

// `before`: the same run, which was stopped in time.
void add_history_before_death(const RunRecord& before, RunRecord* record) {
    if (!has_digest(before)) {
        record->checks.push_back({kCheckOfHistory, "the process of the run died"});
        return;
    }
    std::vector<Finding> found = before.findings;
    std::erase_if(found, is_known);
    record->findings.insert(record->findings.begin(), found.begin(), found.end());
}

}  // namespace

bool Runner::has_application() const {
    return options_.machine != nullptr && !options_.machine()->examples().empty();
}

void Runner::use_system(const SystemSetup& system, const std::string& file) {
    if (!own_engine_) {
        own_engine_ = std::make_unique<SimulationEngine>(
            options_.machine != nullptr ? options_.machine : make_machine<KvMachine>,
            engine_.system(), options_.conformance);
    }
    own_engine_->use_system(system, file);
    libraries_.insert({system.library, system.executable.command, system.upgrade});
    libraries_.erase(engine().system().executable.command);
    libraries_.erase(engine().system().library);
    libraries_.erase(engine().system().upgrade);
    libraries_.erase("");
}

std::optional<Finding> Runner::check_application() {
    if (!has_application()) return std::nullopt;
    return check_contract(options_.machine, [this](const PoolHooks& hooks) {
        return in_one_worker(pool_options(), hooks);
    });
}

PoolOptions Runner::pool_options() const {
    return {.workers = options_.jobs,
            .timeout = options_.timeout,
            .waits_for_slow_runs = options_.waits_for_slow_runs,
            .timeout_of_executables = options_.timeout_of_executables,
            .runs_leave_state = has_libraries()};  // a library has globals
}

PoolOptions Runner::options_of_other_work(std::optional<Duration> time) const {
    return {.timeout = options_.timeout * kRunsOfOtherWork, .time_for_all = time};
}

TaskResult Runner::in_one_worker(const PoolOptions& options, const PoolHooks& hooks) {
    if (signal_ != 0)
        return {.result = ProcessEnd{.kind = ProcessEnd::Kind::Abandoned, .signal = signal_}};
    TaskResult ended = run_in_one_worker(options, hooks);
    if (const auto* end = std::get_if<ProcessEnd>(&ended.result)) signal_ = end->signal;
    return ended;
}

std::string Runner::make_in_worker(const OneRun& run, const OneRunOptions& options,
                                   const LiveReport& report) const {
    const bool is_sample = !run.setup.system.empty() && run.seed % kSampledSeeds == 0;
    std::optional<ProcessTraces> traces;
    if (has_libraries()) traces.emplace();
    note_stops_in(&report.progress->stops);
    report.progress->tests_core = run.setup.system.empty() || has_application();
    report.progress->has_no_server_code = run.setup.system.is_executable();
    report.progress->marked_event = options.marked_event;
    OneRunOptions all = options;
    if (options_.check_determinism)
        all.time_of_new_process = options_.timeout_for(run.setup.system);
    MadeRun made = make_run(run, all, listener_of(report), all.time_of_new_process || is_sample);
    const bool passed = made.record.verdict() == Verdict::Pass;
    if (traces) {
        report.progress->left_state = !passed || traces->are_left();
        report.progress->needs_new_worker = made.record.verdict() == Verdict::Fail;
    }
    if (passed && !options.lists_checks) made.record.checks.clear();
    worker::RunResult result;
    result.set_record(encode_record(made.record));
    for (const std::string& problem : made.problems) result.add_problems(problem);
    for (const std::string& state : made.states) result.add_states(state);
    result.mutable_event_digests()->Add(made.event_digests.begin(), made.event_digests.end());
    for (const auto& [name, values] : made.figures) {
        worker::RunResult::Figure* figure = result.add_figures();
        figure->set_name(name);
        for (const uint64_t word : values.words()) figure->add_words(word);
    }
    return result.SerializeAsString();
}

RunOutcome Runner::outcome_of(TaskResult result) const {
    Isolated<MadeRun> made = made_run_in(result.result);
    if (auto* end = std::get_if<ProcessEnd>(&made)) {
        // Before its first event, the simulator builds the world. That takes long if it is large.
        const bool builds_world = end->events == 0 && end->computed && !has_libraries();
        if (end->kind == ProcessEnd::Kind::Stuck && builds_world)
            end->kind = ProcessEnd::Kind::TimedOut;
        made = rest_of_run(*end, result.notes);
    }
    RunOutcome outcome{std::get<MadeRun>(std::move(made)), result.task, result.wall,
                       without_reasons_of_adapter(std::move(result.output))};
    outcome.record.seed = result.task.seed;
    if (result.failed_before && outcome.record.verdict() == Verdict::Pass) {
        outcome.record.checks.push_back(
            {"memory that the library damages, or shares between runs",
             fmt::format("seed {} failed after other runs, and passed in a new process",
                         result.task.seed),
             true});
    }
    return outcome;
}

std::optional<Error> Runner::run_in_pool(const RunBatch& batch) {
    if (signal_ != 0) return std::nullopt;
    PoolOptions options = pool_options();
    options.timeout = std::min(options.timeout, batch.timeout.value_or(options.timeout));
    if (batch.timeout && options.timeout_of_executables)
        options.timeout_of_executables = std::min(*batch.timeout, *options.timeout_of_executables);
    options.time_for_all = batch.time_for_all;
    if (!std::exchange(has_had_pool_, true)) options.first_works_alone = kFirstWorksAlone;
    const auto run = [&](const RunTask& task, const LiveReport& report) {
        const RunJob job = batch.job(task);
        return make_in_worker({engine(), job.setup, task.seed}, job.options, report);
    };
    const auto done = [&](TaskResult result) { batch.done(outcome_of(std::move(result))); };
    PoolHooks hooks{.next = batch.next, .run = run, .done = done, .tick = batch.tick};
    const RunDisplay display{.told = batch.told};
    if (batch.told) hooks.note = [&](std::string_view bytes) { return show_note(display, bytes); };
    const Result<int> signal = run_in_workers(options, hooks);
    if (!signal.ok()) return signal.error();
    signal_ = signal.value();
    return std::nullopt;
}

// No further run begins until the failures so far have been made again, because the caller may want
// to stop at the first one.
std::optional<Error> Runner::run_and_confirm(const RunBatch& batch) {
    const auto started = std::chrono::steady_clock::now();
    std::vector<RunOutcome> failed;
    bool has_more = true;
    RunBatch part = batch;
    part.next = [&]() -> std::optional<RunTask> {
        has_more = !failed.empty();
        return has_more ? std::nullopt : batch.next();
    };
    part.done = [&](RunOutcome outcome) {
        if (outcome.record.verdict() != Verdict::Fail ||
            !needs_confirmation(batch.job(outcome.task).setup, outcome, batch.confirms_failures))
            return batch.done(std::move(outcome));
        failed.push_back(std::move(outcome));
    };
    uint32_t next = 0;  // the `file` of a repetition is its place in `failed`
    const RunBatch repetitions{
        .next = [&]() -> std::optional<RunTask> {
            if (next == failed.size()) return std::nullopt;
            const uint32_t place = next++;
            return RunTask{place, failed[place].task.seed};
        },
        .job =
            [&](const RunTask& task) {
                RunJob job = batch.job(failed[task.file].task);
                job.options = options_of_confirmation(job.setup, failed[task.file].record,
                                                      job.options.last_event);
                return job;
            },
        .done =
            [&](const RunOutcome& again) {
                RunOutcome outcome = failed[again.task.file];
                confirm_by(batch.job(outcome.task).setup, again.record, &outcome.record);
                batch.done(std::move(outcome));
            },
        .tick = batch.tick,
        .timeout = batch.timeout};
    while (std::exchange(has_more, false)) {
        failed.clear();
        next = 0;
        const std::chrono::nanoseconds used = std::chrono::steady_clock::now() - started;
        if (batch.time_for_all) part.time_for_all = *batch.time_for_all - nanoseconds(used.count());
        if (auto error = run_in_pool(part); error || failed.empty()) return error;
        if (auto error = run_in_pool(repetitions)) return error;
    }
    return std::nullopt;
}

// The history of a run dies with its process. If that death is a known failure, the run would pass
// with a lost write. So it is held back, and made again up to the event before.
std::optional<Error> Runner::run_all(const RunBatch& batch) {
    DeadRuns dead;
    bool has_more = true;
    RunBatch part = batch;
    part.next = [&]() -> std::optional<RunTask> {
        has_more = dead.size() >= kDeadRunsMax;
        return has_more ? std::nullopt : batch.next();
    };
    part.done = [&](RunOutcome outcome) {
        if (!died(outcome.record) ||
            !accept_known_death(batch.job(outcome.task).setup, &outcome.record)) {
            return batch.done(std::move(outcome));
        }
        const std::pair key(outcome.task.file, outcome.task.seed);
        dead.emplace(key, std::move(outcome));
    };
    while (std::exchange(has_more, false)) {
        dead.clear();
        if (auto error = run_and_confirm(part); error || dead.empty()) return error;
        if (auto error = judge_before_death(batch, dead)) return error;
    }
    return std::nullopt;
}

std::optional<Error> Runner::judge_before_death(const RunBatch& batch, const DeadRuns& dead) {
    std::vector<RunTask> tasks;
    for (const auto& [key, outcome] : dead) tasks.push_back(outcome.task);
    std::size_t next = 0;
    return run_in_pool(
        {.next = [&] { return next < tasks.size() ? std::optional(tasks[next++]) : std::nullopt; },
         .job =
             [&](const RunTask& task) {
                 const RunRecord& record = dead.find({task.file, task.seed})->second.record;
                 return RunJob{batch.job(task).setup, until_death(record)};
             },
         .done =
             [&](const RunOutcome& again) {
                 RunOutcome outcome = dead.find({again.task.file, again.task.seed})->second;
                 add_history_before_death(again.record, &outcome.record);
                 batch.done(std::move(outcome));
             },
         .tick = batch.tick,
         .timeout = batch.timeout});
}

RunOutcome Runner::run(const OneRun& run, const OneRunOptions& options, const RunDisplay& display) {
    const auto started = std::chrono::steady_clock::now();
    bool told = !options_.on_long_run;
    const auto tick = [&] {
        if (told || std::chrono::steady_clock::now() - started < kLongRun) return;
        told = true;
        options_.on_long_run(options_.timeout_for(run.setup.system));
    };
    const auto narrate = [&](std::string_view bytes) { return show_note(display, bytes); };
    const auto make = [&](const RunTask&, const LiveReport& report) {
        return make_in_worker(run, options, report);
    };
    PoolOptions limits = pool_options();
    limits.time_for_all = display.time;
    TaskResult result = in_one_worker(
        limits, {.run = make, .tick = tick, .note = narrate, .printed = display.printed});
    result.task.seed = run.seed;
    RunOutcome outcome = outcome_of(std::move(result));
    RunRecord& record = outcome.record;
    if (options.tells_from == UINT64_MAX &&
        needs_confirmation(run.setup, outcome, options.tells_story)) {
        const OneRunOptions again = options_of_confirmation(run.setup, record, options.last_event);
        confirm_by(run.setup, make_again(run, again), &record);
    }
    if (died(record) && !options.judges_history_so_far && accept_known_death(run.setup, &record))
        add_history_before_death(this->run(run, until_death(record)).record, &record);
    return outcome;
}

// Without regard to known failures.
RunRecord Runner::make_again(const OneRun& run, const OneRunOptions& options) {
    const auto make = [&](const RunTask&, const LiveReport& report) {
        return make_in_worker(run, options, report);
    };
    return outcome_of(in_one_worker(pool_options(), {.run = make})).record;
}

Session Runner::new_session() const {
    Session session;
    session.program = options_.program;
    session.system = words_of(engine().system());
    session.traps_system_calls = engine().system().exports.own_linux;
    session.real_runs = engine().real_runs();
    session.build = options_.build;
    session.timeout = options_.timeout;
    session.without_conformance = !engine().conformance();
    session.check_determinism = options_.check_determinism;
    return session;
}

// The build names the commit of Wavetank, and not that of an application or a library. So these are
// known by their bytes.
uint64_t Runner::digest_of_tested() const {
    Digest digest;
    if (has_application()) {
        for (const std::string& example : options_.machine()->examples()) digest.add_bytes(example);
        digest.add_bytes(read_file("/proc/self/exe").value_or(""));
    }
    const SystemSetup system = engine().system();
    if (system.real) digest.add_bytes("real");
    if (system.is_executable()) digest.add_bytes(words_of(system)).add_bytes(system.inputs.files);
    for (const std::string& library : {system.library, system.upgrade}) {
        digest.add_bytes(library.empty() ? "" : read_file(library).value_or(library));
    }
    for (const std::string& library : libraries_) digest.add_bytes(read_file(library).value_or(""));
    return digest.value();
}

std::vector<std::pair<std::string, std::string>> options_of(const SystemSetup& system) {
    std::vector<std::pair<std::string, std::string>> options;
    const auto add = [&](const char* name, const std::string& value) {
        if (!value.empty()) options.emplace_back(name, value);
    };
    if (system.empty()) return options;
    const Executable& executable = system.executable;
    add("--system", system.library);
    if (system.library.empty()) add("--exec", executable.command);
    add("--upgrade", system.upgrade);
    if (system.library.empty()) {
        add("--client", executable.client);
        add("--client-exec", executable.client_command);
        for (const std::string& each : executable.http) add("--http", each);
        for (const std::string& each : executable.status) add("--status", each);
        for (const auto& [name, commands] : kOwnCommands) {
            for (const std::string& each : executable.*commands)
                options.emplace_back(std::string("--") + name, each);
        }
    }
    for (const std::string& each : executable.folders) add("--read", each);
    return options;
}

std::string words_of(const SystemSetup& system) {
    if (system.real) {
        if (system.hosts.empty()) return "--real";
        return "--real --hosts " + shell_quoted(fmt::format("{}", fmt::join(system.hosts, ",")));
    }
    std::string words;
    for (const auto& [name, value] : options_of(system))
        words += fmt::format("{}{} {}", words.empty() ? "" : " ", name, shell_quoted(value));
    return words;
}

}  // namespace wavetank
