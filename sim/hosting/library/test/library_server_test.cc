// What a library does in one call happens in its order and takes its time, and a crash in the
// middle loses the rest.
#include "sim/hosting/library/library_server.h"

#include <gtest/gtest.h>

#include <cstring>
#include <map>
#include <set>

#include "core/applications/key_value/kv.h"
#include "core/base/hash.h"
#include "core/env/administration.h"
#include "sim/hosting/library/library_command.h"
#include "sim/world/test/small_world.h"

namespace wavetank {
namespace {

// A system whose only function is to carry out a script when it wakes.
struct Script {
    std::function<void(wt_host*)> start = [](wt_host*) {};
    std::function<void(wt_host*)> wake = [](wt_host*) {};
    std::vector<std::string> received;  // with the time of the server that received it
    std::vector<std::string> synced;    // the same
    std::vector<std::pair<int, uint32_t>> orders;
    std::map<uint32_t, uint64_t> terms;  // by server; each leads its term
};
Script script;

// The server's clock, counted from its value at the start.
int64_t now_of(wt_host* host) {
    return wt_now(host) - kLibraryClockStart.nanos;
}
void wake_at(wt_host* host, int64_t when) {
    wt_wake_at(host, when + kLibraryClockStart.nanos);
}

void use_script(SystemLibrary& library) {
    library.disk_faults = []() -> int { return WT_DISK_ERRORS; };
    library.create = [](wt_host* host) -> void* {
        script.start(host);
        return host;
    };
    library.wake = [](void* host) { script.wake(static_cast<wt_host*>(host)); };
    library.receive = [](void* host, uint32_t from, wt_bytes message) {
        script.received.push_back(
            std::to_string(from) + ":" +
            std::string(static_cast<const char*>(message.data), message.size) + "@" +
            std::to_string(now_of(static_cast<wt_host*>(host))));
    };
    library.request = [](void* host, uint64_t request, wt_bytes command, int) {
        auto* h = static_cast<wt_host*>(host);
        wt_reply(h, request, wt_apply(h, 1, command.data, command.size));
    };
    library.look = [](void* host, wt_state* state) {
        state->role = WT_LEADER;
        state->term = script.terms[static_cast<wt_host*>(host)->id];
    };
    library.synced = [](void* host, uint64_t token) {
        script.synced.push_back(std::to_string(token) + "@" +
                                std::to_string(now_of(static_cast<wt_host*>(host))));
    };
    library.sync_failed = [](void*, uint64_t token) {
        script.synced.push_back(std::to_string(token) + " failed");
    };
    library.order = [](void* host, uint64_t request, int order, uint32_t who) {
        script.orders.emplace_back(order, who);
        wt_reply(static_cast<wt_host*>(host), request, wt_of(nullptr, 0));
    };
}

class LibraryServerTest : public testing::Test {
 protected:
    static constexpr int64_t kSync = 2'000'000;
    static constexpr int64_t kLatency = 100'000;

    LibraryServerTest() {
        script = Script();
        use_script(library_);
        SmallWorld::Setup setup{.servers = 2};
        setup.network.latency = {.kind = LatencyKind::Constant, .base = nanoseconds(kLatency)};
        setup.disk.write = {.kind = LatencyKind::Constant, .base = nanoseconds(kSync)};
        setup.disk.on_crash = CrashRule::LoseAll;
        WorldSetup world = SmallWorld::world_setup(setup);
        const Node::MakeServer servers = library_servers({&library_, &library_});
        for (Node::Setup& node : world.nodes) node.server = servers;
        world_.emplace(world, 1, &observer_, nullptr);
        world_->set_client_port(&port_);
    }
    void run_until(int64_t nanos) {
        world_->push(Instant{nanos}, {EventKind::Control});
        while (!world_->step().control) {
        }
    }
    static std::string content(wt_host* host) {
        char bytes[16] = {};
        return {bytes, wt_read(host, "file", 0, bytes, sizeof(bytes))};
    }

