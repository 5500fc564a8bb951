// The list of the system calls that may reach the host, with the meaning of their arguments. The
// guest copies what their pointers point to, and the host translates their descriptors and paths.
// A call that is neither here nor in guest/local_calls.cc ends the run with its name.
#pragma once

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <cstdint>

namespace wavetank::sealed {

struct Argument {
    enum class Kind : uint8_t {
        Number,
        Descriptor,
        Folder,  // the descriptor at which the path in the next argument begins
        Path,
        Text,
        Input,           // the next argument is its size
        Output,          // the same; the result says how many items of `size` bytes were written
        Address,         // an output; the next argument points to its size
        Struct,          // of `size` bytes, which the call reads or writes
        OptionalStruct,  // may be null
    };
    Kind kind = Kind::Number;
    uint16_t size = 0;
    bool is_written = false;  // of a struct
};

struct CallShape {
    bool is_known;
    Argument arguments[6];
};

namespace shapes {

using Kind = Argument::Kind;
inline constexpr Argument kNumber{};
inline constexpr Argument kFile{Kind::Descriptor};
inline constexpr Argument kFolder{Kind::Folder};
inline constexpr Argument kPath{Kind::Path};
inline constexpr Argument kText{Kind::Text};
inline constexpr Argument kInput{Kind::Input};
inline constexpr Argument kOutput{Kind::Output, 1};
inline constexpr Argument kAddress{Kind::Address};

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
constexpr CallShape of(Arguments... arguments) {
    return {true, {arguments...}};
}

// clang-format off
constexpr CallShape of_descriptor_call(long number, long command) {
    switch (number) {
        case SYS_read: case SYS_pread64: case SYS_getdents64: return of(kFile, kOutput);
        case SYS_write: case SYS_pwrite64: case SYS_bind: case SYS_connect: return of(kFile, kInput);
        case SYS_recvfrom: return of(kFile, kOutput, kNumber, kNumber, kAddress);
        case SYS_sendto: return of(kFile, kInput, kNumber, kNumber, kInput);
        case SYS_accept4: case SYS_getsockname: case SYS_getpeername: return of(kFile, kAddress);
        case SYS_setsockopt: return of(kFile, kNumber, kNumber, kInput);
        case SYS_getsockopt: return of(kFile, kNumber, kNumber, kAddress);
        case SYS_fstat: return of(kFile, out(144));
        case SYS_fstatfs: return of(kFile, out(120));
        case SYS_epoll_ctl: return of(kFile, kNumber, kFile, command == EPOLL_CTL_DEL ? kNumber : in(12));
        case SYS_epoll_pwait: return of(kFile, Argument{Kind::Output, 12});
        case SYS_timerfd_settime: return of(kFile, kNumber, in(32), optional(out(32)));
        case SYS_timerfd_gettime: return of(kFile, out(32));
        case SYS_sendfile: return of(kFile, kFile, optional(out(8)));
        case SYS_copy_file_range: return of(kFile, optional(out(8)), kFile, optional(out(8)));
        case SYS_mmap: return of(kNumber, kNumber, kNumber, kNumber, kFile);
        case SYS_fcntl:
            if (command == F_GETLK || command == F_OFD_GETLK) return of(kFile, kNumber, out(32));
            if (command == F_SETLK || command == F_SETLKW || command == F_OFD_SETLK || command == F_OFD_SETLKW)
                return of(kFile, kNumber, in(32));
            return of(kFile);
        case SYS_ioctl:
            if (command == FIONBIO) return of(kFile, kNumber, in(4));
            if (command == FIONREAD || command == TIOCOUTQ || command == SIOCGIFCONF) return of(kFile, kNumber, out(4));
            return command >= SIOCGIFNAME && command <= SIOCGIFINDEX ? of(kFile, kNumber, out(40)) : of(kFile);
        case SYS_close: case SYS_dup3: case SYS_dup2: case SYS_lseek: case SYS_ftruncate:
        case SYS_fallocate: case SYS_fsync: case SYS_fdatasync: case SYS_syncfs:
        case SYS_sync_file_range: case SYS_flock: case SYS_fadvise64: case SYS_readahead:
        case SYS_fchmod: case SYS_fchown: case SYS_fchdir: case SYS_listen: case SYS_shutdown:
            return of(kFile);
        default: return {};
    }
}

constexpr CallShape of_other_call(long number) {
    switch (number) {
        case SYS_openat: case SYS_faccessat2: case SYS_mkdirat: case SYS_unlinkat: case SYS_fchmodat:
        case SYS_fchownat:
            return of(kFolder, kPath);
        case SYS_newfstatat: return of(kFolder, kPath, out(144));
        case SYS_readlinkat: return of(kFolder, kPath, kOutput);
        case SYS_utimensat: return of(kFolder, kPath, optional(in(32)));
        case SYS_renameat2: case SYS_linkat: return of(kFolder, kPath, kFolder, kPath);
        case SYS_symlinkat: return of(kText, kFolder, kPath);
        case SYS_truncate: case SYS_chdir: return of(kPath);
        case SYS_statfs: return of(kPath, out(120));
        case SYS_getcwd: return of(kOutput);
        case SYS_memfd_create: return of(kText);
        case SYS_pipe2: return of(out(8));
        case SYS_socketpair: return of(kNumber, kNumber, kNumber, out(8));
        case SYS_uname: return of(out(390));
        case SYS_sysinfo: return of(out(112));
        case SYS_prlimit64: return of(kNumber, kNumber, optional(in(16)), optional(out(16)));
        case SYS_socket: case SYS_eventfd2: case SYS_epoll_create1: case SYS_timerfd_create:
        case SYS_signalfd4: case SYS_sync: case SYS_umask: case SYS_close_range: case SYS_msync:
        case SYS_mprotect: case SYS_mremap: case SYS_io_uring_setup:
        case SYS_poll: case SYS_execve:  // the guest lays out the data of these two by hand
            return of();
        default: return {};
    }
}
// clang-format on

}  // namespace shapes

// `second` is the call's second argument.
constexpr CallShape shape_of(long number, long second) {
    const CallShape shape = shapes::of_descriptor_call(number, static_cast<int>(second));
    return shape.is_known ? shape : shapes::of_other_call(number);
}

}  // namespace wavetank::sealed
