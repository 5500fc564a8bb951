// SharedWatches: follows the answers to the questions of all streams and waiting queries of a
// gateway. The cost for the cluster depends on the number of different questions, not on that of
// clients.
//
// - A new client never gets a remembered answer, because it may know a newer one. It gets the
//   result of a read that began after it came. One read serves all who have come until then.
// - Each question has one watch in the cluster, as long as a lane for Events is free. A server
//   keeps few watches and evaluates each after every write, so there are few of these lanes.
// - The other questions are read again, at a limited rate, when our server has applied new entries.
//
// A question has one read in progress at most, and the result of a watch is dropped if a read ran
// beside it. So no client gets an older answer after a newer one.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/http/event_stream.h"
#include "core/http/exchange.h"
#include "core/http/lanes.h"
#include "core/tcp/sockets/asio.h"

namespace wavetank {

// Use it only in the loop's thread. No function suspends.
class SharedWatches {
 public:
    struct Setup {
        ServerId self;
        Duration patience;        // the longest wait of `next`
        Duration outage_timeout;  // see News::Kind::Outage
    };
    struct News {
        enum class Kind : uint8_t {
            Answer,    // the first answer, or another one
            Nothing,   // no other answer within the patience
            Silence,   // the same, and the cluster has not answered lately
            Outage,    // the cluster has not answered for `outage_timeout`
            Refused,   // the cluster does not take this question
            Stopping,  // the gateway ends
        };
        Kind kind;
        std::shared_ptr<SharedAnswer> answer = {};  // for Answer
        HttpAnswer refusal = {};                    // for Refused
    };
    using Then = std::function<void(const News& news)>;
    // One client's interest in a question. It ends when the last pointer to it is dropped.
    class Follower;

    // `lanes` must outlive this object, and this object all followers. Call `stop` before `io`
    // ends.
    SharedWatches(Lanes& lanes, asio::io_context& io, Setup setup);

    // If the first answer is `known`, it is no news.
    std::shared_ptr<Follower> follow(const std::string& question, std::optional<std::string> known);
    // Calls `then` once, perhaps at once. `then` must not call this object. A follower has one such
    // call in progress at most.
    void next(const std::shared_ptr<Follower>& follower, Then then);
    // All present and later calls of `next` get Stopping.
    void stop();

 private:
    using Clock = std::chrono::steady_clock;
    struct Topic;
    using TopicPtr = std::shared_ptr<Topic>;
    // A call of `next` in progress.
    struct Wait {
        std::shared_ptr<Follower> follower;
        Clock::time_point until;
        Then then;
    };

    void forget(const TopicPtr& topic);
    void finish(uint64_t ticket, const News& news);
    void take_answer(const TopicPtr& topic, std::string reply);
    bool take_refusal(const TopicPtr& topic, const ClientSession& session);
    void request_read(const TopicPtr& topic);
    void start_reader();
    void read(const TopicPtr& topic, ClientSession& session);
    bool start_watch(const TopicPtr& topic);
    void watch(const TopicPtr& topic, ClientSession& session);
    void tick();
    void end_due_waits(Clock::time_point now);
    void poll(ClientSession& session);

    Lanes& lanes_;
    const Setup setup_;
    std::optional<asio::steady_timer> timer_;  // nothing: stopped
    std::map<std::string, TopicPtr> topics_;   // by question; those that have a follower
    std::set<TopicPtr> polled_;                // those whose answer no watch is sure to follow
    std::deque<TopicPtr> to_read_;
    uint64_t tickets_ = 0;
    std::map<uint64_t, Wait> waits_;  // by ticket, which is also the order of their ends
    Clock::time_point heard_;         // when a read last succeeded
    Clock::time_point check_due_;     // for the next read that shows whether the cluster answers
    Clock::time_point poll_due_;      // `polled_` is not read before this
    Clock::time_point polled_at_;     // when it was last read
    LogIndex polled_index_;           // what our server had applied before that
};

}  // namespace wavetank
