// Writes answers as events.
#include "core/http/event_stream.h"

#include <fmt/format.h>

#include <chrono>

#include "core/application/refuse.h"
#include "core/base/hash.h"
#include "core/env/client_messages.h"

namespace wavetank {
namespace {

// A client comes back after this time, or up to twice as late.
constexpr uint64_t kRetryMilliseconds = 1000;

std::string event_text(const std::string& id, std::string_view answer) {
    std::string out = "id: " + id + "\ndata: ";
    for (std::size_t i = 0; i < answer.size(); ++i) {
        if (answer.substr(i, 2) == "\r\n") continue;  // one line end, not two
        const bool ends_line = answer[i] == '\n' || answer[i] == '\r';
        out += ends_line ? "\ndata: " : std::string(1, answer[i]);
    }
    return out + "\n\n";
}

}  // namespace

std::string EventStream::id_of(std::string_view answer) {
    return fmt::format("{:016x}", digest_of_answer(answer));
}

HttpAnswer EventStream::head() {
    return {.content_type = "text/event-stream", .fields = {{"X-Accel-Buffering", "no"}}};
}

std::string EventStream::comment(std::string_view text) {
    return fmt::format(":{}{}\n\n", text.empty() ? "" : " ", text);
}

std::string EventStream::farewell(std::string_view why) {
    const auto now = std::chrono::steady_clock::now().time_since_epoch().count();
    const uint64_t spread = below(mix(static_cast<uint64_t>(now), 0), kRetryMilliseconds);
    return fmt::format("retry: {}\n{}", kRetryMilliseconds + spread, comment(why));
}

HttpAnswer EventStream::come_back_later(std::string_view why) {
    HttpAnswer answer = head();
    answer.body = farewell(why);
    answer.more = [](const auto& then) { then(nullptr); };
    return answer;
}

HttpAnswer answer_of(const std::string& reply) {
    if (const auto why = refusal_in(reply)) return refusal(409, *why);
    return {.content_type = "text/plain; charset=utf-8", .body = reply + "\n"};
}

const std::string& SharedAnswer::id() {
    if (id_.empty()) id_ = EventStream::id_of(reply_text(reply_));
    return id_;
}

SharedText SharedAnswer::event() {
    if (!event_) event_ = std::make_shared<std::string>(event_text(id(), reply_text(reply_)));
    return event_;
}

HttpAnswer SharedAnswer::whole() {
    if (!whole_.shared_body) {
        whole_ = answer_of(reply_);
        whole_.shared_body = std::make_shared<std::string>(std::exchange(whole_.body, {}));
    }
    return whole_;
}

}  // namespace wavetank
