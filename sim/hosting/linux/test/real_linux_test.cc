// Makes the same random calls on the simulated Linux and on the real one, and compares each result.
// Both sides have a table of slots, because their descriptors have different numbers.
#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <csignal>
#include <functional>
#include <set>

#include "core/process/temporary_folder.h"
#include "sim/hosting/linux/test/test_host.h"

namespace wavetank {
namespace {

constexpr std::size_t kSlots = 6;

volatile std::sig_atomic_t real_sigpipes = 0;

struct Side {
    std::function<long(const SystemCall&)> make;
    std::string path = {};
    int folder = -1;
    std::array<int, kSlots> slots{-1, -1, -1, -1, -1, -1};
    int epoll = -1;
    int sigpipes = 0;
    int listener = -1;
    sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};

    template <class... Values>
    long operator()(long number, Values... values) {
        return make({number, {as_argument(values)...}});
    }
    // Takes a new descriptor, or an error.
    std::string keep(std::size_t slot, long result) {
        if (result < 0) return std::to_string(result);
        if (slots[slot] >= 0) (*this)(SYS_close, slots[slot]);
        slots[slot] = static_cast<int>(result);
        return "a descriptor";
    }
};

// Both sides draw the same numbers for one step.
struct Dice {
    uint64_t state;
    uint64_t operator()(uint64_t bound) { return below(state = mix(state, 7), bound); }
    template <class Value>
    Value of(std::initializer_list<Value> all) {
        return all.begin()[(*this)(all.size())];
    }
    std::string path() {
        std::string text = of({"a", "b", "c"});
        for (uint64_t more = of({0U, 0U, 0U, 1U, 1U, 2U}); more > 0; --more)
            text += of({"/a", "/b", "/a", "/b", "/."});
        return (*this)(12) == 0 ? text + "/" : text;
    }
    std::string bytes() {
        return std::string(of({0U, 1U, 8U, 100U, 700U}), static_cast<char>('a' + (*this)(26)));
    }
};

using Step = std::function<std::string(Side&, Dice&)>;

std::string words_of_status(long result, const struct stat& it) {
    if (result < 0) return std::to_string(result);
    if (S_ISDIR(it.st_mode)) return "a folder";  // its size and links depend on the file system
    return fmt::format("type {:o}, {} bytes, {} links", it.st_mode & S_IFMT, it.st_size,
                       it.st_nlink);
}

std::string names_in(Side& side, const std::string& path) {
    const long folder = side(SYS_openat, side.folder, path.c_str(), O_RDONLY | O_DIRECTORY);
    std::set<std::string> names;
    alignas(dirent64) char buffer[64];
    for (long size = 0;
         folder >= 0 && (size = side(SYS_getdents64, folder, &buffer, sizeof buffer)) > 0;) {
        for (const char* at = buffer; at < buffer + size;
             at += reinterpret_cast<const dirent64*>(at)->d_reclen) {
            names.insert(at + offsetof(dirent64, d_name));
        }
    }
    side(SYS_close, folder);
    return fmt::format("{} {}", std::min(folder, 0L), names);
}

// Two errors apply if a file is moved onto a folder above it, and a name ends with a slash. It
// depends on the version of Linux which of them it returns.
long result_of_rename(Side& side, const std::string& from, const std::string& to) {
    struct stat status {};
    const bool is_folder =
        side(SYS_newfstatat, side.folder, from.c_str(), &status, 0) == 0 && S_ISDIR(status.st_mode);
    const bool has_wrong_slash = !is_folder && (from.ends_with('/') || to.ends_with('/'));
    const long result = side(SYS_renameat, side.folder, from.c_str(), side.folder, to.c_str());
    return has_wrong_slash && result == -ENOTEMPTY ? -ENOTDIR : result;
}

std::string step_of_paths(Side& side, Dice& dice) {
    const std::string one = dice.path();
    const std::string other = dice.path();
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} {} {}: {}", name, one, other, result);
    };
    struct stat status {};
    switch (dice(12)) {
        case 0:
        case 1:
            return said("mkdir", side(SYS_mkdirat, side.folder, one.c_str(), 0755));
        case 2:
            return said("unlink", side(SYS_unlinkat, side.folder, one.c_str(), 0));
        case 3:
            return said("rmdir", side(SYS_unlinkat, side.folder, one.c_str(), AT_REMOVEDIR));
        case 4:
        case 5:
            return said("rename", result_of_rename(side, one, other));
        case 6:
            return said("link",
                        side(SYS_linkat, side.folder, one.c_str(), side.folder, other.c_str(), 0));
        case 7: {
            const long result = side(SYS_newfstatat, side.folder, one.c_str(), &status, 0);
            return said("stat", words_of_status(result, status));
        }
        case 8:
            return said("list", names_in(side, one));
        default: {
            const int flags = dice.of({O_RDONLY, O_WRONLY, O_RDWR, O_RDWR}) |
                              dice.of({0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_APPEND,
                                       O_CREAT | O_TRUNC, O_DIRECTORY, O_DSYNC});
            const std::size_t slot = dice(kSlots);
            return said("open", fmt::format("{:o} {}", flags,
                                            side.keep(slot, side(SYS_openat, side.folder,
                                                                 one.c_str(), flags, 0644))));
        }
    }
}

