// The first bytes of a file tell a program from stored results, which may be marked executable.
#include "tools/wavetank/simulate/baseline_options.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "core/base/text.h"
#include "core/process/subprocess.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {

Result<uint64_t> read_percent(const std::string& name, std::string text) {
    if (text.ends_with('%')) text.pop_back();
    return read_number(name, text, {.max = 100});
}

bool is_system_file(const std::string& path) {
    const std::string name =
        path.substr(0, path.find_last_not_of(".0123456789") + 1);  // "lib.so.2"
    return name.ends_with(".so") || name.ends_with(".textproto");
}

Result<BaselineOptions> read_baseline_options(const Arguments& given) {
    BaselineOptions options{.path = option::kBaseline.text(given)};
    if (option::kLossMax.in(given)) {
        const Result<uint64_t> percent = read_percent("--loss-max", option::kLossMax.text(given));
        if (!percent.ok()) return percent.error();
        options.loss_max = static_cast<double>(percent.value()) / 100;
    }
    if (!option::kBaseline.in(given)) return options;
    if (options.path.empty()) return Error{"--baseline is empty; give a file"};
    std::error_code missing;
    if (is_system_file(options.path) || !std::filesystem::is_regular_file(options.path, missing))
        return options;
    std::string start(4, '\0');
    std::ifstream(options.path).read(start.data(), 4);
    if (start != "\177ELF" && !start.starts_with("#!")) return options;
    options.program = std::filesystem::absolute(options.path).string();
    const auto version = run_to_end({.setup = {.words = {options.program, "--version"}}});
    if (!version.ok()) return version.error();
    if (version.value().code != 0 || !version.value().output.starts_with("wavetank ")) {
        return Error{printable(fmt::format(
            "--baseline '{}' is a program, but its --version names no Wavetank", options.path))};
    }
    options.build = printable(lines_of(version.value().output).front());
    return options;
}

}  // namespace wavetank
