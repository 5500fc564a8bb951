#include "sim/setup/setup.h"

#include <algorithm>

namespace wavetank {

Setup::Setup() = default;
Setup::Setup(const Setup& other) = default;
Setup::Setup(Setup&& other) noexcept = default;
Setup& Setup::operator=(const Setup& other) = default;
Setup& Setup::operator=(Setup&& other) noexcept = default;
Setup::~Setup() = default;

Duration longest_election_timeout(const Setup& setup) {
    Duration longest = setup.options.election_timeout_max;
    for (const OptionsSetup& own : setup.server_options)
        longest = std::max(longest, own.options.election_timeout_max);
    return longest;
}

LivenessSetup default_liveness(const Setup& setup) {
    constexpr Duration kUsual = milliseconds(500);
    const Duration timeout = std::clamp(longest_election_timeout(setup), kUsual, seconds(86'400));
    LivenessSetup limits;
    for (Duration* limit : {&limits.leader_within, &limits.commit_within, &limits.caught_up_within})
        *limit = timeout * (limit->nanos / kUsual.nanos);
    return limits;
}

}  // namespace wavetank
