// The commands accept a witness.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class WitnessTest : public ProgramFolder {
 protected:
    // A server for each of these roles.
    void write_cluster(const std::vector<std::string>& roles) const {
        std::string file = "cluster: 4711\n";
        const std::vector<uint16_t> ports = free_ports(roles.size()).value();
        for (std::size_t i = 0; i < roles.size(); ++i) {
            file += "servers { id: " + std::to_string(i + 1) + R"( host: "127.0.0.1" port: )" +
                    std::to_string(ports[i]) + " role: " + roles[i] + " }\n";
        }
        write("cluster.textproto", file);
    }
    Ended client(const std::string& words) const {
        return wavetank("client " + words + " --timeout 60s --cluster " + folder_);
    }
};

TEST_F(WitnessTest, ARealOneVotesAndIsNoTransferTarget) {
    write_cluster({"VOTER", "VOTER", "WITNESS", "SPARE"});
    const Ended started = wavetank("cluster start --timeout 60s --dir " + folder_);
    ASSERT_EQ(started.code, 0) << started.err;
    EXPECT_THAT(started.err, testing::Not(HasSubstr("witness")));
    EXPECT_THAT(client("member list").out, HasSubstr("   3  voter"));
    ASSERT_EQ(client("member remove 3").code, 0);

    const Ended again = client("member add 3 --role witness");
    EXPECT_EQ(again.code, 0) << again.err;
    EXPECT_THAT(again.err, HasSubstr("This file does\n"));
    EXPECT_THAT(client("transfer 3").err, HasSubstr("not a voter that may lead"));

    const Ended other = client("member add 4 --role witness");
    EXPECT_EQ(other.code, 0) << other.err;
    EXPECT_THAT(other.err, HasSubstr("This file does not: write priority: 0"));
    EXPECT_THAT(client("member list").out, HasSubstr("   4  voter"));
}

}  // namespace
}  // namespace wavetank
