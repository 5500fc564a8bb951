// etcd as a measured system. Its members are processes on this machine. They have their data on the
// same disk as the other systems, and get puts over gRPC at the leader. All settings are Debian's
// defaults, except the database quota, which long runs would reach, and the log level.
#pragma once

#include <memory>
#include <vector>

#include "bench/compare/grpc_channel.h"
#include "bench/compare/server_processes.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

class EtcdSystem : public SystemUnderLoad {
 public:
    // Members store their data in `directory`, which must exist.
    explicit EtcdSystem(const std::string& directory) : cluster_(directory) {}

    std::string name() const override { return "etcd"; }
    std::string description() const override;
    std::optional<Error> start(uint32_t servers) override;
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override;
    // `syncs` counts those of the write-ahead logs and the databases, by etcd's own metrics.
    Usage usage() override;
    void stop() override;

 private:
    std::optional<Error> start_members(uint32_t servers);
    // Waits until there is a leader, and connects to it.
    std::optional<Error> find_leader();

    ServerProcesses cluster_;
    std::vector<uint16_t> client_ports_;
    std::size_t leader_ = 0;  // its position in client_ports_
    std::unique_ptr<GrpcChannel> channel_;
};

}  // namespace wavetank::bench
