// Two names are one file if they lead to the same inode.
#include "tools/wavetank/base/output_options.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>
#include <utility>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/base/report_stand_ins.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr const Option* kInputOptions[] = {&option::kBaseline,
                                           &option::kClientExec,
                                           &option::kExec,
                                           &option::kCalibration,
                                           &option::kCluster,
                                           &option::kCompare,
                                           &option::kCompareEventDigests,
                                           &option::kPlan,
                                           &option::kSet,
                                           &option::kSystem,
                                           &option::kUpgrade};

bool is_same(const fs::path& one, const fs::path& other) {
    std::error_code missing;
    return fs::equivalent(one, other, missing);
}

// What commands read below a folder: the files of a failure, and recordings.
bool is_read_below(const fs::path& folder, const fs::path& file) {
    std::error_code missing;
    const fs::path real = fs::canonical(file, missing);
    const auto is_there = [&](const char* name) {
        return fs::exists(real.parent_path() / name, missing);
    };
    const bool is_of_failure =
        is_there("record.json") && is_there("scenario.textproto") &&
        (real.filename() == "record.json" || real.filename() == "scenario.textproto" ||
         real.filename() == "events.digests");
    if (!is_of_failure && real.extension() != ".rec") return false;
    for (fs::path above = real; above.has_relative_path();) {
        above = above.parent_path();
        if (is_same(above, folder) ||
            (is_of_failure && is_same(above / "scenario.textproto", folder)))
            return true;
    }
    return false;
}

bool is_part_in(const std::string& folder, const std::string& file) {
    std::error_code missing;
    for (const fs::directory_entry& each : fs::directory_iterator(folder, missing)) {
        if (each.path().extension() == ".json" && is_same(each, file)) return has_own_runs(file);
    }
    return false;
}

// A value may be a list of files, or a command.
void add_with_parts(std::string value, std::vector<std::string>* inputs) {
    inputs->push_back(value);
    std::ranges::replace(value, ',', ' ');
    std::istringstream parts(value);
    for (std::string part; parts >> part;) inputs->push_back(part);
}

// Nothing if the command decides that, because the kind depends on more than the option.
std::optional<OutputKind> kind_written_by(std::string_view command, const Option* option) {
    if (option == &option::kJson && command == "measure") return OutputKind::TableOfMeasure;
    if (option == &option::kJson && command == "bench") return OutputKind::TableOfBench;
    if (option == &option::kJson) return OutputKind::Json;
    if (option == &option::kJunit) return OutputKind::Junit;
    if (option == &option::kHtml) return OutputKind::Page;
    if (option == &option::kTrace) return OutputKind::Trace;
    if (option == &option::kDigests) return OutputKind::Digests;
    if (option == &option::kWriteEventDigests) return OutputKind::EventDigests;
    if (option == &option::kTo && command == "calibrate") return OutputKind::Calibration;
    return std::nullopt;
}

}  // namespace

bool is_input(const CommandTable& table, const Arguments& given, const std::string& path) {
    std::vector<std::string> inputs = given.words;
    for (const std::vector<std::string>& verb : verbs_of(table)) {
        if (!inputs.empty() && inputs.front() == verb.front()) inputs.erase(inputs.begin());
    }
    for (const Option* each : kInputOptions) {
        if (!each->in(given)) continue;
        inputs.insert(inputs.end(), given.options.at(each->name).begin(),
                      given.options.at(each->name).end());
    }
    for (const std::string& value : std::exchange(inputs, {})) add_with_parts(value, &inputs);
    const std::string_view command = table.name;
    const auto reads = [&](const std::string& word) {
        const bool is_in_place = command == "shrink" && std::ranges::count(given.words, word) > 0;
        return (!is_in_place && is_same(word == "-" ? "/dev/stdin" : word, path)) ||
               is_read_below(word, path) ||
               (word.starts_with('@') && is_same(word.substr(1), path));
    };
    const auto merges = [&](const std::string& folder) {
        return command == "hunt" ? is_same(fs::path(folder) / "hunt.db", path)
                                 : is_part_in(folder, path);
    };
    return std::ranges::any_of(inputs, reads) ||
           std::ranges::any_of(option::kMergeAll.all(given), merges);
}

std::optional<Error> check_outputs(const CommandTable& table, const Arguments& given) {
    std::map<fs::path, const char*> written_by;
    for (const CommandRow& row : outputs_of(table)) {
        const char* const name = row.option->name;
        const std::string path = row.option->text(given);
        if (path == "-") {
            if (std::string_view(name) == option::kJson.name) continue;
            return Error{
                fmt::format("--{} needs a file; for standard output write /dev/stdout", name)};
        }
        const Result<FileDestination> place = follow_links(path);
        // Devices and pipes take several results. The command reports a path that it cannot use.
        if (path.empty() || !place.ok() || place.value().is_stream) continue;
        std::error_code missing;
        const fs::path file = fs::weakly_canonical(fs::absolute(place.value().path), missing);
        for (const auto& [other, by] : written_by) {
            if (std::string_view(by) == name || (other != file && !is_same(other, file))) continue;
            return Error{fmt::format("--{} and --{} would both write '{}'; give each its own file",
                                     by, name, printable(path))};
        }
        written_by.emplace(file, name);
        if (!fs::exists(file, missing)) continue;
        const char* why = row.guard != nullptr ? row.guard(path) : nullptr;
        if (why == nullptr && is_input(table, given, path)) why = "is an input of this command";
        const std::string writer = fmt::format("--{}", name);
        if (why != nullptr) return replacement_error(writer, path, why);
        const std::optional<OutputKind> kind = kind_written_by(table.name, row.option);
        if (auto error = kind ? refuse_other_kind(writer, path, *kind) : std::nullopt) return error;
    }
    return std::nullopt;
}

}  // namespace wavetank
