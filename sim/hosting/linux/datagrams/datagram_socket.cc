#include "sim/hosting/linux/datagrams/datagram_socket.h"

#include <sys/syscall.h>

#include "core/base/check.h"

namespace wavetank {
namespace {

// Linux also counts its own record of a datagram, so a default buffer holds about 256 small ones.
int64_t memory_of(const DatagramSocket::Datagram& datagram) {
    return std::ssize(datagram.bytes) + 832;
}

}  // namespace

long DatagramSocket::error_of_sending() {
    return error_ != 0 ? -std::exchange(error_, 0) : stops_writing_ ? -EPIPE : 0;
}

long DatagramSocket::receive(Datagram& oldest, bool peeks) {
    if (error_ != 0) return -std::exchange(error_, 0);
    if (queue_.empty()) return -EAGAIN;
    oldest = peeks ? queue_.front() : std::move(queue_.front());
    if (peeks) return 0;
    queue_.pop_front();
    queued_bytes_ -= memory_of(oldest);
    CHECK(queue_.empty() == (queued_bytes_ == 0));
    on_room();
    return 0;
}

void DatagramSocket::enqueue(Datagram datagram) {
    queued_bytes_ += memory_of(datagram);
    queue_.push_back(std::move(datagram));
    notify(EPOLLIN);
}

void DatagramSocket::fail_next_call(int error) {
    error_ = error;
    notify(EPOLLERR);
}

long DatagramSocket::control(SystemCall& call) {
    if (call.number == SYS_listen) return -EOPNOTSUPP;
    if (call.number != SYS_shutdown) return AnySocket::control(call);
    const int how = call.integer(1);
    if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
    // It has its effect also with the error. Servers end a thread's wait in this way.
    stops_reading_ |= how != SHUT_WR;
    stops_writing_ |= how != SHUT_RD;
    notify();
    return is_connected() || family() == AF_UNIX ? 0 : -ENOTCONN;
}

uint32_t DatagramSocket::events() const {
    uint32_t events = 0;
    if (has_room()) events |= EPOLLOUT;
    if (!queue_.empty()) events |= EPOLLIN;
    if (stops_reading_) events |= EPOLLIN | EPOLLRDHUP;
    if (stops_reading_ && stops_writing_) events |= EPOLLHUP;
    if (error_ != 0) events |= EPOLLERR;
    return events;
}

std::optional<std::string> DatagramSocket::own_option(OptionName name) {
    if (name != OptionName(SOL_SOCKET, SO_ERROR)) return std::nullopt;
    return bytes_of_value(std::exchange(error_, 0));
}

}  // namespace wavetank
