#include "sim/hosting/threads/interpreter_files.h"

#include <fcntl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <string_view>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {
namespace {

// A real descriptor is shown with this added, which is more than any simulated one.
constexpr int kFirstRealDescriptor = 1 << 20;

// Empty unless the call only reads what is at a path.
std::string_view path_to_read(const SystemCall& call) {
    if (call.number == SYS_openat)
        return (call.integer(2) & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0 ? call.text(1) : "";
#ifdef SYS_readlink
    if (call.number == SYS_readlink || call.number == SYS_access) return call.text(0);
#endif
    return call.number == SYS_newfstatat ? call.text(1) : "";
}

}  // namespace

long call_of_interpreter(long number, std::array<long, 6> arguments,
                         const std::function<long()>& simulate) {
    constexpr long kOnDescriptor[] = {SYS_read,  SYS_pread64, SYS_lseek,
                                      SYS_fstat, SYS_close,   SYS_newfstatat,
                                      SYS_fcntl, SYS_ioctl,   SYS_getdents64};
    const SystemCall call{number, arguments};
    if (std::ranges::count(kOnDescriptor, number) > 0 && call.integer(0) >= kFirstRealDescriptor) {
        arguments[0] = call.integer(0) - kFirstRealDescriptor;
        return SystemCallTrap::pass(number, arguments);
    }
    const std::string_view path = path_to_read(call);
    const auto is_in = [&](const char* folder) { return path.starts_with(folder); };
    if (!is_in("/") || is_in("/data/") || is_in("/dev/") || is_in("/proc/") || is_in("/sys/"))
        return simulate();
    // The simulated machine shows the folders below /usr as empty.
    if (const long result = is_in("/usr/") ? -ENOENT : simulate(); result != -ENOENT) return result;
    const long result = SystemCallTrap::pass(number, arguments);
    return number == SYS_openat && result >= 0 ? result + kFirstRealDescriptor : result;
}

}  // namespace wavetank
