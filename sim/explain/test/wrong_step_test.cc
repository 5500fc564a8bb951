// Stories about the servers of a library: the step that is marked, and what is stuck.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/explain/story.h"
#include "sim/record/oracles.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using testing::HasSubstr;
using testing::Not;

class LibraryStory : public testing::Test {
 protected:
    struct Shown {
        Role role = Role::Follower;
        uint64_t term = 0;
        uint32_t vote = 0;
        std::vector<uint64_t> log = {};  // the term of each entry
        uint64_t applied = 0;
        bool wins = false;
    };

    void next_event() {
        ++event_;
        moments_.on_event(event_, Instant() + seconds(static_cast<int64_t>(event_)));
    }
    void shows(uint32_t server, const Shown& state, uint32_t after_message_of = 0) {
        next_event();
        moments_.on_input({.number = event_,
                           .server = ServerId(server),
                           .peer = ServerId(after_message_of),
                           .words = "gets something"});
        moments_.on_library_step({.server = ServerId(server),
                                  .role = state.role,
                                  .current_term = Term(state.term),
                                  .vote = ServerId(state.vote),
                                  .wins = state.wins,
                                  .first_index = LogIndex(1),
                                  .last_index = LogIndex(state.log.size()),
                                  .last_applied = LogIndex(state.applied),
                                  .voters = voters_,
                                  .entry = [&](LogIndex index) {
                                      return LibraryEntry{Term(state.log.at(index.value() - 1))};
                                  }});
    }
    void sends(uint32_t from, uint32_t to, const std::string& text) {
        next_event();
        moments_.on_event(TraceEvent{.topic = TraceTopic::Sends, .gist = text});
        moments_.on_library_send(ServerId(from), ServerId(to), event_);
    }
    // `to` gets this message of `from`, and then shows the state.
    void gets(uint32_t to, uint32_t from, const std::string& text, const Shown& state) {
        sends(from, to, text);
        shows(to, state, from);
        moments_.on_library_arrival(ServerId(to), ServerId(from), event_ - 1);
    }
    void wins_term_3(uint32_t server, const std::vector<uint64_t>& log) {
        shows(server, {Role::Candidate, 3, server, log});
        shows(server, {Role::Leader, 3, server, log});
    }
    std::string story(std::string_view rule,
                      const Subject& subject = {{ServerId(2)}, {}, {Term(3)}}) {
        const Finding finding{.oracle = std::string(rule), .event = event_, .subject = subject};
        std::string text;
        for (const Fact& row : rows_of(steps_of(moments_.all(), &finding)))
            text += row.who + " " + row.what + "\n";
        return text;
    }

    const std::vector<ServerId> voters_{ServerId(1), ServerId(2), ServerId(3)};
    Moments moments_;
    uint64_t event_ = 0;
};

TEST_F(LibraryStory, MarksAVoteForAnOlderLog) {
    shows(2, {Role::Follower, 2, 0, {1, 2}});
    shows(1, {Role::Follower, 2, 0, {1, 1, 1, 1}});
    shows(1, {Role::Candidate, 3, 1, {1, 1, 1, 1}});
    gets(2, 1, "Vote{term:3 index:4 log_term:1}", {Role::Follower, 3, 1, {1, 2}});
    shows(1, {Role::Candidate, 3, 1, {1, 1, 1, 1, 3}});  // its empty entry shows before its role
    shows(1, {Role::Leader, 3, 1, {1, 1, 1, 1, 3}});
    EXPECT_THAT(story(kLeaderCompleteness),
                HasSubstr("server 2 votes for server 1 in term 3\n^ wrong its own log is newer"));
}

TEST_F(LibraryStory, CountsAndMarksOnlyAVoteThatHasArrived) {
    shows(1, {Role::Follower, 2, 0, {1}});
    shows(1, {Role::Candidate, 3, 1, {1}});
    for (const uint32_t voter : {2U, 3U}) {
        shows(voter, {Role::Follower, 2, 0, {1, 2}});
        gets(voter, 1, "Vote{term:3 index:1 log_term:1}", {Role::Follower, 3, 1, {1, 2}});
    }
    sends(2, 1, "VoteReply{}");
    gets(1, 2, "AppendReply{}", {Role::Candidate, 3, 1, {1}});
    gets(1, 3, "VoteReply{}", {Role::Candidate, 3, 1, {1}});
    shows(1, {.role = Role::Leader, .term = 3, .vote = 1, .log = {1}, .wins = true});
    EXPECT_THAT(story(kLeaderCompleteness), HasSubstr("leads term 3, elected by 3\n"));
    EXPECT_THAT(story(kLeaderCompleteness), HasSubstr("server 3 votes for server 1 in term 3\n^"));
}

