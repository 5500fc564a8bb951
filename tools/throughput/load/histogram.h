// LatencyHistogram: counts latencies in buckets. The width of a bucket is at most 1/64 of its
// value. Recording a value takes a few nanoseconds. The memory does not grow. The histograms of
// several runs can be added.
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/time.h"

namespace wavetank {

class LatencyHistogram {
 public:
    void record(Duration latency, uint64_t times = 1);
    void add(const LatencyHistogram& other);

    uint64_t count() const { return count_; }
    // Requires count() > 0.
    Duration mean() const;
    Duration max() const { return max_; }
    // A percentile, rounded up to the end of its bucket. At least `of_a_million` of a million
    // latencies are not above it; 990'000 gives the 99th percentile. Zero if nothing was recorded.
    Duration at_most(uint64_t of_a_million) const;

 private:
    static std::size_t bucket_of(uint64_t nanos);
    static uint64_t end_of(std::size_t bucket);

    std::vector<uint64_t> buckets_;
    uint64_t count_ = 0;
    uint64_t sum_nanos_ = 0;
    Duration max_;
};

}  // namespace wavetank
