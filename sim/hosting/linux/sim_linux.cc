#include "sim/hosting/linux/sim_linux.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "sim/hosting/linux/epoll.h"

namespace wavetank {
namespace {

// Replaces a call by the more general one that Linux has for the same job.
void generalize(SystemCall& call) {
    const auto [a, b, c, d, e, f] = call.arguments;
    const auto as = [&](long number, std::array<long, 6> arguments) {
        call.number = number;
        call.arguments = arguments;
    };
    // clang-format off
    switch (call.number) {
#ifdef SYS_open  // newer architectures lack these
        case SYS_open: return as(SYS_openat, {AT_FDCWD, a, b, c});
        case SYS_creat: return as(SYS_openat, {AT_FDCWD, a, O_CREAT | O_WRONLY | O_TRUNC, b});
        case SYS_stat: return as(SYS_newfstatat, {AT_FDCWD, a, b});
        case SYS_lstat: return as(SYS_newfstatat, {AT_FDCWD, a, b, AT_SYMLINK_NOFOLLOW});
        case SYS_access: return as(SYS_faccessat2, {AT_FDCWD, a, b});
        case SYS_symlink: return as(SYS_symlinkat, {a, AT_FDCWD, b});
        case SYS_mkdir: return as(SYS_mkdirat, {AT_FDCWD, a, b});
        case SYS_rmdir: return as(SYS_unlinkat, {AT_FDCWD, a, AT_REMOVEDIR});
        case SYS_unlink: return as(SYS_unlinkat, {AT_FDCWD, a});
        case SYS_rename: return as(SYS_renameat2, {AT_FDCWD, a, AT_FDCWD, b});
        case SYS_link: return as(SYS_linkat, {AT_FDCWD, a, AT_FDCWD, b});
        case SYS_readlink: return as(SYS_readlinkat, {AT_FDCWD, a, b, c});
        case SYS_chmod: return as(SYS_fchmodat, {AT_FDCWD, a, b});
        case SYS_chown: return as(SYS_faccessat2, {AT_FDCWD, a});
        case SYS_lchown: return as(SYS_faccessat2, {AT_FDCWD, a, 0, AT_SYMLINK_NOFOLLOW});
        case SYS_pipe: return as(SYS_pipe2, {a});
        case SYS_eventfd: return as(SYS_eventfd2, {a});
        case SYS_epoll_create: return as(SYS_epoll_create1, {});
        case SYS_epoll_wait: return as(SYS_epoll_pwait, {a, b, c, d});
#endif
        case SYS_renameat: return as(SYS_renameat2, {a, b, c, d});
        case SYS_faccessat: return as(SYS_faccessat2, {a, b});
        case SYS_fchownat: return as(SYS_faccessat2, {a, b, 0, e});
        case SYS_dup: return as(SYS_fcntl, {a, F_DUPFD});
        case SYS_accept: return as(SYS_accept4, {a, b, c});
        case SYS_fdatasync: return as(SYS_fsync, {a});
        default: return;
    }
    // clang-format on
}

}  // namespace

std::string name_of_system_call(long number) {
    constexpr std::pair<long, const char*> kNames[] = {
#include <system_call_names.inc>
        {-1, ""}};
    const auto* found = std::ranges::find(kNames, number, &std::pair<long, const char*>::first);
    return found == std::end(kNames) ? std::to_string(number) : found->second;
}

bool raises_sigpipe(const SystemCall& call, long result) {
    if (result != -EPIPE) return false;
    const int flags = call.number == SYS_sendmsg                                 ? call.integer(2)
                      : call.number == SYS_sendto || call.number == SYS_sendmmsg ? call.integer(3)
                                                                                 : 0;
    return (flags & MSG_NOSIGNAL) == 0;
}

SimLinux::SimLinux(LinuxHost& host, FileSystem& files, TcpDirectory& directory)
    : host_(host), files_(files), tcp_(host, files.options(), directory), mappings_(files) {
    const auto first = files.root()->entries.find(kWorkingFolder);
    working_folder_ = first != files.root()->entries.end() ? first->second : files.root();
    for (const Device device : {Device::Null, Device::Output, Device::Errors}) {
        add(std::make_shared<DeviceFile>(host, O_RDWR, device), 0);
    }
}

SimLinux::~SimLinux() = default;

long SimLinux::call(SystemCall& call) {
    generalize(call);
    long result = call.sync != 0 ? 0 : carry_out(call);
    if (call.sync != 0) result = end_sync(call);
    if (result != kCallWaits && call.has_waited) files_of_waiting_.erase(&call);
    call.has_waited |= result == kCallWaits;
    // The delivery may wake the caller before it has begun to wait.
    return tcp_.deliver_to_itself() && result == kCallWaits ? this->call(call) : result;
}

long SimLinux::carry_out(SystemCall& call) {
    switch (call.number) {
        case SYS_socket:
        case SYS_socketpair:
            return open_socket(call);
        case SYS_pipe2:
            return open_pipe(call);
        case SYS_eventfd2:
        case SYS_signalfd4:
        case SYS_timerfd_create:
        case SYS_epoll_create1:
        case SYS_memfd_create:
            return open_in_memory(call);
        case SYS_mmap: {
            if ((call.integer(3) & MAP_ANONYMOUS) != 0) return mappings_.map(call, nullptr);
            if (file_at(call.arguments[4]) == nullptr) return -EBADF;
            const auto* file = dynamic_cast<RegularFile*>(file_at(call.arguments[4]));
            return file == nullptr ? call.not_simulated() : mappings_.map(call, file);
        }
        case SYS_munmap:
        case SYS_mremap:
        case SYS_mprotect:
        case SYS_msync:
            return mappings_.change(call);
        case SYS_io_setup:
        case SYS_io_destroy:
        case SYS_io_submit:
        case SYS_io_getevents:
            return on_aio(call);
        case kMirrorOfFile: {
            const auto* file = dynamic_cast<RegularFile*>(file_at(call.arguments[0]));
            return file != nullptr && file->inode()->mirror >= 0 ? file->inode()->mirror : -EBADF;
        }
        case kRoomForWrite:
            return file_at(call.arguments[0]) == nullptr ? 0 : file_at(call.arguments[0])->room();
        case kBytesOfFiles:
            return static_cast<long>(files_.bytes_of_files());
        case SYS_sync:
        case SYS_syncfs:
            call.sync = files_.begin_sync(nullptr);
            return 0;
        default:
            break;
    }
    if (const std::optional<long> result = carry_out_descriptor(call)) return *result;
    if (const std::optional<long> result = carry_out_wait(call)) return *result;
    if (const std::optional<long> result = carry_out_path(call)) return *result;
    if (const std::optional<long> result = carry_out_clock(call)) return *result;
    return carry_out_for_process(call);
}

long SimLinux::end_sync(SystemCall& call) {
    const auto ended = ended_syncs_.extract(call.sync);
    if (ended.empty()) return call.wait_for(&ended_syncs_);
    return ended.mapped() < 0 ? ended.mapped() : call.done;
}

// --- Events ---

bool SimLinux::receive(uint32_t from, std::string_view message) {
    return tcp_.receive(from, message);
}

void SimLinux::on_synced(uint64_t sync, bool fails) {
    if (const auto request = aio_requests_.extract(sync)) {
        if (fails) request.mapped().event.res = -EIO;
        return complete(request.mapped());
    }
    ended_syncs_[sync] = fails ? -EIO : 0;
    host_.wake(&ended_syncs_);
}

void SimLinux::on_time() {
    const Instant now = host_.now();
    tcp_.on_time(now);
    for (TimerFile* timer : timers_) timer->on_time(now);
    if (std::exchange(wall_step_, host_.wall_step()) != host_.wall_step()) host_.wake(&wall_step_);
}

Tcp::Traffic SimLinux::end_event() {
    return tcp_.end_event();
}

Instant SimLinux::next_timer() const {
    Instant next = tcp_.next_timer();
    for (const TimerFile* timer : timers_) next = std::min(next, timer->due());
    return next;
}

// --- New descriptors ---

OpenFile* SimLinux::file_at(long descriptor) const {
    const auto place = static_cast<uint32_t>(descriptor);
    return place < descriptors_.size() ? descriptors_[place].file.get() : nullptr;
}

long SimLinux::add(FileRef file, int open_flags, int lowest) {
    while (file_at(lowest) != nullptr) ++lowest;
    if (lowest >= kDescriptorsMax) return -EMFILE;
    const auto place = static_cast<std::size_t>(lowest);
    if (place >= descriptors_.size()) descriptors_.resize(place + 1);
    descriptors_[place] = {std::move(file), (open_flags & O_CLOEXEC) != 0};
    return lowest;
}

long SimLinux::open_in_memory(SystemCall& call) {
    const int options = call.integer(1);
    switch (call.number) {
        case SYS_eventfd2:
            return add(
                std::make_shared<EventCounter>(host_, static_cast<uint32_t>(call.size(0)), options),
                options);
        case SYS_signalfd4:  // no signal ever comes
            if (call.integer(0) >= 0) return call.integer(0);
            return add(std::make_shared<EventCounter>(host_, 0, call.integer(3)), call.integer(3));
        case SYS_timerfd_create: {
            const auto ahead = call.integer(0) == CLOCK_REALTIME
                                   ? std::optional(options_.wall_ahead)
                                   : std::nullopt;
            return add(std::make_shared<TimerFile>(host_, options, ahead, timers_), options);
        }
        case SYS_memfd_create:
            return add(std::make_shared<RegularFile>(host_, O_RDWR, files_,
                                                     files_.make_inode(S_IFREG | 0777, true)),
                       0);
        default:
            return add(std::make_shared<Epoll>(host_), call.integer(0));
    }
}

long SimLinux::add_pair(const std::array<FileRef, 2>& ends, int open_flags, int* descriptors) {
    descriptors[0] = static_cast<int>(add(ends[0], open_flags));
    descriptors[1] = static_cast<int>(add(ends[1], open_flags));
    return std::min(descriptors[1], 0);
}

long SimLinux::open_pipe(const SystemCall& call) {
    const int options = call.integer(1) & O_NONBLOCK;
    const auto first = std::make_shared<PipeEnd>(host_, O_RDONLY | options, nullptr);
    return add_pair({first, std::make_shared<PipeEnd>(host_, O_WRONLY | options, first.get())},
                    call.integer(1), call.pointer<int>(0));
}

}  // namespace wavetank
