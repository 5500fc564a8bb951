#include "sim/hosting/linux/sim_linux.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "core/base/check.h"
#include "sim/hosting/linux/call_table.h"
#include "sim/hosting/linux/epoll.h"

namespace wavetank {
namespace {

long refuse_absent(SystemCall& call) {
    const std::string name = name_of_system_call(call.number);
    if (name.ends_with("xattr")) return call.refuse("extended attributes", EOPNOTSUPP);
    return call.refuse(call.number == SYS_io_uring_setup ? "io_uring" : "the system call " + name,
                       ENOSYS);
}

}  // namespace

UseOfCall use_of_call(long number) {
    SystemCall call{number};
    generalize(call);
    const CallShape shape = shape_of(call.number, 0);
    if (shape.group == CallGroup::Process || shape.group == CallGroup::Absent)
        return UseOfCall::OnNoFile;
    const auto is_descriptor = [](const Argument& it) {
        return it.kind == Argument::Kind::Descriptor || it.kind == Argument::Kind::NewDescriptor;
    };
    return is_descriptor(shape.arguments[0]) &&
                   std::ranges::count_if(shape.arguments, is_descriptor) == 1
               ? UseOfCall::OnOneDescriptor
               : UseOfCall::Other;
}

std::string name_of_system_call(long number) {
    constexpr std::pair<long, const char*> kNames[] = {
#include <system_call_names.inc>
        {-1, ""}};
    const auto* found = std::ranges::find(kNames, number, &std::pair<long, const char*>::first);
    return found == std::end(kNames) ? std::to_string(number) : found->second;
}

bool raises_sigpipe(const SystemCall& call, long result) {
    if (result != -EPIPE || call.is_of_datagram) return false;
    const int flags = call.number == SYS_sendmsg  ? call.integer(2)
                      : call.number == SYS_sendto ? call.integer(3)
                                                  : 0;
    return (flags & MSG_NOSIGNAL) == 0;
}

SimLinux::SimLinux(LinuxHost& host, FileSystem& files, TcpDirectory& directory)
    : host_(host),
      files_(files),
      tcp_(host, files.options(), directory),
      udp_(host, tcp_, directory),
      mappings_(files) {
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
    if (result != kCallWaits && call.has_waited) {
        locks_.on_end_of_wait(call);
        files_of_waiting_.erase(&call);
    }
    if (result >= 0) call.deed.clear();
    call.has_waited |= result == kCallWaits;
    // The delivery may wake the caller before it has begun to wait.
    return tcp_.deliver_to_itself() && result == kCallWaits ? this->call(call) : result;
}

long SimLinux::carry_out(SystemCall& call) {
    switch (const CallGroup group = shape_of(call.number, call.arguments[1]).group) {
        case CallGroup::Transfer:
        case CallGroup::Socket:
        case CallGroup::Descriptor:
            return carry_out_descriptor(call, group);
        case CallGroup::Open:
            return open_without_path(call);
        case CallGroup::Path:
            return carry_out_path(call);
        case CallGroup::Wait:
            return carry_out_wait(call);
        case CallGroup::Clock:
            return carry_out_clock(call);
        case CallGroup::Memory:
            return carry_out_memory(call);
        case CallGroup::Aio:
            return on_aio(call);
        case CallGroup::Sync:
            call.sync = files_.begin_sync(nullptr);
            return 0;
        case CallGroup::Process:
            return carry_out_for_process(call);
        case CallGroup::Absent:
            return refuse_absent(call);
        case CallGroup::Unknown:
            break;
    }
    return answer_host(call);
}

long SimLinux::carry_out_memory(SystemCall& call) {
    if (call.number == SYS_madvise)
        return ::madvise(call.pointer(0), call.size(1), call.integer(2)) == 0 ? 0 : -errno;
    if (call.number != SYS_mmap) return mappings_.change(call);
    if ((call.integer(3) & MAP_ANONYMOUS) != 0) return mappings_.map(call, nullptr);
    if (file_at(call.arguments[4]) == nullptr) return -EBADF;
    const auto* file = dynamic_cast<RegularFile*>(file_at(call.arguments[4]));
    return file == nullptr ? call.not_simulated() : mappings_.map(call, file);
}

// The calls that Linux does not have.
long SimLinux::answer_host(SystemCall& call) {
    const OpenFile* file = file_at(call.arguments[0]);
    switch (call.number) {
        case kMirrorOfFile: {
            const auto* regular = dynamic_cast<const RegularFile*>(file);
            return regular != nullptr && regular->inode()->mirror >= 0 ? regular->inode()->mirror
                                                                       : -EBADF;
        }
        case kRoomForWrite:
            return file == nullptr ? 0 : file->room();
        case kIdentityOfFile:
            return file == nullptr ? -EBADF : reinterpret_cast<long>(file);
        case kBytesOfFiles:
            return static_cast<long>(files_.bytes_of_files());
        default:
            return call.not_simulated();
    }
}

long SimLinux::end_sync(SystemCall& call) {
    const auto ended = ended_syncs_.extract(call.sync);
    if (ended.empty()) return call.wait_for(&ended_syncs_);
    return ended.mapped() < 0 ? ended.mapped() : call.done;
}

// --- Events ---

bool SimLinux::receive(uint32_t from, std::string_view message) {
    if (message.starts_with(kUdpMessage)) return udp_.receive(from, UdpMessage::of(message));
    CHECK(message.starts_with(kTcpMessage));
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

long SimLinux::open_without_path(SystemCall& call) {
    const int options = call.integer(1);
    switch (call.number) {
        case SYS_socket:
        case SYS_socketpair:
            return open_socket(call);
        case SYS_pipe2:
            return open_pipe(call);
        case SYS_eventfd2:
            return add(
                std::make_shared<EventCounter>(host_, static_cast<uint32_t>(call.size(0)), options),
                options);
        case SYS_signalfd4:  // no signal ever comes
            if (call.integer(0) >= 0) return call.integer(0);
            return add(std::make_shared<EventCounter>(host_, 0, call.integer(3)), call.integer(3));
        case SYS_timerfd_create: {
            if (!std::ranges::contains(std::array{CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME},
                                       call.integer(0)))
                return -EINVAL;
            const auto ahead = call.integer(0) == CLOCK_REALTIME
                                   ? std::optional(options_.wall_ahead)
                                   : std::nullopt;
            return add(std::make_shared<TimerFile>(host_, options, ahead, timers_), options);
        }
        case SYS_memfd_create:
            return add(std::make_shared<RegularFile>(host_, O_RDWR, files_,
                                                     files_.make_inode(S_IFREG | 0777, true)),
                       (call.size(1) & MFD_CLOEXEC) != 0 ? O_CLOEXEC : 0);
        default:
            return add(std::make_shared<Epoll>(host_), call.integer(0));
    }
}

long SimLinux::add_pair(const std::array<FileRef, 2>& ends, int open_flags, int* descriptors) {
    descriptors[0] = static_cast<int>(add(ends[0], open_flags));
    descriptors[1] = static_cast<int>(add(ends[1], open_flags));
    return std::min(descriptors[1], 0);
}

long SimLinux::open_pipe(SystemCall& call) {
    if ((call.integer(1) & ~(O_NONBLOCK | O_CLOEXEC)) != 0)
        return call.refuse("a pipe for packets", EINVAL);
    const int options = call.integer(1) & O_NONBLOCK;
    const auto pipe = std::make_shared<SimPipe>();
    return add_pair({std::make_shared<PipeEnd>(host_, O_RDONLY | options, pipe),
                     std::make_shared<PipeEnd>(host_, O_WRONLY | options, pipe)},
                    call.integer(1), call.pointer<int>(0));
}

// fifo(7). An end that waits for the other side counts as open.
long SimLinux::open_fifo(SystemCall& call, Inode& inode) {
    const int flags = call.integer(2) & (O_ACCMODE | O_NONBLOCK);
    std::shared_ptr<SimPipe> pipe = inode.pipe.lock();
    if (pipe == nullptr) inode.pipe = pipe = std::make_shared<SimPipe>(true);
    if (flags == (O_WRONLY | O_NONBLOCK) && pipe->readers.empty()) return -ENXIO;
    return end_open_of_fifo(call, std::make_shared<PipeEnd>(host_, flags, pipe));
}

long SimLinux::end_open_of_fifo(SystemCall& call, const FileRef& end) {
    if (static_cast<PipeEnd&>(*end).has_met_peer() || (end->flags & O_NONBLOCK) != 0)
        return add(end, call.integer(2));
    files_of_waiting_[&call] = end;
    return call.wait_for(end.get());
}

}  // namespace wavetank
