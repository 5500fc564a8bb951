// What a caller who can reach the port could do to harm others: open many connections, send
// nothing, leave frames incomplete or replies unread. Servers must always be able to connect, and
// the connection that uses the most resources is closed.
#include "core/tcp/acceptor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/asio/write.hpp>
#include <deque>

#include "core/wire/frame.h"

namespace wavetank {
namespace {

constexpr ClusterId kCluster(7);

class AcceptorTest : public testing::Test, public Acceptor::User {
 protected:
    void listen(Acceptor::Setup setup) {
        setup.ours = {kCluster, ServerId(1)};
        const Listener listener = Listener::open({"127.0.0.1", 0}).value();
        acceptor_ = std::make_unique<Acceptor>(listener.accept_in(io_), std::move(setup), *this,
                                               [this](const auto& line) { lines_ += line + "\n"; });
        acceptor_->open();
    }
    ~AcceptorTest() override {
        acceptor_->close();
        io_.poll();
    }
    bool knows(ServerId server) override { return server == ServerId(2); }
    void on_message(ServerId, Message&&) override {}
    void on_request(const ClientRequest& request) override { requests_.push_back(request.client); }

    // Connects from this address (all of 127.0.0.0/8 is this machine) and waits until the
    // connection is accepted.
    tcp::socket& connect(const std::string& host = "127.0.0.1") {
        tcp::socket& socket = callers_.emplace_back(other_);
        socket.open(tcp::v4());
        socket.bind({asio::ip::make_address(host), 0});
        socket.connect({asio::ip::address_v4::loopback(), acceptor_->port()});
        io_.run_one();
        return socket;
    }
    static void say(tcp::socket& socket, const std::string& bytes) {
        asio::write(socket, asio::buffer(bytes));
    }
    // Sends more bytes than the kernel may accept at once. When it returns, all of them have been
    // read.
    void say_much(tcp::socket& socket, std::string_view bytes) {
        socket.non_blocking(true);
        while (!bytes.empty()) {
            boost::system::error_code full;
            bytes.remove_prefix(socket.write_some(asio::buffer(bytes), full));
            io_.poll();
        }
        while (io_.poll() > 0) {
        }
    }
    static std::string handshake(uint32_t server) {
        std::string bytes;
        append_frame(Handshake{kCluster, ServerId(server)}, bytes);
        return bytes;
    }
    static std::string request(uint64_t client, std::size_t size = 0) {
        std::string bytes;
        EXPECT_TRUE(append_frame(ClientRequest{.client = ClientId(client),
                                               .request = 1,
                                               .body = Payload::copy_of(std::string(size, 'x'))},
                                 bytes)
                        .ok());
        return bytes;
    }
    // A client that has sent a request.
    tcp::socket& client(uint64_t id, const std::string& host = "127.0.0.1") {
        tcp::socket& socket = connect(host);
        say(socket, handshake(0) + request(id));
        while (requests_.empty() || requests_.back() != ClientId(id)) io_.run_one();
        return socket;
    }
    // True if the other side has closed the connection. Reads everything that it sent before.
    bool closed(tcp::socket& socket) {
        while (io_.poll() > 0) {
        }
        socket.non_blocking(true);
        std::string bytes(1 << 20, '\0');
        boost::system::error_code error;
        while (!error) socket.read_some(asio::buffer(bytes), error);
        return error != asio::error::would_block;
    }

