// The calls that make sockets, and those that only sockets know.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include "sim/hosting/linux/query_socket.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/linux/socket.h"

namespace wavetank {

long SimLinux::open_socket(SystemCall& call) {
    const AnySocket::Kind kind{call.integer(0), call.integer(1), call.integer(2)};
    const int type = kind.type & AnySocket::kTypeBits;
    const bool is_of_ip = kind.family == AF_INET || kind.family == AF_INET6;
    if (kind.family == AF_UNIX && type == SOCK_STREAM) {
        const auto first = std::make_shared<UnixSocket>(host_, kind.type, unix_sockets_);
        if (call.number == SYS_socket) return add(first, kind.type);
        const auto second = std::make_shared<UnixSocket>(host_, kind.type, unix_sockets_);
        first->join(*second);
        return add_pair({first, second}, kind.type, call.pointer<int>(3));
    }
    if (is_of_ip && call.number == SYS_socketpair) return -EOPNOTSUPP;
    if (is_of_ip && type == SOCK_STREAM) {
        if (kind.protocol != 0 && kind.protocol != IPPROTO_TCP) return -EPROTONOSUPPORT;
        return add(std::make_shared<TcpSocket>(host_, tcp_, kind.family, kind.type), kind.type);
    }
    const bool is_of_udp =
        is_of_ip && type == SOCK_DGRAM && (kind.protocol == 0 || kind.protocol == IPPROTO_UDP);
    if (is_of_udp || (kind.family == AF_NETLINK && kind.protocol == NETLINK_ROUTE))
        return add(std::make_shared<QuerySocket>(host_, kind, tcp_), kind.type);
    return call.not_simulated(kind.family == AF_UNIX
                                  ? "opens a Unix socket that is not for streams"
                                  : "opens a socket that is neither for TCP nor for UDP");
}

long SimLinux::on_socket(SystemCall& call, OpenFile& file) {
    if (!file.is_socket()) return -ENOTSOCK;
    auto& socket = static_cast<AnySocket&>(file);
    if (socket.family() == AF_UNIX && (call.number == SYS_bind || call.number == SYS_connect))
        return use_unix_address(call, static_cast<UnixSocket&>(socket));
    if (call.number != SYS_accept4) {
        const long result = file.control(call);
        if (result != -EINPROGRESS && result != -EALREADY) return result;
        return unless_blocking(call, file, file.write_timeout,
                               call.has_waited ? -EINPROGRESS : result);
    }
    std::shared_ptr<AnySocket> accepted;
    const long result = socket.accept(call.integer(3), accepted);
    if (result == -EAGAIN) return unless_blocking(call, file, file.read_timeout, result);
    if (result < 0) return result;
    if (call.arguments[1] != 0)
        give_address(accepted->peer_name(), call.pointer(1), call.pointer<socklen_t>(2));
    return add(std::move(accepted), call.integer(3));
}

// The file of a socket outlives its process, so a restarted server must remove it before it binds.
long SimLinux::use_unix_address(SystemCall& call, UnixSocket& socket) {
    const bool binds = call.number == SYS_bind;
    const std::string_view raw = address_of_call(call);
    if (raw.size() < sizeof(sa_family_t) || raw.size() > sizeof(sockaddr_un) ||
        value_in<sa_family_t>(raw) != AF_UNIX)
        return -EINVAL;
    std::string name(raw.substr(sizeof(sa_family_t)));
    if (name.empty() && !binds) return -EINVAL;
    if (name.empty()) name = '\0' + fmt::format("{:05x}", tcp_.free_port());
    std::string key = name;
    if (name.front() != '\0') {
        name = name.substr(0, name.find('\0'));
        Place place = find(call, AT_FDCWD, name, binds ? Follow::Never : Follow::Always);
        name.push_back('\0');
        if (place.error != 0) return place.error;
        if (binds && place.inode != nullptr) return -EADDRINUSE;
        if (binds && !socket.is_bound()) {
            const InodeRef file =
                files_.make_inode(S_IFSOCK | (0777 & ~umask_), place.entry.folder->is_in_memory);
            if (const long error = create(place, file)) return error;
            place.inode = file;
        }
        if (place.inode == nullptr) return binds ? -EINVAL : -ENOENT;
        key = fmt::format("{} {}", place.inode->is_in_memory, place.inode->number);
    }
    if (!binds) return socket.connect(key);
    if (socket.is_bound()) return -EINVAL;
    if (unix_sockets_.bound.contains(key)) return -EADDRINUSE;
    socket.bind(key, bytes_of_value(sa_family_t{AF_UNIX}) + name);
    return 0;
}

long SimLinux::transfer_datagram(SystemCall& call, QuerySocket& socket, const Transfer& how) {
    if (how.writes) {
        std::string bytes;
        for (const iovec& part : how.parts)
            bytes.append(static_cast<char*>(part.iov_base), part.iov_len);
        return socket.send(call, bytes, how.receiver);
    }
    if (socket.received.empty())
        return (how.flags & MSG_DONTWAIT) != 0
                   ? -EAGAIN
                   : unless_blocking(call, socket, socket.read_timeout, -EAGAIN);
    const QuerySocket::Datagram datagram = socket.received.front();
    if ((how.flags & MSG_PEEK) == 0) socket.received.pop_front();
    std::size_t count = 0;
    for (const iovec& part : how.parts)
        count += datagram.bytes.copy(static_cast<char*>(part.iov_base), part.iov_len, count);
    if (call.number == SYS_recvfrom)
        give_address(datagram.sender, call.pointer(4), call.pointer<socklen_t>(5));
    if (call.number == SYS_recvmsg) {
        auto& message = *call.pointer<msghdr>(1);
        give_address(datagram.sender, message.msg_name, &message.msg_namelen);
        message.msg_controllen = 0;
        message.msg_flags = count < datagram.bytes.size() ? MSG_TRUNC : 0;
    }
    return static_cast<long>((how.flags & MSG_TRUNC) != 0 ? datagram.bytes.size() : count);
}

// send, recv and their relatives.
long SimLinux::transfer_on_socket(SystemCall& call, OpenFile& file, Transfer how) {
    if (!file.is_socket()) return -ENOTSOCK;
    auto* message = call.number == SYS_recvmsg || call.number == SYS_sendmsg
                        ? call.pointer<msghdr>(1)
                        : nullptr;
    how.flags = call.integer(message != nullptr ? 2 : 3);
    if (message != nullptr) how.parts = {message->msg_iov, message->msg_iovlen};
    if ((how.flags & (MSG_OOB | MSG_ZEROCOPY | MSG_FASTOPEN)) != 0 ||
        (call.number == SYS_sendmsg && message->msg_controllen != 0))
        return call.not_simulated("uses urgent or ancillary data of a socket");
    if (!how.writes && (how.flags & MSG_ERRQUEUE) != 0 &&
        static_cast<AnySocket&>(file).family() != AF_UNIX)
        return -EAGAIN;
    const auto* address =
        message != nullptr ? static_cast<char*>(message->msg_name) : call.pointer(4);
    if (how.writes && address != nullptr)
        how.receiver = {address, message != nullptr ? message->msg_namelen
                                                    : static_cast<socklen_t>(call.size(5))};
    const long result = transfer(call, file, how);
    if (how.writes || result < 0 || file.has_datagrams()) return result;
    if (message == nullptr) give_address("", call.pointer(4), call.pointer<socklen_t>(5));
    if (message != nullptr)
        message->msg_controllen = message->msg_namelen = 0, message->msg_flags = 0;
    return result;
}

// sendmmsg(2), with which the C library asks for two kinds of addresses. It may send only one.
long SimLinux::send_first_message(SystemCall& call, OpenFile& file) {
    if (!file.has_datagrams()) return call.not_simulated();
    if (call.integer(2) == 0) return 0;
    auto& first = *call.pointer<mmsghdr>(1);
    SystemCall one{SYS_sendmsg,
                   {call.arguments[0], reinterpret_cast<long>(&first.msg_hdr), call.arguments[3]}};
    const long result = transfer_on_socket(one, file, {.writes = true});
    call.deed = one.deed;
    if (result >= 0) first.msg_len = static_cast<unsigned>(result);
    return result < 0 ? result : 1;
}

}  // namespace wavetank
