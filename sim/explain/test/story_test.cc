// What a story tells depends on what the finding is about.
#include "sim/explain/story.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/env/administration.h"
#include "sim/record/oracles.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

using testing::ContainsRegex;
using testing::Not;

std::string told(const std::vector<Fact>& story) {
    std::string text;
    for (const Fact& fact : story) text += fact.who + " " + fact.what + "\n";
    return text;
}

Setup setup_with_a_crash() {
    Setup setup;
    setup.duration = seconds(2);
    setup.timeline = {{.at = seconds(1), .action = Crash{.target = {.kind = TargetKind::Leader}}}};
    return setup;
}

TEST(Story, FollowsAnEntryFromItsLeaderToItsCommit) {
    Finding finding{.event = 1000};
    finding.subject.add(LogIndex(5));
    const std::string story = told(story_of(setup_with_a_crash(), 1, finding));
    EXPECT_NE(story.find("leads term 1, elected by"), std::string::npos) << story;
    EXPECT_NE(story.find("appends entry 5 of term 1"), std::string::npos) << story;
    EXPECT_NE(story.find(", which server"), std::string::npos) << story;
    EXPECT_NE(story.find("knows that entry 5 is committed"), std::string::npos) << story;
}

TEST(Story, FollowsTheVotesOfATerm) {
    const RunRecord whole = run_simulation(setup_with_a_crash(), 1);
    ASSERT_EQ(whole.highest_term, 2U);
    Finding finding{.oracle = std::string(kVoteTruth), .event = whole.events};
    finding.subject.add(Term(whole.highest_term));
    const std::string story = told(story_of(setup_with_a_crash(), 1, finding));
    EXPECT_NE(story.find("votes for server"), std::string::npos) << story;
    EXPECT_NE(story.find("leads term 2, elected by"), std::string::npos) << story;
}

TEST(Story, NamesACommandThatTheLogHasUnderTwoNumbers) {
    for (const uint64_t second : {7U, 8U}) {
        Course course;
        course.moments = {{.kind = Moment::Kind::Commits,
                           .event = 30,
                           .server = ServerId(1),
                           .from = LogIndex(1),
                           .to = LogIndex(5)}};
        for (const auto& [index, number] :
             {std::pair{LogIndex(4), uint64_t{7}}, {LogIndex(5), second}}) {
            KnownEntry& entry = course.entries[{index, Term(1)}];
            entry = {.event = index.value(), .words = "append k1 x", .client = ClientId(2)};
            entry.command.sequence = number;
        }
        const Finding finding{.oracle = std::string(kLinearizabilityRule), .event = 40};
        const auto names_both = [](const StoryStep& step) {
            return step.fact.what.find("entries 4 and 5 both") != std::string::npos;
        };
        EXPECT_EQ(std::ranges::any_of(steps_of(course, &finding), names_both), second == 8);
    }
}

std::string told(const std::vector<Moment>& moments, const Finding& finding) {
    std::string text;
    Course course;
    course.moments = moments;
    for (const StoryStep& step : steps_of(course, &finding)) {
        text += step.fact.who + " " + step.fact.what + "\n";
    }
    return text;
}

// What server 2 did with these entries.
Moment deed(Moment::Kind kind, uint64_t event, uint64_t from = 0, uint64_t to = 0) {
    return {.kind = kind,
            .event = event,
            .server = ServerId(2),
            .term = Term(1),
            .from = LogIndex(from),
            .to = LogIndex(to)};
}
Moment vote(Moment::Kind kind, uint64_t event, uint32_t server, uint32_t other) {
    Moment moment = deed(kind, event);
    moment.server = ServerId(server);
    moment.other = ServerId(other);
    return moment;
}

// A vote that was lost, and one for another candidate, have not elected the leader.
TEST(Story, NamesTheVotesThatElectedALeader) {
    using What = Moment::Kind;
    Finding finding{.oracle = std::string(kVoteTruth), .event = 20};
    finding.subject.add(Term(1));
    EXPECT_EQ(told({vote(What::Votes, 1, 2, 1), vote(What::Votes, 2, 3, 1),
                    vote(What::Votes, 3, 5, 4), vote(What::Elected, 4, 4, 5),
                    vote(What::Elected, 5, 1, 2), vote(What::Leads, 5, 1, 0)},
                   finding),
              "server 2 votes for server 1 in term 1\n"
              "server 3 votes for server 1 in term 1\n"
              "server 5 votes for server 4 in term 1\n"
              "server 1 leads term 1, elected by 2\n");
}

