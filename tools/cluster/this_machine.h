// The ServerHost on which this process runs. On another host, the agent (host_agent.h) uses it to
// carry out the operator's calls.
#pragma once

#include <array>
#include <utility>

#include "tools/cluster/server_host.h"

namespace wavetank {

class ThisMachine : public ServerHost {
 public:
    explicit ThisMachine(std::string folder) : folder_(std::move(folder)) {}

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
};

// Owns an open file or socket. A negative number is none.
class OwnedDescriptor {
 public:
    explicit OwnedDescriptor(int number) : number_(number) {}
    ~OwnedDescriptor();
    OwnedDescriptor(const OwnedDescriptor&) = delete;
    OwnedDescriptor& operator=(const OwnedDescriptor&) = delete;
    int number() const { return number_; }

 private:
    int number_;
};

// Starts `words[0]`, which is searched in PATH, in a new session. It gets `streams` as its standard
// input, output and error, and no other open files.
Result<pid_t> spawn_in_session(const std::vector<std::string>& words,
                               const std::array<int, 3>& streams);

}  // namespace wavetank
