// The inputs that wait at a node which works in turns (ProcessorQuality). A turn begins when an
// input arrives at an idle node, or when the last turn ends, and takes the inputs that wait then.
// They are handled at its end, all in one event.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/kernel/chance.h"
#include "sim/kernel/event_queue.h"
#include "sim/world/conditions.h"

namespace wavetank {

class Processor {
 public:
    // For each core that the nodes share, when it is free.
    using Cores = std::vector<Instant>;
    // `cores` must outlive the processor.
    Processor(const ProcessorQuality& quality, const Chance& chance, uint32_t position,
              Cores& cores);

    void add(EventQueue::What input, uint64_t bytes);
    // The next turn pays for a reply to a client.
    void on_reply(uint64_t bytes) { reply_bytes_ += bytes; }
    // True if inputs wait, and no turn is under way.
    bool may_begin() const { return taken_ == 0 && !inputs_.empty(); }
    // Returns when the turn ends. Requires may_begin().
    Instant begin(Instant now);
    // At the planned end of a turn: if it takes further inputs, how much longer it lasts.
    std::optional<Duration> extend();
    // The number of the turn that is under way, or was last.
    uint32_t turn() const { return turns_; }
    // Returns the inputs of the turn that is under way. They are valid until the next call.
    const std::vector<EventQueue::What>& end();
    // The same, but with all inputs that wait.
    std::vector<EventQueue::What> end_with_all();

 private:
    // Adds waiting inputs to the turn, and returns their time.
    Duration take_more();
    bool is_full() const;

    const ProcessorQuality quality_;
    const LatencySampler turn_time_;
    const Chance& chance_;
    const uint32_t position_;
    Cores& cores_;
    std::size_t core_ = 0;  // of the present turn, if they are shared
    uint64_t reply_bytes_ = 0;
    std::vector<EventQueue::What> inputs_;
    std::vector<EventQueue::What> ended_;  // the inputs of the last turn
    std::size_t taken_ = 0;                // the first ones belong to the present turn
    std::vector<uint64_t> bytes_;          // of each input
    uint64_t turn_bytes_ = 0;              // of those of the present turn, with their heads
    uint32_t turns_ = 0;
};

}  // namespace wavetank
