// Most figures are differences of counts between the two ends of the measured time.
#include "sim/timeline/meter.h"

#include <algorithm>
#include <utility>

#include "sim/timeline/check_values.h"
#include "sim/timeline/step_effects.h"

namespace wavetank {
namespace {

// count * factor / divisor, in millionths.
uint64_t millionths(uint64_t count, uint64_t divisor, uint64_t factor = 1) {
    __extension__ using Wide = unsigned __int128;
    const Wide exact = (Wide{count} * factor * kMillion + divisor / 2) / divisor;
    return static_cast<uint64_t>(std::min<Wide>(exact, INT64_MAX));
}

// Over slow links, the clients of a closed loop may need longer than the warm-up to open their
// sessions and find the leader.
bool have_found_leader(const Setup& setup, const Clients& clients) {
    const WorkloadSetup& workload = setup.workload;
    if (setup.measure.warmup == Duration{} || workload.rate > 0) return true;
    return clients.counts().ok >=
           2 * (uint64_t{workload.clients} * workload.lanes + workload.readers);
}

// True if the clients are stopped, or have sent half of their operations.
bool is_load_ending(const WorkloadSetup& workload, const Clients& clients) {
    const Clients::Counts& counts = clients.counts();
    const uint64_t sent = counts.ok + counts.fail + counts.info + counts.open;
    const uint64_t lanes = uint64_t{workload.clients} * workload.lanes + workload.readers;
    return !clients.running() || (workload.operations_max > 0 && lanes > 0 &&
                                  sent * 2 / lanes >= workload.operations_max);
}

// True for a fault that stays until it is ended, and false for one that happens once.
bool lasts(const Action& fault) {
    if (const auto* disk = std::get_if<ChangeDisk>(&fault))
        return disk->change.kind == DiskChangeKind::Slow;
    return std::holds_alternative<Crash>(fault) || std::holds_alternative<Pause>(fault) ||
           std::holds_alternative<Partition>(fault) || std::holds_alternative<ChangeLinks>(fault) ||
           std::holds_alternative<StallDisk>(fault);
}

std::string in_warm_up(const Step& step) {
    return place_in_file(step) +
           " acts in the warm-up, which is not measured; shorten measure.warmup";
}

}  // namespace

Meter::Meter(const Setup& setup, const World& world, Clients& clients, bool takes_all)
    : setup_(setup),
      world_(world),
      clients_(clients),
      takes_all_(takes_all),
      open_(world.network().endpoints() - world.servers()) {}

bool Meter::leads(uint32_t server) {
    const Node& node = world_.node(server);
    if (!node.running() || node.paused()) return false;
    const ServerFacts facts = node.facts();
    if (facts.leads()) commit_ = std::max(commit_, facts.commit.value());
    return facts.leads();
}

// The servers of a store do not show who leads.
bool Meter::has_leader() {
    if (!setup_.system.can().shows_state) return true;
    if (leads(leader_)) return true;
    const std::vector<uint32_t>& all = world_.possible_leaders();
    const auto first =
        static_cast<std::size_t>(std::ranges::upper_bound(all, leader_) - all.begin());
    for (std::size_t tried = 0; tried < all.size(); ++tried) {
        const uint32_t server = all[(first + tried) % all.size()];
        if (!leads(server)) continue;
        leader_ = server;
        return true;
    }
    return false;
}

Meter::Totals Meter::totals() const {
    const RunCounts& counts = world_.counts();
    Totals totals{.nanos = nanos_of(world_.now() - Instant()),
                  .messages = counts.messages_sent,
                  .bytes = counts.payload_bytes_sent + counts.messages_sent * kMessageHeadBytes,
                  .commits = commit_};
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        const Node& node = world_.node(i);
        totals.syncs += node.drive().syncs();
        if (node.running()) totals.commits = std::max(totals.commits, node.facts().commit.value());
    }
    return totals;
}

void Meter::end_busy_time() {
    if (!busy_since_) return;
    const Totals now = totals();
    for (const auto count :
         {&Totals::nanos, &Totals::messages, &Totals::bytes, &Totals::syncs, &Totals::commits})
        busy_.*count += now.*count - std::min(now.*count, (*busy_since_).*count);
    busy_since_.reset();
}

uint64_t Meter::elections() const {
    return std::max(world_.counts().elections_won, elections_at_begin_) - elections_at_begin_;
}

// True if leaving out the measured time until now hides no failure. A client that looks for the
// leader may have to try each server.
bool Meter::was_calm() const {
    return leaderless_ == Duration{} && had_leader_ && unanswered_ == 0 && elections() == 0 &&
           outage().length() <= setup_.workload.request_timeout * world_.servers();
}

