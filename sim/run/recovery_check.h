// After the faults have ended, the cluster must work again. This checks it in phases, each with a
// time limit (LivenessSetup), and makes the operations and requests that the phases need.
// A default limit starts again while the cluster waits for data (slow_work.h).
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sim/fault/faults.h"
#include "sim/record/run_record.h"
#include "sim/run/service_probe.h"
#include "sim/run/slow_work.h"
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
        bool is_slow = false;  // it still waits for data, so it may not be stuck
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
        // Called when the members are equal, before the requests of the last phases.
        std::function<void()> on_caught_up;
        // Called once; without a stall if the cluster has recovered.
        std::function<void(std::optional<Stall>)> on_end;
    };
    explicit RecoveryCheck(Parts parts) : parts_(std::move(parts)) {}

    // Requires that all faults have ended.
    void begin();
    bool is_size_refused() const { return service_ && service_->is_size_refused(); }
    bool has_left_out_reads() const { return service_ && service_->has_left_out_reads(); }
    bool has_excused_a_wait() const { return has_excused_; }

 private:
    enum class Phase : uint8_t {
        Leader,    // a leader must be elected
        Commit,    // then an operation answered, and a joint configuration left
        ReadBack,  // then all keys read, with WorkloadSetup::new_keys_every
        CatchUp,   // then all members equal, also replaced ones
        Service,   // then each kind of request answered
        Operator,  // then the operator's requests must succeed
        Rest,      // then all members equal again
    };
    void poll();
    bool phase_done();
    // False after the last phase.
    bool begin_next_phase();
    void enter(Phase phase, Duration limit);
    bool has_default_limit() const;
    void write_if_needed();
    Duration time_for_a_request() const;
    Stall stall() const;

    const Parts parts_;
    const Setup& setup_ = parts_.setup;
    World& world_ = parts_.world;
    Faults& faults_ = parts_.faults;
    Clients& clients_ = parts_.clients;
    const Questions& questions_ = parts_.questions;
    const Capabilities can_ = world_.node(0).capabilities();
    Phase phase_ = Phase::Leader;
    Instant began_;
    Duration phase_time_;
    Instant phase_limit_;
    SlowWork slow_work_{setup_.options.election_timeout_min};
    bool has_excused_ = false;
    Instant next_write_;        // see write_if_needed
    uint64_t commit_seen_ = 0;  // by its last call
    std::size_t keys_unread_ = 0;
    std::optional<ServiceProbe> service_;
    std::size_t requests_left_ = 0;
};

}  // namespace wavetank
