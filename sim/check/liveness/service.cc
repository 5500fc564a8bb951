// Adds up how long clients wait while they could be served.
#include "sim/check/liveness/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "sim/kernel/node_clock.h"
#include "sim/record/check_reasons.h"

namespace wavetank {
namespace {

// Can be added to any time without overflow.
constexpr Duration kLongerThanAnyRun{std::numeric_limits<int64_t>::max() / 2};

}  // namespace

ServiceJudge::ServiceJudge(const Setup& setup)
    : setup_(setup), limit_(setup.limit), clients_(setup.clients) {}

std::string ServiceJudge::unchecked_because() const {
    if (excuse_ != nullptr) return excuse_;
    if (has_checked_) return "";
    if (!setup_.unlimited_because.empty()) return setup_.unlimited_because;
    return "no client waited while a majority could serve it without disturbance, before the "
           "faults ended";
}

void ServiceJudge::on_conditions(bool calm, Instant now, int64_t drift_ppm) {
    calm_since_ = calm && setup_.unlimited_because.empty() ? std::optional(now) : std::nullopt;
    const NodeClock slowest(Duration{}, drift_ppm);
    const auto stretched = [&](Duration limit) {
        return std::min(slowest.true_time_of(Instant{} + limit, Instant{}) - Instant{},
                        kLongerThanAnyRun);
    };
    limit_ = stretched(setup_.limit);
    unlucky_limit_ = setup_.unlucky_limit ? stretched(*setup_.unlucky_limit) : kLongerThanAnyRun;
    wait_anew(now);
}

void ServiceJudge::excuse(Instant now, const char* reason) {
    excuse_ = reason;
    wait_anew(now);
}

void ServiceJudge::wait_anew(Instant now) {
    if (calm_since_) calm_since_ = now;
    served_at_ = no_complaint_until_ = now;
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
    if (!calm_since_) return std::nullopt;
    const auto is_open = [](const Waiting& client) { return client.open; };
    has_checked_ = has_checked_ || std::any_of(clients_.begin(), clients_.end(), is_open);
    if (now <= no_complaint_until_) return std::nullopt;
    Duration longest;
    for (std::size_t i = 0; i < clients_.size(); ++i) {
        const Duration waits = waited(clients_[i], now);
        longest = std::max(longest, waits);
        const Duration counted = setup_.each ? waits : std::min(waits, now - served_at_);
        if (counted <= limit_) continue;
        if (counted <= unlucky_limit_) {
            excuse_ = kSlownessExplainsIt;
            continue;
        }
        const std::string words = fmt::format(
            "client {} has waited for {} without an answer, although a majority was connected and "
            "working all the time; an election and finding the leader take {} at most",
            i + 1, to_string(waits), to_string(unlucky_limit_));
        return Complaint{ClientId(i + 1), words};
    }
    if (longest <= limit_) no_complaint_until_ = now + (limit_ - longest);
    return std::nullopt;
}

}  // namespace wavetank