void Meter::look() {
    if (ended_) return;
    const Instant now = world_.now();
    if (began_ && !had_leader_) leaderless_ = leaderless_ + (now - looked_at_);
    looked_at_ = now;
    had_leader_ = has_leader();
    if (!began_ && (had_leader_ || is_disturbed_)) {
        clients_.count_outages_from(now);
        if (now >= Instant{} + setup_.measure.warmup) begin();
    }
    looks_ = takes_all_ || !is_warm_;
    if (!began_) return;
    // With a rate, operations have become due while there was no leader, unless a warm-up has
    // dropped them. The measured time begins anew when they are done, if the load goes on.
    const bool began_late = setup_.workload.rate > 0 && answers_at_begin_ == 0;
    if (began_late && is_load_ending(setup_.workload, clients_)) is_warm_ = true;
    const auto has_caught_up = [this] {
        return clients_.counts().ok > 0 && clients_.backlog() == Duration{} &&
               std::ranges::none_of(open_, [this](const std::optional<OpenOperation>& operation) {
                   return operation && operation->due < *began_;
               });
    };
    if (!is_warm_ && (began_late ? has_caught_up() : have_found_leader(setup_, clients_))) {
        is_warm_ = true;
        if (was_calm()) begin();
    }
    if (!takes_all_) return;
    if (!busy_since_ && !clients_.idle()) busy_since_ = totals();
    if (!has_answer_ && clients_.counts().ok > 0) {
        has_answer_ = true;
        // Clients that have found no leader at the start pause before they ask again.
        const Outages::Span search = clients_.counts().first_search;
        if (busy_since_ && !is_disturbed_ && setup_.workload.rate == 0 && was_calm())
            busy_since_->nanos +=
                nanos_of(std::max(search.to, *began_) - std::max(search.from, *began_));
    }
    if (clients_.idle()) end_busy_time();
}

void Meter::on_step(const Step& step) {
    const FaultRole role = fault_role_of(step.action.value());
    is_disturbed_ |= role == FaultRole::Begins;
    if (looks_) look();
    const auto* nemesis = std::get_if<RunNemesis>(&*step.action);
    const bool ends_random_faults = nemesis != nullptr && !nemesis->run;
    if (role == FaultRole::None && !ends_random_faults) return;
    if (role == FaultRole::Begins) {
        last_fault_ = &step;
        last_fault_at_ = world_.now();
        elections_at_fault_ = world_.counts().elections_won;
    }
    if (began_) {
        is_warm_ = true;
        return;
    }
    if (!is_disturbed_ || !gap_.empty()) return;
    // A fault that outlasts the warm-up is a condition of the run.
    const bool is_at_start = world_.now() == Instant();
    const std::optional<Duration> span = planned_span_of(*step.action);
    const bool outlasts = span ? world_.now() + *span > Instant() + setup_.measure.warmup
                               : is_at_start || (role == FaultRole::Begins && lasts(*step.action));
    if (!outlasts) gap_ = in_warm_up(step);
    if (!is_at_start && first_in_warm_up_ == nullptr) {
        first_in_warm_up_ = &step;
        elections_before_it_ = world_.counts().elections_won;
    }
}

void Meter::begin() {
    // A fault that has cost the cluster its leader has had its main effect in the warm-up.
    if (!began_ && first_in_warm_up_ != nullptr && gap_.empty() &&
        (!had_leader_ ||
         world_.counts().elections_won > std::max<uint64_t>(elections_before_it_, 1)))
        gap_ = in_warm_up(*first_in_warm_up_);
    began_ = world_.now();
    answers_at_begin_ = clients_.counts().ok;
    elections_at_begin_ =
        std::max<uint64_t>(world_.counts().elections_won, 1);  // not the first one
    busy_ = {};
    busy_since_.reset();
    reads_ = writes_ = {};
    for (const char* kind : {"read_max", "write_max"}) peaks_.erase(kind);
    if (!is_disturbed_ || setup_.measure.warmup == Duration{}) return;
    // A fault may hold these up far into the measured time.
    for (std::optional<OpenOperation>& operation : open_) {
        if (operation) operation->due = *began_;
    }
}

void Meter::note_peak(const std::string& figure, uint64_t value) {
    auto& peak = peaks_[figure];
    if (value >= peak.first) peak = {value, moment()};
}

void Meter::record(const std::string& figure, uint64_t value) {
    values_[figure].record(value);
    note_peak(figure, value);
}

void Meter::record(const std::string& figure, Duration time) {
    record(figure, nanos_of(time));
}

Meter::Moment Meter::peak_of(const std::string& figure) const {
    const Outages::Span longest = outage();
    if (figure == "outage" && longest.last_event > 0) return {longest.last_event, longest.to};
    const auto found = peaks_.find(figure == "read_latency"    ? "read_max"
                                   : figure == "write_latency" ? "write_max"
                                                               : figure);
    return found == peaks_.end() ? Moment{last_event_, ended_.value()} : found->second.second;
}

bool Meter::is_measured(Instant due) const {
    return began_ && due >= *began_ && (!ended_ || due < *ended_);
}

Outages::Span Meter::outage() const {
    if (final_outage_) return *final_outage_;
    return clients_.outages().longest(began_.value_or(Instant::never()), world_.now());
}

void Meter::on_begin(uint32_t client, bool is_read, Instant due) {
    open_[client] = {.is_read = is_read, .due = due};
}