    SystemLibrary library_;
    struct StepObserver : Observer {
        void on_library_step(const LibraryStep& step) override {
            if (step.server == ServerId(1)) known.push_back(step.is_known);
        }
        void on_library_send(ServerId, ServerId to, uint64_t message) override {
            sent.emplace_back(to, message);
        }
        void on_library_arrival(ServerId at, ServerId, uint64_t message) override {
            came.emplace_back(at, message);
        }
        std::vector<bool> known;  // for each step of server 1
        std::vector<std::pair<ServerId, uint64_t>> sent;
        std::vector<std::pair<ServerId, uint64_t>> came;
    } observer_;
    std::optional<World> world_;
    struct Port : ClientPort {
        void on_reply(uint32_t, ClientReply reply) override { replies.push_back(std::move(reply)); }
        void on_timer(uint32_t, uint32_t) override {}
        std::vector<ClientReply> replies;
    } port_;
};

TEST_F(LibraryServerTest, WhatFollowsASyncHappensLater) {
    script.start = [](wt_host* host) {
        if (host->id != 1) return;
        wt_send(host, 2, "a", 1);
        wt_write(host, "file", 0, "x", 1);
        EXPECT_EQ(content(host), "x");
        wt_sync(host);
        EXPECT_EQ(now_of(host), kSync);
        wt_send(host, 2, "b", 1);
    };
    world_->start_all();
    run_until(kSync * 10);
    EXPECT_EQ(script.received,
              (std::vector<std::string>{"1:a@" + std::to_string(kLatency),
                                        "1:b@" + std::to_string(kSync + kLatency)}));
}

TEST_F(LibraryServerTest, EventsWaitForTheSync) {
    script.start = [](wt_host* host) {
        if (host->id == 1) wt_sync(host);
        if (host->id == 2) wt_send(host, 1, "a", 1);
    };
    world_->start_all();
    run_until(kSync * 10);
    EXPECT_EQ(script.received, (std::vector<std::string>{"2:a@" + std::to_string(kSync)}));
}

// The second sync begins when the first one is done, and the server works meanwhile.
TEST_F(LibraryServerTest, LaterSyncsDoNotBlock) {
    std::string found;
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found = content(host);
        wt_write(host, "file", 0, "a", 1);
        wt_sync_later(host, 1);
        wt_write(host, "file", 1, "b", 1);
        wt_sync_later(host, 2);
        EXPECT_EQ(now_of(host), wt_elapsed(host));
        wt_send(host, 2, "x", 1);
    };
    world_->start_all();
    run_until(kSync + 1);
    EXPECT_EQ(script.received, (std::vector<std::string>{"1:x@" + std::to_string(kLatency)}));
    EXPECT_EQ(script.synced, (std::vector<std::string>{"1@" + std::to_string(kSync)}));
    world_->crash(0);
    world_->start(0);
    EXPECT_EQ(found, "a");
    run_until(kSync * 10);
    EXPECT_EQ(script.synced.size(), 3U);
}

TEST_F(LibraryServerTest, OrdersOfOperators) {
    world_->start_all();
    const auto ask = [&](RequestKind kind, const std::string& body) {
        const ClientReply* answer = world_->admin_requests().answer_to(world_->ask(0, kind, body));
        return answer != nullptr && answer->status == ReplyStatus::Ok;
    };
    EXPECT_TRUE(ask(RequestKind::Transfer, encode(TransferRequest{ServerId(2)})));
    EXPECT_TRUE(ask(RequestKind::Transfer, encode(TransferRequest{})));
    EXPECT_TRUE(
        ask(RequestKind::ChangeMembers, encode(MembersRequest{{}, {.voters = {ServerId(1)}}})));
    EXPECT_TRUE(
        ask(RequestKind::ChangeMembers,
            encode(MembersRequest{{}, {.voters = {ServerId(1), ServerId(2), ServerId(3)}}})));
    EXPECT_FALSE(ask(RequestKind::Status, ""));
    world_->take_snapshot(0);
    EXPECT_EQ(
        script.orders,
        (std::vector<std::pair<int, uint32_t>>{
            {WT_TRANSFER, 2}, {WT_TRANSFER, 2}, {WT_REMOVE, 2}, {WT_ADD, 3}, {WT_SNAPSHOT, 0}}));
    EXPECT_EQ(world_->counts().transfers_done, 2U);
}

TEST_F(LibraryServerTest, ATransferCountsWhenItsTargetWinsTheNextElection) {
    script.terms[1] = 1;
    world_->start_all();
    const auto transfer_and_elect = [&](uint32_t winner, uint64_t term) {
        const uint64_t before = world_->counts().transfers_done;
        world_->ask(0, RequestKind::Transfer, encode(TransferRequest{ServerId(2)}));
        EXPECT_EQ(world_->counts().transfers_done, before) << "the library has only answered";
        script.terms[winner] = term;
        world_->take_snapshot(winner - 1);  // any event shows the term
        return world_->counts().transfers_done;
    };
    EXPECT_EQ(transfer_and_elect(1, 2), 0U);
    EXPECT_EQ(transfer_and_elect(2, 3), 1U);
}

TEST_F(LibraryServerTest, SnapshotsOfTheState) {
    script.start = [](wt_host* host) {
        const wt_bytes saved = wt_save(host);
        const std::string copy(static_cast<const char*>(saved.data), saved.size);
        wt_load(host, 7, copy.data(), copy.size());
    };
    world_->start_all();
    EXPECT_EQ(world_->counts().snapshots_taken, 2U);
    script.start = [](wt_host* host) { wt_load(host, 7, "nonsense", 8); };
    world_->crash(0);
    EXPECT_DEATH(world_->start(0), "loads a state that `save` has not returned");
}

// The library asks for all its syncs while the disk is slow. Two of them begin then.
TEST_F(LibraryServerTest, RepairedDiskIsFastAgainForWaitingSyncs) {
    constexpr int64_t kSlow = 1'000'000'000;
    int64_t alarm = 0;
    std::vector<std::pair<int64_t, int64_t>> woken;  // on the server's clock, and on that of all
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        for (int i = 0; i < 10; ++i) wt_sync(host);
        alarm = now_of(host) + 5'000;
        wake_at(host, alarm);
        wt_send(host, 2, "a", 1);
    };
    script.wake = [&](wt_host* host) { woken.emplace_back(now_of(host), wt_elapsed(host)); };
    const Latency slow{.kind = LatencyKind::Constant, .base = nanoseconds(kSlow)};
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Slow, .write = slow});
    world_->start_all();
    run_until(kSlow * 3 / 2);
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Mend});
    run_until(kSlow * 20);
    constexpr int64_t kDone = kSlow * 2 + kSync * 8;
    EXPECT_EQ(script.received,
              (std::vector<std::string>{"1:a@" + std::to_string(kDone + kLatency)}));
    EXPECT_EQ(woken, (std::vector<std::pair<int64_t, int64_t>>{{alarm, kDone + 5'000}}));
}

TEST_F(LibraryServerTest, CrashLosesWhatFollowsTheSyncAndWhatIsNotDurable) {
    std::vector<std::string> found;
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found.push_back(content(host));
        wt_write(host, "file", found.size() - 1, "xyz", 1);
        wt_sync(host);
        wt_write(host, "file", 8, "not synced", 10);
        wt_send(host, 2, "b", 1);
    };
    world_->start_all();
    run_until(kSync / 2);
    world_->crash(0);
    world_->start(0);
    run_until(kSync * 10);
    EXPECT_EQ(script.received.size(), 1U);
    world_->crash(0);
    world_->start(0);
    EXPECT_EQ(found, (std::vector<std::string>{"", "", std::string("\0x", 2)}));
}

// The server goes on after a failed sync. Of its first write nothing is left after the restart,
// although a later sync has succeeded.
TEST_F(LibraryServerTest, FailedSyncLosesWhatWasWritten) {
    std::vector<std::string> found;
    const auto write_and_sync = [](wt_host* host, uint64_t place) {
        EXPECT_EQ(wt_write(host, "file", place, "x", 1), 0);
        return wt_sync(host);
    };
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found.push_back(content(host));
        if (found.size() > 1) return;
        EXPECT_EQ(write_and_sync(host, 0), WT_FAILED);
        wake_at(host, kSync * 2);
    };
    script.wake = [&](wt_host* host) { EXPECT_EQ(write_and_sync(host, 1), 0); };
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.sync = true}});
    world_->start_all();
    EXPECT_TRUE(world_->node(0).goes_on_after_error());
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Mend});
    run_until(kSync * 4);
    world_->crash(0);
    world_->start(0);
    EXPECT_FALSE(world_->node(0).goes_on_after_error());
    EXPECT_EQ(found, (std::vector<std::string>{"", std::string("\0x", 2)}));
}

