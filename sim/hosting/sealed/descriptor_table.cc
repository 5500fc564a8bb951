#include "sim/hosting/sealed/descriptor_table.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>

namespace wavetank::sealed {

DescriptorTable::DescriptorTable(DescriptorTable& parent, const LinuxCaller& linux_call)
    : limit(parent.limit), linux_call_(linux_call) {
    for (Descriptor& each : parent.descriptors_) {
        if (each.description != nullptr && each.sharers == nullptr)
            each.sharers = std::make_shared<char>();
    }
    descriptors_ = parent.descriptors_;
}

Descriptor* DescriptorTable::at(long number) {
    const auto place = static_cast<uint32_t>(number);
    const bool is_open = place < descriptors_.size() && descriptors_[place].description != nullptr;
    return is_open ? &descriptors_[place] : nullptr;
}

long DescriptorTable::add(Descriptor descriptor, int lowest) {
    if (descriptor.simulated < 0) return descriptor.simulated;
    const long error = static_cast<uint64_t>(lowest) >= limit ? -EINVAL : -EMFILE;
    while (at(lowest) != nullptr) ++lowest;
    if (static_cast<uint64_t>(lowest) >= limit) {
        linux_call_(SYS_close, descriptor.simulated);
        return error;
    }
    const auto place = static_cast<std::size_t>(lowest);
    if (place >= descriptors_.size()) descriptors_.resize(place + 1);
    descriptors_[place] = std::move(descriptor);
    return lowest;
}

long DescriptorTable::add(long simulated, bool closes_on_exec, Description description) {
    return add(simulated, closes_on_exec, std::make_shared<Description>(std::move(description)));
}

long DescriptorTable::add(long simulated, bool closes_on_exec,
                          std::shared_ptr<Description> description) {
    return add({static_cast<int>(simulated), closes_on_exec, std::move(description)}, 0);
}

long DescriptorTable::duplicate(const Descriptor& original, int lowest, bool closes_on_exec) {
    original.description->give_up_hints();
    const long copy = linux_call_(SYS_fcntl, original.simulated, F_DUPFD, 0);
    return add({static_cast<int>(copy), closes_on_exec, original.description}, lowest);
}

void DescriptorTable::close(long number) {
    Descriptor* const descriptor = at(number);
    if (descriptor == nullptr) return;
    if (descriptor->sharers.use_count() <= 1) {
        linux_call_(SYS_close, descriptor->simulated);
    } else if (may_hold_locks) {
        linux_call_(SYS_close, linux_call_(SYS_fcntl, descriptor->simulated, F_DUPFD, 0));
    }
    *descriptor = {};
}

void DescriptorTable::write_hints(Channel& channel) {
    constexpr std::size_t kCount = std::extent_v<decltype(Channel::hints)>;
    const std::size_t end = std::min(descriptors_.size(), kCount);
    pollfd polled[kCount];
    for (std::size_t i = 0; i < end; ++i) {
        const Description* const what = descriptors_[i].description.get();
        const bool is_asked = what != nullptr && (what->kind == Description::Kind::Connection ||
                                                  what->kind == Description::Kind::Epoll);
        polled[i] = {is_asked ? descriptors_[i].simulated : -1, POLLIN | POLLRDHUP, 0};
        channel.hints[i] = {.room = what != nullptr && what->is_output() ? INT32_MAX : 0};
    }
    linux_call_(SYS_poll, &polled[0], end, 0);
    read_ahead_bytes_ = 0;
    for (std::size_t i = 0; i < end; ++i) {
        if (polled[i].fd < 0) continue;
        channel.hints[i] = descriptors_[i].description->kind == Description::Kind::Epoll
                               ? Hint{.is_idle_epoll = polled[i].revents == 0}
                               : hint_for_connection(descriptors_[i], polled[i].revents, channel);
    }
}

// A read that returns less than there is would tell the program that there is no more. So the hint
// has all bytes, or none.
Hint DescriptorTable::hint_for_connection(const Descriptor& descriptor, short events,
                                          Channel& channel) {
    constexpr int32_t kBytesMax = 16 << 10;
    Description& socket = *descriptor.description;
    if ((events & ~POLLIN) != 0) return {};
    if (!socket.is_nonblocking)
        socket.is_nonblocking =
            (linux_call_(SYS_fcntl, descriptor.simulated, F_GETFL) & O_NONBLOCK) != 0;
    Hint hint{.room = static_cast<int32_t>(std::min<int64_t>(socket.room, INT32_MAX)),
              .is_socket = true,
              .would_block = events == 0 && *socket.is_nonblocking};
    if (events == 0 || read_ahead_bytes_ + kBytesMax > std::ssize(channel.read_ahead)) return hint;
    const long count =
        linux_call_(SYS_recvfrom, descriptor.simulated, channel.read_ahead + read_ahead_bytes_,
                    kBytesMax, MSG_PEEK | MSG_DONTWAIT);
    if (count <= 0 || count == kBytesMax) return hint;
    hint.unread = static_cast<int32_t>(count);
    hint.unread_at = read_ahead_bytes_;
    hint.would_block = *socket.is_nonblocking;
    read_ahead_bytes_ += hint.unread;
    return hint;
}

}  // namespace wavetank::sealed
