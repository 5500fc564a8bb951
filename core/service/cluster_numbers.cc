// A server sends its handshake to everybody whom it admits.
#include "core/service/cluster_numbers.h"

#include <list>

#include "core/base/bytes.h"
#include "core/tcp/sockets/asio.h"
#include "core/tcp/sockets/name_lookup.h"
#include "core/wire/frame_reader.h"
#include "core/wire/refusal.h"

namespace wavetank {
namespace {

class NumberQuestion {
 public:
    NumberQuestion(asio::io_context& io, const tcp::endpoint& at, uint64_t& number)
        : socket_(io), number_(number) {
        socket_.async_connect(at, [this](const auto& error) {
            if (!error) read();
        });
    }

 private:
    void read() {
        const std::span<char> room = reader_.room();
        socket_.async_read_some(asio::buffer(room.data(), room.size()),
                                [this](const auto& error, std::size_t bytes) {
                                    if (!error) take(bytes);
                                });
    }
    void take(std::size_t bytes) {
        constexpr std::size_t kNumberAt = 16;  // see core/wire/handshake.h
        reader_.received(bytes);
        const Result<std::optional<Frame>> frame = reader_.next();
        if (!frame.ok()) return;
        if (!frame.value()) return read();
        const std::string_view handshake = frame.value()->bytes();
        if (handshake.size() > kNumberAt && !reason_of_refusal_frame(handshake))
            number_ = Decoder(handshake.substr(kNumberAt)).u64();
    }

    tcp::socket socket_;
    FrameReader reader_;
    uint64_t& number_;
};

}  // namespace

std::map<ServerId, uint64_t> cluster_numbers_at(const Deployment& deployment) {
    std::map<ServerId, uint64_t> numbers;
    if (!deployment.tls.empty()) return numbers;
    asio::io_context io;
    std::list<NumberQuestion> questions;
    for (const DeployedServer& server : deployment.servers) {
        const Result<IpAddresses> addresses = resolve_name(server.host);
        if (!addresses.ok()) continue;
        for (const auto& address : addresses.value()) {
            questions.emplace_back(io, tcp::endpoint(address, server.port), numbers[server.id]);
        }
    }
    io.run_for(std::chrono::seconds(1));
    std::erase_if(numbers, [](const auto& each) { return each.second == 0; });
    return numbers;
}

}  // namespace wavetank
