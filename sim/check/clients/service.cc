// Adds up how long clients wait while they could be served.
#include "sim/check/clients/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "sim/kernel/node_clock.h"

namespace wavetank {
namespace {

// Can be added to any time without overflow.
constexpr Duration kLongerThanAnyRun{std::numeric_limits<int64_t>::max() / 2};

}  // namespace

ServiceJudge::ServiceJudge(const Setup& setup)
    : usual_limit_(setup.limit),
      limit_(usual_limit_),
      unlimited_because_(setup.unlimited_because),
      each_(setup.each),
      clients_(setup.clients) {}

std::string ServiceJudge::unchecked_because() const {
    if (has_checked_) return "";
    return unlimited_because_.empty() ? "no client waited while a majority could serve it without "
                                        "disturbance, before the faults ended"
                                      : unlimited_because_;
}

void ServiceJudge::on_conditions(bool calm, Instant now, int64_t drift_ppm) {
    calm_since_ = calm && unlimited_because_.empty() ? std::optional<Instant>(now) : std::nullopt;
    const Instant end = Instant{} + usual_limit_;
    limit_ = std::min(NodeClock(Duration{}, drift_ppm).true_time_of(end, Instant{}) - Instant{},
                      kLongerThanAnyRun);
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
