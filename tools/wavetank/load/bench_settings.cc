// The settings are applied to a scenario that has the options of real servers.
#include "tools/wavetank/load/bench_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "reports/measure/measured.h"
#include "scenarios/language/settings.h"
#include "tools/runner/varied_scenarios.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace bench_settings {
namespace {

struct LoadPath {
    std::string_view path;
    const Option& option;
    bool is_list = true;
};
constexpr LoadPath kLoadPaths[] = {{"servers", option::kServerCounts},
                                   {"clients.count", option::kConcurrencyList},
                                   {"clients.value_bytes", option::kPayloadList},
                                   {"clients.rate", option::kRate},
                                   {"duration", option::kDuration, false},
                                   {"measure.warmup", option::kWarmupDuration, false}};

bool are_of_servers(const std::string& paths) {
    std::istringstream stream(paths);
    for (std::string path; std::getline(stream, path, ':');) {
        if (!trimmed(path).starts_with("options.") && !trimmed(path).starts_with("sessions."))
            return false;
    }
    return true;
}

// Adds a setting or a variation to `of_servers`, or else its option to `arguments`.
std::optional<Error> sort_in(const std::string& text, bool is_varied, const Arguments& given,
                             std::vector<std::string>* of_servers, Arguments* arguments) {
    const std::size_t sign = text.find('=');
    const std::string path(trimmed(std::string_view(text).substr(0, sign)));
    const std::string value(trimmed(std::string_view(text).substr(sign + 1)));
    // A field that is cleared would get the simulator's default, and not that of real servers.
    if (sign == std::string::npos || value.empty())
        return Error{printable(fmt::format("'{}' needs a value: PATH=VALUE", path))};
    if (are_of_servers(path)) {
        of_servers->push_back(text);
        return std::nullopt;
    }
    const auto* load = std::ranges::find(kLoadPaths, path, &LoadPath::path);
    if (load == std::end(kLoadPaths) || (is_varied && !load->is_list)) {
        return Error{printable(fmt::format(
            "bench cannot {} '{}'. It can set and vary options.NAME and sessions.NAME, and each of "
            "servers, clients.count, clients.value_bytes and clients.rate by itself. It can set "
            "duration and measure.warmup",
            is_varied ? "vary" : "set", path))};
    }
    if (load->option.in(given))
        return Error{fmt::format("{} is --{}; give only one of them", path, load->option.name)};
    arguments->options[load->option.name] = {value};
    return std::nullopt;
}

Result<std::vector<BenchServers>> servers_with(const Engine& engine,
                                               const ScenarioChanges& changes) {
    LoadedScenario plain;
    plain.file = "the servers";
    plain.setup = engine.parse("story: 'The servers of bench.'", plain.file).value();
    plain.setup.options = Deployment().options;
    plain.setup.sessions = Deployment().sessions;
    // As one line, so that no message names a place in this text.
    const std::string printed = engine.print(plain.setup);
    for (const std::string_view line : lines_of(printed)) {
        if (!trimmed(line).starts_with('#')) plain.text += fmt::format("{} ", line);
    }
    const auto scenarios = varied(engine, {plain}, changes);
    if (!scenarios.ok()) return scenarios.error();
    std::vector<BenchServers> all;
    for (const LoadedScenario& each : scenarios.value()) {
        std::vector<std::string> names;
        names.reserve(each.coordinates.size());
        for (const auto& [path, value] : each.coordinates)
            names.push_back(short_dimension(path) + "=" + value);
        all.push_back({names.empty() ? BenchServers().name : fmt::to_string(fmt::join(names, " ")),
                       each.setup.options, each.setup.sessions});
    }
    return all;
}

}  // namespace
}  // namespace bench_settings

Result<BenchSettings> read_bench_settings(const Program& program, const Arguments& given) {
    using namespace bench_settings;
    BenchSettings out{.arguments = given};
    ScenarioChanges changes;
    for (const std::string& text : option::kSet.all(given)) {
        const Result<std::vector<std::string>> all =
            text.starts_with('@') ? read_settings_file(text.substr(1)) : std::vector{text};
        if (!all.ok()) return all.error();
        for (const std::string& each : all.value()) {
            if (auto error = sort_in(each, false, given, &changes.settings, &out.arguments))
                return *error;
        }
    }
    for (const std::string& text : option::kVary.all(given)) {
        if (auto error = sort_in(text, true, given, &changes.variations, &out.arguments))
            return *error;
    }
    if (changes.empty()) return out;
    for (const char* name : {option::kCluster.name, option::kPredict.name}) {
        if (given.has(name))
            return Error{fmt::format("with --{}, the servers' options cannot be changed", name)};
    }
    if (program.engine == nullptr) return Error{"this program has no simulator to read settings"};
    auto servers = servers_with(*program.engine, changes);
    if (!servers.ok()) return servers.error();
    out.servers = std::move(servers.value());
    out.text = fmt::to_string(fmt::join(changes.settings, ", "));
    return out;
}

}  // namespace wavetank
