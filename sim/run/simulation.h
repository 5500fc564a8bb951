// One run: takes a setup and a seed, and returns a run record. The run is a sequence of events in
// the order of (virtual time, sequence number). A second run gives the same events, digests and
// verdict.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/figures/figure_histogram.h"
#include "sim/record/history.h"
#include "sim/record/run_record.h"
#include "sim/record/trace.h"
#include "sim/setup/setup.h"

namespace wavetank {

class AnswerFilter;      // sim/world/world.h
struct ExecutableFacts;  // sim/hosting/trial.h
class Observer;          // sim/observe/observation.h
class RealServers;       // sim/setup/real_servers.h

// The longest time that a scenario may plan: 57 years.
constexpr Duration kRunMax = seconds(int64_t{500'000} * 3600);

struct RunOptions {
    // Receives every event as text. This is slow; the digest is the same with and without it.
    TraceSink* trace = nullptr;
    // If set, receives the digest after every event, so that two runs can be compared event by
    // event.
    std::vector<uint64_t>* event_digests = nullptr;
    // If set, sees the run instead of the oracles. Requires a setup with oracles = false.
    Observer* observer = nullptr;
    // If set, receives the random faults of the run as steps (sim/fault/drawn_faults.h).
    std::vector<Step>* faults = nullptr;
    // If set, receives Setup::duration plus the time for which the nemesis has waited.
    Duration* duration = nullptr;
    // If set, receives the faults of single messages (Network::log_to).
    std::vector<MessageFault>* message_faults = nullptr;
    // Called at once for each violation. The record also contains them all, if the run ends
    // normally.
    std::function<void(const Finding&)> on_finding = nullptr;
    // If set, receives the number of finished events after each one, and zero at the end. If it is
    // in shared memory, another process knows when the run has ended its own.
    uint64_t* events = nullptr;
    // If set, receives the figures of the run at its end (sim/timeline/meter.h).
    FigureValues* figures = nullptr;
    // The clients' history is judged even if the run is finished before it is over.
    bool judges_history_so_far = false;
    // The servers of a setup with SystemSetup::real. Such a run does not repeat.
    RealServers* real = nullptr;
    // If set, decides which answers leave the servers, to show that the run misses the others.
    AnswerFilter* answers = nullptr;
    // If set, receives what the servers of an executable do. It is complete after the destructor.
    ExecutableFacts* executable = nullptr;
};

class Simulation {
 public:
    Simulation(const Setup& setup, uint64_t seed, const RunOptions& options = {});
    ~Simulation();
    Simulation(const Simulation&) = delete;
    Simulation& operator=(const Simulation&) = delete;

    // Handles one event. Returns false when the run is over.
    bool step();
    // Handles events until the run is over or `number` events have been handled.
    void run_until(uint64_t number);
    // The number of events handled so far.
    uint64_t events() const;
    // Checks the run and returns its record. If the run is not over yet, the checks at its end are
    // left out (liveness, linearizability).
    RunRecord finish();

    // The state of a server as text in several lines: role, term, log, progress, disk.
    std::string describe(ServerId server) const;
    std::string busiest_link() const;  // see standstill.h
    // What the recovery waits for, as its failure would say; empty at any other time.
    std::string awaited() const;
    // Runs until the set-up commands of an executable are done. Returns why they are not, or "".
    std::string await_setup();
    // The server to which the next event happens; zero if there is none.
    ServerId server_of_next_event();
    Instant time_of_next_event();  // never, if there is none
    const History& history() const;
    // The operations that have ended without an answer so far.
    uint64_t unanswered() const;
    // Lets one more client invoke this operation, and handles events until it has ended. It asks
    // `first` first, or any server. Returns the reply; nothing if there is none in time.
    std::optional<std::string> carry_out(const Call& call, ServerId first = {});
    // The same with one request, for whose reply it waits so long at most.
    std::optional<std::string> ask_once(const Call& call, ServerId server, Duration patience);
    // Begins a fault now. The result ends it. Requires targets that list their servers.
    std::function<bool()> inject(const Action& action);
    Instant now() const;

 private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

// True if a run tests something even if no client is answered before the recovery: conditions of
// its timeline, random faults, or servers that begin with logs. Such faults and logs (which may
// still give a lease) can leave no time for an answer.
bool tests_without_clients(const Setup& setup);

// The ids of all rules (sim/record/oracles.h).
std::vector<std::string> rule_ids();

// Performs a whole run.
RunRecord run_simulation(const Setup& setup, uint64_t seed, const RunOptions& options = {});

}  // namespace wavetank
