#include "tools/runner/library_trial.h"

#include <algorithm>
#include <csignal>
#include <utility>
#include <variant>

#include "sim/observe/observation.h"
#include "sim/run/simulation.h"
#include "sim/setup/systems.h"
#include "tools/runner/workers/worker_pool.h"

namespace wavetank {
namespace {

// Enough for a Raft with timeouts of seconds, and for one that syncs only now and then.
constexpr Duration kTrialTime = seconds(30);
constexpr uint64_t kTrialAnswers = 8;
constexpr uint64_t kTrialEvents = 50'000;

// Sends the parent a note for each new habit: one byte, its place in LibraryHabits::kFields.
class HabitWatch final : public Observer {
 public:
    explicit HabitWatch(const LiveReport& report) : report_(report) {}

    void on_library_step(const LibraryStep& step) override {
        if (step.current_term) note(&LibraryHabits::shows_term);
        if (step.last_index && step.commit_index && step.last_applied)
            note(&LibraryHabits::shows_indexes);
    }
    void on_library_file_sync() override { note(&LibraryHabits::syncs_files); }
    void on_library_socket() override { note(&LibraryHabits::uses_sockets); }
    void on_reply(ServerId, const ClientReply& reply) override {
        answers_ += reply.status == ReplyStatus::Ok ? 1 : 0;
    }
    uint64_t answers() const { return answers_; }

 private:
    void note(bool LibraryHabits::*habit) {
        if (std::exchange(seen_.*habit, true)) return;
        const auto& all = LibraryHabits::kFields;
        report_.note(std::string(1, static_cast<char>(std::ranges::find(all, habit) - all)));
    }

    const LiveReport& report_;
    LibraryHabits seen_;
    uint64_t answers_ = 0;
};

void make_trial(const SystemSetup& system, const LiveReport& report) {
    Setup setup;
    setup.system = system;
    setup.oracles = false;
    setup.liveness.owed = false;
    setup.duration = kTrialTime;
    setup.events_max = kTrialEvents;
    setup.workload.clients = 1;
    setup.workload.mix = {.get = 0, .put = 1, .append = 0, .cas = 0, .erase = 0};
    report.progress->stage = RunStage::Events;  // so an event that never ends is noticed
    HabitWatch watch(report);
    Simulation simulation(setup, 1, {.observer = &watch, .events = &report.progress->events});
    while (simulation.step() && watch.answers() < kTrialAnswers) {
    }
}

}  // namespace

LibraryHabits habits_of(const SystemSetup& system, Duration timeout) {
    const auto run = [&](const RunTask&, const LiveReport& report) {
        make_trial(system, report);
        return std::string();
    };
    const TaskResult made =
        run_in_one_worker({.timeout = timeout, .waits_for_slow_runs = true}, {.run = run});
    const auto* end = std::get_if<ProcessEnd>(&made.result);
    if (end != nullptr && end->signal != 0) std::raise(end->signal);
    LibraryHabits habits;
    for (const std::string& note : made.notes)
        habits.*LibraryHabits::kFields[static_cast<unsigned char>(note.at(0))] = true;
    return habits;
}

}  // namespace wavetank
