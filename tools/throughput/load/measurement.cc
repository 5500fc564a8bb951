// The times at which messages are due are computed from their numbers, so they do not drift.
#include "tools/throughput/load/measurement.h"

#include <algorithm>
#include <chrono>

namespace wavetank {
namespace {

constexpr uint64_t kNanos = 1'000'000'000;

}  // namespace

Instant steady_now() {
    const auto since_start = std::chrono::steady_clock::now().time_since_epoch();
    return {std::chrono::duration_cast<std::chrono::nanoseconds>(since_start).count()};
}

uint64_t LoadMeasurement::planned(Duration span) const {
    __extension__ using Wide = unsigned __int128;
    const Wide nanos = static_cast<uint64_t>(span.nanos);
    return static_cast<uint64_t>((nanos * load_.rate + kNanos - 1) / kNanos);
}

Instant LoadMeasurement::due(uint64_t number) const {
    return *started_ + seconds(static_cast<int64_t>(number / load_.rate)) +
           nanoseconds(static_cast<int64_t>(number % load_.rate * kNanos / load_.rate));
}

void LoadMeasurement::pass_edges(Instant now) {
    while (edges_ < 2 && now >= (edges_ == 0 ? from_ : end_)) {
        ++edges_;
        edge_();
    }
}

bool LoadMeasurement::all_sent(Instant now) const {
    return measured_ == load_.messages || (measured_ > 0 && now - from_ >= load_.time_limit);
}

std::optional<LoadMeasurement::Message> LoadMeasurement::next_counted() {
    Instant now = now_();
    if (!started_) started_ = now;
    if (edges_ == 0) {
        const Duration warming = now - *started_;
        const bool is_warm = load_.warmup_messages
                                 ? number_ >= *load_.warmup_messages || warming >= load_.time_limit
                                 : warming >= load_.warmup;
        if (!is_warm) return Message{.number = number_++, .due = now};
        ++edges_;
        edge_();
        now = from_ = end_ = now_();
    }
    if (all_sent(now)) return std::nullopt;
    ++measured_;
    return Message{.number = number_++, .due = now, .measured = true};
}

void LoadMeasurement::count_answer(const Message& message, bool refused) {
    ++outcome_.acknowledged;
    if (refused) {
        ++outcome_.refused;
    } else {
        outcome_.bytes += message.bytes.value_or(load_.payload_bytes);
    }
}

// They are the last ones, and have waited until now. There may be billions, so they count in
// groups.
void LoadMeasurement::count_unsent() {
    constexpr uint64_t kGroups = 10'000;
    const uint64_t end = planned(load_.warmup + load_.duration);
    const uint64_t first = std::min(end, planned(load_.warmup) + measured_);
    outcome_.unsent = end - first;
    const uint64_t group = outcome_.unsent / kGroups + 1;
    const Instant now = now_();
    for (uint64_t number = first; number < end; number += group) {
        outcome_.latencies.record(now - due(number), std::min(group, end - number));
    }
}

void LoadMeasurement::done_counted(const Message& message, bool answered, bool refused) {
    if (!message.measured) return;
    end_ = now_();
    outcome_.elapsed = end_ - from_;
    outcome_.latencies.record(end_ - message.due);
    if (answered) {
        count_answer(message, refused);
    } else {
        ++outcome_.failed;
    }
    if (all_sent(end_) && outcome_.latencies.count() == measured_) pass_edges(end_);
}

std::optional<LoadMeasurement::Message> LoadMeasurement::next() {
    if (load_.messages > 0) return next_counted();
    const Instant now = now_();
    if (!started_) {
        started_ = now;
        from_ = now + load_.warmup;
        end_ = from_ + load_.duration;
    }
    pass_edges(now);
    // Messages of the warm-up that are late are left out. Otherwise a cluster that is much too slow
    // would get no others.
    if (load_.rate > 0 && now >= from_) number_ = std::max(number_, planned(load_.warmup));
    const Instant due_at = load_.rate == 0 ? now : due(number_);
    const bool over = due_at >= end_ || now >= end_ + load_.duration;
    if (over && measured_ > 0) return std::nullopt;
    const bool measured = due_at >= from_;
    if (measured) ++measured_;
    return Message{.number = number_++, .due = due_at, .measured = measured};
}

void LoadMeasurement::done(const Message& message, bool answered, bool refused) {
    if (load_.messages > 0) return done_counted(message, answered, refused);
    const Instant now = now_();
    pass_edges(now);
    if (message.measured) outcome_.latencies.record(now - message.due);
    if (now <= from_) return;
    if (!answered) {
        ++outcome_.failed;
    } else if (now <= end_) {
        count_answer(message, refused);
    }
}

LoadOutcome LoadMeasurement::outcome() {
    if (!started_) return outcome_;
    pass_edges(end_);  // with a low rate, the last message is done earlier
    if (load_.rate > 0) count_unsent();
    return outcome_;
}

}  // namespace wavetank
