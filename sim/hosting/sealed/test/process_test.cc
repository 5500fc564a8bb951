// Processes start, signal and await each other as on Linux, and their tree ends with its server.
#include <gmock/gmock.h>

#include <set>

#include "core/process/subprocess.h"
#include "core/process/temporary_folder.h"
#include "sim/hosting/sealed/test/node_for_tests.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

constexpr const char* kExitsWell = "exits with status 0";

ProcessSetup script(const std::string& text) {
    return {{"sh", "-c", text}};
}

TEST(Process, DoesWhatItDoesOnTheRealLinux) {
    for (const char* job :
         {"wait", "spawn", "share", "pass", "values", "interrupt", "tasks", "aio", "datagrams"}) {
        const TemporaryFolder folder = TemporaryFolder::make("sealed").value();
        EXPECT_EQ(run_to_end({{{"env", "-C", folder.path(), WAVETANK_PROBE, job}}}).value().code, 0)
            << job;
        for (uint64_t seed = 1; seed <= 3; ++seed) {
            NodeForTests node;
            EXPECT_EQ(node.run({.words = {"probe", job}, .seed = seed}), kExitsWell)
                << job << ", seed " << seed << ": " << node.errors;
        }
    }
}

TEST(Process, RepeatsIdsAndOrderAndKeepsLinesApart) {
    std::set<std::string> outputs;
    for (int i = 0; i < 2; ++i) {
        NodeForTests node;
        EXPECT_EQ(node.run(script("for i in a b c; do (printf $i; sleep 1; echo $i) & done; wait;"
                                  "mkfifo f; probe chance >f & echo $(tail -1 f) $!")),
                  kExitsWell);
        for (const char* line : {"aa\n", "bb\n", "cc\n"}) EXPECT_THAT(node.output, HasSubstr(line));
        outputs.insert(node.output);
    }
    EXPECT_EQ(outputs.size(), 1);
}

TEST(ProcessTree, EndsWithItsDaemon) {
    for (const auto& [text, end] : {
             std::pair{"(sleep 1; exit 4) &", "exits with status 4"},
             {"sleep 100 & exit 2", "exits with status 2"},
             {"sleep 100 & (sleep 1; exit 4) &", "still runs"},
             {"sleep 100 & probe serve 5 &", "exits with status 5"},
             {"sleep 100 & (probe serve 5; exit 6) &", "exits with status 6"},
             {"sleep 100 & (sleep 1; exec probe abort) &", "is ended by SIGABRT"},
             {"probe serve abort; sleep 100", "is ended by SIGABRT"},
             {"probe abort; sleep 100", "still runs"},
             {"sleep 100 & probe serve 0", kExitsWell},
             {"probe serve 0; sleep 100 &", "still runs"},
         }) {
        EXPECT_EQ(NodeForTests().run(script(text)), end) << text;
    }
    ProcessSetup command = script("sleep 100 &");
    command.ends_with_first = true;
    EXPECT_EQ(NodeForTests().run(command), kExitsWell);
}

TEST(ProcessTree, SignalsAnotherOneOfItsMachine) {
    NodeForTests node;
    const SealedProcess& server =
        node.start(script("trap 'exit 9' HUP; echo $$ >pid; sleep 100 & wait"));
    EXPECT_EQ(node.run(script("sleep 1; grep -qx sleep /proc/*/comm && kill -HUP $(cat pid)")),
              kExitsWell);
    EXPECT_EQ(server.end().value().code, 9);
    EXPECT_FALSE(server.end().value().was_signalled_from_outside);

    const SealedProcess& stopped = node.start(script("sleep 100 & echo $! >pid; wait"));
    EXPECT_EQ(node.run(script("sleep 1; kill $(cat pid)")), kExitsWell);
    EXPECT_TRUE(stopped.end().value().was_signalled_from_outside);
}

TEST(ProcessTree, NamesItsLimitAndAChildThatIsNotSimulated) {
    EXPECT_THAT(NodeForTests().run(script("while :; do sleep 100 & done")),
                HasSubstr("limit of 128 processes"));
    EXPECT_THAT(NodeForTests().run(script("probe stray unknown x; :")),
                HasSubstr("starts /app/probe, which makes the system call semget"));
}

}  // namespace
}  // namespace wavetank