std::string step_of_links(Side& side, Dice& dice) {
    const std::string one = dice.path();
    const std::string other = dice.path();
    const std::size_t slot = dice(kSlots);
    const std::string opened = fmt::format("/proc/self/fd/{}", side.slots[slot]);
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} {} {} in slot {}: {}", name, one, other, slot, result);
    };
    struct stat status {};
    std::string text(dice.of({1U, 100U}), '-');
    const uint64_t kind = dice(6);
    if (kind < 2)
        return said("symlink", side(SYS_symlinkat, other.c_str(), side.folder, one.c_str()));
    if (kind == 2) {
        const long result =
            side(SYS_readlinkat, side.folder, one.c_str(), text.data(), text.size());
        return said("readlink", fmt::format("{} {}", text, result));
    }
    if (kind == 3) {
        const long result =
            dice(3) == 0
                ? side(SYS_newfstatat, AT_FDCWD, opened.c_str(), &status, 0)
                : side(SYS_newfstatat, side.folder, one.c_str(), &status, AT_SYMLINK_NOFOLLOW);
        return said("lstat", words_of_status(result, status));
    }
    if (kind == 4) {
        const std::string& from = dice(3) == 0 ? other : opened;
        return said("link", side(SYS_linkat, side.folder, from.c_str(), side.folder, one.c_str(),
                                 AT_SYMLINK_FOLLOW));
    }
    const int flags = O_RDWR | O_NOFOLLOW | dice.of({0, O_CREAT});
    return said(
        "open",
        fmt::format("{:o} {}", flags,
                    side.keep(slot, side(SYS_openat, side.folder, one.c_str(), flags, 0644))));
}

std::string step_of_nameless_files(Side& side, Dice& dice) {
    const std::string path = dice(2) == 0 ? "." : dice.path();
    const int flags = O_TMPFILE | dice.of({O_RDONLY, O_WRONLY, O_RDWR, O_RDWR | O_EXCL});
    const long result = side(SYS_openat, side.folder, path.c_str(), flags, 0644);
    return fmt::format("nameless {} {:o}: {}", path, flags, side.keep(dice(kSlots), result));
}

std::string step_of_transfers(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    const int it = side.slots[slot];
    std::string bytes = dice.bytes();
    const std::size_t half = bytes.size() / 2;
    const iovec parts[] = {{bytes.data(), half}, {bytes.data() + half, bytes.size() - half}};
    struct stat status {};
    // Linux takes each part of a writev to an eventfd as a write.
    const bool is_counter = side(SYS_fstat, it, &status) == 0 && (status.st_mode & S_IFMT) == 0;
    const uint64_t kind = dice(13);
    long result = 0;
    if (bytes.empty()) return "nothing";
    if (kind < 3) result = side(SYS_write, it, bytes.data(), bytes.size());
    if (kind == 3 && !is_counter) result = side(SYS_writev, it, &parts, 2);
    if (kind == 4) result = side(SYS_pwrite64, it, bytes.data(), bytes.size(), dice(2000));
    if (kind == 5 || kind == 6) result = side(SYS_read, it, bytes.data(), bytes.size());
    if (kind == 7) result = side(SYS_readv, it, &parts, 2);
    if (kind == 8) result = side(SYS_pread64, it, bytes.data(), bytes.size(), dice(2000));
    if (kind == 9) result = side(SYS_recvfrom, it, bytes.data(), bytes.size(), MSG_PEEK, 0, 0);
    if (kind == 10 && dice(2) == 0) result = side(SYS_close, std::exchange(side.slots[slot], -1));
    if (kind == 12)
        result =
            side(SYS_sendto, it, bytes.data(), bytes.size(), dice.of<int>({0, MSG_NOSIGNAL}), 0, 0);
    if (kind == 11) return "dup: " + side.keep(dice(kSlots), side(SYS_dup, it));
    return fmt::format("transfer {} of {} bytes in slot {}: {} {}", kind, bytes.size(), slot,
                       result, hash_bytes(bytes));
}

