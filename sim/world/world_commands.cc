// What the user's own commands need of the world: their messages, and the members that they change.
#include "sim/world/command_runner.h"
#include "sim/world/world.h"

namespace wavetank {

void World::set_commands(CommandRunner* commands) {
    commands_ = commands;
    if (commands == nullptr) return;
    for (const auto& node : nodes_)
        standings_.push_back(founders_.contains(node->id()) ? Standing::Member : Standing::Outside);
}

void World::set_standing(uint32_t position, Standing standing) {
    if (std::exchange(standings_.at(position), standing) == standing) return;
    std::vector<ServerId> members;
    for (const auto& node : nodes_) {
        if (standings_[node->position()] == Standing::Member) members.push_back(node->id());
    }
    if (!members.empty()) committed_.configuration = Configuration::of_voters(std::move(members));
    ++condition_version_;
}

// The machine of the commands shares the links of the first client.
void World::send_for_commands(ServerId from, ServerId to, std::string_view message) {
    const auto end_of = [this](ServerId id) { return id ? id.value() - 1 : endpoint_of_client(0); };
    digest_.add(to.value()).add_bytes(message);
    ++messages_of_commands_;
    launch_bytes({end_of(from), end_of(to), 0, std::string(message), {}});
}

bool World::arrives_for_commands(const QueuedEvent& event) {
    const BytesFlight& flight = bytes_flights_[event.subject];
    if (flight.to < servers() && !commands_->keeps_up(flight.to)) return false;
    const Network::Direction direction{flight.from, flight.to};
    if (network_.is_clogged(direction)) {
        network_.hold(direction, {event.kind, event.subject, event.token});
    } else if (network_.is_cut(direction)) {
        lose({event.kind, event.subject});
    } else {
        const std::string message = flight.message;
        library_traffic_ -= {1, message.size()};
        bytes_flights_.give_back(event.subject);
        commands_->receive(server_at(direction.from), server_at(direction.to), message);
    }
    return true;
}

}  // namespace wavetank
