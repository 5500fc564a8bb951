// A script ends with a hash of its other lines. Without it, the script was changed by hand.
#include "tools/wavetank/base/plot_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "core/base/hash.h"
#include "core/base/output_file.h"
#include "core/base/text.h"
#include "core/process/subprocess.h"
#include "core/process/temporary_folder.h"
#include "tools/wavetank/base/output_kinds.h"

namespace wavetank {
namespace {

constexpr const char* kPage = ".html";
constexpr const char* kPlotEndings[] = {".svg", ".pdf", ".png", kPage};
constexpr std::string_view kDrawnAs = "# Drawn as:";

std::string with_ending(const std::string& file, const char* ending) {
    return std::filesystem::path(file).replace_extension(ending).string();
}

std::string with_hash(const std::string& script) {
    return script + fmt::format("# To notice changes: {:016x}\n", hash_bytes(script));
}

std::string script_of(const std::string& figure) {
    const std::string file = with_ending(figure, ".gnuplot");
    return has_content(file) ? read_file(file).value_or("") : "";
}

// A figure does not say who has drawn it, so its script does. Figures that differ only in their
// endings share one script.
bool is_drawn(const std::string& script, const std::string& ending) {
    return std::ranges::any_of(lines_of(script), [&](std::string_view line) {
        return (line.starts_with(kDrawnAs) && line.contains(ending)) ||
               (line.starts_with("set output ") && line.ends_with(ending + "'"));
    });
}

// The line of a new script that lists its figures: this one, and those of the earlier script.
std::string drawn_line(const std::string& file) {
    const std::string earlier = script_of(file);
    std::string line(kDrawnAs);
    for (const char* ending : kPlotEndings) {
        const bool stays = is_drawn(earlier, ending) && has_content(with_ending(file, ending));
        if (stays || file.ends_with(ending)) line += fmt::format(" {}", ending);
    }
    return line + "\n";
}

// Returns an error if drawing would replace another figure, or a script that was changed by hand.
std::optional<Error> check_replaced_files(const std::string& figure) {
    const std::string file = with_ending(figure, ".gnuplot");
    const std::string script = script_of(figure);
    for (const std::string ending : kPlotEndings) {
        const bool is_written =
            figure.ends_with(ending) || (figure.ends_with(kPage) && ending == ".svg");
        const std::string path = with_ending(figure, ending.c_str());
        if (is_written && has_content(path) && !is_drawn(script, ending))
            return replacement_error("--plot", path,
                                     "is no figure of the script " + printable(file));
    }
    const std::size_t last_line = script.rfind("# To notice changes: ");
    if (script.empty() || script == with_hash(script.substr(0, last_line))) return std::nullopt;
    return Error{
        fmt::format("'{}' was changed, and --plot would replace it; give the figure "
                    "another name",
                    file)};
}

// gnuplot reports no error if the disk is full.
bool is_whole(const std::string& figure, const std::string& bytes) {
    const char* end = figure.ends_with(".png")   ? "IEND"
                      : figure.ends_with(".pdf") ? "%%EOF"
                                                 : "</svg>";
    return bytes.find(end, bytes.size() - std::min<std::size_t>(bytes.size(), 32)) !=
           std::string::npos;
}

}  // namespace

std::optional<Error> check_gnuplot(const std::string& option) {
    if (run_in_shell("command -v gnuplot").code == 0) return std::nullopt;
    return Error{option + " needs gnuplot; on Debian: apt-get install gnuplot-nox"};
}

Result<std::string> figure_of_script(const std::string& script, const std::string& name) {
    // gnuplot writes in place, so it draws in a folder of its own.
    const Result<TemporaryFolder> folder = TemporaryFolder::make("plot");
    if (!folder.ok()) return folder.error();
    if (auto error = write_whole(folder.value().path_of("script"), script)) return Error{*error};
    if (run_in_shell("cd " + shell_quoted(folder.value().path()) + " && gnuplot script").code != 0)
        return Error{fmt::format("gnuplot could not draw '{}'", name)};
    std::string bytes = read_file(folder.value().path_of(name)).value_or("");
    if (!is_whole(name, bytes)) return Error{fmt::format("cannot write all of '{}'", name)};
    return bytes;
}

std::optional<Error> check_plot_file(const std::string& file) {
    if (std::ranges::none_of(kPlotEndings,
                             [&](const char* ending) { return file.ends_with(ending); })) {
        return Error{fmt::format("--plot is '{}'; it must end in .svg, .pdf, .png or .html", file)};
    }
    if (auto error = check_gnuplot("--plot")) return error;
    if (auto problem = make_folder_of(file)) return Error{*problem};
    return check_replaced_files(file);
}

std::optional<Error> draw_plot(const Program& program, const std::string& file,
                               const PlotSource& source) {
    const bool is_page = file.ends_with(kPage);
    const std::string figure = is_page ? with_ending(file, ".svg") : file;
    const std::string script_file = with_ending(file, ".gnuplot");
    if (auto error = check_replaced_files(file)) return error;
    const std::string name = std::filesystem::path(figure).filename();
    const Result<std::string> script = source.script(name);
    if (!script.ok()) return script.error();
    if (auto error = write_whole(script_file, with_hash(script.value() + drawn_line(file))))
        return Error{*error};
    const Result<std::string> bytes = figure_of_script(script.value(), name);
    if (!bytes.ok()) return bytes.error();
    if (auto error = write_whole(figure, bytes.value())) return Error{*error};
    if (is_page) {
        const Result<std::string> page = source.page(bytes.value());
        if (!page.ok()) return page.error();
        if (auto error = write_whole(file, page.value())) return Error{*error};
    }
    program.err << "drawn: " << file << "; to change it: " << script_file << "\n";
    return std::nullopt;
}

}  // namespace wavetank
