// The table of the system calls that the simulated Linux answers, with the meaning of their
// arguments. SimLinux chooses its code by this table, so libraries, the kit for Go and executables
// have the same calls. The guest of a sealed process includes it, so it needs no library.
#pragma once

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <cstdint>

namespace wavetank {

struct Argument {
    enum class Kind : uint8_t {
        Number,
        Descriptor,
        NewDescriptor,  // the number that a descriptor is to get
        Folder,         // the descriptor at which the path in the next argument begins
        Path,
        Text,
        Input,           // the next argument is its size
        Output,          // the same; the result says how many items of `size` bytes were written
        Address,         // an output; the next argument points to its size
        Struct,          // of `size` bytes, which the call reads or writes
        OptionalStruct,  // may be null
        Special,         // any other pointer. Code that copies arguments must know the call
    };
    Kind kind = Kind::Number;
    uint16_t size = 0;
    bool is_written = false;  // of a struct
};

// The first argument of Transfer, Socket and Descriptor is a descriptor.
// clang-format off
enum class CallGroup : uint8_t {
    Unknown, Transfer, Socket, Descriptor, Open, Path, Wait, Clock, Memory, Aio, Sync, Process,
    Absent,  // a feature that this Linux lacks. No argument is read
};
// clang-format on

struct CallShape {
    CallGroup group = CallGroup::Unknown;
    Argument arguments[6] = {};

