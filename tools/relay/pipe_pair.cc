// Reads data, checks whether the link is cut, and writes the data.
#include "tools/relay/pipe_pair.h"

#include <boost/asio/write.hpp>

namespace wavetank {

PipePair::PipePair(tcp::socket client, Link link, const Cuts& cuts, const Delays& delays,
                   Duration delay)
    : client_(std::move(client)),
      server_(client_.get_executor()),
      cuts_(cuts),
      delays_(delays),
      delay_(delay.nanos),
      pipes_{Pipe{.from = &client_,
                  .to = &server_,
                  .link = link,
                  .timer = asio::steady_timer(client_.get_executor())},
             Pipe{.from = &server_,
                  .to = &client_,
                  .link = {link.to, link.from},
                  .timer = asio::steady_timer(client_.get_executor())}} {}

std::optional<Cut> PipePair::cut_of(const Link& link) const {
    const auto found = cuts_.find(link);
    return found == cuts_.end() ? std::nullopt : std::optional(found->second);
}

void PipePair::start(const tcp::endpoint& server) {
    server_.async_connect(server, [self = shared_from_this()](const auto& error) {
        if (self->ended_) return;
        if (error) {
            self->end();
            return;
        }
        boost::system::error_code ignored;
        for (tcp::socket* socket : {&self->client_, &self->server_}) {
            socket->set_option(tcp::no_delay(true), ignored);
        }
        self->connected_ = true;
        for (Pipe& pipe : self->pipes_) self->read(pipe);
    });
}

void PipePair::read(Pipe& pipe) {
    pipe.from->async_read_some(asio::buffer(pipe.piece),
                               [self = shared_from_this(), &pipe](const auto& error, auto count) {
                                   if (self->ended_) return;
                                   if (error) {
                                       self->end();
                                       return;
                                   }
                                   pipe.size = count;
                                   pipe.written = 0;
                                   self->pass_on(pipe);
                               });
}

void PipePair::pass_on(Pipe& pipe) {
    const std::optional<Cut> cut = cut_of(pipe.link);
    pipe.stalled = cut == Cut::Stall;
    if (pipe.stalled) return;
    // After lost bytes the rest of a stream is useless, so the connection is closed when the cut
    // ends.
    pipe.dropped = pipe.dropped || cut == Cut::Drop;
    if (cut == Cut::Reset || (pipe.dropped && cut != Cut::Drop)) {
        end();
    } else if (pipe.dropped) {
        read(pipe);
    } else if (delay_.count() > 0 || delays_.contains(pipe.link) || !pipe.delayed.empty()) {
        delay(pipe);
    } else {
        write(pipe);
    }
}

void PipePair::delay(Pipe& pipe) {
    std::chrono::nanoseconds time = delay_;
    if (const auto own = delays_.find(pipe.link); own != delays_.end()) {
        time += std::chrono::nanoseconds(own->second[random_() % own->second.size()].nanos);
    }
    pipe.delayed.push_back({std::chrono::steady_clock::now() + time,
                            {pipe.piece.data(), pipe.piece.data() + pipe.size}});
    pipe.delayed_bytes += pipe.size;
    if (pipe.delayed.size() == 1) write_delayed(pipe);
    if (pipe.delayed_bytes < kDelayedBytesMax) read(pipe);
}

// Writes the oldest piece when it is due, and then the next one.
void PipePair::write_delayed(Pipe& pipe) {
    const auto written = [self = shared_from_this(), &pipe](const auto& error, std::size_t count) {
        if (error) self->end();
        if (self->ended_) return;
        const bool was_full = pipe.delayed_bytes >= kDelayedBytesMax;
        pipe.delayed_bytes -= count;
        pipe.delayed.pop_front();
        if (!pipe.delayed.empty()) self->write_delayed(pipe);
        if (was_full && pipe.delayed_bytes < kDelayedBytesMax) self->read(pipe);
    };
    pipe.timer.expires_at(pipe.delayed.front().due);
    pipe.timer.async_wait([written, &pipe](const auto&) {
        asio::async_write(*pipe.to, asio::buffer(pipe.delayed.front().bytes), written);
    });
}

void PipePair::write(Pipe& pipe) {
    pipe.to->async_write_some(
        asio::buffer(pipe.piece.data() + pipe.written, pipe.size - pipe.written),
        [self = shared_from_this(), &pipe](const auto& error, auto count) {
            if (self->ended_) return;
            if (error) {
                self->end();
                return;
            }
            pipe.written += count;
            if (pipe.written < pipe.size) {
                self->write(pipe);
            } else {
                self->read(pipe);
            }
        });
}

void PipePair::look_again() {
    for (Pipe& pipe : pipes_) {
        if (ended_) return;
        const std::optional<Cut> cut = cut_of(pipe.link);
        if (cut == Cut::Reset || (pipe.dropped && cut != Cut::Drop)) {
            end();
        } else if (pipe.stalled) {
            pass_on(pipe);
        }
    }
}

void PipePair::end() {
    if (ended_) return;
    ended_ = true;
    boost::system::error_code ignored;
    for (tcp::socket* socket : {&client_, &server_}) {
        socket->set_option(asio::socket_base::linger(true, 0), ignored);
        socket->close(ignored);
    }
}

}  // namespace wavetank
