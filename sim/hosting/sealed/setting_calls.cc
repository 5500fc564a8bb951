// The settings that each process has for itself: its umask, its limits and its user.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include <algorithm>
#include <cerrno>
#include <span>

#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {
namespace {

// True if each of the first ids is the present one, or leaves that as it is.
bool keeps_user(const SystemCall& asked, std::size_t count) {
    return std::ranges::all_of(std::span(asked.arguments).first(count), [&](long id) {
        return static_cast<uint32_t>(id) == kSimulatedUser ||
               (count > 1 && static_cast<int>(id) == -1);
    });
}

}  // namespace

std::optional<long> ProcessCalls::on_setting(const SystemCall& asked) {
    const auto change_user = [&](std::size_t count) {
        return keeps_user(asked, count) ? 0 : refuse("another user or group", EPERM);
    };
    // clang-format off
    switch (asked.number) {
        case SYS_umask: return std::exchange(umask_, asked.size(0) & 0777);
        case SYS_prlimit64: return on_limit(asked);
        case SYS_setuid: case SYS_setgid: return change_user(1);
        case SYS_setreuid: case SYS_setregid: return change_user(2);
        case SYS_setresuid: case SYS_setresgid: return change_user(3);
        case SYS_setgroups: case SYS_chroot: case SYS_clock_settime: case SYS_settimeofday:
        case SYS_sethostname: case SYS_mount: case SYS_umount2: case SYS_unshare: case SYS_setns:
            return refuse("the privileges of root", EPERM);
        // The guest and the table of processes have answered the options that are simulated.
        case SYS_prctl: return refuse(fmt::format("the option {} of prctl", asked.integer(0)), EINVAL);
        default: return std::nullopt;
    }
    // clang-format on
}

// The simulated Linux has one umask and one working folder for all processes. Paths reach it as
// absolute ones, except those in the addresses of Unix sockets.
void ProcessCalls::lend_settings(const SystemCall& asked) {
    if (asked.number == SYS_mkdirat || asked.number == SYS_mknodat || asked.number == SYS_bind ||
        (asked.number == SYS_openat && (asked.integer(2) & (O_CREAT | O_TMPFILE)) != 0))
        linux_call_(SYS_umask, umask_);
    const std::size_t at = asked.number == SYS_sendto ? 4 : 1;
    if (asked.number != SYS_bind && asked.number != SYS_connect && at == 1) return;
    const auto* const address = asked.pointer<sockaddr_un>(at);
    if (address != nullptr && asked.size(at + 1) > sizeof(sa_family_t) &&
        address->sun_family == AF_UNIX && address->sun_path[0] != '/')
        linux_call_(SYS_chdir, working_folder_.c_str());
}

// Only the limit of descriptors has an effect. The run has its own limits for memory and processes.
long ProcessCalls::on_limit(const SystemCall& asked) {
    const int resource = asked.integer(1);
    if (resource < 0 || resource >= RLIMIT_NLIMITS) return -EINVAL;
    if (asked.integer(0) != 0 && asked.integer(0) != entry_.id) {
        return context_.table->find(asked.integer(0)) == nullptr
                   ? -ESRCH
                   : refuse("the limits of another process", EPERM);
    }
    const auto [place, is_new] = limits_.try_emplace(resource);
    if (is_new) linux_call_(SYS_prlimit64, 0, resource, 0, &place->second);
    const rlimit before = place->second;
    if (const auto* const wanted = asked.pointer<rlimit>(2)) {
        if (wanted->rlim_cur > wanted->rlim_max) return -EINVAL;
        if (wanted->rlim_max > before.rlim_max) return -EPERM;
        if ((resource == RLIMIT_FSIZE || resource == RLIMIT_CPU) &&
            wanted->rlim_cur != RLIM_INFINITY)
            return refuse("a limit for the size of files or for CPU time", EPERM);
        place->second = *wanted;
        if (resource == RLIMIT_NOFILE) descriptors_.limit = wanted->rlim_cur;
    }
    if (auto* const old = asked.pointer<rlimit>(3)) *old = before;
    return 0;
}

}  // namespace wavetank::sealed
