// The heap may be damaged, so the handler allocates nothing.
#include "sim/hosting/crash_place.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>

#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <cstdio>
#include <string>

#include "sim/hosting/loader/adapter_call.h"
#include "sim/hosting/loader/elf_file.h"
#include "sim/hosting/loader/kept_copies.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {
namespace {

std::span<char> crash_text;
std::string crash_file;

// False if the address is in the code of a kit or of the system, which includes the return from a
// handler.
bool write_place(void* address, bool is_return) {
    Dl_info info{};
    link_map* library = nullptr;
    if (::dladdr1(address, &info, reinterpret_cast<void**>(&library), RTLD_DL_LINKMAP) == 0)
        return false;
    const bool is_program = *library->l_name == 0;
    crash_file = is_program ? "/proc/self/exe" : library->l_name;
    const ElfFile loaded(crash_file);
    const ElfFile* original = original_of_copy_at(info.dli_fbase);
    const ElfFile& file = original != nullptr ? *original : loaded;
    // A program with a sanitizer exports these, too.
    if (!is_program &&
        (file.exported("abort") != nullptr || file.exported("__cxa_throw") != nullptr))
        return false;
    const uintptr_t offset = reinterpret_cast<uintptr_t>(address) - library->l_addr;
    // After a call that never returns, the address may be behind its function.
    std::string_view name = file.function_at(is_return ? offset - 1 : offset);
    // A signal that the C library raises may pass through the trap of system calls.
    const bool is_of_trap = is_program && (name.find("SystemCallTrap") != name.npos ||
                                           name.find("on_trap") != name.npos);
    if (name.starts_with("wt_") || is_of_trap) return false;
    name = name.substr(0, crash_text.size() - 32);
    std::snprintf(crash_text.data(), crash_text.size(), "%.*s %s%#zx)",
                  static_cast<int>(name.empty() ? 10 : name.size()),
                  name.empty() ? "a function" : name.data(), kCrashOffsetMark, offset);
    return true;
}

void on_fatal_signal(int signal) {
    SystemCallTrap::end();
    AdapterCall::on_crash();
    std::array<void*, 32> stack{};
    void** const end = stack.data() + ::backtrace(stack.data(), stack.size());
    // The interrupted code follows the return from this handler. A sanitizer adds frames before.
    void** const back = std::find(stack.data(), end, __builtin_return_address(0));
    for (void** frame = back; frame != end && !write_place(*frame, frame > back + 1);) ++frame;
    std::signal(signal, SIG_DFL);  // another handler may have called this one
    std::raise(signal);
}

}  // namespace

void note_place_of_crash(std::span<char> text) {
    crash_text = text;
    crash_file.reserve(PATH_MAX);
    void* frame = nullptr;
    ::backtrace(&frame, 1);  // its first call allocates
    for (const int signal : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT}) {
        struct sigaction action {};
        if (::sigaction(signal, nullptr, &action) != 0 || action.sa_handler != SIG_DFL) continue;
        action.sa_handler = on_fatal_signal;
        action.sa_flags = static_cast<int>(SA_RESETHAND | SA_NODEFER | SA_ONSTACK);
        ::sigaction(signal, &action, nullptr);
    }
}

}  // namespace wavetank
