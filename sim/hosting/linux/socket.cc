#include "sim/hosting/linux/socket.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/syscall.h>

namespace wavetank {

TcpSocket::TcpSocket(LinuxHost& host, Tcp& tcp, int family, int type)
    : AnySocket(host, {family, type, IPPROTO_TCP}), tcp_(tcp) {}

TcpSocket::~TcpSocket() {
    if (listener_) tcp_.stop_listening(*listener_);
    if (end_ != nullptr) tcp_.close(end_, end_->settings.resets_at_close);
}

int TcpSocket::keepalive_option(int name) const {
    return option(IPPROTO_TCP, name, name == TCP_KEEPIDLE ? 7200 : name == TCP_KEEPINTVL ? 75 : 9);
}

Tcp::Settings TcpSocket::settings() const {
    const auto lingers = option<linger>(SOL_SOCKET, SO_LINGER);
    const bool keeps_alive = option(SOL_SOCKET, SO_KEEPALIVE) != 0;
    return {.send_buffer_bytes = buffer_bytes(SO_SNDBUF),
            .receive_buffer_bytes = buffer_bytes(SO_RCVBUF),
            .user_timeout = milliseconds(option(IPPROTO_TCP, TCP_USER_TIMEOUT)),
            .resets_at_close = lingers.l_onoff != 0 && lingers.l_linger == 0,
            .keepalive_idle = seconds(keeps_alive ? keepalive_option(TCP_KEEPIDLE) : 0),
            .keepalive_interval = seconds(keepalive_option(TCP_KEEPINTVL)),
            .keepalive_probes = keepalive_option(TCP_KEEPCNT)};
}

long TcpSocket::read(std::span<char> to, Transfer how) {
    return end_ == nullptr ? -ENOTCONN : tcp_.read(end_, to, how.peeks);
}

long TcpSocket::write(std::string_view bytes, Transfer) {
    return end_ == nullptr ? -EPIPE : tcp_.write(end_, bytes);
}

uint32_t TcpSocket::events() const {
    if (listener_) return listener_->backlog.empty() ? 0 : uint32_t{EPOLLIN};
    return end_ == nullptr ? EPOLLOUT | EPOLLHUP : end_->events();
}

long TcpSocket::unread() const {
    return listener_ ? -EINVAL : end_ == nullptr ? 0 : end_->unread.size();
}

long TcpSocket::room() const {
    if (end_ == nullptr || end_->is_connecting() || end_->is_broken() || end_->has_ended) return 0;
    return std::max<long>(end_->room(), 0);
}

long TcpSocket::control(SystemCall& call) {
    switch (call.number) {
        case SYS_bind:
        case SYS_connect: {
            const std::string_view raw = address_of_call(call);
            if (raw.size() < sizeof(sockaddr_in)) return -EINVAL;
            if (value_in<sa_family_t>(raw) == AF_UNSPEC)
                return call.not_simulated("uses an address without a family");
            if (value_in<sa_family_t>(raw) != family()) return -EAFNOSUPPORT;
            std::optional<TcpAddress> address = address_in(raw, family());
            if (!address)
                return call.not_simulated(
                    fmt::format("uses an address of IPv6{}", kAddressesOfServers));
            if (address->ip == TcpAddress::kLoopbackOfIpv6) {
                names_ipv6_loopback_ = true;
                address->ip = TcpAddress::kLoopback;
            }
            return call.number == SYS_bind ? bind(*address) : connect(call, *address);
        }
        case SYS_listen:
            return listen();
        case SYS_shutdown:
            return shut_down(call.integer(1));
        default:
            return AnySocket::control(call);
    }
}

std::string TcpSocket::name_of(TcpAddress address) const {
    if (names_ipv6_loopback_ && address.ip == TcpAddress::kLoopback)
        address.ip = TcpAddress::kLoopbackOfIpv6;
    return raw_address(address, family());
}

bool TcpSocket::is_in_use(TcpAddress address) const {
    for (const Tcp::Listener* each : tcp_.listeners()) {
        const auto& other = static_cast<const TcpSocket&>(*each->socket);
        const auto in_both = [&](int level, int name) {
            return (option(level, name) != 0 ? 1 : 0) + (other.option(level, name) != 0 ? 1 : 0);
        };
        const bool overlaps =
            each->address.port == address.port &&
            (each->address.ip == address.ip || each->address.ip == 0 || address.ip == 0);
        const bool is_apart = family() != other.family() &&
                              (in_both(IPPROTO_IPV6, IPV6_V6ONLY) > 0 ||
                               (family() == AF_INET6 ? address : each->address).ip != 0);
        if (overlaps && !is_apart && in_both(SOL_SOCKET, SO_REUSEPORT) < 2) return true;
    }
    return false;
}

long TcpSocket::bind(TcpAddress address) {
    if (local_.port != 0) return -EINVAL;
    if (tcp_.is_of_other_machine(address.ip)) return -EADDRNOTAVAIL;
    if (is_in_use(address)) return -EADDRINUSE;
    local_ = {address.ip, address.port != 0 ? address.port : tcp_.free_port()};
    return 0;
}

long TcpSocket::listen() {
    if (end_ != nullptr) return -EINVAL;
    if (listener_) return 0;
    if (is_in_use(local_)) return -EADDRINUSE;
    if (local_.port == 0) local_.port = tcp_.free_port();
    const bool is_only_for_ipv6 = option(IPPROTO_IPV6, IPV6_V6ONLY) != 0;
    tcp_.listen(listener_.emplace(Tcp::Listener{this, local_, settings(), is_only_for_ipv6}));
    return 0;
}

void TcpSocket::attach(Tcp::EndRef end) {
    end_ = std::move(end);
    end_->socket = this;
    Tcp::configure(*end_, settings());
    local_ = end_->local;
}

long TcpSocket::connect(SystemCall& call, TcpAddress address) {
    if (listener_ || (end_ != nullptr && !connects_)) return -EISCONN;
    if (end_ == nullptr) {
        Tcp::EndRef end = tcp_.connect(local_, address, settings());
        if (end == nullptr) {
            return call.not_simulated(fmt::format("connects to {}:{}, which is not one server{}",
                                                  text_of_ip(address.ip), address.port,
                                                  kAddressesOfServers));
        }
        attach(std::move(end));
        connects_ = true;
        return -EINPROGRESS;
    }
    if (end_->is_connecting()) return -EALREADY;
    connects_ = false;
    if (end_->theirs != 0) return 0;
    // After a failure, the socket may try again.
    const int error = std::exchange(end_, nullptr)->error;
    return error != 0 ? -error : -ECONNABORTED;
}

long TcpSocket::accept(int open_flags, std::shared_ptr<AnySocket>& accepted) {
    if (!listener_) return -EINVAL;
    if (listener_->backlog.empty()) return -EAGAIN;
    const auto socket =
        std::make_shared<TcpSocket>(host_, tcp_, family(), SOCK_STREAM | open_flags);
    socket->inherit_options(*this);
    socket->names_ipv6_loopback_ = names_ipv6_loopback_;
    socket->attach(std::move(listener_->backlog.front()));
    listener_->backlog.pop_front();
    accepted = socket;
    return 0;
}

long TcpSocket::shut_down(int how) {
    if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
    if (listener_ && how != SHUT_WR) {  // this ends an accept that waits
        tcp_.stop_listening(*listener_);
        listener_.reset();
    } else if (end_ != nullptr && end_->is_connecting()) {
        tcp_.close(end_, true);
        end_->error = ECONNRESET;
    } else if (end_ != nullptr) {
        const bool is_over = end_->is_broken() || end_->is_finished();
        end_->stops_reading |= how != SHUT_WR;
        if (is_over) return -ENOTCONN;
        if (how != SHUT_RD) tcp_.end_stream(end_);
    } else if (!listener_) {
        return -ENOTCONN;
    }
    notify();
    return 0;
}

void TcpSocket::on_option() {
    if (listener_) listener_->settings = settings();
    if (end_ != nullptr) Tcp::configure(*end_, settings());
}

std::optional<std::string> TcpSocket::own_option(OptionName name) {
    if (name == OptionName(SOL_SOCKET, SO_ERROR))
        return bytes_of_value(end_ == nullptr ? 0 : std::exchange(end_->error, 0));
    if (name == OptionName(SOL_SOCKET, SO_ACCEPTCONN)) return bytes_of_value(listener_ ? 1 : 0);
    switch (name.first == IPPROTO_TCP ? name.second : 0) {
        case TCP_KEEPIDLE:
        case TCP_KEEPINTVL:
        case TCP_KEEPCNT:
            return bytes_of_value(keepalive_option(name.second));
        case TCP_MAXSEG:
            return bytes_of_value(option(IPPROTO_TCP, TCP_MAXSEG, 1448));
        case TCP_INFO: {
            tcp_info info{};
            info.tcpi_state = listener_                              ? TCP_LISTEN
                              : end_ == nullptr || end_->is_broken() ? TCP_CLOSE
                              : end_->is_connecting()                ? TCP_SYN_SENT
                              : end_->is_at_end()                    ? TCP_CLOSE_WAIT
                                                                     : TCP_ESTABLISHED;
            return bytes_of_value(info);
        }
        default:
            return std::nullopt;
    }
}

}  // namespace wavetank
