// Turns the news of a follower into an answer, or into the parts of a stream.
#include "core/http/waiting_answers.h"

#include <memory>
#include <utility>

#include "core/http/event_stream.h"

namespace wavetank {
namespace {

using NewsKind = SharedWatches::News::Kind;

// Turns the news of one follower into the parts of its stream.
class StreamParts : public std::enable_shared_from_this<StreamParts> {
 public:
    StreamParts(SharedWatches& watches, const Awaited& awaited)
        : watches_(watches),
          follower_(watches.follow(awaited.question, {})),
          known_id_(awaited.last_event_id) {
        if (known_id_.empty() && awaited.unless) known_id_ = EventStream::id_of(*awaited.unless);
    }

    // The status depends on the first news, because the cluster may refuse the question.
    void begin(const std::function<void(HttpAnswer)>& done) {
        watches_.next(follower_,
                      [self = shared_from_this(), done](const SharedWatches::News& news) {
                          if (news.kind == NewsKind::Refused) return done(news.refusal);
                          HttpAnswer answer = EventStream::head();
                          answer.shared_body = self->part_of(news);
                          answer.more = [self](const auto& then) { self->more(then); };
                          done(std::move(answer));
                      });
    }

 private:
    void more(const std::function<void(SharedText)>& then) {
        if (ended_) return then(nullptr);
        watches_.next(follower_,
                      [self = shared_from_this(), then](const SharedWatches::News& news) {
                          then(self->part_of(news));
                      });
    }

    SharedText part_of(const SharedWatches::News& news) {
        switch (news.kind) {
            case NewsKind::Answer:
                return event_of(*news.answer);
            case NewsKind::Nothing:
                return comment("");
            case NewsKind::Silence:
                return comment("the cluster does not answer");
            case NewsKind::Outage:
                return end("the cluster does not answer; try another server");
            case NewsKind::Refused:
                return end("the cluster refuses this query");
            case NewsKind::Stopping:
                break;
        }
        return end("this gateway stops or reloads");
    }

    SharedText event_of(SharedAnswer& answer) {
        const bool is_known = std::exchange(known_id_, answer.id()) == answer.id();
        return is_known ? comment("") : answer.event();
    }

    static SharedText comment(std::string_view text) {
        return std::make_shared<std::string>(EventStream::comment(text));
    }

    SharedText end(std::string_view why) {
        ended_ = true;
        return std::make_shared<std::string>(EventStream::farewell(why));
    }

    SharedWatches& watches_;
    const std::shared_ptr<SharedWatches::Follower> follower_;
    std::string known_id_;  // of the answer that the client has; empty: none
    bool ended_ = false;
};

}  // namespace

void answer_on_change(SharedWatches& watches, const Awaited& awaited,
                      const std::function<void(HttpAnswer)>& done) {
    watches.next(watches.follow(awaited.question, awaited.unless),
                 [done](const SharedWatches::News& news) {
                     if (news.kind == NewsKind::Answer) return done(news.answer->whole());
                     if (news.kind == NewsKind::Refused) return done(news.refusal);
                     done({.status = 304});
                 });
}

void answer_with_events(SharedWatches& watches, const Awaited& awaited,
                        const std::function<void(HttpAnswer)>& done) {
    std::make_shared<StreamParts>(watches, awaited)->begin(done);
}

}  // namespace wavetank
