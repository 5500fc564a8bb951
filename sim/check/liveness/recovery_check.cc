// Polls, because any event may complete a phase.
#include "sim/check/liveness/recovery_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/check/liveness/recovery_time.h"
#include "sim/record/check_reasons.h"
#include "sim/world/members.h"

namespace wavetank {

constexpr std::string_view kStillSlow = "the recovery still waits for slow links or disks: ";
constexpr std::string_view kEndedByLoop =
    "a retry loop has ended the run early; without a change, it would fail with: ";
constexpr std::string_view kHidesCatchingUp =
    "the members seem to have caught up, but one still marks its state as half changed. In Go, "
    "copy the state and the log in the method Watch (docs/go.md). By the last whole states, ";
constexpr std::string_view kHidesLeader =
    "a write is answered, but no line shows a leader; does the server flush each line? By its "
    "lines, there is ";

void RecoveryCheck::begin() {
    began_ = world_.now();
    clients_.run(false);
    // The probe leaves its usual key, so that its first write is never overwritten.
    if (!setup_.system.upgrade.empty()) clients_.read_all_again();
    if (setup_.liveness.fast_links_and_disks) faults_.set_qualities(setup_.network, setup_.disk);
    repaired_ = std::max(began_, questions_.disks_slow_until());
    // A written limit is for the cluster without faults, so it is judged before the new ones.
    const LivenessSetup& given = setup_.liveness;
    if (given.leader_within || given.commit_within || !begin_bare_majority())
        enter(Phase::Leader, limits_.leader_within, given.leader_within);
    poll();
}

bool RecoveryCheck::begin_bare_majority() {
    if (!std::exchange(is_majority_due_, false)) return false;
    bare_majority_skipped_ = service_limits_.unlimited_because;
    if (!bare_majority_skipped_.empty()) return false;
    end_minority_faults_ = faults_.leave_bare_majority();
    bare_majority_skipped_ = end_minority_faults_ ? "" : "no voter could be spared";
    if (!end_minority_faults_) return false;
    clients_.forget_probe();
    const RecoveryLimits usual = default_limits(setup_);
    enter(Phase::Majority,
          std::max({usual.leader_within + usual.commit_within, limits_.leader_within,
                    limits_.commit_within}),
          std::nullopt);
    return true;
}

// A membership change that was under way may take the majority away.
bool RecoveryCheck::majority_phase_done() {
    if (clients_.probe_answered()) return true;
    clients_.start_probe();
    if (questions_.majority_healthy() &&
        (world_.now() < deadline() || a_leader_is_possible(world_))) {
        return false;
    }
    bare_majority_skipped_ = kNoLeaderIsPossible;
    return true;
}

void RecoveryCheck::poll() {
    while (phase_done()) {
        if (!begin_next_phase()) return parts_.on_end(std::nullopt);
    }
    if (phase_ == Phase::Workloads) {
        began_ = world_.now();
        return parts_.agenda.at(began_ + std::max(kPoll, failover_time(setup_) / 20),
                                [this] { poll(); });
    }
    if (phase_ == Phase::CatchUp && only_clients_are_late()) {
        enter(Phase::Resend, limits_.caught_up_within, setup_.liveness.caught_up_within);
        entered_ = began_ + setup_.workload.request_timeout;
    }
    slow_work_.follow(world_, world_.now());
    follow_loops();
    if (has_failed()) return parts_.on_end(failure());
    if (loops_.outgrows_delay() && !loops_.words().empty()) {
        Stall found = with_what_repeats(stall());
        if (!is_known(stall())) found.doubt = kEndedByLoop;
        return parts_.on_end(std::move(found));
    }
    has_excused_ |= world_.now() >= std::max(entered_, repaired_) + phase_time_;
    // The limit of a later phase may be far longer than this, too.
    constexpr int64_t kPatience = 50;  // times the default limit for catching up
    const Duration cap = std::max(default_limits(setup_).caught_up_within * kPatience,
                                  setup_.liveness.stuck_after.value_or(Duration()) * 4);
    if (has_excused_ && !is_hard_ && world_.now() > began_ + cap) {
        Stall found = stall();
        found.doubt = kStillSlow;
        return parts_.on_end(std::move(found));
    }
    // With long timeouts, most events would be polls.
    const Duration pause = std::max(kPoll, setup_.options.election_timeout_min / 40);
    const Instant end = is_late_ ? Instant::never() : deadline();
    parts_.agenda.at(std::min(world_.now() + pause, end), [this] { poll(); });
}

// The delay of a loop may be why the phase is late, so that gets its time again on the scenario's
// own links. If the loop outlasts its trial, the limit counts from the loop's beginning instead.
void RecoveryCheck::follow_loops() {
    loops_.follow(!is_hard_);
    if (const std::optional<Instant> since = loops_.end_trial()) {
        entered_ = std::max(entered_before_trial_, *since);
    } else if (world_.now() >= deadline() && loops_.has_delayed() && !is_known(stall())) {
        loops_.begin_trial(written_bytes(clients_.history()));
        entered_before_trial_ = std::exchange(entered_, world_.now());
    }
}

bool RecoveryCheck::has_failed() {
    if (world_.now() < deadline()) return false;
    if (is_hard_ || elects_in_known_time_ || phase_ == Phase::Majority) return true;
    if (world_.now() >= deadline(stuck_time(setup_))) return true;
    if (std::exchange(is_late_, true)) return false;
    if (late_.empty()) late_ = stall().what;
    return is_known(stall());
}

RecoveryCheck::Stall RecoveryCheck::failure() const {
    Stall found = with_what_repeats(stall());
    const bool awaits_members =
        phase_ == Phase::CatchUp || phase_ == Phase::Resend || phase_ == Phase::Rest;
    if (awaits_members && can_.shows_state && clients_.quiet() && questions_.hides_catching_up()) {
        found.doubt = kHidesCatchingUp;
    } else if (phase_ == Phase::Leader && clients_.probe_answered()) {
        found.doubt = kHidesLeader;
    } else if (!is_hard_ && !is_known(stall()) &&
               may_hide_transfer(setup_, world_, clients_.history())) {
        found.doubt = kStillSlow;
        found.what += "; a large snapshot may be arriving; write liveness { stuck_after: \"10m\" }";
    }
    return found;
}

// When the present phase is late, if it has at least this time. Nothing extends a written limit.
Instant RecoveryCheck::deadline(Duration least) const {
    if (is_hard_) return entered_ + phase_time_;
    // Elections and a client's search for the leader explain a wait.
    const bool may_elect =
        phase_ != Phase::CatchUp && phase_ != Phase::Resend && phase_ != Phase::Rest;
    const Duration own = std::max(phase_time_, least);
    const Duration time = std::max(own, may_elect ? service_limits_.limit : Duration());
    return std::max(std::max(entered_, repaired_) + time, slow_work_.explains_until(own));
}

// The members have met their limit. A client that has not yet sent its lost request again is no
// fault of the cluster.
bool RecoveryCheck::only_clients_are_late() const {
    return world_.now() >= deadline() && !clients_.quiet() &&
           began_ + setup_.workload.request_timeout > entered_ &&
           (!can_.shows_state || questions_.all_caught_up());
}

bool RecoveryCheck::phase_done() {
    if (phase_ == Phase::Workloads) return parts_.have_workloads_ended();
    // Without clients, only a leader can be seen.
    if (!can_.serves_clients)
        return phase_ != Phase::Leader || !can_.shows_state || current_leader(world_).has_value();
    switch (phase_) {
        case Phase::Majority:
            return majority_phase_done();
        case Phase::Leader:
            // An executable may have a leader whose lines are still in a buffer.
            if (setup_.system.is_executable() && world_.now() > entered_ + phase_time_ / 2 &&
                !clients_.probe_answered())
                clients_.start_probe();
            return !can_.shows_state || current_leader(world_).has_value();
        case Phase::Commit:
            if (!clients_.probe_answered()) clients_.start_probe();
            return clients_.probe_answered() && !questions_.change_half_done();
        case Phase::ReadBack:
            // There may be many keys, so the limit is for each of them.
            if (std::exchange(keys_unread_, clients_.keys_unread()) > clients_.keys_unread()) {
                enter(phase_, limits_.commit_within, setup_.liveness.commit_within);
            }
            return clients_.read_back();
        case Phase::Service: {
            const std::size_t left = service_.value().advance();
            const std::pair progress(left, service_.value().small_writes());
            if (std::exchange(service_progress_, progress) != progress) enter_service();
            return left == 0;
        }
        case Phase::Operator:
            // A new leader may refuse changes until it has committed an entry of its term.
            if (can_.may_wait_for_write && world_.now() >= next_write_) {
                clients_.start_probe();
                next_write_ = world_.now() + setup_.options.election_timeout_max;
            }
            return parts_.requests.done();
        case Phase::Upgrade:
            return world_.now() >= began_;
        case Phase::Workloads:
        case Phase::CatchUp:
        case Phase::Resend:
        case Phase::Rest:
            break;
    }
    if (const ServerId silent = silent_member()) {
        // Some Rafts are silent while they are idle.
        if (world_.now() < next_write_) return false;
        clients_.start_probe(silent);
        next_write_ = world_.now() + setup_.options.election_timeout_max;
        return false;
    }
    if (!can_.shows_state) return clients_.quiet();
    if (can_.may_wait_for_write) write_if_needed();
    return questions_.at_rest() && !faults_.replacing();
}

void RecoveryCheck::enter(Phase phase, Duration limit, const std::optional<Duration>& given) {
    phase_ = phase;
    phase_time_ = limit;
    entered_ = world_.now();
    is_hard_ = given.has_value();
    is_late_ = false;
    earlier_requests_ = faults_.requests().size();
    loops_.start_again();
    next_write_ = world_.now() + setup_.options.election_timeout_max;
}

bool RecoveryCheck::begin_next_phase() {
    const LivenessSetup& given = setup_.liveness;
    const Duration round_trip = slowest_round_trip(setup_).total();
    switch (phase_) {
        case Phase::Majority:
            end_minority_faults_();
            [[fallthrough]];
        case Phase::Upgrade:
            clients_.run(false);
            clients_.forget_probe();
            enter(Phase::Leader, limits_.leader_within, given.leader_within);
            return true;
        case Phase::Leader:
            enter(Phase::Commit, limits_.commit_within, given.commit_within);
            return true;
        case Phase::Commit:
            if (begin_bare_majority()) return true;
            enter(Phase::ReadBack, setup_.workload.operation_timeout + limits_.commit_within,
                  given.commit_within);
            return true;
        case Phase::ReadBack:
            phase_ = Phase::Workloads;
            return true;
        case Phase::Workloads:
            enter(Phase::CatchUp, limits_.caught_up_within, given.caught_up_within);
            // Otherwise the disks have told who is a member, even if all servers were down.
            if (!can_.shows_core) faults_.start_members();
            return true;
        case Phase::CatchUp:
        case Phase::Resend:
            parts_.on_caught_up();
            service_.emplace(setup_, world_, clients_, parts_.seed);
            enter_service();
            return true;
        case Phase::Service:
            if (why_no_admin_requests() == nullptr) {
                // One transfer and two membership changes. An election may follow each of them.
                const Duration least =
                    can_.shows_core
                        ? Duration()
                        : given.stuck_after.value_or(default_limits(setup_).caught_up_within);
                enter(Phase::Operator, std::max(recovery_time(setup_) * 3, least), std::nullopt);
                return true;
            }
            [[fallthrough]];
        case Phase::Operator:
            // The slowest member must still store what the recovery itself has written.
            enter(Phase::Rest, limits_.caught_up_within + round_trip * 2, given.caught_up_within);
            return true;
        case Phase::Rest:
            break;
    }
    return upgrade_next_member();
}

// A written limit is for the faults of the scenario, so here it only adds patience.
bool RecoveryCheck::upgrade_next_member() {
    for (const ServerId id : present_configuration(world_).all()) {
        const uint32_t position = id.value() - 1;
        if (setup_.system.upgrade.empty() || world_.node(position).starts() != 1) continue;
        parts_.on_upgrade();
        setup_.liveness = {.stuck_after =
                               std::max({stuck_time(setup_), limits_.leader_within,
                                         limits_.commit_within, limits_.caught_up_within})};
        limits_ = recovery_limits(setup_);
        world_.trace({TraceKind::Fault, id, {}}, "is restarted for the upgrade");
        world_.crash(position);
        world_.start(position);
        clients_.read_all_again();
        clients_.run(true);
        began_ = world_.now() + setup_.options.election_timeout_max * 3;
        enter(Phase::Upgrade, limits_.leader_within + (began_ - world_.now()), std::nullopt);
        return true;
    }
    return false;
}

// A short commit_within is meant for the first answer, which needs no certain server. Servers that
// show no indexes may not have caught up yet.
void RecoveryCheck::enter_service() {
    const Duration usual = default_limits(setup_).commit_within;
    const Duration catching_up = can_.shows_indexes ? Duration() : limits_.caught_up_within;
    enter(Phase::Service, std::max(limits_.commit_within, usual) + catching_up,
          limits_.commit_within >= usual ? setup_.liveness.commit_within : std::nullopt);
}

const char* RecoveryCheck::why_no_admin_requests() const {
    if (!can_.simulated || !can_.admin_requests) return "";
    if (!can_.completes_admin_requests) {
        return can_.own_clocks
                   ? "the library does not declare WT_COMPLETES_ORDERS in wavetank_traits"
                   : "the adapter does not set wavetank.CompletesOrders";
    }
    if (!can_.shows_state) return "the servers do not show their roles";
    if (!every_server_can_win(setup_)) return "some servers are too slow to win an election";
    return has_time_to_spare(setup_) ? nullptr : kLittleTimeToSpare;
}

void RecoveryCheck::list_checks(Checks& checks) const {
    if (setup_.liveness.bare_majority_first) {
        checks.made_if(bare_majority_skipped_.empty(), "the service of a bare majority",
                       bare_majority_skipped_);
    }
    if (!can_.serves_clients) {
        checks.skipped("that the servers serve again and catch up", "there are no clients");
    } else if (!can_.shows_indexes) {
        checks.skipped("that every server catches up", "the servers do not show their indexes");
    }
    const char* why = why_no_admin_requests();
    if (why == nullptr || *why == '\0') return;
    const CheckReason reason = can_.completes_admin_requests ? CheckReason::Other
                               : can_.own_clocks             ? CheckReason::OrdersNotPromised
                                                             : CheckReason::OrdersNotPromisedInGo;
    checks.skipped("admin requests after the recovery", why, reason);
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

// Each member of a Raft answers its leader. A refusal to a client shows less, because it may come
// from another thread or program. Two phases ask for this, so a greeting at the start is too
// little.
ServerId RecoveryCheck::silent_member() const {
    if (!can_.shows_life || world_.servers() == 1) return {};
    for (const ServerId id : present_configuration(world_).all()) {
        if (world_.node(id.value() - 1).last_message() < entered_) return id;
    }
    return {};
}

RecoveryCheck::Stall RecoveryCheck::stall() const {
    const RecoveryLimits& owed = limits_;
    std::string what;
    Subject subject;
    if (phase_ == Phase::Majority) {
        subject.add(clients_.probe());
        return {"no client is served within " + to_string(phase_time_) +
                    ", although a majority works and is connected",
                std::move(subject), kServiceRule};
    }
    if (phase_ == Phase::Leader) {
        what = fmt::format("no leader {} after the faults stopped", to_string(owed.leader_within));
    } else if (phase_ == Phase::Commit && clients_.probe_answered()) {
        what = "the configuration is still joint after " + to_string(owed.commit_within);
    } else if (phase_ == Phase::Commit) {
        const bool has_leader = can_.shows_state && current_leader(world_);
        what = fmt::format("the {} answered no client operation within {}{}",
                           has_leader ? "leader" : "cluster", to_string(owed.commit_within),
                           can_.shows_state && !has_leader ? ", and has no leader" : "");
        subject.add(clients_.probe());
    } else if (phase_ == Phase::ReadBack) {
        what = fmt::format("{} keys cannot be read within {}", clients_.keys_unread(),
                           to_string(owed.commit_within));
        subject.add(clients_.probe());
    } else if (phase_ == Phase::Service) {
        what = service_.value().missing() + " within " + to_string(phase_time_);
        subject.add(clients_.probe());
    } else if (phase_ == Phase::Operator) {
        what = fmt::format("{}, {} after the operator's first request", parts_.requests.missing(),
                           to_string(phase_time_));
    } else if (const ServerId silent = silent_member()) {
        what = fmt::format("server {} has sent nothing to another server within {}", silent.value(),
                           to_string(owed.caught_up_within));
        subject.add(silent);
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
    if (phase_ == Phase::Service) what += service_.value().advice();
    return {std::move(what), std::move(subject)};
}

bool RecoveryCheck::is_known(const Stall& stall) const {
    const Stall found = with_what_repeats(stall);
    return parts_.findings.expects(found.rule, found.what);
}

// The words of the phase stay in the first line, because known failures match them.
RecoveryCheck::Stall RecoveryCheck::with_what_repeats(Stall stall) const {
    if (const std::string loop = loops_.words(); !loop.empty()) stall.what += "; " + loop;
    if (phase_ != Phase::Operator && !faults_.replacing()) return stall;
    const auto request = faults_.requests().repeated_since(earlier_requests_);
    if (!request) return stall;
    stall.what = request->words + ": " + stall.what;
    if (request->is_refused && questions_.all_caught_up()) stall.subject.add(ClientId());
    return stall;
}

}  // namespace wavetank
