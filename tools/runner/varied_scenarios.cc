// Each combination is made from the text of the file, and parsed once, when it has all its
// settings.
#include "tools/runner/varied_scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "core/base/text.h"
#include "scenarios/language/settings.h"
#include "sim/setup/limits.h"

namespace wavetank {
namespace {

constexpr std::size_t kCombinationsMax = 10'000;

struct Combination {
    std::vector<std::string> settings;
    std::vector<std::pair<std::string, std::string>> coordinates;
};

std::vector<Combination> combined(const std::vector<Combination>& before, const Variation& with) {
    std::vector<Combination> all;
    for (const Combination& earlier : before) {
        for (const Variation::Value& value : with.values) {
            Combination& next = all.emplace_back(earlier);
            next.settings.insert(next.settings.end(), value.settings.begin(), value.settings.end());
            next.coordinates.emplace_back(with.name, value.name);
        }
    }
    return all;
}

// Those of a file, or the setting itself.
Result<std::vector<std::string>> settings_in(const std::string& setting) {
    if (!setting.starts_with('@')) return std::vector{setting};
    return read_settings_file(setting.substr(1));
}

Result<std::string> with_settings(std::string text, const std::vector<std::string>& settings) {
    for (const std::string& given : settings) {
        const auto wrong = [&](const std::string& what, const Error& error) {
            return Error{printable(fmt::format("{}: error: {}", what, error.message))};
        };
        const Result<std::vector<std::string>> all = settings_in(given);
        if (!all.ok()) return wrong(given, all.error());
        for (const std::string& setting : all.value()) {
            Result<std::string> changed = with_setting(text, setting);
            if (!changed.ok()) {
                return wrong(setting == given ? given : fmt::format("{}: {}", given, setting),
                             changed.error());
            }
            text = std::move(changed.value());
        }
    }
    return text;
}

// The parser's messages begin with "FILE:LINE:COLUMN: ". In a line that was changed, or is new,
// this place would mislead.
std::string without_changed_places(const std::string& messages, const LoadedScenario& original,
                                   const std::string& text) {
    const std::vector<std::string_view> before = lines_of(original.text);
    const std::vector<std::string_view> after = lines_of(text);
    std::string out;
    for (std::string_view message : lines_of(messages)) {
        const std::size_t place = original.file.size() + 1;
        const std::size_t end = message.find(": ", place);
        if (message.starts_with(original.file + ":") && end != std::string_view::npos) {
            const std::size_t line = std::strtoul(&message[place], nullptr, 10) - 1;
            const bool is_same =
                line < std::min(before.size(), after.size()) && before[line] == after[line];
            if (!is_same) message.remove_prefix(end + 2);
        }
        out += fmt::format("\n  {}", message);
    }
    return out;
}

Result<LoadedScenario> with_combination(const Engine& engine, const LoadedScenario& original,
                                        const Combination& combination) {
    LoadedScenario scenario = original;
    scenario.options = words_of(ScenarioChanges{.settings = combination.settings});
    scenario.coordinates = combination.coordinates;
    scenario.settings = combination.settings;
    Result<std::string> text = with_settings(original.text, combination.settings);
    if (!text.ok()) return text.error();
    scenario.text = std::move(text.value());
    Result<Setup> setup = engine.parse(scenario.text, original.file);
    if (!setup.ok()) {
        return Error{original.file + " with" + scenario.options + ":" +
                     without_changed_places(setup.error().message, original, scenario.text)};
    }
    scenario.setup = std::move(setup.value());
    if (scenario.setup.seeds != original.setup.seeds ||
        scenario.setup.sample != original.setup.sample)
        scenario.seeds = own_seeds(scenario.setup, "");
    scenario.setup.name = original.setup.name;
    for (const auto& [name, value] : combination.coordinates) {
        scenario.setup.name += fmt::format(",{}={}", name, value);
    }
    return scenario;
}

// The limits that these settings give, even if the file has the same ones.
std::vector<std::string> given_limits(const Engine& engine, const LoadedScenario& original,
                                      const LoadedScenario& changed, Combination combination) {
    std::vector<std::string> limits = changed.setup.measure.limits;
    const std::vector<std::string>& own = original.setup.measure.limits;
    if (own.empty() || limits.empty()) return limits;
    combination.settings.insert(combination.settings.begin(), "measure.limit=");
    const Result<LoadedScenario> alone = with_combination(engine, original, combination);
    if (alone.ok()) return alone.value().setup.measure.limits;
    // A setting has changed one limit of several.
    std::erase_if(limits, [&](const auto& limit) { return std::ranges::count(own, limit) > 0; });
    return limits;
}

std::vector<MeasureSetup::Variant> variants_with_limits(const LoadedScenario& scenario) {
    std::vector<std::string> alone = {"measure.variant=", "measure.limit="};
    std::vector<MeasureSetup::Variant> variants;
    for (const std::string& limit : scenario.setup.measure.limits) {
        if (std::ranges::count(scenario.given_limits, limit) > 0) continue;
        alone.push_back("measure.limit[+]=" + limit);
        variants = scenario.setup.measure.variants;
    }
    std::erase_if(variants, [](const auto& variant) { return variant.settings.empty(); });
    for (MeasureSetup::Variant& variant : variants)
        variant.settings.insert(variant.settings.end(), alone.begin(), alone.end());
    return variants;
}

// A run checks no limit that is for variants. But the scenario may equal one of them, which then
// needs no settings. And given limits are for this run, so the variants and their limits must go.
Result<LoadedScenario> with_own_limits(const Engine& engine, LoadedScenario scenario) {
    const MeasureSetup& measure = scenario.setup.measure;
    scenario.variants_with_limits = variants_with_limits(scenario);
    if (measure.limits.empty() || !limits_are_for_variants(scenario.setup)) return scenario;
    const auto same = std::ranges::find_if(measure.variants, [&](const auto& variant) {
        const auto other = with_combination(engine, scenario, {variant.settings, {}});
        return other.ok() && engine.print(other.value().setup) == engine.print(scenario.setup);
    });
    std::vector<std::string> settings = {"measure.variant=", "measure.limit="};
    if (same != measure.variants.end()) {
        settings = {fmt::format("measure.variant[{}].set=", same - measure.variants.begin() + 1)};
    } else if (scenario.given_limits.empty()) {
        return scenario;
    } else {
        for (const std::string& limit : scenario.given_limits)
            settings.push_back("measure.limit[+]=" + limit);
    }
    Result<LoadedScenario> changed = with_combination(engine, scenario, {settings, {}});
    if (!changed.ok()) return changed;
    scenario.text = std::move(changed.value().text);
    scenario.setup = std::move(changed.value().setup);
    return scenario;
}

// The names of the variants would be false then.
void warn_if_overridden(const std::vector<MeasureSetup::Variant>& variants,
                        const ScenarioChanges& changes) {
    std::set<std::string> paths;
    for (const MeasureSetup::Variant& variant : variants) {
        for (const std::string& each : variant.settings)
            paths.insert(each.substr(0, each.find('=')));
    }
    const std::string given = words_of(changes);
    for (const std::string& path : paths) {
        if (given.find(path + "=") == std::string::npos &&
            given.find(path + ":") == std::string::npos)
            continue;
        std::cerr << printable(
            fmt::format("warning: your value of {} replaces those that the variants are named for; "
                        "--set measure.variant= removes them\n",
                        path));
    }
}

Result<std::vector<Combination>> combinations_for(const Engine& engine,
                                                  const LoadedScenario& scenario,
                                                  const ScenarioChanges& changes) {
    std::vector<Combination> all(1);
    std::vector<MeasureSetup::Variant> variants;
    if (changes.with_variants) {
        // The settings may remove or add variants. They need not be valid without any.
        const Result<LoadedScenario> changed =
            with_combination(engine, scenario, {changes.settings, {}});
        variants = (changed.ok() ? changed.value() : scenario).setup.measure.variants;
    }
    warn_if_overridden(variants, changes);
    Variation of_file{.name = kVariantCoordinate, .values = {}};
    for (const auto& [name, settings] : variants) of_file.values.push_back({name, settings});
    if (!variants.empty()) all = combined(all, of_file);
    for (Combination& each : all) {
        each.settings.insert(each.settings.end(), changes.settings.begin(), changes.settings.end());
    }
    std::set<std::string> names;
    for (const std::string& text : changes.variations) {
        Result<Variation> variation = parse_variation(text);
        if (variation.ok() && !names.insert(variation.value().name).second) {
            variation = Error{"this path is varied twice; give all its values at once"};
        }
        if (variation.ok() && all.size() * variation.value().values.size() > kCombinationsMax) {
            variation =
                Error{fmt::format("this makes more than {} combinations", kCombinationsMax)};
        }
        if (!variation.ok()) {
            return Error{fmt::format("--vary {}: error: {}", text, variation.error().message)};
        }
        all = combined(all, variation.value());
    }
    return all;
}

// Prints those that the file itself has not caused, each once.
void tell_new_notices(const Setup& setup, std::set<std::string>* known, bool quietly) {
    for (const std::string& notice : setup.notices) {
        const std::string words = notice.substr(std::min(notice.find("notice: "), notice.size()));
        if (known->insert(words).second && !quietly) std::cerr << words << "\n";
    }
}

}  // namespace

std::string words_of(const ScenarioChanges& changes) {
    std::string words;
    for (const std::string& setting : changes.settings) words += " --set " + shell_quoted(setting);
    for (const std::string& text : changes.variations) words += " --vary " + shell_quoted(text);
    return words;
}

// A setting is undone if making it again changes the scenario. Some always do, as by adding a step.
std::vector<std::string> factors_against_settings(const Engine& engine,
                                                  const LoadedScenario& scenario) {
    const auto lacks = [&](const Setup& setup, const std::string& setting) {
        const std::string printed = engine.print(setup);
        const Result<std::string> text = with_settings(printed, {setting});
        const Result<Setup> again =
            text.ok() ? engine.parse(text.value(), setup.name) : text.error();
        return !again.ok() || engine.print(again.value()) != printed;
    };
    std::vector<std::string> settings = scenario.settings;
    std::erase_if(settings, [&](const std::string& each) { return lacks(scenario.setup, each); });
    const auto undoes_one = [&](const MatrixValue& value) {
        Setup row = scenario.setup;
        value.apply(&row);
        return std::ranges::any_of(settings, [&](const auto& each) { return lacks(row, each); });
    };
    std::vector<std::string> names;
    for (const MatrixFactor& factor : matrix_factors()) {
        if (std::ranges::any_of(factor.values, undoes_one)) names.emplace_back(factor.name);
    }
    return names;
}

Result<std::vector<LoadedScenario>> varied(const Engine& engine,
                                           std::vector<LoadedScenario> scenarios,
                                           const ScenarioChanges& changes) {
    if (changes.empty()) {
        for (LoadedScenario& scenario : scenarios) {
            Result<LoadedScenario> changed = with_own_limits(engine, std::move(scenario));
            if (!changed.ok()) return changed.error();
            scenario = std::move(changed.value());
        }
        return scenarios;
    }
    std::vector<LoadedScenario> all;
    std::set<std::string> notices;
    for (const LoadedScenario& original : scenarios) {
        tell_new_notices(original.setup, &notices, true);
        const auto combinations = combinations_for(engine, original, changes);
        if (!combinations.ok()) return combinations.error();
        for (const Combination& combination : combinations.value()) {
            Result<LoadedScenario> scenario = with_combination(engine, original, combination);
            if (scenario.ok() && !changes.with_variants) {
                LoadedScenario& changed = scenario.value();
                changed.given_limits = given_limits(engine, original, changed, combination);
                scenario = with_own_limits(engine, std::move(changed));
            }
            if (!scenario.ok()) return scenario.error();
            tell_new_notices(scenario.value().setup, &notices, false);
            all.push_back(std::move(scenario.value()));
        }
    }
    return all;
}

}  // namespace wavetank
