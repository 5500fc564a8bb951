// The quick codec agrees with the general one: on valid messages, and on bytes with small changes.
#include "core/wire/quick_codec.h"

#include <gtest/gtest.h>

#include "core/wire/limits.h"
#include "core/wire/test/properties.h"
#include "core/wire/test/samples.h"

namespace wavetank {
namespace {

// Whatever the quick codec takes must be the general encoding of what it has read.
template <class Kind>
void compare(const Kind& message, Samples& samples, int* taken) {
    const std::string general = bytes_of(message);
    std::string quick;
    if (!quick::encode(message, 0, quick)) return;
    ASSERT_EQ(quick, general);
    for (int change = 0; change < 40; ++change) {
        std::string bytes = general;
        const std::size_t at = samples.draw(std::min<std::size_t>(bytes.size(), 120));
        if (change % 4 == 1) bytes[at] = static_cast<char>(samples.draw(256));
        if (change % 4 == 2) bytes[at] = static_cast<char>(bytes[at] ^ (1 << samples.draw(8)));
        if (change % 8 == 3) bytes.erase(at, 1);
        if (change % 8 == 7) bytes.insert(at, 1, '\0');
        if (change % 8 == 4) bytes[at] = '\0';
        try_as_message(bytes);
        try_as_client_message(bytes);
        Kind read;
        if (!quick::decode(Payload::copy_of(bytes), {0, bytes.size()}, read)) continue;
        ++*taken;
        ASSERT_EQ(bytes_of(read), bytes);
        if (bytes == general) {
            ASSERT_TRUE(read == message);
        }
    }
}

void compare_codecs(uint64_t seeds) {
    int taken[4] = {};
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        Samples samples(seed);
        compare(samples.message(4), samples, &taken[0]);
        const AppendEntriesReply success{.term = Term(seed),
                                         .success = true,
                                         .match_index = LogIndex(samples.draw(1 << 20)),
                                         .round = samples.draw(200),
                                         .epoch = samples.draw(3)};
        compare(Message(success), samples, &taken[1]);
        ClientRequest request = samples.request();
        request.kind = RequestKind::Command;
        request.known_answer = 0;
        compare(request, samples, &taken[2]);
        ClientReply reply = samples.reply();
        reply.status = ReplyStatus::Ok;
        compare(reply, samples, &taken[3]);
    }
    for (const int count : taken) EXPECT_GT(count, static_cast<int>(seeds));
}

TEST(QuickCodec, HasTheBytesOfTheGeneralOne) {
    compare_codecs(200);
}

TEST(QuickCodec, HasTheBytesOfTheGeneralOneWithManySeeds) {
    compare_codecs(3000);
}

TEST(QuickCodec, LeavesUnusualMessagesToTheGeneralOne) {
    for (const Message& reply :
         {Message(AppendEntriesReply{.success = true, .no_vote = 7}),
          Message(AppendEntriesReply{.success = true, .never_leads = true})}) {
        std::string bytes;
        EXPECT_FALSE(quick::encode(reply, 0, bytes));
    }
    const std::vector<Entry> entries = {{Term(kOrdinalMax + 1), EntryKind::Empty}};
    const std::string bytes =
        bytes_of(Message(AppendEntries{.entries = EntryRange::of(LogIndex(1), entries)}));
    EXPECT_FALSE(decode_message(Payload::copy_of(bytes), {0, bytes.size()}).ok());
}

TEST(QuickCodec, ReusesOnlyTheSameEntries) {
    const ChunkRef chunk = ChunkRef::make();
    for (const std::size_t bytes : {3U, 4U, 5U, 2000U}) {
        chunk->append({Term(1), EntryKind::Command, Payload::copy_of(std::string(bytes, 'x'))}, 0);
    }
    const auto part = [&](uint32_t offset, uint32_t count, uint64_t first) {
        return EntryRange(chunk, offset, count, LogIndex(first));
    };
    quick::EncodedRanges last;
    uint64_t round = 0;
    for (const EntryRange& entries : {part(0, 2, 1), part(0, 2, 1), EntryRange(), part(1, 2, 1),
                                      part(1, 2, 2), part(1, 3, 2), part(1, 3, 2), part(1, 1, 2)}) {
        const Message message = AppendEntries{.round = ++round, .entries = entries};
        std::string bytes;
        ASSERT_TRUE(quick::encode(message, 0, bytes, &last));
        EXPECT_EQ(bytes, bytes_of(message)) << round;
    }
}

}  // namespace
}  // namespace wavetank
