// Tests of the resource bounds. The known bugs named here are in scenarios/bugs.
#include "sim/check/conformance/bounds.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

// Three servers with small options; server 1 leads term 1 and has committed index 1.
struct Bounds : Story {
    explicit Bounds(uint64_t snapshot_entries = 0, uint64_t log_memory_entries = 0) : Story(3) {
        for (const uint32_t id : {1U, 2U, 3U}) {
            Options& small = options(id);
            small.entries_per_message_max = 2;
            small.bytes_per_message_max = 10;
            small.window_messages_max = 2;
            small.window_bytes_max = 8;
            small.uncommitted_bytes_max = 40;
            small.open_proposals_max = 3;
            small.pending_reads_max = 3;
            small.snapshot_entries = snapshot_entries;
            small.snapshot_trailing_entries = 0;
            small.log_memory_entries = log_memory_entries;
            crash(id);
            start(id, empty_image(id));
        }
        begin(*this);
    }
    // Appends entries of these sizes at the leader.
    void fill(const std::vector<std::size_t>& sizes) {
        for (const std::size_t size : sizes) append(1, entry(1, std::string(size, 'x')));
    }
    void send_entries(uint64_t from, uint64_t upto) {
        const Server& l = server(1);
        const LogIndex prev = LogIndex(from).previous();
        send(1, 2,
             AppendEntries{l.term, prev, l.log.term_at(prev), l.commit, 0,
                           l.log.range(LogIndex(from),
                                       {static_cast<uint32_t>(upto - from + 1), UINT64_MAX})});
    }
};

TEST(ResourceBounds, OneMessageHoldsSoMuch) {
    Bounds story;
    story.fill({3, 3, 3});
    story.send_entries(2, 3);
    story.expect_clean();
    story.send_entries(2, 4);
    story.expect("resource bounds", "sends server 2 3 entries with 9 bytes after index 1 in one");
    Bounds second;
    second.fill({15, 6, 6});
    second.send_entries(2, 2);  // a larger entry is sent alone
    second.expect_clean();
    second.send_entries(3, 4);
    second.expect("resource bounds", "sends server 2 2 entries with 12 bytes after index 2 in one");
}

TEST(ResourceBounds, TheWindowHoldsSoManyMessages) {
    Bounds story;
    story.fill({1, 1, 1});
    story.send_entries(2, 2);
    story.send_entries(3, 3);
    story.expect_clean();
    story.send_entries(4, 4);
    story.expect("resource bounds", "although 2 with 2 bytes are unanswered; the limits are 2");
}

TEST(ResourceBounds, TheWindowHoldsSoManyBytes) {
    Bounds story;
    story.fill({9, 1});
    story.send_entries(2, 2);
    story.expect_clean();
    story.send_entries(3, 3);
    story.expect("resource bounds", "although 1 with 9 bytes are unanswered; the");
}

TEST(ResourceBounds, AnAnswerOpensTheWindow) {  // known bug F01
    Bounds story;
    story.fill({1, 1, 1, 1});
    story.take(1, 2, 2, 2);
    story.take(1, 2, 3, 3);
    story.sync(2);
    story.acknowledge(2, 1, 2);
    story.believe(1, 2, 2);
    story.send_entries(4, 4);
    story.expect_clean();
    // A rejection, too, lets the leader send one message again.
    AppendEntriesReply refusal;
    refusal.term = Term(1);
    story.step(1, {}, Recv{ServerId(2), refusal});
    story.send_entries(5, 5);
    story.expect_clean();
}

TEST(ResourceBounds, UncommittedBytes) {
    Bounds story;
    story.fill({45});  // a single entry may be larger than the limit
    story.expect_clean();
    story.fill({1});
    story.expect("resource bounds",
                 "had 45 uncommitted bytes and accepted 1 more; the limit is 40");
}

TEST(ResourceBounds, UncommittedEntries) {
    Bounds story;
    story.fill({0, 0, 0, 0});
    story.expect_clean();
    story.fill({0});
    story.expect("resource bounds",
                 "had 4 uncommitted entries and accepted more commands; the limit is 3");
}

TEST(ResourceBounds, UncommittedBytesAreCounted) {  // known bug F02
    Bounds story;
    story.fill({3});
    story.expect_clean();
    story.server(1).uncommitted_bytes = 3;
    story.fill({4});
    story.expect("resource bounds",
                 "counts 3 uncommitted bytes, but its entries from index 2 to 3 have 7");
}

void commit(Story& story, uint64_t index) {
    story.append(1, Story::entry(1, "x"));
    story.replicate(1, 2, index, index);
    story.replicate(1, 3, index, index);
    story.commit(1, index);
}

void apply(Story& story, uint64_t entries, uint64_t from = 2) {
    if (from == 2) story.apply(1, 1, 101);
    for (uint64_t index = from; index <= entries; ++index) {
        commit(story, index);
        story.apply(1, index, 100 + index);
    }
}

