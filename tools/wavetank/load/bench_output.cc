// The formats stand in a table.
#include "tools/wavetank/load/bench_output.h"

#include <fmt/format.h>

#include <map>

#include "core/base/text.h"
#include "reports/result.h"
#include "reports/tally.h"
#include "reports/throughput/throughput_page.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_table.h"
#include "tools/wavetank/base/option_names.h"
#include "tools/wavetank/base/plot_file.h"

namespace wavetank {
namespace {

constexpr const char* kNothingMeasured = "nothing was measured";

struct Shown {
    const ThroughputSession& session;
    const ThroughputChanges& changes;
    bool by_servers;
    std::vector<ThroughputGrid> grids;
    std::size_t columns;
    Verdict verdict;
};
using Text = Result<std::string>;

Text as_svg(const Shown& it) {
    const std::string name = "figure.svg";
    const Text script =
        it.by_servers ? plot_by_servers(it.session, name) : plot_of_messages(it.session, name);
    return script.ok() ? figure_of_script(script.value(), name) : script;
}

std::string as_json(const Shown& it) {
    return throughput_json(it.session, it.changes, name_of(it.verdict));
}

const std::map<std::string, Text (*)(const Shown&)> kFormats = {
    {"text",
     [](const Shown& it) -> Text { return grids_as_text(it.session, it.grids, it.columns); }},
    {"markdown", [](const Shown& it) -> Text { return grids_as_markdown(it.session, it.grids); }},
    {"csv", [](const Shown& it) -> Text { return throughput_csv(it.session); }},
    {"json", [](const Shown& it) -> Text { return as_json(it); }},
    {"svg", as_svg}};

// With a limit, only a loss is a failure. A measurement that has failed then leaves its cell open.
Verdict verdict_of_bench(const ThroughputSession& session, const ThroughputChanges& changes) {
    VerdictCounts counts;
    for (const ThroughputSample& sample : session.samples) {
        const bool is_measured = sample.problem.empty() && sample.failed == 0;
        const Verdict otherwise = changes.loss_max ? Verdict::Unknown : Verdict::Fail;
        add(counts, is_measured ? Verdict::Pass : otherwise);
    }
    return judge(counts, loss_requirements(changes),
                 session.samples.empty() ? kNothingMeasured : "", {})
        .verdict;
}

}  // namespace

Result<BenchOutput> bench_output(const Arguments& arguments, std::string* json) {
    BenchOutput output{
        .format = option::kFormat.in(arguments) ? option::kFormat.text(arguments) : "text",
        .plot = option::kPlot.text(arguments),
        .by_servers = option::kByServers.in(arguments),
        .baseline = {},
        .json = json};
    if (!kFormats.contains(output.format)) {
        return Error{fmt::format("--format is '{}'; it can be text, markdown, csv, json or svg",
                                 output.format)};
    }
    if (output.format == "svg") {
        if (auto error = check_gnuplot("--format svg")) return *error;
    }
    const Result<BaselineOptions> baseline = read_baseline_options(arguments);
    if (!baseline.ok()) return baseline.error();
    output.baseline = baseline.value();
    if (!option::kPlot.in(arguments)) return output;
    if (auto error = check_plot_file(output.plot)) return *error;
    return output;
}

Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output, const ThroughputChanges& changes) {
    const Verdict verdict = verdict_of_bench(session, changes);
    const std::string losses =
        changes.loss_max ? verdict_word(verdict, false) + "  " + loss_text(changes) : "";
    Shown shown{session,
                changes,
                output.by_servers,
                output.by_servers ? grids_by_servers(rows_of(session))
                                  : grids_of(session, changes.rows.empty()),
                text_columns(program),
                verdict};
    if (!changes.rows.empty()) shown.grids.push_back(change_grid(changes));
    if (output.json != nullptr) *output.json = as_json(shown);
    const Text text = kFormats.at(output.format)(shown);
    if (!text.ok()) return text.error();
    program.out << text.value();
    if (output.format == "markdown" && changes.loss_max)
        program.out << "\n### Verdict\n\n" << indented(losses, "    ");
    if (!output.plot.empty()) {
        const PlotSource source{.script =
                                    [&](const std::string& name) {
                                        return output.by_servers ? plot_by_servers(session, name)
                                                                 : throughput_plot(session, name);
                                    },
                                .page =
                                    [&](const std::string& figure) {
                                        return grids_as_page(session, shown.grids, figure);
                                    }};
        if (auto error = draw_plot(program, output.plot, source)) return *error;
    }
    (output.format == "text" ? program.out : program.err) << losses;
    if (session.samples.empty())
        program.err << verdict_word(verdict, false) << "  " << kNothingMeasured << "\n";
    return exit_code(verdict);
}

}  // namespace wavetank
