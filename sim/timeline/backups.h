// The steps with which an operator makes a backup, restores it, or recovers from one server. They
// run the code of core/backup on the simulated disks. Each takes time, in which the timeline waits.
//
// A new cluster has another number, so its clients must start again. Here they first end their open
// operations, with or without an answer. Then all servers crash, and start with new disks.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/backup/download.h"
#include "core/backup/founding.h"
#include "sim/fault/faults.h"
#include "sim/observe/findings.h"
#include "sim/setup/real_servers.h"
#include "sim/setup/setup.h"
#include "sim/workload/clients.h"

namespace wavetank {

class Backups {
 public:
    // All must outlive this object.
    struct Parts {
        const Setup& setup;
        World& world;
        Agenda& agenda;
        Faults& faults;
        Clients& clients;
        Findings& findings;
        RealServers* real = nullptr;
    };
    explicit Backups(const Parts& parts) : parts_(parts) {}

    // Called once, in a later event. `problem` is empty if the step has succeeded.
    using Done = std::function<void(const std::string& problem)>;
    void begin(const MakeBackup& backup, const Done& done);
    void begin(const RestoreBackup& restore, const Done& done);
    void begin(const Recover& recover, const Done& done);
    // A side trial: computes and judges the recovery from each disk that is fit for one. It
    // changes nothing.
    void try_recoveries();

 private:
    struct Making {
        Download download;
        Instant began;
        Instant progress_at;
        MakeBackup step;
        std::string refusal;   // the last one
        uint64_t request = 0;  // that is not answered yet; zero: none
        Instant asked_at;
        LogIndex committed;  // when it began
    };
    struct Made {
        SavedState state;
        Instant began;
    };

    // Marks a problem that no correct cluster has, whatever the scenario asks for. It may be empty.
    std::string violation(std::string problem) { return violation_ = std::move(problem); }
    void end_step(const std::string& problem, const Done& done);
    void announce(ServerId server, const std::string& work);
    void download(const Done& done);
    // Stops the clients, and calls `then` when they are quiet. It returns the problem.
    void without_clients(const std::function<std::string()>& then, const Done& done);
    void await_quiet(const std::function<void()>& then);
    bool may_have_lost_answers() const;
    std::string judge(const Making& making, const SavedState& backup) const;
    std::string restore(const RestoreBackup& step);
    std::string recover_again(uint32_t position, const Recover& step);
    std::string why_unfit(uint32_t position) const;
    std::string recover_from(uint32_t position, const Recover& step);
    Result<SavedState> run_recover(uint32_t position, Successor& successor);
    DiskCommand restore_command(ServerId server, const SavedState& backup) const;
    std::string try_recovery(const Node& node, Term highest);
    Term highest_term() const;
    Result<uint64_t> judge_founder(const SavedState& state, const Recovered& founder,
                                   Term highest) const;
    Instant operator_clock() const;
    std::string begin_cluster(const SavedState& state, const NewCluster& cluster,
                              Successor successor, World::Founding again);
    std::string begin_real_cluster(const std::optional<RealServers::Founding>& founding,
                                   const Configuration& members);

    const Parts parts_;
    std::optional<Making> making_;
    std::vector<Made> backups_;  // those of which the present state is a continuation
    std::string violation_;
    uint64_t clusters_ = 1;
    bool recovered_ = false;              // the present cluster
    std::size_t earlier_operations_ = 0;  // in the history: those of earlier clusters
    Term highest_term_;                   // of earlier clusters
    Duration waited_;                     // by the commands, which take no simulated time
};

}  // namespace wavetank
