// Tests of snapshot transfers: a leader keeps what a follower needs.
#include "sim/check/conformance/transfers.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

// Server 1 leads term 1 and has applied indexes 1 to 6. Server 3 has only the first one. The
// entries that it needs next are in the leader's snapshot up to index 3.
struct Transfers : Story {
    Transfers() : Story(3) {
        options(1).snapshot_transfers_max = 1;
        crash(1);
        start(1, empty_image(1));
        begin(*this);
        for (int i = 0; i < 5; ++i) append(1, entry(1, "x"));
        replicate(1, 2, 2, 6);
        commit(1, 6);
        for (uint64_t index = 1; index <= 6; ++index) apply(1, index, 100 + index);
        snapshot(1, 3, 3);
        expect_clean();
    }
};

TEST(SnapshotTransfers, WhatIsSentIsNotReplaced) {
    Transfers story;
    story.collect(1, 3, "sta");
    story.expect_clean();
    story.snapshot(1, 5, 3);
    story.expect(
        "snapshot transfers",
        "replaces its snapshot up to index 3 by one up to 5 while it sends it to server 3");
}

// One step of the leader adds the follower again and takes a snapshot.
TEST(SnapshotTransfers, AFollowerThatIsAddedAgainBeginsAnew) {
    const auto two = Configuration::Members{.voters = Story::ids({1, 2})};
    auto leaves = two;
    leaves.outgoing = Story::ids({1, 2, 3});
    auto returns = two;
    returns.learners = Story::ids({3});

    Transfers story;
    story.collect(1, 3, "sta");
    for (const auto& [index, members] : {std::pair(7u, leaves), std::pair(8u, two)}) {
        story.append(1, Story::entry(1, Configuration(members)));
        story.replicate(1, 2, index, index);
        story.commit(1, index);
    }
    story.server(1).log.append(Story::entry(1, Configuration(returns)));
    story.write(1, story.entries(1, 9));
    story.snapshot(1, 5, 3);
    story.expect_clean();
}

TEST(SnapshotTransfers, AFollowerThatStandsStillHoldsUpNobody) {
    Transfers story;
    story.collect(1, 3, "sta");
    story.pass(seconds(10));
    story.snapshot(1, 5, 5);
    story.expect_clean();
}

TEST(SnapshotTransfers, StayWithinTheirLimits) {
    Transfers story;
    story.collect(1, 3, "sta");
    story.step(1, {}, Read{1});
    story.expect_clean();
    const InstallSnapshot next{Term(1), *story.server(1).snapshot, 3, Payload(), 0};
    story.oracles.on_send(ServerId(1), Send{ServerId(3), next, 0, 1 << 20});
    story.expect("resource bounds", "sends server 3 1048576 bytes of a snapshot");
    story.collect(1, 2, "sta");
    story.step(1, {}, Read{2});
    story.expect("resource bounds", "sends its snapshot to 2 servers; the limit is 1");
}

TEST(SnapshotTransfers, OneToARemovedServerMakesRoomForTheNext) {
    const auto two = Configuration::Members{.voters = Story::ids({1, 2})};
    auto leaves = two;
    leaves.outgoing = Story::ids({1, 2, 3});

    Transfers story;
    story.collect(1, 3, "sta");
    for (const auto& [index, members] : {std::pair(7u, leaves), std::pair(8u, two)}) {
        story.append(1, Story::entry(1, Configuration(members)));
        story.replicate(1, 2, index, index);
        story.commit(1, index);
    }
    story.collect(1, 2, "sta");
    story.step(1, {}, Read{1});
    story.expect_clean();
}

TEST(SnapshotTransfers, AreNotInterruptedByNeedlessQuestions) {
    Transfers story;
    story.collect(1, 3, "sta");
    const InstallSnapshot question{Term(1), *story.server(1).snapshot, 0, Payload(), 0};
    story.pass(milliseconds(100));
    story.step(1);
    story.send(1, 3, question);
    story.expect_clean();
    story.send(1, 3, question);
    story.expect("snapshot transfers", "interrupts the transfer of its snapshot to server 3");
}

TEST(SnapshotTransfers, SomebodyAsksForALostPiece) {
    Transfers story;
    story.collect(1, 3, "sta");
    const AppendEntries heartbeat{.term = Term(1)};
    const auto wait = [&](Duration time) {
        story.pass(time);
        story.step(1);
        story.send(1, 3, heartbeat);
    };
    for (int i = 0; i < 32; ++i) wait(milliseconds(50));
    wait(seconds(1));  // a pause of the leader, which looks at its transfers only after that
    story.expect_clean();
    wait(milliseconds(50));
    wait(milliseconds(50));
    story.expect("snapshot transfers",
                 "no answer for 2.74 s, and does not ask how much has arrived");
}

TEST(SnapshotTransfers, TheLogBehindItIsKept) {
    Transfers kept;
    kept.install(1, 3);
    kept.believe(1, 3, 3);
    kept.snapshot(1, 5, 3);
    kept.expect_clean();
    kept.snapshot(1, 6, 5);
    kept.expect("snapshot transfers", "and now needs the entries from index 4 on");
}

}  // namespace
}  // namespace wavetank
