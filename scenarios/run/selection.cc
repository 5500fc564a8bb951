// Files are loaded once. Each row of a matrix is a setup derived from them. Scenarios of the swarm
// are created when they are needed.
#include "scenarios/run/selection.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/text.h"
#include "reports/session.h"
#include "scenarios/run/scenario_libraries.h"
#include "tools/wavetank/simulate/system_option.h"

namespace wavetank {
namespace {

Result<SelectedScenarios> load_matrix(const Engine& engine, const Selection& selection,
                                      const std::vector<LoadedScenario>& files) {
    if (selection.row && files.size() != 1) {
        return Error{fmt::format("--row is for one scenario, but there are {}; name one file",
                                 files.size())};
    }
    SelectedScenarios out;
    for (const LoadedScenario& file : files) {
        std::vector<MatrixRow> rows = engine.matrix(file.setup);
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
                 .words = fmt::format("{} --matrix --row {}", shell_quoted(file.file), row.number),
                 .text = std::nullopt,
                 .setup = std::move(row.setup),
                 .seed = file.seed});
        }
    }
    return out;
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

// Leaves out the scenarios that this application, or servers of a library, cannot take part in. An
// error if none is left.
std::optional<Error> leave_out(const Engine& engine, std::vector<LoadedScenario>* files,
                               SelectedScenarios* out) {
    const std::size_t all = files->size();
    std::string example;
    std::erase_if(*files, [&](const LoadedScenario& file) {
        const std::string need = engine.need_of(file.setup);
        if (need.empty()) return false;
        example = fmt::format("{} needs {}", file.setup.name, need);
        out->head += fmt::format("left out: {}\n", example);
        return true;
    });
    if (files->empty()) return Error{fmt::format("nothing can run here: {}", example)};
    if (files->size() == all) return std::nullopt;
    const std::string words =
        fmt::format("{} of {} scenarios are left out (--details names them); for example, {}",
                    all - files->size(), all, example);
    for (const std::string& line : wrapped(words, kScreenColumns)) out->left_out += line + "\n";
    return std::nullopt;
}

}  // namespace

std::string words_of(const Selection& selection) {
    if (selection.swarm) return "--swarm";
    std::string out;
    for (const std::string& path : selection.paths) {
        out += (out.empty() ? "" : " ") + shell_quoted(path);
    }
    if (selection.matrix) out += " --matrix";
    if (selection.row) out += fmt::format(" --row {}", *selection.row);
    return out;
}

Result<Selection> read_selection(const Arguments& given, std::vector<std::string> paths) {
    Selection selection;
    selection.paths = std::move(paths);
    selection.swarm = given.has("swarm");
    selection.matrix = given.has("matrix");
    if (auto error = exclusive(given, "swarm", "matrix")) return *error;
    if (selection.swarm && !selection.paths.empty()) {
        return Error{
            fmt::format("--swarm draws its scenarios from the seeds; leave '{}' out, or "
                        "--swarm",
                        selection.paths.front())};
    }
    if (!selection.swarm && selection.paths.empty()) {
        return Error{"which scenario? Give a file or a folder, or --swarm"};
    }
    if (!given.has("row")) return selection;
    if (!selection.matrix) return Error{"--row needs --matrix, whose row it is"};
    const auto row = read_number("--row", given.text("row"), {.min = 1, .max = UINT32_MAX});
    if (!row.ok()) return row.error();
    selection.row = static_cast<uint32_t>(row.value());
    return selection;
}

