// Processes that are killed and cut off, while each runs a job when it leads. All share one disk,
// so a lock shows if two jobs run at the same time.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "core/application/contract.h"
#include "core/applications/election/note.h"
#include "tools/cluster/ports.h"
#include "tools/wavetank/test/program_folder.h"

namespace wavetank {
namespace {

class RealElectionTest : public ProgramFolder {
 protected:
    RealElectionTest() {
        std::string file = "cluster: 4712\n";
        uint32_t id = 0;
        for (const uint16_t port : free_ports(3).value()) {
            file += "servers { id: " + std::to_string(++id) +
                    " host: \"127.0.0.1\" port: " + std::to_string(port) + " }\n";
        }
        write("cluster.textproto", file);
        // The job is one process, which holds the lock until its end.
        write("job", "cd " + folder_ +
                         "\nexec flock --nonblock --no-fork --conflict-exit-code 9 lock sh -c "
                         "'echo $WAVETANK_TERM >>terms; exec sleep 1000'\n");
    }
    void cluster(const std::string& words) const {
        const Ended ended = wavetank("cluster " + words + " --timeout 60s --dir " + folder_);
        EXPECT_EQ(ended.code, 0) << ended.err;
    }
    void start() const {
        cluster("start --cuttable --while-leading 'sh " + folder_ + "/job; true'");
    }
    // The terms in which a job has begun.
    std::vector<uint64_t> terms() const {
        std::istringstream lines(read("terms"));
        return {std::istream_iterator<uint64_t>(lines), {}};
    }
    bool await_jobs(std::size_t count) const {
        for (int i = 0; i < 6000 && terms().size() < count; ++i) {
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
        return terms().size() >= count;
    }
};

TEST_F(RealElectionTest, OneJobRunsAtATimeWhileLeadersAreKilledAndCutOff) {
    start();
    ASSERT_TRUE(await_jobs(1));
    for (int round = 0; round < 5; ++round) {
        const std::size_t before = terms().size();
        cluster(round == 2 ? "partition leader" : "kill leader");
        ASSERT_TRUE(await_jobs(before + 1));
        if (round == 2) cluster("heal");
        start();
    }
    const Ended leader =
        wavetank("leader --timeout 60s --cluster " + folder_ + "/cluster.textproto");
    EXPECT_THAT(leader.out, testing::ContainsRegex("^server [123] leads term [0-9]+\n$"));
    cluster("stop");
    const std::vector<uint64_t> begun = terms();
    for (std::size_t i = 1; i < begun.size(); ++i) EXPECT_GT(begun[i], begun[i - 1]);
    EXPECT_THAT(read("1.log") + read("2.log") + read("3.log"),
                testing::Not(testing::HasSubstr("ended with code 9")))
        << "two jobs ran at the same time";
}

TEST(Note, AnOldLeaderCannotReplaceIt) {
    Note note;
    EXPECT_EQ(note.apply({"note 3 up to 17"}), "noted");
    EXPECT_EQ(note.apply({"note 2 up to 16"}), refuse("the leader of term 3 wrote"));
    EXPECT_EQ(note.apply({"note three"}), refuse("write note TERM TEXT"));
    EXPECT_EQ(note.query("note"), "up to 17");
    EXPECT_EQ(broken_contract(make_machine<Note>, {"note 1 a", "note 2 b", "note 1 c"}), "");
}

}  // namespace
}  // namespace wavetank
