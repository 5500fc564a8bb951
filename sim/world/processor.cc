// The time of a turn is that of its inputs and bytes, plus a draw.
#include "sim/world/processor.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "sim/kernel/bandwidth.h"
#include "sim/network/network.h"

namespace wavetank {
namespace {

Duration time_for(uint64_t bytes, uint64_t rate) {
    return rate == 0 ? Duration{} : transfer_time(bytes, rate);
}

}  // namespace

Processor::Processor(const ProcessorQuality& quality, const Chance& chance, uint32_t position,
                     Cores& cores)
    : quality_(quality),
      turn_time_(quality.turn),
      chance_(chance),
      position_(position),
      cores_(cores) {
    if (cores.size() < quality.shared_cores) cores.emplace_back();  // a node uses only one
}

void Processor::add(EventQueue::What input, uint64_t bytes) {
    inputs_.push_back(input);
    bytes_.push_back(bytes);
}

bool Processor::is_full() const {
    return quality_.turn_bytes_max > 0 && turn_bytes_ >= quality_.turn_bytes_max;
}

Duration Processor::take_more() {
    Duration time;
    uint64_t bytes = 0;
    for (; taken_ < inputs_.size() && !is_full(); ++taken_) {
        time = time + quality_.input;
        if (inputs_[taken_].kind == EventKind::DiskDone) time = time + quality_.sync;
        bytes += bytes_[taken_];
        turn_bytes_ += bytes_[taken_] + kMessageHeadBytes;
    }
    return time + time_for(bytes, quality_.bytes_per_second);
}

Instant Processor::begin(Instant now) {
    CHECK(may_begin());
    turn_bytes_ = 0;
    const Duration time =
        turn_time_.sample(chance_.draw(ChanceKind::TurnTime, position_, ++turns_)) + take_more() +
        time_for(std::exchange(reply_bytes_, 0), quality_.reply_bytes_per_second);
    if (cores_.empty()) return now + time;
    core_ = static_cast<std::size_t>(std::ranges::min_element(cores_) - cores_.begin());
    return cores_[core_] = std::max(cores_[core_], now) + time;
}

// The turns that wait for the core already keep their times, and later ones make up for that.
std::optional<Duration> Processor::extend() {
    if (quality_.turn_bytes_max == 0 || is_full() || taken_ == inputs_.size()) return std::nullopt;
    const Duration more = take_more();
    if (!cores_.empty()) cores_[core_] = cores_[core_] + more;
    return more;
}

const std::vector<EventQueue::What>& Processor::end() {
    bytes_.erase(bytes_.begin(), bytes_.begin() + static_cast<std::ptrdiff_t>(taken_));
    const auto rest = inputs_.begin() + static_cast<std::ptrdiff_t>(std::exchange(taken_, 0));
    ended_.assign(inputs_.begin(), rest);
    inputs_.erase(inputs_.begin(), rest);
    return ended_;
}

std::vector<EventQueue::What> Processor::end_with_all() {
    // The event of its planned end is ignored. Later turns take the same time whether or not this
    // one had begun, so a crash a nanosecond later gives the same run.
    constexpr uint32_t kBlock = 1024;
    turns_ = (turns_ / kBlock + 1) * kBlock;
    taken_ = 0;
    bytes_.clear();
    return std::exchange(inputs_, {});
}

}  // namespace wavetank