TEST(Story, TellsWhatAServerDidWithItsLog) {
    using What = Moment::Kind;
    Finding finding{.event = 20};
    finding.subject.add(ServerId(2));
    EXPECT_EQ(told({deed(What::Appends, 1, 4, 6), deed(What::Commits, 2, 3, 5),
                    deed(What::Removes, 3, 6), deed(What::Down, 4), deed(What::Wiped, 4)},
                   finding),
              "server 2 appends entries 4 to 6 of term 1\n"
              "server 2 knows that entries 3 to 5 are committed\n"
              "server 2 removes its entries from 6 on\n"
              "server 2 loses its disk\n"
              "server 2 crashes\n");
}

TEST(Story, ServersThatReplaceTheSameEntriesAreOneStep) {
    using What = Moment::Kind;
    const auto at = [](uint32_t server, Moment moment) {
        moment.server = ServerId(server);
        return moment;
    };
    Moment newer = deed(What::Appends, 5, 4, 4);
    newer.term = Term(2);
    std::vector<Moment> moments{at(1, deed(What::Appends, 1, 4, 4)), at(3, newer)};
    for (const uint32_t server : {1U, 2U}) {
        newer.event = 5 + server;
        moments.push_back(at(server, deed(What::Removes, newer.event, 4)));
        moments.push_back(at(server, newer));
    }
    Finding finding{.event = 20};
    finding.subject.add(LogIndex(4));
    EXPECT_EQ(told(moments, finding),
              "server 1 appends entry 4 of term 1\n"
              "server 3 appends entry 4 of term 2, which servers 1, 2 receive\n"
              "servers 1, 2 replace their entries from 4 on with those of term 2\n");
}

// They come before the votes of others and the faults of the network.
TEST(Story, TellsTheDiskErrorAndTheCrashOfItsServer) {
    using What = Moment::Kind;
    Finding finding{.oracle = std::string(kVoteTruth), .event = 20};
    finding.subject.add(ServerId(2));
    finding.subject.add(Term(1));
    std::vector<Moment> moments{vote(What::Votes, 1, 2, 1), deed(What::DiskFails, 1),
                                deed(What::Down, 2)};
    moments[1].words = "cannot sync its files";
    for (uint32_t i = 3; i < 12; ++i) moments.push_back(vote(What::Votes, i + 1, i, 1));
    const std::string story = told(moments, finding);
    EXPECT_NE(story.find("server 2 votes for server 1 in term 1\n"
                         "server 2 cannot sync its files\n"
                         "server 2 crashes\n"),
              std::string::npos)
        << story;
}

// What can explain a finding depends on its kind: clocks matter for leases. Older faults, and those
// of other servers, explain nothing.
TEST(Story, NamesOnlyFaultsThatCanExplainTheFinding) {
    using What = Moment::Kind;
    Finding finding{.oracle = std::string(kLeaseExclusivity), .event = 20};
    finding.subject.add(ServerId(2));
    finding.subject.add(Term(1));
    Moment clock = deed(What::Fault, 10);
    clock.words = "its clock is changed";
    clock.fault = FaultKind::Clock;
    Moment elsewhere = clock;
    elsewhere.server = ServerId(3);
    Moment cut{.kind = What::Fault, .event = 12, .words = "isolate 3", .fault = FaultKind::Network};
    cut.concerned = {ServerId(3)};
    const std::vector<Moment> moments{deed(What::Down, 2), deed(What::Leads, 5), clock, elsewhere,
                                      cut};
    EXPECT_EQ(told(moments, finding),
              "server 2 leads term 1\n"
              "server 2 its clock is changed\n");
    finding.oracle = kVoteTruth;
    EXPECT_EQ(told(moments, finding),
              "server 2 crashes\n"
              "server 2 leads term 1\n")
        << "the crash may be the reason for the election";
}

