// Writes lines, and watches whether the reader of a pipe takes them.
#include "tools/applications/chat/screen.h"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <climits>
#include <system_error>
#include <thread>

namespace wavetank::chat {
namespace {

constexpr std::chrono::seconds kReaderPatience(5);
constexpr std::chrono::microseconds kPauseMax(10'000);
constexpr int kSignalCheckMillis = 100;

bool pipe_is_empty() {
    int bytes = 0;
    return ::ioctl(STDOUT_FILENO, FIONREAD, &bytes) != 0 || bytes == 0;
}

}  // namespace

Screen::Screen(const SignalGuard& signals) : signals_(signals) {
    struct stat status = {};
    pipe_ = ::fstat(STDOUT_FILENO, &status) == 0 && S_ISFIFO(status.st_mode);
}

bool Screen::ended() const {
    pollfd out{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
    return ended_ || signals_.caught() != 0 ||
           (pipe_ && ::poll(&out, 1, 0) == 1 && (out.revents & POLLERR) != 0);
}

bool Screen::show(std::string_view line) {
    if (reader_is_late_ && pipe_is_empty()) reader_is_late_ = false;
    ended_ = !write(line) || (pipe_ && !reader_is_late_ && !await_reader());
    return !ended_;
}

// After `poll`, a write of at most PIPE_BUF bytes does not block, so a signal is noticed.
bool Screen::write(std::string_view bytes) {
    while (!bytes.empty()) {
        if (ended()) return false;
        pollfd out{.fd = STDOUT_FILENO, .events = POLLOUT, .revents = 0};
        if (::poll(&out, 1, kSignalCheckMillis) != 1) continue;
        const ssize_t size =
            ::write(STDOUT_FILENO, bytes.data(), std::min<std::size_t>(bytes.size(), PIPE_BUF));
        if (size >= 0) {
            bytes.remove_prefix(static_cast<std::size_t>(size));
        } else if (errno != EINTR && errno != EAGAIN) {
            if (errno != EPIPE) failure_ = std::generic_category().message(errno);
            return false;
        }
    }
    return true;
}

bool Screen::await_reader() {
    const auto give_up = std::chrono::steady_clock::now() + kReaderPatience;
    for (std::chrono::microseconds pause(1); !pipe_is_empty();) {
        if (ended()) return pipe_is_empty();
        reader_is_late_ = std::chrono::steady_clock::now() > give_up;
        if (reader_is_late_) break;
        std::this_thread::sleep_for(pause);
        pause = std::min(pause * 2, kPauseMax);
    }
    return true;
}

}  // namespace wavetank::chat