TEST_F(LibraryServerTest, ServerStopsBecauseOfItsDisk) {
    script.start = [](wt_host* host) {
        if (host->id != 1) return;
        wt_sync(host);
        wt_send(host, 2, "a", 1);
        char byte = 0;
        if (wt_read(host, "file", 0, &byte, 1) != static_cast<std::size_t>(WT_FAILED)) return;
        wt_stop(host);
        wt_send(host, 2, "b", 1);
        wt_reply(host, 1, wt_of("no reply", 8));  // would end the process
        wt_load(host, 1, "no state", 8);
    };
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.read = true}});
    world_->start_all();
    EXPECT_TRUE(world_->node(0).running());
    run_until(kSync * 10);
    EXPECT_FALSE(world_->node(0).running());
    EXPECT_EQ(world_->counts().disk_stops, 1U);
    EXPECT_TRUE(script.received.empty());
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Mend});
    world_->start(0);
    run_until(kSync * 20);
    EXPECT_TRUE(world_->node(0).running());
}

TEST_F(LibraryServerTest, DoesNotStartWithAFailingDisk) {
    library_.create = [](wt_host* host) -> void* {
        if (wt_write(host, "file", 0, "x", 1) == 0) return host;
        wt_stop(host);
        return nullptr;
    };
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fill});
    world_->start_all();
    EXPECT_FALSE(world_->node(0).running());
    EXPECT_EQ(world_->counts().disks_refused, 1U);
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Mend});
    world_->start(0);
    EXPECT_TRUE(world_->node(0).running());
    world_->crash(0);
    library_.create = [](wt_host* host) -> void* {
        wt_stop(host);
        return nullptr;
    };
    EXPECT_DEATH(world_->start(0), "stops because of its disk, but the disk has not failed");
}

