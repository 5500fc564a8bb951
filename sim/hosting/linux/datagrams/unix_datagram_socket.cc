#include "sim/hosting/linux/datagrams/unix_datagram_socket.h"

namespace wavetank {

UnixDatagramSocket::UnixDatagramSocket(LinuxHost& host, int type, UnixSocket::Table& table)
    : DatagramSocket(host, {AF_UNIX, type}), table_(table) {
    table_.for_datagrams.push_back(this);
}

UnixDatagramSocket::~UnixDatagramSocket() {
    table_.bound.erase(key_);
    std::erase(table_.for_datagrams, this);
    for (UnixDatagramSocket* other : table_.for_datagrams) {
        if (other->peer_ == this) other->peer_ = nullptr;
    }
    on_room();
}

void UnixDatagramSocket::join(UnixDatagramSocket& peer) {
    peer_ = &peer;
    peer.peer_ = this;
    peer_name_ = peer.peer_name_ = name_;
}

void UnixDatagramSocket::bind(const std::string& key, std::string_view name) {
    key_ = key;
    name_ = name;
    table_.bound[key] = this;
}

long UnixDatagramSocket::find(const std::string& key, UnixDatagramSocket*& found) const {
    if (const long error = table_.error_of_key(key, *this)) return error;
    found = static_cast<UnixDatagramSocket*>(table_.bound.at(key));
    return found->is_connected() && found->peer_ != this ? -EPERM : 0;
}

long UnixDatagramSocket::connect(const std::string& key) {
    UnixDatagramSocket* found = nullptr;
    if (const long error = find(key, found)) return error;
    peer_ = found;
    peer_name_ = found->name_;
    return 0;
}

bool UnixDatagramSocket::has_room_in(const UnixDatagramSocket& receiver) const {
    return receiver.queued_bytes() < buffer_bytes(SO_SNDBUF);
}

long UnixDatagramSocket::send(SystemCall&, Datagram datagram) {
    constexpr int64_t kHeaderBytes = 32;
    if (datagram.address.empty() && !is_connected()) return -ENOTCONN;
    if (std::ssize(datagram.bytes) > buffer_bytes(SO_SNDBUF) - kHeaderBytes) return -EMSGSIZE;
    if (const long error = error_of_sending()) return error;
    UnixDatagramSocket* receiver = peer_;
    if (const long error = datagram.address.empty() ? 0 : find(datagram.address, receiver))
        return error;
    if (receiver == nullptr) return peer_name_.clear(), -ECONNREFUSED;
    if (receiver->is_connected() && receiver->peer_ != this) return -EPERM;
    if (receiver->stops_reading()) return -EPIPE;
    const bool fits = has_room_in(*receiver);
    if (fits)
        receiver->enqueue(
            {std::move(datagram.bytes), is_bound() ? name_ : "", "", std::move(datagram.files)});
    receiver->was_full_ |= !has_room_in(*receiver);
    return fits ? 0 : -EAGAIN;
}

void UnixDatagramSocket::on_room() {
    if (!was_full_) return;
    was_full_ = queued_bytes() > 0;
    for (UnixDatagramSocket* sender : table_.for_datagrams) sender->notify(EPOLLOUT);
}

}  // namespace wavetank
