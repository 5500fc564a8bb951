// gnuplot draws the figures. Its script stays beside them, so that an author can change it.
#include "tools/wavetank/load/bench_output.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "reports/throughput/throughput_page.h"
#include "reports/throughput/throughput_plot.h"
#include "reports/throughput/throughput_svg.h"
#include "reports/throughput/throughput_table.h"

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

constexpr const char* kPage = ".html";

std::string with_ending(const std::string& file, const char* ending) {
    return std::filesystem::path(file).replace_extension(ending).string();
}

std::string text_in(const std::string& file) {
    std::ostringstream content;
    content << std::ifstream(file).rdbuf();
    return content.str();
}

// Adds a line with the hash of the others. Without it, the script was changed by hand.
std::string with_hash(const std::string& script) {
    return script + fmt::format("# To notice changes: {:016x}\n", hash_bytes(script));
}

// Returns an error if the script of a figure was changed by hand, because drawing would replace it.
std::optional<Error> check_script(const std::string& figure) {
    const std::string file = with_ending(figure, ".gnuplot");
    const std::string script = text_in(file);
    const std::size_t last_line = script.rfind("# To notice changes: ");
    if (script.empty() || script == with_hash(script.substr(0, last_line))) return std::nullopt;
    return Error{
        fmt::format("'{}' was changed, and --plot would replace it; rename it, or give "
                    "the figure another name",
                    file)};
}

std::optional<Error> draw(const ThroughputSession& session, const std::string& file) {
    const bool is_page = file.ends_with(kPage);
    const std::string figure = is_page ? with_ending(file, ".svg") : file;
    const std::string script_file = with_ending(file, ".gnuplot");
    const std::filesystem::path script_path = std::filesystem::absolute(script_file);
    if (auto error = check_script(file)) return error;
    const Result<std::string> script =
        throughput_plot(session, std::filesystem::path(figure).filename().string());
    if (!script.ok()) return script.error();
    if (auto error = write_file(script_file, with_hash(script.value()))) return Error{*error};
    const std::string command =
        fmt::format("cd {} && gnuplot {}", shell_quoted(script_path.parent_path().string()),
                    shell_quoted(script_path.filename().string()));
    if (std::system(command.c_str()) != 0) {
        return Error{fmt::format("gnuplot could not draw '{}'", figure)};
    }
    if (!is_page) return std::nullopt;
    const Result<std::string> page = throughput_page(session, text_in(figure));
    if (!page.ok()) return page.error();
    if (auto error = write_file(file, page.value())) return Error{*error};
    return std::nullopt;
}

}  // namespace

Result<BenchOutput> bench_output(const Arguments& arguments) {
    BenchOutput output{.plot = arguments.text("plot")};
    const std::string name = arguments.has("format") ? arguments.text("format") : "text";
    for (const Format& format : kFormats) {
        if (name == format.name) output.render = format.render;
    }
    if (output.render == nullptr) {
        return Error{fmt::format("--format is '{}'; it can be text, markdown, csv or svg", name)};
    }
    if (!arguments.has("plot")) return output;
    constexpr const char* kEndings[] = {".svg", ".pdf", ".png", kPage};
    if (std::none_of(std::begin(kEndings), std::end(kEndings),
                     [&](const char* ending) { return output.plot.ends_with(ending); })) {
        return Error{
            fmt::format("--plot is '{}'; it must end in .svg, .pdf, .png or .html", output.plot)};
    }
    if (std::system("command -v gnuplot >/dev/null") != 0) {
        return Error{"--plot needs gnuplot; on Debian: apt-get install gnuplot-nox"};
    }
    if (auto error = check_script(output.plot)) return *error;
    return output;
}

Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output) {
    program.out << output.render(session);
    if (!output.plot.empty()) {
        if (auto error = draw(session, output.plot)) return *error;
        program.err << "drawn: " << output.plot
                    << "; to change it: " << with_ending(output.plot, ".gnuplot") << "\n";
    }
    for (const ThroughputSample& sample : session.samples) {
        if (!sample.problem.empty() || sample.failed > 0) return kExitFailed;
    }
    return kExitPassed;
}

}  // namespace wavetank
