// poll, read and write.
#include "tools/cluster/host_channel.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>

#include "core/base/bytes.h"

namespace wavetank {
namespace {

constexpr std::size_t kReceivedBytesMax = std::size_t{64} << 20;

bool await_descriptor(pollfd wanted, Duration patience) {
    const auto millis = static_cast<int>(std::min<int64_t>(patience.nanos / 1'000'000, INT_MAX));
    for (;;) {
        const int ready = ::poll(&wanted, 1, millis);
        if (ready >= 0 || errno != EINTR) return ready > 0;
    }
}

}  // namespace

HostChannel::HostChannel(int in, int out) : in_(in), out_(out) {
    for (const int each : {in, out}) ::fcntl(each, F_SETFL, ::fcntl(each, F_GETFL) | O_NONBLOCK);
}

bool HostChannel::send(std::string_view bytes, Duration patience) const {
    while (!bytes.empty()) {
        if (!await_descriptor({.fd = out_, .events = POLLOUT}, patience)) return false;
        ssize_t count = ::send(out_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (count < 0 && errno == ENOTSOCK) count = ::write(out_, bytes.data(), bytes.size());
        if (count < 0 && errno != EAGAIN && errno != EINTR) return false;
        if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
    }
    return true;
}

bool HostChannel::send_frame(std::string_view payload, Duration patience) const {
    return send(Encoder().bytes(payload).view(), patience);
}

bool HostChannel::receive_more(Duration patience) {
    timed_out_ = !await_descriptor({.fd = in_, .events = POLLIN}, patience);
    if (timed_out_ || received_.size() > kReceivedBytesMax) return false;
    std::array<char, std::size_t{16} << 10> buffer{};
    const ssize_t count = ::read(in_, buffer.data(), buffer.size());
    if (count < 0) return errno == EAGAIN || errno == EINTR;
    received_.append(buffer.data(), static_cast<std::size_t>(count));
    return count > 0;
}

std::optional<std::string> HostChannel::receive_line(Duration patience) {
    for (std::size_t searched = 0;;) {
        if (const std::size_t end = received_.find('\n', searched); end != std::string::npos) {
            std::string line = received_.substr(0, end);
            received_.erase(0, end + 1);
            return line;
        }
        searched = received_.size();
        if (!receive_more(patience)) return std::nullopt;
    }
}

std::optional<std::string> HostChannel::receive_frame(Duration patience) {
    for (;;) {
        Decoder frame(received_);
        if (std::string payload(frame.bytes()); frame.ok()) {
            received_.erase(0, sizeof(uint32_t) + payload.size());
            return payload;
        }
        if (!receive_more(patience)) return std::nullopt;
    }
}

}  // namespace wavetank
