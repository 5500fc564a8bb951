// TCP is left to Listener. The other sockets are plain descriptors.
#include "tools/applications/job_queue/beanstalk/port.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "core/base/check.h"

namespace wavetank::beanstalk {
namespace {

constexpr int kFirstPassed = 3;  // SD_LISTEN_FDS_START

std::string variable(const char* name) {
    const char* const value = std::getenv(name);
    return value == nullptr ? "" : value;
}

int socket_option(int descriptor, int option) {
    int value = 0;
    socklen_t size = sizeof value;
    return ::getsockopt(descriptor, SOL_SOCKET, option, &value, &size) == 0 ? value : 0;
}

int new_unix_socket() {
    return ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
}

// True for a socket that a killed process has left.
bool is_abandoned(const sockaddr_un& address) {
    struct stat file {};
    if (::lstat(address.sun_path, &file) != 0 || !S_ISSOCK(file.st_mode)) return false;
    const int probe = new_unix_socket();
    const bool refused =
        ::connect(probe, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 &&
        errno == ECONNREFUSED;
    ::close(probe);
    return refused;
}

}  // namespace

struct Port::Handle {
    explicit Handle(int opened) : descriptor(opened) {}
    Handle(const Handle&) = delete;
    Handle& operator=(const Handle&) = delete;
    ~Handle() {
        if (!path.empty()) ::unlink(path.c_str());
        ::close(descriptor);
    }

    int descriptor;
    std::string path;  // of a socket that this process has made
};

Result<Port> Port::open(const Address& address) {
    const Result<Listener> listener = Listener::open(address);
    if (!listener.ok()) return listener.error();
    Port port;
    port.listener_ = listener.value();
    port.name_ = to_string(Address{address.host, port.listener_.port()});
    return port;
}

Result<Port> Port::open_unix(const std::string& path) {
    Port port;
    port.name_ = "unix:" + path;
    const auto failure = [&](std::string_view why) {
        return Error{fmt::format("cannot listen at {}: {}", port.name_, why)};
    };
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    if (path.empty() || path.size() >= sizeof address.sun_path) {
        return failure(
            fmt::format("the path must have 1 to {} bytes", sizeof address.sun_path - 1));
    }
    path.copy(address.sun_path, path.size());
    if (is_abandoned(address)) ::unlink(path.c_str());
    port.handle_ = std::make_shared<Handle>(new_unix_socket());
    const int descriptor = port.handle_->descriptor;
    if (descriptor < 0 ||
        ::bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
        return failure(errno == EADDRINUSE
                           ? "another process listens there, or it is a file of another kind"
                           : std::strerror(errno));
    }
    port.handle_->path = path;
    if (::listen(descriptor, SOMAXCONN) != 0) return failure(std::strerror(errno));
    return port;
}

bool Port::is_passed() {
    const std::string count = variable("LISTEN_FDS");
    return variable("LISTEN_PID") == std::to_string(::getpid()) && !count.empty() && count != "0";
}

Result<Port> Port::passed() {
    if (const std::string count = variable("LISTEN_FDS"); count != "1") {
        return Error{fmt::format(
            "the service manager has passed {} sockets; start one process for each", count)};
    }
    if (socket_option(kFirstPassed, SO_TYPE) != SOCK_STREAM ||
        socket_option(kFirstPassed, SO_ACCEPTCONN) == 0) {
        return Error{
            "the service manager has passed no listening stream socket; use ListenStream= and "
            "Accept=no"};
    }
    Port port;
    port.name_ = "the socket of the service manager";
    port.handle_ = std::make_shared<Handle>(kFirstPassed);
    return port;
}

tcp::acceptor Port::accept_in(asio::io_context& io) const {
    if (listener_) return listener_.accept_in(io);
    const int copy = ::fcntl(handle_->descriptor, F_DUPFD_CLOEXEC, 0);
    CHECK(copy >= 0);
    return {io, tcp::v4(), copy};
}

}  // namespace wavetank::beanstalk