// The line of the fault may come before its links or after them.
TEST(Story, SaysWhichLinksWereCutAndHowLong) {
    for (const bool line_first : {true, false}) {
        Moments moments;
        const TraceEvent line{.kind = TraceKind::Fault,
                              .words = "deaf 2",
                              .fault = FaultKind::Network,
                              .concerned = {ServerId(2)}};
        moments.on_event(12, Instant());
        if (line_first) moments.on_event(line);
        for (const uint32_t from : {1U, 3U})
            moments.on_link(ServerId(from), ServerId(2), LinkState::Cut);
        if (!line_first) moments.on_event(line);
        for (const uint32_t from : {1U, 3U}) {
            moments.on_event(12 + from, Instant() + seconds(from));
            moments.on_link(ServerId(from), ServerId(2), LinkState::Open);
        }
        const Finding finding{
            .oracle = std::string(kStateMachineSafety), .event = 20, .subject = {{ServerId(2)}}};
        EXPECT_EQ(told(rows_of(steps_of(moments.all(), &finding))),
                  "network cuts the links from servers 1, 3 to server 2 for 3 s\n");
    }
}

TEST(Story, EndsWithTheMessageThatArrivedThen) {
    Course course;
    const Send heartbeat(ServerId(2), AppendEntries{.term = Term(3)});
    const Send vote(ServerId(2), RequestVoteReply{.term = Term(3), .granted = true});
    course.messages.on_send(4, ServerId(1), vote);
    course.messages.on_send(5, ServerId(1), heartbeat);
    course.messages.on_arrival(6, ServerId(2), {ServerId(1), heartbeat.message});
    course.messages.on_arrival(7, ServerId(2), {ServerId(1), vote.message});
    Finding finding{.oracle = std::string(kRoleEdges), .event = 7};
    finding.subject.add(ServerId(2));
    const std::vector<StoryStep> steps = steps_of(course, &finding);
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps[0].fact.who, "server 2");
    EXPECT_EQ(steps[0].fact.what,
              "receives from server 1: RequestVoteReply term 3: granted (late, sent in event 4)");
}

// Its messages are only bytes. What counts is when they were sent, and in which term.
TEST(Story, TellsWhichOldMessagesOfALibraryCame) {
    Course course;
    course.election_timeout = seconds(3);
    const auto sent_and_came = [&](uint64_t name, uint64_t term, uint64_t came) {
        const Messages::Bytes message{ServerId(1), ServerId(3), name};
        course.messages.on_send(name, Instant(), message);
        course.messages.on_term(name, ServerId(1), Term(term));
        course.messages.on_arrival(came, Instant() + milliseconds(2150), message);
    };
    course.messages.on_term(1, ServerId(3), Term(7));
    sent_and_came(10, 6, 45);
    sent_and_came(11, 6, 46);
    sent_and_came(20, 7, 47);
    Finding finding{.oracle = std::string(kMonotonic), .event = 50};
    finding.subject.add(ServerId(3));
    finding.subject.add(Term(7));
    finding.subject.add(Term(6));
    const std::vector<StoryStep> steps = steps_of(course, &finding);
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps[0].fact.who, "server 3");
    EXPECT_EQ(steps[0].fact.what,
              "receives from server 1: a message (sent 2.15 s earlier, in term 6)");
    EXPECT_EQ(steps[0].fact.event, 46U);
    course.messages.on_term(47, ServerId(3), Term(6));
    sent_and_came(21, 6, 48);
    EXPECT_EQ(steps_of(course, &finding).at(0).fact.event, 46U) << "it came in its own term";
}

TEST(Story, TheFirstMessageToAServerWithoutATermIsNotOld) {
    Course course;
    course.election_timeout = seconds(3);
    const Messages::Bytes message{ServerId(1), ServerId(3), 10};
    course.messages.on_send(10, Instant(), message);
    course.messages.on_term(10, ServerId(1), Term(6));
    course.messages.on_arrival(45, Instant(), message);
    Finding finding{.oracle = std::string(kMonotonic), .event = 50};
    finding.subject.add(ServerId(3));
    finding.subject.add(Term(7));
    EXPECT_TRUE(steps_of(course, &finding).empty());
}

// A client that is never answered: it asks the same again and again.
TEST(Story, TellsWhoWaitsSinceWhen) {
    Course course;
    const ClientRequest request{.client = ClientId(8), .request = 43};
    const ClientReply reply{
        .client = ClientId(8), .request = 43, .status = ReplyStatus::SessionExpired};
    for (uint64_t event = 10; event < 20; event += 2) {
        course.messages.on_request(event, ServerId(2), request);
        course.messages.on_reply(event + 1, ServerId(2), reply);
    }
    Finding finding{.oracle = "liveness", .event = 30};
    finding.subject.add(ClientId(8));
    EXPECT_THAT(
        told(rows_of(steps_of(course, &finding))),
        ContainsRegex("client 8 asks server 2: .*5 times in .*; answer: the session has exp"));
}

