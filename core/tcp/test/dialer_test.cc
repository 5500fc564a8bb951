// Names that are slow, fail, or have addresses that do not answer.
#include "core/tcp/dialer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <list>

#include "core/wire/frame.h"

namespace wavetank {
namespace {

IpAddresses numbers_of(std::initializer_list<const char*> texts) {
    IpAddresses addresses;
    for (const char* text : texts) addresses.push_back(asio::ip::make_address(text));
    return addresses;
}

// Server 1 answers handshakes at 127.0.0.1.
class DialerTest : public testing::Test, public Dialer::User {
 protected:
    DialerTest() {
        append_frame(Handshake{ClusterId(7), ServerId(1)}, handshake_);
        accept();
    }
    void TearDown() override { release_.set_value(); }

    void accept() {
        server_.async_accept([this](const auto& error, tcp::socket socket) {
            if (error) return;
            sockets_.emplace_back(std::move(socket)).send(asio::buffer(handshake_));
            accept();
        });
    }
    Dialer& dial(const std::string& name, const NameLookup& names) {
        Dialer& dialer =
            dialers_.emplace_back(io_,
                                  Dialer::Setup{.ours = {ClusterId(7), ServerId()},
                                                .server = ServerId(1),
                                                .address = {name, port_},
                                                .names = names},
                                  *this, [this](const std::string& line) { log_ += line + "\n"; });
        dialer.want();
        return dialer;
    }
    // False if the condition is not true after a very long time.
    bool run_until(const std::function<bool()>& condition) {
        const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(60);
        while (!condition() && io_.run_one_until(end) > 0) {
        }
        return condition();
    }
    bool opens(const Dialer& dialer) {
        return run_until([&] { return dialer.open(); });
    }
    bool logs(const std::string& text) {
        return run_until([&] { return log_.find(text) != std::string::npos; });
    }
    // A port at 127.0.0.2 that nobody accepts from. Its queue has room for one connection.
    tcp::acceptor deaf_port() {
        tcp::acceptor deaf(io_, {asio::ip::make_address("127.0.0.2"), port_});
        deaf.listen(0);
        return deaf;
    }
    // The first look-up of "known" succeeds. All others block until the end of the test.
    NameLookup one_answer() {
        return NameLookup([released = released_, calls = calls_,
                           answered = std::make_shared<bool>(false)](const std::string& name) {
            ++*calls;
            if (name != "known" || std::exchange(*answered, true)) released.wait();
            return numbers_of({"127.0.0.1"});
        });
    }

    void on_open() override {}
    std::optional<Error> on_frame(const Frame&) override { return std::nullopt; }
    void on_room() override {}
    void on_lost() override { ++losses_; }

    asio::io_context io_;
    tcp::acceptor server_{io_, {asio::ip::make_address("127.0.0.1"), 0}};
    const uint16_t port_ = server_.local_endpoint().port();
    std::string handshake_;
    std::list<tcp::socket> sockets_;
    std::list<Dialer> dialers_;
    std::string log_;
    int losses_ = 0;
    std::promise<void> release_;
    std::shared_future<void> released_ = release_.get_future();
    std::shared_ptr<std::atomic<int>> calls_ = std::make_shared<std::atomic<int>>(0);
};

TEST_F(DialerTest, ASlowNameDelaysNothingElseAndHasOneThread) {
    const NameLookup names = one_answer();
    for (int i = 0; i < 10; ++i) dial("slow", names);
    EXPECT_TRUE(opens(dial("known", names)));
    EXPECT_TRUE(run_until([&] { return losses_ >= 20 && *calls_ >= 2; }));
    EXPECT_THAT(log_, testing::HasSubstr("the look-up of its name takes too long"));
    EXPECT_EQ(*calls_, 2);
    dialers_.clear();  // while the look-up is still blocked
}

TEST_F(DialerTest, TheLastAddressIsUsedWhileTheLookUpHangs) {
    const NameLookup names = one_answer();
    ASSERT_TRUE(opens(dial("known", names)));
    EXPECT_TRUE(opens(dial("known", names)));
}

TEST_F(DialerTest, TheLastAddressIsUsedIfTheLookUpFails) {
    const NameLookup names([calls = calls_](const std::string&) -> Result<IpAddresses> {
        if (++*calls == 2) return numbers_of({"127.0.0.1"});
        return Error{"no such host"};
    });
    Dialer& dialer = dial("db", names);
    ASSERT_TRUE(opens(dialer));
    EXPECT_THAT(log_, testing::HasSubstr("its name"));
    dialer.close();
    dialer.want();
    EXPECT_TRUE(opens(dialer));
    EXPECT_TRUE(logs("the name db of server 1 cannot be looked up: no such host"));
}

TEST_F(DialerTest, ANewAddressOfANameIsUsed) {
    EXPECT_TRUE(opens(dial("db", NameLookup([calls = calls_](const std::string&) {
                               return numbers_of({++*calls == 1 ? "127.0.0.2" : "127.0.0.1"});
                           }))));
}

TEST_F(DialerTest, AnAddressThatDropsPacketsIsPassedOver) {
    const tcp::acceptor deaf = deaf_port();
    sockets_.emplace_back(io_).connect(deaf.local_endpoint());  // fills the queue
    EXPECT_TRUE(opens(dial("db", NameLookup([](const std::string&) {
                               return numbers_of({"127.0.0.2", "127.0.0.3", "127.0.0.1"});
                           }))));
}

TEST_F(DialerTest, AnAddressWithoutAHandshakeIsPassedOver) {
    tcp::acceptor deaf = deaf_port();
    deaf.listen(1000);
    EXPECT_TRUE(opens(dial("db", NameLookup([](const std::string&) {
                               return numbers_of({"127.0.0.2", "127.0.0.1"});
                           }))));
}

TEST(AddressRace, AlternatesBetweenTheFamilies) {
    EXPECT_EQ(interleave_families(numbers_of({"::1", "::2", "::3", "127.0.0.1"})),
              numbers_of({"::1", "127.0.0.1", "::2", "::3"}));
}

}  // namespace
}  // namespace wavetank
