// Finds the machine for each of the user's commands: that of the commands, or with WAVETANK_ON that
// of a server. A running server takes its commands in its own events (executable_server.h).
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "sim/hosting/exec/spare_machine.h"
#include "sim/hosting/library/library_server.h"

namespace wavetank {

inline constexpr const char* kHistoryPath = "/data/history";

class CommandMachines final : public CommandRunner {
 public:
    // All outlive it. It enters itself into `world` and `run`.
    CommandMachines(World& world, Agenda& agenda, ExecutableRun& run,
                    LibraryServer::Cluster& servers);
    ~CommandMachines() override;

    // CommandRunner
    Habits habits_of(const std::string& command) const override;
    void start(Order order) override;
    void set_command(uint32_t position, const std::string& command) override {
        parts_.run.other_commands[position + 1] = command;
    }
    void announce_recovery() override { own_machine().create_file("/run/recovered"); }
    std::string history() override { return own_ ? own_->read_file(kHistoryPath) : ""; }
    bool keeps_up(uint32_t position) const override { return of_stopped_.contains(position); }
    void receive(ServerId from, ServerId to, std::string_view message) override;
    void release(uint32_t position) override;

    // For the placeholders of a command.
    const wt_host& numbers_of(ServerId server) const {
        return servers_.all.at(server.value() - 1)->host();
    }
    bool is_on_server(const std::string& command) const;
    // Those that wait for an event of this running server.
    std::vector<Order> take_orders(ServerId server) { return std::exchange(orders_[server], {}); }
    World& world() const { return parts_.world; }
    Agenda& agenda() const { return parts_.agenda; }

 private:
    CommandLine line_of(const std::string& command, uint32_t id) const;
    SpareMachine& own_machine();

    const SpareMachine::Parts parts_;
    LibraryServer::Cluster& servers_;
    std::shared_ptr<SpareMachine> own_;                             // from its first use on
    std::map<uint32_t, std::shared_ptr<SpareMachine>> of_stopped_;  // by position
    std::map<ServerId, std::vector<Order>> orders_;
};

}  // namespace wavetank
