// Each tube has its own line, and a worker has the same place in all of them.
#include "tools/applications/job_queue/beanstalk/waiting_line.h"

namespace wavetank::beanstalk {

void WaitingLine::join(uint64_t place, const Tubes& tubes, const std::function<void()>& wake) {
    ++workers_;
    for (const std::string& tube : tubes) lines_[tube].emplace(place, wake);
}

void WaitingLine::leave(uint64_t place, const Tubes& tubes) {
    --workers_;
    std::map<uint64_t, std::function<void()>> firsts;
    for (const std::string& tube : tubes) {
        auto& line = lines_.at(tube);
        line.erase(place);
        if (line.empty()) {
            lines_.erase(tube);
        } else {
            firsts.insert(*line.begin());
        }
    }
    // A worker that is woken may change the lines, so this comes last.
    for (const auto& [first, wake] : firsts) wake();
}

WaitingLine::Tubes WaitingLine::turn_of(uint64_t place, const Tubes& tubes) const {
    Tubes turn;
    for (const std::string& tube : tubes) {
        if (lines_.at(tube).begin()->first == place) turn.push_back(tube);
    }
    return turn;
}

std::size_t WaitingLine::workers(const std::string& tube) const {
    const auto line = lines_.find(tube);
    return line == lines_.end() ? 0 : line->second.size();
}

}  // namespace wavetank::beanstalk
