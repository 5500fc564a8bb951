// Prints the condition that failed to standard error and aborts.
#include "core/base/check.h"

#include <poll.h>
#include <unistd.h>

#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace wavetank {

void check_failed(const char* condition, const char* file, int line) {
    check_failed(condition, file, line, Operands());
}

void check_failed(const char* condition, const char* file, int line, Operands sides) {
    // A server must end even if nobody reads its log.
    pollfd room{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    if (::poll(&room, 1, 5000) == 0) std::abort();
    // Print the path from the project's top level only, so that the message is the same on every
    // machine.
    const char* core = std::strstr(file, "core/");
    const char* sim = std::strstr(file, "sim/");
    const char* shown = core != nullptr ? core : (sim != nullptr ? sim : file);
    std::fprintf(stderr, "CHECK failed: %s at %s:%d; this server stops", condition, shown, line);
    if (sides.count == 2) {
        std::fprintf(stderr, " (it compared %" PRId64 " with %" PRId64 ")", sides.left,
                     sides.right);
    }
    std::fputc('\n', stderr);
    std::fflush(stderr);
    std::abort();
}

}  // namespace wavetank
