// Tests of log matching, leader append-only, no phantom and truncation. The known bugs named here
// are in scenarios/bugs.
#include "sim/check/safety/logs.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

TEST(Logs, AConflictingSuffixMayBeReplaced) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "lost a"));
    story.append(1, Story::entry(1, "lost b"));
    story.elect(2, 2, {3});
    story.replicate(2, 3, 2, 2);
    story.replicate(2, 1, 2, 2);  // replaces both by one entry
    story.commit(2, 2);
    story.expect_clean();
    story.oracles.safety().compare_log(ServerId(1), story.server(1).log);
    story.oracles.safety().finish();
    story.expect_clean();
}

TEST(LogTime, PassesAfterAnEntryWithTheTimeZero) {
    Story story(3);
    begin(story);
    story.oracles.safety().log_time().expect_times(true);
    story.append(1, Story::entry(1, "still at zero"));
    story.expect("log time", "too little");
}

TEST(LogMatching, IndexAndTermDetermineAnEntry) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.server(2).log.append(Story::entry(1, "b"));
    story.step(2);
    story.expect("log matching", "server 2 has entry 2 of term 1 with");
}

TEST(LogMatching, AndAllEntriesBeforeIt) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.append(1, Story::entry(1, "b"));
    Log& log = story.server(2).log;
    log = Log();
    log.append(Entry{Term(1), EntryKind::Empty, Payload()});
    log.append(Story::entry(1, "other"));
    log.append(Story::entry(1, "b"));
    story.step(2);
    EXPECT_GE(story.findings.count(), 2U);
    story.expect("log matching", "server 2 has entry 3 of term 1");
}

TEST(LogMatching, ALogOverwrittenInItsMiddle) {  // found by the periodic scan of the whole log
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.expect_clean();
    Log forged;
    forged.append(Story::entry(1, "x"));
    forged.append(Story::entry(1, "a"));
    story.oracles.safety().compare_log(ServerId(1), forged);
    story.expect("log matching", "both agree up to index 0");
}

TEST(LogMatching, TermsDoNotExceedTheServers) {
    Story story(3);
    begin(story);
    story.server(2).log.append(Story::entry(7, "future"));
    story.step(2);
    story.expect("log matching", "server 2 in term 1 appends entry 2 of term 7");
}

TEST(LeaderAppendOnly, ALeaderRemovesNothing) {
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.server(1).log.truncate_from(LogIndex(2));
    story.server(1).log.append(Story::entry(1, "b"));
    story.step(1);
    story.expect("leader append-only",
                 "server 1, leader of term 1, removes entries from its own log: entry 2 of term 1, "
                 "and everything up to index 2");
}

TEST(LeaderAppendOnly, ALeaderAppendsItsTermOnly) {
    Story story(3);
    begin(story);
    story.campaign(2, 2);
    story.grant(3, 2, 2);
    story.server(2).role = Role::Leader;
    story.append(2, Story::entry(1, "of an earlier term"), {BecameLeader{Term(2)}});
    story.expect("leader append-only", "server 2, leader of term 2, appends entry 2 of term 1");
}

TEST(NoPhantom, OnlyTheLeaderOfATermMakesItsEntries) {
    Story story(3);
    begin(story);
    story.server(2).log.append(Story::entry(1, "made up"));
    story.step(2);
    story.expect("no phantom", "which was never in the log of any leader");
}

TEST(NoPhantom, EntriesComeFromTheLeaderOfTheTerm) {  // accepts AppendEntries of an old term
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.elect(2, 2, {3});
    story.server(3).log.append(Story::entry(1, "a"));
    story.step(3);
    story.expect("no phantom", "server 2 leads term 2");
}

TEST(EntryTime, ContainsTrueTime) {
    Story story(3);
    begin(story);
    Entry entry = Story::entry(1, "a");
    entry.time = story.now();
    entry.error = milliseconds(1);
    story.append(1, entry);
    story.expect_clean();
    entry.time = story.now() - milliseconds(1);
    story.append(1, entry);
    story.expect("entry time", "which is wrong, although its clock is right");
}

