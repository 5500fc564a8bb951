// SshHost: the ServerHost that the user's own `ssh` reaches, with the user's configuration.
//
// The first call connects. The remote command is always `exec sh`, so that the login shell sees no
// text of ours; a script installs this program (program_copy.h), and its agent answers all calls
// over this one connection. A thread sends heartbeats, by which the agent notices a lost link.
#pragma once

#include <memory>
#include <mutex>
#include <semaphore>
#include <thread>

#include "tools/cluster/host_calls.h"
#include "tools/cluster/program_copy.h"

namespace wavetank {

class SshHost final : public ServerHost {
 public:
    struct Setup {
        std::string name;
        AgentSetup agent;
        std::shared_ptr<const ProgramCopy> program;
        Duration patience;  // for the login
        // Hosts share this limit of logins at a time, because they may share a jump host. By
        // default, its sshd drops some beyond ten.
        std::shared_ptr<std::counting_semaphore<>> logins =
            std::make_shared<std::counting_semaphore<>>(8);
    };
    explicit SshHost(Setup setup);
    // Ends the connection, and waits a short time until the agent has cleaned up.
    ~SshHost() override;

    // The name or address to which ssh connects, and the address at which the host has accepted the
    // connection. They differ behind NAT or a jump host. Each is empty if it is unknown.
    std::string dialled_address() const;
    std::string accepting_address();

    std::string name() const override { return setup_.name; }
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
    class Connection;
    template <class T, class... Values>
    Result<T> call(HostCall function, const Values&... arguments);
    // These require `mutex_`.
    template <class T, class... Values>
    Result<T> exchange(HostCall function, const Values&... arguments);
    void connect_once();
    std::vector<std::string> settings() const;  // the lines of `ssh -G`
    std::optional<Error> log_in();
    std::optional<Error> start_agent();

    const Setup setup_;
    std::mutex mutex_;    // one call at a time; protects the fields below
    std::mutex sending_;  // keeps heartbeats out of other frames
    std::unique_ptr<Connection> ssh_;
    std::optional<Error> lost_;
    AgentWelcome welcome_;
    std::jthread heartbeats_;
};

}  // namespace wavetank
