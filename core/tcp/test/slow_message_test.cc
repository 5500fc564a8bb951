// A message that arrives slowly shows that its sender is alive.
#include <gtest/gtest.h>

#include <boost/asio/write.hpp>

#include "core/tcp/test/loopback_cluster.h"
#include "core/wire/frame.h"

namespace wavetank {
namespace {

// The test plays server 2, and leads server 1.
TEST(SlowMessageTest, AFollowerAnswersBeforeTheMessageIsComplete) {
    LoopbackCluster cluster(2);
    ASSERT_TRUE(cluster.stop(2).ok());
    ASSERT_TRUE(cluster.lines().await("[1] cannot connect to server 2"));
    asio::io_context io;
    tcp::socket leader(io);
    leader.connect({asio::ip::address_v4::loopback(), cluster.addresses().at(ServerId(1)).port});
    const Term term(1000);
    std::string bytes;
    append_frame(Handshake{LoopbackCluster::kCluster, ServerId(2)}, bytes);
    ASSERT_TRUE(append_frame(AppendEntries{.term = term}, bytes).ok());
    const std::vector<Entry> large = {
        {term, EntryKind::Command, Payload::copy_of(std::string(1 << 20, 'x'))}};
    ASSERT_TRUE(
        append_frame(AppendEntries{.term = term, .entries = EntryRange::of(LogIndex(1), large)},
                     bytes)
            .ok());
    bytes.pop_back();
    asio::write(leader, asio::buffer(bytes));

    std::string sign;
    ASSERT_TRUE(append_frame(AppendEntriesReply{.term = term}, sign).ok());
    std::string pre_vote;
    ASSERT_TRUE(append_frame(PreVote{.term = term.next(), .two_voters = true}, pre_vote).ok());
    std::string heard;
    const auto has = [&](const std::string& frame) {
        return heard.find(frame) != std::string::npos;
    };
    while (!has(sign) && !has(pre_vote)) {
        std::array<char, 4096> part{};
        heard.append(part.data(), leader.read_some(asio::buffer(part)));
    }
    EXPECT_TRUE(has(sign));
}

}  // namespace
}  // namespace wavetank
