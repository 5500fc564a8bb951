// The answers to one query as Server-Sent Events (HTML standard, 9.2). Each new answer is an event:
//
//   id: 1f0c6a5b3e7d9a21
//   data: the answer, line by line
//
// The id is a digest of the answer. So a client that comes back with the id of its last event, to
// any server, gets the present answer if it is another one. With an id that no answer has, it gets
// the present answer at once.
#pragma once

#include <string>
#include <string_view>

#include "core/http/exchange.h"

namespace wavetank {

// The answer for the reply of another application than the key-value store.
HttpAnswer answer_of(const std::string& reply);

// A reply that many clients get. Each of its forms is made once, when it is first needed.
class SharedAnswer {
 public:
    explicit SharedAnswer(std::string reply) : reply_(std::move(reply)) {}

    const std::string& reply() const { return reply_; }
    const std::string& id();
    SharedText event();
    HttpAnswer whole();

 private:
    const std::string reply_;
    std::string id_;
    SharedText event_;
    HttpAnswer whole_;
};

struct EventStream {
    static std::string id_of(std::string_view answer);
    // The start of a stream. It tells proxies to pass each part on at once.
    static HttpAnswer head();
    // Clients ignore a comment. It shows them and proxies that the connection still works.
    static std::string comment(std::string_view text);
    // The last part of a stream: why it ends, and when the client should come back. The time
    // differs from client to client, so that they do not all come at once.
    static std::string farewell(std::string_view why);
    // A stream that has only this part. A browser never comes back after any status but 200.
    static HttpAnswer come_back_later(std::string_view why);
};

}  // namespace wavetank