TEST_F(LibraryServerTest, AServerThatStopsOnPurposeIsStartedAgain) {
    std::vector<uint64_t> run_randoms;
    script.start = [&](wt_host* host) {
        run_randoms.push_back(wt_run_random(host));
        if (run_randoms.size() == 1) wake_at(host, kSync);
    };
    script.wake = [](wt_host* host) { wt_stop(host); };
    world_->start_all();
    EXPECT_DEATH(run_until(kSync * 2), "the disk has not failed");
    library_.traits = []() -> int { return WT_STOPS_ON_PURPOSE; };
    run_until(kSync * 2);
    EXPECT_TRUE(world_->node(0).running());
    EXPECT_EQ(world_->counts().disk_stops, 0U);
    EXPECT_NE(run_randoms.front(), 0U);
    EXPECT_EQ(run_randoms, std::vector(3, run_randoms.front())) << "two starts and a restart";
    world_->crash(0);
    script.start = [](wt_host* host) { wt_stop(host); };
    EXPECT_DEATH(world_->start(0), "stops in wavetank_create");
}

TEST_F(LibraryServerTest, LaterSyncFails) {
    script.start = [](wt_host* host) {
        if (host->id == 1) wt_sync_later(host, 7);
    };
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.sync = true}});
    world_->start_all();
    run_until(kSync * 2);
    EXPECT_EQ(script.synced, (std::vector<std::string>{"7 failed"}));
    EXPECT_TRUE(world_->node(0).goes_on_after_error());
}

// What the last sync has written stays right, and so does the disk itself.
TEST_F(LibraryServerTest, ServerReadsDamagedData) {
    std::vector<std::string> found;
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found.push_back(content(host));
        if (found.size() > 1) return;
        wt_write(host, "file", 0, "ab", 2);
        wt_sync(host);
        wt_write(host, "file", 2, "cd", 2);
        wt_sync(host);
    };
    world_->start_all();
    run_until(kSync * 10);
    const auto restart_after = [&](DiskChangeKind kind) {
        world_->crash(0);
        (void)world_->change_disk(0, {.kind = kind});
        world_->start(0);
    };
    restart_after(DiskChangeKind::Rot);
    restart_after(DiskChangeKind::Mend);
    ASSERT_EQ(found.size(), 3U);
    EXPECT_NE(found[1].substr(0, 2), "ab");
    EXPECT_EQ(found[1].substr(2), "cd");
    EXPECT_EQ(found[2], "abcd");
}

// Damage to the last data of a file would look like an interrupted write, also if the file was cut
// since then.
TEST_F(LibraryServerTest, EndOfACutFileIsNotDamaged) {
    std::vector<std::string> found;
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found.push_back(content(host));
        if (found.size() > 1) return;
        wt_write(host, "file", 0, "ab", 2);
        wt_sync(host);
        wt_write(host, "file", 2, "cd\0\0", 4);
        wt_sync(host);
        for (const uint64_t size : {4U, 2U}) {
            wt_truncate(host, "file", size);
            wt_sync(host);
        }
    };
    world_->start_all();
    run_until(kSync * 10);
    world_->crash(0);
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Rot});
    world_->start(0);
    EXPECT_EQ(found, (std::vector<std::string>{"", "ab"}));
}

std::string names_on(wt_host* host) {
    wt_bytes names{};
    EXPECT_EQ(wt_list_files(host, &names), 0);
    std::string text(static_cast<const char*>(names.data), names.size);
    std::replace(text.begin(), text.end(), '\0', ';');
    return text;
}

TEST_F(LibraryServerTest, FilesAreRenamedRemovedAndListed) {
    std::vector<std::string> found;
    script.start = [&](wt_host* host) {
        if (host->id != 1) return;
        found.push_back(names_on(host) + content(host));
        if (found.size() > 1) return;
        EXPECT_EQ(wt_truncate(host, "never", 0), 0);
        EXPECT_EQ(wt_file_size(host, "never"), WT_NO_FILE);
        EXPECT_EQ(wt_rename(host, "never", "file"), WT_NO_FILE);
        EXPECT_EQ(wt_remove(host, "never"), WT_NO_FILE);
        for (const char* name : {"new", "file", "gone"}) wt_write(host, name, 0, name, 3);
        wt_write(host, "empty", 0, "", 0);
        EXPECT_EQ(wt_rename(host, "new", "file"), 0);
        EXPECT_EQ(wt_rename(host, "file", "file"), 0);
        EXPECT_EQ(wt_remove(host, "gone"), 0);
        wt_write(host, "file", 3, "er", 2);
        EXPECT_EQ(wt_file_size(host, "file"), 5);
        EXPECT_EQ(wt_file_size(host, "empty"), 0);
        wt_sync(host);
        EXPECT_EQ(wt_remove(host, "file"), 0);
        EXPECT_EQ(names_on(host), "empty;");
    };
    world_->start_all();
    run_until(kSync * 2);
    world_->crash(0);
    world_->start(0);
    EXPECT_EQ(found, (std::vector<std::string>{"", "empty;file;newer"}));
}

