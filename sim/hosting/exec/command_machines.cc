#include "sim/hosting/exec/command_machines.h"

#include <fmt/format.h>

#include "core/base/hash.h"
#include "sim/hosting/exec/run_exit.h"

namespace wavetank {

CommandMachines::CommandMachines(World& world, Agenda& agenda, ExecutableRun& run,
                                 LibraryServer::Cluster& servers)
    : parts_{world, agenda, run, servers.connections}, servers_(servers) {
    world.set_commands(this);
    run.machines = this;
}

CommandMachines::~CommandMachines() {
    parts_.world.set_commands(nullptr);
    parts_.run.machines = nullptr;
}

CommandLine CommandMachines::line_of(const std::string& command, uint32_t id) const {
    wt_host numbers = numbers_of(ServerId(1));
    numbers.id = id;
    Result<CommandLine> line = command_line_of(command, numbers);
    if (!line.ok()) exit_as_unknown(fmt::format("'{}': {}", command, line.error().message));
    return std::move(line.value());
}

bool CommandMachines::is_on_server(const std::string& command) const {
    return line_of(command, 1).place != CommandPlace::Apart;
}

CommandRunner::Habits CommandMachines::habits_of(const std::string& command) const {
    const CommandLine first = line_of(command, 1);
    const CommandLine second = line_of(command, 2);
    return {.is_for_one_server = first.place != CommandPlace::Apart ||
                                 first.words != second.words ||
                                 first.environment != second.environment,
            .needs_stopped_server = first.place == CommandPlace::Disk};
}

SpareMachine& CommandMachines::own_machine() {
    if (own_ != nullptr) return *own_;
    LinuxOptions options = servers_.all.front()->machine().without_faults()->options();
    options.server = kCommandMachine;
    options.seed = mix(options.seed, kCommandMachine);
    options.socket_buffer_bytes = kSocketBufferBytes;
    return *(own_ = std::make_shared<SpareMachine>(parts_, options));
}

void CommandMachines::start(Order order) {
    const uint32_t position = order.server.value() - 1;
    // A command ends in the middle of an event of its machine.
    order.on_end = [this, position, on_end = std::move(order.on_end)](const CommandEnd& end) {
        parts_.agenda.at(parts_.world.now(), [=, this] {
            if (keeps_up(position) && of_stopped_.at(position)->is_idle()) release(position);
            on_end(end);
        });
    };
    if (!is_on_server(order.command)) return own_machine().start(std::move(order));
    LibraryServer& server = *servers_.all.at(position);
    if (parts_.world.node(position).running()) {
        orders_[order.server].push_back(std::move(order));
        return wt_wake_at(&server.host(), wt_now(&server.host()));
    }
    std::shared_ptr<SpareMachine>& machine = of_stopped_[position];
    if (machine == nullptr) machine = std::make_shared<SpareMachine>(parts_, server.machine());
    machine->start(std::move(order));
}

void CommandMachines::receive(ServerId from, ServerId to, std::string_view message) {
    SpareMachine& machine = to ? *of_stopped_.at(to.value() - 1) : own_machine();
    machine.receive(from ? from.value() : kCommandMachine, message);
}

void CommandMachines::release(uint32_t position) {
    if (const auto machine = of_stopped_.extract(position)) machine.mapped()->shut_down();
}

}  // namespace wavetank
