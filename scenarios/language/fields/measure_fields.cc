// Figures and limits stay texts in a Setup. They are parsed here only to find their mistakes.
#include "scenarios/language/fields/measure_fields.h"

#include <fmt/format.h>

#include <algorithm>

#include <cctype>
#include "core/config/suggest.h"
#include "scenarios/language/fields/values.h"
#include "sim/figures/figures.h"

namespace wavetank {
namespace {

template <class Parse>
void check_figures(const Block& block, const char* field, const Setup& setup, const Parse& parse) {
    std::vector<std::string> texts;
    block.read(field, &texts);
    // A step with a mistake may be the one that measures the figure.
    const bool knows_all = block.notes().mistakes.empty();
    for (const std::string& text : texts) {
        const auto parsed = parse(text);
        if (!parsed.ok()) {
            block.error(field, parsed.error().message);
        } else if (const auto error = check_figure(parsed.value().figure, figures_of_steps(setup));
                   error && knows_all) {
            block.error(field, error->message);
        }
    }
}

void check_figure_name(const Block& block, const std::string& name) {
    const auto is_plain = [](char c) {
        return c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0;
    };
    if (name.empty() || !std::all_of(name.begin(), name.end(), is_plain)) {
        block.error("name",
                    "the name of a figure has only letters, digits and \"_\", as in "
                    "\"first_write\"");
    } else if (figure_facts(name, {}).kind != FigureKind::OfStep || name == "all") {
        block.error("name", fmt::format("every run has a figure \"{}\"; take another name", name));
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

void read_fields(const Block& block, MeasureFigure* measure) {
    if (block.given("name") && block.read("name", &measure->name))
        check_figure_name(block, measure->name);
    block.read("since", &measure->since);
    measure->is_share = block.has("holds");
    if (block.has("holds")) read_fields(block.child("holds"), &measure->question.emplace());
    if (block.has("metric")) {
        measure->question = Expect{.metric = read_metric(block)};
        read_since_mark(block, &*measure->question);
    } else if (block.has("since_mark")) {
        block.error("since_mark",
                    "since_mark goes only with metric here; remove it, or put it into holds");
    }
}

TextTree print_fields(const MeasureFigure& measure, const MeasureFigure&, const Schema& schema) {
    TextTree tree;
    tree.add("name", measure.name);
    if (!measure.since.empty()) tree.add("since", measure.since);
    if (!measure.question) return tree;
    if (measure.is_share) {
        tree.add("holds", print_fields(*measure.question, Expect(), schema));
        return tree;
    }
    print_metric(measure.question->metric, &tree);
    if (measure.question->since_mark) tree.add("since_mark", true);
    return tree;
}

std::optional<Error> check_figure(const std::string& figure, const StepFigures& of_steps) {
    std::vector<std::string> names(of_steps.size());
    std::ranges::transform(of_steps, names.begin(), &StepFigure::name);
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
    check_figures(block, "limit", *setup, [&](std::string_view text) {
        return parse_figure_limit(text, figures_of_steps(*setup));
    });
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
