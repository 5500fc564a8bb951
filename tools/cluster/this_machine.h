// The ServerHost on which this process runs. On another host, the agent (host_agent.h) uses it to
// carry out the operator's calls.
#pragma once

#include <utility>

#include "tools/cluster/server_host.h"

namespace wavetank {

class ThisMachine : public ServerHost {
 public:
    // `program` runs the servers; empty: this one.
    explicit ThisMachine(std::string folder, std::string program = "")
        : folder_(std::move(folder)), program_(std::move(program)) {}

    std::string name() const override { return ""; }
    HostPaths paths() override;
    Result<ProcessState> look(const KeptProcess& process) override;
    std::optional<Error> start(const KeptProcess& process, const std::vector<std::string>& words,
                               bool tied) override;
    Result<bool> signal(const KeptProcess& process, int signal) override;
    Result<std::vector<ListedFile>> list(const std::string& path) override;
    Result<std::string> read(const std::string& path, uint64_t offset) override;
    std::optional<Error> write(const std::string& path, const FilePiece& piece) override;
    std::optional<Error> remove(const std::string& path) override;
    Result<uint64_t> free_bytes() override;
    std::optional<Error> check_port(const Address& address) override;
    Result<Cuts> tell_relay(const std::string& socket, const std::string& order,
                            const Cuts& cuts) override;

 private:
    std::string folder_;
    std::string program_;
};

}  // namespace wavetank