std::string step_of_files(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    const int it = side.slots[slot];
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} in slot {}: {}", name, slot, result);
    };
    struct stat status {};
    const long found = side(SYS_fstat, it, &status);
    const auto offset = static_cast<long>(dice(1500)) - 100;
    struct flock range {
        dice.of<short>({F_RDLCK, F_WRLCK, F_UNLCK}), SEEK_SET, dice.of({0, 10, 20}),
            dice.of({0, 5, 15}), 0
    };
    const uint64_t kind = dice(8);
    if (kind == 0 || S_ISDIR(status.st_mode)) return said("fstat", words_of_status(found, status));
    if (kind == 1)
        return said("lseek", side(SYS_lseek, it, offset, dice.of({SEEK_SET, SEEK_CUR, SEEK_END})));
    if (kind == 2) return said("ftruncate", side(SYS_ftruncate, it, found < 0 ? 0 : offset));
    if (kind == 3) return said("fallocate", side(SYS_fallocate, it, 0, offset, dice(300)));
    if (kind == 4) return said("fsync", side(SYS_fsync, it));
    if (kind == 5)
        return said("flock", side(SYS_flock, it, dice.of({LOCK_SH, LOCK_EX, LOCK_UN}) | LOCK_NB));
    if (kind == 6)
        return said("lock", side(SYS_fcntl, it, dice.of({F_SETLK, F_OFD_SETLK}), &range));
    const long flags = side(SYS_fcntl, it, F_GETFL);
    return said("flags", flags < 0 ? flags : flags & (O_ACCMODE | O_APPEND | O_SYNC));
}

// All slots have the same file, so the locks of the process meet those of its open files.
std::string step_of_locks(Side& side, Dice& dice) {
    const std::size_t slot = dice(3);
    if (dice(8) == 0)
        return "open: " +
               side.keep(slot, side(SYS_openat, side.folder, "a",
                                    dice.of({O_RDWR, O_RDWR, O_RDONLY}) | O_CREAT, 0644));
    const int command = dice.of({F_SETLK, F_OFD_SETLK, F_GETLK, F_OFD_GETLK});
    const bool asks = command == F_GETLK || command == F_OFD_GETLK;
    struct flock range {
        dice.of<short>({F_RDLCK, F_WRLCK, asks ? short{F_WRLCK} : short{F_UNLCK}}), SEEK_SET,
            dice.of({0, 10, 20}), dice.of({0, 5, 10, -5}), 0
    };
    const std::string asked = fmt::format("lock{} {} of {}+{} in slot {}", command, range.l_type,
                                          range.l_start, range.l_len, slot);
    const long result = side(SYS_fcntl, side.slots[slot], command, &range);
    return fmt::format("{}: {} {}", asked, range.l_type == F_UNLCK, result);
}

constexpr uint32_t kCompared = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLHUP | EPOLLERR;

std::string events_in_slots(Side& side) {
    std::vector<uint32_t> all;
    for (const int it : side.slots) {
        pollfd asked{it, static_cast<short>(kCompared), 0};
        timespec at_once{};
        side(SYS_ppoll, &asked, 1, &at_once, 0, 8);
        all.push_back(static_cast<uint32_t>(asked.revents) & kCompared);
    }
    return fmt::format("poll: {::x}", all);
}

