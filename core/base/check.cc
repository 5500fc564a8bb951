// Prints the condition that failed to standard error and aborts.
#include "core/base/check.h"

#include <poll.h>
#include <unistd.h>

#include <cinttypes>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "core/base/failed_check.h"

namespace wavetank {
namespace {

// A CHECK has no argument for them.
CheckListener check_listener = nullptr;
bool is_core_to_blame = false;

CheckedCode code_in(std::string_view file) {
    std::string_view top = __FILE__;
    top.remove_suffix(std::strlen("core/base/check.cc"));
    if (!file.starts_with(top)) return CheckedCode::Other;
    file.remove_prefix(top.size());
    if (file.find("/test/") != file.npos) return CheckedCode::Other;
    if (is_core_to_blame || file.starts_with("core/")) return CheckedCode::Core;
    for (const char* folder :
         {"sim/", "scenarios/language/", "scenarios/generate/", "tools/runner/", "reports/"}) {
        if (file.starts_with(folder)) return CheckedCode::Simulator;
    }
    return CheckedCode::Other;
}

}  // namespace

void listen_to_failed_checks(CheckListener listener) {
    check_listener = listener;
}

void blame_core_for_next_check() {
    is_core_to_blame = true;
}

void check_failed(const char* condition, const char* file, int line) {
    check_failed(condition, file, line, Operands());
}

void check_failed(const char* condition, const char* file, int line, Operands sides) {
    // Print the path from the project's top level only, so that the message is the same on every
    // machine.
    const char* core = std::strstr(file, "core/");
    const char* sim = std::strstr(file, "sim/");
    const char* shown = core != nullptr ? core : (sim != nullptr ? sim : file);
    char words[1024];
    std::snprintf(words, sizeof(words), "%s at %s:%d", condition, shown, line);
    if (check_listener != nullptr) check_listener(code_in(file), words);
    // A server must end even if nobody reads its log.
    pollfd room{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    if (::poll(&room, 1, 5000) == 0) std::abort();
    std::fprintf(stderr, "CHECK failed: %s; this server stops", words);
    if (sides.count == 2) {
        std::fprintf(stderr, " (it compared %" PRId64 " with %" PRId64 ")", sides.left,
                     sides.right);
    }
    std::fputc('\n', stderr);
    std::fflush(stderr);
    std::abort();
}

}  // namespace wavetank
