// Messages that differ in any field have different digests.
#include "sim/network/message_digest.h"

#include <gtest/gtest.h>

#include <vector>

namespace wavetank {
namespace {

EntryRange one_entry(const char* text) {
    const Entry entry{Term(2), EntryKind::Command, Payload::copy_of(text)};
    return EntryRange::of(LogIndex(2), std::vector{entry});
}

TEST(MessageDigest, CoversEveryField) {
    AppendEntries base{Term(2), LogIndex(1), Term(1)};
    base.entries = one_entry("this");
    std::vector<Message> messages = {base,           AppendEntriesReply{}, PreVote{},
                                     PreVoteReply{}, RequestVote{},        RequestVoteReply{}};
    const auto changed = [&](auto message, auto change) {
        change(message);
        messages.push_back(message);
    };
    changed(base, [](AppendEntries& m) { m.term = Term(3); });
    changed(base, [](AppendEntries& m) { m.prev_log_index = LogIndex(2); });
    changed(base, [](AppendEntries& m) { m.prev_log_term = Term(2); });
    changed(base, [](AppendEntries& m) { m.leader_commit = LogIndex(1); });
    changed(base, [](AppendEntries& m) { m.round = 1; });
    changed(base, [](AppendEntries& m) { m.entries = EntryRange(); });
    changed(base, [](AppendEntries& m) { m.entries = one_entry("other"); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.term = Term(1); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.success = true; });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.match_index = LogIndex(1); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.rejected_index = LogIndex(1); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.hint_index = LogIndex(1); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.hint_term = Term(1); });
    changed(AppendEntriesReply{}, [](AppendEntriesReply& m) { m.round = 1; });
    changed(PreVoteReply{}, [](PreVoteReply& m) { m.granted = true; });
    changed(PreVoteReply{}, [](PreVoteReply& m) { m.campaign_term = Term(1); });
    changed(RequestVoteReply{}, [](RequestVoteReply& m) { m.granted = true; });
    changed(RequestVote{}, [](RequestVote& m) { m.last_log_term = Term(1); });
    for (std::size_t a = 0; a < messages.size(); ++a) {
        for (std::size_t b = 0; b < messages.size(); ++b) {
            EXPECT_EQ(digest_of(messages[a]) == digest_of(messages[b]), a == b) << a << " " << b;
        }
    }
}

}  // namespace
}  // namespace wavetank
