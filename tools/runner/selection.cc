// Files are loaded once. Each row of a matrix is a setup derived from them. Scenarios of the swarm
// are created when they are needed.
#include "tools/runner/selection.h"

#include <fmt/format.h>
#include <link.h>

#include <algorithm>
#include <filesystem>
#include <span>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "reports/reproduction.h"
#include "reports/session.h"
#include "scenarios/language/fields/setup_fields.h"
#include "scenarios/language/settings.h"
#include "sim/run/unmet_settings.h"
#include "sim/setup/needs.h"
#include "sim/setup/rule_needs.h"
#include "tools/runner/saved_failures.h"
#include "tools/runner/scenario_libraries.h"
#include "tools/runner/wanted_runs.h"

namespace wavetank {
namespace {

// True if the system ignores or refuses what --set or --vary has given.
bool has_ignored_setting(const LoadedScenario& file) {
    const Capabilities can = file.setup.system.can();
    return std::ranges::any_of(file.settings, [&](const std::string& setting) {
        const std::string path = setting.substr(0, setting.find('='));
        const auto refuses = [&](const Need& need) {
            return !(can.*need.of) && !need.field.empty() && path.starts_with(need.field);
        };
        const auto ignores = [&](const Unmet& unmet) {
            return ("." + unmet.key).ends_with("." + path.substr(path.rfind('.') + 1));
        };
        return std::ranges::any_of(needs_of(file.setup), refuses) ||
               std::ranges::any_of(unsupported_settings(file.setup), ignores);
    });
}

bool is_named(const LoadedScenario& file, const Selection& selection) {
    if (has_ignored_setting(file) || !lost_need(origin_of(file.text), file.setup.system).empty())
        return true;
    const std::string stem = std::filesystem::path(file.file).stem();
    return std::ranges::any_of(selection.paths, [&](const std::string& path) {
        std::error_code none;
        return path == file.file || (std::filesystem::path(path).stem() == stem &&
                                     !std::filesystem::is_directory(path, none));
    });
}

// The variants that the limits of this file are for, as scenarios of their own.
std::optional<Error> add_variants(const Engine& engine, const LoadedScenario& file,
                                  Selected* selected) {
    for (const MeasureSetup::Variant& variant : file.variants_with_limits) {
        LoadedScenario whole{.file = file.file,
                             .text = text_of(engine, *selected, 0),
                             .setup = selected->setup.value()};
        auto all = varied(engine, {std::move(whole)}, {.settings = variant.settings});
        if (!all.ok()) return all.error();
        LoadedScenario& changed = all.value().front();
        selected->variants.push_back({.name = selected->name + ",variant=" + variant.name,
                                      .file = file.file,
                                      .words = selected->words + changed.options,
                                      .text = std::move(changed.text),
                                      .setup = std::move(changed.setup),
                                      .known = selected->known});
    }
    return std::nullopt;
}

Result<SelectedScenarios> load_matrix(const Engine& engine, const Selection& selection,
                                      const std::vector<LoadedScenario>& files,
                                      SelectedScenarios out) {
    if (selection.row && files.size() != 1) {
        return Error{fmt::format("--row is for one scenario, but there are {}; name one file",
                                 files.size())};
    }
    for (const LoadedScenario& file : files) {
        Setup setup = file.setup;
        for (std::string& factor : factors_against_settings(engine, file))
            setup.matrix_leave_out.push_back(std::move(factor));
        std::vector<MatrixRow> rows = engine.matrix(setup);
        if (selection.row && *selection.row > rows.size()) {
            return Error{fmt::format("--row {}: the matrix of {} has rows 1 to {}", *selection.row,
                                     file.setup.name, rows.size())};
        }
        if (selection.row) rows = {rows[*selection.row - 1]};
        out.head += fmt::format("scenario {} ({}), option matrix:\n{}", file.setup.name, file.file,
                                engine.table(rows));
        for (MatrixRow& row : rows) {
            out.scenarios.push_back(
                {.name = row.setup.name,
                 .file = file.file,
                 .words = fmt::format("{}{} --matrix --row {}", path_word(file.file), file.options,
                                      row.number),
                 .text = std::nullopt,
                 .setup = std::move(row.setup),
                 .seeds = file.seeds,
                 .recorded_seed = file.recorded_seed,
                 .known = file.setup.known_failures,
                 .is_named = is_named(file, selection)});
            if (auto error = add_variants(engine, file, &out.scenarios.back())) return *error;
        }
    }
    return out;
}

// What the options add to the known failures of a scenario.
std::vector<KnownFailure> added_by(const KnownOptions& options,
                                   const std::vector<KnownFailure>& own) {
    std::vector<KnownFailure> added = options.failures;
    if (options.end_runs) added.insert(added.end(), own.begin(), own.end());
    for (KnownFailure& failure : added) failure.ends_run |= options.end_runs;
    std::erase_if(added, [&](const KnownFailure& failure) {
        return std::ranges::find(own, failure) != own.end();
    });
    return added;
}

// A file elsewhere has no name that could be found. To know this is much cheaper than to look for
// it.
bool is_in_library(const std::string& file) {
    const std::vector<std::string> libraries = scenario_libraries();
    return !file.empty() &&
           std::any_of(libraries.begin(), libraries.end(), [&](const auto& folder) {
               const std::string beginning = std::filesystem::absolute(folder).string() + "/";
               return std::filesystem::absolute(file).string().starts_with(beginning);
           });
}

std::optional<Error> apply_origins(Runner& runner, std::vector<LoadedScenario>* files) {
    for (const LoadedScenario& file : *files) {
        if (auto error = apply_checks(runner, origin_of(file.text), file.file)) return error;
    }
    return apply_libraries(runner, files, true);
}

// The swarm also prints scenarios that have never failed. One that was shrunk has a seed.
bool is_saved_failure(const LoadedScenario& file) {
    ScenarioOrigin origin = origin_of(file.text);
    origin.swarm &= !file.setup.seeds.empty();
    origin.executable = {};
    return file.recorded_seed || (origin != ScenarioOrigin() && !is_in_library(file.file));
}

// A library has lost a fault that it had when it failed, so a pass does not show that it is cured.
// Clocks do not count, because earlier releases drew them also for libraries that they never reach.
void doubt_without_faults(const LoadedScenario& file, std::vector<Requirement>* results) {
    const ScenarioOrigin origin = origin_of(file.text);
    if (file.setup.is_from_file || (origin.system.empty() && origin.executable.command.empty()))
        return;
    for (const Unmet& lost : file.setup.system.left_out) {
        if (lost.kind != RequirementKind::OfFault || lost.key.starts_with("clock")) continue;
        results->push_back({RequirementKind::OfFile, file.setup.name, file.file, lost.key,
                            Requirement::State::Open,
                            "it failed with " + lost.key + ", which this library lacks"});
    }
}

// Leaves out the scenarios that this application, or servers of a library, cannot take part in. An
// error if none is left.
std::optional<Error> leave_out(const Engine& engine, const Selection& selection,
                               std::vector<LoadedScenario>* files, SelectedScenarios* out) {
    const std::size_t all = files->size();
    std::string example;
    std::erase_if(*files, [&](const LoadedScenario& file) {
        const std::string need = engine.need_of(file.setup);
        if (need.empty()) doubt_without_faults(file, &out->skipped);
        if (need.empty()) return false;
        const bool is_owed = selection.strict_skipped || is_named(file, selection) ||
                             (is_saved_failure(file) && !engine.system().real);
        example = fmt::format("{} needs {}", file.setup.name, need);
        out->head += fmt::format("left out: {}\n", example);
        out->skipped.push_back(
            {.scenario = file.setup.name,
             .file = file.file,
             .name = "left out",
             .state = is_owed ? Requirement::State::Open : Requirement::State::Waived,
             .message = "left out: it needs " + need});
        return true;
    });
    if (files->empty()) return Error{fmt::format("nothing can run here: {}", example)};
    if (files->size() == all) return std::nullopt;
    out->unfit = all - files->size();
    out->unfit_words = fmt::format("{} of {} scenarios are left out", out->unfit, all);
    return std::nullopt;
}

void mark_unchecked(const std::vector<LoadedScenario>& files, KnownFailures* known) {
    known->set_checked([&](const KnownFailures::Declared& each) {
        return std::ranges::any_of(files, [&](const LoadedScenario& file) {
            return (each.file.empty() || each.file == file.file) &&
                   can_check(file.setup.system.can(), each.failure.rule);
        });
    });
}

void tell_other_files(const std::vector<std::string>& files, SelectedScenarios* out) {
    if (files.empty()) return;
    for (const std::string& file : files)
        out->head += fmt::format("left out: {} is no scenario file\n", printable(file));
    const std::string words =
        fmt::format("{} left out, {}{}; scenario files end in .textproto",
                    counted(files.size(), "other file is", "other files are"),
                    files.size() == 1 ? "" : "such as ", printable(files.front()));
    for (const std::string& line : wrapped(words, kScreenColumns)) out->left_out += line + "\n";
}

}  // namespace

// They are also added to the text, so that the folder of a failure needs no option.
void add_known(const KnownOptions& options, LoadedScenario* file, KnownFailures* all) {
    std::vector<KnownFailure>& own = file->setup.known_failures;
    for (const KnownFailure& failure : own) all->declare(failure, file->file);
    const std::vector<KnownFailure> added = added_by(options, own);
    own.insert(own.end(), added.begin(), added.end());
    if (!added.empty()) file->text += "\n" + text_of(added);
    file->options += words_of(options);
}

std::string words_of(const KnownOptions& known) {
    std::string out;
    for (const KnownFailure& failure : known.failures) {
        out += " --known-failure " + shell_quoted(words_of(failure));
    }
    return known.end_runs ? out + " --end-at-known" : out;
}

std::string words_of(const Selection& selection) {
    if (selection.swarm) return "--swarm" + words_of(selection.known);
    std::string out;
    for (const std::string& path : selection.paths) {
        out += (out.empty() ? "" : " ") + path_word(path);
    }
    for (const std::string& each : selection.filter.wanted)
        out += " --filter=" + shell_quoted(each);
    for (const std::string& each : selection.filter.unwanted)
        out += " --exclude=" + shell_quoted(each);
    out += words_of(selection.changes) + words_of(selection.known);
    if (selection.matrix) out += " --matrix";
    if (selection.row) out += fmt::format(" --row {}", *selection.row);
    return out;
}

Result<SelectedScenarios> load_selection(Runner& runner, const Selection& selection) {
    SelectedScenarios out;
    if (selection.swarm && !selection.changes.empty()) {
        return Error{
            "--set and --vary change scenario files, and the swarm has none; 'run --swarm --seed N "
            "--print-scenario' makes one"};
    }
    const std::vector<KnownFailure> of_all = added_by(selection.known, {});
    for (const KnownFailure& failure : of_all) out.known.declare(failure, "");
    if (selection.swarm || selection.is_for_other_builds) {
        if (auto error = apply_options(runner)) return *error;
    }
    if (selection.swarm) {
        out.known.set_checked([&](const KnownFailures::Declared& each) {
            return can_check(runner.engine().system().can(), each.failure.rule);
        });
        out.head = "scenarios drawn by the swarm\n";
        out.scenarios.push_back({.name = kSwarmName,
                                 .file = "",
                                 .words = words_of(selection),
                                 .text = std::nullopt,
                                 .setup = std::nullopt,
                                 .known = of_all});
        return out;
    }
    Result<LoadedScenarios> loaded =
        load_scenarios(runner.engine(), selection.paths, selection.filter);
    if (!loaded.ok()) return loaded.error();
    auto changed = varied(runner.engine(), std::move(loaded.value().scenarios), selection.changes);
    if (!changed.ok()) return changed.error();
    std::vector<LoadedScenario>& files = changed.value();
    if (auto error = selection.is_for_other_builds ? std::nullopt : apply_origins(runner, &files))
        return *error;
    const Engine& engine = runner.engine();
    if (const auto error = leave_out(engine, selection, &files, &out)) return *error;
    tell_other_files(loaded.value().other_files, &out);
    if (const std::size_t count = loaded.value().filtered_out; count > 0) {
        out.left_out += counted(count, "scenario is", "scenarios are") + " left out by name\n";
    }
    for (LoadedScenario& file : files) add_known(selection.known, &file, &out.known);
    mark_unchecked(files, &out.known);
    if (selection.matrix) return load_matrix(engine, selection, files, std::move(out));
    for (LoadedScenario& file : files) {
        const std::string name = file.setup.name;
        const std::vector<KnownFailure> known = file.setup.known_failures;
        const bool is_required = is_named(file, selection) || file.recorded_seed;
        out.scenarios.push_back({.name = name,
                                 .file = file.file,
                                 .words = path_word(file.file) + file.options,
                                 .text = std::move(file.text),
                                 .setup = std::move(file.setup),
                                 .seeds = file.seeds,
                                 .recorded_seed = file.recorded_seed,
                                 .known = known,
                                 .is_named = is_required});
        if (auto error = add_variants(engine, file, &out.scenarios.back())) return *error;
    }
    if (out.scenarios.size() == 1) {
        out.head += fmt::format("scenario {} ({})\n", out.scenarios[0].name, out.scenarios[0].file);
        return out;
    }
    out.head += fmt::format("scenarios {} of", out.scenarios.size());
    for (const std::string& path : selection.paths) out.head += " " + path;
    out.head += "\n";
    return out;
}

Selected with_limit(Selected scenario, const std::string& limit) {
    const std::string setting = "measure.limit=" + limit;
    scenario.setup.value().measure.limits = {limit};
    scenario.variants.clear();
    scenario.name += "," + setting;
    scenario.words += words_of(ScenarioChanges{.settings = {setting}});
    scenario.text.reset();
    return scenario;
}

std::vector<uint64_t> default_seeds(const Selected& selected) {
    if (!selected.recorded_seed) return selected.seeds;
    std::vector seeds = {*selected.recorded_seed};
    const uint64_t sample = selected.setup ? selected.setup->sample.seeds : 0;
    for (uint64_t seed = 1; seed <= sample; ++seed) {
        if (seed != seeds.front()) seeds.push_back(seed);
    }
    return seeds;
}

std::string short_words_of(const Engine& engine, const Selected& selected) {
    const std::string path = path_word(selected.file);
    if (!is_in_library(selected.file) || !selected.words.starts_with(path)) return selected.words;
    const std::string name = std::filesystem::path(selected.file).stem().string();
    const auto found = engine.find({name});
    std::error_code failed;
    if (!found.ok() || found.value().size() != 1 ||
        !std::filesystem::equivalent(found.value()[0], selected.file, failed)) {
        return selected.words;
    }
    return path_word(name) + selected.words.substr(path.size());
}

Session session_of(const Runner& runner, const Selected& scenario, const Setup& setup,
                   const RunRecord& record) {
    Session session = runner.new_session();
    session.story = setup.story;
    session.planned = 1;
    RunEntry entry{.file = scenario.file,
                   .selection = short_words_of(runner.engine(), scenario),
                   .record = record,
                   .wall = {}};
    entry.record.scenario = scenario.name;
    for (const KnownFailure& failure : setup.known_failures) session.known.declare(failure, "");
    Tally tally = tally_of_one_run(scenario);
    tally.add(0, record);
    session.requirements = tally.requirements(true, &session.known);
    add_run(session, std::move(entry));
    complete(session, {});
    return session;
}

Setup setup_of(const Engine& engine, const Selected& selected, uint64_t seed) {
    if (selected.setup) return *selected.setup;
    Setup drawn = engine.draw(seed);
    drawn.known_failures = selected.known;
    return drawn;
}

std::string text_of(const Engine& engine, const Selected& selected, uint64_t seed) {
    return selected.text ? *selected.text : engine.print(setup_of(engine, selected, seed));
}

std::string saved_text(const Runner& runner, const Selected& selected, const RunRecord& record,
                       std::string text) {
    ScenarioOrigin origin = origin_of_run(
        runner, selected.setup ? selected.setup->system : runner.engine().system(), record);
    origin.swarm = !selected.setup || origin_of(selected.text.value_or("")).swarm;
    if (!runner.engine().conformance()) text = with_setting(text, "conformance=false").value();
    return with_origin(std::move(text), origin);
}

std::string text_for_other_builds(const Engine& engine, const Selected& selected, uint64_t seed) {
    Setup setup = setup_of(engine, selected, seed);
    if (setup.seeds.empty() && setup.sample.seeds == 0)
        return with_origin(text_of(engine, selected, seed), {});
    setup.seeds.clear();
    setup.sample = {};
    return engine.print(setup);
}

// Of the linker's build id, which stays when the program is stripped. Zero if it has none.
static uint64_t digest_of_program() {
    static constexpr std::string_view kBuildId("\3\0\0\0GNU\0", 8);  // the note's type and name
    uint64_t digest = 0;
    const auto read_notes = [](dl_phdr_info* program, std::size_t, void* result) {
        for (const ElfW(Phdr) & part : std::span(program->dlpi_phdr, program->dlpi_phnum)) {
            if (part.p_type != PT_NOTE) continue;
            const std::string_view notes(
                // NOLINTNEXTLINE(performance-no-int-to-ptr): the loader gives a number.
                reinterpret_cast<const char*>(program->dlpi_addr + part.p_vaddr), part.p_memsz);
            if (notes.find(kBuildId) != notes.npos)
                *static_cast<uint64_t*>(result) = hash_bytes(notes);
        }
        return 1;  // the program comes before its libraries
    };
    ::dl_iterate_phdr(read_notes, &digest);
    return digest;
}

void stamp(const Runner& runner, const std::vector<Selected>& scenarios, Session* session) {
    session->tested = runner.digest_of_tested();
    session->program_digest = digest_of_program();
    session->source_folder = hash_bytes(__FILE__);
    for (const Selected& scenario : scenarios) {
        if (!scenario.setup) continue;  // the build alone decides what the swarm draws
        session->scenario_texts[scenario.name] = hash_bytes(text_of(runner.engine(), scenario, 0));
    }
}

}  // namespace wavetank
