// The formats stand in a table.
#include "tools/wavetank/load/bench_output.h"

#include <fmt/format.h>
#include <map>
#include <set>
#include <sstream>

#include "core/base/text.h"
#include "reports/session.h"
#include "reports/throughput/throughput_page.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_svg.h"
#include "reports/throughput/throughput_table.h"
#include "tools/wavetank/base/option_names.h"
#include "tools/wavetank/base/plot_file.h"

namespace wavetank {
namespace {

struct Shown {
    const ThroughputSession& session;
    const std::vector<ThroughputChange>& changes;
    bool by_servers;
    std::vector<ThroughputGrid> grids;
    std::size_t columns;
    Verdict verdict;
};
const std::map<std::string, std::string (*)(const Shown&)> kFormats = {
    {"text", [](const Shown& it) { return grids_as_text(it.session, it.grids, it.columns); }},
    {"markdown", [](const Shown& it) { return grids_as_markdown(it.session, it.grids); }},
    {"csv", [](const Shown& it) { return throughput_csv(it.session); }},
    {"json",
     [](const Shown& it) { return throughput_json(it.session, it.changes, name_of(it.verdict)); }},
    {"svg", [](const Shown& it) {
         return it.by_servers ? svg_by_servers(it.session) : throughput_svg(it.session);
     }}};

Verdict judge_losses(std::ostream& out, const std::vector<ThroughputChange>& changes, double most,
                     bool all_measured) {
    std::map<Loss, std::size_t> cells;
    for (const ThroughputChange& change : changes) ++cells[loss_of(change, most)];
    const auto say = [&](const char* verdict, Loss loss, const char* words) {
        out << fmt::format("{}  {} of {} cells {} {:g} %\n", verdict, cells[loss], changes.size(),
                           words, most * 100);
    };
    if (cells[Loss::Beyond] > 0) {
        say("FAIL", Loss::Beyond, "lost more than");
        return Verdict::Fail;
    }
    if (changes.empty()) {
        out << "UNKNOWN  the first file has no measurements\n";
        return Verdict::Unknown;
    }
    if (cells[Loss::Uncertain] > 0) {
        say("UNKNOWN", Loss::Uncertain, "could not be shown to lose at most");
        std::set<std::string> reasons;
        for (const ThroughputChange& change : changes) {
            if (loss_of(change, most) != Loss::Uncertain) continue;
            reasons.insert(change.doubt.empty() ? "the repeats differ too much" : change.doubt);
        }
        for (const std::string& reason : reasons) out << "      " << reason << "\n";
        return Verdict::Unknown;
    }
    if (!all_measured) {
        out << "UNKNOWN  a measurement failed in a cell that was not compared\n";
        return Verdict::Unknown;
    }
    say("PASS", Loss::Within, "lost at most");
    return Verdict::Pass;
}

}  // namespace

Result<uint64_t> read_percent(const std::string& name, std::string text) {
    if (text.ends_with('%')) text.pop_back();
    return read_number(name, text, {.max = 100});
}

Result<BenchOutput> bench_output(const Arguments& arguments, std::string* json) {
    BenchOutput output{
        .format = option::kFormat.in(arguments) ? option::kFormat.text(arguments) : "text",
        .plot = option::kPlot.text(arguments),
        .by_servers = option::kByServers.in(arguments),
        .loss_max = std::nullopt,
        .json = json};
    if (!kFormats.contains(output.format)) {
        return Error{fmt::format("--format is '{}'; it can be text, markdown, csv, json or svg",
                                 output.format)};
    }
    if (option::kLossMax.in(arguments)) {
        if (arguments.words.size() != 3 || arguments.words[0] != "show") {
            return Error{"--loss-max compares two files: bench show BEFORE AFTER --loss-max 10"};
        }
        const Result<uint64_t> percent =
            read_percent("--loss-max", option::kLossMax.text(arguments));
        if (!percent.ok()) return percent.error();
        output.loss_max = static_cast<double>(percent.value()) / 100;
    }
    if (!option::kPlot.in(arguments)) return output;
    if (auto error = check_plot_file(output.plot)) return *error;
    return output;
}

Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output, const std::vector<ThroughputChange>& changes) {
    bool all_measured = true;
    for (const ThroughputSample& each : session.samples) {
        if (!each.problem.empty() || each.failed > 0) all_measured = false;
    }
    std::ostringstream losses;
    Verdict verdict = all_measured ? Verdict::Pass : Verdict::Fail;
    if (output.loss_max) verdict = judge_losses(losses, changes, *output.loss_max, all_measured);
    Shown shown{session,
                changes,
                output.by_servers,
                output.by_servers ? grids_by_servers(session) : grids_of(session, changes.empty()),
                text_columns(program),
                verdict};
    if (!changes.empty()) shown.grids.push_back(change_grid(changes, output.loss_max));
    program.out << kFormats.at(output.format)(shown);
    if (output.format == "markdown" && output.loss_max)
        program.out << "\n### Verdict\n\n" << indented(losses.str(), "    ");
    if (output.json != nullptr) *output.json = kFormats.at("json")(shown);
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
    (output.format == "text" ? program.out : program.err) << losses.str();
    return exit_code(verdict);
}

}  // namespace wavetank
