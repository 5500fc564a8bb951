// PipePair: one connection through the relay. It consists of two pipes, one for each direction. A
// pipe holds at most one piece of data and reads the next one only after the receiver has accepted
// it. So a slow receiver slows the sender down, as without a relay. With a delay, pieces wait in
// a queue of limited size, as they would in a long link.
#pragma once

#include <array>
#include <chrono>
#include <deque>
#include <memory>
#include <optional>
#include <random>
#include <vector>

#include "core/base/time.h"
#include "core/tcp/sockets/asio.h"
#include "tools/relay/cuts.h"

namespace wavetank {

class PipePair : public std::enable_shared_from_this<PipePair> {
 public:
    // `client` is the side that has connected; it sends on `link`. `cuts` and `delays` are checked
    // whenever data arrives, and must outlive this object. `delay` is added to every delay.
    PipePair(tcp::socket client, Link link, const Cuts& cuts, const Delays& delays, Duration delay);

    // Connects to the server, and starts to forward data.
    void start(const tcp::endpoint& server);
    // Call this when the cuts have changed.
    void look_again();
    // Closes both sides with a reset, as a host does that does not know the connection.
    void end();
    bool ended() const { return ended_; }

 private:
    static constexpr std::size_t kPieceBytes = std::size_t{64} << 10;
    static constexpr std::size_t kDelayedBytesMax = std::size_t{32} << 20;
    struct DelayedPiece {
        std::chrono::steady_clock::time_point due;
        std::vector<char> bytes;
    };
    struct Pipe {
        tcp::socket* from;
        tcp::socket* to;
        Link link;
        asio::steady_timer timer;
        std::deque<DelayedPiece> delayed = {};
        std::size_t delayed_bytes = 0;
        std::vector<char> piece = std::vector<char>(kPieceBytes);
        std::size_t size = 0;     // of the current piece
        std::size_t written = 0;  // bytes of it that are written
        bool stalled = false;     // waits for the end of a cut
        bool dropped = false;     // bytes were lost, so the rest of the stream is useless
    };
    std::optional<Cut> cut_of(const Link& link) const;
    void read(Pipe& pipe);
    void pass_on(Pipe& pipe);
    void write(Pipe& pipe);
    void delay(Pipe& pipe);
    void write_delayed(Pipe& pipe);

    tcp::socket client_;
    tcp::socket server_;
    const Cuts& cuts_;
    const Delays& delays_;
    const std::chrono::nanoseconds delay_;
    std::minstd_rand random_{std::random_device()()};
    std::array<Pipe, 2> pipes_;
    bool connected_ = false;
    bool ended_ = false;
};

}  // namespace wavetank
