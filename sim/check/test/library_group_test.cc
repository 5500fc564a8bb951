// Each rule for libraries has steps that it must reject, and similar ones that it must accept.
#include "sim/check/library/library_group.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/env/administration.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct Shown {
    uint64_t term = 0;
    uint32_t vote = 0;
    Role role = Role::Follower;
    std::vector<uint64_t> log = {};  // the terms of the entries
    uint64_t commit = 0;
    uint64_t snapshot = 0;  // it has loaded one, and its log begins behind it
    bool syncs = false;
    bool is_silent = false;
    bool disk_has_failed = false;
    bool has_received = false;
    bool is_behind = false;
    std::string_view data = {};  // of each entry
};

class LibraryGroupTest : public testing::Test {
 protected:
    void show(uint32_t server, const Shown& now) {
        const bool speaks = !now.is_silent;
        group_.on_library_step(
            {.server = ServerId(server),
             .role = now.role,
             .current_term = Term(now.term),
             .vote = ServerId(now.vote),
             .wins = now.role == Role::Leader,
             .syncs = now.syncs,
             .speaks = speaks,
             .is_known = speaks && !now.syncs,
             .first_index = LogIndex(now.snapshot + 1),
             .last_index = LogIndex(now.log.size()),
             .commit_index = LogIndex(now.commit),
             .last_applied = LogIndex(now.commit),
             .voters = voters_,
             .voters_index = voters_index_,
             .entry =
                 [&](LogIndex index) {
                     return LibraryEntry{Term(now.log.at(index.value() - 1)), now.data.size()};
                 },
             .loaded = LogIndex(now.snapshot),
             .has_written = true,
             .disk_has_failed = now.disk_has_failed,
             .has_received = now.has_received,
             .is_behind = now.is_behind,
             .halves = halves_,
             .entry_bytes = &now.data});
    }
    void restart(uint32_t server) {
        Options options;
        options.id = ServerId(server);
        group_.on_start(options, {});
    }
    // Server 1 leads this term, and commits the log that server 2 has, too.
    void commit(uint64_t term, const std::vector<uint64_t>& log) {
        show(1, {.term = term, .role = Role::Leader, .log = log});
        show(2, {.term = term, .log = log});
        show(1, {.term = term, .role = Role::Leader, .log = log, .commit = log.size()});
    }
    void request(LibraryRequest::Stage stage, uint64_t number, uint64_t state = 0) {
        group_.on_library_request(ServerId(1), {stage, number, LogIndex(state)});
    }
    void answer_write(uint64_t index) {
        const Entry entry;
        AppliedEntry applied{LogIndex(index), entry};
        applied.request = 100 + index;
        group_.on_apply(ServerId(1), applied);
        request(LibraryRequest::Stage::Answered, applied.request);
    }
    std::vector<std::string> found() const {
        std::vector<std::string> all;
        for (const Finding& each : findings_.kept())
            all.push_back(each.oracle + ": " + each.message);
        return all;
    }

    LogIndex voters_index_;
    std::vector<std::vector<ServerId>> halves_;
    std::vector<ServerId> voters_ = {ServerId(1), ServerId(2), ServerId(3)};
    Findings findings_;
    LibraryGroup group_{findings_, {.promises_changes = true, .has_learners = true}};
};

TEST_F(LibraryGroupTest, AVoteCountsOnlyWhenTheServerSpeaksWithIt) {
    show(1, {.term = 1, .vote = 2});
    show(1, {.term = 2, .vote = 2, .syncs = true});
    show(1, {.term = 2, .vote = 2, .is_silent = true});
    show(1, {.term = 2, .vote = 1});
    EXPECT_THAT(found(), IsEmpty());
    show(1, {.term = 2});
    show(1, {.term = 2, .vote = 3});
    EXPECT_THAT(
        found(),
        ElementsAre("vote truth: server 1 votes for server 1 and then for server 3 in term 2"));
}

TEST_F(LibraryGroupTest, ARunningServerKeepsItsVote) {
    show(1, {.term = 1, .vote = 2});
    show(1, {.term = 1});
    show(3, {.term = 1, .vote = 2});
    show(2, {.term = 1, .vote = 2, .role = Role::Leader});
    show(3, {.term = 1});
    EXPECT_THAT(found(),
                ElementsAre("vote truth: server 1 forgets its vote for server 2 in term 1",
                            "vote truth: server 3 forgets its vote for server 2 in term 1"));
}

