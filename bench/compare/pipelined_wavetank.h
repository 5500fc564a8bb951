// Wavetank's servers with a client like libraft's: a blocking socket to the leader, without fibers,
// time-outs or redirects. The load shares the processors with the servers, so a comparison of
// servers needs equal clients. Each message in flight still has its session, request and reply.
#pragma once

#include <string>

#include "tools/throughput/wavetank_system.h"

namespace wavetank::bench {

class PipelinedWavetank final : public LocalWavetank {
 public:
    explicit PipelinedWavetank(Setup setup, std::string name = "wavetank")
        : LocalWavetank(std::move(setup)), name_(std::move(name)) {}

    std::string name() const override { return name_; }
    std::string description() const override;
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override;

 private:
    const std::string name_;
};

}  // namespace wavetank::bench
