// Three clusters on three hosts of one network find each other, and clients find them. Each host is
// a network namespace. Skipped if the system does not allow namespaces.
#include <fcntl.h>
#include <gmock/gmock.h>
#include <sched.h>

#include <memory>

#include "tools/real/torture/server_networks.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

class NetworkClustersTest : public ProgramFolder {
 protected:
    NetworkClustersTest() : host_network_(::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC)) {}
    ~NetworkClustersTest() override {
        EXPECT_EQ(::setns(host_network_, CLONE_NEWNET), 0);
        ::close(host_network_);
    }

    // Starts a server on this host. Its cluster is described in NAME.textproto.
    std::unique_ptr<Background> serve(ServerNetworks& networks, uint32_t host,
                                      const std::string& name, const std::string& words) const {
        const std::string path = folder_ + "/" + name;
        std::unique_ptr<Background> server;
        const auto problem = networks.inside(ServerId(host), [&]() -> std::optional<Error> {
            server = std::make_unique<Background>(
                "serve --insecure --cluster " + path + ".textproto --dir " + path + " " + words,
                path + ".log");
            return std::nullopt;
        });
        EXPECT_FALSE(problem);
        return server;
    }
    // Starts a cluster of one server on this host. `others` are further lines of its file.
    std::unique_ptr<Background> found_cluster(ServerNetworks& networks, uint32_t host,
                                              const std::string& name,
                                              const std::string& others = "") const {
        const std::string number = std::to_string(host);
        write(name + ".textproto", "cluster: " + number + " announce: \"" + name +
                                       "\" servers { id: 1 port: 7001 host: \"10.77.0." + number +
                                       "\" }" + others);
        return serve(networks, host, name, "--id 1 --create");
    }
    // Repeats the command until it succeeds; the time limit of the test ends it.
    std::string once_done(const std::string& arguments) const {
        for (;;) {
            const Ended ended = wavetank(arguments);
            if (ended.code == 0) return ended.out;
        }
    }

    const int host_network_;
};

TEST_F(NetworkClustersTest, FindEachOther) {
    const auto networks = ServerNetworks::make(3);
    if (!networks.ok()) GTEST_SKIP() << networks.error().message;
    const auto orders = found_cluster(*networks.value(), 1, "orders");
    const auto stock = found_cluster(*networks.value(), 2, "stock");
    const auto bills = found_cluster(*networks.value(), 3, "bills");
    for (const char* name : {"orders", "stock", "bills"}) {
        once_done("client --cluster find:" + std::string(name) + " put name " + name);
    }
    EXPECT_EQ(wavetank("client --cluster find:stock get name").out, "stock\n");
    EXPECT_THAT(wavetank("cluster find").out,
                ContainsRegex("stock +1 +no +server 1 at 10.77.0.2:7001"));

    // What a new server or a client gets is a complete file.
    write("found.textproto", wavetank("cluster find bills").out);
    EXPECT_EQ(wavetank("client --cluster " + folder_ + "/found.textproto get name").out, "bills\n");

    // The ping is sent to one cluster, and reaches the others through it.
    const Ended ping = wavetank("cluster ping orders");
    EXPECT_EQ(ping.code, 0) << ping.err;
    EXPECT_THAT(ping.out, ContainsRegex("1 +orders +here +server 1 +1 "));
    EXPECT_THAT(ping.out, ContainsRegex("2 +stock +orders +server 1 +1 "));
    EXPECT_THAT(ping.out, ContainsRegex("3 +bills +stock +server 1 +1 "));

    ASSERT_EQ(std::system("ip link set up2 down"), 0);  // the cable of host 2
    const Ended cut = wavetank("cluster ping orders");
    EXPECT_EQ(cut.code, 1);
    EXPECT_THAT(cut.out, ContainsRegex("2 +bills +orders +server 1 +1 "));
    EXPECT_THAT(cut.out, HasSubstr("stock does not answer\n"));
    EXPECT_THAT(cut.out, Not(HasSubstr("bills does not")));
}

// The file of the cluster names the new server, which gets the addresses of all from the network.
TEST_F(NetworkClustersTest, ANewServerFindsItsCluster) {
    const auto networks = ServerNetworks::make(2);
    if (!networks.ok()) GTEST_SKIP() << networks.error().message;
    const auto first =
        found_cluster(*networks.value(), 1, "orders",
                      " servers { id: 2 port: 7001 host: \"10.77.0.2\" role: SPARE }");
    write("second.textproto", once_done("cluster find orders"));
    const auto second = serve(*networks.value(), 2, "second", "--id 2 --join");
    once_done("client --cluster find:orders member add 2");
    EXPECT_THAT(wavetank("client --cluster find:orders member list").out,
                ContainsRegex("2 +voter +10.77.0.2:7001"));
}

// A false announcement leads to a server without a certificate of our authority.
TEST_F(NetworkClustersTest, AFalseClusterGetsNothingFromAClientWithCertificates) {
    const auto networks = ServerNetworks::make(1);
    if (!networks.ok()) GTEST_SKIP() << networks.error().message;
    const auto other = found_cluster(*networks.value(), 1, "orders");
    once_done("client --cluster find:orders put colour green");
    const std::string folder = folder_ + "/ca";
    const Ended made = run(WAVETANK_SOURCE_DIR "/tools/test-ca",
                           "--cluster 1 --server 1 --client client=read+write --dir " + folder);
    ASSERT_EQ(made.code, 0) << made.err;
    const Ended refused =
        wavetank("client --cluster find:orders --timeout 1s put colour red --tls " + folder);
    EXPECT_EQ(refused.code, 2);
    EXPECT_THAT(refused.err, HasSubstr("TLS"));
    EXPECT_EQ(wavetank("client --cluster find:orders get colour").out, "green\n");
}

}  // namespace
}  // namespace wavetank
