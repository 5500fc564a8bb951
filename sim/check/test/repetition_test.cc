// Tests of needless repetition.
#include "sim/check/conformance/repetition.h"

#include "sim/check/test/story.h"

namespace wavetank {
namespace {

// Server 1 leads term 1 with a log up to index 5, and has sent the whole log to server 2.
struct Repetition : Story {
    Repetition() : Story(3) {
        begin(*this);
        for (int i = 0; i < 4; ++i) append(1, entry(1, "x"));
        send_entries(2, 3);
        send_entries(4, 5);
        expect_clean();
    }
    void send_entries(uint64_t from, uint64_t upto) {
        const Server& l = server(1);
        const LogIndex prev = LogIndex(from).previous();
        const EntryRange entries =
            l.log.range(LogIndex(from), {static_cast<uint32_t>(upto - from + 1), UINT64_MAX});
        send(1, 2, AppendEntries{l.term, prev, l.log.term_at(prev), l.commit, 0, entries});
    }
    void refuse() {
        AppendEntriesReply refusal;
        refusal.term = Term(1);
        step(1, {}, Recv{ServerId(2), refusal});
    }
};

TEST(NeedlessRepetition, OfEntriesThatAreOnTheirWay) {
    Repetition story;
    story.send_entries(4, 5);
    story.expect("needless repetition",
                 "sends server 2 the entries from index 4 on again, although it has sent "
                 "everything up to 5");
}

TEST(NeedlessRepetition, ARefusalIsAReason) {
    Repetition story;
    story.refuse();
    story.send_entries(2, 3);  // the probe
    story.send_entries(2, 3);  // a heartbeat's answer ended the search before the probe's
    story.send_entries(4, 5);
    story.expect_clean();
    story.send_entries(2, 5);  // allowed only once
    story.expect("needless repetition", "the entries from index 2 on again");
}

}  // namespace
}  // namespace wavetank
