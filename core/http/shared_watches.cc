// Lanes read and watch the topics; a timer ends waits and starts the polling.
#include "core/http/shared_watches.h"

#include <algorithm>

#include "core/client/ask_status.h"

namespace wavetank {
namespace {

constexpr std::chrono::milliseconds kWatchesTick(50);
// Polling reads 5,000 questions a second at most.
constexpr std::chrono::microseconds kPollPausePerQuestion(200);
// Polling also happens without new entries, in case our server has fallen behind unnoticed.
constexpr std::chrono::seconds kPollPauseMax(30);
// A watch that knows this is answered at once.
constexpr std::string_view kNoAnswer = "\x01no application gives this answer\x01";

std::chrono::nanoseconds clock_span(Duration duration) {
    return std::chrono::nanoseconds(duration.nanos);
}

}  // namespace

// A question, and all who follow it.
struct SharedWatches::Topic {
    std::string question;
    std::size_t followers = 0;
    std::shared_ptr<SharedAnswer> answer;  // the newest; replaced only by a different one
    std::optional<HttpAnswer> refusal;
    uint64_t reads = 0;      // the number of reads that have begun
    uint64_t confirmed = 0;  // the number of the last read that succeeded
    bool reading = false;
    bool wants_read = false;  // it is in `to_read_`, or goes there after the present read
    bool wants_time = false;  // the next read must see the present time, which may need an entry
    std::shared_ptr<SharedAnswer> watched;  // the answer that its watch knows; null: no watch
    bool forgotten = false;
    std::set<uint64_t> joining;  // tickets of followers that have had no answer yet
    std::set<uint64_t> waiting;  // tickets of followers that have `answer`

    // True if a watch reports each change of `answer`.
    bool is_watched() const { return watched && watched->reply() == answer->reply(); }
};

class SharedWatches::Follower {
 public:
    Follower(SharedWatches& watches, TopicPtr topic, std::optional<std::string> known)
        : watches_(watches), topic_(std::move(topic)), known_(std::move(known)) {
        ++topic_->followers;
    }
    Follower(const Follower&) = delete;
    Follower& operator=(const Follower&) = delete;
    ~Follower() {
        if (--topic_->followers == 0) watches_.forget(topic_);
    }

    Topic& topic() const { return *topic_; }
    Clock::time_point since() const { return since_; }
    // True if a read that began after this follower came has succeeded.
    bool joined() const { return topic_->confirmed >= first_read_; }
    // Notes the present answer, and returns true if it is news. Requires joined().
    bool take_news() {
        if (seen_ == topic_->answer) return false;
        seen_ = topic_->answer;
        return std::exchange(known_, {}) != seen_->reply();
    }

