// Linux has several calls for most jobs. The host knows only the most general one of each.
#pragma once

#include <fcntl.h>
#include <sys/epoll.h>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

inline TrappedCall generalized(const TrappedCall& call) {
    const auto [a, b, c, d, e, f] = call.arguments;
    // clang-format off
    switch (call.number) {
        case SYS_open: return {SYS_openat, {AT_FDCWD, a, b, c}};
        case SYS_creat: return {SYS_openat, {AT_FDCWD, a, O_CREAT | O_WRONLY | O_TRUNC, b}};
        case SYS_stat: return {SYS_newfstatat, {AT_FDCWD, a, b}};
        case SYS_lstat: return {SYS_newfstatat, {AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW}};
        case SYS_access: return {SYS_faccessat2, {AT_FDCWD, a, b}};
        case SYS_faccessat: return {SYS_faccessat2, {a, b, c}};
        case SYS_mkdir: return {SYS_mkdirat, {AT_FDCWD, a, b}};
        case SYS_rmdir: return {SYS_unlinkat, {AT_FDCWD, a, AT_REMOVEDIR}};
        case SYS_unlink: return {SYS_unlinkat, {AT_FDCWD, a}};
        case SYS_rename: return {SYS_renameat2, {AT_FDCWD, a, AT_FDCWD, b}};
        case SYS_renameat: return {SYS_renameat2, {a, b, c, d}};
        case SYS_link: return {SYS_linkat, {AT_FDCWD, a, AT_FDCWD, b}};
        case SYS_symlink: return {SYS_symlinkat, {a, AT_FDCWD, b}};
        case SYS_readlink: return {SYS_readlinkat, {AT_FDCWD, a, b, c}};
        case SYS_chmod: return {SYS_fchmodat, {AT_FDCWD, a, b}};
        case SYS_chown: return {SYS_fchownat, {AT_FDCWD, a, b, c}};
        case SYS_lchown: return {SYS_fchownat, {AT_FDCWD, a, b, c, AT_SYMLINK_NOFOLLOW}};
        case SYS_pipe: return {SYS_pipe2, {a}};
        case SYS_eventfd: return {SYS_eventfd2, {a}};
        case SYS_epoll_create: return {SYS_epoll_create1, {}};
        case SYS_epoll_wait: return {SYS_epoll_pwait, {a, b, c, d}};
        case SYS_dup: return {SYS_fcntl, {a, F_DUPFD}};
        case SYS_accept: return {SYS_accept4, {a, b, c}};
        case SYS_getrlimit: return {SYS_prlimit64, {0, a, 0, b}};
        case SYS_setrlimit: return {SYS_prlimit64, {0, a, b}};
        case SYS_preadv2: return f != 0 ? call : TrappedCall{d == -1 ? SYS_readv : SYS_preadv, {a, b, c, d}};
        case SYS_pwritev2: return f != 0 ? call : TrappedCall{d == -1 ? SYS_writev : SYS_pwritev, {a, b, c, d}};
        default: return call;
    }
    // clang-format on
}

}  // namespace wavetank::sealed
