// `wavetank hunt`: new seeds for a given time. Another hunt in the same folder continues.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <random>
#include <set>
#include <thread>

#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "reports/result.h"
#include "scenarios/hunt/hunt_results.h"
#include "scenarios/hunt/novelty.h"
#include "scenarios/hunt/variations.h"
#include "scenarios/reduce/shrink.h"
#include "scenarios/run/explain.h"
#include "scenarios/run/selection.h"
#include "scenarios/run/worker_pool.h"
#include "sim/record/oracles.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/progress_line.h"
#include "tools/wavetank/simulate/system_option.h"

namespace wavetank {
namespace {

constexpr const char* kHuntHelp = R"(usage: wavetank hunt [SCENARIO...] [OPTIONS]

Searches for bugs with new seeds, for example over night. Without SCENARIO, each
seed draws its own (the swarm). Failures with the same cause are one result; for
each cause there is a small scenario that fails like it, and a page for it.

  --for TIME    search so long; default: 10m. A new cause takes up to a minute
  --causes N    stop after N different causes; default: 5
  --dir DIR     keep the results here; default: hunt. A later hunt continues
  --merge DIR   only add the results of another folder; may be repeated
  --guided      every second run varies one that has reached something new
  --jobs N      use so many processes; default: the number of cores
  --system LIBRARY, --upgrade LIBRARY
                as for 'run'. Use a folder of its own (--dir)

examples:
  wavetank hunt --for 8h
  wavetank hunt leader_crash --for 5m --causes 1

exit code: 0 no run failed, and the scenarios of earlier causes pass; 1 there
are causes; 2 no run was judged; 64 wrong usage; 74 the folder cannot be used
)";

struct HuntRequest {
    Selection selection;
    Duration budget = seconds(600);
    uint64_t causes = 5;
    std::string folder = "hunt";
    std::vector<std::string> others;  // to merge
    uint32_t jobs = 1;
    bool guided = false;
};

Result<HuntRequest> read_hunt_request(const Arguments& given) {
    HuntRequest request;
    request.selection.paths = given.words;
    request.selection.swarm = given.words.empty();
    request.guided = given.has("guided");
    if (request.guided && !request.selection.swarm) {
        return Error{
            "--guided varies the scenarios of the swarm; it cannot be used with a SCENARIO"};
    }
    request.jobs = std::max(1U, std::thread::hardware_concurrency());
    if (given.has("dir")) request.folder = given.text("dir");
    if (given.has("merge")) request.others = given.options.at("merge");
    if (auto error = read_option(given, "for", &request.budget)) return *error;
    if (auto error = read_option(given, "causes", &request.causes, {.min = 1})) return *error;
    if (auto error = read_option(given, "jobs", &request.jobs, {.min = 1, .max = 1000})) {
        return *error;
    }
    return request;
}

std::string first_line(const std::string& message) {
    return printable(message.substr(0, message.find('\n')));
}

std::string page_of(const std::string& file) {
    return std::filesystem::path(file).replace_extension("html");
}

// Writes the page beside the file. Returns the signal that ended this, or zero.
Result<int> write_page_of(const Program& program, const KnownCause& known) {
    const Setup setup = program.engine->parse(known.text, known.file).value();
    const OneRun run{.engine = *program.engine, .setup = setup, .seed = known.file_seed};
    const auto explained = explained_run(program, run);
    if (const auto* interrupted = std::get_if<Interrupted>(&explained)) {
        return interrupted->signal;
    }
    const Selected scenario{
        .name = setup.name, .file = known.file, .words = shell_quoted(known.file), .setup = setup};
    const Session session = session_of(program, scenario, setup, std::get<RunRecord>(explained));
    int signal = 0;
    const auto problem =
        write_run_apart(page_of(known.file), formats()[0], run, session, session.runs[0], &signal);
    if (signal != 0) return signal;
    // A library that crashes again leaves no page. The search goes on.
    return problem && !died(session.runs[0].record) ? Result<int>(Error{*problem}) : 0;
}

// The same for each cause that has no page yet.
Result<int> write_pages(const Program& program, HuntResults& results) {
    for (const KnownCause& known : results.causes()) {
        if (known.file.empty() || std::filesystem::exists(page_of(known.file))) continue;
        const Result<int> written = write_page_of(program, known);
        if (!written.ok() || written.value() != 0) return written;
    }
    return 0;
}

// True if the small scenario of a cause still fails. Another build of the program may be right.
bool still_fails(const Program& program, const KnownCause& known) {
    if (known.file.empty()) return true;
    const Result<Setup> setup = program.engine->parse(known.text, known.file);
    if (!setup.ok()) return true;
    Trials trials(program, {});
    const RunRecord record = trials.record_of(setup.value(), known.file_seed);
    return trials.signal() != 0 || record.verdict != Verdict::Pass;  // after a signal, who knows
}

// Causes of earlier hunts that seem to be fixed. A new failure with such a cause shows that it is
// not.
std::set<std::string> passing_causes(const Program& program, HuntResults& results) {
    std::set<std::string> passing;
    for (const KnownCause& known : results.causes()) {
        if (!still_fails(program, known)) passing.insert(known.cause);
    }
    return passing;
}

class Hunt {
 public:
    Hunt(const Program& program, const HuntRequest& request, HuntResults& results,
         std::vector<Selected> scenarios)
        : program_(program),
          request_(request),
          results_(results),
          scenarios_(std::move(scenarios)),
          first_(uint64_t{std::random_device()()} << (request.guided ? 24 : 30)),
          progress_(program.err, program.err_is_terminal, 0, request.budget),
          passing_(passing_causes(program, results)) {
        for (const KnownCause& known : results.causes()) {
            if (!passing_.contains(known.cause)) causes_.insert(known.cause);
        }
        known_ = causes_.size();
    }