    // True if the call exists, and `arguments` describe all memory that it uses.
    constexpr bool is_plain() const {
        for (const Argument& each : arguments) {
            if (each.kind == Argument::Kind::Special) return false;
        }
        return group != CallGroup::Unknown;
    }
};

// Linux has several calls for most jobs. The table has only the most general one of each, which
// this puts into the `number` and the `arguments` of a call.
template <class Call>
constexpr void generalize(Call& call) {
    struct Arguments {
        long values[6];
    };
    const auto as = [&](long number, Arguments arguments) {
        call.number = number;
        for (unsigned i = 0; i < 6; ++i) call.arguments[i] = arguments.values[i];
    };
    const long a = call.arguments[0], b = call.arguments[1], c = call.arguments[2],
               d = call.arguments[3];
    const bool has_flags = static_cast<int>(call.arguments[5]) != 0;
    // clang-format off
    switch (call.number) {
#ifdef SYS_open  // newer architectures lack these
        case SYS_open: return as(SYS_openat, {AT_FDCWD, a, b, c});
        case SYS_creat: return as(SYS_openat, {AT_FDCWD, a, O_CREAT | O_WRONLY | O_TRUNC, b});
        case SYS_stat: return as(SYS_newfstatat, {AT_FDCWD, a, b});
        case SYS_lstat: return as(SYS_newfstatat, {AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW});
        case SYS_access: return as(SYS_faccessat2, {AT_FDCWD, a, b});
        case SYS_mkdir: return as(SYS_mkdirat, {AT_FDCWD, a, b});
        case SYS_mknod: return as(SYS_mknodat, {AT_FDCWD, a, b, c});
        case SYS_rmdir: return as(SYS_unlinkat, {AT_FDCWD, a, AT_REMOVEDIR});
        case SYS_unlink: return as(SYS_unlinkat, {AT_FDCWD, a});
        case SYS_rename: return as(SYS_renameat2, {AT_FDCWD, a, AT_FDCWD, b});
        case SYS_link: return as(SYS_linkat, {AT_FDCWD, a, AT_FDCWD, b});
        case SYS_symlink: return as(SYS_symlinkat, {a, AT_FDCWD, b});
        case SYS_readlink: return as(SYS_readlinkat, {AT_FDCWD, a, b, c});
        case SYS_chmod: return as(SYS_fchmodat, {AT_FDCWD, a, b});
        case SYS_chown: return as(SYS_fchownat, {AT_FDCWD, a, b, c});
        case SYS_lchown: return as(SYS_fchownat, {AT_FDCWD, a, b, c, AT_SYMLINK_NOFOLLOW});
        case SYS_pipe: return as(SYS_pipe2, {a});
        case SYS_eventfd: return as(SYS_eventfd2, {a});
        case SYS_epoll_create: return as(SYS_epoll_create1, {});
        case SYS_epoll_wait: return as(SYS_epoll_pwait, {a, b, c, d});
        case SYS_inotify_init: return as(SYS_inotify_init1, {});
        case SYS_getpgrp: return as(SYS_getpgid, {});
#endif
        case SYS_faccessat: return as(SYS_faccessat2, {a, b, c});
        case SYS_renameat: return as(SYS_renameat2, {a, b, c, d});
        case SYS_dup: return as(SYS_fcntl, {a, F_DUPFD});
        case SYS_accept: return as(SYS_accept4, {a, b, c});
        case SYS_fdatasync: return as(SYS_fsync, {a});
        case SYS_getrlimit: return as(SYS_prlimit64, {0, a, 0, b});
        case SYS_setrlimit: return as(SYS_prlimit64, {0, a, b});
        case SYS_preadv2: return has_flags ? void() : as(d == -1 ? SYS_readv : SYS_preadv, {a, b, c, d});
        case SYS_pwritev2: return has_flags ? void() : as(d == -1 ? SYS_writev : SYS_pwritev, {a, b, c, d});
        default: return;
    }
    // clang-format on
}

namespace shapes {

using Kind = Argument::Kind;
using Group = CallGroup;
inline constexpr Argument kNumber{};
inline constexpr Argument kFile{Kind::Descriptor};
inline constexpr Argument kFolder{Kind::Folder};
inline constexpr Argument kPath{Kind::Path};
inline constexpr Argument kText{Kind::Text};
inline constexpr Argument kInput{Kind::Input};
inline constexpr Argument kOutput{Kind::Output, 1};
inline constexpr Argument kAddress{Kind::Address};
inline constexpr Argument kSpecial{Kind::Special};

constexpr Argument in(uint16_t size) {
    return {Kind::Struct, size};
}
constexpr Argument out(uint16_t size) {
    return {Kind::Struct, size, true};
}
constexpr Argument optional(Argument argument) {
    return {Kind::OptionalStruct, argument.size, argument.is_written};
}
template <class... Arguments>
constexpr CallShape of(Group group, Arguments... arguments) {
    return {group, {arguments...}};
}

// clang-format off
constexpr Argument third_of_fcntl(int command) {
    if (command == F_GETLK || command == F_OFD_GETLK) return out(32);
    const bool locks = command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW;
    return locks ? in(32) : kNumber;
}

constexpr Argument third_of_ioctl(int command) {
    if (command == FIONBIO) return in(4);
    if (command == FIONREAD || command == TIOCOUTQ || command == SIOCGIFCONF) return out(4);
    return command >= SIOCGIFNAME && command <= SIOCGIFINDEX ? out(40) : kNumber;
}

constexpr CallShape of_descriptor_call(long number, int command) {
    switch (number) {
        case SYS_read: case SYS_pread64: return of(Group::Transfer, kFile, kOutput);
        case SYS_write: case SYS_pwrite64: return of(Group::Transfer, kFile, kInput);
        case SYS_recvfrom: return of(Group::Transfer, kFile, kOutput, kNumber, kNumber, kAddress);
        case SYS_sendto: return of(Group::Transfer, kFile, kInput, kNumber, kNumber, kInput);
        case SYS_readv: case SYS_writev: case SYS_preadv: case SYS_pwritev: case SYS_preadv2:
        case SYS_pwritev2: case SYS_recvmsg: case SYS_sendmsg:
            return of(Group::Transfer, kFile, kSpecial);
        case SYS_bind: case SYS_connect: return of(Group::Socket, kFile, kInput);
        case SYS_listen: case SYS_shutdown: return of(Group::Socket, kFile);
        case SYS_accept4: case SYS_getsockname: case SYS_getpeername: return of(Group::Socket, kFile, kAddress);
        case SYS_setsockopt: return of(Group::Socket, kFile, kNumber, kNumber, kInput);
        case SYS_getsockopt: return of(Group::Socket, kFile, kNumber, kNumber, kAddress);
        case SYS_sendmmsg: case SYS_recvmmsg: return of(Group::Socket, kFile, kSpecial);
        case SYS_getdents64: return of(Group::Descriptor, kFile, kOutput);
        case SYS_fstat: return of(Group::Descriptor, kFile, out(144));
        case SYS_fstatfs: return of(Group::Descriptor, kFile, out(120));
        case SYS_epoll_ctl: return of(Group::Descriptor, kFile, kNumber, kFile, command == EPOLL_CTL_DEL ? kNumber : in(12));
        case SYS_epoll_pwait: return of(Group::Descriptor, kFile, Argument{Kind::Output, 12});
        case SYS_epoll_pwait2: return of(Group::Descriptor, kFile, Argument{Kind::Output, 12}, kNumber, optional(in(16)));
        case SYS_timerfd_settime: return of(Group::Descriptor, kFile, kNumber, in(32), optional(out(32)));
        case SYS_timerfd_gettime: return of(Group::Descriptor, kFile, out(32));
        case SYS_sendfile: return of(Group::Descriptor, kFile, kFile, optional(out(8)));
        case SYS_copy_file_range: return of(Group::Descriptor, kFile, optional(out(8)), kFile, optional(out(8)));
        case SYS_fcntl: return of(Group::Descriptor, kFile, kNumber, third_of_fcntl(command));
        case SYS_ioctl: return of(Group::Descriptor, kFile, kNumber, third_of_ioctl(command));
#ifdef SYS_dup2
        case SYS_dup2:
#endif
        case SYS_dup3: return of(Group::Descriptor, kFile, Argument{Kind::NewDescriptor});
        case SYS_close: case SYS_lseek: case SYS_ftruncate: case SYS_fallocate: case SYS_fsync:
        case SYS_syncfs: case SYS_sync_file_range: case SYS_flock: case SYS_fadvise64:
        case SYS_readahead: case SYS_fchmod: case SYS_fchown: case SYS_fchdir:
            return of(Group::Descriptor, kFile);
        default: return {};
    }
}

constexpr CallShape of_machine_call(long number) {
    switch (number) {
        case SYS_openat: case SYS_faccessat2: case SYS_mkdirat: case SYS_unlinkat: case SYS_fchmodat:
        case SYS_fchownat: case SYS_mknodat:
            return of(Group::Path, kFolder, kPath);
        case SYS_newfstatat: return of(Group::Path, kFolder, kPath, out(144));
        case SYS_statx: return of(Group::Path, kFolder, kPath, kNumber, kNumber, out(256));
        case SYS_readlinkat: return of(Group::Path, kFolder, kPath, kOutput);
        case SYS_utimensat: return of(Group::Path, kFolder, kPath, optional(in(32)));
        case SYS_renameat2: case SYS_linkat: return of(Group::Path, kFolder, kPath, kFolder, kPath);
        case SYS_symlinkat: return of(Group::Path, kText, kFolder, kPath);
        case SYS_truncate: case SYS_chdir: return of(Group::Path, kPath);
        case SYS_statfs: return of(Group::Path, kPath, out(120));
        case SYS_getcwd: return of(Group::Path, kOutput);
        case SYS_memfd_create: return of(Group::Open, kText);
        case SYS_pipe2: return of(Group::Open, out(8));
        case SYS_socketpair: return of(Group::Open, kNumber, kNumber, kNumber, out(8));
        case SYS_socket: case SYS_eventfd2: case SYS_epoll_create1: case SYS_timerfd_create:
        case SYS_signalfd4:
            return of(Group::Open);
        case SYS_sync: return of(Group::Sync);
        case SYS_mmap: return of(Group::Memory, kNumber, kNumber, kNumber, kNumber, kFile);
        case SYS_munmap: case SYS_mremap: case SYS_mprotect: case SYS_msync: case SYS_madvise:
            return of(Group::Memory, kSpecial);
        // The number of a context is an address of the host.
        case SYS_io_setup: case SYS_io_destroy: case SYS_io_submit: case SYS_io_getevents:
            return of(Group::Aio, kSpecial);
#ifdef SYS_poll
        case SYS_poll: case SYS_select:
#endif
        case SYS_ppoll: case SYS_pselect6: case SYS_nanosleep: case SYS_rt_sigtimedwait:
        case SYS_rt_sigsuspend:
            return of(Group::Wait, kSpecial);
        case SYS_clock_gettime: case SYS_clock_nanosleep: case SYS_gettimeofday:
            return of(Group::Clock, kSpecial);
        default: return {};
    }
}

constexpr CallShape of_process_call(long number) {
    switch (number) {
        case SYS_uname: return of(Group::Process, out(390));
        case SYS_sysinfo: return of(Group::Process, out(112));
        case SYS_prlimit64: return of(Group::Process, kNumber, kNumber, optional(in(16)), optional(out(16)));
        case SYS_umask: case SYS_getuid: case SYS_geteuid: case SYS_getgid: case SYS_getegid:
        case SYS_getgroups: case SYS_getppid: case SYS_getpgid: case SYS_getsid: case SYS_setpgid:
        case SYS_setsid: case SYS_getpriority: case SYS_setpriority: case SYS_ioprio_set:
        case SYS_sched_setaffinity: case SYS_sched_setscheduler: case SYS_mlock: case SYS_munlock:
        case SYS_mlockall: case SYS_munlockall: case SYS_membarrier: case SYS_getxattr:
        case SYS_lgetxattr: case SYS_fgetxattr: case SYS_listxattr: case SYS_llistxattr:
        case SYS_flistxattr:
            return of(Group::Process);
        // Their answers are those for a machine with one process, to which no signal comes.
        case SYS_getresuid: case SYS_getresgid: case SYS_capget: case SYS_getrusage: case SYS_times:
        case SYS_getcpu: case SYS_sched_getaffinity: case SYS_clock_getres: case SYS_prctl:
        case SYS_kill: case SYS_rt_sigaction: case SYS_rt_sigprocmask: case SYS_sigaltstack:
            return of(Group::Process, kSpecial);
        case SYS_io_uring_setup: case SYS_inotify_init1: case SYS_fanotify_init: case SYS_splice:
        case SYS_perf_event_open: case SYS_bpf: case SYS_userfaultfd: case SYS_openat2:
        case SYS_name_to_handle_at: case SYS_get_mempolicy: case SYS_set_mempolicy: case SYS_mbind:
        case SYS_keyctl: case SYS_sched_getattr: case SYS_sched_setattr: case SYS_setxattr:
        case SYS_lsetxattr: case SYS_fsetxattr: case SYS_removexattr: case SYS_lremovexattr:
        case SYS_fremovexattr:
            return of(Group::Absent);
        default: return {};
    }
}
// clang-format on

}  // namespace shapes

// Requires a general call. `second` is its second argument.
constexpr CallShape shape_of(long number, long second) {
    CallShape shape = shapes::of_descriptor_call(number, static_cast<int>(second));
    if (shape.group == CallGroup::Unknown) shape = shapes::of_machine_call(number);
    return shape.group == CallGroup::Unknown ? shapes::of_process_call(number) : shape;
}

}  // namespace wavetank
