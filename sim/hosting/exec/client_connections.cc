#include "sim/hosting/exec/client_connections.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>
#include <vector>

namespace wavetank {
namespace {

// Connections whose clients have gone on. A late answer tells how slow the server is, but the
// server may need a thread for each.
constexpr std::size_t kGivenUpMax = 64;
// Those of processes are at least 2^32. None of these calls waits.
constexpr uint64_t kConnectionsToken = 1;

template <class Value>
long argument_of(Value value) {
    if constexpr (std::is_pointer_v<Value>) {
        return reinterpret_cast<long>(value);
    } else {
        return static_cast<long>(value);
    }
}

}  // namespace

template <class... Arguments>
long ClientConnections::call(long number, Arguments... arguments) {
    ProcessHost::Call call{number, {argument_of(arguments)...}, kConnectionsToken};
    return node_.call(call);
}

bool ClientConnections::ask(uint64_t request, const wt_operation& operation) {
    exchange();  // the server may have closed a free one
    auto free = std::ranges::find(connections_, uint64_t{0}, &Connection::request);
    if (free == connections_.end()) {
        make_room();
        if (!connect()) return false;
        free = std::prev(connections_.end());
    }
    free->request = request;
    free->kind = operation.kind;
    free->unsent = protocol_.request(operation, free->server);
    connections_.splice(connections_.end(), connections_, free);
    return true;
}

// A server that is cut off may never answer. Requires that no connection is free.
void ClientConnections::make_room() {
    if (connections_.size() < kGivenUpMax) return;
    const auto is_given_up = [this](const Connection& each) { return is_given_up_(each.request); };
    if (std::cmp_less(std::ranges::count_if(connections_, is_given_up), kGivenUpMax)) return;
    const auto oldest = std::ranges::find_if(connections_, is_given_up);
    call(SYS_close, oldest->socket);
    connections_.erase(oldest);
}

// A server may listen for clients on the address of its node, or only on the loopback.
bool ClientConnections::connect() {
    for (const uint32_t address : {(10U << 24) + server_.id, INADDR_LOOPBACK}) {
        const sockaddr_in to{AF_INET, htons(server_.port), {htonl(address)}, {}};
        const long socket = call(SYS_socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        if (socket < 0) return false;
        long result = call(SYS_connect, socket, &to, sizeof to);
        if (result == -EINPROGRESS) result = call(SYS_connect, socket, &to, sizeof to);
        if (result == 0 || result == -EISCONN) {
            std::array<char, INET_ADDRSTRLEN> text{};
            ::inet_ntop(AF_INET, &to.sin_addr, text.data(), text.size());
            connections_.push_back(
                {static_cast<int>(socket), fmt::format("{}:{}", text.data(), server_.port)});
            return true;
        }
        call(SYS_close, socket);
    }
    return false;
}

bool ClientConnections::exchange() {
    if (connections_.empty()) return false;
    std::vector<pollfd> sockets;
    sockets.reserve(connections_.size());
    for (const Connection& each : connections_) {
        const int events = each.unsent.empty() ? POLLIN : POLLIN | POLLOUT;
        sockets.push_back({each.socket, static_cast<short>(events), 0});
    }
    if (call(SYS_poll, sockets.data(), sockets.size(), 0) <= 0) return false;
    auto connection = connections_.begin();
    for (const pollfd& socket : sockets) {
        if (socket.revents == 0 || exchange(*connection)) {
            ++connection;
        } else {
            if (connection->request != 0)
                on_answer_(connection->request, connection->kind, {ServerAnswer::Kind::Closed});
            call(SYS_close, socket.fd);
            connection = connections_.erase(connection);
        }
    }
    return true;
}

bool ClientConnections::exchange(Connection& connection) {
    std::string& unsent = connection.unsent;
    const long sent = unsent.empty() ? 0
                                     : call(SYS_sendto, connection.socket, unsent.data(),
                                            unsent.size(), MSG_NOSIGNAL, 0, 0);
    if (sent > 0) unsent.erase(0, static_cast<std::size_t>(sent));
    std::array<char, 16384> bytes;
    long count = 0;
    while ((count = call(SYS_read, connection.socket, bytes.data(), bytes.size())) > 0)
        connection.received.append(bytes.data(), static_cast<std::size_t>(count));
    const bool is_open = count == -EAGAIN && (sent >= 0 || sent == -EAGAIN);
    if (connection.received.empty()) return is_open;
    if (connection.request == 0) return false;
    const std::optional<ServerAnswer> answer =
        protocol_.answer(connection.kind, connection.received, /*is_closed=*/count == 0);
    if (!answer) return is_open;
    on_answer_(std::exchange(connection.request, 0), connection.kind, *answer);
    connection.received.clear();
    return is_open && answer->keeps_connection && unsent.empty();
}

}  // namespace wavetank