    // Explains each new cause before the search continues, so that nothing is missing if it is
    // ended from outside. Returns the signal that ended it, or zero.
    Result<int> run() {
        while (true) {
            Result<int> signal = search();
            if (signal.ok() && signal.value() == 0) signal = explain();
            if (!signal.ok() || signal.value() != 0 || is_over()) return signal;
        }
    }

    const Novelty& novelty() const { return novelty_; }
    const std::set<std::string>& passing() const { return passing_; }
    bool has_judged() const { return counts_.passed + counts_.failed > 0; }

 private:
    using Clock = std::chrono::steady_clock;

    bool is_over() const {
        return Clock::now() - started_ > std::chrono::nanoseconds(request_.budget.nanos) ||
               causes_.size() - known_ >= request_.causes;
    }

    RunTask next_task() {
        varies_ = request_.guided && !varies_;
        if (const auto seed = varies_ ? variations_.next() : std::nullopt) return {0, *seed};
        const uint64_t number = next_++;
        return {static_cast<uint32_t>(number % scenarios_.size()),
                first_ + number / scenarios_.size()};
    }

    // Until a new cause is found.
    Result<int> search() {
        const std::size_t before = causes_.size();
        const Result<int> signal = run_in_workers(
            {.workers = request_.jobs, .one_run_each = !program_.engine->system().empty()},
            {.next = [&]() -> std::optional<RunTask> {
                 if (is_over() || lost_ || causes_.size() > before) return std::nullopt;
                 return next_task();
             },
             .run =
                 [&](const RunTask& task, const LiveReport& report) {
                     const Setup setup =
                         setup_of(*program_.engine, scenarios_[task.file], task.seed);
                     reset_sometimes();
                     const RunOptions options{.on_finding = report.found, .events = report.events};
                     return program_.engine->run(setup, task.seed, options, {}).record;
                 },
             .done = [&](TaskResult result) { take(std::move(result)); },
             .tick =
                 [&] {
                     progress_.show(counts_);
                     lost_ |= !results_.add_runs(first_, runs());
                 }});
        lost_ |= !results_.add_runs(first_, runs());
        progress_.clear();
        if (lost_) return results_.problem();
        return signal;
    }

