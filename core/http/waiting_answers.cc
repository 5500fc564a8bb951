// Turns the news of a follower into an answer, or into the parts of a stream.
#include "core/http/waiting_answers.h"

#include <algorithm>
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
        : watches_(watches), follower_(watches.follow(awaited.question, {})) {
        if (!awaited.last_event_id.empty()) {
            known_ids_ = {awaited.last_event_id};
            return;
        }
        for (const std::string& answer : awaited.unless) {
            known_ids_.push_back(EventStream::id_of(answer));
        }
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
        const std::vector<std::string> known = std::exchange(known_ids_, {answer.id()});
        const bool is_known = std::find(known.begin(), known.end(), answer.id()) != known.end();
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
    std::vector<std::string> known_ids_;  // the client has the answer with one of these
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