TEST_F(LibraryGroupTest, AVoteThatCannotDecideMayBeForgotten) {
    show(1, {.term = 1, .vote = 2, .is_silent = true});
    show(1, {.term = 1});
    EXPECT_THAT(found(), IsEmpty()) << "it has sent nothing with it";
    show(1, {.term = 2, .vote = 1, .role = Role::Candidate});
    show(1, {.term = 2});
    EXPECT_THAT(found(), IsEmpty()) << "the candidate has given up";
    show(1, {.term = 3, .vote = 3});
    show(2, {.term = 3, .vote = 2, .role = Role::Leader});
    show(1, {.term = 3});
    EXPECT_THAT(found(), IsEmpty()) << "its candidate has lost";
    show(4, {.term = 3, .vote = 2});
    show(4, {.term = 3});
    EXPECT_THAT(found(), IsEmpty()) << "it was only a note of the leader";
}

TEST_F(LibraryGroupTest, AStartMayShowNothingAtFirst) {
    show(2, {.term = 2, .vote = 1, .log = {2}});
    restart(2);
    show(2, {});
    show(1, {.term = 2, .role = Role::Leader, .log = {2}});
    show(1, {.term = 2, .role = Role::Leader, .log = {2}, .commit = 1});
    show(2, {.term = 1, .log = {2}, .is_silent = true});
    show(2, {.term = 2, .vote = 1, .log = {2}});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, ALostTermShowsWhenTheServerSpeaks) {
    for (const uint32_t server : {1U, 2U}) {
        show(server, {.term = 5, .vote = 3});
        restart(server);
        show(server, {.is_silent = true});
    }
    show(1, {.term = 1, .vote = 1});
    show(2, {.term = 5});
    EXPECT_THAT(found(), ElementsAre("monotonic: the term of server 1 fell from 5 to 0",
                                     "monotonic: the term of server 2 fell from 5 to 0"));
}

TEST_F(LibraryGroupTest, ATermThatAMessageRaisesAgainWasLost) {
    show(1, {.term = 5});
    restart(1);
    show(1, {.term = 4, .is_silent = true});
    show(1, {.term = 5, .has_received = true});
    EXPECT_THAT(found(), ElementsAre("monotonic: the term of server 1 fell from 5 to 4"));
}

TEST_F(LibraryGroupTest, AFollowerMayNoteItsLeaderAsItsVote) {
    show(1, {.term = 2, .vote = 1});
    show(2, {.term = 2, .vote = 2, .role = Role::Leader});
    show(1, {.term = 2, .vote = 2});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, AFollowerMayNoteAWinnerThatDoesNotShowItsRoleYet) {
    show(1, {.term = 2, .vote = 1, .role = Role::Candidate});
    show(2, {.term = 2, .vote = 2, .role = Role::Candidate});
    show(3, {.term = 2, .vote = 2});
    show(1, {.term = 2, .vote = 2});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, AFollowerMayNoteTheOnlyVoterBeforeThatShowsItsTerm) {
    const std::vector<ServerId> old_voters = std::exchange(voters_, {ServerId(2)});
    show(2, {.term = 1, .vote = 2});
    voters_ = old_voters;
    show(1, {.term = 2, .vote = 1, .role = Role::Candidate});
    show(1, {.term = 2, .vote = 2});
    EXPECT_THAT(found(), IsEmpty());
    show(3, {.term = 3, .vote = 3, .role = Role::Candidate});
    show(3, {.term = 3, .vote = 1});  // server 1 needs this vote
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("vote truth: server 3")));
}

TEST_F(LibraryGroupTest, AnEntryThatWasCompactedUnseenMayComeBack) {
    show(1, {.term = 1, .log = {1, 1}, .snapshot = 1});
    restart(1);
    show(1, {.term = 2, .role = Role::Leader, .log = {1, 1}});
    show(1, {.term = 2, .role = Role::Leader, .log = {1, 1}});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, AnOldEntryThatAllVotersHaveMayBeCommitted) {
    for (const uint32_t server : {2U, 3U}) show(server, {.term = 2, .log = {1}});
    show(1, {.term = 2, .role = Role::Leader, .log = {1}});
    show(1, {.term = 2, .role = Role::Leader, .log = {1}, .commit = 1});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, AUnionOfVotersNeedsTheMajoritiesOfItsHalves) {
    voters_.emplace_back(4);
    halves_ = {{ServerId(1), ServerId(2), ServerId(3)}, {ServerId(1), ServerId(2), ServerId(4)}};
    commit(1, {1});
    EXPECT_THAT(found(), IsEmpty());
    halves_.back() = {ServerId(1), ServerId(3), ServerId(4)};
    commit(1, {1, 1});
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("durable quorum")));
}

TEST_F(LibraryGroupTest, ATermCountsAlsoDuringASync) {
    show(1, {.term = 7, .syncs = true, .disk_has_failed = true});
    show(1, {.term = 6});
    EXPECT_THAT(found(), IsEmpty());
    show(1, {.term = 7, .syncs = true});
    show(1, {.term = 6, .syncs = true});
    EXPECT_THAT(found(), ElementsAre("monotonic: the term of server 1 fell from 7 to 6"));
}