TEST_F(LibraryServerTest, NamesFailWithTheDisk) {
    std::vector<int64_t> results;
    script.start = [](wt_host* host) {
        wt_write(host, "file", 0, "x", 1);
        if (host->id == 1) wake_at(host, kSync);
    };
    script.wake = [&](wt_host* host) {
        wt_bytes names{};
        results = {wt_rename(host, "file", "other"), wt_remove(host, "file"),
                   wt_file_size(host, "file"), wt_list_files(host, &names)};
        wake_at(host, now_of(host) + kSync * 2);
    };
    world_->start_all();
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.write = true}});
    run_until(kSync * 2);
    EXPECT_EQ(results, (std::vector<int64_t>{WT_FAILED, WT_FAILED, 1, 0}));
    (void)world_->change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.read = true}});
    run_until(kSync * 4);
    EXPECT_EQ(results, (std::vector<int64_t>{0, WT_NO_FILE, WT_FAILED, WT_FAILED}));
}

// A server with the durable file "a". It acts in a later event, and then crashes.
struct DiskWithAFile {
    wt_host* host;
    void write(const char* file, const char* text, uint64_t at = 0) const {
        wt_write(host, file, at, text, std::strlen(text));
    }
    void rename(const char* from, const char* to) const { wt_rename(host, from, to); }
    void remove(const char* file) const { wt_remove(host, file); }
    void sync() const { wt_sync(host); }
};
using Outcomes = std::set<std::string>;

// The names of all files, and their first two and last sectors without the zeros.
std::string text_of_files(wt_host* host) {
    wt_bytes names{};
    wt_list_files(host, &names);
    std::string text;
    for (std::size_t at = 0; at < names.size;) {
        const std::string name = static_cast<const char*>(names.data) + at;
        at += name.size() + 1;
        std::string bytes(3 * SimDisk::kSectorBytes, '\0');
        const std::size_t head =
            wt_read(host, name.c_str(), 0, bytes.data(), 2 * SimDisk::kSectorBytes);
        const auto size = static_cast<uint64_t>(wt_file_size(host, name.c_str()));
        if (size > head)
            wt_read(host, name.c_str(), size - SimDisk::kSectorBytes, &bytes[head],
                    SimDisk::kSectorBytes);
        text.append(name).append("=").append(bytes).append(";");
    }
    std::erase(text, '\0');
    return text;
}

struct Crash {
    CrashRule rule = CrashRule::Torn;
    std::optional<CrashCause> cause = {};
    bool first_sync_fails = false;
};
// All that a crash can leave.
Outcomes after_a_crash(void (*act)(DiskWithAFile&), const Crash& crash = {}) {
    Outcomes all;
    SystemLibrary library;
    use_script(library);
    for (uint64_t seed = 1; seed <= 400; ++seed) {
        script = Script();
        script.start = [](wt_host* host) {
            DiskWithAFile{host}.write("a", "old");
            wt_sync(host);
            wake_at(host, seconds(2).nanos);
        };
        script.wake = [act](wt_host* host) {
            DiskWithAFile disk{host};
            act(disk);
        };
        SmallWorld::Setup small{.servers = 1};
        small.disk.on_crash = crash.rule;
        WorldSetup setup = SmallWorld::world_setup(small);
        setup.nodes[0].server = library_servers({&library, &library});
        World world(setup, seed, nullptr, nullptr);
        const auto run_until = [&](int64_t time) {
            world.push(Instant{} + seconds(time), {EventKind::Control});
            while (!world.step().control) {
            }
        };
        world.start_all();
        run_until(1);
        if (crash.first_sync_fails) {
            (void)world.change_disk(0, {.kind = DiskChangeKind::Fail, .errors = {.sync = true}});
            run_until(3);
            (void)world.change_disk(0, {.kind = DiskChangeKind::Mend});
        }
        run_until(10);
        world.node(0).set_crash_cause(crash.cause);
        world.crash(0);
        script.start = [&](wt_host* host) { all.insert(text_of_files(host)); };
        world.start(0);
    }
    return all;
}

TEST(LibraryDiskTest, RenameIsAtomicAndDurableAfterASync) {
    static const auto replace = [](DiskWithAFile& disk) {
        disk.write("b", "new");
        disk.sync();
        disk.rename("b", "a");
    };
    EXPECT_EQ(after_a_crash(replace), (Outcomes{"a=old;b=new;", "a=new;"}));
    EXPECT_EQ(after_a_crash(replace, {.rule = CrashRule::LoseAll}), Outcomes{"a=old;b=new;"});
    const auto with_sync = [](DiskWithAFile& disk) {
        replace(disk);
        disk.sync();
    };
    EXPECT_EQ(after_a_crash(with_sync), Outcomes{"a=new;"});
}

