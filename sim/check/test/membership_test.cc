// Tests of configuration safety and active configuration, and that only members count. The known
// bugs named here are in scenarios/bugs.
#include "sim/check/safety/membership.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

Configuration of(Configuration::Members members) {
    return Configuration(std::move(members));
}
Configuration voters(const std::vector<uint32_t>& ids) {
    return Configuration::of_voters(Story::ids(ids));
}
Configuration joint(const std::vector<uint32_t>& next, const std::vector<uint32_t>& outgoing) {
    return of({.voters = Story::ids(next), .outgoing = Story::ids(outgoing), .learners = {}});
}

// There are five servers, and {1,2,3} are members. Server 1 leads term 1, and all three members
// have index 1. If `joined` is true, the other servers may get a vote.
struct Change : Story {
    explicit Change(bool joined = true) : Story(5, voters({1, 2, 3})) {
        begin(*this);
        for (const uint32_t newcomer : {4U, 5U}) {
            server(newcomer).joined = joined;
            write(newcomer, hard_state(newcomer));
            sync(newcomer);
        }
    }
    void change(uint32_t leader, const Configuration& next) {
        append(leader, entry(server(leader).term.value(), next));
    }
};

TEST(ConfigurationSafety, AChangeByAJointConfigurationIsAccepted) {
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.replicate(1, 2, 2, 2);
    story.take(1, 4, 1, 2);
    story.sync(4);
    story.acknowledge(4, 1, 2);
    story.believe(1, 4, 2);
    story.commit(1, 2);  // on {1,2} of {1,2,3} and {1,4} of {1,4,5}
    story.change(1, voters({1, 4, 5}));
    story.take(1, 4, 3, 3);
    story.sync(4);
    story.commit(1, 3);  // servers 2 and 3 no longer count
    story.oracles.safety().finish();
    story.expect_clean();
}

TEST(ConfigurationSafety, ALeaderMayCommitAndLeaveInOneStep) {
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.append(1, Story::entry(1, "x"));
    story.replicate(1, 2, 2, 2);
    story.take(1, 4, 1, 3);
    story.sync(4);
    story.acknowledge(4, 1, 3);
    story.expect_clean();
    // The joint configuration commits index 2, and the new one alone commits index 3.
    story.server(1).log.append(Story::entry(1, voters({1, 4, 5})));
    story.server(1).commit = LogIndex(3);
    story.write(1, story.entries(1, 4));
    story.step(1, {Committed{Term(1), LogIndex(3)}});
    story.expect_clean();
}

TEST(ConfigurationSafety, EachHalfOfAJointConfigurationCounts) {  // known bug C08
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.replicate(1, 2, 2, 2);
    story.replicate(1, 3, 2, 2);
    story.commit(1, 2);
    story.expect("durable quorum", "it on disk at {1,2,3} of {1,4,5}&&{1,2,3}");
}

TEST(ConfigurationSafety, StrangersDoNotCount) {  // known bug E11
    Change story;
    story.append(1, Story::entry(1, "x"));
    story.take(1, 4, 1, 2);
    story.sync(4);
    story.commit(1, 2);
    story.expect("durable quorum", "it on disk at {1} of {1,2,3} (not counting {4})");
}

TEST(ConfigurationSafety, StrangersElectNobody) {  // known bug E11
    Change story;
    story.campaign(2, 2);
    story.grant(4, 2, 2);
    story.grant(5, 2, 2);
    story.win(2);
    story.expect("election safety",
                 "has votes for it on disk at {2} of {1,2,3} (not counting {4,5})");
}

TEST(ConfigurationSafety, LearnersDoNotCount) {
    Change story;
    story.change(
        1, of({.voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({4, 5})}));
    story.take(1, 4, 1, 2);
    story.sync(4);
    story.take(1, 5, 1, 2);
    story.sync(5);
    story.expect_clean();
    story.commit(1, 2);
    story.expect("durable quorum", "it on disk at {1} of {1,2,3} (not counting {4,5})");
}

TEST(ConfigurationSafety, NoChangeBeforeAnEntryOfTheOwnTerm) {  // known bug M01
    Change story;
    story.elect(2, 2, {3});
    story.change(2, joint({1, 2, 3, 4}, {1, 2, 3}));
    story.expect("configuration safety",
                 "server 2 changes the members before it has committed an entry of its own term");
}

TEST(ConfigurationSafety, OneUnfinishedChange) {  // known bugs M02, M03
    Change story;
    const auto learner = [](uint32_t id) {
        return of({.voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({id})});
    };
    story.change(1, learner(4));
    story.expect_clean();
    story.change(1, learner(5));
    story.expect(
        "configuration safety",
        "server 1 has the configuration {1,2,3} learners {4} at index 2; its commit index is 1");
}

TEST(ConfigurationSafety, AJointConfigurationIsLeftWhenItIsCommitted) {  // known bug M10
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.change(1, voters({1, 4, 5}));
    story.expect("configuration safety",
                 "has the joint configuration {1,4,5}&&{1,2,3} at index 2; its commit index is 1");
}

TEST(ConfigurationSafety, OtherVotersNeedAJointConfiguration) {
    Change story;
    story.change(1, voters({1, 4, 5}));
    story.expect("configuration safety", "the old and the new ones could have a majority each");
    Change second;
    second.change(1, voters({1, 2, 3, 4}));  // safe, but not a step of this protocol
    second.expect("membership steps",
                  "appends {1,2,3,4} at index 2 after {1,2,3}; a change of voters needs a joint");
}

