// Waiting for other processes, in real time.
#pragma once

#include <chrono>

#include "core/base/time.h"

namespace wavetank {

// The interval for checking the state of other processes.
inline constexpr std::chrono::milliseconds kLook(10);

class Deadline {
 public:
    explicit Deadline(Duration span)
        : at_(std::chrono::steady_clock::now() + std::chrono::nanoseconds(span.nanos)) {}
    bool passed() const { return std::chrono::steady_clock::now() >= at_; }

 private:
    std::chrono::steady_clock::time_point at_;
};

}  // namespace wavetank