TEST(LibraryDiskTest, OnlyAScenarioCanKillAServerAndKeepItsCache) {
    const auto act = [](DiskWithAFile& disk) { disk.write("a", "new"); };
    EXPECT_EQ(after_a_crash(act, {.cause = CrashCause::Kill}), Outcomes{"a=new;"});
    EXPECT_EQ(after_a_crash(act), (Outcomes{"a=old;", "a=new;"}));
}

TEST(LibraryDiskTest, ANameIsAnyText) {
    const auto act = [](DiskWithAFile& disk) {
        for (const char* name : {"", "..", "/x/y"}) disk.write(name, "n");
        disk.sync();
    };
    EXPECT_EQ(after_a_crash(act), Outcomes{"=n;..=n;/x/y=n;a=old;"});
}

TEST(LibraryDiskTest, RenamedFileWithoutASyncMayBeEmptyOrTorn) {
    Outcomes all = after_a_crash([](DiskWithAFile& disk) {
        disk.write("b", "xy", SimDisk::kSectorBytes - 1);
        disk.rename("b", "a");
    });
    EXPECT_GT(std::erase_if(all, [](const auto& each) { return each.starts_with("a=old;"); }), 0U);
    EXPECT_EQ(all, (Outcomes{"a=;", "a=x;", "a=y;", "a=xy;"}));
}

TEST(LibraryDiskTest, ChangesOfOneNameStayInOrder) {
    const auto renames = [](DiskWithAFile& disk) {
        disk.rename("a", "b");
        disk.rename("b", "c");
        disk.remove("c");
    };
    EXPECT_EQ(after_a_crash(renames), (Outcomes{"a=old;", "b=old;", "c=old;", ""}));
    const auto creates_again = [](DiskWithAFile& disk) {
        disk.remove("a");
        disk.write("a", "n");
    };
    EXPECT_EQ(after_a_crash(creates_again), (Outcomes{"a=old;", "", "a=;", "a=n;"}));
}

TEST(LibraryDiskTest, ChangesOfDifferentNamesHaveNoOrder) {
    const auto act = [](DiskWithAFile& disk) {
        disk.write("b", "new");
        disk.sync();
        disk.rename("b", "c");
        disk.remove("a");
    };
    EXPECT_EQ(after_a_crash(act), (Outcomes{"a=old;b=new;", "a=old;c=new;", "b=new;", "c=new;"}));
}

TEST(LibraryDiskTest, RenameDuringASyncIsNotPartOfIt) {
    const auto act = [](DiskWithAFile& disk) {
        wt_sync_later(disk.host, 1);
        disk.rename("a", "b");
    };
    EXPECT_EQ(after_a_crash(act), (Outcomes{"a=old;", "b=old;"}));
}

TEST(LibraryDiskTest, FailedSyncLosesDataButNoRename) {
    const auto act = [](DiskWithAFile& disk) {
        if (wt_file_size(disk.host, "done") != WT_NO_FILE) return disk.sync();
        disk.write("b", "new");
        disk.rename("b", "a");
        disk.write("done", "");
        EXPECT_EQ(wt_sync(disk.host), WT_FAILED);
        wake_at(disk.host, seconds(4).nanos);
    };
    EXPECT_EQ(after_a_crash(act, {.first_sync_fails = true}),
              (Outcomes{"a=;done=;", "a=new;done=;"}));
}

// No machine has the memory for these zeros.
TEST(LibraryDiskTest, AHoleNeedsNoMemory) {
    const auto act = [](DiskWithAFile& disk) {
        constexpr uint64_t kFar = uint64_t{1} << 43;
        disk.write("a", "end", kFar);
        disk.sync();
        disk.write("a", "unsynced", kFar / 2);
    };
    EXPECT_EQ(after_a_crash(act), Outcomes{"a=oldend;"});
}

TEST_F(LibraryServerTest, AMessageThatLooksLikeTcpArrivesUnchanged) {
    const std::string bytes = LibraryMessage{true, "\1segments"}.on_network();
    script.start = [&](wt_host* host) {
        if (host->id == 1) wt_send(host, 2, bytes.data(), bytes.size());
    };
    world_->start_all();
    run_until(kSync);
    EXPECT_EQ(script.received, std::vector{"1:" + bytes + "@" + std::to_string(kLatency)});
}

