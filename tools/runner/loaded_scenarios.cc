// Reads the files, and gives scenarios with the same name different ones.
#include "tools/runner/loaded_scenarios.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <iostream>
#include <map>
#include <set>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/text/text_file.h"
#include "reports/stored/failure_folder.h"
#include "scenarios/language/parse.h"

namespace wavetank {
namespace {

// What follows the '#' of a comment in this line; empty if it has none.
std::string_view comment_in(std::string_view line) {
    if (line.find('#') == std::string_view::npos) return {};
    char quote = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char c = line[i];
        if (quote == 0 && c == '#') return line.substr(i + 1);
        if (quote != 0 && c == '\\') {
            ++i;
        } else if (c == quote) {
            quote = 0;
        } else if (quote == 0 && (c == '"' || c == '\'')) {
            quote = c;
        }
    }
    return {};
}

// Releases without the field `seed` wrote "# Fails with seed 18". Editors may have changed its
// place, its blanks, its letter case or the line ends.
std::vector<uint64_t> seeds_in_comments(const std::string& text) {
    constexpr std::string_view kMark = "failswithseed";
    std::vector<uint64_t> seeds;
    for (const std::string_view line : lines_of(text)) {
        const std::string_view comment = comment_in(line);
        const std::size_t digits = std::min(comment.find_first_of("0123456789"), comment.size());
        std::string letters;
        for (const char c : comment.substr(0, digits)) {
            const auto byte = static_cast<unsigned char>(c);
            if (std::isalpha(byte) != 0) letters += static_cast<char>(std::tolower(byte));
        }
        uint64_t seed = 0;
        const auto read =
            std::from_chars(comment.data() + digits, comment.data() + comment.size(), seed);
        if (letters == kMark && read.ec == std::errc()) seeds.push_back(seed);
    }
    return seeds;
}

// Earlier releases saved the origin in a comment, or in the other files of a failure's folder.
std::string with_origin_as_block(std::string text, const std::optional<FailedRun>& run) {
    ScenarioOrigin origin = origin_of(text);
    if (run && origin.directory.empty()) {
        for (std::size_t i = 0; i < run->words.size(); ++i) {
            origin.real |= run->words[i] == "--real";
            if (i > 0 && run->words[i - 1] == "--system") origin.system = run->words[i];
            if (i > 0 && run->words[i - 1] == "--upgrade") origin.upgrade = run->words[i];
        }
        origin.check_determinism |= run->was_not_repeatable;
    }
    return origin == ScenarioOrigin() ? text : with_origin(std::move(text), origin);
}

// Adds the files below `folder` that are not in `seen`, which has canonical paths. Those of a
// failure's folder belong to its scenario.
void add_other_files(const std::filesystem::path& folder, std::set<std::filesystem::path>* seen,
                     std::vector<std::string>* others) {
    namespace fs = std::filesystem;
    std::error_code failed;  // Engine::find has reported a folder that cannot be listed
    if (fs::exists(folder / kRecordFile, failed) && fs::exists(folder / kScenarioFile, failed))
        return;
    for (fs::directory_iterator at(folder, failed), end; !failed && at != end;
         at.increment(failed)) {
        std::error_code broken_link;
        const fs::path real = fs::canonical(at->path(), broken_link);
        if (at->path().filename().string().starts_with('.')) continue;
        if (!broken_link && !seen->insert(real).second) continue;
        if (at->is_directory(broken_link)) {
            add_other_files(at->path(), seen, others);
        } else {
            others->push_back(at->path().string());
        }
    }
}

std::vector<std::string> other_files_in(const std::vector<std::string>& paths,
                                        const std::vector<std::string>& files) {
    std::error_code failed;
    std::set<std::filesystem::path> seen;
    std::vector<std::string> others;
    for (const std::string& file : files) seen.insert(std::filesystem::canonical(file, failed));
    for (const std::string& path : paths) {
        if (std::filesystem::is_directory(path, failed)) add_other_files(path, &seen, &others);
    }
    std::sort(others.begin(), others.end());
    return others;
}

// A folder may also hold other files in Protobuf's text format, unless they end in .textproto.
bool is_of_another_program(const std::string& file, std::string_view text,
                           const std::vector<std::string>& paths) {
    const bool was_named = std::find(paths.begin(), paths.end(), file) != paths.end();
    return !was_named && !file.ends_with(".textproto") && text.find("story") == std::string::npos;
}

// Standard input comes last.
Result<std::vector<std::string>> files_at(const Engine& engine, std::vector<std::string> paths) {
    const bool has_input = std::erase(paths, kStandardInput) > 0;
    Result<std::vector<std::string>> files = engine.find(paths);
    if (files.ok() && has_input) files.value().emplace_back(kStandardInput);
    if (files.ok()) return files;
    for (const std::string& path : paths) {
        std::error_code none;
        if (std::filesystem::exists(path, none) || engine.find({path}).ok()) continue;
        for (const char* ending : {".textproto", ".txtpb", ".textpb", ".pbtxt"}) {
            if (!std::filesystem::exists(path + ending, none)) continue;
            return Error{
                fmt::format("there is no file or folder {0}; did you mean {0}{1}?", path, ending)};
        }
    }
    return files;
}

class Filtering {
 public:
    Filtering(const NameFilter& filter, const std::vector<std::string>& files)
        : filter_(filter), unused_(filter.wanted.begin(), filter.wanted.end()) {
        if (files.empty()) return;
        const auto [first, last] = std::ranges::minmax(files);
        const auto shared = std::ranges::mismatch(first, last).in1 - first.begin();
        folder_bytes_ = first.substr(0, static_cast<std::size_t>(shared)).rfind('/') + 1;
    }

