// A Setup keeps its limits as they are written.
#include "sim/setup/limits.h"

#include <algorithm>

namespace wavetank {

StepFigure figure_of(const MeasureFigure& measure) {
    return {measure.name, !measure.question ? "ms" : measure.is_share ? "%" : ""};
}

StepFigures figures_of_steps(const Setup& setup) {
    StepFigures figures;
    for (const Step& step : setup.timeline) {
        const auto* measure = step.action ? std::get_if<MeasureFigure>(&*step.action) : nullptr;
        if (measure == nullptr) continue;
        if (std::ranges::count(figures, measure->name, &StepFigure::name) == 0)
            figures.push_back(figure_of(*measure));
    }
    return figures;
}

std::vector<FigureLimit> figure_limits_of(const Setup& setup) {
    std::vector<FigureLimit> limits;
    limits.reserve(setup.measure.limits.size());
    for (const std::string& text : setup.measure.limits)
        limits.push_back(parse_figure_limit(text, figures_of_steps(setup)).value());
    return limits;
}

bool limits_are_for_variants(const Setup& setup) {
    const auto is_this = [](const MeasureSetup::Variant& each) { return each.settings.empty(); };
    return !setup.measure.variants.empty() && std::ranges::none_of(setup.measure.variants, is_this);
}

std::string doubt_about_latency(const FigureLimit& limit, const FigureValues& values,
                                Duration operation_timeout) {
    const bool is_latency =
        limit.facts.kind != FigureKind::OfStep &&
        (limit.figure.starts_with("read_") || limit.figure.starts_with("write_"));
    const auto unanswered = values.find("unanswered");
    if (!is_latency || !limit.is_upper || unanswered == values.end() ||
        unanswered->second.quantile(kMillion) == 0 ||
        !limit.allows(static_cast<uint64_t>(operation_timeout.nanos)))
        return "";
    return "clients gave up before they had waited that long; raise clients.operation_timeout";
}

}  // namespace wavetank