TEST(ConfigurationSafety, TheOutgoingHalfIsWhatWasThere) {
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 4}));
    story.expect("configuration safety", "appends {1,4,5}&&{1,2,4} at index 2");
}

TEST(ConfigurationSafety, WhoGetsAVoteHasCaughtUp) {  // its disk must have the entries
    const auto vote_for_4 = [](uint64_t caught_up_to) {
        Change story;
        const Configuration learner =
            of({.voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({4})});
        story.change(1, learner);
        story.replicate(1, 2, 2, 2);
        story.commit(1, 2);
        story.take(1, 4, 1, caught_up_to);
        story.sync(4);
        story.expect_clean();
        story.change(1, joint({1, 2, 3, 4}, {1, 2, 3}));
        return story.words();
    };
    EXPECT_EQ(vote_for_4(2), "");
    EXPECT_NE(
        vote_for_4(1).find("but that server has not caught up: its disk has entry 1 of term 1"),
        std::string::npos);
}

TEST(ConfigurationSafety, WhoGetsAVoteHasJoined) {
    Change story(false);
    const Configuration learner =
        of({.voters = Story::ids({1, 2, 3}), .outgoing = {}, .learners = Story::ids({4})});
    story.change(1, learner);
    story.replicate(1, 2, 2, 2);
    story.commit(1, 2);
    story.take(1, 4, 1, 2);
    story.sync(4);
    story.expect_clean();
    story.change(1, joint({1, 2, 3, 4}, {1, 2, 3}));
    story.expect("membership steps",
                 "gives server 4 a vote in {1,2,3,4}&&{1,2,3}, but that server has not joined");
}

TEST(ConfigurationSafety, AnEntryHoldsAConfiguration) {
    Change story;
    story.append(1, Entry{Term(1), EntryKind::Configuration, Payload::copy_of("nothing")});
    story.expect("configuration safety", "as a configuration, but its content is not valid");
}

TEST(QuorumsOverlap, IsCountedExactly) {
    using oracles::quorums_overlap;
    EXPECT_TRUE(quorums_overlap(voters({1, 2, 3}), voters({1, 2, 3})));
    EXPECT_TRUE(quorums_overlap(voters({1, 2, 3}), voters({1, 2, 3, 4})));  // thesis 4.1
    EXPECT_FALSE(quorums_overlap(voters({1, 2, 3}), voters({1, 2, 3, 4, 5})));
    EXPECT_FALSE(quorums_overlap(voters({1, 2}), voters({3})));
    EXPECT_TRUE(quorums_overlap(voters({1, 2, 3}), joint({4, 5, 6}, {1, 2, 3})));
    EXPECT_TRUE(quorums_overlap(joint({4, 5, 6}, {1, 2, 3}), voters({4, 5, 6})));
    EXPECT_FALSE(quorums_overlap(joint({4, 5, 6}, {1, 2, 3}), voters({1, 4, 7})));
}

TEST(QuorumsOverlap, LargeOnesGoByTheHalves) {
    using oracles::quorums_overlap;
    std::vector<uint32_t> many;
    for (uint32_t id = 1; id <= 20; ++id) many.push_back(id);
    std::vector<uint32_t> one_more = many;
    one_more.push_back(21);
    std::vector<uint32_t> three_more = one_more;
    three_more.push_back(22);
    three_more.push_back(23);
    EXPECT_TRUE(quorums_overlap(voters(many), voters(many)));
    EXPECT_TRUE(quorums_overlap(voters(many), voters(one_more)));
    EXPECT_FALSE(quorums_overlap(voters(many), voters(three_more)));
    EXPECT_TRUE(quorums_overlap(voters(many), joint(three_more, many)));
}

TEST(ActiveConfiguration, IsTheNewestInTheLogAtOnce) {  // known bug M11
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.server(2).goes_by = voters({1, 2, 3});
    story.take(1, 2, 2, 2);
    story.expect("active configuration",
                 "server 2 (follower, term 1) uses the configuration {1,2,3}; the newest one in "
                 "its log, at index 2, is {1,4,5}&&{1,2,3}");
}

TEST(ActiveConfiguration, ComesBackWhenItsEntryIsRemoved) {
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.elect(2, 2, {3});
    story.expect_clean();
    story.server(1).goes_by = joint({1, 4, 5}, {1, 2, 3});
    story.take(2, 1, 2, 2);
    story.expect("active configuration",
                 "server 1 (follower, term 2) uses the configuration {1,4,5}&&{1,2,3}; the newest "
                 "one in its log, at index 0, is {1,2,3}");
}

TEST(ActiveConfiguration, SurvivesAStart) {  // known bug M08
    Change story;
    story.change(1, joint({1, 4, 5}, {1, 2, 3}));
    story.crash(1);
    story.start(1, story.image(1));
    story.server(1).goes_by = voters({1, 4, 5});
    story.step(1);
    story.expect("active configuration",
                 "server 1 (follower, term 1) uses the configuration {1,4,5}; the newest");
}

TEST(ActiveConfiguration, ServersThatWaitToBeAddedHaveNone) {
    Change story;
    story.take(1, 4, 1, 1);
    story.expect_clean();
    story.server(4).goes_by = voters({1, 2, 3});
    story.server(4).term = Term(2);
    story.step(4);
    story.expect("active configuration",
                 "server 4 (follower, term 2) uses the configuration {1,2,3}; the newest");
}

}  // namespace
}  // namespace wavetank
