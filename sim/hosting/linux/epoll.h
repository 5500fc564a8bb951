// epoll(7). As in Linux, a file's notification queues its watch, and the file is asked for its
// events only when they are collected. So edge-triggered and level-triggered watches differ in one
// point: the second kind is queued again after it was reported.
#pragma once

#include <deque>
#include <map>
#include <utility>

#include "sim/hosting/linux/open_file.h"

namespace wavetank {

class Epoll final : public OpenFile {
 public:
    explicit Epoll(LinuxHost& host);
    ~Epoll() override;

    // epoll_ctl(2).
    long change(int operation, int descriptor, OpenFile& file, const epoll_event* wanted);
    // Returns the number of events.
    long collect(std::span<epoll_event> to);
    uint32_t events() const override;

    void queue(EpollWatch& watch);
    void remove(EpollWatch& watch);

 private:
    bool reaches(const OpenFile& file) const;

    std::map<std::pair<int, const OpenFile*>, EpollWatch> watched_;  // its order has no effect
    std::deque<EpollWatch*> queued_;
};

}  // namespace wavetank
