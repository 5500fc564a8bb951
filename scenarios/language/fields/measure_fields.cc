// Figures and limits stay texts in a Setup. They are parsed here only to find their mistakes.
#include "scenarios/language/fields/measure_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

#include "core/config/suggest.h"
#include "sim/figures/figures.h"

namespace wavetank {
namespace {

template <class Parsed>
void check_figures(const Block& block, const char* field, const Setup& setup,
                   Result<Parsed> (*parse)(std::string_view)) {
    std::vector<std::string> texts;
    block.read(field, &texts);
    // A step with a mistake may be the one that measures the figure.
    const bool knows_all = block.notes().mistakes.empty();
    for (const std::string& text : texts) {
        const Result<Parsed> parsed = parse(text);
        if (!parsed.ok()) {
            block.error(field, parsed.error().message);
        } else if (const auto error = check_figure(parsed.value().figure, figures_of_steps(setup));
                   error && knows_all) {
            block.error(field, error->message);
        }
    }
}

void read_variant(const Block& block, std::vector<MeasureSetup::Variant>* variants) {
    MeasureSetup::Variant variant;
    block.read("set", &variant.settings);
    if (!block.given("name") || !block.read("name", &variant.name)) return;
    const auto is_same = [&](const auto& other) { return other.name == variant.name; };
    if (variant.name.empty() || std::any_of(variants->begin(), variants->end(), is_same)) {
        block.error("name", "each variant needs a name of its own");
    }
    variants->push_back(std::move(variant));
}

}  // namespace

std::vector<std::string> figures_of_steps(const Setup& setup) {
    std::vector<std::string> names;
    for (const Step& step : setup.timeline) {
        const auto* measure = step.action ? std::get_if<MeasureTime>(&*step.action) : nullptr;
        if (measure == nullptr || std::count(names.begin(), names.end(), measure->name) > 0)
            continue;
        names.push_back(measure->name);
    }
    return names;
}

std::optional<Error> check_figure(const std::string& figure, std::vector<std::string> of_steps) {
    std::vector<std::string> names = std::move(of_steps);
    for (const FigureFacts& known : kFigures) names.emplace_back(known.name);
    if (std::find(names.begin(), names.end(), figure) != names.end()) return std::nullopt;
    const std::string meant = nearest(figure, names);
    return Error{fmt::format("there is no figure \"{}\"; {}", figure,
                             meant.empty() ? "there are " + list_of(names, "and")
                                           : fmt::format("did you mean \"{}\"?", meant))};
}

void read_measure(const Block& block, Setup* setup) {
    MeasureSetup& measure = setup->measure;
    check_figures(block, "figure", *setup, parse_figure_choice);
    check_figures(block, "limit", *setup, parse_figure_limit);
    block.read("figure", &measure.figures);
    block.read("limit", &measure.limits);
    block.read("seeds", &measure.seeds);
    block.read("warmup", &measure.warmup);
    for (const Block& variant : block.children("variant")) read_variant(variant, &measure.variants);
}

void print_measure(const MeasureSetup& measure, TextTree* tree) {
    TextTree block;
    if (measure.seeds != MeasureSetup().seeds) block.add("seeds", measure.seeds);
    if (measure.warmup != Duration{}) block.add("warmup", measure.warmup);
    if (!measure.figures.empty()) block.add("figure", measure.figures);
    for (const std::string& limit : measure.limits) block.add("limit", limit);
    for (const MeasureSetup::Variant& variant : measure.variants) {
        TextTree inner;
        inner.add("name", variant.name);
        for (const std::string& setting : variant.settings) inner.add("set", setting);
        block.add("variant", std::move(inner));
    }
    if (!block.fields.empty()) tree->add("measure", std::move(block));
}

}  // namespace wavetank
