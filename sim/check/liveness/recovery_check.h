// After the faults have ended, the cluster must work again. This checks it in phases, each with a
// time limit (LivenessSetup), and makes the operations and requests that the phases need.
// A limit that the user has written is hard. Any other starts again at each progress (slow_work.h).
// If its timeouts are unknown or too short for an election, a cluster is only late when it misses
// that, and fails when it is stuck.
//
// With an upgrade, each member that still runs the old library then restarts under load, and all
// phases are repeated before the next one does.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/check/liveness/client_limits.h"
#include "sim/check/liveness/retry_loops.h"
#include "sim/check/liveness/service_probe.h"
#include "sim/check/liveness/slow_work.h"
#include "sim/fault/faults.h"
#include "sim/observe/checks.h"
#include "sim/observe/findings.h"
#include "sim/record/oracles.h"
#include "sim/record/run_record.h"
#include "sim/setup/setup.h"
#include "sim/timeline/operator_requests.h"
#include "sim/timeline/questions.h"

namespace wavetank {

class RecoveryCheck {
 public:
    static constexpr Duration kPoll = milliseconds(5);
    // What the cluster has not done in time.
    struct Stall {
        std::string what;
        Subject subject;
        std::string_view rule = kLivenessRule;
        std::string_view doubt = {};  // if not empty, it is no failure, and `what` continues this
    };
    // All must outlive this object.
    struct Parts {
        const Setup& setup;
        uint64_t seed;
        World& world;
        Agenda& agenda;
        Faults& faults;
        Clients& clients;
        const Questions& questions;
        OperatorRequests& requests;
        const Findings& findings;
        // Called when the members are equal, before the requests of the last phases.
        std::function<void()> on_caught_up;
        std::function<void()> on_upgrade;            // called before each restart
        std::function<bool()> have_workloads_ended;  // the user's own; it tells them to end
        // Called once; without a stall if the cluster has recovered.
        std::function<void(std::optional<Stall>)> on_end;
    };
    explicit RecoveryCheck(Parts parts) : parts_(std::move(parts)) {}

    // Requires that all faults have ended.
    void begin();
    bool is_size_refused() const { return service_ && service_->is_size_refused(); }
    bool has_left_out_reads() const { return service_ && service_->has_left_out_reads(); }
    bool has_excused_a_wait() const { return has_excused_; }
    // The first default limit that it has missed without being stuck; or empty.
    const std::string& late() const { return late_; }
    // Why a bare majority has not served a client; empty if it has.
    const std::string& bare_majority_skipped() const { return bare_majority_skipped_; }
    // Adds the checks that depend on what the system promises.
    void list_checks(Checks& checks) const;
    // What the present phase still lacks.
    std::string missing() const { return with_what_repeats(stall()).what; }

 private:
    enum class Phase : uint8_t {
        Majority,   // a bare majority must serve a client, with LivenessSetup::bare_majority_first
        Leader,     // then a leader must be elected
        Commit,     // then an operation answered, and a joint configuration left
        ReadBack,   // then all keys read, with WorkloadSetup::new_keys_every
        Workloads,  // then the user's workloads end, which has a time limit of its own
        CatchUp,    // then all members equal, also replaced ones
        Resend,     // the same again, if only a client that must send its request again is late
        Service,    // then each kind of request answered
        Operator,   // then the operator's requests must succeed
        Rest,       // then all members equal again
        Upgrade,    // a member has restarted with the new library, and the clients run
    };
    // False if it is not due, or cannot be tested.
    bool begin_bare_majority();
    void poll();
    void follow_loops();
    Instant deadline(Duration least = {}) const;
    bool has_failed();
    bool upgrade_next_member();
    bool only_clients_are_late() const;
    bool majority_phase_done();
    bool phase_done();
    // False after the last phase.
    bool begin_next_phase();
    // `given` is the limit of the scenario on which this one is based, if there is any.
    void enter(Phase phase, Duration limit, const std::optional<Duration>& given);
    void enter_service();
    // Null if they must succeed.
    const char* why_no_admin_requests() const;
    void write_if_needed();
    // The first member that has sent nothing to another one in this phase; zero if there is none.
    ServerId silent_member() const;
    Stall stall() const;
    Stall failure() const;  // after has_failed
    Stall with_what_repeats(Stall stall) const;
    bool is_known(const Stall& stall) const;

    const Parts parts_;
    Setup setup_ = in_recovery(parts_.setup);
    RecoveryLimits limits_ = recovery_limits(setup_);
    const ServiceJudge::Setup service_limits_ = service_of(setup_);
    World& world_ = parts_.world;
    Faults& faults_ = parts_.faults;
    Clients& clients_ = parts_.clients;
    const Questions& questions_ = parts_.questions;
    const Capabilities can_ = world_.node(0).capabilities();
    const bool elects_in_known_time_ = can_.known_timeouts && leaders_can_win(setup_);
    Phase phase_ = Phase::Leader;
    Instant began_;
    Instant repaired_;  // slow disks have finished the writes that began before the recovery
    Instant entered_;   // the limit of the phase counts from here
    Instant entered_before_trial_;  // see follow_loops
    Duration phase_time_;
    bool is_hard_ = false;
    bool is_late_ = false;
    std::string late_;
    std::size_t earlier_requests_ = 0;  // of the operator, before this phase
    bool is_majority_due_ = setup_.liveness.bare_majority_first;
    std::function<void()> end_minority_faults_;
    std::string bare_majority_skipped_ = "the run has ended before";  // why; empty if it has served
    SlowWork slow_work_{setup_.options.election_timeout_min};
    RetryLoops loops_{setup_, world_};
    bool has_excused_ = false;
    Instant next_write_;        // see write_if_needed
    uint64_t commit_seen_ = 0;  // by its last call
    std::size_t keys_unread_ = 0;
    std::optional<ServiceProbe> service_;
    std::pair<std::size_t, uint32_t> service_progress_;  // requests left, and small writes
};

}  // namespace wavetank
