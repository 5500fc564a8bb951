// Adds up how long clients wait while they could be served.
#include "sim/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "sim/kernel/node_clock.h"
#include "sim/recovery_time.h"
#include "sim/start.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// In the worst case a client asks every server in turn, gets no answer from any, and pauses before
// each new request. If messages are lost, this can happen several times; the limit allows for eight
// rounds.
Duration time_to_find_leader(const Setup& setup) {
    const WorkloadSetup& clients = setup.workload;
    const Duration pause = largest_latency(clients.backoff);
    const Duration round = (clients.request_timeout + pause) * int64_t{setup.servers};
    // A message that comes after its sender has repeated it is as good as lost.
    const auto loses = [&](const LinkQuality& link) {
        return !link.loss.never() || !link.corrupt.never() || link.bytes_per_second > 0 ||
               (!link.reorder.never() &&
                largest_latency(link.reorder_delay) > clients.request_timeout);
    };
    const bool lossy =
        loses(setup.network) || loses(setup.client_network) || !setup.message_faults.empty();
    return round * (lossy ? 8 : 2) + slowest_exchange(setup) * 3;
}

// Can be added to any time without overflow.
constexpr Duration kLongerThanAnyRun{std::numeric_limits<int64_t>::max() / 2};

bool all_may_lead(const Setup& setup) {
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        if (priority_of(setup, ServerId(i)) == 0) return false;
    }
    return !has_witnesses(setup);
}

uint32_t streams(const WorkloadSetup& workload) {
    return workload.clients * workload.lanes + workload.readers;
}

bool room_for_all(const Setup& setup) {
    const uint32_t clients = streams(setup.workload) + 2;
    const auto has_room = [clients](const SessionLimits& limits) {
        return limits.sessions_max > clients && limits.replies_max > clients &&
               limits.expire_after > seconds(60) && limits.reply_bytes_max >= 1 << 20;
    };
    const auto has_places = [clients](const Options& options) {
        return options.open_proposals_max > clients && options.pending_reads_max > clients &&
               options.uncommitted_bytes_max >= 1 << 20;
    };
    return has_room(setup.sessions) && has_places(setup.options) &&
           std::all_of(setup.server_sessions.begin(), setup.server_sessions.end(),
                       [&](const SessionsSetup& own) { return has_room(own.sessions); }) &&
           std::all_of(setup.server_options.begin(), setup.server_options.end(),
                       [&](const OptionsSetup& own) { return has_places(own.options); });
}

// Entries from before the run must be replicated first, one by one if the options say so.
bool has_past(const Setup& setup) {
    return std::any_of(setup.initial.begin(), setup.initial.end(),
                       [](const InitialState& server) { return !server.log.empty(); });
}

bool swaps_disks(const Setup& setup) {
    return (setup.nemesis && setup.nemesis->swap_disk > 0) ||
           std::any_of(setup.timeline.begin(), setup.timeline.end(), [](const Step& step) {
               return step.action && std::holds_alternative<SwapDisk>(*step.action);
           });
}

}  // namespace

bool leaders_can_win(const Setup& setup) {
    const Duration answer =
        largest_latency(setup.network.latency) * 2 + largest_latency(setup.disk.write) * 2;
    if (answer >= setup.options.election_timeout_min) return false;
    std::vector<bool> may_lead;
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        may_lead.push_back(priority_of(setup, ServerId(i)) > 0);
    }
    return majority_among(initial_members(setup), may_lead);
}

ServiceJudge::ServiceJudge(const Setup& setup)
    : usual_limit_(recovery_time(setup) + time_to_find_leader(setup)),
      limit_(usual_limit_),
      judged_(setup.system.empty() && leaders_can_win(setup) && !has_past(setup) &&
              all_may_lead(setup) && !setup.beyond_limit && !swaps_disks(setup)),
      each_(room_for_all(setup)),
      clients_(streams(setup.workload)) {}

void ServiceJudge::on_conditions(bool calm, Instant now, int64_t drift_ppm) {
    calm_since_ = calm && judged_ ? std::optional<Instant>(now) : std::nullopt;
    served_at_ = no_complaint_until_ = now;
    const Instant end = Instant{} + usual_limit_;
    limit_ = std::min(NodeClock(Duration{}, drift_ppm).true_time_of(end, Instant{}) - Instant{},
                      kLongerThanAnyRun);
    for (Waiting& client : clients_) client.before = Duration{};
}

Duration ServiceJudge::waited(const Waiting& client, Instant now) const {
    if (!calm_since_) return Duration{};
    return client.before + (client.open ? now - std::max(client.since, *calm_since_) : Duration{});
}

void ServiceJudge::on_invoke(uint64_t client, Instant now) {
    if (client >= clients_.size()) return;
    clients_[client].open = true;
    clients_[client].since = now;
}

void ServiceJudge::on_complete(uint64_t position, bool ok, Instant now) {
    if (position >= clients_.size()) return;
    Waiting& client = clients_[position];
    client.before = ok ? Duration{} : waited(client, now);
    client.open = false;
    if (ok) served_at_ = now;
}

std::optional<ServiceJudge::Complaint> ServiceJudge::complaint(Instant now) {
    if (!calm_since_ || now <= no_complaint_until_) return std::nullopt;
    Duration longest;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
        const Duration waits = waited(clients_[i], now);
        longest = std::max(longest, waits);
        if (waits <= limit_ || (!each_ && now - served_at_ <= limit_)) continue;
        const std::string words = fmt::format(
            "client {} has waited for {} without an answer, although a majority was connected and "
            "working all the time; an election and finding the leader take {} at most",
            i + 1, to_string(waits), to_string(limit_));
        return Complaint{ClientId(i + 1), words};
    }
    if (longest <= limit_) no_complaint_until_ = now + (limit_ - longest);
    return std::nullopt;
}

}  // namespace wavetank
