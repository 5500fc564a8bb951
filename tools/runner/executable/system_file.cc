#include "tools/runner/executable/system_file.h"

#include <elf.h>

#include "core/base/text.h"
#include "scenarios/language/parse.h"
#include "tools/runner/executable/executable_trial.h"

namespace wavetank {

Result<SystemSetup> load_system_file(const LibraryPaths& paths, Duration timeout) {
    const std::string text = read_file(paths.library).value_or("");
    if (text.starts_with(ELFMAG) || text.find("executable") == text.npos)
        return load_system(paths, timeout);
    if (const Result<Setup> setup = parse_scenario(text, paths.library); !setup.ok())
        return Error{"--system: " + setup.error().message};
    const Executable executable = origin_of(text).executable;
    if (executable.command.empty()) return load_system(paths, timeout);
    if (paths.upgrade) return Error{"--upgrade: give the two commands with --exec and --upgrade"};
    Result<SystemSetup> system = load_executable(executable, "", timeout);
    if (system.ok()) system.value().library = paths.library;
    return system;
}

}  // namespace wavetank
