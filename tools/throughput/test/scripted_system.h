// A fake system for tests. It records all calls, and acknowledges all messages.
#pragma once

#include <fmt/format.h>

#include <atomic>
#include <string>
#include <vector>

#include "tools/throughput/system.h"

namespace wavetank::bench {

// Every message takes one sync and two microseconds of CPU time.
class ScriptedSystem : public SystemUnderLoad {
 public:
    static constexpr uint64_t kMessages = 50;  // in each measurement

    ScriptedSystem(std::string name, std::vector<std::string>* calls)
        : name_(std::move(name)), calls_(calls) {}

    std::string name() const override { return name_; }
    std::string description() const override { return "scripted"; }
    std::optional<Error> start(uint32_t servers) override {
        calls_->push_back(fmt::format("{} start {}", name_, servers));
        usage_ = {};
        usage_.elsewhere = elsewhere;
        usage_.syncs = 0;
        usage_.server_cpu = Duration{};
        if (servers == refused_size) return Error{"no leader"};
        return std::nullopt;
    }
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override {
        calls_->push_back(fmt::format("{} drive {} after {}: {} B, {} in flight, {}/s", name_,
                                      to_string(load.duration), to_string(load.warmup),
                                      load.payload_bytes, load.concurrency, load.rate));
        if (load.payload_bytes == broken_payload) return Error{"the leader is gone"};
        use(7);
        pass(edge);
        use(kMessages);
        pass(edge);
        use(3);
        LoadOutcome outcome{
            .acknowledged = kMessages, .refused = refused, .elapsed = milliseconds(2)};
        for (uint64_t i = 0; i < kMessages; ++i) outcome.latencies.record(microseconds(40));
        return outcome;
    }
    Usage usage() override {
        Usage usage = usage_;
        ++readings_;
        readings_.notify_all();
        return usage;
    }
    void stop() override { calls_->push_back(name_ + " stop"); }

    bool elsewhere = false;
    uint64_t refused = 0;
    uint32_t refused_size = 0;
    uint64_t broken_payload = 0;

 private:
    // Another thread reads the usage. Returns when it has.
    void pass(const std::function<void()>& edge) {
        const int readings = readings_;
        edge();
        readings_.wait(readings);
    }
    void use(uint64_t messages) {
        *usage_.syncs += messages;
        usage_.server_cpu = *usage_.server_cpu + microseconds(2) * static_cast<int64_t>(messages);
    }

    std::string name_;
    std::vector<std::string>* calls_;
    Usage usage_;
    std::atomic<int> readings_ = 0;
};

}  // namespace wavetank::bench
