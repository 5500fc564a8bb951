// A server joins by discovery, with one command.
#include "core/tcp/client/client_loop.h"
#include "core/tcp/roster/roster_messages.h"
#include "tools/applications/files/test/files_cluster.h"

namespace wavetank {
namespace {

constexpr const char* kJoinedLine = "has joined the cluster as a voter";

class JoinTest : public FilesCluster {
 protected:
    std::string announced() const { return "announce: \"" + name_ + "\"\n"; }
    // The arguments of a server at the port with this index; its data is in a folder of that name.
    std::string joining(int id, std::size_t port) const {
        return "serve --join --cluster find:" + name_ + " --id " + std::to_string(id) +
               " --listen 127.0.0.1:" + std::to_string(ports_.at(port)) + " --dir " + folder_ +
               "/new" + std::to_string(port);
    }
    void expect_refusal(const std::string& arguments, const std::string& reason) const {
        const Ended ended = run("timeout 60 " WAVETANK_STUB, arguments);
        EXPECT_EQ(ended.code, 64);
        EXPECT_THAT(ended.err, testing::HasSubstr(reason));
    }
    // The status with which server 1 replies to the owner of this certificate.
    ReplyStatus reply_to(const std::string& certificate, RequestKind kind,
                         const std::string& body) const {
        const auto loop = ClientLoop::make(
            {.cluster = ClusterId(4711),
             .servers = {{ServerId(1), {"127.0.0.1", ports_[0]}}},
             .credentials = Credentials::load(TlsFiles::in(folder_ + "/ca", certificate)).value(),
             .log = [](const std::string&) {}});
        ClientReply reply;
        loop->add([&](ClientLoop::Lane& lane) {
            lane.send(
                ServerId(1),
                {.client = lane.id(), .request = 1, .kind = kind, .body = Payload::copy_of(body)});
            reply = lane.receive(Instant::never()).value_or(ClientReply{});
        });
        loop->run();
        return reply.status;
    }

    const std::string name_ = "join-" + std::to_string(ports_[0]);
};

TEST_F(JoinTest, AllLearnTheAddressAndARemovalLasts) {
    start({"VOTER", "VOTER", "VOTER"}, announced() + "options { snapshot_entries: 54321 }\n");
    output("echo one | f put - one");
    cluster("kill 3");
    expect_refusal(joining(3, 4), "member remove 3");
    expect_refusal(joining(2, 4), "is in use");
    EXPECT_FALSE(std::filesystem::exists(folder_ + "/new4"));
    {
        const Background fourth(joining(4, 3), folder_ + "/first.log");
        ASSERT_TRUE(eventually_has("first.log", kJoinedLine)) << read("first.log");
        EXPECT_EQ(output("cat new3/chunks/*"), "one\n");
        EXPECT_THAT(read("new3/cluster.textproto"), testing::HasSubstr("54321"));
        expect_refusal(joining(4, 4), "is in use");

        // The old file leads to the new leader, also for a client that does not look for servers.
        output("f client --timeout 60s transfer 4; echo two | f put - two; f client ask total");
        cluster("start 3");
        EXPECT_TRUE(eventually_has("3/joined-servers", std::to_string(ports_[3])));
        EXPECT_TRUE(eventually([&] { return shell("grep -q two 3/chunks/*").code == 0; }));
    }
    EXPECT_THAT(read("first.log"), testing::Not(testing::HasSubstr("was removed")));
    cluster("kill");
    cluster("start");
    output("f client --timeout 60s member remove 4");
    cluster("kill");

    const Background fourth(joining(4, 3), folder_ + "/second.log");
    ASSERT_TRUE(eventually_has("second.log", "listens at")) << read("second.log");
    cluster("start");
    EXPECT_TRUE(eventually_has("second.log", "was removed")) << read("second.log");
    EXPECT_EQ(output("f client member list | wc -l"), "3\n");
}

TEST_F(JoinTest, WithTlsTheCertificateIsTheProof) {
    const std::string make = WAVETANK_SOURCE_DIR
        "/tools/test-ca --cluster 4711 --server 2 --client files=read+write --dir ";
    output(make + "ca --server 1 --client client=read+write+admin");
    start({"VOTER"}, announced() + "tls: \"ca\"\n");
    expect_refusal(joining(2, 1), "--tls");
    output("cp ca/server-2.pem ca/server-3.pem; cp ca/server-2.key ca/server-3.key");
    expect_refusal(joining(3, 1) + " --tls " + folder_ + "/ca", "not of server 3");
    for (const auto kind : {RosterRequest::Kind::Admit, RosterRequest::Kind::Introduce,
                            RosterRequest::Kind::Promote}) {
        const std::string third = encode(RosterRequest{
            .kind = kind, .server = ServerId(3), .address = {"127.0.0.1", ports_[2]}});
        EXPECT_EQ(reply_to("server-2", RequestKind::Status, third), ReplyStatus::Forbidden);
        EXPECT_EQ(reply_to("client", RequestKind::Status, third), ReplyStatus::Forbidden);
    }
    EXPECT_EQ(reply_to("server-2", RequestKind::Query, "total"), ReplyStatus::Unknown) << "closed";

    const Background second(joining(2, 1) + " --tls " + folder_ + "/ca", folder_ + "/new.log");
    ASSERT_TRUE(eventually_has("new.log", kJoinedLine)) << read("new.log");
    output("f client --timeout 60s transfer 2; echo one | f put - one");
    EXPECT_EQ(wavetank("get one - --cluster find:" + name_ + " --tls " + folder_ + "/ca").out,
              "one\n");
}

}  // namespace
}  // namespace wavetank
