// One command line as a sealed process on a simulated machine: a server, its client program, or one
// of the user's own commands.
#pragma once

#include <cstdint>
#include <deque>
#include <list>
#include <memory>
#include <set>
#include <string>

#include "sim/hosting/exec/assertion_lines.h"
#include "sim/hosting/exec/command_line.h"
#include "sim/hosting/exec/executable_run.h"
#include "sim/hosting/sealed/sealed_process.h"
#include "sim/world/command_runner.h"

namespace wavetank {

// What the programs of one machine share.
class ProgramMachine {
 public:
    virtual ~ProgramMachine() = default;

    // These three are those of ProcessHost.
    virtual Instant now() = 0;
    virtual Duration wall_ahead() = 0;
    virtual long call(ProcessHost::Call& call) = 0;
    virtual void log(const std::string& line) = 0;
    virtual uint64_t draw() = 0;

    const std::shared_ptr<ProcessTable> processes = make_process_table();
    std::set<uint32_t> numbers;  // of its programs; see ProcessSetup::number
};

class SealedProgram : public ProcessHost {
 public:
    struct Names {
        std::string name;       // "server 2"
        std::string role = {};  // before each of its lines in a trace; empty for a server
        ServerId server = {};   // zero unless it is that server
    };
    // `machine` and `run` outlive it.
    SealedProgram(ProgramMachine& machine, ExecutableRun& run, Names names);
    ~SealedProgram() override { machine_.numbers.erase(number_); }

    Instant now() override { return machine_.now(); }
    Duration wall_ahead() override { return machine_.wall_ahead(); }
    long call(Call& call) override { return assertions_.call(call); }
    void on_line(std::string_view line, bool is_error, Instant at) override;
    void on_doing_without(const std::string& feature) override;

    // Completes `setup` by the words of the command. Ends the run if it cannot start.
    void start(const std::string& command, const wt_host& numbers, ProcessSetup setup);
    bool run() { return process && !process->end() && process->run(); }
    // Requires that it has ended. Empty unless the cause may be a feature that is not simulated.
    std::string lack_of_feature() const;
    const std::string& name() const { return names_.name; }
    std::string last_lines() const;
    void forget_old_lines();

    std::unique_ptr<SealedProcess> process;

 private:
    ProgramMachine& machine_;
    ExecutableRun& run_;
    const Names names_;
    AssertionLines assertions_;
    uint32_t number_ = 0;
    std::string command_;
    std::deque<std::string> lines_;  // of the present event, and a few earlier ones
};

// The user's commands that run on one machine.
class RunningCommands {
 public:
    RunningCommands(ProgramMachine& machine, ExecutableRun& run) : machine_(machine), run_(run) {}

    // Requires an event of the machine. Its `on_end` may be called in the functions below.
    void start(CommandRunner::Order order);
    // As SealedProcess::run. It reports those that have ended, and forgets them.
    bool run();
    Instant next_timer() const;
    bool empty() const { return all_.empty(); }
    // Their machine goes down. `deed` says why, as in CommandEnd.
    void interrupt(const std::string& deed);

 private:
    struct Running {
        Running(ProgramMachine& machine, ExecutableRun& run, CommandRunner::Order given)
            : order(std::move(given)), program(machine, run, {order.name, order.role}) {}
        CommandRunner::Order order;
        SealedProgram program;
    };

    ProgramMachine& machine_;
    ExecutableRun& run_;
    std::list<Running> all_;
};

}  // namespace wavetank
