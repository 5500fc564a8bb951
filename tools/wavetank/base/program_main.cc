// Connects the commands with the process: its words, streams and terminal.
#include "tools/wavetank/base/program_main.h"

#include <malloc.h>
#include <unistd.h>

#include <iostream>

#include "tools/wavetank/base/dispatch.h"

namespace wavetank {
namespace {

// Otherwise the C library returns memory to the kernel after each run, and the next run pays for
// the same pages again.
void keep_freed_memory() {
#ifdef __GLIBC__
    ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
    ::mallopt(M_TRIM_THRESHOLD, 32 << 20);
#endif
}

}  // namespace

int program_main(int count, char** words, ProgramParts parts) {
    keep_freed_memory();
    const Program program{.name = count > 0 ? words[0] : "wavetank",
                          .engine = parts.engine,
                          .out = std::cout,
                          .err = std::cerr,
                          .err_is_terminal = ::isatty(STDERR_FILENO) == 1,
                          .out_has_colour = wants_colour(STDOUT_FILENO),
                          .out_width = terminal_width(STDOUT_FILENO),
                          .machine = parts.machine,
                          .examples = parts.machine()->examples(),
                          .commands = std::move(parts.commands)};
    return run_program(program, {words + (count > 0 ? 1 : 0), words + count});
}

}  // namespace wavetank