TEST_F(LibraryGroupTest, ALeaderOnlyAppends) {
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1, 1}});
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1}, .syncs = true});
    show(1, {.term = 2, .log = {1, 1}});
    EXPECT_THAT(found(), IsEmpty()) << "it was stepping down";
    show(1, {.term = 3, .role = Role::Leader, .log = {1, 1, 3}});
    show(1, {.term = 3, .role = Role::Leader, .log = {1, 1}});
    EXPECT_THAT(found(), ElementsAre("leader append-only: server 1 removes entry 3 from its log "
                                     "while it leads term 3"));
}

TEST_F(LibraryGroupTest, ARoleThatIsOlderThanTheLogIsNotJudged) {
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1}});
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 2}, .is_behind = true});
    show(1, {.term = 2, .log = {1, 2}});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, TheCommitOfAFollowerIsJudgedAfterItsSync) {
    show(3, {.term = 1, .log = {1}});
    commit(2, {2});
    show(3, {.term = 2, .log = {1}, .commit = 1, .syncs = true, .is_silent = true});
    EXPECT_THAT(found(), IsEmpty());
    show(3, {.term = 2, .log = {1}, .commit = 1});
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("state machine safety")));
}

TEST_F(LibraryGroupTest, BothOfTwoDifferentEntriesAreShown) {
    show(1, {.term = 1, .log = {1}, .data = "a long beginning, x=1"});
    show(2, {.term = 1, .log = {1}, .data = "a long beginning, y=\n2"});
    ASSERT_EQ(findings_.kept().size(), 1U);
    const std::vector<Fact>& facts = findings_.kept().front().facts;
    EXPECT_THAT(facts.at(0).what, testing::HasSubstr("ginning, x=1'"));
    EXPECT_THAT(facts.at(1).what, testing::HasSubstr("y=\\x0a2'"));
}

TEST_F(LibraryGroupTest, LogsMatchBeforeACommonEntry) {
    show(1, {.term = 3, .log = {1, 2, 3}});
    show(2, {.term = 3, .log = {1, 1, 3}, .snapshot = 2});
    EXPECT_THAT(found(), IsEmpty());
    show(3, {.term = 3, .log = {1, 1, 3}});
    EXPECT_THAT(found(),
                ElementsAre("log matching: two logs differ before an entry that both have"));
}

TEST_F(LibraryGroupTest, AnEntryThatIsOverwrittenBeforeAnOldEndIsSeen) {
    show(1, {.term = 2, .log = {1, 1, 1}});
    show(1, {.term = 2, .log = {1, 2, 1}});
    EXPECT_THAT(found(),
                ElementsAre("log matching: two logs differ before an entry that both have"));
}

TEST_F(LibraryGroupTest, ALeaderHasTheEntriesThatEarlierTermsHaveCommitted) {
    commit(3, {1, 3});
    show(3, {.term = 2, .role = Role::Leader, .log = {1}});
    EXPECT_THAT(found(), IsEmpty()) << "a late vote may elect it for an earlier term";
    show(3, {.term = 4, .role = Role::Candidate, .log = {1}});
    show(3, {.term = 4, .role = Role::Leader, .log = {1, 4}, .syncs = true});
    EXPECT_THAT(found(), ElementsAre("leader completeness: server 3 leads term 4, but lacks the "
                                     "committed entry 2"));
}

TEST_F(LibraryGroupTest, ServersCommitTheSameEntry) {
    commit(2, {2});
    show(3, {.term = 2, .log = {1}, .commit = 1});
    EXPECT_THAT(
        found(),
        ElementsAre(testing::StartsWith("state machine safety: server 3 commits another entry")));
}

TEST_F(LibraryGroupTest, ARunningServerKeepsCommittedEntries) {
    commit(1, {1, 1, 1});
    show(2, {.term = 1, .log = {1, 1}, .snapshot = 2});
    EXPECT_THAT(found(),
                ElementsAre("truncation: server 2 removes the committed entry 3 from its log"));
}

TEST_F(LibraryGroupTest, AServerDoesNotGoBackToAnOlderSnapshot) {
    commit(1, {1, 1, 1});
    show(2, {.term = 1, .log = {1, 1, 1}, .snapshot = 3});
    show(2, {.term = 1, .log = {1}, .snapshot = 1, .syncs = true});
    show(2, {.term = 1, .log = {1, 1}, .snapshot = 1});
    EXPECT_THAT(found(),
                ElementsAre("truncation: server 2 removes the committed entry 3 from its log"));
}