// The scenario has broken an assumption, and not the server. Leases are off here.
TEST(EntryTime, MayBeWrongIfTheClockExceedsItsBound) {
    Story story(3);
    begin(story);
    story.server(1).clock_off = milliseconds(5);
    story.server(1).clock_error = milliseconds(1);
    Entry entry = Story::entry(1, "a");
    entry.time = story.now() + milliseconds(6);  // the step that appends it is 1 ms later
    entry.error = milliseconds(1);
    story.append(1, entry);
    story.expect_clean();
    const std::string broken = story.oracles.broken_contract();
    EXPECT_NE(broken.find("the clock of server 1 was 5ms ahead"), std::string::npos) << broken;
}

TEST(Truncation, NeverWithoutAConflict) {  // known bug R01
    Story story(3);
    begin(story);
    story.append(1, Story::entry(1, "a"));
    story.replicate(1, 2, 2, 2);
    story.expect_clean();
    story.server(2).log.truncate_from(LogIndex(2));
    story.step(2);
    story.expect("truncation",
                 "server 2 (term 1) cuts its log from index 2 back to 1, although no other entry "
                 "replaces entry 2 of term 1");
}

TEST(Truncation, NeverBelowTheCommitIndex) {
    Story story(3);
    begin(story);
    story.elect(2, 2, {3});
    story.expect_clean();
    Log& log = story.server(3).log;
    log.truncate_from(LogIndex(1));
    log.append(Story::entry(2, "x"));
    story.step(3);
    story.expect("truncation", "server 3 removes entry 1 of term 1");
}

TEST(EntryTree, LogsShareTheirBeginning) {
    EntryTree tree;
    const EntryId a = tree.find_or_add(EntryId(), Story::entry(1, "a")).id;
    const EntryId b = tree.find_or_add(a, Story::entry(1, "b")).id;
    const EntryId c = tree.find_or_add(a, Story::entry(2, "c")).id;
    const EntryId d = tree.find_or_add(b, Story::entry(3, "d")).id;
    EXPECT_EQ(tree.find_or_add(a, Story::entry(1, "b")).id, b);
    EXPECT_NE(tree.find_or_add(c, Story::entry(3, "d")).id, d);  // after a different entry
    EXPECT_TRUE(tree.contains(d, a));
    EXPECT_TRUE(tree.contains(d, b));
    EXPECT_TRUE(tree.contains(d, EntryId()));
    EXPECT_FALSE(tree.contains(d, c));
    EXPECT_FALSE(tree.contains(b, d));
    EXPECT_EQ(tree.before_term(d, Term(3)), b);
    EXPECT_EQ(tree.before_term(d, Term(1)), EntryId());
    EXPECT_EQ(tree.rival_of(b), EntryId());
    EXPECT_TRUE(tree.rival_of(d));
}

// A cluster may begin with a snapshot. The entries before are unknown and take no memory.
TEST(EntryTree, BeginsAfterAPast) {
    const LogBase past{LogIndex(uint64_t{1} << 32), Term(3), 77, {}};
    EntryTree tree(Configuration(), past);
    EXPECT_TRUE(tree.is_base(EntryTree::kPast, past));
    const EntryId a = tree.find_or_add(EntryTree::kPast, Story::entry(4, "a")).id;
    EXPECT_EQ(tree[a].index, past.index.next());
    EXPECT_TRUE(tree.contains(a, EntryTree::kPast));
    EXPECT_FALSE(tree.rival_of(a));

    LogShadow log(past.index, EntryTree::kPast);
    log.push(a);
    EXPECT_EQ(log.last_index(), past.index.next());
    EXPECT_EQ(log.at(past.index), EntryTree::kPast);
    EXPECT_FALSE(log.find(LogIndex(7)));
    EXPECT_FALSE(log.has(LogIndex(7), EntryId()));
    LogShadow joins;  // a server with an empty disk
    EXPECT_EQ(joins.agreement(log), LogIndex());
    joins.become(log, past.index);
    EXPECT_EQ(joins.last_index(), past.index);
    EXPECT_EQ(log.agreement(joins), past.index);
    log.truncate_from(past.index.next());
    EXPECT_EQ(log.last(), EntryTree::kPast);
}

}  // namespace
}  // namespace wavetank
