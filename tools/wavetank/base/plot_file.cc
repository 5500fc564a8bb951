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

namespace wavetank {
namespace {

constexpr const char* kPage = ".html";

std::string with_ending(const std::string& file, const char* ending) {
    return std::filesystem::path(file).replace_extension(ending).string();
}

std::string with_hash(const std::string& script) {
    return script + fmt::format("# To notice changes: {:016x}\n", hash_bytes(script));
}

// Returns an error if the script of a figure was changed by hand, because drawing would replace it.
std::optional<Error> check_script(const std::string& figure) {
    const std::string file = with_ending(figure, ".gnuplot");
    std::error_code failed;
    if (!std::filesystem::is_regular_file(file, failed)) return std::nullopt;
    const std::string script = read_file(file).value_or("");
    const std::size_t last_line = script.rfind("# To notice changes: ");
    if (script.empty() || script == with_hash(script.substr(0, last_line))) return std::nullopt;
    return Error{
        fmt::format("'{}' was changed, and --plot would replace it; rename it, or give "
                    "the figure another name",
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
    constexpr const char* kEndings[] = {".svg", ".pdf", ".png", kPage};
    if (std::none_of(std::begin(kEndings), std::end(kEndings),
                     [&](const char* ending) { return file.ends_with(ending); })) {
        return Error{fmt::format("--plot is '{}'; it must end in .svg, .pdf, .png or .html", file)};
    }
    if (auto error = check_gnuplot("--plot")) return error;
    if (auto problem = make_folder_of(file)) return Error{*problem};
    return check_script(file);
}

std::optional<Error> draw_plot(const Program& program, const std::string& file,
                               const PlotSource& source) {
    const bool is_page = file.ends_with(kPage);
    const std::string figure = is_page ? with_ending(file, ".svg") : file;
    const std::string script_file = with_ending(file, ".gnuplot");
    if (auto error = check_script(file)) return error;
    const std::string name = std::filesystem::path(figure).filename();
    const Result<std::string> script = source.script(name);
    if (!script.ok()) return script.error();
    if (auto error = write_whole(script_file, with_hash(script.value()))) return Error{*error};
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
