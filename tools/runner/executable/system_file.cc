#include "tools/runner/executable/system_file.h"

#include "core/base/text.h"
#include "scenarios/language/parse.h"
#include "tools/runner/executable/saved_executable.h"

namespace wavetank {

Result<Executable> executable_in(const std::string& system_file) {
    // This read has a limit, and refuses a binary file. `check` decides in the same way.
    const Result<std::string> read = read_scenario_file(system_file);
    if (!read.ok() || !read.value().contains("executable")) return Executable();
    const std::string& text = read.value();
    if (const Result<Setup> setup = parse_scenario(text, system_file); !setup.ok())
        return Error{"--system: " + setup.error().message};
    return origin_of(text).executable;
}

Result<SystemSetup> load_system_file(const LibraryPaths& paths, const Executable& options,
                                     Duration timeout) {
    const Result<Executable> executable = executable_in(paths.library);
    if (!executable.ok()) return executable.error();
    if (executable.value().command.empty()) {
        if (auto error = refuse_options(options)) return *error;
        return load_system(paths, timeout);
    }
    if (paths.upgrade) return Error{"--upgrade: give the two commands with --exec and --upgrade"};
    Result<SystemSetup> system =
        load_saved_executable({.executable = executable.value()}, {.executable = options}, timeout);
    if (!system.ok())
        return Error{printable("--system '" + paths.library + "' ") + system.error().message};
    // With further options, the file alone does not repeat a run.
    if (!refuse_options(options)) system.value().library = paths.library;
    return system;
}

std::optional<Error> refuse_options(const Executable& options) {
    const char* option = !options.client.empty()           ? "--client"
                         : !options.client_command.empty() ? "--client-exec"
                         : !options.http.empty()           ? "--http"
                         : !options.status.empty()         ? "--status"
                                                           : nullptr;
    std::string name = option != nullptr ? option : "";
    for (const auto& [own, commands] : kOwnCommands) {
        if (!(options.*commands).empty()) name = std::string("--") + own;
    }
    if (name.empty()) return std::nullopt;
    return Error{name + " needs --exec, or a file with the block executable"};
}

}  // namespace wavetank