TEST_F(LibraryStory, NamesNoVoterIfEitherMessageMayBeTheVote) {
    shows(1, {Role::Candidate, 3, 1, {1}});
    for (const uint32_t voter : {2U, 3U}) {
        shows(voter, {Role::Follower, 3, 1, {1}});
        gets(1, voter, "", {Role::Candidate, 3, 1, {1}});
    }
    shows(1, {.role = Role::Leader, .term = 3, .vote = 1, .log = {1}, .wins = true});
    EXPECT_THAT(story(kLeaderCompleteness), HasSubstr("leads term 3\n"));
}

TEST_F(LibraryStory, NamesTheCrashThatHasLostTheEntryAndNoOther) {
    const auto crashes = [&](const std::string& loss) {
        next_event();
        moments_.on_crash(ServerId(3));
        moments_.on_library_loss(ServerId(3), loss);
        moments_.on_start({.id = ServerId(3)}, {});
        shows(3, {Role::Follower, 2, 0, {1}});
    };
    shows(3, {Role::Follower, 2, 0, {1, 2}});
    crashes("the entry");
    crashes("something else");
    shows(2, {Role::Follower, 3});
    const std::string text = story(kMonotonic, {{ServerId(2)}, {LogIndex(2)}});
    EXPECT_THAT(text, HasSubstr("server 3 crashes, which loses the entry"));
    EXPECT_THAT(story(kVoteTruth), Not(HasSubstr("crashes")));
}

TEST_F(LibraryStory, DoesNotBlameAVoterThatWasToldOfANewerLog) {
    shows(2, {Role::Follower, 2, 0, {1, 2}});
    shows(1, {Role::Follower, 2, 0, {1, 1, 1, 1}});
    gets(2, 1, "Vote{term:3 index:4 log_term:3}", {Role::Follower, 3, 1, {1, 2}});
    wins_term_3(1, {1, 1, 1, 1});
    EXPECT_THAT(story(kLeaderCompleteness), Not(HasSubstr("wrong")));
    EXPECT_THAT(story(kLeaderCompleteness), HasSubstr("term 3, although its own log is newer"));
}

TEST_F(LibraryStory, DoesNotMarkAVoteForAShorterLogOfALaterTerm) {
    shows(2, {Role::Follower, 2, 0, {1, 1, 1}});
    shows(2, {Role::Follower, 3, 1, {1, 1, 1}});
    wins_term_3(1, {1, 2});
    EXPECT_THAT(story(kLeaderCompleteness), Not(HasSubstr("wrong")));
}

// Some libraries note the leader as their vote.
TEST_F(LibraryStory, DoesNotMarkAVoteAfterTheElection) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 0, {1, 3}});
    shows(2, {Role::Follower, 3, 1, {1, 3}});
    EXPECT_THAT(story(kLeaderCompleteness), Not(HasSubstr("wrong")));
}

TEST_F(LibraryStory, MarksAVoteThatARestartHasLostUnlessTheDiskIsGone) {
    shows(2, {Role::Follower, 3, 1});
    moments_.on_crash(ServerId(2));
    moments_.on_start({.id = ServerId(2)}, {});
    shows(2, {Role::Follower, 3, 0});
    EXPECT_THAT(story(kVoteTruth), HasSubstr("starts again without its vote for server 1"));
    EXPECT_THAT(story(kElectionSafety), Not(HasSubstr("wrong"))) << "perhaps nobody knew the vote";
    moments_.on_wiped(ServerId(2));
    EXPECT_THAT(story(kVoteTruth), Not(HasSubstr("wrong")));
}

TEST_F(LibraryStory, MarksARemovalOnlyOfEntriesThatTheLeaderHas) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 0, {1, 2}});
    shows(2, {Role::Follower, 3, 0, {1}}, 1);
    shows(2, {Role::Follower, 3, 0, {1, 3}}, 1);
    EXPECT_THAT(story(kTruncation), Not(HasSubstr("wrong")));
    gets(2, 1, "Append{term:3 index:1 commit:2}", {Role::Follower, 3, 0, {1}});
    EXPECT_THAT(story(kTruncation), HasSubstr("to (1, t1)\n^ wrong there is no conflict"));
}

TEST_F(LibraryStory, DoesNotBlameAFollowerThatWasToldOfAConflict) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 0, {1, 3, 3}});
    gets(2, 1, "Append{term:3 index:3 log_term:1}", {Role::Follower, 3, 0, {1, 3}});
    EXPECT_THAT(story(kTruncation), Not(HasSubstr("wrong")));
    EXPECT_THAT(story(kTruncation), HasSubstr("although there is no conflict"));
}

