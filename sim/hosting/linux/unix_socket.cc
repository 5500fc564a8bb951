#include "sim/hosting/linux/unix_socket.h"

#include <sys/syscall.h>

#include "core/base/check.h"

namespace wavetank {

UnixSocket::UnixSocket(LinuxHost& host, int type, Table& table)
    : AnySocket(host, {AF_UNIX, type}), table_(table) {}

UnixSocket::~UnixSocket() {
    table_.bound.erase(key_);
    for (const auto& waiting : backlog_) {
        if (waiting->peer_ != nullptr) waiting->peer_->was_reset_ = true;
    }
    if (peer_ == nullptr) return;
    peer_->peer_ = nullptr;
    peer_->stops_reading_ = peer_->stops_writing_ = true;
    peer_->was_reset_ |= received_.size() > 0;
    peer_->notify();
}

void UnixSocket::join(UnixSocket& peer) {
    peer_ = &peer;
    peer_name_ = peer.name_;
    peer.peer_ = this;
    peer.peer_name_ = name_;
}

void UnixSocket::bind(const std::string& key, std::string_view name) {
    key_ = key;
    name_ = name;
    table_.bound[key] = this;
}

// Each type of socket has its own abstract names, but they share the files.
long UnixSocket::Table::error_of_key(const std::string& key, const AnySocket& caller) const {
    const auto found = bound.find(key);
    if (found == bound.end()) return -ECONNREFUSED;
    return found->second->has_datagrams() == caller.has_datagrams() ? 0 : -EPROTOTYPE;
}

long UnixSocket::connect(const std::string& key) {
    if (const long error = table_.error_of_key(key, *this)) return error;
    auto& listener = static_cast<UnixSocket&>(*table_.bound.at(key));
    if (!listener.listens_ || listener.stops_reading_) return -ECONNREFUSED;
    if (is_connected() || listens_) return listens_ ? -EINVAL : -EISCONN;
    const auto& other =
        listener.backlog_.emplace_back(std::make_shared<UnixSocket>(host_, SOCK_STREAM, table_));
    other->name_ = listener.name_;
    join(*other);
    listener.notify(EPOLLIN);
    return 0;
}

long UnixSocket::accept(int open_flags, std::shared_ptr<AnySocket>& accepted) {
    if (!listens_) return -EINVAL;
    if (backlog_.empty()) return stops_reading_ && (flags & SOCK_NONBLOCK) == 0 ? -EINVAL : -EAGAIN;
    accepted = std::move(backlog_.front());
    backlog_.pop_front();
    accepted->flags |= open_flags & SOCK_NONBLOCK;
    return 0;
}

long UnixSocket::read(std::span<char> to, Transfer how) {
    if (!is_connected()) return -EINVAL;
    if (received_.size() == 0 && std::exchange(was_reset_, false)) return -ECONNRESET;
    if (received_.size() == 0) return stops_reading_ ? 0 : -EAGAIN;
    const bool was_full = peer_ != nullptr && peer_->room() == 0;
    // A read ends with the first write that has brought files.
    const int64_t most = parcels_.empty() ? received_.size() : parcels_.front().end - taken_bytes_;
    CHECK(most > 0);
    const long count =
        received_.take(to.first(std::min(to.size(), static_cast<std::size_t>(most))), how.peeks);
    if (was_full) peer_->notify(EPOLLOUT);
    if (!parcels_.empty() && taken_bytes_ + count > parcels_.front().begin) {
        const PassedFiles files = parcels_.front().files;
        if (how.files != nullptr) *how.files = files;
        if (!how.peeks) parcels_.pop_front();
    }
    if (!how.peeks) taken_bytes_ += count;
    return count;
}

long UnixSocket::room() const {
    if (peer_ == nullptr || stops_writing_ || peer_->stops_reading_) return 0;
    return std::max<long>(buffer_bytes(SO_SNDBUF) - peer_->received_.size(), 0);
}

long UnixSocket::write(std::string_view bytes, Transfer how) {
    if (!is_connected()) return -ENOTCONN;
    if (stops_writing_ || peer_->stops_reading_) return -EPIPE;
    bytes = bytes.substr(0, static_cast<std::size_t>(room()));
    if (bytes.empty()) return -EAGAIN;
    if (how.files != nullptr && !how.files->empty()) {
        const int64_t begin = peer_->taken_bytes_ + peer_->received_.size();
        peer_->parcels_.push_back(
            {begin, begin + std::ssize(bytes), std::exchange(*how.files, {})});
    }
    peer_->received_.push(bytes);
    peer_->notify(EPOLLIN);
    return std::ssize(bytes);
}

long UnixSocket::control(SystemCall& call) {
    if (call.number == SYS_shutdown) return shut_down(call.integer(1));
    if (call.number != SYS_listen) return AnySocket::control(call);
    if (!is_bound() || is_connected()) return -EINVAL;
    listens_ = true;
    return 0;
}

long UnixSocket::shut_down(int how) {
    if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
    stops_reading_ |= how != SHUT_WR;
    stops_writing_ |= how != SHUT_RD;
    notify();
    if (peer_ == nullptr) return 0;
    peer_->stops_reading_ |= how != SHUT_RD;
    peer_->stops_writing_ |= how != SHUT_WR;
    peer_->notify();
    return 0;
}

uint32_t UnixSocket::events() const {
    const bool is_full = peer_ != nullptr && peer_->received_.size() >= buffer_bytes(SO_SNDBUF);
    uint32_t events = 0;
    if (received_.size() > 0 || !backlog_.empty()) events |= EPOLLIN;
    if (stops_reading_) events |= EPOLLIN | EPOLLRDHUP;
    if (!listens_ && !is_full) events |= EPOLLOUT;
    if ((stops_reading_ && stops_writing_) || !(is_connected() || listens_)) events |= EPOLLHUP;
    if (was_reset_) events |= EPOLLERR;
    return events;
}

std::optional<std::string> UnixSocket::own_option(OptionName name) {
    switch (name.second) {
        case SO_ERROR:
            return bytes_of_value(std::exchange(was_reset_, false) ? ECONNRESET : 0);
        case SO_ACCEPTCONN:
            return bytes_of_value(listens_ ? 1 : 0);
        case SO_PEERCRED:
            return bytes_of_value(ucred{table_.process, kSimulatedUser, kSimulatedUser});
        default:
            return std::nullopt;
    }
}

}  // namespace wavetank
