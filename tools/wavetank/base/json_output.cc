// There is JSON also after an error, so that no script takes an earlier result for this one.
#include "tools/wavetank/base/json_output.h"

#include <fmt/format.h>

#include <filesystem>
#include <sstream>

#include "core/base/output_file.h"
#include "core/base/text.h"
#include "tools/wavetank/base/output_kinds.h"
#include "tools/wavetank/base/report_stand_ins.h"

namespace wavetank {
namespace {

Program with_output_to(std::ostream& out, const Program& program) {
    return {.name = program.name,
            .engine = program.engine,
            .out = out,
            .err = program.err,
            .err_is_terminal = program.err_is_terminal,
            .machine = program.machine,
            .examples = program.examples,
            .commands = program.commands};
}

std::string json_of_exit(const Result<int>& code) {
    return fmt::format("{{\"version\": {}, \"exit_code\": {}}}\n", kCommandJsonVersion,
                       code.ok() ? code.value() : kExitUsage);
}

// Returns the name of the copy, or an empty one if the file has no table. It replaces no file.
Result<std::string> copy_of_table(const std::string& path) {
    if (!is_table(path)) return std::string();
    for (int number = 1;; ++number) {
        const std::string copy =
            path + kKeptTableEnding + (number > 1 ? std::to_string(number) : "");
        std::error_code failed;
        if (std::filesystem::exists(std::filesystem::symlink_status(copy, failed))) continue;
        if (std::filesystem::copy_file(path, copy, failed)) return copy;
        std::error_code ignored;
        if (failed != std::errc::file_exists) std::filesystem::remove(copy, ignored);
        return Error{printable(
            fmt::format("cannot keep the table of '{}' as '{}' while this command runs: {}", path,
                        copy, failed.message()))};
    }
}

Result<int> run_with_json_file(const Program& program, const std::string& path,
                               const JsonCommand& command) {
    std::string json;
    Result<int> code = command(program, &json);
    const bool is_refused = !code.ok() || code.value() == kExitUsage;
    if (is_refused && !has_no_result(path)) return code;
    std::optional<std::string> problem = make_folder_of(path);
    if (!problem) problem = write_whole(path, json.empty() ? json_of_exit(code) : json);
    if (!problem || !code.ok()) return code;
    program.err << *problem << "\n";
    if (code.ok() && code.value() == kExitPassed) return kExitNotWritten;
    return code;
}

}  // namespace

bool prints_only_json(const Arguments& given) {
    const std::string path = option::kJson.text(given);
    return path == "-" || path == "/dev/stdout";
}

Result<int> run_without_text(const Program& program, const StreamingCommand& command) {
    std::ostringstream unwanted;
    bool has_result = false;
    Result<int> code = command(with_output_to(unwanted, program), [&]() -> std::ostream& {
        has_result = true;
        return program.out;
    });
    if (!has_result) program.out << json_of_exit(code);
    return code;
}

Result<int> run_with_json(const Program& program, const Arguments& given,
                          const JsonCommand& command) {
    if (!option::kJson.in(given)) return command(program, nullptr);
    const std::string path = option::kJson.text(given);
    if (prints_only_json(given)) {
        std::string json;
        return run_without_text(program, [&](const Program& silent, const JsonOut& json_out) {
            Result<int> code = command(silent, &json);
            if (!json.empty()) json_out() << json;
            return code;
        });
    }
    const Result<std::string> copy = copy_of_table(path);
    if (!copy.ok()) return copy.error();
    Result<int> code = run_with_json_file(program, path, command);
    if (copy.value().empty()) return code;
    // Otherwise the file has the earlier table, or a whole new one.
    if (!is_table(path) || (code.ok() && code.value() >= kExitSignal)) {
        program.err << printable("the earlier table is kept as " + copy.value()) << "\n";
    } else {
        std::error_code ignored;
        std::filesystem::remove(copy.value(), ignored);
    }
    return code;
}

}  // namespace wavetank
