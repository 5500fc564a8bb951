// Connects the commands with the process: its words, streams and terminal.
#include "tools/wavetank/base/program_main.h"

#include <malloc.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <exception>
#include <iostream>
#include <new>
#include <string>

#include "core/base/failed_check.h"
#include "core/base/text.h"
#include "core/process/standard_streams.h"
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

// Unlike a `catch`, this also covers other threads and fibers.
void exit_when_memory_ends() {
    static const std::terminate_handler usual = std::set_terminate([] {
        try {
            if (std::current_exception()) throw;
        } catch (const std::bad_alloc&) {
            std::fputs("UNKNOWN: there is not enough memory to finish this command\n", stderr);
            ::_exit(kExitUnknown);
        } catch (...) {
            usual();
        }
        usual();
    });
}

// Worker processes replace this listener, so that only one run ends.
void exit_at_own_defect(int count, char** words) {
    static std::string command;
    for (int i = 0; i < count; ++i) command += " " + shell_quoted(words[i]);
    listen_to_failed_checks([](CheckedCode code, const char* check) {
        if (code != CheckedCode::Simulator) return;
        std::fprintf(stderr,
                     "UNKNOWN: a defect of Wavetank, not of the system under test: its assertion "
                     "%s has failed; please report it with this command:\n %s\n",
                     check, command.c_str());
        ::_exit(kExitUnknown);
    });
}

}  // namespace

int program_main(int count, char** words, ProgramParts parts) {
    if (fill_closed_streams().has_value()) return kExitNotWritten;
    std::signal(SIGXFSZ, SIG_IGN);  // a file at its size limit is an error of that write
    exit_when_memory_ends();
    exit_at_own_defect(count, words);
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
