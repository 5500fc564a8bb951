// A request and its answer as the gateway's own code uses them: without sockets, and without the
// library that reads and writes them.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace wavetank {

// Bytes that many connections send, without a copy for each.
using SharedText = std::shared_ptr<const std::string>;

struct HttpRequest {
    std::string method;  // "GET" also for HEAD: the connection then omits the body
    std::string target;
    std::string content_type;  // empty: not given
    bool conditional = false;  // has If-Match, If-None-Match or a similar field
    std::string host;          // the field Host: which host the client wants to reach
    // For a request from a web page, the browser's information about that page (Origin,
    // Sec-Fetch-Site, Sec-Fetch-Mode); otherwise empty.
    std::string origin;
    std::string fetch_site;
    std::string fetch_mode;
    std::optional<std::string> idempotency_key;
    std::string accept;         // all fields Accept, as one list
    bool wants_events = false;  // Accept has text/event-stream
    std::string last_event_id;  // Last-Event-ID; empty: not given
    std::string body;
};

struct HttpAnswer {
    unsigned status = 200;
    std::string content_type = "application/json";
    std::string body;
    std::vector<std::pair<std::string, std::string>>
        fields;  // in addition to those that all answers have
    // If set, the body goes on until the connection ends. When all before it was sent, this is
    // called for the next part. It calls `then` once, in the loop's thread; null ends the
    // connection.
    using More = std::function<void(std::function<void(SharedText part)> then)>;
    More more = {};
    SharedText shared_body = {};  // if set, it replaces `body`
};

// An answer {"error": "..."} with this status.
HttpAnswer refusal(unsigned status, std::string_view why);

}  // namespace wavetank
