// There is JSON also after an error, so that no script takes an earlier result for this one.
#include "tools/wavetank/base/json_output.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <sstream>

#include "core/base/text.h"

namespace wavetank {
namespace {

// A user who takes --json for a flag would otherwise lose the input that follows it.
bool has_other_content(const std::string& path) {
    std::error_code missing;
    if (!std::filesystem::is_regular_file(path, missing)) return false;
    char first = '{';
    std::ifstream(path) >> first;
    return first != '{';
}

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

Result<int> run_for_json(const Program& program, const JsonCommand& command, std::string* json) {
    Result<int> code = command(program, json);
    if (json->empty()) {
        *json = fmt::format("{{\"version\": {}, \"exit_code\": {}}}\n", kCommandJsonVersion,
                            code.ok() ? code.value() : kExitUsage);
    }
    return code;
}

}  // namespace

void warn_of_json_named_dash(const Program& program, const Arguments& given) {
    if (option::kJson.text(given) != "-") return;
    program.err << "warning: in this command, --json - writes a file with the name '-'\n";
}

Result<int> run_with_json(const Program& program, const Arguments& given,
                          const JsonCommand& command) {
    if (!option::kJson.in(given)) return command(program, nullptr);
    const std::string path = option::kJson.text(given);
    std::string json;
    if (path == "-" || path == "/dev/stdout") {
        std::ostringstream unwanted;
        Result<int> code = run_for_json(with_output_to(unwanted, program), command, &json);
        program.out << json;
        return code;
    }
    if (has_other_content(path)) {
        return Error{fmt::format(
            "--json would replace '{}', which is not JSON; name another file, or write --json -",
            path)};
    }
    Result<int> code = run_for_json(program, command, &json);
    const std::filesystem::path folder = std::filesystem::path(path).parent_path();
    std::error_code ignored;  // then the file cannot be written
    if (!folder.empty()) std::filesystem::create_directories(folder, ignored);
    const std::optional<std::string> problem = write_file(path, json);
    if (!problem) return code;
    program.err << *problem << "\n";
    if (code.ok() && code.value() == kExitPassed) return kExitNotWritten;
    return code;
}

}  // namespace wavetank
