// A chain of callbacks: header fields, body, answer, and then the next request. The stream type is
// a parameter; an encrypted stream would only add steps before the first request and after the last
// answer.
#include "core/http/connection.h"

#include <fmt/format.h>

#include <optional>

#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/stream_traits.hpp>
#include <boost/beast/core/string.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "core/http/header_fields.h"

namespace wavetank {
namespace {

namespace beast = boost::beast;
namespace http = beast::http;
using boost::system::error_code;

// Room for bytes after the header fields: parts of the body, or of the next request.
constexpr std::size_t kAheadBytes = 64 << 10;
// Size of the first read of a request.
constexpr std::size_t kFirstBytes = 4 << 10;

std::chrono::nanoseconds span(Duration duration) {
    return std::chrono::nanoseconds(duration.nanos);
}

std::string text_of(beast::string_view text) {
    return {text.data(), text.size()};
}

using ReadRequest = http::request<http::string_body>;

// Adds the trailer fields of a chunked body to the header fields, so that they are checked too.
struct RequestParser : http::request_parser<http::string_body> {
    // Beast throws for a longer name or value, and its header_limit does not cover a trailer.
    static constexpr std::size_t kFieldBytesMax = UINT16_MAX - 2;

    void on_field_impl(http::field name, beast::string_view spelling, beast::string_view value,
                       error_code& error) override {
        if (std::max(spelling.size(), value.size()) > kFieldBytesMax) {
            error = http::error::header_limit;
            return;
        }
        get().insert(name, spelling, value);
    }
    // Only newer versions of Beast call this. Their own function drops most fields.
    virtual void on_trailer_field_impl(http::field name, beast::string_view spelling,
                                       beast::string_view value, error_code& error) {
        on_field_impl(name, spelling, value, error);
    }
};

std::optional<HttpAnswer> refuse_body_of(const ReadRequest& request,
                                         std::optional<uint64_t> bytes) {
    HeaderFields fields;
    for (const auto& field : request) {
        fields.emplace_back(
            std::string_view(field.name_string().data(), field.name_string().size()),
            std::string_view(field.value().data(), field.value().size()));
    }
    const bool stored = request.method() == http::verb::put || request.method() == http::verb::post;
    return refuse_body(fields,
                       {.http_1_0 = request.version() < 11, .stored = stored, .bytes = bytes});
}

std::optional<HttpAnswer> refuse_fields_of(const ReadRequest& request) {
    if (request.version() == 11 && request[http::field::host].empty()) {
        return refusal(400, "the request has no Host header");
    }
    for (const char* name : {"Host", "Origin", "Idempotency-Key", "Last-Event-ID"}) {
        if (request.count(name) < 2) continue;
        return refusal(400, fmt::format("the request has the header {} twice", name));
    }
    const beast::string_view expects = request[http::field::expect];
    if (!expects.empty() && !beast::iequals(expects, "100-continue")) {
        return refusal(417, "the only expectation that is supported is 100-continue");
    }
    return refuse_body_of(request, std::nullopt);
}

// The request without its body.
HttpRequest head_of(const ReadRequest& request) {
    HttpRequest asked{.method = text_of(request.method_string()),
                      .target = text_of(request.target()),
                      .content_type = text_of(request[http::field::content_type]),
                      .conditional = request.count(http::field::if_match) > 0 ||
                                     request.count(http::field::if_none_match) > 0 ||
                                     request.count(http::field::if_unmodified_since) > 0,
                      .host = text_of(request[http::field::host]),
                      .origin = text_of(request[http::field::origin]),
                      .fetch_site = text_of(request["Sec-Fetch-Site"]),
                      .fetch_mode = text_of(request["Sec-Fetch-Mode"]),
                      .last_event_id = text_of(request["Last-Event-ID"])};
    if (const auto key = request.find("Idempotency-Key"); key != request.end()) {
        asked.idempotency_key = text_of(key->value());
    }
    for (const auto& field : request) {
        if (field.name() == http::field::accept) asked.accept += text_of(field.value()) + ",";
    }
    const Acceptance events = Accept{asked.accept}.of("text/event-stream");
    asked.wants_events = events.match == Acceptance::Match::Exact && events.quality > 0;
    return asked;
}

template <class Stream>
class StreamConnection final : public HttpConnection,
                               public std::enable_shared_from_this<StreamConnection<Stream>> {
 public:
    StreamConnection(Stream stream, const HttpLimits& limits, User& user)
        : stream_(std::move(stream)),
          timer_(stream_.get_executor()),
          limits_(limits),
          user_(user),
          buffer_(limits.header_bytes_max + kAheadBytes) {}

    void start() override { read_fields(); }
    void stop() override {
        last_ = true;
        if (phase_ == Phase::Idle && used_) end();
    }
    void end() override {
        if (phase_ == Phase::Ended) return;
        enter(Phase::Ended);
        timer_.cancel();
        socket().close();
        user_.on_end(*this);
    }
    std::optional<std::chrono::steady_clock::time_point> gives_way_from() const override {
        if (phase_ == Phase::Asking || phase_ == Phase::Ended) return std::nullopt;
        const bool has_asked = phase_ == Phase::Body || phase_ == Phase::Answering;
        return has_asked ? since_ + span(limits_.patience) : since_;
    }

 private:
    enum class Phase : uint8_t {
        Idle,       // no request has started
        Fields,     // the header fields are arriving
        Body,       // the body is arriving
        Asking,     // the client waits for our answer
        Answering,  // the answer is being sent
        Streaming,  // the answer goes on
        Ended,      // nothing happens any more
    };
    void enter(Phase phase) {
        phase_ = phase;
        since_ = std::chrono::steady_clock::now();
        user_.on_phase(*this);
    }

    auto self() { return this->shared_from_this(); }
    auto& socket() { return beast::get_lowest_layer(stream_); }
    // Wraps the callback of an operation. The operation may succeed even though the connection has
    // ended in the meantime; then the callback must not run.
    template <class Then>
    auto unless_ended(Then then) {
        return [self = self(), then](const error_code& error, std::size_t bytes) {
            if (self->phase_ != Phase::Ended) then(error, bytes);
        };
    }

    // Reads the next request. Its first bytes may be in the buffer already.
    void read_fields() {
        if (last_) return end();
        if (used_) user_.on_idle(*this);
        parser_.emplace();
        parser_->header_limit(limits_.header_bytes_max);
        parser_->body_limit(limits_.body_bytes_max);
        if (buffer_.size() > 0) return read_rest_of_fields();
        if (buffer_.capacity() > kFirstBytes) buffer_.shrink_to_fit();
        enter(Phase::Idle);
        socket().expires_after(span(limits_.idle_timeout));
        stream_.async_read_some(buffer_.prepare(kFirstBytes),
                                unless_ended([this](const error_code& error, std::size_t bytes) {
                                    if (error) return end();
                                    buffer_.commit(bytes);
                                    read_rest_of_fields();
                                }));
    }
    void read_rest_of_fields() {
        limit(Phase::Fields, limits_.fields_timeout);
        http::async_read_header(
            stream_, buffer_, *parser_,
            unless_ended([this](const error_code& error, std::size_t) { on_fields(error); }));
    }

    void on_fields(const error_code& error) {
        const auto& request = parser_->get();
        head_ = request.method() == http::verb::head;
        if (error) return on_bad_read(error);
        http_1_0_ = request.version() < 11;
        if (const auto refused = refuse_fields_of(request)) return turn_away(*refused);
        if (body_lacks_length()) {
            return turn_away(refusal(411, "a body needs Content-Length; nothing was done"));
        }
        asked_ = head_of(request);
        if (const auto refused = user_.on_head(*this, asked_, !parser_->is_done())) {
            return turn_away(*refused);
        }
        limit(Phase::Body, limits_.request_timeout);
        // RFC 9110, 10.1.1: an HTTP/1.0 client would take the interim answer for the final one.
        if (http_1_0_ || request[http::field::expect].empty()) return read_body();
        go_on_ = {http::status::continue_, 11};
        http::async_write(stream_, go_on_,
                          unless_ended([this](const error_code& failed, std::size_t) {
                              if (failed) return end();
                              read_body();
                          }));
    }

    // A request without a length has an empty body (RFC 9112, 6.3). True if the client obviously
    // means to send one nevertheless.
    bool body_lacks_length() const {
        const auto& request = parser_->get();
        if (parser_->chunked() || parser_->content_length()) return false;
        if (request.method() != http::verb::put && request.method() != http::verb::post)
            return false;
        const std::string_view rest(static_cast<const char*>(buffer_.data().data()),
                                    buffer_.size());
        return request.count(http::field::expect) > 0 || !may_begin_request(rest);
    }

    // Starts a phase with a time limit. It uses our own timer, because the stream's timer closes
    // the connection, and then no answer could be sent.
    void limit(Phase phase, Duration time) {
        enter(phase);
        late_ = false;
        socket().expires_never();
        timer_.expires_after(span(time));
        timer_.async_wait([self = self(), begun = since_](const error_code& error) {
            if (error || self->since_ != begun) return;
            self->late_ = true;
            self->socket().cancel();
        });
    }

    void read_body() {
        http::async_read(stream_, buffer_, *parser_,
                         unless_ended([this](const error_code& error, std::size_t) {
                             if (error) return on_bad_read(error);
                             on_request();
                         }));
    }

    void on_request() {
        const ReadRequest& read = parser_->get();
        if (parser_->chunked() || read.count(http::field::content_range) > 0) {
            if (const auto refused = refuse_body_of(read, read.body().size()))
                return turn_away(*refused);
        }
        enter(Phase::Asking);
        timer_.cancel();
        auto request = parser_->release();
        last_ = last_ || !request.keep_alive();
        socket().expires_never();
        HttpRequest asked = std::move(asked_);
        asked.body = std::move(request.body());
        // Posted, so that the answer is always written on the event loop's stack, not on a lane's.
        user_.on_request(*this, std::move(asked), [self = self()](HttpAnswer answer) {
            asio::post(self->stream_.get_executor(), [self, answer = std::move(answer)]() mutable {
                self->write(std::move(answer));
            });
        });
    }

    // The data is not a valid request. Sends an error answer if that is possible.
    void on_bad_read(const error_code& error) {
        if (late_ && error == asio::error::operation_aborted) {
            const bool body = phase_ == Phase::Body;
            const Duration time = body ? limits_.request_timeout : limits_.fields_timeout;
            return turn_away(refusal(408, fmt::format("the request's {} did not arrive within {}",
                                                      body ? "body" : "headers", to_string(time))));
        }
        if (error == http::error::header_limit || error == http::error::buffer_overflow) {
            return turn_away(
                refusal(431, fmt::format("the request's headers have more than {} bytes",
                                         limits_.header_bytes_max)));
        }
        if (error == http::error::body_limit) {
            return turn_away(refusal(
                413, fmt::format("the body has more than {} bytes", limits_.body_bytes_max)));
        }
        if (error == http::error::partial_message && phase_ == Phase::Body) {
            return turn_away(refusal(400, "the body is incomplete; nothing was done"));
        }
        const bool told = error != http::error::end_of_stream &&
                          error != http::error::partial_message &&
                          error.category() == error_code(http::error::bad_method).category();
        if (!told) return end();
        turn_away(refusal(400, fmt::format("this is not an HTTP request: {}", error.message())));
    }

    void turn_away(const HttpAnswer& answer) {
        last_ = true;
        write(answer);
    }

    void write(HttpAnswer answer) {
        if (phase_ == Phase::Ended) return;
        enter(Phase::Answering);
        timer_.cancel();
        user_.on_answer(answer.status);
        response_ = {};
        response_.result(answer.status);
        response_.set(http::field::server, "wavetank");
        response_.set(http::field::content_type, answer.content_type);
        response_.set(http::field::cache_control, "no-store");
        response_.set("X-Content-Type-Options",
                      "nosniff");  // prevents browsers from running a value as a script
        for (const auto& [name, value] : answer.fields) response_.set(name, value);
        if (answer.more) last_ = true;  // the end of the connection is the end of the answer
        response_.keep_alive(!last_);
        if (http_1_0_ && !last_) response_.set(http::field::connection, "keep-alive");
        used_ = true;
        part_ = answer.shared_body ? answer.shared_body
                                   : std::make_shared<std::string>(std::move(answer.body));
        response_.body() = {part_->data(), part_->size()};
        if (!answer.more) response_.prepare_payload();
        if (!head_) more_ = answer.more;
        serializer_.emplace(response_);
        socket().expires_after(span(limits_.request_timeout));
        const auto written = unless_ended([this](const error_code& error, std::size_t) {
            if (error) return end();
            part_.reset();
            if (more_) return stream();
            last_ ? linger() : read_fields();
        });
        if (head_) {
            http::async_write_header(stream_, *serializer_, written);
        } else {
            http::async_write(stream_, *serializer_, written);
        }
    }

    // Sends more parts until one side ends the connection. The client has nothing more to say.
    void stream() {
        enter(Phase::Streaming);
        socket().expires_never();
        stream_.async_read_some(room_for_rest(), unless_ended([this](const error_code& /*error*/,
                                                                     std::size_t) { end(); }));
        ask_for_part();
    }
    void ask_for_part() {
        more_([self = self()](SharedText part) {
            asio::post(self->stream_.get_executor(),
                       [self, part = std::move(part)] { self->write_part(part); });
        });
    }
    void write_part(const SharedText& part) {
        if (phase_ == Phase::Ended) return;
        if (!part) return end();
        part_ = part;
        socket().expires_after(span(limits_.request_timeout));
        asio::async_write(stream_, asio::buffer(*part_),
                          unless_ended([this](const error_code& error, std::size_t) {
                              if (error) return end();
                              ask_for_part();
                          }));
    }

    // If the connection were closed with unread data, the system would also discard what was just
    // sent. So read the rest first.
    void linger() {
        error_code ignored;
        socket().socket().shutdown(tcp::socket::shutdown_send, ignored);
        socket().expires_after(span(limits_.linger_timeout));
        read_rest();
    }
    // For bytes that are read only to be dropped.
    auto room_for_rest() {
        buffer_.clear();
        return buffer_.prepare(kFirstBytes);
    }
    void read_rest() {
        stream_.async_read_some(room_for_rest(),
                                unless_ended([this](const error_code& error, std::size_t) {
                                    if (error) return end();
                                    read_rest();
                                }));
    }

    Stream stream_;
    asio::steady_timer timer_;  // for Fields and Body; the other phases use the stream's own timer
    const HttpLimits limits_;
    User& user_;
    beast::flat_buffer buffer_;
    std::optional<RequestParser> parser_;  // of the current request
    http::response<http::empty_body> go_on_;
    HttpRequest asked_;  // the current request, until its body has arrived
    http::response<http::span_body<const char>> response_;
    std::optional<http::response_serializer<http::span_body<const char>>>
        serializer_;  // of response_
    HttpAnswer::More more_;
    SharedText part_;  // the body or part that is being sent
    Phase phase_ = Phase::Idle;
    std::chrono::steady_clock::time_point since_;  // start of the current phase
    bool late_ = false;                            // the phase has exceeded its time limit
    bool head_ = false;                            // the request is HEAD: send only the header
    bool http_1_0_ = false;                        // the version of the request
    bool used_ = false;                            // a request was answered
    bool last_ = false;                            // no further request is accepted
};

}  // namespace

std::shared_ptr<HttpConnection> HttpConnection::make(tcp::socket socket, const HttpLimits& limits,
                                                     User& user) {
    return std::make_shared<StreamConnection<beast::tcp_stream>>(
        beast::tcp_stream(std::move(socket)), limits, user);
}

}  // namespace wavetank
