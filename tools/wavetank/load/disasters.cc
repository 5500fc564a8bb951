// Prepares each disaster, kills the servers, and runs the commands that mend it.
#include "tools/wavetank/load/disasters.h"

#include <fmt/format.h>

#include <csignal>
#include <filesystem>
#include <future>
#include <sstream>

#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

constexpr Duration kDisasterPatience = seconds(60);
// For this time, clients get replies that the disaster takes back.
constexpr Duration kDoomed = seconds(1);

// Runs `work`, which blocks, in another thread, so that the load goes on.
template <class Work>
auto beside_the_load(ClientLoop::Lane& lane, const Work& work) {
    auto result = std::async(std::launch::async, work);
    while (result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
        lane.rest(milliseconds(5));
    }
    return result.get();
}

}  // namespace

std::optional<Error> Disasters::command(const Subcommand& command,
                                        const std::vector<std::string>& words) const {
    std::ostringstream output;
    const Program quiet{
        .name = program_.name, .out = output, .err = output, .machine = program_.machine};
    if (run_command(command, quiet, words) == kExitPassed) return std::nullopt;
    return Error{fmt::format("`{}` has failed:\n{}", command.name, output.str())};
}

std::optional<Error> Disasters::strike(Disaster disaster, ClientLoop::Lane& lane,
                                       const std::function<void()>& mark) {
    auto problem =
        disaster == Disaster::AllDisks ? back_up(lane, mark) : leave_one_behind(lane, mark);
    if (problem) return problem;
    for (const ServerId id : cluster_.servers()) cluster_.process(id).signal(SIGKILL);
    for (const ServerId id : cluster_.servers()) {
        while (!cluster_.process(id).gone()) lane.rest(milliseconds(1));
    }
    return cutter_.cut_exactly({});
}

std::optional<Error> Disasters::back_up(ClientLoop::Lane& lane, const std::function<void()>& mark) {
    survivor_ = ServerId();
    mark();
    auto problem = beside_the_load(lane, [this] {
        return command(kBackupCommand, {"--cluster", cluster_.file(), backup_path()});
    });
    lane.rest(kDoomed);
    return problem;
}

// The survivor must have only committed entries. Others would come into force with the recovery,
// which announces that, but then no history could be judged. An election in between may leave such
// entries, so the preparation then begins again.
std::optional<Error> Disasters::leave_one_behind(ClientLoop::Lane& lane,
                                                 const std::function<void()>& mark) {
    for (const Deadline deadline(kDisasterPatience); !deadline.passed();) {
        mark();
        // Every answered command is in the log of the next leader that is seen to commit.
        const Result<ServerStatus> leader =
            beside_the_load(lane, [this] { return cluster_.await_leader(kDisasterPatience); });
        if (!leader.ok()) return leader.error();
        const std::vector<ServerId> servers = cluster_.servers();
        survivor_ = servers[servers.front() == leader.value().server ? 1 : 0];
        const Result<bool> ready = cut_off(lane, leader.value());
        if (!ready.ok()) return ready.error();
        if (ready.value()) return std::nullopt;
        if (auto problem = cutter_.cut_exactly({})) return problem;
    }
    return Error{fmt::format("no leader has lasted for some seconds within {}",
                             to_string(kDisasterPatience))};
}

// False if the leader has changed.
Result<bool> Disasters::cut_off(ClientLoop::Lane& lane, const ServerStatus& leader) {
    const auto status = [&](ServerId id) {
        return beside_the_load(lane,
                               [&] { return status_of(cluster_.deployment(), id, seconds(1)); });
    };
    lane.rest(kDoomed);
    std::vector<ServerId> others = cluster_.servers();
    std::erase(others, survivor_);
    Cuts cuts;
    for (const Link& link : links_between({{survivor_}, others})) cuts[link] = Cut::Drop;
    if (auto problem = cutter_.cut_exactly(cuts)) return *problem;
    lane.rest(kDoomed);
    const std::optional<ServerStatus> behind = status(survivor_);
    const std::optional<ServerStatus> ahead = status(leader.server);
    return behind && ahead && behind->term == leader.term && ahead->term == leader.term &&
           std::min(behind->commit, behind->durable) > leader.last && ahead->commit > behind->last;
}

std::optional<Error> Disasters::mend(Disaster disaster) {
    for (const ServerId id : cluster_.servers()) {
        std::error_code failure;
        if (id != survivor_) std::filesystem::remove_all(cluster_.data_of(id), failure);
        if (failure) return Error{fmt::format("{}: {}", cluster_.data_of(id), failure.message())};
    }
    if (auto problem = cluster_.renumber(cluster_.deployment().cluster + 1)) return problem;
    if (auto problem = disaster == Disaster::AllDisks ? restore_all() : recover_and_grow()) {
        return problem;
    }
    const Result<ServerStatus> leader = cluster_.await_leader(kDisasterPatience);
    return leader.ok() ? std::nullopt : std::optional(leader.error());
}

std::optional<Error> Disasters::restore_all() const {
    for (const ServerId id : cluster_.servers()) {
        auto problem =
            command(kRestoreCommand, {backup_path(), "--cluster", cluster_.file(), "--id",
                                      std::to_string(id.value()), "--data", cluster_.data_of(id)});
        if (!problem) problem = cluster_.start(id);
        if (problem) return problem;
    }
    return std::nullopt;
}

std::optional<Error> Disasters::recover_and_grow() const {
    auto problem = command(kRecoverCommand, {"--data", cluster_.data_of(survivor_), "--cluster",
                                             cluster_.file(), "--yes"});
    if (!problem) problem = cluster_.start(survivor_);
    for (const ServerId id : cluster_.servers()) {
        if (id == survivor_) continue;
        if (!problem) problem = cluster_.start(id, true);
        if (!problem) problem = cluster_.await_answer(id, kDisasterPatience);
        if (problem) break;
        problem = command(kClientCommand,
                          {"--cluster", cluster_.file(), "member", "add",
                           std::to_string(id.value()), "--timeout", to_string(kDisasterPatience)});
    }
    return problem;
}

}  // namespace wavetank
