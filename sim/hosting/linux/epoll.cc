#include "sim/hosting/linux/epoll.h"

#include <fcntl.h>

namespace wavetank {

Epoll::Epoll(LinuxHost& host) : OpenFile(host, O_RDWR) {}

Epoll::~Epoll() {
    while (!watched_.empty()) remove(watched_.begin()->second);
}

long Epoll::change(int operation, int descriptor, OpenFile& file, const epoll_event* wanted) {
    if (file.has_positions()) return -EPERM;
    if (&file == this) return -EINVAL;
    auto found = watched_.find({descriptor, &file});
    if (operation == EPOLL_CTL_ADD) {
        if (found != watched_.end()) return -EEXIST;
        const auto* inner = dynamic_cast<Epoll*>(&file);
        if (inner != nullptr && inner->reaches(*this)) return -ELOOP;
        found = watched_.insert({{descriptor, &file}, {this, &file, descriptor}}).first;
        file.watches.push_back(&found->second);
    } else if (operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) {
        return -EINVAL;
    } else if (found == watched_.end()) {
        return -ENOENT;
    }
    EpollWatch& watch = found->second;
    if (operation == EPOLL_CTL_DEL) return remove(watch), 0;
    watch.events = wanted->events | EPOLLERR | EPOLLHUP;
    watch.data = wanted->data.u64;
    if ((with_synonyms(file.events()) & watch.events) != 0) queue(watch);
    return 0;
}

bool Epoll::reaches(const OpenFile& file) const {
    return std::ranges::any_of(file.watches, [this](const EpollWatch* watch) {
        return watch->epoll == this || reaches(*watch->epoll);
    });
}

long Epoll::collect(std::span<epoll_event> to) {
    std::size_t count = 0;
    for (std::size_t left = queued_.size(); left > 0 && count < to.size(); --left) {
        EpollWatch& watch = *queued_.front();
        queued_.pop_front();
        watch.is_queued = false;
        const uint32_t events = with_synonyms(watch.file->events()) & watch.events;
        if (events == 0) continue;
        to[count++] = {events, {.u64 = watch.data}};
        if ((watch.events & EPOLLONESHOT) != 0) {
            watch.events = 0;
        } else if ((watch.events & EPOLLET) == 0) {
            watch.is_queued = true;
            queued_.push_back(&watch);
        }
    }
    return static_cast<long>(count);
}

uint32_t Epoll::events() const {
    const auto is_ready = [](const EpollWatch* it) {
        return (with_synonyms(it->file->events()) & it->events) != 0;
    };
    return std::ranges::any_of(queued_, is_ready) ? uint32_t{EPOLLIN} : 0;
}

void Epoll::queue(EpollWatch& watch) {
    if (!std::exchange(watch.is_queued, true)) queued_.push_back(&watch);
    notify(EPOLLIN);
}

void Epoll::remove(EpollWatch& watch) {
    std::erase(queued_, &watch);
    std::erase(watch.file->watches, &watch);
    watched_.erase({watch.descriptor, watch.file});
}

}  // namespace wavetank
