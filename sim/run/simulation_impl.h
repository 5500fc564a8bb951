// The parts of a run. simulation.cc drives them, and verdict.cc judges the result.
#pragma once

#include "core/base/inlining.h"
#include "sim/check/liveness/availability.h"
#include "sim/check/liveness/recovery_check.h"
#include "sim/fault/nemesis.h"
#include "sim/hosting/hosted_system.h"
#include "sim/network/storm_watch.h"
#include "sim/observe/checks.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/run/judge.h"
#include "sim/run/simulation.h"
#include "sim/run/unmet_settings.h"
#include "sim/timeline/meter.h"
#include "sim/timeline/operator_requests.h"
#include "sim/timeline/timeline.h"

namespace wavetank {

class Simulation::Impl {
 public:
    Impl(const Setup& setup, uint64_t seed, const RunOptions& options);

    bool step();
    // To be called once, before `finish`.
    void count_recovery();
    RunRecord finish();

    World& world() { return world_; }
    const World& world() const { return world_; }
    Clients& clients() { return clients_; }
    Faults& faults() { return faults_; }
    // Returns the reply; nothing if there is none in time.
    std::optional<std::string> probe(Client::Extra operation);
    std::string await_setup();
    std::string awaited() const { return phase_ == Phase::Recovery ? recovery_.missing() : ""; }

 private:
    enum class Phase : uint8_t {
        Faults,     // timeline and nemesis are active
        Recovery,   // healed: the cluster must work again
        Aftermath,  // healed as far as possible: only safety is checked
        Checks,     // the user's workloads end, and then the checks run
        Over,
    };

    void apply_link_setups();
    void begin();
    void begin_faults();
    void make_nemesis();
    void begin_rounds();
    void begin_duration();
    bool await_real_event();
    bool real_servers_work();
    void look_at_limits();
    bool judges_history_early(uint64_t events) const;
    WAVETANK_RARE void look_at_load();
    WAVETANK_RARE void cut_short(const std::string& why);
    void end_of_duration();
    void end_of_measuring();
    void heal();
    void end_of_own_requests();
    void end_recovery(std::optional<RecoveryCheck::Stall> stall);
    void fail_liveness(RecoveryCheck::Stall stall);
    WAVETANK_RARE void give_up(const std::string& why);
    void update_health();
    // command_phases.cc
    bool set_up();
    void await_service(Instant latest);
    bool may_heal();
    bool have_workloads_ended();
    void end_with_checks();
    void judge_commands(Checks& checks);
    void record_commands(RunRecord* record) const;
    // verdict.cc
    std::vector<Check> judge();
    void list_what_was_tested(Checks& checks) const;
    FinalState final_state() const;
    void judge_history(Checks& checks);
    bool decide_by_log();
    void judge_evidence();
    void judge_figures(RunRecord* record);
    void record_unmet(RunRecord* record);
    bool is_stuck() const { return has_stalled_ || findings_.has_known(kProgressRule); }

    const Setup setup_;
    const std::unique_ptr<HostedSystem> hosted_;  // null: the servers are our own core
    const uint64_t seed_;
    const RunOptions options_;
    Timing virtual_time_;
    Timing& timing_ = options_.real != nullptr ? *options_.real : virtual_time_;
    Findings findings_;
    Availability availability_;
    Judge judge_;
    World world_;
    const Capabilities can_ = world_.node(0).capabilities();  // except for files, all have the same
    Agenda agenda_{world_};
    const std::unique_ptr<CommandRunner> commands_ =  // null unless it is an executable
        hosted_ ? hosted_->commands(world_, agenda_) : nullptr;
    Faults faults_{world_, agenda_};
    Clients clients_;
    Questions questions_{world_, clients_};
    OperatorRequests operator_{world_, faults_};
    // Figures of the scenario itself, without the operator's requests at the end.
    struct Figures {
        RunCounts counts;
        uint64_t term = 0;
        uint64_t commit = 0;
    };
    Figures figures() const;
    std::optional<Figures> until_operator_;
    RecoveryCheck recovery_{
        {setup_, seed_, world_, agenda_, faults_, clients_, questions_, operator_, findings_,
         [this] {
             if (until_operator_) return;
             until_operator_ = figures();
             end_of_own_requests();
         },
         [this] { timeline_.end_all_watches(); }, [this] { return have_workloads_ended(); },
         [this](auto stall) { end_recovery(std::move(stall)); }}};
    Backups backups_{{setup_, world_, agenda_, faults_, clients_, findings_, options_.real}};
    Meter meter_{setup_, world_, clients_,
                 options_.figures != nullptr || !setup_.measure.limits.empty()};
    StepEffects effects_{world_, faults_};
    std::optional<Nemesis> nemesis_;
    Timeline timeline_;
    StormWatch storm_watch_;
    SlowWork slow_work_{setup_.options.election_timeout_min};  // while a step waits
    NemesisTime nemesis_time_;
    std::vector<Unmet> unmet_settings_;
    std::vector<Unmet> unused_settings_;  // when the faults ended

    Phase phase_ = Phase::Faults;
    std::optional<Instant> began_;         // the clients and faults, after the set-up
    std::optional<Instant> served_again_;  // see have_workloads_ended
    bool faults_are_over_ = false;
    bool cut_short_ = false;        // the run could not go on, but has not failed
    uint64_t answered_ = 0;         // operations with an answer from before the recovery
    bool recovery_judged_ = false;  // it has succeeded or failed
    bool has_stalled_ = false;      // it has failed
    uint64_t health_version_ = UINT64_MAX;
};

}  // namespace wavetank
