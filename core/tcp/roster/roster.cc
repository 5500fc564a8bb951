// Two maps behind one mutex.
#include "core/tcp/roster/roster.h"

namespace wavetank {

Address Roster::in_file(ServerId server) const {
    const auto found = file_.servers.find(server);
    return found == file_.servers.end() ? Address{} : found->second;
}

void Roster::set_file(File file) {
    const std::lock_guard lock(mutex_);
    file_ = std::move(file);
    for (auto each = joined_.begin(); each != joined_.end();) {
        const Address now = in_file(each->first);
        const bool edited = now != each->second.in_file && now != Address{};
        each = edited ? joined_.erase(each) : std::next(each);
    }
}

void Roster::report(ServerId server, const Address& address) {
    const std::lock_guard lock(mutex_);
    if (address == in_file(server)) {
        joined_.erase(server);
    } else {
        joined_[server] = {.address = address, .in_file = in_file(server)};
    }
}

void Roster::forget(ServerId server) {
    const std::lock_guard lock(mutex_);
    joined_.erase(server);
}

std::map<ServerId, Roster::Joined> Roster::joined() const {
    const std::lock_guard lock(mutex_);
    return joined_;
}

RosterReply Roster::describe() const {
    const std::lock_guard lock(mutex_);
    RosterReply reply{.has_file = file_.of_operator, .settings = file_.text};
    for (const auto& [id, address] : file_.servers) {
        reply.servers[id] = {.address = address, .joined = !file_.of_operator};
    }
    for (const auto& [id, joined] : joined_) {
        reply.servers[id] = {.address = joined.address, .joined = true};
    }
    return reply;
}

}  // namespace wavetank
