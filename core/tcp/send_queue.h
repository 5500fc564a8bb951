// SendQueue: messages to one server that its connection has not accepted yet. They are stored as
// values. When the connection is ready for more, all waiting messages are encoded at once.
//
// Raft tolerates lost messages, so the queue is bounded. Messages that a later message replaces are
// dropped first: heartbeats, acknowledgements, votes and requests, the oldest first. The core
// already limits entries and pieces of snapshots with its own windows; they are dropped only if
// dropping the others is not enough.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "core/raft/messages.h"
#include "core/wire/quick_codec.h"

namespace wavetank {

// True if a later message of the same kind replaces this one.
bool replaceable(const Message& message);

class SendQueue {
 public:
    struct Limits {
        std::size_t messages_max = 1024;
        uint64_t payload_bytes_max = 64 << 20;
    };
    explicit SendQueue(Limits limits) : limits_(limits) {}

    void push(Message message);
    bool empty() const { return messages_.empty(); }
    std::size_t size() const { return messages_.size(); }
    void clear();

    // Appends frames with the oldest messages to `out`, until it has `bytes_wanted` bytes or the
    // queue is empty. A message that is too large for a frame is dropped.
    void pop_into(std::string& out, std::size_t bytes_wanted, quick::EncodedRanges* last = nullptr);
    // Describes the last message that was too large: its size, the limit, and the option that
    // determines the size. Empty if there was none since the last call. Raft sends such a message
    // again, and it is dropped again.
    std::string take_complaint() { return std::exchange(complaint_, {}); }

    uint64_t dropped() const { return dropped_; }

 private:
    struct Waiting {
        Message message;
        uint64_t payload_bytes = 0;
    };
    bool over() const {
        return messages_.size() > limits_.messages_max ||
               payload_bytes_ > limits_.payload_bytes_max;
    }
    void drop_one();

    const Limits limits_;
    std::deque<Waiting> messages_;
    uint64_t payload_bytes_ = 0;  // sum over all messages in the queue
    uint64_t dropped_ = 0;
    std::string complaint_;
};

}  // namespace wavetank