void Meter::on_end(uint32_t client, bool answered) {
    const OpenOperation operation = std::exchange(open_[client], std::nullopt).value();
    // An outage that has begun in the measured time counts until its end.
    if (answered && ended_) final_outage_ = outage();
    if (!is_measured(operation.due)) return;
    if (!answered) ++unanswered_;
    if (!takes_all_) return;
    const uint64_t latency = nanos_of(world_.now() - operation.due);
    (operation.is_read ? reads_ : writes_).record(latency);
    note_peak(operation.is_read ? "read_max" : "write_max", latency);
}

void Meter::record_costs() {
    record("leaderless", leaderless_);
    values_["elections"].record(elections() * kMillion);
    // The messages and syncs of real servers are not counted here.
    if (busy_.commits == 0 || !setup_.system.can().simulated) return;
    values_["messages_per_commit"].record(millionths(busy_.messages, busy_.commits));
    values_["bytes_per_commit"].record(millionths(busy_.bytes, busy_.commits));
    values_["syncs_per_commit"].record(millionths(busy_.syncs, busy_.commits));
}

// Operations that were due, but have not begun, count with the time that they have waited. Their
// kinds are not drawn yet, so they are divided as the others were.
void Meter::record_backlog(Duration backlog) {
    record("backlog", backlog);
    const uint64_t waited = nanos_of(std::min(backlog, *ended_ - *began_));
    const uint64_t between = std::max<uint64_t>(nanos_of(seconds(1)) / setup_.workload.rate, 1);
    const uint64_t reads = reads_.count();
    const uint64_t all = std::max<uint64_t>(reads + writes_.count(), 1);
    for (uint64_t i = 0; i * between < waited; ++i) {
        const bool is_read = (i + 1) * reads / all > i * reads / all;
        (is_read ? reads_ : writes_).record(waited - i * between);
        ++unanswered_;
    }
}

// No server notices a fault that is shorter than a heartbeat interval. One that has cost the
// cluster its leader needs the time for an election.
bool Meter::is_last_fault_fresh() const {
    const Duration age = world_.now() - last_fault_at_;
    if (age < setup_.options.heartbeat_interval) return true;
    if (age >= setup_.options.election_timeout_max * 2) return false;
    if (world_.counts().elections_won > elections_at_fault_) return false;
    const Outages::Span since = clients_.outages().longest(last_fault_at_, world_.now());
    return !had_leader_ || (since.last_event == 0 && since.length() * 2 > age);
}

void Meter::stop(const Step* cut_short) {
    look();
    looks_ = false;
    if (!clients_.outages().is_open()) final_outage_ = outage();
    ended_ = world_.now();
    last_event_ = world_.counts().events;
    if (last_fault_ != nullptr && is_last_fault_fresh()) cut_short = last_fault_;
    if (cut_short != nullptr && gap_.empty()) {
        gap_ = "the measured time ends too early for the fault of " + place_in_file(*cut_short) +
               "; set a longer duration";
    }
    if (!takes_all_) return;
    end_busy_time();
    const Duration time = *ended_ - began_.value_or(*ended_);
    record("measured_time", busy_.nanos > 0 ? busy_.nanos : nanos_of(time));
    if (time == Duration{}) return;
    if (busy_.nanos > 0) {
        const uint64_t answers = clients_.counts().ok - answers_at_begin_;
        // Answers beyond the rate are for operations that were due before the measured time.
        const uint64_t offered =
            setup_.workload.rate > 0 ? setup_.workload.rate * kMillion : UINT64_MAX;
        values_["throughput"].record(
            std::min(offered, millionths(answers, busy_.nanos, nanos_of(seconds(1)))));
    }
    if (setup_.workload.rate > 0) record_backlog(clients_.backlog());
    if (setup_.system.can().shows_state) record_costs();
}

void Meter::record_latencies(const std::string& kind, const FigureHistogram& latencies) {
    if (latencies.count() == 0) return;
    values_[kind + "_latency"] = latencies;
    values_[kind + "_p50"].record(latencies.quantile(500'000));
    values_[kind + "_p99"].record(latencies.quantile(990'000));
    values_[kind + "_max"].record(latencies.quantile(kMillion));
}

// A run without a recovery leaves operations open. Only a lower bound of their latency is known.
// It says something if it is above all other latencies.
FigureValues Meter::take() {
    if (!ended_ || !takes_all_) return {};
    const auto longest = [](const FigureHistogram& all) {
        return all.count() == 0 ? 0 : all.quantile(kMillion);
    };
    const uint64_t usual = std::max(longest(reads_), longest(writes_));
    for (uint32_t client = 0; client < open_.size(); ++client) {
        const std::optional<OpenOperation> operation = open_[client];
        if (operation && nanos_of(world_.now() - operation->due) > usual) on_end(client, false);
    }
    record_latencies("read", reads_);
    record_latencies("write", writes_);
    if (began_ && *began_ < *ended_) {
        values_["unanswered"].record(unanswered_ * kMillion);
        record("outage", outage().length());
    }
    return std::move(values_);
}

}  // namespace wavetank
