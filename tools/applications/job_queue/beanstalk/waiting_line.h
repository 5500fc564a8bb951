// WaitingLine: the workers of one front end that wait for a job, in the order of their arrival.
// Only the first worker of a tube asks the cluster for its jobs, so a new job costs one command and
// not one for each worker.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace wavetank::beanstalk {

class WaitingLine {
 public:
    using Tubes = std::vector<std::string>;

    // A place behind all earlier ones. It counts only between `join` and `leave`.
    uint64_t new_place() { return ++places_; }
    // `wake` is called when the worker may have become the first of a tube.
    void join(uint64_t place, const Tubes& tubes, const std::function<void()>& wake);
    // Requires the arguments of `join`. Other workers may run before this returns.
    void leave(uint64_t place, const Tubes& tubes);
    // Those of `tubes` in which this worker is the first. Requires the arguments of `join`.
    Tubes turn_of(uint64_t place, const Tubes& tubes) const;

    std::size_t workers() const { return workers_; }
    std::size_t workers(const std::string& tube) const;

 private:
    uint64_t places_ = 0;
    std::size_t workers_ = 0;
    std::map<std::string, std::map<uint64_t, std::function<void()>>> lines_;  // none is empty
};

}  // namespace wavetank::beanstalk
