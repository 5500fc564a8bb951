// A short run of a cluster without faults, apart from the simulation and always the same. It tells
// whether the nodes can acknowledge a write. adapter.cc chooses the names of the nodes with it.
#pragma once

#include <wavetank_system.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace wavetank {

// Node has a constructor from a wt_host and a Cluster, and `start`, `receive`, `request` and
// `go_on`. Their exceptions are passed on.
template <class Node, class Cluster>
class Trial {
 public:
    Trial(uint32_t servers, Cluster* cluster) : hosts_(servers) {
        for (uint32_t id = 1; id <= servers; ++id) {
            Host& host = hosts_[id - 1];
            host.trial = this;
            host.id = id;
            host.servers = servers;
            set_functions(&host);
            nodes_.try_emplace(id, &host, cluster);
        }
    }
    Trial(const Trial&) = delete;
    Trial& operator=(const Trial&) = delete;

    bool acknowledges_a_write() {
        for (auto& [id, node] : nodes_) node.start();
        write_everywhere();
        for (int count = 0; count < kEventsMax && now_ < kDuration && !acknowledged_; ++count) {
            const auto event = events_.extract(events_.begin());
            now_ = event.key();
            event.mapped()();
        }
        return acknowledged_;
    }

 private:
    static constexpr int64_t kLatency = 1'000'000;
    static constexpr int64_t kWriteInterval = 500'000'000;
    static constexpr int64_t kDuration = 20'000'000'000;
    static constexpr int kEventsMax = 20'000;

    struct Host : wt_host {
        Trial* trial = nullptr;
        int64_t alarm = 0;
    };
    static Trial& of(wt_host* host) { return *static_cast<Host*>(host)->trial; }

    static void set_functions(wt_host* host) {
        host->now = host->elapsed = [](wt_host* h) { return of(h).now_; };
        host->random = [](wt_host* h) { return of(h).draw(); };
        host->wake_at = [](wt_host* h, int64_t when) { of(h).set_alarm(h->id, when); };
        host->send = [](wt_host* h, uint32_t to, wt_bytes message) { of(h).send(to, message); };
        host->reply = [](wt_host* h, uint64_t, wt_bytes) { of(h).acknowledged_ = true; };
        host->refuse = [](wt_host*, uint64_t, uint32_t) {};
        host->log = [](wt_host*, const char*) {};
    }

    uint64_t draw() {
        random_ = random_ * 6364136223846793005U + 1442695040888963407U;
        return random_ ^ random_ >> 32U;
    }

    void set_alarm(uint32_t id, int64_t when) {
        if (std::exchange(hosts_[id - 1].alarm, when) == when) return;
        events_.emplace(when, [this, id] {
            if (hosts_[id - 1].alarm == now_) nodes_.at(id).go_on();
        });
    }

    void send(uint32_t to, wt_bytes message) {
        const std::string bytes(static_cast<const char*>(message.data), message.size);
        events_.emplace(now_ + kLatency, [this, to, bytes] { nodes_.at(to).receive(bytes); });
    }

    // Repeats itself, so there always is a next event.
    void write_everywhere() {
        const wt_bytes text = wt_of("a", 1);
        const wt_operation write{.kind = WT_WRITE, .key = text, .value = text, .expected = {}};
        for (auto& [id, node] : nodes_) node.request(++requests_, write);
        events_.emplace(now_ + kWriteInterval, [this] { write_everywhere(); });
    }

    std::vector<Host> hosts_;
    std::map<uint32_t, Node> nodes_;
    std::multimap<int64_t, std::function<void()>> events_;
    int64_t now_ = 0;
    uint64_t random_ = 1;
    uint64_t requests_ = 0;
    bool acknowledged_ = false;
};

}  // namespace wavetank