// The number of the first event with these words in its trace; zero if there is none.
uint64_t event_with(const Setup& setup, const std::string& words) {
    struct Search : TraceSink {
        std::string words;
        uint64_t found = 0;
        void on_event(const TraceEvent& event) override {
            if (found == 0 && event.words.find(words) != std::string::npos) found = event.number;
        }
    } search;
    search.words = words;
    run_simulation(setup, 1, {.trace = &search});
    return search.found;
}

TEST(Story, EndsWithTheInputAndWhatTheServerDid) {
    const wavetank::Setup setup = setup_with_a_crash();
    const std::string story = told(story_of(setup, 1, {.event = event_with(setup, "BECOMES")}));
    EXPECT_THAT(
        story,
        ContainsRegex("receives from server .: RequestVoteReply term 1: granted.*as candidate in "
                      "term 1, BECOMES LEADER of term 1; writes"));
}

TEST(Story, TellsWhichMessageALateReplyAnswers) {
    const wavetank::Setup setup = setup_with_a_crash();
    const uint64_t event = event_with(setup, ": RequestVoteReply term 1: granted");
    EXPECT_THAT(told(story_of(setup, 1, {.event = event})),
                ContainsRegex("receives from server .: RequestVote term 1.*learns that its last "
                              "write is on its disk.*, sends to .: RequestVoteReply"));
}

TEST(Story, TellsAllFaultsOfOneEventTogether) {
    using What = Moment::Kind;
    std::vector<Moment> moments;
    for (uint32_t server = 1; server <= 5; ++server) {
        moments.push_back(vote(What::Down, 7, server, 0));
    }
    EXPECT_EQ(told(moments, {.oracle = "timeline", .event = 20}), "servers 1, 2, 3, 4, 5 crash\n");
}

TEST(Story, NamesALostDiskOnlyIfItHeldWhatIsMissing) {
    using What = Moment::Kind;
    Finding finding{.oracle = std::string(kLeaderCompleteness), .event = 20};
    finding.subject.add(LogIndex(4));
    const std::string story = told({vote(What::Wiped, 1, 2, 0), deed(What::Appends, 2, 4, 4),
                                    vote(What::Wiped, 3, 3, 0), vote(What::Wiped, 4, 2, 0)},
                                   finding);
    EXPECT_EQ(story, "server 2 appends entry 4 of term 1\nserver 2 loses its disk\n");
}

TEST(Story, LeavesOutAPartitionThatHasLostNoMessageOfItsServers) {
    Finding finding{.oracle = std::string(kAckTruth), .event = 20};
    finding.subject.add(ServerId(2));
    Course course;
    course.moments = {{.kind = Moment::Kind::Fault,
                       .event = 12,
                       .words = "isolate 2",
                       .fault = FaultKind::Network,
                       .concerned = {ServerId(2)}}};
    EXPECT_TRUE(steps_of(course, &finding).empty());
    course.losses[{ServerId(1), ServerId(2)}] = {13};
    EXPECT_EQ(steps_of(course, &finding).size(), 1U);
}

TEST(Story, NamesTheTransferThatIsUnderWay) {
    Course course;
    course.messages.on_request(5, ServerId(2),
                               {.request = 1,
                                .kind = RequestKind::Transfer,
                                .body = Payload::copy_of(encode(TransferRequest{ServerId(3)}))});
    Finding finding{.oracle = std::string(kLeaderWork), .event = 20};
    finding.subject.add(ServerId(2));
    const std::vector<StoryStep> steps = steps_of(course, &finding);
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps[0].fact.what, "asks server 2: transfer the leadership to server 3");
}

