// The timeline carries out the steps of a scenario in order, each at its time and when its
// condition is true. A condition that does not become true in time is a finding, and so is an
// expectation that is not met, and an event after which the question of an Always is false.
// Independent steps happen beside that order, each at its time.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/fault/faults.h"
#include "sim/fault/nemesis.h"
#include "sim/observe/findings.h"
#include "sim/record/run_record.h"
#include "sim/setup/real_servers.h"
#include "sim/timeline/backups.h"
#include "sim/timeline/meter.h"
#include "sim/timeline/questions.h"
#include "sim/timeline/server_questions.h"
#include "sim/timeline/step_checks.h"
#include "sim/timeline/step_effects.h"
#include "sim/timeline/step_log.h"
#include "sim/workload/clients.h"

namespace wavetank {

class Timeline {
 public:
    struct Parts {
        World& world;
        Agenda& agenda;
        Faults& faults;
        Clients& clients;
        Questions& questions;
        Findings& findings;
        Backups& backups;
        Timing& timing;
        Meter& meter;
        StepEffects& effects;
        StepCauses::Times times;
        bool beyond_limit = false;  // see Setup
        std::optional<Nemesis>* nemesis = nullptr;
        Duration stuck_after;  // a step without `within` looks for progress after each such time
        std::function<Instant()> slow_until;  // see SlowWork::explains_until
    };
    Timeline(const Parts& parts, std::vector<Step> steps);

    void start();
    // Carries out all steps that are due. To be called after each event while waiting() is true.
    void advance();
    // True while a step waits for a condition. Any event can make it true.
    bool waiting() const { return waiting_; }
    // Checks the questions of the Always steps. To be called last after each event while watching()
    // is true.
    void look();
    bool watching() const { return is_watching_; }
    bool has_watched() const { return has_watched_; }
    // True after the last step, and after the time of each Always that has one. Those without
    // a time wait until a fault of the last step has had the time to act.
    bool finished() const;
    // True if the steps after a failed one were left out.
    bool is_cut_short() const { return is_cut_short_; }
    // The assumption that has not held, in words; empty if there is none.
    const std::string& missed() const { return missed_; }
    // Ends the Always steps that are not for the recovery.
    void end_of_faults();
    // Nothing unless a step has failed. `story` is that of the scenario.
    std::optional<FailedTimeline> failure(const std::string& story) const;
    // The same for a run whose steps have passed, but that has broken a limit.
    FailedTimeline with_broken_limit(const std::string& story, const std::string& fact) const;
    // To be called after each event in which a fault may have begun or ended.
    void on_conditions();
    // Adds the evidence of the checks to `record`, and what they have not tested if
    // `record->has_account`.
    void end_of_run(bool has_limits, RunRecord* record);
    // Ends the Always steps of the recovery, before a fault that the scenario does not have.
    void end_all_watches() {
        end_watches([](const Watch&) { return true; }, true);
    }

 private:
    // A part of an Always that is in force.
    struct Watch {
        StepChecks::Span& span;
        const Always& always;
        // After the faults, a bound on an open outage stays until that outage is over.
        std::optional<Instant> last_outage = {};
    };
    // See FailedTimeline.
    struct Failure {
        std::string fact;
        std::string reason = {};
        std::string signature = {};  // empty: the fact
        std::string excuse = {};     // why it does not count for real servers; empty: it does
        bool is_timeless = false;    // no delay of a machine excuses it
        bool is_undecided = false;
        bool is_not_shown = false;  // the servers have not shown whether the condition holds
    };
    struct Progress {
        uint64_t reached = 0;  // the sum of the counts that a condition waits for
        uint64_t answered = 0;
        uint64_t unanswered = 0;
    };
    enum class Wait : uint8_t { GoesOn, Fails, Undecided };

    bool due(const Step& step);
    void give_up_waiting(const Step& step, Wait wait);
    bool awaits_voters();
    bool is_forming() const;
    Progress progress_towards(const Expect& awaited) const;
    Wait judge_wait(const Expect& awaited);
    bool condition_is_true(const Step& step);
    void do_step(const Step& step);
    void trace_step(const Step& step);
    void remind(Instant when);
    void repeat_transfer(const Expect& awaited);
    void carry_out(const Step& step);
    void begin(const Step& step, const Action& action);
    void give_names(const Action& action, const Faults::Actor& actor);
    void note_servers(const Step& step, const Expect& question);
    Failure failure_of(Demand demand, const Expect& whole, const Questions& cluster,
                       const ServerQuestions& servers) const;
    void carry_out(const Always& always, const Step& step);
    void carry_out(const Invoke& invoke, const Step& step);
    void carry_out(const ChangeDisk& change, const Step& step);
    void carry_out(const Expect& expect, const Step& step);
    void carry_out(const RunCommand& run, const Step& step);
    void carry_out(const RunNemesis& order, const Step& step);
    void carry_out(const MeasureFigure& measure, const Step& step);
    bool check(Watch& watch);
    void end_watches(const std::function<bool(const Watch&)>& ends, bool is_awaited = false);
    Backups::Done wait_for(const Step& step);
    bool fail(const Step& step, const Failure& failure);
    void leave_out_the_rest();
    std::size_t position_of(const Step& step) const;
    uint32_t number_of(const Step& step) const {
        return static_cast<uint32_t>(position_of(step) + 1);
    }
    StepLog::Moment moment() const { return {parts_.world.now(), parts_.world.counts().events}; }

    Parts parts_;
    const std::vector<Step> steps_;
    ServerQuestions servers_{parts_.world};
    StepLog log_{steps_};
    StepCauses causes_{parts_.world, parts_.clients, parts_.questions, parts_.times};
    StepChecks checks_{{parts_.world, parts_.clients, parts_.questions, servers_,
                        parts_.faults.ongoing(), steps_, causes_}};
    std::list<Watch> watches_;
    std::optional<Failure> first_failure_;  // a known one only if there is no other
    std::string missed_;
    bool is_watching_ = false;
    bool has_watched_ = false;
    bool was_late_ = false;  // a step on real servers, so the later ones are not at their times
    bool has_new_failure_ = false;
    bool is_cut_short_ = false;
    const std::size_t first_voters_ =
        parts_.world.committed_configuration().configuration.voters().size();
    bool awaited_voters_ = false;
    std::size_t position_ = 0;
    std::size_t independent_left_ = 0;
    std::size_t single_requests_ = 0;  // that are open; the faults last until they have ended
    bool waiting_ = false;
    bool busy_ = false;                    // with a step that takes time
    Instant reminder_ = Instant::never();  // the earliest reminder that is scheduled
    Instant previous_done_;
    Instant condition_since_;
    bool condition_started_ = false;
    Duration patience_;                     // how long the present condition may take
    Progress progress_;                     // when that was last set
    std::map<std::string, Instant> marks_;  // by name; the last one also without a name
};

}  // namespace wavetank