TEST_F(LibraryServerTest, ObserverSeesWhichMessageArrives) {
    script.start = [](wt_host* host) {
        if (host->id != 1) return;
        wt_send(host, 2, "a", 1);
        wt_send(host, 2, "a", 1);
    };
    world_->start_all();
    run_until(kLatency / 2);
    ASSERT_EQ(observer_.sent.size(), 2U);
    EXPECT_NE(observer_.sent[0].second, observer_.sent[1].second) << "also if they are equal";
    EXPECT_TRUE(observer_.came.empty());
    run_until(kLatency * 2);
    EXPECT_EQ(observer_.came, observer_.sent);
}

// What it shows meanwhile may be lost in a crash.
TEST_F(LibraryServerTest, TermIsKnownWhenAMessageWasSentAndNoSyncIsInProgress) {
    script.start = [](wt_host* host) {
        if (host->id != 1) return;
        wt_sync_later(host, 1);
        wt_send(host, 2, "a", 1);
        wake_at(host, kSync * 2);
    };
    script.wake = [](wt_host* host) { wt_send(host, 2, "b", 1); };
    world_->start_all();
    run_until(kSync * 3);
    EXPECT_EQ(observer_.known, (std::vector<bool>{false, false, true}));
}

// The library has written its new term, and syncs it after some time. Only then does it send it.
TEST_F(LibraryServerTest, TermIsNotKnownWhileItsSyncIsDelayed) {
    static uint64_t term;
    term = 1;
    library_.look = [](void*, wt_state* state) { state->term = term; };
    script.start = [](wt_host* host) {
        if (host->id == 1) wake_at(host, kSync);
    };
    script.wake = [](wt_host* host) {
        if (now_of(host) == kSync) {
            term = 2;
            wt_write(host, "file", 0, "2", 1);
        } else if (now_of(host) == kSync * 2) {
            wt_send(host, 2, "of another kind", 15);
        } else {
            wt_sync(host);
            wt_send(host, 2, "2", 1);
            return;
        }
        wake_at(host, now_of(host) + kSync);
    };
    world_->start_all();
    run_until(kSync * 5);
    EXPECT_EQ(observer_.known, (std::vector<bool>{false, false, false, true}));
}

// A library that does not sync its term at all must not be excused.
TEST_F(LibraryServerTest, TermIsKnownIfItIsSentAtOnce) {
    static uint64_t term;
    term = 1;
    library_.look = [](void*, wt_state* state) { state->term = term; };
    script.start = [](wt_host* host) {
        if (host->id == 1) wake_at(host, kSync);
    };
    script.wake = [](wt_host* host) {
        term = 2;
        wt_write(host, "file", 0, "2", 1);
        wt_send(host, 2, "2", 1);
    };
    world_->start_all();
    run_until(kSync * 2);
    EXPECT_EQ(observer_.known, (std::vector<bool>{false, true}));
}