// Its disk is so slow that the followers write most entries first.
TEST(Story, TheAuthorOfAnEntryIsTheLeader) {
    wavetank::Setup setup;
    setup.duration = seconds(2);
    setup.oracles = false;
    setup.options.writes_in_flight_max = 1;
    setup.timeline = {{.at = seconds(1), .action = StallDisk{{.kind = TargetKind::Leader}}}};
    Moments moments;
    run_simulation(setup, 1, {.trace = &moments, .observer = &moments});
    std::map<Term, ServerId> leaders;
    std::map<Term, LogIndex> known;
    for (const Moment& m : moments.all().moments) {
        if (m.kind == Moment::Kind::Leads) leaders[m.term] = m.server;
        if (m.kind != Moment::Kind::Appends || m.to <= known[m.term]) continue;
        known[m.term] = m.to;
        if (m.to > LogIndex(1) && leaders.contains(m.term)) {
            EXPECT_EQ(m.server, leaders[m.term]) << "event " << m.event;
        }
    }
    EXPECT_GT(known[Term(1)], LogIndex(10));
}

TEST(Story, OfAnApplicationTellsCommandsAndNoElections) {
    wavetank::Setup setup = setup_with_a_crash();
    setup.judged_by_log = true;
    Finding finding{.oracle = "equality", .event = 1000};
    finding.subject.add(LogIndex(20));
    const std::string story = told(story_of(setup, 1, finding));
    EXPECT_THAT(story, ContainsRegex("log entry [0-9]+: .* answers: ok"));
    EXPECT_THAT(story, Not(ContainsRegex("leads term")));
}

// The message comes in event 5, and the library's term falls when its sync has ended.
TEST(Story, OfALibraryBeginsWithTheCallThatWaitedForItsDisk) {
    const ServerId server(2);
    const std::vector<ServerId> voters{server};
    Moments moments;
    const auto shows_term = [&](uint64_t event, uint64_t term) {
        moments.on_event(event, Instant());
        moments.on_library_step({.server = server, .current_term = Term(term), .voters = voters});
    };
    shows_term(1, 7);
    moments.on_event(5, Instant());
    moments.on_input({.number = 4, .server = server, .words = "receives a snapshot"});
    moments.on_library_load(server, LogIndex(13));
    moments.on_event(TraceEvent{
        .kind = TraceKind::Wake, .server = server, .words = "x", .topic = TraceTopic::Log});
    shows_term(9, 6);
    Finding finding{.oracle = std::string(kMonotonic), .event = 9};
    finding.subject.add(server);
    std::string text;
    for (const StoryStep& step : steps_of(moments.all(), &finding)) {
        text += fmt::format("{}: {}\n", step.fact.event, step.fact.what);
    }
    EXPECT_THAT(text, ContainsRegex("receives a snapshot\n.*9: as follower in term 7, loads a "
                                    "snapshot up to entry 13; goes from term 7 to term 6\n"));
}

TEST(Story, OfALibraryNamesItsThreadsAndWhereOneWasOvertaken) {
    const ServerId server(2);
    Moments moments;
    const auto tell = [&](const std::string& thread, const char* what, FaultKind fault) {
        moments.on_event(TraceEvent{.kind = TraceKind::Wake,
                                    .server = server,
                                    .words = thread + what,
                                    .fault = fault,
                                    .gist = thread});
    };
    moments.on_event(4, Instant());
    tell("voter", " is held up", FaultKind::Stall);
    moments.on_event(5, Instant());
    moments.on_input({.number = 5, .server = server, .words = "is woken"});
    tell("timer", " continues", FaultKind::Process);
    tell("timer", " is interrupted", FaultKind::Stall);  // but no other thread runs meanwhile
    tell("timer", " continues", FaultKind::Process);
    tell("voter", " continues", FaultKind::Process);
    Finding finding{.oracle = std::string(kVoteTruth), .event = 5};
    finding.subject.add(server);
    std::string text;
    for (const StoryStep& step : steps_of(moments.all(), &finding)) text += step.fact.what + "\n";
    EXPECT_THAT(text, ContainsRegex("voter is held up, until event 5\n.*runs timer, voter;"));
    EXPECT_THAT(text, Not(ContainsRegex("interrupted")));
}

TEST(Story, OfATurnTellsTheInputThatTheFindingNames) {
    Moments moments;
    moments.on_event(5, Instant());
    for (const char* words : {"first", "second", "third"}) {
        moments.on_input({.number = 5, .server = ServerId(2), .words = words});
    }
    Finding finding{.oracle = std::string(kAnswers), .event = 5};
    finding.subject.input = 2;
    EXPECT_EQ(steps_of(moments.all(), &finding).front().fact.what, "second");
}

