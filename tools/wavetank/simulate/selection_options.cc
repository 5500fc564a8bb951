// Reads the words and options that select scenarios.
#include "tools/wavetank/simulate/selection_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "scenarios/language/fields/setup_fields.h"

namespace wavetank {
namespace {

std::string without_outer_blanks(const std::string& text) {
    const std::size_t first = text.find_first_not_of(" \t");
    if (first == std::string::npos) return "";
    return text.substr(first, text.find_last_not_of(" \t") + 1 - first);
}

// Sorted, so that the order of the options makes no other scenario of a file.
Result<KnownOptions> read_known(const Arguments& given) {
    KnownOptions known{.end_runs = given.has("end-at-known")};
    for (const std::string& text : all_values(given, "known-failure")) {
        const std::size_t colon = text.find(':');
        KnownFailure failure{.rule = without_outer_blanks(text.substr(0, colon))};
        if (colon != std::string::npos)
            failure.message = without_outer_blanks(text.substr(colon + 1));
        std::optional<Error> mistake = mistake_in(failure);
        if (!mistake && colon != std::string::npos && failure.message.empty()) {
            mistake = Error{"the message after the colon is missing"};
        }
        if (mistake) return Error{fmt::format("--known-failure '{}': {}", text, mistake->message)};
        if (std::ranges::count(known.failures, failure) == 0) known.failures.push_back(failure);
    }
    std::ranges::sort(known.failures, {}, [](const KnownFailure& each) { return words_of(each); });
    return known;
}

bool is_a_seed(const std::string& word) {
    std::error_code none;
    return read_number("", word).ok() && !std::filesystem::exists(word, none);
}

}  // namespace

std::vector<std::string> all_values(const Arguments& given, const std::string& option) {
    return given.has(option) ? given.options.at(option) : std::vector<std::string>();
}

ScenarioChanges read_changes(const Arguments& given) {
    return {.settings = all_values(given, "set"), .variations = all_values(given, "vary")};
}

Result<NameFilter> read_filter(const Arguments& given) {
    NameFilter filter{all_values(given, "filter"), all_values(given, "exclude")};
    if (std::ranges::count(filter.wanted, "") + std::ranges::count(filter.unwanted, "") > 0) {
        return Error{"--filter and --exclude need a part of a name, but one of them is empty"};
    }
    return filter;
}

Result<Selection> read_selection(const Arguments& given, std::vector<std::string> paths) {
    Selection selection;
    selection.paths = std::move(paths);
    selection.swarm = given.has("swarm");
    selection.matrix = given.has("matrix");
    selection.changes = read_changes(given);
    const Result<NameFilter> filter = read_filter(given);
    if (!filter.ok()) return filter.error();
    selection.filter = filter.value();
    const Result<KnownOptions> known = read_known(given);
    if (!known.ok()) return known.error();
    selection.known = known.value();
    for (const char* of_files : {"matrix", "filter", "exclude"}) {
        if (auto error = exclusive(given, "swarm", of_files)) return *error;
    }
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

Result<ChosenRun> read_chosen_run(const Arguments& given) {
    ChosenRun run;
    const bool swarm = given.has("swarm");
    std::vector<std::string> words = given.words;
    if (given.has("seed")) {
        if (auto error = read_option(given, "seed", &run.seed.emplace())) return *error;
        if (!words.empty() && is_a_seed(words[0])) {
            return Error{fmt::format("there are two seeds: {} and --seed {}", words[0], *run.seed)};
        }
    } else if (words.size() == 2 && is_a_seed(words[1]) && !is_a_seed(words[0])) {
        return Error{fmt::format("write --seed {} for the seed", words[1])};
    } else if (words.size() == (swarm ? 1 : 2)) {
        const Result<uint64_t> seed = read_number("the seed", words[0]);
        if (!seed.ok()) return seed.error();
        run.seed = seed.value();
        words.erase(words.begin());
    } else if (swarm) {
        return Error{fmt::format("give a seed; there are {} words", words.size())};
    } else if (words.size() == 1 && is_a_seed(words[0])) {
        return Error{fmt::format(
            "seed {0} of which scenario? Write 'SCENARIO --seed {0}' or '--swarm --seed {0}'",
            words[0])};
    }
    if (!swarm && words.empty()) {
        return Error{"which run? Write SCENARIO --seed N, or a folder that 'run --out' wrote"};
    }
    if (words.size() > 1) {
        return Error{
            fmt::format("give a seed and a scenario file, or a folder that 'run --out' wrote; "
                        "there are {} words",
                        words.size())};
    }
    Result<Selection> selection = read_selection(given, std::move(words));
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
    const std::vector<uint64_t> own = default_seeds(scenario);
    if (!run->seed && own.empty()) {
        return Error{
            fmt::format("which seed? '{}' is in no folder that 'run --out' wrote, and has no "
                        "field 'seed'; give --seed N",
                        scenario.file)};
    }
    if (!run->seed) run->seed = own.front();
    return scenario;
}

}  // namespace wavetank
