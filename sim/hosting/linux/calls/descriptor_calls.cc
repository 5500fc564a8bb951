// The calls whose first argument is a descriptor. Here a file's "not now" becomes a wait.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <climits>

#include "sim/hosting/linux/call_table.h"
#include "sim/hosting/linux/event_files.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/linux/socket.h"

namespace wavetank {
namespace {

#ifndef SYS_dup2
constexpr long SYS_dup2 = -1;  // NOLINT(readability-identifier-naming)
#endif

bool allows(const OpenFile& file, bool writes) {
    return (file.flags & O_PATH) == 0 && (file.flags & O_ACCMODE) != (writes ? O_RDONLY : O_WRONLY);
}

// Moves bytes between the file and the parts, behind the first `done` bytes of these.
long move_bytes(OpenFile& file, bool writes, std::span<const iovec> parts, std::size_t done,
                OpenFile::Transfer how) {
    const auto span_of = [](const iovec& part) {
        return std::span(static_cast<char*>(part.iov_base), part.iov_len);
    };
    std::string joined;
    for (const iovec& part : parts.size() > 1 ? parts : parts.first(0)) {
        writes ? joined.append(span_of(part).data(), part.iov_len)
               : joined.append(part.iov_len, '\0');
    }
    const std::span<char> rest =
        (parts.size() > 1 ? std::span<char>(joined) : span_of(parts[0])).subspan(done);
    if (writes) return file.write({rest.data(), rest.size()}, how);
    const long count = file.read(rest, how);
    if (count <= 0 || parts.size() == 1) return count;
    std::size_t begin = 0;
    const std::size_t end = done + static_cast<std::size_t>(count);
    for (const iovec& part : parts) {
        const std::size_t from = std::max(begin, done);
        const std::size_t until = std::min(begin + part.iov_len, end);
        if (from < until) joined.copy(&span_of(part)[from - begin], until - from, from);
        begin += part.iov_len;
    }
    return count;
}

}  // namespace

long SimLinux::carry_out_descriptor(SystemCall& call, CallGroup group) {
    if (!call.has_waited) call.file = file_at(call.arguments[0]);
    if (call.file == nullptr) return -EBADF;
    const long result = group == CallGroup::Transfer ? transfer(call, *call.file)
                        : group == CallGroup::Socket ? on_socket(call, *call.file)
                                                     : on_descriptor(call, *call.file);
    if (result == kCallWaits && !call.has_waited) {
        files_of_waiting_[&call] = descriptors_[static_cast<uint32_t>(call.integer(0))].file;
    }
    return result;
}

long SimLinux::on_descriptor(SystemCall& call, OpenFile& file) {
    switch (call.number) {
        case SYS_close:
            if (call.integer(0) > STDERR_FILENO) close(call.process, call.integer(0));
            return 0;
        case SYS_flock:
            return (file.flags & O_PATH) != 0 ? -EBADF : locks_.by_flock(call, file);
        case SYS_syncfs:
            call.sync = files_.begin_sync(nullptr);
            return 0;
        case SYS_dup2:
        case SYS_dup3:
            return duplicate(call);
        case SYS_fcntl:
            return control(call, file);
        case SYS_ioctl:
            return control_device(call, file);
        case SYS_fstat:
            *call.pointer<struct stat>(1) = file.status();
            return 0;
        case SYS_fchmod:
        case SYS_fchown:
        case SYS_fchdir:
        case SYS_fstatfs: {
            const auto* regular = dynamic_cast<RegularFile*>(&file);
            return on_inode(
                call, regular != nullptr ? *regular->inode() : *files_.make_inode(S_IFIFO, true),
                1);
        }
        case SYS_sendfile:
        case SYS_copy_file_range:
            return copy_between(call, file);
        case SYS_epoll_ctl:
        case SYS_epoll_pwait:
        case SYS_epoll_pwait2:
            return on_epoll(call, file);
        default:
            return file.control(call);
    }
}

// `result` is what the call returns if it may not wait, or no longer.
long SimLinux::unless_blocking(SystemCall& call, OpenFile& file, Duration timeout, long result) {
    if ((file.flags & O_NONBLOCK) != 0) return result;
    const long waited =
        wait_at_most(call, &file, timeout == Duration() ? std::nullopt : std::optional(timeout));
    return waited == kCallWaits ? waited : result;
}

// --- Reading and writing ---

long SimLinux::transfer(SystemCall& call, OpenFile& file) {
    const auto is_one_of = [&](std::initializer_list<long> all) {
        return std::ranges::count(all, call.number) > 0;
    };
    const iovec single{call.pointer(1), call.size(2)};
    Transfer how{.writes = is_one_of({SYS_write, SYS_sendto, SYS_sendmsg, SYS_writev, SYS_pwrite64,
                                      SYS_pwritev, SYS_pwritev2}),
                 .parts = {&single, 1}};
    if (is_one_of({SYS_read, SYS_write})) return transfer(call, file, how);
    if (is_one_of({SYS_recvfrom, SYS_sendto, SYS_recvmsg, SYS_sendmsg}))
        return transfer_on_socket(call, file, how);
    if (!is_one_of({SYS_pread64, SYS_pwrite64})) {
        if (call.integer(2) < 0 || call.integer(2) > IOV_MAX) return -EINVAL;
        how.parts = {call.pointer<iovec>(1), static_cast<std::size_t>(call.integer(2))};
    }
    if (!is_one_of({SYS_readv, SYS_writev})) {
        const bool has_options = is_one_of({SYS_preadv2, SYS_pwritev2});
        how.at = call.arguments[3];
        if (how.at < (has_options ? -1 : 0)) return -EINVAL;
        const int options = has_options ? call.integer(5) : 0;
        if ((options & ~(RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_HIPRI)) != 0)
            return call.refuse(fmt::format("the flags {:#x} of a read or write", options),
                               EOPNOTSUPP);
        how.syncs = (options & (RWF_DSYNC | RWF_SYNC)) != 0;
        if ((options & RWF_NOWAIT) != 0) how.flags = MSG_DONTWAIT;
    }
    return transfer(call, file, how);
}

long SimLinux::transfer(SystemCall& call, OpenFile& file, const Transfer& how) {
    if (how.at >= 0 && !file.has_positions()) return -ESPIPE;
    if (!allows(file, how.writes)) return -EBADF;
    if (file.has_datagrams())
        return transfer_datagram(call, static_cast<DatagramSocket&>(file), how);
    long size = 0;
    for (const iovec& part : how.parts) {
        const bool is_aligned =
            reinterpret_cast<uintptr_t>(part.iov_base) % SimDisk::kSectorBytes == 0;
        if ((file.flags & O_DIRECT) != 0 && !is_aligned && part.iov_len > 0) return -EINVAL;
        size += static_cast<long>(part.iov_len);
    }
    const bool peeks = (how.flags & MSG_PEEK) != 0;
    const bool wants_all = (how.writes && !file.has_positions()) || (how.flags & MSG_WAITALL) != 0;
    long count = 0;
    while (call.done < size) {
        count = move_bytes(file, how.writes, how.parts, static_cast<std::size_t>(call.done),
                           {peeks, how.at, how.files});
        if (peeks && wants_all && count > 0 && count < size && (file.events() & EPOLLRDHUP) == 0)
            count = -EAGAIN;
        if (count > 0) call.done += count;
        if (count <= 0 || !wants_all || peeks || (how.files != nullptr && !how.files->empty()))
            break;
    }
    if (how.writes && call.done > 0 && (how.syncs || (file.flags & O_DSYNC) != 0)) {
        auto* regular = dynamic_cast<RegularFile*>(&file);
        if (regular != nullptr && !regular->inode()->is_in_memory)
            call.sync = regular->sync_last_write(static_cast<uint64_t>(call.done));
    }
    const long result = call.done > 0 ? call.done : count;
    if (count != -EAGAIN || (how.flags & MSG_DONTWAIT) != 0) return result;
    return unless_blocking(call, file, how.writes ? file.write_timeout : file.read_timeout, result);
}

// sendfile and copy_file_range. Each may move fewer bytes than it is asked to.
long SimLinux::copy_between(SystemCall& call, OpenFile& first) {
    constexpr std::size_t kBytesMax = 16 << 20;
    const bool sends = call.number == SYS_sendfile;
    OpenFile* from = sends ? file_at(call.arguments[1]) : &first;
    OpenFile* to = sends ? &first : file_at(call.arguments[2]);
    if (from == nullptr || to == nullptr || !allows(*from, false) || !allows(*to, true))
        return -EBADF;
    if (!S_ISREG(from->status().st_mode) || (!sends && !S_ISREG(to->status().st_mode)))
        return -EINVAL;
    auto* const read_at = call.pointer<int64_t>(sends ? 2 : 1);
    auto* const write_at = sends ? nullptr : call.pointer<int64_t>(3);
    SystemCall seek{SYS_lseek, {0, 0, SEEK_CUR}};
    const int64_t at = read_at != nullptr ? *read_at : from->control(seek);
    if (at < 0 || (write_at != nullptr && *write_at < 0)) return -EINVAL;
    const auto left = static_cast<std::size_t>(std::max<int64_t>(from->status().st_size - at, 0));
    std::string bytes(std::min({call.size(sends ? 3 : 4), left, kBytesMax}), '\0');
    if (const long count = bytes.empty() ? 0 : from->read(bytes, {.at = at}); count <= 0)
        return count;
    const iovec all{bytes.data(), bytes.size()};
    const long count =
        transfer(call, *to,
                 {.writes = true, .parts = {&all, 1}, .at = write_at != nullptr ? *write_at : -1});
    if (count <= 0) return count;
    seek.arguments[1] = count;
    read_at != nullptr ? * read_at += count : from->control(seek);
    if (write_at != nullptr) *write_at += count;
    return count;
}

// --- Others ---

void SimLinux::close(uint32_t process, int descriptor) {
    Descriptor& closed = descriptors_[static_cast<uint32_t>(descriptor)];
    if ((closed.file->flags & O_PATH) == 0) locks_.on_close(process, *closed.file);
    closed = {};
}

long SimLinux::duplicate(const SystemCall& call) {
    const int target = call.integer(1);
    if (target == call.integer(0)) return call.number == SYS_dup2 ? target : -EINVAL;
    if (target < 0 || target >= kDescriptorsMax) return -EBADF;
    if (file_at(target) != nullptr) close(call.process, target);
    return add(descriptors_[static_cast<uint32_t>(call.integer(0))].file,
               call.number == SYS_dup3 ? call.integer(2) : 0, target);
}

long SimLinux::control(SystemCall& call, OpenFile& file) {
    constexpr int kChangeable = O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME;
    Descriptor& descriptor = descriptors_[static_cast<uint32_t>(call.integer(0))];
    switch (call.integer(1)) {
        case F_DUPFD:
        case F_DUPFD_CLOEXEC:
            if (call.integer(2) < 0 || call.integer(2) >= kDescriptorsMax) return -EINVAL;
            return add(descriptor.file, call.integer(1) == F_DUPFD ? 0 : O_CLOEXEC,
                       call.integer(2));
        case F_GETFD:
            return descriptor.closes_on_exec ? FD_CLOEXEC : 0;
        case F_SETFD:
            descriptor.closes_on_exec = (call.integer(2) & FD_CLOEXEC) != 0;
            return 0;
        case F_GETFL:
            return file.flags;
        case F_SETFL:
            if ((call.integer(2) & O_ASYNC) != 0 && !file.has_positions())
                return call.not_simulated("asks for SIGIO, with O_ASYNC");
            file.flags = (file.flags & ~kChangeable) | (call.integer(2) & kChangeable);
            return 0;
        case F_GETPIPE_SZ:
        case F_SETPIPE_SZ: {
            auto* end = dynamic_cast<PipeEnd*>(&file);
            if (end == nullptr) return -EBADF;
            return call.integer(1) == F_GETPIPE_SZ
                       ? end->pipe()->capacity
                       : end->resize(static_cast<uint32_t>(call.size(2)));
        }
        case F_SET_RW_HINT:
            return 0;
        case F_GETLK:
        case F_SETLK:
        case F_SETLKW:
        case F_OFD_GETLK:
        case F_OFD_SETLK:
        case F_OFD_SETLKW:
            // If its descriptor was closed during the wait, nothing would release the lock.
            if (descriptor.file.get() != &file || (file.flags & O_PATH) != 0) return -EBADF;
            return locks_.by_fcntl(call, file);
        default:
            return call.refuse(fmt::format("the command {} of fcntl", call.integer(1)), EINVAL);
    }
}

long SimLinux::control_device(SystemCall& call, OpenFile& file) {
    const auto* socket = dynamic_cast<TcpSocket*>(&file);
    const auto answer = [&](long value) {
        if (value >= 0) *call.pointer<int>(2) = static_cast<int>(std::min<long>(value, INT_MAX));
        return std::min(value, 0L);
    };
    switch (static_cast<uint32_t>(call.size(1))) {
        case FIONBIO:
            file.flags = (file.flags & ~O_NONBLOCK) | (*call.pointer<int>(2) != 0 ? O_NONBLOCK : 0);
            return 0;
        case FIONREAD:
            return answer(file.unread());
        case TIOCOUTQ:
            return answer(socket != nullptr ? socket->unsent() : -ENOTTY);
        case FIOCLEX:
        case FIONCLEX:
            descriptors_[static_cast<uint32_t>(call.integer(0))].closes_on_exec =
                call.integer(1) == FIOCLEX;
            return 0;
        case FIOASYNC:
            return call.not_simulated("asks for SIGIO, with FIOASYNC");
        case FS_IOC_GETVERSION:
        case FS_IOC_GETFLAGS:
        case FS_IOC_FSGETXATTR:
            return -ENOTTY;
        case FICLONE:
            return -EOPNOTSUPP;
        default:
            // Nothing is a terminal, and the file system is neither XFS nor F2FS.
            if (std::string_view("TX\xf5").contains(static_cast<char>(_IOC_TYPE(call.size(1)))))
                return -ENOTTY;
            return call.refuse(fmt::format("the ioctl {:#x}", static_cast<uint32_t>(call.size(1))),
                               ENOTTY);
    }
}

}  // namespace wavetank
