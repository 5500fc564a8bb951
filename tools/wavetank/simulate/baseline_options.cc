// The first bytes of a file tell a program from stored results, which may be marked executable.
#include "tools/wavetank/simulate/baseline_options.h"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>
#include <fstream>

#include "core/base/text.h"
#include "core/process/subprocess.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

// Each release has this text in its help. So its file is recognized without running it.
constexpr const char* kMarkOfBuild = "usage: wavetank COMMAND [OPTIONS]";

Result<double> read_loss(const std::string& text) {
    const char* end = text.data() + text.size() - (text.ends_with('%') ? 1 : 0);
    double percent = -1;
    if (std::from_chars(text.data(), end, percent).ptr == end && percent >= 0 && percent <= 100)
        return percent / 100;
    return Error{printable("--loss-max is '" + text + "'; give a percentage from 0 to 100")};
}

bool is_program(const std::string& path) {
    std::error_code missing;
    if (!std::filesystem::is_regular_file(path, missing)) return false;
    std::string start(4, '\0');
    std::ifstream(path).read(start.data(), 4);
    return start == "\177ELF" || start.starts_with("#!");
}

}  // namespace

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
        const Result<double> loss = read_loss(option::kLossMax.text(given));
        if (!loss.ok()) return loss.error();
        options.loss_max = loss.value();
    }
    if (!option::kBaseline.in(given)) return options;
    if (options.path.empty()) return Error{"--baseline is empty; give a file"};
    std::error_code missing;
    options.is_command = option::kExec.in(given) && options.path != "-" &&
                         !std::filesystem::exists(options.path, missing);
    if (is_system_file(options.path) || !is_program(options.path)) return options;
    if (read_file(options.path).value_or("").find(kMarkOfBuild) == std::string::npos) {
        options.is_command = option::kExec.in(given);
        if (options.is_command) return options;
        return Error{printable(
            fmt::format("--baseline '{}' is a program, but no build of Wavetank. To compare two "
                        "servers of your "
                        "own, write: measure SCENARIO --exec NEW_COMMAND --baseline OLD_COMMAND",
                        options.path))};
    }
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
