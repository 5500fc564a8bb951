// libraft with its own TCP and disk backend as a measured system. Each server is a process of
// wavetank_libraft_server, or of the skeleton, which speaks the same protocol (libraft_wire.h).
// There is one connection to the leader.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "bench/compare/server_processes.h"
#include "bench/compare/socket.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

class LibraftSystem : public SystemUnderLoad {
 public:
    enum class Kind : uint8_t {
        EqualWork,  // the commands are puts in sessions, for Wavetank's own state machine
        Counter,    // the commands are only counted
        Skeleton,
    };
    struct Setup {
        std::string program;    // wavetank_libraft_server, or wavetank_skeleton_server
        std::string directory;  // for the servers' data; must exist
        Kind kind = Kind::EqualWork;
    };
    explicit LibraftSystem(Setup setup)
        : program_(std::move(setup.program)),
          kind_(setup.kind),
          cluster_(std::move(setup.directory)) {}

    std::string name() const override;
    std::string description() const override;
    std::optional<Error> start(uint32_t servers) override;
    Result<LoadOutcome> drive(const Load& load, const std::function<void()>& edge) override;
    // libraft does not report its number of syncs: it writes with O_DSYNC through the kernel's AIO.
    Usage usage() override { return cluster_.usage(); }
    void stop() override;

 private:
    std::optional<Error> find_leader();
    std::optional<Error> open_sessions(uint32_t count);

    std::string program_;
    Kind kind_;
    ServerProcesses cluster_;
    std::vector<uint16_t> client_ports_;
    std::optional<Socket> leader_;
    uint64_t answered_ = 0;  // number of answered commands on this connection
};

}  // namespace wavetank::bench