// Linux may report an edge more than once, so the edge-triggered watches have a test of their own.
std::string step_of_waiting(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    if (dice(3) == 0) return events_in_slots(side);
    if (dice(2) == 0) {
        epoll_event wanted{
            dice.of<uint32_t>({EPOLLIN, EPOLLOUT, EPOLLIN | EPOLLRDHUP, EPOLLIN | EPOLLONESHOT}),
            {.u64 = dice(1 << 20)}};
        const int operation = dice.of({EPOLL_CTL_ADD, EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL});
        // A descriptor that was closed may still be watched, and the two sides use its number again
        // at different times.
        const long copy = side(SYS_dup3, side.slots[slot], 700 + slot, 0);
        const long result = side(SYS_epoll_ctl, side.epoll, operation, 700 + slot, &wanted);
        side(SYS_close, copy);
        return fmt::format("epoll_ctl {} of slot {}: {}", operation, slot, result);
    }
    std::array<epoll_event, 64> events{};
    std::set<std::pair<uint64_t, uint32_t>> all;
    const long count = side(SYS_epoll_pwait, side.epoll, events.data(), events.size(), 0, 0, 8);
    for (const epoll_event& each : std::span(events.data(), static_cast<std::size_t>(count))) {
        all.emplace(uint64_t{each.data.u64}, uint32_t{each.events});
    }
    return fmt::format("epoll_wait: {}", all);
}

std::string step_of_pipes(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    std::array<int, 2> ends{};
    const uint64_t kind = dice(5);
    if (kind == 0)
        return "eventfd: " + side.keep(slot, side(SYS_eventfd2, dice(3),
                                                  EFD_NONBLOCK | dice.of<int>({0, EFD_SEMAPHORE})));
    if (kind == 1) side(SYS_pipe2, ends.data(), O_NONBLOCK);
    if (kind == 2) side(SYS_socketpair, AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data());
    if (kind > 2)
        return fmt::format("shutdown of slot {}: {}", slot,
                           side(SYS_shutdown, side.slots[slot], dice(3)));
    side.keep((slot + 1) % kSlots, ends[1]);
    return fmt::format("pair {} in slot {}: {}", kind, slot, side.keep(slot, ends[0]));
}

