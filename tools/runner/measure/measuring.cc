// The systems are run one after the other. On each, all cells get a seed before any gets the next,
// so an interrupted table has values in every line.
#include "tools/runner/measure/measuring.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/base/text.h"
#include "reports/causes.h"
#include "scenarios/language/fields/measure_fields.h"
#include "scenarios/language/warnings.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/wanted_runs.h"

namespace wavetank {
namespace {

constexpr const char* kUsualFigures[] = {"throughput",
                                         "write_p50",
                                         "write_p99",
                                         "write_max",
                                         "read_p50",
                                         "read_p99",
                                         "read_max",
                                         "leaderless",
                                         "outage",
                                         "elections",
                                         "messages_per_commit",
                                         "bytes_per_commit",
                                         "syncs_per_commit"};

template <class Value>
void add_once(std::vector<Value>* values, const Value& value) {
    if (std::ranges::count(*values, value) == 0) values->push_back(value);
}

std::string coordinate_of(const LoadedScenario& scenario, const std::string& dimension) {
    for (const auto& [name, value] : scenario.coordinates) {
        if (name == dimension) return value;
    }
    return "";
}

// Each with the name of its file as its first coordinate, if there are several files.
Result<std::vector<LoadedScenario>> scenarios_of(const MeasureRequest& request) {
    ScenarioChanges changes = request.changes;
    changes.with_variants = true;
    std::vector<LoadedScenario> all;
    std::vector<std::string> variants;
    for (const LoadedScenario& file : request.scenarios) {
        auto changed = varied(request.systems.front().runner->engine(), {file}, changes);
        if (!changed.ok()) return changed.error();
        for (LoadedScenario& scenario : changed.value()) {
            const std::string variant = coordinate_of(scenario, kVariantCoordinate);
            if (!variant.empty()) add_once(&variants, variant);
            if (!request.variants.empty() && std::ranges::count(request.variants, variant) == 0) {
                continue;
            }
            if (request.scenarios.size() > 1) {
                scenario.coordinates.insert(scenario.coordinates.begin(),
                                            {"scenario", file.setup.name});
            }
            all.push_back(std::move(scenario));
        }
    }
    for (const std::string& wanted : request.variants) {
        if (std::ranges::count(variants, wanted) > 0) continue;
        return Error{fmt::format(
            "there is no variant '{}'; there are {}", wanted,
            variants.empty() ? "none" : fmt::format("'{}'", fmt::join(variants, "', '")))};
    }
    return all;
}

std::string problem_of(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    if (finding == nullptr) return "no finding";
    return finding->oracle + ": " + finding->message.substr(0, finding->message.find('\n'));
}

// False if the run would end at the same place without oracles.
bool was_ended_by_oracle(const RunRecord& record) {
    const Finding* finding =
        record.verdict() == Verdict::Pass ? first_known(record) : main_finding(record);
    if (record.verdict() == Verdict::Unknown || finding == nullptr || died(record)) return false;
    return finding->oracle != kTimelineRule && finding->oracle != kProgressRule;
}

// Its title is "Message count" for the scenario message_count.
ThroughputCell load_of(const Setup& setup) {
    const WorkloadSetup& clients = setup.workload;
    std::string title = setup.name.substr(0, setup.name.find(','));
    std::ranges::replace(title, '_', ' ');
    if (!title.empty() && title[0] >= 'a' && title[0] <= 'z')
        title[0] = static_cast<char>(title[0] - 'a' + 'A');
    const uint32_t in_flight = clients.clients * clients.lanes + clients.readers;
    return {.table = title,
            .servers = setup.servers,
            .payload_bytes = clients.value_bytes,
            .concurrency = in_flight,
            .rate = clients.rate,
            .messages = clients.operations_max * in_flight};
}

bool only_puts_at_once(const WorkloadSetup& clients) {
    const OperationMix& mix = clients.mix;
    const bool thinks = clients.rate == 0 && clients.think.base + clients.think.spread > Duration{};
    return !thinks && clients.readers + mix.get + mix.append + mix.cas + mix.erase == 0;
}

bool limits_bandwidth(const Setup& setup) {
    const auto limits = [](const auto& each) { return each.quality.bytes_per_second > 0; };
    return setup.network.bytes_per_second > 0 || setup.client_network.bytes_per_second > 0 ||
           setup.disk.bytes_per_second > 0 || std::ranges::any_of(setup.links, limits) ||
           std::ranges::any_of(setup.disks, limits) ||
           (setup.processor &&
            (setup.processor->bytes_per_second > 0 || setup.processor->reply_bytes_per_second > 0));
}

}  // namespace

std::optional<Error> Measuring::add_cells(const MeasureRequest& request, LoadedScenario scenario) {
    add_known(request.known, &scenario, &measured_.known);
    for (const StepFigure& figure : figures_of_steps(scenario.setup)) {
        if (std::ranges::count(measured_.of_steps, figure.name, &StepFigure::name) == 0)
            measured_.of_steps.push_back(figure);
        if (std::string_view(measured_.facts_of(figure.name).unit) != figure.unit)
            return Error{
                fmt::format("the scenarios measure different kinds of values as \"{}\"; rename one",
                            figure.name)};
    }
    for (const MeasuredSystem& system : request.systems) {
        const Engine& engine = system.runner->engine();
        Result<Setup> setup = engine.parse(scenario.text, scenario.file);
        if (!setup.ok()) return setup.error();
        MeasuredCell& cell = measured_.cells.emplace_back();
        for (const std::string& dimension : measured_.dimensions) {
            cell.coordinates.push_back(dimension == "system" ? system.name
                                                             : coordinate_of(scenario, dimension));
        }
        cell.file = scenario.file;
        cell.load = load_of(scenario.setup);
        cell.only_puts_at_once = only_puts_at_once(scenario.setup.workload);
        cell.known = setup.value().known_failures;
        cell.operation_timeout = setup.value().workload.operation_timeout;
        cell.limits = std::exchange(setup.value().measure.limits, {});  // the cell judges them
        for (const std::string& limit : request.limits) add_once(&cell.limits, limit);
        cell.warnings = setup_warnings(setup.value());
        if (std::ranges::count(measured_.dimensions, "clients.value_bytes") > 0 &&
            !limits_bandwidth(setup.value())) {
            cell.warnings.emplace_back(
                "the size of values costs no time, because links and disks have no "
                "bytes_per_second");
        }
        if (const std::string need = engine.need_of(setup.value()); !need.empty()) {
            cell.not_run_because = "the scenario needs " + need;
        }
        cell.first_seed = request.seeds ? request.seeds->first : 1;
        cell.planned = request.seeds ? request.seeds->count : setup.value().measure.seeds;
        const std::string library = words_of(engine.system());
        cell.selection = short_words_of(engine, {.name = "",
                                                 .file = scenario.file,
                                                 .words = shell_quoted(scenario.file),
                                                 .text = {},
                                                 .setup = {}}) +
                         scenario.options + (library.empty() ? "" : " " + library) +
                         (engine.conformance() ? "" : " --no-conformance");
        std::vector<Selected> selected = {{.name = setup.value().name,
                                           .file = scenario.file,
                                           .words = shell_quoted(scenario.file) + scenario.options,
                                           .setup = std::move(setup.value()),
                                           .seeds = scenario.seeds,
                                           .recorded_seed = scenario.recorded_seed}};
        Tally tally = tally_of(selected, {.requires_advice = request.strict_notes});
        jobs_.push_back({system.runner, std::move(selected), std::move(tally)});
    }
    return std::nullopt;
}

std::optional<Error> Measuring::choose_figures(const MeasureRequest& request) {
    for (MeasuredCell& cell : measured_.cells) cell.of_steps = measured_.of_steps;
    std::vector<std::string> of_steps(measured_.of_steps.size());
    std::ranges::transform(measured_.of_steps, of_steps.begin(), &StepFigure::name);
    std::vector<std::string> names = request.figures;
    for (const Job& job : jobs_) {
        if (!request.figures.empty()) continue;
        for (const std::string& name : job.setup().measure.figures) add_once(&names, name);
    }
    if (names.empty()) names = of_steps;
    if (names.empty() || std::erase(names, "all") > 0) {
        has_usual_figures_ = true;
        names.insert(names.end(), of_steps.begin(), of_steps.end());
        names.insert(names.end(), std::begin(kUsualFigures), std::end(kUsualFigures));
    }
    for (const std::string& name : names) {
        Result<FigureChoice> choice = parse_figure_choice(name);
        if (!choice.ok()) return choice.error();
        if (auto error = check_figure(choice.value().figure, measured_.of_steps)) return error;
        if (!choice.value().statistic && measured_.facts_of(choice.value().figure).is_share())
            choice.value().statistic = Statistic{std::nullopt};
        add_once(&measured_.figures, choice.value());
    }
    for (const std::string& text : request.limits) {
        const Result<FigureLimit> limit = parse_figure_limit(text, measured_.of_steps);
        if (!limit.ok()) return limit.error();
        if (auto error = check_figure(limit.value().figure, measured_.of_steps)) return error;
    }
    return std::nullopt;
}

Result<Measuring> Measuring::plan(const MeasureRequest& request) {
    const Result<std::vector<LoadedScenario>> scenarios = scenarios_of(request);
    if (!scenarios.ok()) return scenarios.error();
    Measuring measuring;
    Measured& measured = measuring.measured_;
    for (const KnownFailure& failure : request.known.failures) measured.known.declare(failure, "");
    measured.known.set(request.strict_known ? KnownFailures::WhenGone::Fail
                                            : KnownFailures::WhenGone::Tell);
    const bool is_one = request.scenarios.size() == 1;
    measured.program = request.systems.front().runner->options().program;
    measured.title = is_one ? request.scenarios[0].setup.name
                            : counted(request.scenarios.size(), "scenario", "scenarios");
    if (is_one) measured.story = request.scenarios[0].setup.story;
    for (const std::string& setting : request.changes.settings) measured.title += ", " + setting;
    for (const LoadedScenario& scenario : scenarios.value()) {
        for (const auto& [name, value] : scenario.coordinates) add_once(&measured.dimensions, name);
    }
    if (request.systems.size() > 1 || !request.systems[0].runner->engine().system().empty()) {
        measured.dimensions.emplace_back("system");
    }
    for (const LoadedScenario& scenario : scenarios.value()) {
        if (auto error = measuring.add_cells(request, scenario)) return *error;
    }
    if (auto error = measuring.choose_figures(request)) return *error;
    return measuring;
}

uint64_t Measuring::planned() const {
    uint64_t runs = 0;
    for (const MeasuredCell& cell : measured_.cells) {
        if (cell.not_run_because.empty()) runs += cell.planned;
    }
    return runs;
}

void Measuring::take(RunOutcome outcome) {
    const auto cells = static_cast<uint32_t>(jobs_.size());
    MeasuredCell& cell = measured_.cells[outcome.task.file % cells];
    if (!outcome.figures.empty()) ++cell.with_figures;
    for (const auto& [name, values] : outcome.figures) cell.values[name].add(values);
    if (!outcome.record.figures_gap.empty()) cell.gaps.insert(outcome.record.figures_gap);
    if (outcome.task.file >= cells) {
        if (!outcome.figures.empty()) ++cell.made_again;
        return;
    }
    RunRecord& record = outcome.record;
    record.scenario = jobs_[outcome.task.file].setup().name;
    if (!cell.known.empty()) measured_.known.count({.file = cell.file, .record = record});
    if (first_known(record) != nullptr) ++cell.with_known_failure;
    jobs_[outcome.task.file].tally.add(0, record);
    add(cell.verdicts, record.verdict());
    add(verdicts_, record.verdict());
    if (outcome.figures.empty() && was_ended_by_oracle(record)) {
        again_.push_back({.file = outcome.task.file + cells, .seed = record.seed});
    }
    if (record.verdict() == Verdict::Pass) return;
    if (cell.problem && std::pair(cell.problem->verdict != Verdict::Fail, cell.problem->seed) <
                            std::pair(record.verdict() != Verdict::Fail, record.seed))
        return;
    cell.problem = {.seed = record.seed, .verdict = record.verdict(), .words = problem_of(record)};
}

RunJob Measuring::job_of(const RunTask& task) const {
    RunJob job{.setup = jobs_[task.file % jobs_.size()].setup(),
               .options = {.takes_figures = true}};
    if (task.file >= jobs_.size()) job.setup.oracles = false;
    return job;
}

std::optional<Error> Measuring::run_on(Runner& runner, const std::function<void()>& progress) {
    std::vector<uint32_t> cells;  // that need more runs
    for (uint32_t i = 0; i < jobs_.size(); ++i) {
        if (jobs_[i].runner == &runner && measured_.cells[i].not_run_because.empty())
            cells.push_back(i);
    }
    uint64_t round = 0;
    std::size_t place = 0;
    const auto next = [&]() -> std::optional<RunTask> {
        if (!again_.empty()) {
            const RunTask task = again_.back();
            again_.pop_back();
            return task;
        }
        if (place == cells.size()) {
            place = 0;
            ++round;
            std::erase_if(cells,
                          [&](uint32_t cell) { return measured_.cells[cell].planned <= round; });
        }
        if (cells.empty()) return std::nullopt;
        const uint32_t cell = cells[place++];
        return RunTask{.file = cell, .seed = measured_.cells[cell].first_seed + round};
    };
    const auto job = [this](const RunTask& task) { return job_of(task); };
    const auto done = [&](RunOutcome outcome) {
        take(std::move(outcome));
        progress();
    };
    // The last runs may have to be made again after the workers were told that there are no more.
    std::optional<Error> error;
    do {
        error = runner.run_all({.next = next, .job = job, .done = done, .tick = progress});
    } while (!error && !again_.empty() && runner.signal() == 0);
    return error;
}

Result<Measured> Measuring::run(const std::function<void(const VerdictCounts&)>& progress) {
    std::vector<Runner*> runners;
    for (const Job& job : jobs_) add_once(&runners, job.runner);
    for (Runner* runner : runners) {
        if (auto error = run_on(*runner, [&] { progress(verdicts_); })) return *error;
        if (runner->signal() != 0) break;
    }
    const bool is_whole =
        std::ranges::all_of(runners, [](Runner* each) { return each->signal() == 0; });
    for (std::size_t i = 0; i < jobs_.size(); ++i) {
        MeasuredCell& cell = measured_.cells[i];
        Job& job = jobs_[i];
        if (!cell.not_run_because.empty()) continue;
        if (auto error =
                is_whole ? make_wanted_runs(*job.runner, job.scenario, &job.tally) : std::nullopt)
            return *error;
        cell.requirements = job.tally.requirements(is_whole, &measured_.known);
        for (const JudgedLimit& limit : judged_limits(cell)) {
            if (limit.is_known()) measured_.known.count_limit(cell.file, limit.message);
        }
    }
    // A scenario without reads, for example, needs no empty columns for them.
    std::erase_if(measured_.figures, [&](const FigureChoice& choice) {
        const auto has_it = [&](const MeasuredCell& cell) {
            return cell.values.contains(choice.figure);
        };
        return has_usual_figures_ && std::ranges::none_of(measured_.cells, has_it);
    });
    return measured_;
}

}  // namespace wavetank
