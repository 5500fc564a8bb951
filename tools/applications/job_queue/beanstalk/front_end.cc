// The bounds on what a front end remembers.
#include "tools/applications/job_queue/beanstalk/front_end.h"

namespace wavetank::beanstalk {
namespace {

// Beyond these numbers, the statistics show the counters of the cluster.
constexpr std::size_t kRememberedTubesMax = 10'000;
constexpr std::size_t kRememberedJobsMax = 100'000;

}  // namespace

bool FrontEnd::keeps(const std::string& tube) const {
    const auto local = tubes.find(tube);
    return tube == kDefaultTube || (local != tubes.end() && local->second.in_use());
}

void FrontEnd::tidy(const std::string& tube) {
    const auto local = tubes.find(tube);
    if (local == tubes.end() || keeps(tube)) return;
    if (!local->second.has_counted()) {
        tubes.erase(local);
    } else if (tubes.size() > kRememberedTubesMax) {
        std::erase_if(tubes, [this](const auto& each) { return !keeps(each.first); });
    }
}

void FrontEnd::count_disconnect(uint64_t job) {
    ++disconnects[job];
    if (disconnects.size() > kRememberedJobsMax) disconnects.erase(disconnects.begin());
}

}  // namespace wavetank::beanstalk
