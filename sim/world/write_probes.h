// Coverage probes for what is true of one server's writes at the same time. Each of these things
// alone is frequent, so its own probe says nothing about the coincidence.
#pragma once

#include <cstddef>
#include <vector>

#include "core/raft/durable.h"

namespace wavetank {

class WriteProbes {
 public:
    struct Parts {
        bool hard_state = false;
        bool truncation = false;
        bool snapshot = false;
        bool configuration = false;
        bool entries = false;
    };
    const Parts& on_write(const Write& write);
    // The oldest `count` writes are durable.
    void on_durable(std::size_t count);
    void on_crash();

 private:
    std::ptrdiff_t waiting_with(bool Parts::*part) const;

    std::vector<Parts> waiting_;
};

}  // namespace wavetank
