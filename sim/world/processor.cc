// The time of a turn is that of its inputs and bytes, plus a draw.
#include "sim/world/processor.h"

#include <utility>

#include "core/base/check.h"
#include "sim/kernel/bandwidth.h"
#include "sim/network/network.h"

namespace wavetank {

Processor::Processor(const ProcessorQuality& quality, const Chance& chance, uint32_t position)
    : quality_(quality), turn_time_(quality.turn), chance_(chance), position_(position) {}

void Processor::add(EventQueue::What input, uint64_t bytes) {
    inputs_.push_back(input);
    bytes_.push_back(bytes);
}

bool Processor::is_full() const {
    return quality_.turn_bytes_max > 0 && turn_bytes_ >= quality_.turn_bytes_max;
}

Duration Processor::take_more() {
    int64_t inputs = 0;
    uint64_t bytes = 0;
    for (; taken_ < inputs_.size() && !is_full(); ++taken_, ++inputs) {
        bytes += bytes_[taken_];
        turn_bytes_ += bytes_[taken_] + kMessageHeadBytes;
    }
    const uint64_t rate = quality_.bytes_per_second;
    return quality_.input * inputs + (rate == 0 ? Duration{} : transfer_time(bytes, rate));
}

Duration Processor::begin() {
    CHECK(may_begin());
    turn_bytes_ = 0;
    return turn_time_.sample(chance_.draw(ChanceKind::TurnTime, position_, ++turns_)) + take_more();
}

std::optional<Duration> Processor::extend() {
    if (quality_.turn_bytes_max == 0 || is_full() || taken_ == inputs_.size()) return std::nullopt;
    return take_more();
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
