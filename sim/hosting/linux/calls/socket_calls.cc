// The calls that make sockets, and those that only sockets know.
#include <fcntl.h>
#include <fmt/format.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <sys/un.h>

#include "sim/hosting/linux/datagrams/netlink_socket.h"
#include "sim/hosting/linux/datagrams/unix_datagram_socket.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/linux/socket.h"

namespace wavetank {
namespace {

// Also fills in the other results of recvfrom and recvmsg. Returns how many bytes fit.
std::size_t give_datagram(const SystemCall& call, const DatagramSocket::Datagram& datagram,
                          std::span<const iovec> parts) {
    std::size_t count = 0;
    for (const iovec& part : parts)
        count += datagram.bytes.copy(static_cast<char*>(part.iov_base), part.iov_len, count);
    if (call.number == SYS_recvfrom)
        give_address(datagram.address, call.pointer(4), call.pointer<socklen_t>(5));
    if (call.number != SYS_recvmsg) return count;
    auto& message = *call.pointer<msghdr>(1);
    give_address(datagram.address, message.msg_name, &message.msg_namelen);
    message.msg_flags = count < datagram.bytes.size() ? MSG_TRUNC : 0;
    std::string given;
    const std::vector<Ancillary> items = Ancillary::all_in(datagram.ancillary).value();
    for (Ancillary each : items) {  // Linux cuts the item that does not fit
        const std::size_t room =
            message.msg_controllen - std::min(given.size(), message.msg_controllen);
        if (room < CMSG_LEN(each.value.size())) message.msg_flags |= MSG_CTRUNC;
        if (room < CMSG_LEN(0)) break;
        each.value = each.value.substr(0, room - CMSG_LEN(0));
        given += each.bytes();
    }
    message.msg_controllen =
        given.copy(static_cast<char*>(message.msg_control), message.msg_controllen);
    return count;
}

}  // namespace

template <class Socket>
long SimLinux::open_unix_socket(SystemCall& call) {
    const int type = call.integer(1);
    const auto first = std::make_shared<Socket>(host_, type, unix_sockets_);
    if (call.number == SYS_socket) return add(first, type);
    const auto second = std::make_shared<Socket>(host_, type, unix_sockets_);
    first->join(*second);
    return add_pair({first, second}, type, call.pointer<int>(3));
}

long SimLinux::open_socket(SystemCall& call) {
    const AnySocket::Kind kind{call.integer(0), call.integer(1), call.integer(2)};
    const int type = kind.type & AnySocket::kTypeBits;
    const bool is_of_ip = kind.family == AF_INET || kind.family == AF_INET6;
    if (kind.family == AF_UNIX && type == SOCK_STREAM) return open_unix_socket<UnixSocket>(call);
    if (kind.family == AF_UNIX && type == SOCK_DGRAM)
        return open_unix_socket<UnixDatagramSocket>(call);
    if (is_of_ip && call.number == SYS_socketpair) return -EOPNOTSUPP;
    if (is_of_ip && type == SOCK_STREAM) {
        if (kind.protocol != 0 && kind.protocol != IPPROTO_TCP) return -EPROTONOSUPPORT;
        return add(std::make_shared<TcpSocket>(host_, tcp_, kind.family, kind.type), kind.type);
    }
    if (is_of_ip && type == SOCK_DGRAM && (kind.protocol == 0 || kind.protocol == IPPROTO_UDP))
        return add(std::make_shared<SimUdpSocket>(host_, udp_, kind.family, kind.type), kind.type);
    if (kind.family == AF_NETLINK && kind.protocol == NETLINK_ROUTE && call.number == SYS_socket)
        return add(
            std::make_shared<NetlinkSocket>(host_, kind, TcpAddress::kServers + options_.server),
            kind.type);
    const bool has_family = is_of_ip || kind.family == AF_UNIX || kind.family == AF_NETLINK;
    return call.refuse(fmt::format("a socket of family {}, type {} and protocol {}", kind.family,
                                   type, kind.protocol),
                       has_family ? EPROTONOSUPPORT : EAFNOSUPPORT);
}

long SimLinux::on_socket(SystemCall& call, OpenFile& file) {
    if (!file.is_socket()) return -ENOTSOCK;
    auto& socket = static_cast<AnySocket&>(file);
    if (call.number == SYS_sendmmsg || call.number == SYS_recvmmsg)
        return transfer_messages(call, file);
    if (socket.family() == AF_UNIX && (call.number == SYS_bind || call.number == SYS_connect)) {
        return socket.has_datagrams()
                   ? use_unix_address(call, static_cast<UnixDatagramSocket&>(socket))
                   : use_unix_address(call, static_cast<UnixSocket&>(socket));
    }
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
SimLinux::UnixAddress SimLinux::find_unix_address(SystemCall& call, std::string_view raw,
                                                  const AnySocket& socket) {
    const bool binds = call.number == SYS_bind;
    if (raw.size() < sizeof(sa_family_t) || raw.size() > sizeof(sockaddr_un) ||
        value_in<sa_family_t>(raw) != AF_UNIX)
        return {.error = -EINVAL};
    const std::string family = bytes_of_value(sa_family_t{AF_UNIX});
    std::string name(raw.substr(family.size()));
    if (name.empty() && !binds) return {.error = -EINVAL};
    if (name.empty()) name = '\0' + fmt::format("{:05x}", tcp_.free_port());
    if (name.front() == '\0') return {name + (socket.has_datagrams() ? 'd' : 's'), family + name};
    name = name.substr(0, name.find('\0'));
    Place place = find(call, AT_FDCWD, name, binds ? Follow::Never : Follow::Always);
    if (place.error != 0) return {.error = place.error};
    if (binds && place.inode != nullptr) return {.error = -EADDRINUSE};
    if (binds && socket.own_name() == family) {
        const InodeRef file =
            files_.make_inode(S_IFSOCK | (0777 & ~umask_), place.entry.folder->is_in_memory);
        if (const long error = create(place, file)) return {.error = error};
        place.inode = file;
    }
    if (place.inode == nullptr) return {.error = binds ? -EINVAL : -ENOENT};
    return {fmt::format("{} {}", place.inode->is_in_memory, place.inode->number),
            family + name + '\0'};
}

template <class Socket>
long SimLinux::use_unix_address(SystemCall& call, Socket& socket) {
    const auto [key, name, error] = find_unix_address(call, address_of_call(call), socket);
    if (error != 0) return error;
    if (call.number == SYS_connect) return socket.connect(key);
    if (socket.is_bound()) return -EINVAL;
    if (unix_sockets_.bound.contains(key)) return -EADDRINUSE;
    socket.bind(key, name);
    return 0;
}

long SimLinux::send_datagram(SystemCall& call, DatagramSocket& socket, const Transfer& how) {
    if ((how.flags & MSG_MORE) != 0 && socket.family() != AF_UNIX)
        return call.not_simulated("sends a datagram in parts, with MSG_MORE");
    DatagramSocket::Datagram datagram{"", std::string(how.receiver), std::string(how.ancillary)};
    if (how.files != nullptr) datagram.files = std::move(*how.files);
    for (const iovec& part : how.parts)
        datagram.bytes.append(static_cast<char*>(part.iov_base), part.iov_len);
    if (socket.family() == AF_UNIX && !how.receiver.empty()) {
        const UnixAddress receiver = find_unix_address(call, how.receiver, socket);
        if (receiver.error != 0) return receiver.error;
        datagram.address = receiver.key;
    }
    const long size = std::ssize(datagram.bytes);
    const long error = socket.send(call, std::move(datagram));
    return error != 0 ? error : size;
}

long SimLinux::transfer_datagram(SystemCall& call, DatagramSocket& socket, const Transfer& how) {
    call.is_of_datagram = true;
    const bool skips_nothing =
        call.number == SYS_read || call.number == SYS_readv || call.number == SYS_writev;
    if (skips_nothing && std::ranges::all_of(how.parts, std::logical_not(), &iovec::iov_len))
        return 0;
    DatagramSocket::Datagram datagram;
    const long result = how.writes ? send_datagram(call, socket, how)
                                   : socket.receive(datagram, (how.flags & MSG_PEEK) != 0);
    if (result == -EAGAIN && (how.flags & MSG_DONTWAIT) == 0 && (socket.flags & O_NONBLOCK) == 0) {
        if (how.writes) return unless_blocking(call, socket, socket.write_timeout, result);
        if (!socket.stops_reading())
            return unless_blocking(call, socket, socket.read_timeout, result);
    } else if (how.writes || result < 0) {
        return result;
    }
    if (how.files != nullptr) *how.files = std::move(datagram.files);
    const std::size_t count = give_datagram(call, datagram, how.parts);
    return static_cast<long>((how.flags & MSG_TRUNC) != 0 ? datagram.bytes.size() : count);
}

// Credentials are left out, because no receiver can ask for them.
long SimLinux::take_passed_files(std::string_view ancillary, PassedFiles& files) {
    constexpr std::size_t kFilesMax = 253;
    const auto items = Ancillary::all_in(ancillary);
    if (!items) return -EINVAL;
    for (const Ancillary& each : *items) {
        if (each.level != SOL_SOCKET || each.type == SCM_CREDENTIALS) continue;
        if (each.type != SCM_RIGHTS || files.size() + each.value.size() / sizeof(int) > kFilesMax)
            return -EINVAL;
        for (std::size_t at = 0; at + sizeof(int) <= each.value.size(); at += sizeof(int)) {
            const auto descriptor = value_in<uint32_t>(each.value.substr(at));
            if (file_at(descriptor) == nullptr) return -EBADF;
            files.push_back(descriptors_[descriptor].file);
        }
    }
    return 0;
}

// The files for which `room` has no place are closed.
void SimLinux::give_passed_files(const PassedFiles& files, msghdr& message, std::size_t room,
                                 int flags) {
    std::string numbers;
    for (const FileRef& file : files) {
        const long descriptor = CMSG_LEN(numbers.size() + sizeof(int)) > room
                                    ? -1
                                    : add(file, (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0);
        descriptor < 0 ? void(message.msg_flags |= MSG_CTRUNC)
                       : void(numbers += bytes_of_value(static_cast<int>(descriptor)));
    }
    if (numbers.empty()) return;
    message.msg_controllen = Ancillary{SOL_SOCKET, SCM_RIGHTS, numbers}.bytes().copy(
        static_cast<char*>(message.msg_control), room);
}

// send, recv and their relatives.
long SimLinux::transfer_on_socket(SystemCall& call, OpenFile& file, Transfer how) {
    if (!file.is_socket()) return -ENOTSOCK;
    auto* message = call.number == SYS_recvmsg || call.number == SYS_sendmsg
                        ? call.pointer<msghdr>(1)
                        : nullptr;
    how.flags = call.integer(message != nullptr ? 2 : 3);
    if (message != nullptr) how.parts = {message->msg_iov, message->msg_iovlen};
    if (how.parts.size() > UIO_MAXIOV) return -EMSGSIZE;
    const std::size_t room = message != nullptr ? message->msg_controllen : 0;
    if (how.writes && room > 0) how.ancillary = {static_cast<char*>(message->msg_control), room};
    const bool is_of_unix = static_cast<AnySocket&>(file).family() == AF_UNIX;
    if ((how.flags & MSG_OOB) != 0 ||
        (!how.ancillary.empty() && !is_of_unix && !file.has_datagrams()))
        return call.not_simulated("uses urgent or ancillary data of a socket");
    if ((how.flags & MSG_FASTOPEN) != 0) return call.refuse("TCP Fast Open", EOPNOTSUPP);
    if (!how.writes && (how.flags & MSG_ERRQUEUE) != 0 && !is_of_unix) return -EAGAIN;
    PassedFiles files;
    how.files = &files;
    // The files go with the first byte.
    if (const long error =
            is_of_unix && call.done == 0 ? take_passed_files(how.ancillary, files) : 0)
        return error;
    const auto* address =
        message != nullptr ? static_cast<char*>(message->msg_name) : call.pointer(4);
    if (how.writes && address != nullptr)
        how.receiver = {address, message != nullptr ? message->msg_namelen
                                                    : static_cast<socklen_t>(call.size(5))};
    const long result = transfer(call, file, how);
    if (how.writes || result < 0) return result;
    if (!file.has_datagrams()) give_datagram(call, {}, {});
    if (message != nullptr) give_passed_files(files, *message, room, how.flags);
    return result;
}

// sendmmsg(2) and recvmmsg(2). `call.done` counts the messages. After the first of them, an error
// only ends the call.
long SimLinux::transfer_messages(SystemCall& call, OpenFile& file) {
    const bool writes = call.number == SYS_sendmmsg;
    if (!file.has_datagrams())
        return call.refuse("several messages in one call on a stream", ENOSYS);
    auto& socket = static_cast<DatagramSocket&>(file);
    const int flags = call.integer(3);
    const long count = std::min<long>(static_cast<uint32_t>(call.size(2)), UIO_MAXIOV);
    call.is_of_datagram = true;
    for (; call.done < count; ++call.done) {
        if (call.done > 0 && (socket.events() & EPOLLERR) != 0) break;  // for the next call
        mmsghdr& each = call.pointer<mmsghdr>(1)[call.done];
        SystemCall one{writes ? SYS_sendmsg : SYS_recvmsg,
                       {0, reinterpret_cast<long>(&each.msg_hdr), flags | MSG_DONTWAIT}};
        const long result = transfer_on_socket(one, file, {.writes = writes});
        if (result >= 0) {
            each.msg_len = static_cast<unsigned>(result);
            continue;
        }
        call.deed = one.deed;
        const long outcome = call.done > 0 && result != kCallNotSimulated ? call.done : result;
        const int ends = call.done > 0 ? MSG_DONTWAIT | MSG_WAITFORONE : MSG_DONTWAIT;
        if (result != -EAGAIN || (flags & ends) != 0 || (!writes && socket.stops_reading()))
            return outcome;
        if (!writes && call.done > 0 && call.arguments[4] != 0 && (file.flags & O_NONBLOCK) == 0)
            return call.not_simulated(
                "waits in recvmmsg with a timeout, but without MSG_WAITFORONE");
        return unless_blocking(call, file, writes ? file.write_timeout : file.read_timeout,
                               outcome);
    }
    return call.done;
}

}  // namespace wavetank