TEST_F(LibraryServerTest, AlarmFollowsTheServersClock) {
    std::vector<int64_t> woken;
    script.start = [](wt_host* host) {
        wake_at(host, 5'000);
        if (host->id == 1) wake_at(host, 7'000);
    };
    script.wake = [&](wt_host* host) { woken.push_back(now_of(host)); };
    world_->start_all();
    run_until(kSync);
    EXPECT_EQ(woken, (std::vector<int64_t>{5'000, 7'000}));
}

TEST_F(LibraryServerTest, ClockIsPositiveAndNeverGoesBack) {
    std::vector<int64_t> times;
    script.start = [&](wt_host* host) {
        if (host->id == 1) times.push_back(wt_now(host));
    };
    const Duration far = seconds(int64_t{-1000} * 3600);
    world_->change_clock(0, far, nullptr);
    world_->start_all();
    run_until(kSync);
    world_->crash(0);
    world_->start(0);
    world_->crash(0);
    world_->change_clock(0, far, nullptr);
    world_->start(0);
    const int64_t first = kLibraryClockStart.nanos;
    EXPECT_EQ(times, (std::vector<int64_t>{first, first + kSync, first + kSync}));
}

TEST_F(LibraryServerTest, TimeInACommandIsPositive) {
    static Instant time;
    time = {};
    library_.request = [](void*, uint64_t, wt_bytes command, int) {
        time = decode_library_command({static_cast<const char*>(command.data), command.size})->time;
    };
    world_->change_clock(0, seconds(int64_t{-1000} * 3600), nullptr);
    world_->start_all();
    world_->request(0, ServerId(1),
                    {.client = ClientId(1), .request = 1, .kind = RequestKind::OpenSession});
    run_until(kSync);
    EXPECT_EQ(time.nanos, kLibraryClockMin.nanos);
}

TEST_F(LibraryServerTest, AlarmsAtTheEndsOfTime) {
    std::vector<uint32_t> woken;
    script.start = [](wt_host* host) { wt_wake_at(host, host->id == 1 ? INT64_MAX : INT64_MIN); };
    script.wake = [&](wt_host* host) { woken.push_back(host->id); };
    world_->change_clock(0, seconds(int64_t{-1000} * 3600), nullptr);
    world_->start_all();
    run_until(kSync);
    EXPECT_EQ(woken, std::vector<uint32_t>{2});
}

// Otherwise a server that is marked for crash would always, or never, send its messages.
TEST_F(LibraryServerTest, CrashesComeAtDifferentPointsOfAnEvent) {
    constexpr int64_t kCrashes = 40;
    script.start = [](wt_host* host) {
        if (host->id == 1) wt_wake_at(host, wt_now(host) + 1);
    };
    script.wake = [](wt_host* host) { wt_send(host, 2, "a", 1); };
    for (int64_t i = 1; i <= kCrashes; ++i) {
        world_->start_all();
        world_->node(0).mark_for_crash();
        run_until(i * kSync);
    }
    EXPECT_GT(script.received.size(), 0U);
    EXPECT_LT(std::ssize(script.received), kCrashes);
}

TEST_F(LibraryServerTest, MessagesThatWaitForASyncAreUnderWay) {
    script.start = [](wt_host* host) {
        if (host->id == 1) wt_sync(host);
        for (int i = 0; i < 3 && host->id == 2; ++i) wt_send(host, 1, "abcd", 4);
    };
    world_->start_all();
    for (const int64_t at : {kLatency / 2, kSync / 2}) {
        run_until(at);
        EXPECT_EQ(world_->under_way().messages, 3U);
        EXPECT_EQ(world_->under_way().bytes, 12U);
    }
    world_->crash(0);
    world_->crash(1);
    world_->start(1);
    run_until(kSync);
    EXPECT_EQ(world_->under_way().messages, 0U);
    EXPECT_EQ(world_->under_way().bytes, 0U);
}

TEST_F(LibraryServerTest, StateMachineIsTheHosts) {
    world_->start_all();
    ClientRequest request{.client = ClientId(1), .request = 1, .kind = RequestKind::OpenSession};
    world_->request(0, ServerId(1), request);
    run_until(kSync);
    ASSERT_EQ(port_.replies.size(), 1U);
    EXPECT_EQ(port_.replies[0].status, ReplyStatus::Ok);
    EXPECT_EQ(port_.replies[0].session, SessionId(1));
}

// Server 1 refuses the first write. Server 2 gets it then, and server 1 answers.
TEST_F(LibraryServerTest, StoreGetsAWriteOnce) {
    static std::vector<std::string> got;
    got.clear();
    library_.operation = [](void* server, uint64_t request, const wt_operation* operation) {
        auto* host = static_cast<wt_host*>(server);
        const auto* key = static_cast<const char*>(operation->key.data);
        got.push_back(std::to_string(host->id) + ":" + std::string(key, operation->key.size));
        if (got.size() == 1) return wt_refuse(host, request, 2);
        if (operation->kind == WT_READ) return wt_reply(host, request, wt_of(nullptr, 0));
        wt_send(host, 1, &request, sizeof(request));
    };
    library_.receive = [](void* server, uint32_t, wt_bytes message) {
        uint64_t request = 0;
        std::memcpy(&request, message.data, sizeof(request));
        wt_reply(static_cast<wt_host*>(server), request, wt_of("", 0));
    };
    world_->start_all();
    ClientRequest write{.client = ClientId(1), .request = 5, .kind = RequestKind::Command};
    write.body = Payload::copy_of(encode(KvCommand{KvFunction::Put, "k", "v", ""}));
    const auto ask = [&](uint32_t server, const ClientRequest& request) {
        world_->request(0, ServerId(server), request);
        run_until(world_->now().nanos + 10 * kSync);
    };
    ask(1, write);
    ask(2, write);
    ask(2, write);  // gets the same answer
    ClientRequest read{.client = ClientId(1), .request = 6, .kind = RequestKind::Query};
    read.body = Payload::copy_of(encode(KvCommand{KvFunction::Get, "other", "", ""}));
    ask(1, read);
    EXPECT_EQ(got, (std::vector<std::string>{"1:k", "2:k", "1:other"}));
    ASSERT_EQ(port_.replies.size(), 4U);
    EXPECT_EQ(port_.replies[0].status, ReplyStatus::NotLeader);
    EXPECT_EQ(port_.replies[1].body, encode(KvResult{.ok = true}));
    EXPECT_EQ(port_.replies[2].body, port_.replies[1].body);
    EXPECT_EQ(port_.replies[3].body, encode(KvResult{.ok = false}));
}

TEST_F(LibraryServerTest, BrokenRuleEndsTheProcess) {
    script.start = [](wt_host* host) { wt_apply(host, 1, "nonsense", 8); };
    EXPECT_DEATH(world_->start_all(), "applies 8 bytes at index 1, which no client has sent");
}

}  // namespace
}  // namespace wavetank
