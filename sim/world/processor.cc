// The time of a turn is that of its inputs and bytes, plus a draw.
#include "sim/world/processor.h"

#include <utility>

#include "core/base/check.h"
#include "sim/kernel/bandwidth.h"

namespace wavetank {

Processor::Processor(const ProcessorQuality& quality, const Chance& chance, uint32_t position)
    : quality_(quality), turn_time_(quality.turn), chance_(chance), position_(position) {}

void Processor::add(EventQueue::What input, uint64_t bytes) {
    inputs_.push_back(input);
    bytes_ += bytes;
}

Duration Processor::begin() {
    CHECK(may_begin());
    taken_ = inputs_.size();
    const uint64_t bytes = std::exchange(bytes_, 0);
    const uint64_t rate = quality_.bytes_per_second;
    return turn_time_.sample(chance_.draw(ChanceKind::TurnTime, position_, ++turns_)) +
           quality_.input * static_cast<int64_t>(taken_) +
           (rate == 0 ? Duration{} : transfer_time(bytes, rate));
}

std::vector<EventQueue::What> Processor::end() {
    const auto rest = inputs_.begin() + static_cast<std::ptrdiff_t>(std::exchange(taken_, 0));
    std::vector<EventQueue::What> inputs(inputs_.begin(), rest);
    inputs_.erase(inputs_.begin(), rest);
    return inputs;
}

std::vector<EventQueue::What> Processor::end_with_all() {
    // The event of its planned end is ignored. Later turns take the same time whether or not this
    // one had begun, so a crash a nanosecond later gives the same run.
    constexpr uint32_t kBlock = 1024;
    turns_ = (turns_ / kBlock + 1) * kBlock;
    taken_ = bytes_ = 0;
    return std::exchange(inputs_, {});
}

}  // namespace wavetank
