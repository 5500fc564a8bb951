// RecordedCluster: three replicas that record as real servers do, with disks and a network in
// memory. Each round takes 10 ms; in it every server has one turn with all that has arrived.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/recording/crash_guard.h"
#include "core/recording/recorded_replica.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

class RecordedCluster {
 public:
    struct Start {
        bool records = true;
        Duration clock_ahead = {};
        Duration clock_error = ClockReading::kUnknown;
        uint64_t bytes_max = 1 << 30;
        bool forgets_vote = false;  // a defect of its storage
    };

    class Host final : public Environment {
     public:
        Host(RecordedCluster& cluster, ServerId id) : cluster_(cluster), id_(id) {}

        std::string folder() const { return cluster_.folder_ + "/" + std::to_string(id_.value()); }
        std::string data() const { return folder() + ".data"; }
        const Replica& replica() const { return replica_->replica(); }
        bool leads() const { return replica_ && replica().raft().role() == Role::Leader; }

        void start(const Start& how) {
            how_ = how;
            std::filesystem::create_directory(data());
            CHECK(!RecordingFile::prepare(folder()));
            if (!how.records) RecordingFile::forget_last_start(data());
            if (how.records) {
                file_ = std::make_unique<RecordingFile>(RecordingFile::Setup{
                    .folder = folder(),
                    .data = data(),
                    .bytes_max = how.bytes_max,
                    .id = ++cluster_.starts_,
                    .build = "ours",
                    .log = [this](const std::string& line) { log += line + "\n"; }});
            }
            RecordedStart start{.setup = {.options = cluster_.options,
                                          .recovered = disk_->recover().value(),
                                          .seed = ++cluster_.starts_,
                                          .sessions = {}}};
            start.setup.options.id = id_;
            if (how.forgets_vote) start.setup.recovered.hard_state.voted_for = ServerId();
            replica_ = std::make_unique<RecordedReplica>(*this, file_.get(), std::move(start),
                                                         make_machine<KvMachine>());
            replica_->start();
        }
        void stop() {
            replica_.reset();
            file_.reset();
            disk_->crash({});
        }
        void wipe() {
            disk_ = std::make_unique<MemoryStorage>(Recovered());
            std::filesystem::remove_all(data());
        }
        RecordingFile& file() { return *file_; }
        // Ends the process in the middle of a turn.
        void crash_after(const ClientRequest& request) {
            const CrashGuard guard(*file_);
            replica_->hold();
            replica_->request(request);
            std::abort();
        }
        void take_turn() {
            const std::vector<Recv> arrived = std::exchange(inbox, {});
            if (!replica_) return;
            replica_->hold();
            while (disk_->pending() > 0) replica_->handle(Written{disk_->sync_one()});
            for (const Recv& message : arrived) replica_->handle(message);
            for (const ClientRequest& request : std::exchange(requests, {})) {
                replica_->request(request);
            }
            if (now().local >= deadline_) replica_->handle(Wake{});
            replica_->release();
        }

        std::vector<Recv> inbox;
        std::vector<ClientRequest> requests;
        std::string log;

     private:
        ClockReading now() override { return {cluster_.now_ + how_.clock_ahead, how_.clock_error}; }
        void set_deadline(Instant deadline) override { deadline_ = deadline; }
        void send(Send& send) override {
            cluster_.host(send.to.value()).inbox.push_back({id_, send.message});
        }
        void reply(ClientReply reply) override {
            if (reply.session) cluster_.session_ = reply.session;
        }
        void write(Write& write) override { disk_->submit(write); }
        std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
            return disk_->read_entries(first, count);
        }
        std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
            return disk_->read_snapshot(index, part);
        }
        void stepped(const Raft&, const Input&, const Output&) override {}
        void applied(const Applied&) override {}
        void restored(const SnapshotMeta&, uint64_t) override {}

        RecordedCluster& cluster_;
        const ServerId id_;
        Start how_;
        Instant deadline_;
        std::unique_ptr<MemoryStorage> disk_ = std::make_unique<MemoryStorage>(Recovered{
            .configuration = Configuration::of_voters({ServerId(1), ServerId(2), ServerId(3)})});
        std::unique_ptr<RecordingFile> file_;
        std::unique_ptr<RecordedReplica> replica_;
    };

    RecordedCluster() {
        CHECK(::mkdtemp(folder_.data()) != nullptr);
        for (uint32_t id = 1; id <= 3; ++id) {
            hosts_.push_back(std::make_unique<Host>(*this, ServerId(id)));
        }
    }
    ~RecordedCluster() {
        hosts_.clear();
        std::filesystem::remove_all(folder_);
    }

    const std::string& folder() const { return folder_; }
    Host& host(uint32_t id) { return *hosts_[id - 1]; }
    void start_all(const Start& how) {
        for (const auto& host : hosts_) host->start(how);
    }
    void stop_all() {
        for (const auto& host : hosts_) host->stop();
    }
    // The leader gets one request in each round.
    void run(int rounds) {
        for (; rounds > 0; --rounds) {
            now_ = now_ + milliseconds(10);
            for (const auto& host : hosts_) {
                if (host->leads()) host->requests.push_back(next_request());
                host->take_turn();
            }
        }
    }

    Options options;

 private:
    ClientRequest next_request() {
        ClientRequest request{.client = ClientId(1), .request = ++requests_};
        request.kind = session_ ? RequestKind::Command : RequestKind::OpenSession;
        request.session = session_;
        request.sequence = request.unacknowledged = requests_;
        const KvCommand put{.function = KvFunction::Put,
                            .key = "k" + std::to_string(requests_ % 5),
                            .value = std::string(60, 'v')};
        const bool reads = options.lease_duration > Duration{} && requests_ % 3 == 0;
        if (reads) request.kind = RequestKind::Query;
        request.body = Payload::copy_of(encode(reads ? KvCommand{.key = put.key} : put));
        return request;
    }

    std::string folder_ = testing::TempDir() + "/replay_test_XXXXXX";
    std::vector<std::unique_ptr<Host>> hosts_;
    Instant now_ = Instant{} + seconds(1'700'000'000);
    uint64_t starts_ = 0;
    uint64_t requests_ = 0;
    SessionId session_;
};

}  // namespace wavetank
