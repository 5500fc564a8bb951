// LoadMeasurement: decides when each message of a load is sent, and records its latency. It has no
// sockets, and its clock is a function, so that tests can use a virtual one. All measured systems
// use it, and so get the same load.
//
// In a closed loop the next message is sent when an answer arrives. A cluster that stops for a
// second then gets no messages in this second, and only the few that were in flight show it. With a
// rate (an open loop), each message has an intended time of sending, and its latency counts from
// that time, also if it had to wait for earlier answers. So a stop is seen in the latencies of all
// messages that it delayed (https://github.com/giltene/wrk2, "coordinated omission").
//
// The load does not change at the end of the warm-up. The throughput is the number of answers that
// arrive in the measured time, also if they are answers to messages of the warm-up. The latencies
// are those of the messages that were due in the measured time, also if they are answered later.
//
// A load may have a number of messages instead of a duration. Its measured time then lasts from
// sending the first of them to the last answer, and only these messages count.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "core/base/time.h"
#include "tools/throughput/load/histogram.h"

namespace wavetank {

struct Load {
    uint64_t payload_bytes = 4;
    uint32_t concurrency = 1;  // at most so many messages are in flight
    uint64_t rate = 0;         // messages per second; zero: a closed loop
    Duration warmup;           // the same load before the measurement
    // The measured time. At least one message is due in it or later. With a rate, messages that are
    // late are still sent for as long again.
    Duration duration = seconds(10);

    // If not zero, this number of messages is measured, and `duration` is not used. Requires a
    // closed loop.
    uint64_t messages = 0;
    // With `messages`: the warm-up is this number of messages. Nothing: it lasts `warmup`.
    std::optional<uint64_t> warmup_messages;
    // With `messages`: none is sent after this much measured time. It also ends `warmup_messages`.
    Duration time_limit = seconds(60);

    uint32_t reads_percent = 0;  // for the key-value store: this share of the messages are gets
};

struct LoadOutcome {
    uint64_t acknowledged = 0;  // messages whose answers arrived in the measured time
    uint64_t refused = 0;       // those of them that the application refused (refuse.h)
    uint64_t bytes = 0;         // of user data in those that it did not refuse
    uint64_t failed = 0;        // not answered in time; since the end of the warm-up
    uint64_t unsent = 0;        // with a rate: they were due, but the cluster was too slow
    // Of the messages that were due in the measured time. A message that failed counts with the
    // time until then, because its answer would have taken longer. So does one that was never sent.
    LatencyHistogram latencies;
    Duration elapsed;  // with Load::messages: the measured time
};

// The system's monotonic clock.
Instant steady_now();

class LoadMeasurement {
 public:
    struct Message {
        uint64_t number = 0;  // from 0, including the warm-up
        Instant due;          // it must not be sent earlier
        bool measured = false;
        std::optional<uint64_t> bytes;  // of user data that it moved, if that is not the payload
    };

    // `edge` is called at the start and at the end of the measured time, or a little later, when
    // the next message is sent or done. The load waits until it returns. With Load::messages, the
    // time of these calls is not part of the measured time.
    LoadMeasurement(const Load& load, std::function<void()> edge,
                    std::function<Instant()> now = steady_now)
        : load_(load), edge_(std::move(edge)), now_(std::move(now)) {}

    // The next message to send, or nothing at the end of the load.
    std::optional<Message> next();
    // Call this once for each message, when its answer is there or does not come any more.
    void done(const Message& message, bool answered, bool refused = false);
    // Call this once, when all messages are done.
    LoadOutcome outcome();

 private:
    // With a rate: how many messages are due in the first `span` of the load.
    uint64_t planned(Duration span) const;
    // With a rate: the time at which this message is due.
    Instant due(uint64_t number) const;
    void count_answer(const Message& message, bool refused);
    void count_unsent();
    void pass_edges(Instant now);
    // With a number of messages: next() and done(), and whether no more messages are sent.
    std::optional<Message> next_counted();
    void done_counted(const Message& message, bool answered, bool refused);
    bool all_sent(Instant now) const;

    const Load load_;
    const std::function<void()> edge_;
    const std::function<Instant()> now_;
    uint64_t number_ = 0;             // of the next message
    uint64_t measured_ = 0;           // messages of the measured time that were sent
    std::optional<Instant> started_;  // when the first message was asked for
    Instant from_, end_;              // the measured time, once the load has started
    int edges_ = 0;                   // how often `edge_` was called
    LoadOutcome outcome_;
};

}  // namespace wavetank
