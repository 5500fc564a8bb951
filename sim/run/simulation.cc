// A run: builds the world, and handles the events. It has two parts: the faults, and then the
// recovery (recovery_check.h).
#include "sim/run/simulation.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "core/base/sometimes.h"
#include "sim/check/liveness/client_limits.h"
#include "sim/check/liveness/recovery_time.h"
#include "sim/check/liveness/slow_work.h"
#include "sim/check/liveness/standstill.h"
#include "sim/check/liveness/throughput_check.h"
#include "sim/fault/majority/rounds.h"
#include "sim/record/check_reasons.h"
#include "sim/run/simulation_impl.h"
#include "sim/setup/limits.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"
#include "sim/setup/systems.h"

namespace wavetank {
namespace {

// Beyond this, sums of times could overflow.
constexpr Instant kEndOfTime = Instant{} + kRunMax * 2;
constexpr Duration kWaitForFaultsMax = seconds(60);

// A patient client asks for the status of servers, and trusts a leader to step down when it must.
Setup with_possible_clients(Setup setup) {
    setup.workload.patient &= setup.system.can().shows_leader;
    return setup;
}

StormWatch::Cluster storm_cluster_of(const Setup& setup) {
    StormWatch::Cluster cluster{setup.servers, setup.options.heartbeat_interval};
    for (const OptionsSetup& own : setup.server_options) {
        cluster.heartbeat = std::min(cluster.heartbeat, own.options.heartbeat_interval);
    }
    for (const InitialState& initial : setup.initial) {
        cluster.entries = std::max<uint64_t>(cluster.entries, initial.log.size());
    }
    return cluster;
}

}  // namespace

Simulation::Impl::Impl(const Setup& setup, uint64_t seed, const RunOptions& options)
    : setup_(with_possible_clients(setup)),
      hosted_(HostedSystem::open({.library = setup.system.library,
                                  .executable = setup.system.executable,
                                  .upgrade = setup.system.upgrade,
                                  .exports = setup.system.exports,
                                  .traits = setup.system.traits,
                                  .facts = options.executable},
                                 seed)),
      seed_(seed),
      options_(options),
      judge_(setup_, findings_, availability_),
      world_(world_setup(setup, hosted_.get(), options.real), seed,
             options.observer != nullptr ? options.observer
             : setup.oracles             ? &judge_
                                         : nullptr,
             options.trace),
      clients_(world_, setup_.workload, extra_clients_for(setup), setup.oracles ? &judge_ : nullptr,
               probe_timeout(setup)),
      timeline_({world_,
                 agenda_,
                 faults_,
                 clients_,
                 questions_,
                 findings_,
                 backups_,
                 timing_,
                 meter_,
                 effects_,
                 {setup.options.heartbeat_interval, longest_election_timeout(setup) * 2,
                  recovery_time(setup)},
                 setup.beyond_limit,
                 &nemesis_,
                 stuck_time(setup),
                 [this] {
                     return may_hide_transfer(setup_, world_, clients_.history())
                                ? Instant::never()
                                : slow_work_.explains_until(stuck_time(setup_));
                 }},
                setup.timeline),
      storm_watch_(world_.network(), storm_cluster_of(setup_)) {
    findings_.tell(options.on_finding);
    findings_.count_inputs_with(&world_.inputs());
    findings_.expect(setup.known_failures);
    if (options.faults != nullptr) faults_.drawn().keep_steps();
    judge_.attach(world_, clients_.history());
    world_.set_answer_filter(options.answers);
    reset_sometimes();
    if (setup.operator_pause) faults_.set_operator_pause(*setup.operator_pause);
    apply_link_setups();
    set_distances(setup_, &world_.network());
    clients_.warm_up_until(Instant{} + setup_.measure.warmup);
    clients_.time_with(&meter_);
    timing_.attach(world_, agenda_);
    begin();
}

void Simulation::Impl::begin() {
    world_.start_all();
    if (commands_ != nullptr && set_up()) return;
    clients_.start();
    begin_faults();
}

void Simulation::Impl::begin_faults() {
    began_ = world_.now();
    if (setup_.nemesis) make_nemesis();
    const bool has_rounds = setup_.nemesis && setup_.nemesis->majority_rounds > 0;
    if (!has_rounds) begin_duration();
    const Step* transfer = !can_.transfers ? step_with_transfers(setup_) : nullptr;
    if (transfer != nullptr) {
        cut_short(transfer->label + ": the system does not support leadership transfers");
        return;
    }
    if (const std::string need = unmet_need_of_questions(setup_); !need.empty()) {
        cut_short("the scenario needs " + need);
        return;
    }
    if (has_rounds) begin_rounds();
    timeline_.start();
}

void Simulation::Impl::make_nemesis() {
    NemesisSetup nemesis = *setup_.nemesis;
    nemesis.beyond_limit = setup_.beyond_limit;
    nemesis.commands = setup_.system.executable.faults;
    nemesis_.emplace(world_, agenda_, faults_, nemesis);
    // Such a library may refuse to remove one server while another one does not answer.
    if (!setup_.is_from_file && !can_.starts_empty && !can_.completes_admin_requests)
        nemesis_->lose_disks_singly();
    nemesis_->on_period_end([this](Instant from) {
        nemesis_time_.add_period(from, world_.now(), clients_.outages());
        nemesis_time_.elections_won = world_.counts().elections_won;
    });
}

void Simulation::Impl::begin_rounds() {
    const RoundTrip trip = usual_round_trip(setup_);
    // A measured failover includes the time of an answer, so the election timeout may be far less.
    const Duration slow_link = can_.takes_election_timeout
                                   ? setup_.options.election_timeout_min / 10
                                   : std::min(failover_time(setup_) / 20, milliseconds(50));
    nemesis_->start_rounds(
        {.clients = clients_,
         .value_bytes = setup_.workload.value_bytes,
         .socket_buffer_bytes = setup_.socket_buffer_bytes,
         .may_crash = has_disk(setup_.system.executable),
         .survives_kills = setup_.system.library.empty() || setup_.system.is_executable(),
         .exchange = std::max(trip.link * 2 + trip.disk + trip.turns, microseconds(100)),
         .failover = failover_time(setup_),
         .start = setup_.system.times.start,
         .slow_link = slow_link,
         .stuck_after = stuck_time(setup_),
         .no_service_owed = why_majority_owes_no_service(setup_),
         .knows_voters = !setup_.system.is_executable(),
         .on_stuck =
             [this](std::string what) {
                 fail_liveness({std::move(what), {}, kServiceRule});
             },
         .on_doubt = [this](const std::string& what) { cut_short(what); },
         .on_end = [this] { begin_duration(); }});
}

void Simulation::Impl::begin_duration() {
    const Instant latest = Instant{} + (nemesis_ ? setup_.nemesis->wait_for_answer : Duration());
    if (clients_.counts().ok == 0 && can_.serves_clients && world_.now() < latest) {
        const Instant next = std::min(latest, world_.now() + setup_.options.heartbeat_interval);
        return agenda_.at(next, [this] { begin_duration(); });
    }
    if (nemesis_) nemesis_->start(setup_.duration);
    const Instant end = world_.now() + setup_.duration;
    if (options_.duration != nullptr) *options_.duration = end - began_.value();
    agenda_.at(end, [this] { end_of_duration(); });
}

void Simulation::Impl::apply_link_setups() {
    world_.network().plan(setup_.message_faults);
    world_.network().log_to(options_.message_faults);
    for (const LinkSetup& link : setup_.links) {
        for (uint32_t from = 0; from < setup_.servers; ++from) {
            for (uint32_t to = 0; to < setup_.servers; ++to) {
                const bool meant = (!link.from || link.from.value() == from + 1) &&
                                   (!link.to || link.to.value() == to + 1);
                if (from != to && meant) world_.network().set_standing({from, to}, link.quality);
            }
        }
    }
}

bool Simulation::Impl::step() {
    if (phase_ == Phase::Over) return false;
    if (world_.counts().events >= setup_.events_max) {
        give_up(phrase("more than {} events; is there a loop?", uint64_t{setup_.events_max}));
        return false;
    }
    if (!can_.simulated && !await_real_event()) return false;
    const World::Stepped stepped = world_.step();
    if (!stepped.any) {
        give_up("no event is left, because no server has set a timer");
        return false;
    }
    if (stepped.control) {
        findings_.now(world_.counts().events, world_.now());
        agenda_.run(stepped.subject);
    }
    if (timeline_.waiting()) {
        slow_work_.follow(world_, world_.now());
        timeline_.advance();
    }
    if (meter_.looks()) {
        if (faults_.drawn().any()) meter_.on_random_fault();
        meter_.look();
    }
    // Also without oracles: a request ends a turn, and the story of a failure needs the same run.
    if (can_.guards_admin_requests) operator_.look();
    if (timeline_.watching()) timeline_.look();
    if (health_version_ != world_.condition_version()) update_health();
    if (options_.event_digests != nullptr) options_.event_digests->push_back(world_.digest());
    if (options_.events != nullptr) *options_.events = world_.counts().events;
    // The first violation ends the run. Later ones would only follow from it, and could crash the
    // process before the first one is reported.
    if (findings_.ends_run()) phase_ = Phase::Over;
    if (phase_ != Phase::Over) look_at_limits();
    return phase_ != Phase::Over;
}

// Returns false if the run cannot go on.
bool Simulation::Impl::await_real_event() {
    const bool asks = timeline_.waiting() || timeline_.watching() || phase_ != Phase::Faults;
    if (!timing_.problem()) timing_.await_event(asks);
    return real_servers_work();
}

// If they do not, this ends the run.
bool Simulation::Impl::real_servers_work() {
    const std::optional<Timing::Problem> problem = timing_.problem();
    if (!problem) return true;
    if (problem->is_crash) {
        findings_.report(kCrashRule, problem->words);
        phase_ = Phase::Over;
    } else {
        cut_short(problem->words);
    }
    return false;
}

inline void Simulation::Impl::look_at_limits() {
    if (!faults_.unsupported().empty()) {
        return cut_short("the scenario needs what the system does not support: " +
                         faults_.unsupported());
    }
    if (world_.now() > kEndOfTime) return cut_short("the run takes more than 114 years");
    if (world_.counts().events % StormWatch::kEvery == 0) look_at_load();
}

// Only the history shows that a whole store has lost a write. Its servers may then be in a loop,
// and the run would never reach its end. The swarm's histories are cheap to check.
bool Simulation::Impl::judges_history_early(uint64_t events) const {
    constexpr uint64_t kLongRun = 16'384;
    return events >= kLongRun && std::has_single_bit(events) && !can_.uses_our_machine &&
           setup_.oracles && setup_.known_failures.empty() &&
           (!setup_.is_from_file || (nemesis_ && nemesis_->rounds() != nullptr));
}

void Simulation::Impl::look_at_load() {
    const uint64_t events = world_.counts().events;
    if (judges_history_early(events)) (void)judge_.judge_history();  // the end decides the rest
    if (findings_.ends_run()) {
        phase_ = Phase::Over;
        return;
    }
    const Clients::Counts& counts = clients_.counts();
    const uint64_t operations = counts.ok + counts.fail + counts.info;
    if (bytes_of_values(setup_.workload, setup_.servers, operations) > kBytesOfValuesMax) {
        return cut_short(fmt::format(
            "the values of {} operations take more than {} GiB; lower value_bytes or duration",
            operations, kBytesOfValuesMax >> 30));
    }
    const auto alarm = storm_watch_.look(
        {world_.now(), events, world_.under_way(), operations + world_.messages_of_commands()});
    if (!alarm) return;
    // If no server takes part, the steps or the nemesis of the scenario repeat without a pause.
    const ServerId server = alarm->busiest ? alarm->busiest : world_.server_of_next_event();
    if (!alarm->is_storm || !server) return cut_short(alarm->words);
    if (data_explains(*alarm, world_, clients_.history())) {
        return cut_short(alarm->words +
                         "; the servers may be copying their data in tiny pieces; use larger "
                         "pieces, or give links and disks a latency");
    }
    findings_.now(events, world_.now());
    const char* deed = alarm->busiest ? "sends the most messages" : "is woken again and again";
    findings_.report(kProgressRule, alarm->words, {fact(server, "{}", deed)});
    phase_ = Phase::Over;
}

void Simulation::Impl::cut_short(const std::string& why) {
    findings_.unknown(kJudgementRule, why);
    cut_short_ = true;
    phase_ = Phase::Over;
}

void Simulation::Impl::update_health() {
    health_version_ = world_.condition_version();
    effects_.look();
    timeline_.on_conditions();
    availability_.on_health(questions_.majority_healthy(), world_.now());
    if (!setup_.oracles) return;
    judge_.on_conditions(phase_ == Phase::Faults && questions_.clients_can_be_served(),
                         questions_.slowest_drift_ppm());
}

void Simulation::Impl::give_up(const std::string& why) {
    findings_.report(kProgressRule, why, questions_.who_waits());
    phase_ = Phase::Over;
}

// The fault of a disk acts only on later calls, so as the last step it may have had no time.
static bool awaits_last_disk_fault(const Setup& setup, World& world) {
    if (!setup.has_requirements() || setup.timeline.empty()) return false;
    const Step& last = setup.timeline.back();
    const auto is_unmet = [](const auto& each) {
        return each.first.first == RequirementKind::OfStep && !each.second.is_met;
    };
    return last.action && std::holds_alternative<ChangeDisk>(*last.action) &&
           std::ranges::any_of(world.requirements().entries(), is_unmet);
}

// The faults last for `duration`, and at least until the timeline is finished.
void Simulation::Impl::end_of_duration() {
    // Nothing else continues the timeline after a backup or a restore that has failed.
    if (findings_.has_known(kTimelineRule)) timeline_.advance();
    if (timeline_.finished()) effects_.look();
    if (timeline_.finished() && awaits_last_disk_fault(setup_, world_)) {
        agenda_.at(world_.now() + setup_.options.election_timeout_max,
                   [this] { end_of_measuring(); });
    } else if (timeline_.finished()) {
        end_of_measuring();
    } else {
        agenda_.at(world_.now() + RecoveryCheck::kPoll, [this] { end_of_duration(); });
    }
}

// The recovery then waits for the faults to which steps have given a time, unless that is far off.
void Simulation::Impl::end_of_measuring() {
    const bool can_serve = questions_.clients_can_be_served();
    const bool is_calm = can_serve && faults_.ongoing().begun_after(0).empty();
    if (const auto period = setup_.liveness.throughput_period; period && setup_.oracles) {
        const ThroughputRun run{.rate = setup_.workload.rate,
                                .period = *period,
                                .first_fault = faults_.ongoing().first_began(),
                                .end = world_.now(),
                                .is_calm = is_calm,
                                .is_owed = setup_.liveness.owed && !setup_.beyond_limit};
        judge_throughput(clients_.history(), run, findings_);
    }
    meter_.stop(can_serve ? nullptr : effects_.unfinished());
    if (nemesis_) nemesis_->stop();
    const Instant end = effects_.end_of_required_faults(world_.now() + kWaitForFaultsMax);
    if (!setup_.has_requirements() || end <= world_.now()) return heal();
    agenda_.at(end, [this] { heal(); });
}

void Simulation::Impl::heal() {
    if (commands_ != nullptr && !may_heal()) return;
    timeline_.end_of_faults();
    clients_.give_up_single_requests();
    if (!questions_.clients_can_be_served()) clients_.stop_counting_answers();
    effects_.end_of_faults();
    faults_are_over_ = true;
    if (setup_.oracles) judge_.on_conditions(false);
    answered_ = clients_.counts().ok;
    unmet_settings_ = unmet_settings(setup_, world_, findings_);
    unused_settings_ = unused_settings(setup_, world_);
    if (!setup_.liveness.owed && !setup_.beyond_limit) return end_with_checks();
    World::TraceLine line{TraceKind::Fault, {}, {}};
    line.topic = TraceTopic::Recovery;
    world_.trace(std::move(line), "the faults end, and everything is repaired");
    faults_.end_all();
    if (setup_.beyond_limit) {
        // All servers that can start do, and clients continue. Lost entries that were replaced
        // would show now.
        phase_ = Phase::Aftermath;
        agenda_.at(world_.now() + recovery_limits(setup_).leader_within,
                   [this] { end_with_checks(); });
        return;
    }
    phase_ = Phase::Recovery;
    recovery_.begin();
}

// What follows is asked for by the recovery, and not by a step or the nemesis.
void Simulation::Impl::end_of_own_requests() {
    effects_.stop();
    unmet_settings_.append_range(idle_random_faults(setup_, world_, faults_.requests()));
}

void Simulation::Impl::count_recovery() {
    if (!faults_are_over_) return;
    if (!until_operator_) end_of_own_requests();
    drop_used_in_recovery(setup_, world_, &unused_settings_);
    unmet_settings_.append_range(unused_settings_);
}

void Simulation::Impl::end_recovery(std::optional<RecoveryCheck::Stall> stall) {
    if (stall && !stall->doubt.empty()) return cut_short(std::string(stall->doubt) + stall->what);
    recovery_judged_ = true;
    has_stalled_ = stall.has_value();
    if (!stall) return end_with_checks();
    fail_liveness(*std::move(stall));
    phase_ = Phase::Over;
}

void Simulation::Impl::fail_liveness(RecoveryCheck::Stall stall) {
    std::string& what = stall.what;
    const std::string excuse = timing_.excuse("");
    if (!excuse.empty()) return findings_.unknown(stall.rule, what + "; " + excuse);
    for (uint32_t i = 0; i < world_.servers(); ++i)
        what += fmt::format("\nserver {}\n{}", i + 1, world_.node(i).describe());
    findings_.report(stall.rule, what, questions_.who_waits(), std::move(stall.subject));
}

std::optional<std::string> Simulation::Impl::probe(Client::Extra operation) {
    Client& client = clients_.prober();
    client.invoke(std::move(operation));
    while (!client.free() && step()) {
    }
    if (!client.free() || !client.attempt().answered) return std::nullopt;
    return client.attempt().reply;
}

Simulation::Simulation(const Setup& setup, uint64_t seed, const RunOptions& options)
    : impl_(std::make_unique<Impl>(setup, seed, options)) {}
Simulation::~Simulation() = default;

bool Simulation::step() {
    return impl_->step();
}

void Simulation::run_until(uint64_t number) {
    while (impl_->world().counts().events < number && impl_->step()) {
    }
}

uint64_t Simulation::events() const {
    return impl_->world().counts().events;
}
RunRecord Simulation::finish() {
    impl_->count_recovery();
    return impl_->finish();
}

std::string Simulation::describe(ServerId server) const {
    return impl_->world().node(server.value() - 1).describe();
}

Instant Simulation::time_of_next_event() {
    return impl_->world().time_of_next_event();
}

ServerId Simulation::server_of_next_event() {
    return impl_->world().server_of_next_event();
}

std::string Simulation::busiest_link() const {
    return wavetank::busiest_link(impl_->world());
}

std::string Simulation::awaited() const {
    return impl_->awaited();
}

std::string Simulation::await_setup() {
    return impl_->await_setup();
}

const History& Simulation::history() const {
    return impl_->clients().history();
}

uint64_t Simulation::unanswered() const {
    return impl_->clients().counts().info;
}

std::optional<std::string> Simulation::carry_out(const Call& call, ServerId first) {
    return impl_->probe({call, first});
}

std::optional<std::string> Simulation::ask_once(const Call& call, ServerId server,
                                                Duration patience) {
    return impl_->probe({.command = call, .first = server, .patience = patience, .once = true});
}

std::function<bool()> Simulation::inject(const Action& action) {
    return impl_->faults().drawn().inject(action);
}

Instant Simulation::now() const {
    return impl_->world().now();
}

RunRecord run_simulation(const Setup& setup, uint64_t seed, const RunOptions& options) {
    Simulation simulation(setup, seed, options);
    simulation.run_until(UINT64_MAX);
    return simulation.finish();
}

}  // namespace wavetank