std::string step_of_fifos(Side& side, Dice& dice) {
    const std::size_t slot = dice(3);
    const char* name = dice.of({"f", "f", "g"});
    const uint64_t kind = dice(6);
    const int flags = dice.of({O_RDONLY, O_WRONLY, O_RDWR}) | O_NONBLOCK;
    if (kind == 0)
        return fmt::format("mknod {}: {}", name,
                           side(SYS_mknodat, side.folder, name, S_IFIFO | 0600, 0));
    if (kind == 1)
        return fmt::format("size: {}", side(SYS_fcntl, side.slots[slot], F_SETPIPE_SZ,
                                            dice.of({20'000, 65'536, 100'000})));
    return fmt::format("open {} {:o} in slot {}: {}", name, flags, slot,
                       side.keep(slot, side(SYS_openat, side.folder, name, flags)));
}

std::string step_of_tcp(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    const int it = side.slots[slot];
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} in slot {}: {}", name, slot, result);
    };
    int value = 1;
    socklen_t size = sizeof value;
    const uint64_t kind = dice(8);
    if (kind < 2) {
        const long socket = side(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        side(SYS_setsockopt, socket, IPPROTO_TCP, TCP_NODELAY, &value, size);
        side.keep(slot, socket);
        return said("connect", side(SYS_connect, socket, &side.address, sizeof side.address));
    }
    if (kind < 5)
        return said("accept",
                    side.keep(slot, side(SYS_accept4, side.listener, 0, 0, SOCK_NONBLOCK)));
    if (kind == 5) return said("shutdown", side(SYS_shutdown, it, SHUT_WR));
    const long result = kind == 6 ? side(SYS_getsockopt, it, SOL_SOCKET, SO_ERROR, &value, &size)
                                  : side(SYS_ioctl, it, FIONREAD, &value);
    return said(kind == 6 ? "error" : "unread", result < 0 ? result : value);
}

std::string step_of_options(Side& side, Dice& dice) {
    const auto [level, name] = dice.of<std::pair<int, int>>({{SOL_SOCKET, SO_SNDBUF},
                                                             {SOL_SOCKET, SO_RCVBUF},
                                                             {IPPROTO_TCP, TCP_KEEPIDLE},
                                                             {IPPROTO_TCP, TCP_KEEPINTVL},
                                                             {IPPROTO_TCP, TCP_KEEPCNT}});
    const long socket = side(SYS_socket, dice.of({AF_INET, AF_UNIX}), SOCK_STREAM, 0);
    const int asked = dice.of({0, 1, 127, 128, 4096, 40'000});
    const long result = side(SYS_setsockopt, socket, level, name, &asked, sizeof asked);
    int value = 0;
    socklen_t size = sizeof value;
    if (result == 0) side(SYS_getsockopt, socket, level, name, &value, &size);
    side(SYS_close, socket);
    msghdr message{};
    const long error = side(SYS_recvmsg, side.listener, &message, MSG_ERRQUEUE);
    return fmt::format("option {} to {}: {} {} {}", name, asked, value, error, result);
}

// No datagram is sent.
std::string step_of_udp(Side& side, Dice& dice) {
    const std::size_t slot = dice(2);
    const int it = side.slots[slot];
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} in slot {}: {}", name, slot, result);
    };
    sockaddr_in address = side.address;
    socklen_t size = sizeof address;
    const uint64_t kind = dice(8);
    if (kind == 0)
        return said("socket",
                    side.keep(slot, side(SYS_socket, AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0)));
    if (kind == 1) return said("connect", side(SYS_connect, it, &address, size));
    if (kind == 2) return said("listen", side(SYS_listen, it, 1));
    if (kind == 3) return said("accept", side(SYS_accept4, it, 0, 0, 0));
    if (kind == 4) return said("read", side(SYS_read, it, &address, size));
    address.sin_port = 0;
    if (kind == 5) return said("bind", side(SYS_bind, it, &address, size));
    const long result = side(kind == 6 ? SYS_getsockname : SYS_getpeername, it, &address, &size);
    return said("name",
                fmt::format("{:x} {} {}", address.sin_addr.s_addr, address.sin_port != 0, result));
}

// Sends a message, or receives two in one call, with the items of ancillary data that Linux adds.
std::string step_of_messages(Side& side, Dice& dice, int it, bool sends) {
    std::array<std::string, 2> bytes{dice.bytes(), dice.bytes()};
    std::array<iovec, 2> parts{};
    std::array<mmsghdr, 2> messages{};
    std::array<std::array<uint64_t, 4>, 2> items{};
    for (std::size_t i = 0; i < 2; ++i) {
        parts[i] = {bytes[i].data(), bytes[i].size()};
        messages[i].msg_hdr = {
            nullptr, 0, &parts[i], 1, &items[i], sends ? 0 : dice.of({8U, 20U, 32U}), 0};
    }
    // On a real machine, the second message may leave before the refusal of the first one arrives.
    const long result =
        side(sends ? SYS_sendmmsg : SYS_recvmmsg, it, &messages, sends ? 1 : 2, 0, 0);
    return fmt::format("messages {} {} {} {} {} {::x}: {}", sends, hash_bytes(bytes[0] + bytes[1]),
                       messages[0].msg_len, messages[1].msg_len, messages[0].msg_hdr.msg_flags,
                       items[0], result);
}

// Each datagram goes to one of the open slots.
std::string step_of_datagrams(Side& side, Dice& dice, int family) {
    const std::size_t slot = dice(3);
    const int it = side.slots[slot];
    const auto said = [&](const char* name, const auto& result) {
        return fmt::format("{} in slot {}: {}", name, slot, result);
    };
    sockaddr_storage address{static_cast<sa_family_t>(family), {}, 0};
    socklen_t size = sizeof address;
    std::string bytes = dice(20) == 0 && family == AF_INET ? std::string(65508, 'x') : dice.bytes();
    const int on = 1;
    if (it < 0) {
        const long socket = side(SYS_socket, family, SOCK_DGRAM | SOCK_NONBLOCK, 0);
        const sockaddr_in local{AF_INET, 0, side.address.sin_addr, {}};
        family == AF_UNIX ? side(SYS_bind, socket, &address, sizeof(sa_family_t))
                          : side(SYS_bind, socket, &local, sizeof local);
        if (dice(2) == 0) side(SYS_setsockopt, socket, IPPROTO_IP, IP_PKTINFO, &on, sizeof on);
        return said("socket", side.keep(slot, socket));
    }
    if (side(SYS_getsockname, side.slots[dice(3)], &address, &size) != 0) return "nothing";
    const uint64_t kind = dice(40);
    // Linux empties the queue of a Unix socket that changes its peer, or loses it.
    if (kind < 3 && family == AF_INET)
        return said("connect", side(SYS_connect, it, &address, size));
    if (kind == 3) return said("shutdown", side(SYS_shutdown, it, dice(3)));
    if (kind < 12)
        return said("sendto", side(SYS_sendto, it, bytes.data(), bytes.size(), 0, &address, size));
    if (kind < 18)
        return said("mmsg", step_of_messages(side, dice, it, family == AF_INET && dice(2) == 0));
    int unread = 0;
    if (kind < 22) return side(SYS_ioctl, it, FIONREAD, &unread), said("unread", unread);
    sockaddr_storage from{};
    const long result = side(SYS_recvfrom, it, bytes.data(), bytes.size(),
                             dice.of<int>({0, 0, 0, MSG_PEEK, MSG_TRUNC}), &from, &size);
    return said("recvfrom", fmt::format("{} {} {}", hash_bytes(bytes),
                                        bytes_of_value(from) == bytes_of_value(address), result));
}

// Passes counters through pairs of sockets, and tells them apart by their values.
std::string step_of_passing(Side& side, Dice& dice) {
    if (side.slots[0] < 0)
        side(SYS_socketpair, AF_UNIX, dice.of<int>({SOCK_STREAM, SOCK_DGRAM}) | SOCK_NONBLOCK, 0,
             side.slots.data());
    std::string bytes(1 + dice(6), 'x');
    iovec part{bytes.data(), bytes.size()};
    const bool sends = dice(3) == 0;
    std::string numbers;
    for (uint64_t left = sends ? dice(3) : 0; left > 0; --left)
        numbers +=
            bytes_of_value(static_cast<int>(side(SYS_eventfd2, 1 + dice(100), EFD_NONBLOCK)));
    std::string item = sends ? Ancillary{SOL_SOCKET, SCM_RIGHTS, numbers}.bytes()
                             : std::string(dice.of({0U, 20U, 64U}), '\0');
    msghdr message{nullptr, 0, &part, 1, item.data(), item.size(), 0};
    const long result =
        side(sends ? SYS_sendmsg : SYS_recvmsg, side.slots[sends ? 0 : 1], &message, 0);
    if (!sends && result > 0 && message.msg_controllen > 0)
        numbers = Ancillary::all_in(std::string_view(item).substr(0, message.msg_controllen))
                      .value()
                      .at(0)
                      .value;
    std::vector<uint64_t> values;
    for (std::size_t at = 0; at < numbers.size(); at += sizeof(int)) {
        if (!sends) side(SYS_read, value_in<int>(numbers.substr(at)), &values.emplace_back(), 8);
        side(SYS_close, value_in<int>(numbers.substr(at)));
    }
    return fmt::format("{} {} bytes, {} {} {}: {}", sends ? "send" : "receive", bytes.size(),
                       values, message.msg_controllen, message.msg_flags, result);
}

std::string step_of_mappings(Side& side, Dice& dice) {
    const int it = side.slots[dice(kSlots)];
    const int access = dice.of({PROT_READ, PROT_READ | PROT_WRITE});
    const long memory = side(SYS_mmap, 0, 8192, access, MAP_SHARED, it, dice.of({0, 4096}));
    if (memory < 0) return fmt::format("mmap {}: {}", access, memory);
    const long begin = memory + dice.of({0, 4096, 100});
    const int size = dice.of({0, 1, 4096});
    const long result =
        side(SYS_msync, begin, size, dice.of({MS_SYNC, MS_ASYNC, MS_SYNC | MS_ASYNC}));
    side(SYS_munmap, memory, 8192);
    return fmt::format("msync: {}", result);
}

std::string step_of_unix_sockets(Side& side, Dice& dice) {
    const std::size_t slot = dice(kSlots);
    const int it = side.slots[slot];
    const std::string name = dice.of({"s", "t"});
    const bool is_abstract = dice(3) == 0;
    // The folder is unique on the real machine, and so is an abstract name that has it.
    const std::string path =
        fmt::format("{}{}/{}", std::string(is_abstract ? 1 : 0, '\0'), side.path, name);
    sockaddr_un address{AF_UNIX, {}};
    path.copy(address.sun_path, sizeof address.sun_path - 1);
    const auto said = [&](const char* call, const auto& result) {
        return fmt::format("{} {} {} in slot {}: {}", call, name, is_abstract, slot, result);
    };
    const uint64_t kind = dice(12);
    if (kind < 6) {
        const long socket = side(SYS_socket, AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0);
        const long result =
            side(kind < 3 ? SYS_bind : SYS_connect, socket, &address, sizeof address);
        if (kind < 2) side(SYS_listen, socket, 1000);
        side.keep(slot, socket);
        return said(kind < 3 ? "bind" : "connect", result);
    }
    if (kind < 9)
        return said("accept", side.keep(dice(kSlots), side(SYS_accept4, it, 0, 0, SOCK_NONBLOCK)));
    if (kind == 9) return said("unlink", side(SYS_unlinkat, side.folder, name.c_str(), 0));
    if (kind == 10) return said("shutdown", side(SYS_shutdown, it, dice(3)));
    socklen_t size = sizeof address;
    address = {};
    const long result = side(dice.of({SYS_getsockname, SYS_getpeername}), it, &address, &size);
    const std::size_t length = address.sun_path[0] != 0 ? size - side.path.size() : size;
    return said("name", result < 0 ? result : static_cast<long>(length));
}

void prepare(Side& side, const std::string& folder) {
    side.path = folder;
    side.folder = static_cast<int>(side(SYS_openat, AT_FDCWD, folder.c_str(), O_RDONLY));
    side.epoll = static_cast<int>(side(SYS_epoll_create1, 0));
    side.listener = static_cast<int>(side(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
    const int on = 1;
    socklen_t size = sizeof side.address;
    ASSERT_EQ(side(SYS_setsockopt, side.listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on), 0);
    ASSERT_EQ(side(SYS_bind, side.listener, &side.address, size), 0);
    ASSERT_EQ(side(SYS_listen, side.listener, 1000), 0);
    ASSERT_EQ(side(SYS_getsockname, side.listener, &side.address, &size), 0);
}

// A busy kernel may deliver packets on loopback later. But each processor delivers them in order,
// so a thread that stays on one can wait for them with round trips of its own.
class LoopbackBarrier {
 public:
    explicit LoopbackBarrier(Side& real) {
        cpu_set_t only{};
        CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &only);
        EXPECT_EQ(::sched_getaffinity(0, sizeof before_, &before_) +
                      ::sched_setaffinity(0, sizeof only, &only),
                  0);
        socket_ = static_cast<int>(real(SYS_socket, AF_INET, SOCK_DGRAM, 0));
        sockaddr_in own{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
        socklen_t size = sizeof own;
        EXPECT_EQ(real(SYS_bind, socket_, &own, size), 0);
        EXPECT_EQ(real(SYS_getsockname, socket_, &own, &size), 0);
        EXPECT_EQ(real(SYS_connect, socket_, &own, size), 0);
    }
    ~LoopbackBarrier() {
        ::close(socket_);
        ::sched_setaffinity(0, sizeof before_, &before_);
    }
    // A handshake has three packets, and may be answered by a reset.
    void wait() const {
        for (char trip = 0, byte = 0; trip < 4; ++trip)
            EXPECT_EQ(::write(socket_, &byte, 1) == 1 ? ::read(socket_, &byte, 1) : 0, 1);
    }

 private:
    cpu_set_t before_{};
    int socket_;
};

// Returns the first difference, behind the steps that led to it; empty if there is none.
std::string difference_in(uint64_t seed, const std::vector<Step>& kinds,
                          std::set<std::string>& outcomes) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("linux");
    TcpDirectory directory;
    TestHost host(directory, 1, seed);
    Side simulated{[&](SystemCall call) {
        const long result = host.finish_in_place(call);
        simulated.sigpipes += raises_sigpipe(call, result) ? 1 : 0;
        return result;
    }};
    real_sigpipes = 0;
    Side real{[](const SystemCall& call) {
        const auto [a, b, c, d, e, f] = call.arguments;
        const long result = ::syscall(call.number, a, b, c, d, e, f);
        return result < 0 ? -errno : result;
    }};
    prepare(simulated, "/data");
    prepare(real, folder.value().path());
    const LoopbackBarrier barrier(real);
    std::string story;
    bool differs = false;
    for (uint64_t step = 0; step < 150 && !differs; ++step) {
        Dice one{mix(seed, step)};
        const Step& make = kinds[one(kinds.size())];
        Dice other = one;
        const std::string expected = make(real, one);
        barrier.wait();
        const std::string got = make(simulated, other);
        outcomes.insert(expected.substr(0, expected.find(' ')) +
                        expected.substr(std::min(expected.rfind(" -"), expected.size()), 4));
        differs = got != expected || simulated.sigpipes != real_sigpipes;
        story.append(expected).append(
            differs ? fmt::format("\nwith {} SIGPIPE, but simulated: {}\nwith {}",
                                  int{real_sigpipes}, got, simulated.sigpipes)
                    : "\n");
    }
    for (const int it : real.slots) real(SYS_close, it);
    for (const int it : {real.folder, real.epoll, real.listener}) real(SYS_close, it);
    return differs ? fmt::format("seed {}:\n{}", seed, story) : "";
}

void compare(const std::vector<Step>& kinds, std::size_t outcomes_min, uint64_t seeds = 100) {
    const auto before = std::signal(SIGPIPE, [](int) { real_sigpipes = real_sigpipes + 1; });
    std::set<std::string> outcomes;
    std::string difference;
    for (uint64_t seed = 1; seed <= seeds && difference.empty(); ++seed)
        difference = difference_in(seed, kinds, outcomes);
    std::signal(SIGPIPE, before);
    ASSERT_TRUE(difference.empty()) << difference;
    EXPECT_GE(outcomes.size(), outcomes_min) << "the calls must meet many kinds of errors";
}

const std::vector<Step> kOfFiles = {step_of_paths, step_of_paths, step_of_transfers, step_of_files};
const std::vector<Step> kOfPipes = {step_of_pipes, step_of_transfers, step_of_transfers,
                                    step_of_waiting, step_of_waiting};
const std::vector<Step> kOfTcp = {step_of_tcp, step_of_transfers, step_of_waiting};
const std::vector<Step> kOfLinks = {step_of_links, step_of_links, step_of_paths, step_of_paths,
                                    step_of_transfers};
const std::vector<Step> kOfUnixSockets = {step_of_unix_sockets, step_of_unix_sockets,
                                          step_of_transfers, step_of_waiting};

TEST(RealLinux, AgreesOnFilesAndFolders) {
    compare(kOfFiles, 45);
}

TEST(RealLinux, AgreesOnPipesCountersAndEpoll) {
    compare(kOfPipes, 18);
}

TEST(RealLinux, AgreesOnFifos) {
    compare({step_of_fifos, step_of_transfers, step_of_waiting}, 12, 30);
}

TEST(RealLinux, AgreesOnTcp) {
    compare(kOfTcp, 18);
}

TEST(RealLinux, AgreesOnSymbolicLinks) {
    compare(kOfLinks, 45);
}

TEST(RealLinux, AgreesOnNamelessFiles) {
    const Result<TemporaryFolder> folder = TemporaryFolder::make("linux");
    const int file = ::open(folder.value().path().c_str(), O_TMPFILE | O_WRONLY, 0600);
    if (file < 0 && errno == EOPNOTSUPP) GTEST_SKIP() << "the temporary folder lacks O_TMPFILE";
    ::close(file);
    compare({step_of_nameless_files, step_of_links, step_of_paths, step_of_transfers}, 45, 50);
}

TEST(RealLinux, AgreesOnUnixSockets) {
    compare(kOfUnixSockets, 18);
}

TEST(RealLinux, AgreesOnTheAddressesOfUdp) {
    compare({step_of_udp}, 10, 10);
}

TEST(RealLinux, AgreesOnDatagrams) {
    for (const int family : {AF_INET, AF_UNIX}) {
        const Step step = [=](Side& side, Dice& dice) {
            return step_of_datagrams(side, dice, family);
        };
        compare({step, step, step, step_of_waiting}, 15, 30);
    }
}

TEST(RealLinux, AgreesOnPassedDescriptors) {
    compare({step_of_passing}, 3, 10);
}

TEST(RealLinux, AgreesOnLocks) {
    compare({step_of_locks}, 12, 20);
}

TEST(RealLinux, AgreesOnMappings) {
    compare({step_of_paths, step_of_mappings}, 20, 20);
}

TEST(RealLinux, AgreesOnOptionsOfSockets) {
    compare({step_of_options}, 3, 2);
}

TEST(RealLinux, DISABLED_AgreesOnManySequences) {
    for (const std::vector<Step>& kinds : {kOfFiles, kOfPipes, kOfTcp}) compare(kinds, 18, 1500);
}

TEST(RealLinux, DISABLED_AgreesOnManySequencesOfNames) {
    for (const std::vector<Step>& kinds : {kOfLinks, kOfUnixSockets}) compare(kinds, 18, 500);
}

}  // namespace
}  // namespace wavetank
