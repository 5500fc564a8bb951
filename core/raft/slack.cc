// How the slack grows and shrinks.
#include "core/raft/slack.h"

#include <algorithm>
#include <utility>

namespace wavetank {

// One late answer may be due to a short pause, so only the second one gets all the time it took.
bool Slack::answered(Instant now, const Options& options) {
    if (voted_at_ == Instant::never()) return false;
    const Duration took = now - std::exchange(voted_at_, Instant::never());
    const Duration most =
        options.election_timeout_max * (time_ == Duration{} ? 1 : kTimeoutsOfSlackMax);
    time_ = took < options.election_timeout_min ? Duration{} : std::min(took, most);
    return true;
}

void Slack::wear_off(const Contact& contact, const Options& options) {
    if (time_ == Duration{} || contact.gap >= options.election_timeout_min + time_) return;
    const Duration needed = (contact.gap - options.heartbeat_interval) * 2;
    time_ = std::clamp(std::max(time_ - contact.passed / 4, needed), Duration{},
                       options.election_timeout_max * kTimeoutsOfSlackMax);
}

}  // namespace wavetank
