// There is JSON also after an error, so that no script takes an earlier result for this one.
#include "tools/wavetank/base/json_output.h"

#include <fmt/format.h>

#include <fstream>
#include <sstream>

#include "core/base/output_file.h"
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

}  // namespace

const char* unless_json(const std::string& path) {
    char first = '{';
    if (path != "-") std::ifstream(path) >> first;
    return first == '{' ? nullptr : "is not JSON";
}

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
        Result<int> code = command(with_output_to(unwanted, program), &json);
        program.out << (json.empty() ? json_of_exit(code) : json);
        return code;
    }
    Result<int> code = command(program, &json);
    const bool is_refused = !code.ok() || code.value() == kExitUsage;
    if (is_refused && !has_no_result(path)) return code;
    std::optional<std::string> problem = make_folder_of(path);
    if (!problem) problem = write_whole(path, json.empty() ? json_of_exit(code) : json);
    if (!problem) return code;
    program.err << *problem << "\n";
    if (code.ok() && code.value() == kExitPassed) return kExitNotWritten;
    return code;
}

}  // namespace wavetank