TEST(Story, TellsAnInputThatWaitedWhileOtherServersHandledTheirs) {
    Moments moments;
    moments.on_event(5, Instant());
    moments.on_input({.number = 5, .server = ServerId(2), .words = "a vote"});
    moments.on_input({.number = 5, .server = ServerId(3), .words = "elsewhere"});
    moments.on_event(9, Instant());
    moments.on_library_load(ServerId(2), LogIndex(1));
    moments.on_input({.number = 6, .server = ServerId(2), .words = "a request"});
    Finding finding{.oracle = std::string(kAnswers), .event = 9};
    finding.subject.input = 2;
    EXPECT_EQ(steps_of(moments.all(), &finding).front().fact.what, "a vote");
}

TEST(Story, PutsANeededFaultWithoutALineAtItsOwnTime) {
    Finding finding{.oracle = std::string(kAnswers), .event = 3};
    finding.proved.needed = {{.words = "slow a disk down", .at = Instant{100}}};
    Moments moments;
    moments.expect(finding);
    moments.on_event(1, Instant{100});
    moments.on_event(2, Instant{200});
    moments.on_event(TraceEvent{.number = 2, .at = Instant{200}, .kind = TraceKind::Fault});
    EXPECT_EQ(steps_of(moments.all(), &finding).at(0).fact.event, 1U);
}

TEST(Story, ANeededFaultKeepsItsWords) {
    Finding finding{.oracle = std::string(kAnswers), .event = 3};
    finding.proved = {{{.words = "crash a follower", .at = Instant{100}}}, true};
    Moments moments;
    moments.on_event(1, Instant{100});
    moments.on_event(TraceEvent{
        .number = 1, .at = Instant{100}, .kind = TraceKind::Fault, .concerned = {ServerId(2)}});
    moments.on_event(2, Instant{200});
    moments.on_crash(ServerId(2));
    moments.on_library_loss(ServerId(2), "writes to 'vote'");
    EXPECT_THAT(told(rows_of(steps_of(moments.all(), &finding))),
                ContainsRegex("server 2 needed fault: crashes, which loses writes to 'vote'"));
}

TEST(Story, OfManyNeededFaultsKeepsEightSteps) {
    Finding finding{.oracle = std::string(kAnswers), .event = 30};
    Moments moments;
    for (int64_t event = 1; event <= 20; ++event) {
        const Instant at{event * 100};
        finding.proved.needed.push_back({.words = "slow a disk down", .at = at});
        moments.on_event(
            TraceEvent{.number = static_cast<uint64_t>(event), .at = at, .kind = TraceKind::Step});
    }
    EXPECT_EQ(steps_of(moments.all(), &finding).size(), kStoryMax);
}

TEST(Story, SaysWhichPartOfAStateDiffers) {
    const auto story = [](uint64_t sessions, Instant time) {
        Moments moments;
        moments.on_event(4, Instant());
        const Entry entry;
        moments.on_apply(ServerId(1), {.index = LogIndex(7), .entry = entry, .sessions_digest = 1});
        moments.on_restored(ServerId(2), {.last = {LogIndex(6)}}, 0);
        moments.on_apply(ServerId(2), {.index = LogIndex(7),
                                       .entry = entry,
                                       .machine_digest = 5,
                                       .time = time,
                                       .sessions_digest = sessions});
        const Finding finding{
            .oracle = std::string(kStateMachineSafety), .event = 5, .subject = {{ServerId(2)}}};
        std::string text;
        for (const StoryStep& step : steps_of(moments.all(), &finding))
            text += step.fact.what + ";";
        return text;
    };
    EXPECT_THAT(story(1, Instant()), ContainsRegex("application;.*loads a snapshot up to entry 6"));
    EXPECT_THAT(story(2, Instant()), ContainsRegex("in the client sessions"));
    EXPECT_THAT(story(2, Instant{1}), ContainsRegex("in the time of the log"));
}

TEST(Story, IsShortAndInOrder) {
    Finding finding{.event = 1000};
    finding.subject.add(LogIndex(5));
    const std::vector<Fact> story = story_of(setup_with_a_crash(), 1, finding);
    EXPECT_LE(story.size(), kStoryMax);
    for (std::size_t i = 1; i < story.size(); ++i) EXPECT_LE(story[i - 1].event, story[i].event);
    finding.event = 0;
    EXPECT_TRUE(story_of(setup_with_a_crash(), 1, finding).empty());
}