TEST_F(LibraryStory, TheRemovalOfAnOldEntryThatTheLeaderLacksIsRight) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 0, {1, 1}});
    gets(2, 1, "Append{term:3 index:1}", {Role::Follower, 3, 0, {1}});
    EXPECT_THAT(story(kTruncation), Not(HasSubstr("no conflict")));
}

TEST_F(LibraryStory, BlamesTheSenderThatDoesNotLeadTheTermOfItsMessage) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 0, {1, 3}});
    shows(3, {Role::Follower, 3});
    sends(3, 2, "AppendEntries{Term:3 Commit:0}");
    moments_.on_library_step({.server = ServerId(3), .current_term = Term(3), .voters = voters_});
    const uint64_t message = event_;
    shows(2, {Role::Follower, 3, 0, {1}}, 3);
    EXPECT_THAT(story(kTruncation), Not(HasSubstr("wrong"))) << "its message is not known";
    moments_.on_library_arrival(ServerId(2), ServerId(3), message);
    EXPECT_THAT(story(kTruncation),
                HasSubstr("server 3 sends server 2: AppendEntries{Term:3}\n^ wrong it has never"));
}

TEST_F(LibraryStory, MarksASkippedEntryOnlyIfAnotherServerHasAppliedIt) {
    const auto applies = [&](uint32_t server, uint64_t index) {
        shows(server, {Role::Follower, 3});
        moments_.on_apply(ServerId(server), {LogIndex(index), Entry()});
    };
    for (const uint64_t index : {1U, 3U, 4U, 5U}) applies(1, index);
    for (const uint64_t index : {1U, 3U}) applies(2, index);
    EXPECT_THAT(story(kStateMachineSafety), Not(HasSubstr("wrong")));
    applies(2, 5);
    EXPECT_THAT(story(kStateMachineSafety), HasSubstr("wrong it skips entry 4"));
}

TEST_F(LibraryStory, AReportThatLagsBehindALoadIsNoStepBack) {
    shows(2, {.term = 3, .applied = 11});
    moments_.on_library_load(ServerId(2), LogIndex(15));
    shows(2, {.term = 3, .applied = 11});
    EXPECT_THAT(story(kAnswers), Not(HasSubstr("back from")));
    EXPECT_THAT(story(kStateMachineSafety), Not(HasSubstr("wrong")));
    moments_.on_apply(ServerId(2), {LogIndex(12), Entry()});
    EXPECT_THAT(story(kStateMachineSafety),
                HasSubstr("entry 12 next after a snapshot up to entry 15\n^ wrong"));
}

TEST_F(LibraryStory, OfADeafLeaderNamesTheFaultOfTheRecovery) {
    wins_term_3(1, {1});
    shows(2, {Role::Follower, 3, 1, {1}});
    moments_.on_event(TraceEvent{.kind = TraceKind::Fault, .topic = TraceTopic::Recovery});
    moments_.on_event(TraceEvent{.kind = TraceKind::Fault,
                                 .words = "server 1 hears no voter",
                                 .fault = FaultKind::Network,
                                 .concerned = {ServerId(1)}});
    moments_.on_link(ServerId(2), ServerId(1), LinkState::Cut);
    for (int i = 0; i < 9; ++i) {
        sends(1, 2, "Beat{}");
        moments_.on_library_arrival(ServerId(2), ServerId(1), event_);
        sends(2, 1, "Ack{}");
    }
    const std::string text = story(kServiceRule, {});
    EXPECT_THAT(text, HasSubstr("server 1 hears no voter; still in force after 18 s"));
    EXPECT_THAT(text, HasSubstr("sends server 1: Ack{} (9 times the same; none arrives now)"));
    EXPECT_THAT(text, HasSubstr("has heard no server"));
}

TEST(WrongStep, OurOwnRaftTakesNone) {
    wavetank::Setup setup;
    setup.duration = seconds(3);
    setup.oracles = false;
    for (int64_t at = 300; at < 3000; at += 300) {
        const Target leader{.kind = TargetKind::Leader, .may_be_nobody = true};
        setup.timeline.push_back(
            {.at = milliseconds(at),
             .action = Crash{.target = leader, .restart_after = milliseconds(400)}});
    }
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        Moments moments;
        const RunRecord run =
            run_simulation(setup, seed, {.trace = &moments, .observer = &moments});
        ASSERT_GT(run.elections_won, 2U);
        const Finding finding{.oracle = std::string(kTruncation), .event = run.events};
        for (const StoryStep& step : steps_of(moments.all(), &finding))
            EXPECT_EQ(step.wrong, "") << "seed " << seed << ": " << step.fact.what;
    }
}

}  // namespace
}  // namespace wavetank
