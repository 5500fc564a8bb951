// Polls, because any event may complete a phase.
#include "sim/run/recovery_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/run/client_limits.h"
#include "sim/run/recovery_time.h"
#include "sim/timeline/timeline_advice.h"
#include "sim/world/members.h"

namespace wavetank {

void RecoveryCheck::begin() {
    began_ = world_.now();
    clients_.run(false);
    const Instant mended = std::max(world_.now(), questions_.disks_slow_until());
    phase_time_ = setup_.liveness.leader_within;
    phase_limit_ = mended + phase_time_;
    poll();
}

void RecoveryCheck::poll() {
    while (phase_done()) {
        if (!begin_next_phase()) return parts_.on_end(std::nullopt);
    }
    // A client that has not yet sent its lost request again is no fault of the cluster.
    const Instant repeated = began_ + setup_.workload.request_timeout;
    if (world_.now() >= phase_limit_ && phase_ == Phase::CatchUp && !clients_.quiet() &&
        (!can_.shows_state || questions_.all_caught_up())) {
        phase_limit_ = std::max(phase_limit_, repeated + setup_.liveness.caught_up_within);
    }
    slow_work_.follow(world_, world_.now());
    if (world_.now() >= phase_limit_) {
        phase_limit_ = has_default_limit() ? slow_work_.explains_until(phase_time_) : Instant();
        if (world_.now() >= phase_limit_) return parts_.on_end(stall());
        has_excused_ = true;
    }
    // The limit of a later phase may be far longer than this, too.
    constexpr int64_t kPatience = 50;  // times the default limit for catching up
    if (has_excused_ &&
        world_.now() > began_ + default_liveness(setup_).caught_up_within * kPatience) {
        Stall found = stall();
        found.is_slow = true;
        return parts_.on_end(std::move(found));
    }
    // With long timeouts, most events would be polls.
    const Duration pause =
        std::min(setup_.options.election_timeout_min / 40, phase_limit_ - world_.now());
    parts_.agenda.at(world_.now() + std::max(kPoll, pause), [this] { poll(); });
}

bool RecoveryCheck::phase_done() {
    switch (phase_) {
        case Phase::Leader:
            return !can_.shows_state || current_leader(world_).has_value();
        case Phase::Commit:
            if (!clients_.probe_answered()) clients_.start_probe();
            return clients_.probe_answered() && !questions_.change_half_done();
        case Phase::ReadBack:
            // There may be many keys, so the limit is for each of them.
            if (std::exchange(keys_unread_, clients_.keys_unread()) > clients_.keys_unread()) {
                phase_limit_ = world_.now() + setup_.liveness.commit_within;
            }
            return clients_.read_back();
        case Phase::Service: {
            const std::size_t left = service_.value().advance();
            if (std::exchange(requests_left_, left) != left) enter(phase_, time_for_a_request());
            return left == 0;
        }
        case Phase::Operator:
            return parts_.requests.done();
        case Phase::CatchUp:
        case Phase::Rest:
            break;
    }
    if (!can_.shows_state) return clients_.quiet();
    if (can_.may_wait_for_write) write_if_needed();
    return questions_.at_rest() && !faults_.replacing();
}

void RecoveryCheck::enter(Phase phase, Duration limit) {
    phase_ = phase;
    phase_time_ = limit;
    phase_limit_ = world_.now() + limit;
}

// Any other limit was chosen for this scenario, with its links and disks.
bool RecoveryCheck::has_default_limit() const {
    const auto limit = phase_ == Phase::Leader ? &LivenessSetup::leader_within
                       : phase_ == Phase::CatchUp || phase_ == Phase::Rest
                           ? &LivenessSetup::caught_up_within
                           : &LivenessSetup::commit_within;
    return setup_.liveness.*limit == default_liveness(setup_).*limit;
}

bool RecoveryCheck::begin_next_phase() {
    const LivenessSetup& owed = setup_.liveness;
    switch (phase_) {
        case Phase::Leader:
            enter(Phase::Commit, owed.commit_within);
            return true;
        case Phase::Commit:
            enter(Phase::ReadBack, setup_.workload.operation_timeout + owed.commit_within);
            return true;
        case Phase::ReadBack:
            enter(Phase::CatchUp, owed.caught_up_within);
            next_write_ = world_.now() + setup_.options.election_timeout_max;
            // Otherwise the disks have told who is a member, even if all servers were down.
            if (!can_.shows_core) faults_.start_members();
            return true;
        case Phase::CatchUp:
            parts_.on_caught_up();
            service_.emplace(setup_, world_, clients_, parts_.seed);
            enter(Phase::Service, time_for_a_request());
            return true;
        case Phase::Service:
            if (can_.guards_admin_requests && every_server_can_win(setup_)) {
                // One transfer and two membership changes. An election may follow each of them.
                enter(Phase::Operator, recovery_time(setup_) * 3);
                return true;
            }
            [[fallthrough]];
        case Phase::Operator:
            // The slowest member must still store what the recovery itself has written.
            enter(Phase::Rest, owed.caught_up_within + slowest_exchange(setup_) * 2);
            next_write_ = world_.now() + setup_.options.election_timeout_max;
            return true;
        case Phase::Rest:
            break;
    }
    return false;
}

// A short commit_within is meant for the first answer, which needs no certain server. Servers that
// show no state may not have caught up yet.
Duration RecoveryCheck::time_for_a_request() const {
    const LivenessSetup& owed = setup_.liveness;
    return std::max(owed.commit_within, default_liveness(setup_).commit_within) +
           (can_.shows_state ? Duration() : owed.caught_up_within);
}

// A client writes again if the cluster has waited for that during a whole election timeout. Such a
// leader may also refuse membership changes until it has committed an entry of its term. Members
// that are only behind get no help: they must catch up by themselves.
void RecoveryCheck::write_if_needed() {
    const uint64_t commit = questions_.answer(Metric::Commit, false);
    const bool stands = std::exchange(commit_seen_, commit) == commit && clients_.quiet();
    const bool waits = stands && (questions_.needs_a_write() || faults_.replacing());
    if (waits && world_.now() < next_write_) return;
    if (waits) clients_.start_probe();
    next_write_ = world_.now() + setup_.options.election_timeout_max;
}

RecoveryCheck::Stall RecoveryCheck::stall() const {
    const LivenessSetup& owed = setup_.liveness;
    std::string what;
    Subject subject;
    if (phase_ == Phase::Leader) {
        what = fmt::format("no leader {} after the faults stopped", to_string(owed.leader_within));
    } else if (phase_ == Phase::Commit && clients_.probe_answered()) {
        what = "the configuration is still joint after " + to_string(owed.commit_within);
    } else if (phase_ == Phase::Commit) {
        what = fmt::format("the {} answered no client operation within {}",
                           can_.shows_state ? "leader" : "cluster", to_string(owed.commit_within));
        subject.add(clients_.probe());
    } else if (phase_ == Phase::ReadBack) {
        what = fmt::format("{} keys cannot be read within {}", clients_.keys_unread(),
                           to_string(owed.commit_within));
        subject.add(clients_.probe());
    } else if (phase_ == Phase::Service) {
        what = service_.value().missing() + " within " + to_string(time_for_a_request());
        subject.add(clients_.probe());
    } else if (phase_ == Phase::Operator) {
        what = fmt::format("{}, {} after the operator's first request", parts_.requests.missing(),
                           to_string(recovery_time(setup_) * 3));
    } else if (!can_.shows_state) {
        what = fmt::format("{} operations are still open after {}", clients_.counts().open,
                           to_string(owed.caught_up_within));
    } else if (questions_.at_rest()) {
        what = "the operator could not replace a server within " + to_string(owed.caught_up_within);
    } else {
        what = fmt::format("the members did not become equal within {}: {}{}",
                           to_string(owed.caught_up_within), questions_.unrest(),
                           faults_.replacing() ? "; the operator still replaces a server" : "");
    }
    what += advice_on_no_leader(world_);
    if (phase_ == Phase::Service) what += service_.value().advice();
    return {std::move(what), std::move(subject)};
}

}  // namespace wavetank
