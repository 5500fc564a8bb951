// What a story tells of a write that a client has missed, for files that the test makes up.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/explain/story.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

class MissedWrite : public testing::Test {
 protected:
    static constexpr uint32_t kServers = 7;

    MissedWrite() {
        finding_.subject.add(CommandName{SessionId(1), 1});
        moments_.expect(finding_);
        for (uint32_t server = 1; server <= kServers; ++server) has_copies_at(server, {});
    }
    void next_event() { moments_.on_event(++event_, Instant()); }
    void has_copies_at(uint32_t server, std::vector<uint64_t> offsets) {
        next_event();
        offsets_[server] = std::move(offsets);
        moments_.on_host(ServerId(server), {}, [this, server](const WantedPair&) {
            FoundCopies found;
            for (const uint64_t offset : offsets_[server])
                found.copies.push_back({1, offset, "log"});
            return std::optional(found);
        });
    }
    void puts(uint64_t number, const std::string& value) {
        next_event();
        const KvCommand put{.function = KvFunction::Put, .key = "k", .value = value};
        moments_.on_request(ServerId(1), {.client = ClientId(1),
                                          .request = number,
                                          .kind = RequestKind::Command,
                                          .session = SessionId(1),
                                          .sequence = number,
                                          .body = Payload::copy_of(encode(put))});
    }
    void crashes(uint32_t server, std::vector<uint64_t> offsets_left) {
        next_event();
        moments_.on_crash(ServerId(server));
        offsets_[server] = std::move(offsets_left);
        moments_.on_library_loss(ServerId(server), "writes");
        moments_.on_start({.id = ServerId(server)}, {});
    }
    std::string story() {
        std::string text;
        for (const Fact& row : rows_of(steps_of(moments_.all(), &finding_)))
            text += row.who + " " + row.what + "\n";
        return text;
    }

    Finding finding_{.oracle = std::string(kLinearizabilityRule), .event = 99};
    Moments moments_;
    uint64_t event_ = 0;
    std::map<uint32_t, std::vector<uint64_t>> offsets_;
};

TEST_F(MissedWrite, HasEachServerThatStoredItAndTheCrashThatLostIt) {
    puts(1, "1.1");
    for (const uint32_t server : {1U, 2U, 3U, 4U}) has_copies_at(server, {10});
    crashes(1, {});
    crashes(2, {10});
    has_copies_at(2, {});
    crashes(3, {10});
    moments_.on_library_send(ServerId(3), ServerId(1), 1);
    has_copies_at(3, {});
    crashes(1, {});
    crashes(4, {10});
    EXPECT_EQ(story(),
              "servers 1, 2, 3, 4 store put k 1.1 in 'log'\n"
              "server 1 crashes, which loses writes, and so that write\n"
              "server 2 crashes, which loses writes; the next start removes that write\n"
              "server 3 has removed that write from the files\n"
              "server 4 has that write in a file\n");
}

TEST_F(MissedWrite, OfManyServersNamesThemAll) {
    puts(1, "1.1");
    for (uint32_t server = 1; server <= kServers; ++server) has_copies_at(server, {10});
    for (uint32_t server = 1; server <= kServers; ++server) crashes(server, {});
    EXPECT_THAT(story(), testing::HasSubstr("servers 4, 5, 6, 7 lose that write by the faults"));
}

TEST_F(MissedWrite, IsNotTakenForALaterOneWithTheSameBytes) {
    puts(1, "1.1");
    has_copies_at(1, {10});
    puts(2, "1.1");
    has_copies_at(1, {10, 20});
    has_copies_at(2, {20});
    crashes(2, {});
    crashes(1, {10});
    EXPECT_THAT(story(), testing::StartsWith("server 1 stores put k 1.1 in 'log'\n"));
    EXPECT_THAT(story(), testing::Not(testing::HasSubstr("so that write")));
}

TEST_F(MissedWrite, WithAShortValueIsNotKnown) {
    puts(1, "1");
    has_copies_at(1, {10});
    crashes(1, {});
    EXPECT_THAT(story(), testing::StartsWith("not known who has stored put k 1; its value is"));
}

}  // namespace
}  // namespace wavetank
