// The user's own commands (docs/workloads.md): when each one starts, how long it may take, and what
// its exit status means. Options, steps and the nemesis all come here.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/fault/ongoing_faults.h"
#include "sim/observe/findings.h"
#include "sim/world/agenda.h"
#include "sim/world/command_runner.h"

namespace wavetank {

class OwnCommands {
 public:
    using Done = std::function<void()>;
    // All must outlive this object.
    OwnCommands(World& world, Agenda& agenda, OngoingFaults& ongoing)
        : world_(world), agenda_(agenda), ongoing_(ongoing) {}

    struct Judging {
        Findings* findings = nullptr;
        bool judges_assertions = false;
        Duration patience = {};  // for a set-up or check, and for a workload after the recovery
        std::function<void(const std::string& why)> give_up = {};  // ends the run without a verdict
    };
    // Requires World::commands. Call it before all that follows.
    void judge_by(Judging judging);

    // Runs a copy for each of `servers`. Without any, it runs one copy, or one for each member if
    // the command is for one server. `done` is called when all have ended, unless the run ends.
    void run(CommandRole role, const std::string& command, std::vector<uint32_t> servers = {},
             Done done = {});
    // One after another. With no command, it calls `done` at once.
    void run_in_order(CommandRole role, std::vector<std::string> commands, Done done);
    // Tells the workloads to end, the first time. Returns true when they have.
    bool end_workloads();

    uint32_t running(CommandRole role) const { return running_[static_cast<std::size_t>(role)]; }
    // True while a command has stopped a server.
    bool holds_a_disk() const { return disks_held_ > 0; }

    // What a fault command has done in this run.
    struct FaultRuns {
        bool has_succeeded = false;
        std::string failure = {};           // the last one, in words
        std::optional<Duration> took = {};  // when it last succeeded after some time
    };
    const std::map<std::string, FaultRuns>& faults() const { return faults_; }
    // The names of the workloads and checks that have passed.
    const std::set<std::string>& passed() const { return passed_; }
    // By message; Assertion::State is Awaited, Holds or Reached.
    const std::map<std::string, Assertion::State>& assertions() const { return assertions_; }

 private:
    // One copy of a command, through all its attempts.
    struct Copy {
        CommandRole role;
        std::string command;
        uint32_t position;
        std::string name;
        std::shared_ptr<std::pair<std::size_t, Done>> group;  // the copies left, and what follows
        Instant began = {};                                   // its last attempt
        Duration pause = milliseconds(100);                   // before the next one
        std::optional<OngoingFaults::Fault> stop = {};  // of its server, while it has the disk
        CommandEnd last = {};
        bool has_ended = false;
    };
    using CopyRef = std::shared_ptr<Copy>;
    void attempt(const CopyRef& copy);
    void attempt_later(const CopyRef& copy);
    void on_end(const CopyRef& copy, const CommandEnd& end);
    void release_disk(Copy& copy);
    void judge(const Copy& copy);
    void limit_time(const CopyRef& copy);
    void on_assertion(const Assertion& assertion);
    void tell(const Copy& copy, const std::string& deed);

    World& world_;
    Agenda& agenda_;
    OngoingFaults& ongoing_;
    Judging judging_;
    std::array<uint32_t, 4> running_ = {};  // copies, by their role
    uint32_t disks_held_ = 0;
    std::vector<CopyRef> workloads_;
    bool is_recovered_ = false;
    std::map<std::string, FaultRuns> faults_;
    std::set<std::string> passed_;
    std::map<std::string, Assertion::State> assertions_;
};

}  // namespace wavetank
