// The two kinds of answer that wait for a change: one answer, or a stream of events.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/http/exchange.h"
#include "core/http/shared_watches.h"

namespace wavetank {

struct Awaited {
    std::string question;
    std::optional<std::string> unless;  // the answer that the client has
    std::string last_event_id;          // replaces `unless` for a stream; empty: none
};

// Answers when the answer is another one, or else after a while with 304.
void answer_on_change(SharedWatches& watches, const Awaited& awaited,
                      const std::function<void(HttpAnswer)>& done);
// Answers with a stream. It outlasts a short outage; after a long one, or when the gateway stops,
// it tells the client to come back.
void answer_with_events(SharedWatches& watches, const Awaited& awaited,
                        const std::function<void(HttpAnswer)>& done);

}  // namespace wavetank