TEST(ResourceBounds, SnapshotsAreTakenWhenTheyAreDue) {
    Bounds in_time(10);
    apply(in_time, 10);
    in_time.expect_clean();
    Bounds late(10);
    apply(late, 11);
    late.expect("resource bounds", "applied 11 entries up to index 11 without a snapshot");
}

TEST(ResourceBounds, ALogThatOnlyGrowsIsNoMatterOfPolicy) {
    Bounds story(10);
    story.findings.ignore_conformance();
    apply(story, 99);
    story.expect_clean();
    apply(story, 100, 100);
    story.expect("storage growth", "applied 100 entries up to index 100 without a snapshot");
}

// Each entry has one byte, except the first, and the snapshot has two.
TEST(ResourceBounds, ASmallStateIsSavedEarlier) {
    const auto run = [](Story& story, uint64_t bytes_max, uint64_t entries) {
        story.options(1).snapshot_bytes_min = 4;
        story.options(1).snapshot_bytes = bytes_max;
        story.options(1).snapshot_trailing_entries = 0;
        story.crash(1);
        story.start(1, story.empty_image(1));
        begin(story);
        apply(story, 3);
        story.snapshot(1, 3, 3, "ab");
        apply(story, entries, 4);
    };
    Story in_time(3);
    run(in_time, 1000, 3 + 16);
    in_time.expect_clean();
    Story late(3);
    run(late, 1000, 3 + 17);
    late.expect("resource bounds", "one is due every 0 entries or 16 bytes");
    Story capped(3);
    run(capped, 10, 3 + 11);
    capped.expect("resource bounds", "one is due every 0 entries or 10 bytes");
}

// Its writes may not leave it any more.
TEST(ResourceBounds, ACrashingServerOwesNoSnapshot) {
    Bounds story(10);
    story.server(1).dies = true;
    apply(story, 30);
    story.expect_clean();
}

TEST(ResourceBounds, AServerWithAFailedDiskOwesNoSnapshot) {
    Bounds story(10);
    apply(story, 10);
    commit(story, 11);
    story.step(1, {}, WriteFailed{});
    story.apply(1, 11, 111);
    story.expect_clean();
}

TEST(ResourceBounds, AppliedEntriesLeaveMemory) {
    Bounds story(0, 20);
    apply(story, 300);  // more entries than a chunk of the log holds
    story.expect("resource bounds",
                 "applied its log up to index 279 and keeps the entries after index 0 in memory; "
                 "its log begins after 0, and 20 applied entries");
}

TEST(ResourceBounds, WithASnapshotTheLogBecomesShort) {
    Bounds story;
    apply(story, 5);
    story.snapshot(1, 4, 4);
    story.expect_clean();
    story.snapshot(1, 5, 4);
    story.expect("resource bounds",
                 "server 1 has a snapshot up to index 5, but its log still begins after 4");
    Bounds chunks(0, 300);  // entries that are only in storage are removed in whole chunks
    apply(chunks, 256);
    chunks.snapshot(1, 255, 0);
    chunks.expect_clean();
    chunks.snapshot(1, 256, 0);
    chunks.expect(
        "resource bounds",
        "server 1 has a snapshot up to index 256, but its log still begins after 0; it may keep 0");
}

TEST(ResourceBounds, OpenProposalsAndReads) {
    Bounds story;
    const Payload command = Payload::copy_of("x");
    for (uint64_t ticket = 1; ticket <= 4; ++ticket) {
        Output output;
        output.proposed.push_back({ticket, ProposeStatus::Forwarded, LogIndex()});
        story.answer(2, output, Propose{ticket, std::span(&command, 1)});
        story.step(1, {}, Read{ticket});
        if (ticket == 3) story.expect_clean();
    }
    story.expect("resource bounds", "server 2 has 4 open proposals; the limit is 3");
    story.expect("resource bounds", "server 1 has 4 waiting reads; the limit is 3");
}

TEST(ResourceBounds, WritesAndEntriesToApply) {
    Bounds story;
    for (int i = 0; i < 5; ++i) story.write(2, story.hard_state(2));
    Output output;
    output.apply_from = LogIndex(1);
    output.apply_upto = LogIndex(2000);
    story.answer(2, output);
    story.expect("resource bounds", "server 2 has 5 writes in progress; the limit is 4");
    story.expect("resource bounds", "2000 entries to apply at once; the limit is 1024");
}

TEST(ResourceBounds, NothingWaitsForADiskThatIsDone) {
    Bounds story;
    story.server(2).deferred_messages = 2;
    story.sync(2);
    story.step(2, {}, Written{WriteId(1)});
    story.expect(
        "resource bounds",
        "server 2 (term 1) defers 2 messages until a write is done, but all writes are done");
}

}  // namespace
}  // namespace wavetank