    // Writes a small scenario for each cause that has none. Returns the signal that ended this, or
    // zero.
    Result<int> explain() {
        for (const KnownCause& known : results_.causes()) {
            const auto scenario =
                std::find_if(scenarios_.begin(), scenarios_.end(),
                             [&](const Selected& each) { return each.name == known.scenario; });
            if (!known.file.empty() || scenario == scenarios_.end()) continue;
            const SmallestScenario smallest =
                shrink(program_, setup_of(*program_.engine, *scenario, known.seed), known.seed,
                       {.jobs = request_.jobs});
            if (smallest.signal != 0) return smallest.signal;  // the next hunt tries it again
            if (smallest.text.empty()) continue;  // another build of the program found it
            if (const auto error = results_.add_scenario(known, smallest.text, smallest.seed)) {
                return *error;
            }
        }
        return write_pages(program_, results_);
    }

    uint64_t runs() const { return counts_.passed + counts_.failed + counts_.unknown; }

    void take(TaskResult result) {
        RunRecord& record = result.record;
        if (novelty_.add(record) && request_.guided) variations_.add(result.task.seed);
        add(counts_, record.verdict);
        const Finding* finding = main_finding(record);
        if (finding == nullptr || record.verdict != Verdict::Fail) return;
        record.seed = result.task.seed;
        record.scenario = scenarios_[result.task.file].name;
        if (passing_.erase(cause_key(record)) > 0) lost_ |= !results_.forget(cause_key(record));
        lost_ |= !results_.add_failure(record, *finding);
        if (!causes_.insert(cause_key(record)).second) return;
        progress_.line(
            fmt::format("{}: a new cause; looking for a small scenario", finding->oracle));
    }

