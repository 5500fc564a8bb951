// Asks whether standard error has room before each write.
#include "core/service/server_log.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <chrono>
#include <climits>
#include <cstdlib>
#include <exception>
#include <iostream>
#include <memory>
#include <mutex>
#include <string_view>

namespace wavetank {
namespace {

constexpr int kPatienceAtExitMs = 1000;

std::string stamped_line(ServerId id, const std::string& line) {
    const auto now =
        std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
    const auto part = now.time_since_epoch().count() % 1000;
    return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z [{}] {}\n",
                       fmt::gmtime(std::chrono::system_clock::to_time_t(now)), part, id.value(),
                       line);
}

// O_NONBLOCK would also affect other processes that share the pipe. But a pipe that is ready takes
// PIPE_BUF bytes without blocking.
bool has_room(int patience_ms) {
    pollfd room{.fd = STDERR_FILENO, .events = POLLOUT, .revents = 0};
    return ::poll(&room, 1, patience_ms) != 0;
}

bool write_if_room(std::ostream& err, std::string_view text, int patience_ms) {
    while (!text.empty()) {
        if (&err == &std::cerr && !has_room(patience_ms)) return false;
        const std::string_view piece = text.substr(0, PIPE_BUF);
        err.clear();  // a full disk may have room again
        if (!(err << piece << std::flush)) return false;
        text.remove_prefix(piece.size());
    }
    return true;
}

}  // namespace

OperatorLog log_to(std::ostream& err, ServerId id) {
    struct State {
        std::mutex mutex;
        uint64_t dropped = 0;
    };
    return [&err, id, state = std::make_shared<State>()](const std::string& line) {
        const std::lock_guard lock(state->mutex);
        std::string text = stamped_line(id, line);
        if (state->dropped > 0) {
            text.insert(0, stamped_line(id, fmt::format("{} lines could not be written to this log",
                                                        state->dropped)));
        }
        state->dropped = write_if_room(err, text, 0) ? 0 : state->dropped + 1;
    };
}

void write_before_exit(std::ostream& err, std::string_view text) {
    write_if_room(err, text, kPatienceAtExitMs);
}

void terminate_despite_stalled_log() {
    static const std::terminate_handler report = std::get_terminate();
    std::set_terminate([] {
        if (has_room(kPatienceAtExitMs)) report();
        std::abort();
    });
}

}  // namespace wavetank
