// Lists folders in sorted order, because the order of a directory differs between machines.
#include "scenarios/language/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <system_error>

#include "core/base/letters.h"
#include "core/config/suggest.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kEnding = ".textproto";

// Follows links, but walks each folder only once, under its first name in sorted order.
std::optional<Error> walk_folder(const fs::path& folder, std::set<fs::path>& walked,
                                 std::vector<std::string>& found) {
    std::error_code failed;
    const bool is_new = walked.insert(fs::canonical(folder, failed)).second;
    if (!is_new && !failed) return std::nullopt;
    std::set<fs::path> entries;
    fs::directory_iterator at(folder, failed);
    for (; !failed && at != fs::directory_iterator(); at.increment(failed)) entries.insert(*at);
    if (failed) {
        return Error{
            fmt::format("cannot list the folder {}: {}", folder.string(), failed.message())};
    }
    for (const fs::path& entry : entries) {
        if (fs::is_directory(entry, failed)) {
            if (auto error = walk_folder(entry, walked, found)) return error;
        } else if (names_a_scenario(entry) && fs::is_regular_file(entry, failed)) {
            found.push_back(entry.string());
        } else if (names_a_scenario(entry) && !entry.filename().string().starts_with(".#")) {
            // ".#NAME" is the lock of an editor: a link to nothing.
            return Error{fmt::format("{} is no file, or a link to none", entry.string())};
        }
    }
    return std::nullopt;
}

Result<std::vector<std::string>> scenarios_below(const std::string& folder) {
    std::vector<std::string> found;
    std::set<fs::path> walked;
    if (auto error = walk_folder(folder, walked, found)) return *std::move(error);
    if (found.empty()) {
        return Error{fmt::format("the folder {} holds no scenario; a scenario file ends in {}",
                                 folder, kEnding)};
    }
    std::sort(found.begin(), found.end());
    return found;
}

// The shortest path from the working directory, as a person would type it.
std::string shown(const fs::path& path) {
    const fs::path near = fs::proximate(path);
    return (near.empty() || *near.begin() == ".." ? path : near).string();
}

// Suggests up to three names that contain `name`, or the most similar one: "; did you mean a, b or
// c?".
std::string meant(const std::string& name, const std::vector<std::string>& files) {
    if (name.find_first_not_of("0123456789") == std::string::npos) {
        return fmt::format("; is it a seed? Then write --seed {}", name);
    }
    const std::string word = fs::path(name).stem().string();
    std::vector<std::string> stems;
    for (const std::string& file : files) stems.push_back(fs::path(file).stem().string());
    std::vector<std::string> near;
    for (const std::string& stem : stems) {
        if (near.size() < 3 && stem.find(word) != std::string::npos) near.push_back(stem);
    }
    if (near.empty()) near.push_back(nearest(word, stems));
    return near[0].empty() ? "" : fmt::format("; did you mean {}?", list_of(near));
}

// The path of the only scenario or folder with this name in a library.
Result<std::string> find_by_name(const std::string& name,
                                 const std::vector<std::string>& libraries) {
    const std::string missing = fmt::format("there is no file or folder {}", name);
    std::error_code failed;
    const std::string with_ending = name + std::string(kEnding);
    const std::string own =
        fs::is_regular_file(with_ending, failed) ? "; did you mean " + with_ending + "?" : "";
    const std::string advice =
        own.empty() ? "; name a scenario file or a folder that holds some" : own;
    if (name.empty() || name[0] == '.' || name[0] == '/') return Error{missing + advice};
    const auto library = std::find_if(libraries.begin(), libraries.end(), [&](const auto& folder) {
        return fs::is_directory(folder, failed);
    });
    if (library == libraries.end()) {
        std::string looked;
        for (const std::string& each : libraries) looked += "\n  " + each;
        return Error{missing + advice +
                     (looked.empty() ? "" : "\nno scenario library was found in" + looked)};
    }
    const auto files = scenarios_below(*library);
    if (!files.ok()) return files.error();
    const fs::path folder = fs::path(*library) / name;
    if (fs::is_directory(folder, failed)) return shown(folder);
    std::vector<std::string> found;
    for (const std::string& file : files.value()) {
        if (file.ends_with("/" + name + std::string(kEnding))) found.push_back(shown(file));
    }
    if (found.size() == 1) return found[0];
    if (found.size() > 1) {
        return Error{fmt::format("{} scenarios are called {}; name one: {}", found.size(), name,
                                 list_of(found))};
    }
    return Error{fmt::format("{}, and no scenario of that name in {}{}", missing, shown(*library),
                             own.empty() ? meant(name, files.value()) : own)};
}

}  // namespace

// Files that begin with "._" are the attributes that macOS puts into archives.
bool names_a_scenario(const std::string& file) {
    const fs::path path = file;
    const fs::path unpacked = lower_case(path.extension().string()) == ".gz" ? path.stem() : path;
    const std::string ending = lower_case(unpacked.extension().string());
    const bool is_text_format =
        ending == kEnding || ending == ".txtpb" || ending == ".pbtxt" || ending == ".textpb";
    return is_text_format && !path.filename().string().starts_with("._");
}

Result<std::vector<std::string>> find_scenarios(const std::vector<std::string>& paths,
                                                const std::vector<std::string>& libraries) {
    std::vector<std::string> files;
    std::set<std::string> seen;
    const auto add = [&](const std::string& file) {
        if (seen.insert(fs::path(file).lexically_normal().string()).second) files.push_back(file);
    };
    for (const std::string& given : paths) {
        std::error_code failed;
        if (given == "-") {
            add(given);
            continue;
        }
        // The path is printed in commands, where it must not look like an option.
        std::string path = given.starts_with('-') ? "./" + given : given;
        if (!fs::exists(path, failed)) {
            const auto named = find_by_name(given, libraries);
            if (!named.ok()) return named.error();
            path = named.value();
        }
        if (!fs::is_directory(path, failed)) {
            add(path);
            continue;
        }
        const auto below = scenarios_below(path);
        if (!below.ok()) return below.error();
        for (const std::string& file : below.value()) add(file);
    }
    return files;
}

}  // namespace wavetank