TEST_F(LibraryGroupTest, SomeRemovalsOfCommittedEntriesAreRight) {
    show(3, {.term = 2, .log = {1}});
    commit(3, {1, 3});
    // The leader of term 2 does not know that entry 1 will be committed.
    show(3, {.term = 2, .log = {2}});
    // The log is dropped before the snapshot is loaded.
    show(2, {.term = 3, .log = {}, .syncs = true});
    show(2, {.term = 3, .log = {1, 3}, .snapshot = 2});
    show(1, {.term = 3, .role = Role::Leader, .log = {1}, .commit = 2, .disk_has_failed = true});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, AChangeWaitsUntilThePreviousOneIsCommitted) {
    commit(1, {1});
    for (const uint64_t index : {2U, 3U}) {
        EXPECT_THAT(found(), IsEmpty());
        voters_.push_back(ServerId(static_cast<uint32_t>(index + 2)));
        voters_index_ = LogIndex(index);
        show(
            1,
            {.term = 1, .role = Role::Leader, .log = std::vector<uint64_t>(index, 1), .commit = 1});
    }
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("configuration safety: server 1 begins")));
}

TEST_F(LibraryGroupTest, ALeaderRemovesOnlyAVoterThatARequestLacks) {
    commit(1, {1});
    const MembersRequest without_third{.members = {.voters = {ServerId(1), ServerId(2)}}};
    group_.on_request(ServerId(1), {.kind = RequestKind::ChangeMembers,
                                    .body = Payload::copy_of(encode(without_third))});
    voters_.pop_back();
    voters_index_ = LogIndex(2);
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1}, .commit = 1});
    commit(1, {1, 1});
    EXPECT_THAT(found(), IsEmpty());
    voters_.pop_back();
    voters_index_ = LogIndex(3);
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1, 1}, .commit = 2});
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("request scope: server 1 changes")));
}

TEST_F(LibraryGroupTest, AChangeOfLearnersNeedNotBeCommittedFirst) {
    commit(1, {1});
    voters_index_ = LogIndex(2);
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1}, .commit = 1});
    voters_.pop_back();
    voters_index_ = LogIndex(3);
    show(1, {.term = 1, .role = Role::Leader, .log = {1, 1, 1}, .commit = 1});
    EXPECT_THAT(found(), IsEmpty());
}

TEST_F(LibraryGroupTest, VotersWithTheSameAppliedLogHaveTheSameVoters) {
    commit(1, {1, 1});
    voters_.pop_back();
    show(2, {.term = 1, .log = {1, 1}, .commit = 1});
    show(4, {.term = 1, .log = {1, 1}, .commit = 2});
    EXPECT_THAT(found(), IsEmpty());
    show(2, {.term = 1, .log = {1, 1}, .commit = 2});
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("active configuration: servers 1 and 2")));
}

TEST_F(LibraryGroupTest, AReadSeesTheWritesThatWereAnsweredBeforeIt) {
    using enum LibraryRequest::Stage;
    answer_write(1);
    request(Asked, 1);
    answer_write(2);
    request(Asked, 2);
    request(Asked, 3);
    for (const uint64_t question : {1U, 2U, 3U}) request(Read, question, 1);
    request(Answered, 1);
    request(Read, 2, 2);
    request(Answered, 2);
    EXPECT_THAT(found(), IsEmpty());
    request(Answered, 3);
    EXPECT_THAT(found(), ElementsAre("read index: server 1 answers a read without the "
                                     "acknowledged write at index 2"));
}

TEST_F(LibraryGroupTest, ALateAnswerToAnOlderWriteDemandsNoLess) {
    using enum LibraryRequest::Stage;
    answer_write(2);
    answer_write(1);
    for (const auto stage : {Asked, Read, Answered}) request(stage, 1, 1);
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("read index")));
}

TEST_F(LibraryGroupTest, AKnownFailureOfTheHarmDoesNotCoverItsFirstStep) {
    findings_.expect({{.rule = "state machine safety"}});
    commit(1, {1});
    show(3, {.term = 2, .role = Role::Leader, .log = {2}});
    EXPECT_TRUE(findings_.ends_run());
    show(3, {.term = 2, .log = {2}, .commit = 1});
    EXPECT_TRUE(findings_.has_known(kStateMachineSafety));
    EXPECT_THAT(found(), ElementsAre(testing::StartsWith("leader completeness")));
}

TEST_F(LibraryGroupTest, TheFirstStepAndItsHarmCanBothBeKnown) {
    findings_.expect({{.rule = "leader completeness"},
                      {.rule = "state machine safety", .message = "server 3 commits another"}});
    commit(1, {1});
    show(3, {.term = 2, .role = Role::Leader, .log = {2}});
    show(3, {.term = 2, .log = {2}, .commit = 1});
    EXPECT_TRUE(findings_.kept().empty());
    show(2, {.term = 2, .log = {2}, .commit = 1});
    EXPECT_THAT(found(), testing::Contains(testing::HasSubstr("server 2 commits another entry")));
}

}  // namespace
}  // namespace wavetank