    asio::io_context io_;
    asio::io_context other_;
    std::unique_ptr<Acceptor> acceptor_;
    std::deque<tcp::socket> callers_;
    std::string lines_;
    std::vector<ClientId> requests_;
};

TEST_F(AcceptorTest, AServerGetsInPastAnyNumberOfStrangers) {
    listen({.connections_max = 4});
    for (int i = 0; i < 100; ++i) connect();
    tcp::socket& server = connect();
    say(server, handshake(2));
    while (acceptor_->connection_of(ServerId(2)) == nullptr) io_.run_one();
    for (int i = 0; i < 100; ++i) connect();
    EXPECT_FALSE(closed(server));
    EXPECT_TRUE(closed(callers_[0]));
    EXPECT_TRUE(closed(callers_[100 - 4]));
    EXPECT_FALSE(closed(callers_.back()));
    // The log lines about them are limited, so they cannot fill the disk.
    EXPECT_LT(std::count(lines_.begin(), lines_.end(), '\n'), 50);
}

TEST_F(AcceptorTest, ANewClientTakesThePlaceOfTheOneSilentForLongest) {
    listen({.connections_max = 3});
    tcp::socket& busy = client(1);
    tcp::socket& idle = client(2);
    tcp::socket& other = client(3);
    say(busy, request(1));
    while (requests_.back() != ClientId(1)) io_.run_one();
    tcp::socket& late = client(4);
    EXPECT_TRUE(closed(idle));
    EXPECT_FALSE(closed(busy));
    EXPECT_FALSE(closed(other));
    EXPECT_FALSE(closed(late));
    EXPECT_THAT(lines_,
                testing::HasSubstr(": there are already 3 connections, and a new one arrives"));
    // Connections without a handshake are closed first.
    tcp::socket& stranger = connect();
    EXPECT_TRUE(closed(other));
    client(5);
    EXPECT_TRUE(closed(stranger));
    EXPECT_FALSE(closed(busy));
}

TEST_F(AcceptorTest, AHostWithManyConnectionsHarmsItselfOnly) {
    listen({.connections_max = 5});
    tcp::socket& quiet = client(1, "127.0.0.2");
    for (uint64_t id = 2; id < 50; ++id) client(id, "127.0.0.3");
    EXPECT_FALSE(closed(quiet));
}

TEST_F(AcceptorTest, UnfinishedFramesAreBounded) {
    listen({.held_bytes_max = 3'000'000});
    tcp::socket& small = client(1);
    tcp::socket& large = client(2);
    tcp::socket& late = client(3);
    const std::string most = request(9, 2'100'000).substr(0, 2'000'000);
    say_much(small, most.substr(0, 500'000));
    EXPECT_FALSE(closed(small));
    say_much(large, most);
    EXPECT_FALSE(closed(large));
    EXPECT_EQ(lines_, "");
    say_much(late, most.substr(0, 1'000'000));
    EXPECT_THAT(lines_, testing::HasSubstr("does not finish its requests"));
    EXPECT_TRUE(closed(large));
    EXPECT_FALSE(closed(small));
}

TEST_F(AcceptorTest, UnreadRepliesAreBounded) {
    listen({.held_bytes_max = 20'000'000});
    tcp::socket& reader = client(1);
    tcp::socket& sleeper = client(2);
    const std::string body(1'000'000, 'x');
    for (int i = 0; i < 60; ++i) {
        acceptor_->reply({.client = ClientId(1), .request = 1, .body = body});
        acceptor_->reply({.client = ClientId(2), .request = 1, .body = body});
        acceptor_->flush();
        ASSERT_FALSE(closed(reader));  // this one reads its replies
    }
    EXPECT_THAT(lines_, testing::HasSubstr("it does not read its replies"));
    EXPECT_TRUE(closed(sleeper));
}

TEST_F(AcceptorTest, AReplyFollowsItsClientToTheNewestConnection) {
    listen({.connections_max = 3});
    const auto gets_reply = [&](tcp::socket& socket, uint64_t id) {
        EXPECT_FALSE(closed(socket));
        acceptor_->reply({.client = ClientId(id), .request = 1});
        acceptor_->flush();
        pollfd readable{socket.native_handle(), POLLIN, 0};
        return ::poll(&readable, 1, 10'000) == 1;
    };
    const uint64_t alike = 1 + (1 << 20);  // in its low bits
    tcp::socket& first = client(1);
    EXPECT_TRUE(gets_reply(client(alike), alike));
    EXPECT_TRUE(gets_reply(first, 1));
    tcp::socket& second = client(1);
    EXPECT_TRUE(gets_reply(second, 1));
    for (const uint64_t id : {2U, 3U, 4U}) client(id);
    ASSERT_TRUE(closed(second));
    acceptor_->reply({.client = ClientId(1), .request = 1});  // is lost
    EXPECT_TRUE(gets_reply(client(1), 1));
}

}  // namespace
}  // namespace wavetank