std::string told(const Course& course, std::string_view rule, const std::string& site = "") {
    const Finding finding{
        .oracle = std::string(rule), .event = 99, .subject = {{ServerId(1)}}, .site = site};
    return told(rows_of(steps_of(course, &finding)));
}

TEST(Story, KeepsAFailedReadAndTheLastCheckpointAmongManyCommits) {
    Moments moments;
    for (uint64_t event = 1; event <= 60; ++event) {
        moments.on_event(event, Instant());
        const char* words = event == 1 ? "opens its storage: reads raft.db-wal (fails)"
                            : event == 2
                                ? "stores [entry 1]: writes raft.db, syncs raft.db"
                                : "stores [entry 2]: writes raft.db-wal, syncs raft.db-wal";
        moments.on_event({.server = ServerId(1), .words = words, .topic = TraceTopic::Storage});
    }
    EXPECT_THAT(told(moments.all(), kRecovery),
                ContainsRegex("error when it reads raft.db-wal, during its start"));
    EXPECT_THAT(told(moments.all(), kBounds, "judge/on_storage_defect"),
                ContainsRegex("last checkpoint.*58 commits"));
}

TEST(Story, NamesTheDiskErrorOfALibraryForAnyRule) {
    Moments moments;
    moments.on_event(1, Instant());
    moments.on_library_disk_error(ServerId(1), DiskError::Sync);
    for (const std::string_view rule : {kLivenessRule, kSessionRules, kLeaderWork, kRecovery})
        EXPECT_THAT(told(moments.all(), rule), ContainsRegex("cannot sync")) << rule;
}

// Server 1 has just been elected, and hears only server 2.
Course course_of_new_leader() {
    Course course{.times = std::vector(100, Instant() + seconds(1))};
    course.times[0] = Instant();
    course.election_timeout = milliseconds(150);
    course.moments = {
        {.kind = Moment::Kind::Appends, .event = 5, .term = Term(1)},
        {.kind = Moment::Kind::Leads, .event = 9, .server = ServerId(1), .term = Term(2)}};
    const Configuration members(
        {.voters = {ServerId(1), ServerId(2)}, .outgoing = {ServerId(1), ServerId(3)}});
    const Log log;
    const Input input;
    const Output output;
    Observation now;
    now.server = ServerId(1);
    now.role = Role::Leader;
    now.log = &log;
    now.input = &input;
    now.output = &output;
    now.configuration = &members;
    course.inputs.on_step(9, now);
    course.messages.on_send(10, Instant(), {ServerId(2), ServerId(1)});
    course.messages.on_arrival(11, Instant(), {ServerId(2), ServerId(1)});
    return course;
}

TEST(Story, NamesAJointConfigurationAndItsSilentVoters) {
    EXPECT_THAT(told(course_of_new_leader(), kQuorumCheck),
                ContainsRegex("joint configuration .* nothing from voter 3 "));
}

TEST(Story, NamesTheWaitForAnOldLease) {
    Course course = course_of_new_leader();
    EXPECT_THAT(told(course, kLeaderWork), Not(ContainsRegex("lease")));
    course.lease_duration = milliseconds(100);
    EXPECT_THAT(told(course, kLeaderWork), ContainsRegex("lease of an earlier leader"));
}

TEST(Story, FollowsAValueToItsOrigin) {
    Moments moments;
    Write write;
    write.snapshot = SnapshotMeta{.last = {LogIndex(9)}};
    for (const uint32_t event : {1U, 2U}) {
        moments.on_event(event, Instant());
        moments.on_write(ServerId(event), write);
        moments.on_apply(ServerId(2), {LogIndex(event == 1 ? 1 : 9), Entry()});
    }
    const auto story = [&](std::string_view rule) {
        const Finding finding{
            .oracle = std::string(rule), .event = 5, .subject = {{ServerId(2)}, {LogIndex(9)}}};
        return told({steps_of(moments.all(), &finding).at(0).fact});
    };
    EXPECT_THAT(story(kEqualsPrefix), ContainsRegex("server 1 is the first to save"));
    EXPECT_THAT(story(kRequests), ContainsRegex("its state machine entry 9"));
    EXPECT_THAT(story(kStateMachineSafety), ContainsRegex("no snapshot as loaded since entry 1"));
    EXPECT_THAT(story(kStorageGrowth), ContainsRegex("server 2 makes rows unused"));
}

}  // namespace
}  // namespace wavetank
