// Lists folders in sorted order, because the order of a directory differs between machines.
#include "scenarios/language/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>

#include "core/config/suggest.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kEnding = ".textproto";

Result<std::vector<std::string>> scenarios_below(const std::string& folder) {
    std::vector<std::string> found;
    std::error_code failed;
    fs::recursive_directory_iterator walk(folder, failed);
    while (!failed && walk != fs::recursive_directory_iterator()) {
        std::error_code unreadable;
        if (walk->path().extension() == kEnding && walk->is_regular_file(unreadable)) {
            found.push_back(walk->path().string());
        }
        walk.increment(failed);
    }
    if (failed) {
        return Error{fmt::format("cannot list the folder {}: {}", folder, failed.message())};
    }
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
    if (name.empty() || name[0] == '.' || name[0] == '/') {
        return Error{missing + "; name a scenario file or a folder that holds some"};
    }
    std::error_code failed;
    const auto library = std::find_if(libraries.begin(), libraries.end(), [&](const auto& folder) {
        return fs::is_directory(folder, failed);
    });
    if (library == libraries.end()) {
        std::string looked;
        for (const std::string& each : libraries) looked += "\n  " + each;
        return Error{missing + "; name a scenario file or a folder that holds some" +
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
                             meant(name, files.value()))};
}

}  // namespace

Result<std::vector<std::string>> find_scenarios(const std::vector<std::string>& paths,
                                                const std::vector<std::string>& libraries) {
    std::vector<std::string> files;
    std::set<std::string> seen;
    const auto add = [&](const std::string& file) {
        if (seen.insert(fs::path(file).lexically_normal().string()).second) files.push_back(file);
    };
    for (const std::string& given : paths) {
        std::error_code failed;
        std::string path = given;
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
