// What strangers can send to the port for clients of beanstalkd. test/beaneater tests the protocol.
#include <gtest/gtest.h>

#include "core/tcp/client/client_loop.h"
#include "core/tcp/sockets/listener.h"
#include "core/tcp/test/loopback_cluster.h"
#include "tools/applications/job_queue/beanstalk/protocol.h"
#include "tools/applications/job_queue/job_queue.h"

namespace wavetank {
namespace {

TextConnection connection_in(ClientLoop::Lane& lane, tcp::socket& socket) {
    return TextConnection(
        std::move(socket), [&lane] { lane.sleep(Instant::never()); }, [&lane] { lane.wake(); });
}

// Sends this text, and returns all lines that come until the other side ends the connection.
std::string answer_to(const std::string& text, const LoopbackCluster& cluster) {
    const auto loop = ClientLoop::make({.cluster = LoopbackCluster::kCluster,
                                        .servers = cluster.addresses(),
                                        .log = [](const std::string&) {}});
    tcp::acceptor acceptor = Listener::open({"127.0.0.1", 0}).value().accept_in(loop->io());
    tcp::socket calling(loop->io());
    calling.connect(acceptor.local_endpoint());
    tcp::socket called = acceptor.accept();
    loop->add([&](ClientLoop::Lane& lane) {
        SharedSession shared;
        ClientSession session(lane, shared,
                              {.client = lane.id(),
                               .servers = loop->servers_from(0),
                               .request_timeout = seconds(1),
                               .operation_timeout = seconds(60)});
        TextConnection connection = connection_in(lane, called);
        beanstalk::FrontEnd front;
        speak_beanstalk(connection, lane, session, "worker", front);
    });
    std::string answer;
    loop->add([&](ClientLoop::Lane& lane) {
        TextConnection connection = connection_in(lane, calling);
        connection.write(text);
        while (const auto line = connection.read_line(100)) answer += *line + "\n";
    });
    loop->run();
    return answer;
}

// A browser sends such a request for any web page, without asking anybody.
TEST(BeanstalkTest, CommandsInAnHttpRequestAreNotExecuted) {
    const LoopbackCluster cluster(1, "", make_machine<JobQueue>);
    const std::string put = "put 0 0 10 5\r\nhello\r\n";
    for (const std::string& path : {std::string("/"), "/" + std::string(300, 'a')}) {
        const std::string head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        EXPECT_EQ(answer_to(head + put, cluster), "");
    }
    EXPECT_EQ(answer_to(put + "quit\r\n", cluster), "INSERTED 1\n") << "it is the first job";
}

}  // namespace
}  // namespace wavetank
