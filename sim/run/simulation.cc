// A run: builds the world, handles the events, and checks the result. It has two parts: the faults,
// and then the recovery (recovery_check.h).
#include "sim/run/simulation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "core/base/inlining.h"
#include "core/base/sometimes.h"
#include "sim/check/clients/availability.h"
#include "sim/fault/fault_log.h"
#include "sim/fault/nemesis.h"
#include "sim/library/library_libc.h"
#include "sim/library/system_library.h"
#include "sim/network/storm_watch.h"
#include "sim/observe/checks.h"
#include "sim/observe/findings.h"
#include "sim/record/check_reasons.h"
#include "sim/record/oracles.h"
#include "sim/run/client_limits.h"
#include "sim/run/idle_faults.h"
#include "sim/run/judge.h"
#include "sim/run/recovery_check.h"
#include "sim/run/recovery_time.h"
#include "sim/run/run_limits.h"
#include "sim/run/slow_work.h"
#include "sim/run/standstill.h"
#include "sim/run/throughput_check.h"
#include "sim/setup/limits.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"
#include "sim/setup/systems.h"
#include "sim/timeline/meter.h"
#include "sim/timeline/operator_requests.h"
#include "sim/timeline/timeline.h"

namespace wavetank {
namespace {

// Beyond this, sums of times could overflow.
constexpr Instant kEndOfTime = Instant{} + kRunMax * 2;

// Null for an empty path.
std::unique_ptr<SystemLibrary> loaded(const std::string& path, uint64_t seed) {
    if (path.empty()) return nullptr;
    begin_library_run(seed);
    auto library = SystemLibrary::load(path);
    if (library.ok()) return std::move(library.value());
    fmt::print(stderr, "{}\n", library.error().message);
    std::abort();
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

bool tests_without_clients(const Setup& setup) {
    return setup.workload.may_be_unanswered || setup.nemesis || setup.past_entries > 0 ||
           !setup.initial.empty() ||
           std::any_of(setup.timeline.begin(), setup.timeline.end(),
                       [](const Step& step) { return step.when.has_value(); });
}

std::vector<std::string> rule_ids() {
    std::vector<std::string> ids;
    for (const OracleRule& rule : kOracleRules) ids.emplace_back(rule.oracle);
    return ids;
}

class Simulation::Impl {
 public:
    Impl(const Setup& setup, uint64_t seed, const RunOptions& options);

    bool step();
    RunRecord finish();

    World& world() { return world_; }
    const World& world() const { return world_; }
    const Clients& clients() const { return clients_; }

 private:
    enum class Phase : uint8_t {
        Faults,     // timeline and nemesis are active
        Recovery,   // healed: the cluster must work again
        Aftermath,  // healed as far as possible: only safety is checked
        Over,
    };

    void apply_link_setups();
    void start_nemesis();
    bool await_real_event();
    bool real_servers_work();
    void look_at_limits();
    WAVETANK_RARE void look_at_load();
    WAVETANK_RARE void cut_short(const std::string& why);
    void end_of_duration();
    void heal();
    void end_recovery(std::optional<RecoveryCheck::Stall> stall);
    void fail_liveness(RecoveryCheck::Stall stall);
    WAVETANK_RARE void give_up(const std::string& why);
    void update_health();
    std::vector<Check> judge();
    void list_what_was_tested(Checks& checks) const;
    FinalState final_state() const;
    void judge_history(Checks& checks);
    bool decide_by_log();
    void judge_evidence();
    void judge_figures(RunRecord* record);
    void record_notes(RunRecord* record);
    bool is_stuck() const { return has_stalled_ || findings_.has_known(kProgressRule); }

    const Setup setup_;
    const std::unique_ptr<SystemLibrary> library_;  // null: the servers are our own core
    const std::unique_ptr<SystemLibrary> upgrade_;  // null: none
    const uint64_t seed_;
    const RunOptions options_;
    Timing virtual_time_;
    Timing& timing_ = options_.real != nullptr ? *options_.real : virtual_time_;
    FaultLog fault_log_;
    Findings findings_;
    Availability availability_;
    Judge judge_;
    World world_;
    const Capabilities can_ = world_.node(0).capabilities();  // except for files, all have the same
    Agenda agenda_{world_};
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
    RecoveryCheck recovery_{{setup_, seed_, world_, agenda_, faults_, clients_, questions_,
                             operator_,
                             [this] {
                                 until_operator_ = figures();
                                 effects_.stop();
                             },
                             [this](auto stall) { end_recovery(std::move(stall)); }}};
    Backups backups_{{setup_, world_, agenda_, faults_, clients_, findings_, options_.real}};
    Meter meter_{setup_, world_, clients_,
                 options_.figures != nullptr || !setup_.measure.limits.empty()};
    StepEffects effects_{world_, faults_};
    std::optional<Nemesis> nemesis_;
    Timeline timeline_;
    StormWatch storm_watch_{world_.network(), storm_cluster_of(setup_)};
    std::vector<std::string> faults_left_out_ = setup_.system.faults_left_out;
    IdleFaults idle_faults_;  // known when the faults end

    Phase phase_ = Phase::Faults;
    bool faults_are_over_ = false;
    bool cut_short_ = false;        // the run could not go on, but has not failed
    uint64_t answered_ = 0;         // operations with an answer from before the recovery
    bool recovery_judged_ = false;  // it has succeeded or failed
    bool has_stalled_ = false;      // it has failed
    uint64_t health_version_ = UINT64_MAX;
};

Simulation::Impl::Impl(const Setup& setup, uint64_t seed, const RunOptions& options)
    : setup_(setup),
      library_(loaded(setup.system.library, seed)),
      upgrade_(loaded(setup.system.upgrade, ~seed)),
      seed_(seed),
      options_(options),
      judge_(setup_, findings_, availability_),
      world_(world_setup(setup, {library_.get(), upgrade_ ? upgrade_.get() : library_.get()},
                         options.real),
             seed,
             options.observer != nullptr ? options.observer
             : setup.oracles             ? &judge_
                                         : nullptr,
             options.trace),
      clients_(world_, setup.workload, extra_clients_for(setup.timeline),
               setup.oracles ? &judge_ : nullptr, probe_timeout(setup)),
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
                 &nemesis_},
                setup.timeline) {
    findings_.tell(options.on_finding);
    findings_.count_inputs_with(&world_.inputs());
    findings_.expect(setup.known_failures);
    if (options.faults != nullptr || setup.nemesis) faults_.log_to(&fault_log_);
    judge_.attach(world_, clients_.history());
    world_.set_answer_filter(options.answers);
    reset_sometimes();
    if (setup.operator_pause) faults_.set_operator_pause(*setup.operator_pause);
    apply_link_setups();
    set_distances(setup_, &world_.network());
    clients_.warm_up_until(Instant{} + setup_.measure.warmup);
    clients_.time_with(&meter_);
    timing_.attach(world_, agenda_);
    world_.start_all();
    clients_.start();
    if (setup_.nemesis) start_nemesis();
    agenda_.at(Instant{} + setup_.duration, [this] { end_of_duration(); });
    const Step* transfer = !can_.transfers ? step_with_transfers(setup_) : nullptr;
    if (transfer != nullptr) {
        cut_short(transfer->label + ": the system does not support leadership transfers");
        return;
    }
    if (const std::string need = unmet_need_of_questions(setup_); !need.empty()) {
        cut_short("the scenario needs " + need);
        return;
    }
    timeline_.start();
}

void Simulation::Impl::start_nemesis() {
    NemesisSetup nemesis = *setup_.nemesis;
    nemesis.beyond_limit = setup_.beyond_limit;
    if (!can_.transfers && std::exchange(nemesis.transfer, 0) > 0) {
        faults_left_out_.emplace_back("transfer");
    }
    nemesis_.emplace(world_, agenda_, faults_, nemesis);
    nemesis_->start();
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
    if (timeline_.waiting()) timeline_.advance();
    if (meter_.looks()) {
        if (fault_log_.size() > 0) meter_.on_random_fault();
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

void Simulation::Impl::look_at_load() {
    const uint64_t events = world_.counts().events;
    // The first fault shows that the nemesis has done something.
    if (options_.faults == nullptr && fault_log_.size() > 0) faults_.log_to(nullptr);
    const Clients::Counts& counts = clients_.counts();
    const uint64_t operations = counts.ok + counts.fail + counts.info;
    if (bytes_of_values(setup_.workload, setup_.servers, operations) > kBytesOfValuesMax) {
        return cut_short(fmt::format(
            "the values of {} operations take more than {} GiB; lower value_bytes or duration",
            operations, kBytesOfValuesMax >> 30));
    }
    const auto alarm = storm_watch_.look({world_.now(), events, world_.under_way(), operations});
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

// The faults last for `duration`, and at least until the timeline is finished.
void Simulation::Impl::end_of_duration() {
    // Nothing else continues the timeline after a backup or a restore that has failed.
    if (findings_.has_known(kTimelineRule)) timeline_.advance();
    if (timeline_.finished()) {
        heal();
    } else {
        agenda_.at(world_.now() + RecoveryCheck::kPoll, [this] { end_of_duration(); });
    }
}

void Simulation::Impl::heal() {
    timeline_.end_of_faults();
    const bool can_serve = questions_.clients_can_be_served();
    if (!can_serve) clients_.stop_counting_answers();
    const bool is_calm = can_serve && faults_.ongoing().begun_after(0).empty();
    effects_.end_of_faults(is_calm);
    if (const auto period = setup_.liveness.throughput_period; period && setup_.oracles) {
        judge_throughput(clients_.history(), setup_.workload.rate, *period, world_.now(), is_calm,
                         findings_);
    }
    meter_.stop(can_serve ? nullptr : effects_.cut_short());
    faults_are_over_ = true;
    if (nemesis_) nemesis_->stop();
    if (setup_.oracles) judge_.on_conditions(false);
    answered_ = clients_.counts().ok;
    idle_faults_ = idle_faults_of(setup_, world_, fault_log_.size() > 0);
    enter_idle_settings(setup_, world_, faults_left_out_);
    if (!setup_.liveness.owed && !setup_.beyond_limit) {
        phase_ = Phase::Over;
        return;
    }
    World::TraceLine line{TraceKind::Fault, {}, {}};
    line.topic = TraceTopic::Recovery;
    world_.trace(std::move(line), "the faults end, and everything is repaired");
    faults_.log_to(nullptr);
    faults_.end_all();
    if (setup_.beyond_limit) {
        // All servers that can start do, and clients continue. Lost entries that were replaced
        // would show now.
        phase_ = Phase::Aftermath;
        agenda_.at(world_.now() + recovery_limits(setup_).leader_within,
                   [this] { phase_ = Phase::Over; });
        return;
    }
    phase_ = Phase::Recovery;
    recovery_.begin();
}

void Simulation::Impl::end_recovery(std::optional<RecoveryCheck::Stall> stall) {
    if (stall && stall->is_slow)
        return cut_short("the recovery still waits for slow links or disks: " + stall->what);
    recovery_judged_ = true;
    has_stalled_ = stall.has_value();
    if (stall) fail_liveness(*std::move(stall));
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

FinalState Simulation::Impl::final_state() const {
    FinalState state{.rests = setup_.liveness.owed && !setup_.beyond_limit && !is_stuck()};
    const bool equal = questions_.all_caught_up();
    const Configuration& members = present_configuration(world_);
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        const Node& node = world_.node(i);
        if (!node.running()) continue;
        state.servers.push_back({.id = node.id(),
                                 .log = can_.shows_core ? &node.replica().raft().log() : nullptr,
                                 .applied = node.facts().applied,
                                 .machine_digest = node.machine_digest(),
                                 .caught_up = equal && members.contains(node.id())});
    }
    return state;
}

// Few runs need the log, so only a second run keeps it. Returns false if that cannot decide either.
bool Simulation::Impl::decide_by_log() {
    if (!can_.shows_core) return false;
    Setup again = setup_;
    again.judged_by_log = true;
    for (const Finding& finding : run_simulation(again, seed_).findings) {
        if (finding.verdict != Verdict::Unknown && kind_of(finding.oracle) == RuleKind::Safety) {
            findings_.report(finding.oracle, finding.message, finding.facts);
        }
    }
    return true;
}

void Simulation::Impl::judge_history(Checks& checks) {
    if (setup_.judged_by_log && options_.real != nullptr) {
        const std::string why_not = options_.real->judge_by_log(clients_.history(), findings_);
        checks.made_if(why_not.empty(), kCheckOfHistory, why_not);
        if (!why_not.empty()) findings_.unknown(kJudgementRule, why_not);
    } else if (clients_.counts().ok == 0 && !setup_.judged_by_log) {
        checks.skipped(kCheckOfHistory, "no operation was answered");
    } else if (judge_.judge_history() || decide_by_log()) {
        checks.made(kCheckOfHistory);
    } else {
        checks.skipped(kCheckOfHistory, "the history is too long");
        findings_.unknown(kLinearizabilityRule, "the history is too long to be decided");
    }
}

Simulation::Impl::Figures Simulation::Impl::figures() const {
    return {world_.counts(), questions_.answer(Metric::HighestTerm, false),
            questions_.answer(Metric::Commit, false)};
}

// A run that tested nothing must not look like one that passed.
void Simulation::Impl::judge_evidence() {
    const WorkloadSetup& workload = setup_.workload;
    const bool has_clients =
        workload.clients + workload.readers > 0 || extra_clients_for(setup_.timeline) > 0;
    const uint64_t answered = tests_without_clients(setup_) ? clients_.counts().ok : answered_;
    if (has_clients && answered == 0 && recovery_.is_size_refused()) {
        findings_.unknown(kJudgementRule,
                          "no client operation was answered before the recovery, so nothing was "
                          "tested; the system refuses this size, so choose a smaller value_bytes");
    } else if (has_clients && answered == 0) {
        findings_.unknown(kJudgementRule,
                          "no client operation was answered before the recovery, so nothing was "
                          "tested; if that is intended, say clients { count: 0 }, or clients { "
                          "may_be_unanswered: true } if there is a recovery");
    }
    for (const std::string& fault : idle_faults_.required) findings_.unknown(kJudgementRule, fault);
    const std::string& why = recovery_.bare_majority_skipped();
    if (setup_.is_from_file && setup_.liveness.bare_majority_first && !why.empty()) {
        findings_.unknown(kJudgementRule,
                          "the file asks for bare_majority_first, but that was not tested: " + why);
    }
}

// What the scenario or the command asks for, but a run can pass without.
void Simulation::Impl::list_what_was_tested(Checks& checks) const {
    if (!faults_left_out_.empty()) {
        checks.skipped(fmt::format("the random faults {}", fmt::join(faults_left_out_, ", ")),
                       "the system does not support them");
    }
    for (const Check& idle : idle_faults_.others) checks.skipped(idle.what, idle.missing_because);
    if (!can_.simulated && timeline_.has_watched()) {
        checks.skipped("`always` at every moment",
                       "real servers are polled only every few milliseconds");
    }
    if (upgrade_) {
        bool restarted = false;
        for (uint32_t i = 0; i < world_.servers(); ++i) restarted |= world_.node(i).starts() > 1;
        checks.made_if(restarted, "the library of --upgrade", "no server restarted");
    }
    if (findings_.ends_run() || phase_ != Phase::Over || cut_short_) return;
    if (timeline_.is_cut_short()) checks.lost("the later steps", "an earlier step timed out");
    // Our own core must answer such requests after the recovery; a library need not.
    if (setup_.nemesis && !can_.guards_admin_requests) {
        const RunCounts& counts = world_.counts();
        if (setup_.nemesis->change_members > 0) {
            checks.made_if(counts.changes_done > 0, "random membership changes",
                           "none was completed");
        }
        if (setup_.nemesis->transfer > 0) {
            checks.made_if(counts.transfers_done > 0, "random leadership transfers",
                           "none was completed");
        }
    }
    if (answered_ == 0 && clients_.counts().ok > 0 && setup_.workload.clients > 0) {
        checks.skipped("the service to clients during the faults",
                       "no operation was answered until the faults had ended");
    }
    if (recovery_.has_excused_a_wait())
        checks.lost("how long the recovery takes", kSlownessExplainsIt);
    if (recovery_.has_left_out_reads()) {
        checks.skipped("the reads that got no answer during the faults",
                       "the clients' link may be too slow for their answers");
    }
    if (recovery_.is_size_refused()) {
        checks.lost("large commands", "the system refuses them");
    } else if (recovery_judged_ &&
               largest_value(setup_) > carried_value_bytes(in_recovery(setup_))) {
        checks.skipped("values of the full size in the recovery",
                       "a link, disk or processor may be too slow for them");
    }
    if (setup_.liveness.throughput_period) checks.made("the return to the earlier throughput");
    recovery_.list_checks(checks);
}

std::vector<Check> Simulation::Impl::judge() {
    // Entries for the time may move real servers on after they were seen to be equal.
    const bool was_equal = !can_.simulated && questions_.all_caught_up();
    const FinalState at_rest = was_equal ? final_state() : FinalState();
    // Their last status may be old.
    if (!cut_short_ && !findings_.ends_run() && timing_.refresh()) real_servers_work();
    const bool over = phase_ == Phase::Over && !cut_short_;
    const bool failed = findings_.ends_run();
    Checks checks;
    if (!setup_.oracles) {
        if (over && findings_.empty()) {
            findings_.unknown(kJudgementRule,
                              "the scenario has oracles: false, so nothing was checked");
        }
        checks.skipped("anything", "the scenario has oracles: false");
        return checks.take();
    }
    judge_.list_checks(checks);
    list_what_was_tested(checks);
    const char* cut_off =
        failed ? "the run ended with the first failure" : "the run was stopped early";
    checks.made_if(recovery_judged_, "the recovery after the faults",
                   !setup_.liveness.owed ? "the scenario does not ask for it"
                   : setup_.beyond_limit ? "more disks may fail than a cluster survives"
                                         : cut_off);
    if (over && !failed) {
        judge_.finish(was_equal && !questions_.all_caught_up() ? at_rest : final_state(), checks);
        // One server is enough for a run: the others have the same storage.
        world_.node(static_cast<uint32_t>(seed_ % world_.servers())).check_leftovers();
        judge_history(checks);
        if (!is_stuck() && !timeline_.is_cut_short()) judge_evidence();
        return checks.take();
    }
    checks.skipped(kCheckOfStates, cut_off);
    // A cluster that stops may also have lost a write, which is worse.
    if ((over || options_.judges_history_so_far) && !findings_.unsafe()) {
        judge_history(checks);
    } else {
        checks.skipped(kCheckOfHistory, cut_off);
    }
    return checks.take();
}

void Simulation::Impl::judge_figures(RunRecord* record) {
    const FigureValues figures = meter_.take();
    record->longest_outage = meter_.outage().length();
    // After a known failure of a step, the later faults and figures may be missing.
    if (options_.figures != nullptr && !timeline_.is_cut_short()) *options_.figures = figures;
    record->figures_gap = meter_.gap();
    if (setup_.measure.limits.empty() || !setup_.oracles) return;
    Checks checks;
    const MeasuredRun run{setup_, meter_, figures, timing_};
    const bool is_whole =
        phase_ == Phase::Over && !cut_short_ && !findings_.ends_run() && !timeline_.is_cut_short();
    if (is_whole) record->figures = values_for_limits_of_variants(run);
    if (limits_are_for_variants(setup_)) {
        checks.skipped("the limits in the variants", "only 'wavetank measure' runs variants");
    } else if (!is_whole) {
        checks.skipped("limits of figures", "the run was stopped early");
        if (findings_.kept().empty() && !findings_.known().empty())
            findings_.unknown(
                kJudgementRule,
                "the limits cannot be judged: a known failure has ended the run early");
    } else {
        record->figures.merge(judge_limits(run, findings_, checks));
        const auto broken = std::ranges::find(findings_.kept(), kLimitRule, &Finding::oracle);
        if (broken != findings_.kept().end())
            record->timeline = timeline_.with_broken_limit(setup_.story, broken->message);
    }
    for (Check& check : checks.take()) record->checks.push_back(std::move(check));
}

// In a run that has ended early, a fault may not have had the time for its effect. Nobody has asked
// for what the swarm draws.
void Simulation::Impl::record_notes(RunRecord* record) {
    const bool is_whole = faults_are_over_ && phase_ == Phase::Over && !timeline_.is_cut_short();
    record->has_account = is_whole && setup_.is_from_file;
    timeline_.end_of_run(!setup_.measure.limits.empty(), record);
    if (!record->has_account) return;
    effects_.stop();
    for (const auto& [key, entry] : world_.pending_notes().entries()) {
        if (entry.is_done()) continue;
        if (key.first == PendingNotes::Kind::RandomFault) {
            record->idle_random_faults.push_back(entry.note());
            continue;
        }
        record->remarks.push_back(entry.note());
        record->remark_keys.push_back(
            fmt::format("{}.{}", static_cast<int>(key.first), key.second));
    }
}

RunRecord Simulation::Impl::finish() {
    if (options_.events != nullptr) *options_.events = 0;
    RunRecord record;
    record.checks = judge();
    findings_.report_waiting();
    if (findings_.has_dropped_one()) {
        record.checks.push_back({"the first wrong step in a log or a read",
                                 "it may belong to the known failure of the same run", true});
    }
    record.timeline = timeline_.failure(setup_.story);
    judge_figures(&record);
    record.scenario = setup_.name;
    record.seed = seed_;
    record.verdict = findings_.verdict();
    if (options_.faults != nullptr) *options_.faults = fault_log_.steps();
    record.findings = findings_.kept();
    blame_deadlock(world_, record.findings);
    add_checks_of(library_.get(), &record);
    add_checks_of(upgrade_.get(), &record);
    for (const Finding& known : findings_.known()) record.findings.push_back(known);
    record.digest = world_.digest();
    record.ended = world_.now();
    const Figures of_scenario = until_operator_ ? *until_operator_ : figures();
    static_cast<RunCounts&>(record) = of_scenario.counts;
    record.events = world_.counts().events;
    judge_.add_figures(record);
    record.operations_ok = clients_.counts().ok;
    record.operations_fail = clients_.counts().fail;
    record.operations_info = clients_.counts().info + clients_.counts().open;
    record.highest_term = of_scenario.term;
    record.highest_commit = of_scenario.commit;
    record.longest_unavailability = availability_.longest(world_.now());
    record_notes(&record);
    record.missed_targets = timeline_.missed_targets();
    if (record.missed_targets.steps == 0) record.missed_targets.first = idle_faults_.allowed.first;
    record.missed_targets.steps += idle_faults_.allowed.steps;
    for (const SometimesMark* mark : sometimes_marks()) {
        if (mark->reached.load()) record.sometimes_reached.emplace_back(mark->name);
    }
    if (can_.shows_core) record.pairs = world_.pair_coverage().pairs();
    std::sort(record.sometimes_reached.begin(), record.sometimes_reached.end());
    return record;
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

const History& Simulation::history() const {
    return impl_->clients().history();
}

uint64_t Simulation::unanswered() const {
    return impl_->clients().counts().info;
}

RunRecord run_simulation(const Setup& setup, uint64_t seed, const RunOptions& options) {
    Simulation simulation(setup, seed, options);
    simulation.run_until(UINT64_MAX);
    return simulation.finish();
}

}  // namespace wavetank
