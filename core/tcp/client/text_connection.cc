// Handlers of the event loop fill the input and wake the lane.
#include "core/tcp/client/text_connection.h"

#include <netinet/tcp.h>

#include <algorithm>
#include <boost/asio/write.hpp>

namespace wavetank {
namespace {

constexpr std::size_t kUnreadMax = 64 << 10;  // then the client must wait

// The first probe after 60 s of silence, and then up to 6 at intervals of 10 s. A socket that is
// not TCP refuses these options, and does not need them.
void probe_when_idle(tcp::socket& socket) {
    boost::system::error_code ignored;
    socket.set_option(tcp::socket::keep_alive(true), ignored);
    for (const auto& [option, value] :
         {std::pair{TCP_KEEPIDLE, 60}, std::pair{TCP_KEEPINTVL, 10}, std::pair{TCP_KEEPCNT, 6}}) {
        ::setsockopt(socket.native_handle(), IPPROTO_TCP, option, &value, sizeof value);
    }
}

}  // namespace

struct TextConnection::Link {
    tcp::socket socket;
    std::function<void()> wake;                      // empty when the connection object is gone
    std::unique_ptr<TlsChannel> tls;                 // null: not encrypted
    std::string room = std::string(16 << 10, '\0');  // for received bytes
    std::string input;
    std::string output;  // not sent yet; TLS has its own
    bool receiving = false;
    bool sending = false;
    bool ended = false;

    // `count` bytes have arrived.
    void take(std::size_t count) {
        if (!tls) {
            input.append(room.data(), count);
            return;
        }
        tls->received(count);
        while (true) {
            const Result<std::size_t> plain = tls->read(room);
            if (!plain.ok()) ended = true;
            if (!plain.ok() || plain.value() == 0) return;
            input.append(room.data(), plain.value());
        }
    }

    void awaken() const {
        if (wake) wake();
    }
};

TextConnection::TextConnection(tcp::socket socket, std::function<void()> wait,
                               std::function<void()> wake, std::unique_ptr<TlsChannel> tls)
    : link_(std::make_shared<Link>(
          Link{.socket = std::move(socket), .wake = std::move(wake), .tls = std::move(tls)})),
      wait_(std::move(wait)) {
    boost::system::error_code ignored;
    link_->socket.set_option(tcp::no_delay(true), ignored);
    probe_when_idle(link_->socket);
    send(link_);  // the calling side of TLS begins
}

TextConnection::~TextConnection() {
    link_->wake = nullptr;
    close();
}

void TextConnection::close() {
    boost::system::error_code ignored;
    link_->socket.close(ignored);
    link_->ended = true;
    link_->awaken();
}

// Starts to receive, unless that is in progress or there is enough.
void TextConnection::receive() {
    if (link_->receiving || link_->ended || link_->input.size() >= kUnreadMax) return;
    link_->receiving = true;
    const std::span<char> room = link_->tls ? link_->tls->room() : std::span<char>(link_->room);
    link_->socket.async_read_some(asio::buffer(room.data(), room.size()),
                                  [link = link_](const auto& error, std::size_t count) {
                                      link->receiving = false;
                                      link->take(count);
                                      if (error) link->ended = true;
                                      send(link);
                                      link->awaken();
                                  });
}

// Waits until there is more input. False if there will be none.
bool TextConnection::more() {
    const std::size_t before = link_->input.size();
    silent_since_ = std::chrono::steady_clock::now();
    while (link_->input.size() == before && !link_->ended) {
        receive();
        wait_();
    }
    silent_since_.reset();
    return link_->input.size() != before;
}

std::optional<std::string> TextConnection::read_line(std::size_t bytes_max) {
    std::string& input = link_->input;
    std::string line;
    std::size_t end = 0;
    while ((end = input.find('\n')) == std::string::npos) {
        if (input.size() > bytes_max) {  // keep only the beginning
            if (line.empty()) line = input.substr(0, bytes_max + 1);
            input.clear();
        }
        if (!more()) return std::nullopt;
    }
    if (line.empty()) line = input.substr(0, end);
    input.erase(0, end + 1);
    if (line.ends_with('\r')) line.pop_back();
    return line;
}

std::optional<std::string> TextConnection::read(std::size_t count) {
    std::string& input = link_->input;
    std::string bytes;
    bytes.reserve(count);
    while (bytes.size() < count) {
        if (input.empty() && !more()) return std::nullopt;
        const std::size_t part = std::min(count - bytes.size(), input.size());
        bytes.append(input, 0, part);
        input.erase(0, part);
    }
    return bytes;
}

void TextConnection::skip(std::size_t count) {
    std::string& input = link_->input;
    while (count > 0 && (!input.empty() || more())) {
        const std::size_t part = std::min(count, input.size());
        input.erase(0, part);
        count -= part;
    }
}

// Sends what waits, unless that is in progress.
void TextConnection::send(const std::shared_ptr<Link>& link) {
    std::string& waiting = link->tls ? link->tls->outgoing() : link->output;
    if (link->sending || waiting.empty()) return;
    link->sending = true;
    const auto bytes = std::make_shared<const std::string>(std::exchange(waiting, {}));
    asio::async_write(link->socket, asio::buffer(*bytes),
                      [link, bytes](const auto& error, std::size_t) {
                          link->sending = false;
                          if (!error) send(link);
                          link->awaken();
                      });
}

void TextConnection::write(const std::string& text) {
    silent_since_ = std::chrono::steady_clock::now();
    start_writing(text);
    while (link_->sending) wait_();
    silent_since_.reset();
}

void TextConnection::start_writing(const std::string& text) {
    TlsChannel* const tls = link_->tls.get();
    while (tls != nullptr && !tls->established() && !link_->ended) {
        receive();
        wait_();
    }
    if (tls == nullptr) {
        link_->output += text;
    } else if (!tls->can_seal() || !tls->seal(text)) {
        return close();
    }
    send(link_);
}

const CertificateName* TextConnection::peer() const {
    return link_->tls ? &link_->tls->peer() : nullptr;
}

bool TextConnection::has_input() const {
    return !link_->input.empty();
}

bool TextConnection::ended() {
    receive();
    return link_->ended;
}

}  // namespace wavetank