    const Program& program_;
    const HuntRequest& request_;
    HuntResults& results_;
    const std::vector<Selected> scenarios_;
    const uint64_t first_;  // other machines search elsewhere; guided: below kVariedSeeds
    ProgressLine progress_;
    std::set<std::string> passing_;
    const Clock::time_point started_ = Clock::now();
    VerdictCounts counts_;
    std::set<std::string> causes_;
    std::size_t known_ = 0;  // causes of earlier hunts
    Novelty novelty_;
    Variations variations_;
    bool varies_ = false;  // the last task was meant to be a variation
    uint64_t next_ = 0;
    bool lost_ = false;  // a result could not be written
};

constexpr uint64_t kCurveParts = 10;
constexpr uint64_t kRunsForEstimates = 200;  // with fewer, almost everything is new

// Good and Turing: the share of what was seen once estimates the share of what is unseen.
std::string chance_of_more(const std::vector<KnownCause>& causes, uint64_t runs) {
    const auto once = static_cast<uint64_t>(std::count_if(
        causes.begin(), causes.end(), [](const KnownCause& known) { return known.runs == 1; }));
    if (once == 0) return fmt::format("a chance of less than 1 in {}", runs);
    return fmt::format("a chance of about {} in {}", once, runs);
}

// Whether a longer search of the same kind would reach more.
void print_novelty(const Program& program, const Novelty& novelty) {
    if (novelty.runs() < kRunsForEstimates) return;
    program.out << fmt::format(
        "\n      new combinations of rare code paths, in each tenth of this search:\n"
        "        {}\n      the next 100 runs: about {} more\n",
        fmt::join(novelty.curve(kCurveParts), " "), 100 * novelty.seen_once() / novelty.runs());
}

void print_cause(const Program& program, const KnownCause& known, bool only_one) {
    const auto print = [&](const std::string& text) {
        for (const std::string& line : wrapped(text, kScreenColumns - 6)) {
            program.out << "      " << line << "\n";
        }
    };
    program.out << "\n";
    print(std::string(rule_of(known.oracle)));
    print(first_line(known.message));
    print(fmt::format("{}: {}, the shortest with seed {}", known.oracle,
                      counted(known.runs, "run", "runs"), known.seed));
    // A cluster that does not work names no defect, and no run tells whether it has one of its own.
    if (known.oracle == "liveness" && !only_one) print("It may follow from another cause.");
    if (known.file.empty()) return;
    program.out << fmt::format(
        "        {} run {}{}\n", program.name, shell_quoted(known.file),
        program.engine->system().empty() ? "" : " " + words_of(program.engine->system()));
    const std::string page = page_of(known.file);
    if (std::filesystem::exists(page)) {
        program.out << fmt::format("        {} shows it in a browser\n", page);
    }
}

// Returns the exit code. `doubt` says why it proves nothing if no cause was found.
int print_results(const Program& program, std::vector<KnownCause> causes, uint64_t runs,
                  const std::set<std::string>& passing, std::string_view doubt) {
    const std::size_t all = causes.size();
    std::erase_if(causes, [&](const KnownCause& known) { return passing.contains(known.cause); });
    program.out << fmt::format("{}  {} in {}{}\n",
                               verdict_word(!causes.empty()  ? Verdict::Fail
                                            : !doubt.empty() ? Verdict::Unknown
                                                             : Verdict::Pass,
                                            program.out_has_colour),
                               counted(causes.size(), "cause", "causes"),
                               counted(runs, "run", "runs"), doubt);
    for (const KnownCause& known : causes) print_cause(program, known, causes.size() == 1);
    if (all > causes.size()) {
        program.out << fmt::format("\n      {} of an earlier hunt: this program passes now\n",
                                   counted(all - causes.size(), "cause", "causes"));
    }
    if (runs >= kRunsForEstimates) {
        program.out << fmt::format("\n      another cause in the next run: {}\n",
                                   chance_of_more(causes, runs));
    }
    if (!causes.empty()) return kExitFailed;
    return doubt.empty() ? kExitPassed : kExitUnknown;
}

Result<int> run_hunt(const Program& program, const Arguments& arguments) {
    const Result<HuntRequest> request = read_hunt_request(arguments);
    if (!request.ok()) return request.error();
    const auto selected = load_selection(*program.engine, request.value().selection);
    if (!selected.ok()) {
        program.err << selected.error().message << "\n";
        return kExitUsage;
    }
    Result<HuntResults> results = HuntResults::open(request.value().folder);
    if (!results.ok()) {
        program.err << results.error().message << "\n";
        return kExitNotWritten;
    }
    for (const std::string& other : request.value().others) {
        const std::set<std::string> outdated = passing_causes(program, results.value());
        if (const auto error = results.value().merge(other, outdated)) return *error;
    }
    Novelty novelty;
    bool judged = true;
    std::set<std::string> passing;
    Result<int> signal = 0;
    if (request.value().others.empty()) {
        Hunt hunt(program, request.value(), results.value(), selected.value().scenarios);
        signal = hunt.run();
        novelty = hunt.novelty();
        passing = hunt.passing();
        judged = hunt.has_judged();
    } else {
        passing = passing_causes(program, results.value());
        signal = write_pages(program, results.value());
    }
    if (!signal.ok()) {
        program.err << signal.error().message << "\n";
        return kExitNotWritten;
    }
    const char* doubt = signal.value() != 0 ? "; interrupted" : judged ? "" : "; no run was judged";
    const std::vector<KnownCause> causes = results.value().causes();
    const uint64_t runs = results.value().runs();
    if (const auto& error = results.value().read_error()) {
        program.err << error->message << "\n";
        return kExitNotWritten;
    }
    const int code = print_results(program, causes, runs, passing, doubt);
    print_novelty(program, novelty);
    return signal.value() != 0 ? kExitSignal + signal.value() : code;
}

}  // namespace

const Subcommand kHuntCommand{
    .name = "hunt",
    .summary = "search for bugs for a time, and keep what is found",
    .options = "system= upgrade= for= causes= dir= merge=+ jobs= guided",
    .run = [](const Program& program,
              const Arguments& arguments) { return run_with_system(program, arguments, run_hunt); },
    .help = kHuntHelp};

}  // namespace wavetank