Result<SelectedScenarios> load_selection(const Engine& engine, const Selection& selection) {
    SelectedScenarios out;
    if (selection.swarm) {
        out.head = "scenarios drawn by the swarm\n";
        out.scenarios.push_back({.name = "swarm",
                                 .file = "",
                                 .words = "--swarm",
                                 .text = std::nullopt,
                                 .setup = std::nullopt,
                                 .seed = std::nullopt});
        return out;
    }
    Result<std::vector<LoadedScenario>> files = load_scenarios(engine, selection.paths);
    if (!files.ok()) return files.error();
    if (const auto error = leave_out(engine, &files.value(), &out)) return *error;
    if (selection.matrix) return load_matrix(engine, selection, files.value());
    for (LoadedScenario& file : files.value()) {
        const std::string name = file.setup.name;
        out.scenarios.push_back({.name = name,
                                 .file = file.file,
                                 .words = shell_quoted(file.file),
                                 .text = std::move(file.text),
                                 .setup = std::move(file.setup),
                                 .seed = file.seed});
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

Result<ChosenRun> read_chosen_run(const Arguments& given) {
    ChosenRun run;
    const bool swarm = given.has("swarm");
    const std::size_t words = given.words.size();
    if (!swarm && words == 1 && read_number("", given.words[0]).ok() &&
        !std::filesystem::exists(given.words[0])) {
        return Error{fmt::format(
            "seed {0} of which scenario? Write '{0} SCENARIO' or '{0} --swarm'", given.words[0])};
    }
    if (!swarm && words == 0) {
        return Error{"which run? Write SEED SCENARIO, or a folder that 'run --out' wrote"};
    }
    if (swarm ? words != 1 : words > 2) {
        return Error{fmt::format(
            "give a seed{}; there are {} words",
            swarm ? "" : " and a scenario file, or a folder that 'run --out' wrote", words)};
    }
    const bool has_seed = swarm || words == 2;
    if (has_seed) {
        const Result<uint64_t> seed = read_number("the seed", given.words[0]);
        if (!seed.ok()) return seed.error();
        run.seed = seed.value();
    }
    Result<Selection> selection =
        read_selection(given, {given.words.begin() + (has_seed ? 1 : 0), given.words.end()});
    if (!selection.ok()) return selection.error();
    run.selection = std::move(selection.value());
    return run;
}

Result<Selected> the_scenario(const SelectedScenarios& selected, ChosenRun* run) {
    if (selected.scenarios.size() != 1) {
        return Error{fmt::format("there are {} scenarios to choose from; name one file{}",
                                 selected.scenarios.size(),
                                 run->selection.matrix ? " and one --row" : "")};
    }
    const Selected& scenario = selected.scenarios[0];
    if (!run->seed && !scenario.seed) {
        return Error{
            fmt::format("which seed? '{}' is in no folder that 'run --out' wrote; give the "
                        "seed before it",
                        scenario.file)};
    }
    if (!run->seed) run->seed = scenario.seed;
    return scenario;
}

std::string short_words_of(const Engine& engine, const Selected& selected) {
    const std::string path = shell_quoted(selected.file);
    if (!is_in_library(selected.file) || !selected.words.starts_with(path)) return selected.words;
    const std::string name = std::filesystem::path(selected.file).stem().string();
    const auto found = engine.find({name});
    std::error_code failed;
    if (!found.ok() || found.value().size() != 1 ||
        !std::filesystem::equivalent(found.value()[0], selected.file, failed)) {
        return selected.words;
    }
    return shell_quoted(name) + selected.words.substr(path.size());
}

Session session_of(const Program& program, const Selected& scenario, const Setup& setup,
                   const RunRecord& record) {
    Session session;
    session.program = program.name;
    session.system = words_of(program.engine->system());
    session.story = setup.story;
    session.timeout = seconds(120);
    session.planned = 1;
    RunEntry entry{.file = scenario.file,
                   .selection = short_words_of(*program.engine, scenario),
                   .record = record,
                   .wall = {}};
    entry.record.scenario = scenario.name;
    add_run(session, std::move(entry));
    complete(session, {});
    return session;
}

Setup setup_of(const Engine& engine, const Selected& selected, uint64_t seed) {
    return selected.setup ? *selected.setup : engine.draw(seed);
}

std::string text_of(const Engine& engine, const Selected& selected, uint64_t seed) {
    return selected.text ? *selected.text : engine.print(setup_of(engine, selected, seed));
}

}  // namespace wavetank
