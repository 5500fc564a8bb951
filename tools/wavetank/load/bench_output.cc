// The formats stand in a table.
#include "tools/wavetank/load/bench_output.h"

#include <fmt/format.h>

#include "reports/throughput/throughput_page.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_svg.h"
#include "reports/throughput/throughput_table.h"
#include "tools/wavetank/base/option_names.h"
#include "tools/wavetank/base/plot_file.h"

namespace wavetank {
namespace {

struct Format {
    const char* name;
    std::string (*render)(const ThroughputSession&);
};
constexpr Format kFormats[] = {{.name = "text", .render = throughput_text},
                               {.name = "markdown", .render = throughput_markdown},
                               {.name = "csv", .render = throughput_csv},
                               {.name = "svg", .render = throughput_svg}};

}  // namespace

Result<BenchOutput> bench_output(const Arguments& arguments) {
    BenchOutput output{.plot = option::kPlot.text(arguments)};
    const std::string name =
        option::kFormat.in(arguments) ? option::kFormat.text(arguments) : "text";
    for (const Format& format : kFormats) {
        if (name == format.name) output.render = format.render;
    }
    if (output.render == nullptr) {
        return Error{fmt::format("--format is '{}'; it can be text, markdown, csv or svg", name)};
    }
    if (!option::kPlot.in(arguments)) return output;
    if (auto error = check_plot_file(output.plot)) return *error;
    return output;
}

Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output) {
    program.out << output.render(session);
    if (!output.plot.empty()) {
        const PlotSource source{
            .script = [&](const std::string& name) { return throughput_plot(session, name); },
            .page = [&](const std::string& figure) { return throughput_page(session, figure); }};
        if (auto error = draw_plot(program, output.plot, source)) return *error;
    }
    for (const ThroughputSample& sample : session.samples) {
        if (!sample.problem.empty() || sample.failed > 0) return kExitFailed;
    }
    return kExitPassed;
}

}  // namespace wavetank