 private:
    SharedWatches& watches_;
    const TopicPtr topic_;
    const uint64_t first_read_ = topic_->reads + 1;
    const Clock::time_point since_ = Clock::now();
    std::optional<std::string> known_;
    std::shared_ptr<SharedAnswer> seen_;
};

SharedWatches::SharedWatches(Lanes& lanes, asio::io_context& io, Setup setup)
    : lanes_(lanes), setup_(setup), timer_(std::in_place, io) {
    tick();
}

// --- Followers ---

std::shared_ptr<SharedWatches::Follower> SharedWatches::follow(const std::string& question,
                                                               std::optional<std::string> known) {
    const auto [place, is_new] = topics_.try_emplace(question);
    if (is_new) place->second = std::make_shared<Topic>(Topic{.question = question});
    const TopicPtr topic = place->second;
    auto follower = std::make_shared<Follower>(*this, topic, std::move(known));
    topic->wants_time = true;
    request_read(topic);
    return follower;
}

void SharedWatches::next(const std::shared_ptr<Follower>& follower, Then then) {
    Topic& topic = follower->topic();
    if (!timer_) return then({.kind = News::Kind::Stopping});
    if (topic.refusal) return then({.kind = News::Kind::Refused, .refusal = *topic.refusal});
    if (follower->joined() && follower->take_news()) {
        return then({.kind = News::Kind::Answer, .answer = topic.answer});
    }
    (follower->joined() ? topic.waiting : topic.joining).insert(++tickets_);
    waits_[tickets_] = {.follower = follower,
                        .until = Clock::now() + clock_span(setup_.patience),
                        .then = std::move(then)};
}

void SharedWatches::finish(uint64_t ticket, const News& news) {
    const Wait wait = std::move(waits_.extract(ticket).mapped());
    wait.follower->topic().joining.erase(ticket);
    wait.follower->topic().waiting.erase(ticket);
    wait.then(news);
}

// Lanes that still work for the topic end when they notice this.
void SharedWatches::forget(const TopicPtr& topic) {
    if (std::exchange(topic->forgotten, true)) return;
    polled_.erase(topic);
    topics_.erase(topic->question);
}

void SharedWatches::stop() {
    timer_.reset();
    to_read_.clear();
    while (!waits_.empty()) finish(waits_.begin()->first, {.kind = News::Kind::Stopping});
}

void SharedWatches::take_answer(const TopicPtr& topic, std::string reply) {
    std::set<uint64_t> due;
    if (!topic->answer || topic->answer->reply() != reply) {
        topic->answer = std::make_shared<SharedAnswer>(std::move(reply));
        due.swap(topic->waiting);
    }
    for (const uint64_t ticket : std::exchange(topic->joining, {})) {
        (waits_.at(ticket).follower->joined() ? due : topic->joining).insert(ticket);
    }
    const News news{.kind = News::Kind::Answer, .answer = topic->answer};
    for (const uint64_t ticket : due) {
        if (waits_.at(ticket).follower->take_news()) {
            finish(ticket, news);
        } else {
            topic->waiting.insert(ticket);
        }
    }
}

// False if the session's last request was not refused.
bool SharedWatches::take_refusal(const TopicPtr& topic, const ClientSession& session) {
    topic->refusal = refusal_by_cluster(session);
    if (!topic->refusal) return false;
    forget(topic);
    topic->waiting.merge(topic->joining);
    const News news{.kind = News::Kind::Refused, .refusal = *topic->refusal};
    for (const uint64_t ticket : std::exchange(topic->waiting, {})) finish(ticket, news);
    return true;
}

// --- Reads ---

void SharedWatches::request_read(const TopicPtr& topic) {
    if (!timer_ || std::exchange(topic->wants_read, true) || topic->reading) return;
    to_read_.push_back(topic);
    start_reader();
}

// If no lane is free, the busy ones do the work.
void SharedWatches::start_reader() {
    lanes_.begin(Purpose::Refresh, [this](ClientSession& session) {
        while (!to_read_.empty()) {
            const TopicPtr topic = std::move(to_read_.front());
            to_read_.pop_front();
            if (!topic->forgotten) read(topic, session);
        }
    });
}

void SharedWatches::read(const TopicPtr& topic, ClientSession& session) {
    // Before the read, so that polling misses no entry that is applied while it runs. A watch does
    // not notice if this read finds another answer, and then the old one comes back.
    polled_.insert(topic);
    topic->wants_read = false;
    topic->reading = true;
    ++topic->reads;
    // Polling asks as a watch does. Otherwise its entries for the time would start it again.
    std::optional<std::string> reply = std::exchange(topic->wants_time, false)
                                           ? session.call(true, topic->question)
                                           : session.watch(topic->question, kNoAnswer);
    topic->reading = false;
    if (reply) heard_ = Clock::now();
    if (!timer_ || topic->forgotten) return;
    if (reply) {
        topic->confirmed = topic->reads;
        take_answer(topic, *std::move(reply));
        if (topic->is_watched()) polled_.erase(topic);
    } else if (!take_refusal(topic, session)) {
        topic->wants_read = topic->wants_time = true;
    }
    if (topic->wants_read) to_read_.push_back(topic);
    start_watch(topic);
}

// --- Watches in the cluster ---

// False if no lane is free.
bool SharedWatches::start_watch(const TopicPtr& topic) {
    if (topic->watched || topic->forgotten || !topic->answer) return true;
    return lanes_.begin(Purpose::Events,
                        [this, topic](ClientSession& session) { watch(topic, session); });
}

void SharedWatches::watch(const TopicPtr& topic, ClientSession& session) {
    topic->watched = topic->answer;
    while (timer_ && !topic->forgotten) {
        const bool reading = topic->reading;
        const uint64_t reads = topic->reads;
        if (!reading && !topic->wants_read && topic->is_watched()) polled_.erase(topic);
        auto reply = session.watch(topic->question, topic->watched->reply());
        if (!timer_ || topic->forgotten) return;
        if (reply && (reading || reads != topic->reads)) {
            // It is unknown which of the two results is newer. A further read decides.
            topic->watched = std::make_shared<SharedAnswer>(*std::move(reply));
            request_read(topic);
            continue;
        }
        if (reply) {
            take_answer(topic, *std::move(reply));
        } else {
            take_refusal(topic, session);
        }
        topic->watched = topic->answer;
    }
}

// --- Time ---

void SharedWatches::tick() {
    const Clock::time_point now = Clock::now();
    end_due_waits(now);
    if (!topics_.empty() && now >= check_due_) {
        check_due_ = now + clock_span(setup_.patience);
        const TopicPtr topic = topics_.begin()->second;
        topic->wants_time = true;
        request_read(topic);
    }
    for (auto each = polled_.begin(); each != polled_.end();) {
        if (!start_watch(TopicPtr(*each++))) break;
    }
    if (!polled_.empty() && now >= poll_due_) {
        lanes_.begin(Purpose::Progress, [this](ClientSession& session) { poll(session); });
    }
    timer_->expires_after(kWatchesTick);
    timer_->async_wait([this](const auto& error) {
        if (!error && timer_) tick();
    });
}

void SharedWatches::end_due_waits(Clock::time_point now) {
    while (!waits_.empty() && waits_.begin()->second.until <= now) {
        const Follower& follower = *waits_.begin()->second.follower;
        const auto silence = now - std::max(heard_, follower.since());
        News news{.kind = News::Kind::Nothing};
        // A working cluster is heard once within each patience.
        if (!follower.joined() || silence > 2 * clock_span(setup_.patience)) {
            const bool long_ago = silence >= clock_span(setup_.outage_timeout);
            news.kind = long_ago ? News::Kind::Outage : News::Kind::Silence;
        }
        finish(waits_.begin()->first, news);
    }
}

// Without a leader our server learns of no entries, although the others may commit some.
void SharedWatches::poll(ClientSession& session) {
    const std::optional<ServerStatus> own = ask_status(session, setup_.self);
    const Clock::time_point now = Clock::now();
    const bool unchanged = own && own->leader && own->applied == polled_index_;
    if (unchanged && now < polled_at_ + kPollPauseMax) return;
    polled_index_ = own ? own->applied : LogIndex();
    polled_at_ = now;
    poll_due_ = now + kPollPausePerQuestion * static_cast<int64_t>(polled_.size());
    for (const TopicPtr& topic : std::vector(polled_.begin(), polled_.end())) request_read(topic);
}

}  // namespace wavetank