    bool takes(const std::string& file, const std::string& name) {
        std::filesystem::path unpacked = file.substr(folder_bytes_);
        if (lower_case(unpacked.extension().string()) == ".gz") unpacked.replace_extension();
        const std::string path = unpacked.replace_extension();
        const auto fits = [&](const std::string& pattern) {
            const std::string anywhere = "*" + pattern + "*";
            const auto is_in = [&](const std::string& text) {
                return ::fnmatch(anywhere.c_str(), text.c_str(), FNM_CASEFOLD) == 0;
            };
            // With the ending, "pro" would fit every file.
            return is_in(name) || is_in(pattern.find('.') == std::string::npos ? path : file);
        };
        std::erase_if(unused_, fits);
        return (filter_.wanted.empty() || std::ranges::any_of(filter_.wanted, fits)) &&
               std::ranges::none_of(filter_.unwanted, fits);
    }

    std::optional<Error> unused_pattern() const {
        if (unused_.empty()) return std::nullopt;
        return Error{fmt::format(
            "--filter '{}' fits no scenario; it takes a part of a name, and may be repeated",
            *unused_.begin())};
    }

 private:
    const NameFilter& filter_;
    std::set<std::string> unused_;
    std::size_t folder_bytes_ = 0;
};

}  // namespace

std::vector<uint64_t> own_seeds(const Setup& setup, const std::string& text) {
    std::vector<uint64_t> named = setup.seeds;
    for (const uint64_t seed : seeds_in_comments(text)) named.push_back(seed);
    for (uint64_t seed = 1; seed <= setup.sample.seeds; ++seed) named.push_back(seed);
    std::vector<uint64_t> seeds;
    std::set<uint64_t> seen;
    for (const uint64_t seed : named) {
        if (seen.insert(seed).second) seeds.push_back(seed);
    }
    return seeds;
}

Result<LoadedScenarios> load_scenarios(const Engine& engine, const std::vector<std::string>& paths,
                                       const NameFilter& filter) {
    const Result<std::vector<std::string>> files = files_at(engine, paths);
    if (!files.ok()) return files.error();
    Filtering filtering(filter, files.value());
    std::vector<std::string> seen;  // scenarios, also those that are filtered out
    std::vector<LoadedScenario> scenarios;
    std::map<std::string, int> uses_of_name;
    std::string mistakes;
    for (const std::string& file : files.value()) {
        const bool is_input = file == kStandardInput;
        Result<std::string> text = read_scenario_file(file);
        Result<Setup> setup =
            text.ok() ? engine.parse(text.value(), is_input ? "stdin" : file) : text.error();
        if (!setup.ok() && text.ok() && is_of_another_program(file, text.value(), paths)) {
            std::cerr << fmt::format(
                "notice: {} is left out: it has no story, so it is no scenario\n", file);
            continue;
        }
        seen.push_back(file);
        if (!filtering.takes(file, setup.ok() ? setup.value().name : "")) continue;
        if (!setup.ok()) {
            mistakes += (mistakes.empty() ? "" : "\n") + setup.error().message;
            continue;
        }
        const Result<std::optional<FailedRun>> failed = recorded_run(file);
        if (!failed.ok()) return failed.error();
        LoadedScenario& scenario = scenarios.emplace_back();
        scenario.file = file;
        scenario.seeds = own_seeds(setup.value(), text.value());
        scenario.text = with_origin_as_block(std::move(text.value()), failed.value());
        scenario.setup = std::move(setup.value());
        if (failed.value()) {
            scenario.setup.name = failed.value()->scenario;
            scenario.recorded_seed = failed.value()->seed;
        }
        ++uses_of_name[scenario.setup.name];
    }
    if (!mistakes.empty()) return Error{std::move(mistakes)};
    if (seen.empty()) return Error{"none of these files is a scenario"};
    if (auto error = filtering.unused_pattern()) return *error;
    if (scenarios.empty()) return Error{"--exclude leaves no scenario"};
    for (LoadedScenario& scenario : scenarios) {
        for (const std::string& notice : scenario.setup.notices) std::cerr << notice << "\n";
        if (uses_of_name[scenario.setup.name] > 1) scenario.setup.name += "@" + scenario.file;
    }
    const std::size_t filtered_out = seen.size() - scenarios.size();
    return LoadedScenarios{std::move(scenarios), other_files_in(paths, seen), filtered_out};
}

}  // namespace wavetank
