// The production server on a node: a Replica, whose Environment this is, and what it has stored.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "core/base/inlining.h"
#include "core/env/environment.h"
#include "core/server/replica.h"
#include "sim/disk/node_disk.h"
#include "sim/observe/turn_parts.h"
#include "sim/world/hosted_server.h"
#include "sim/world/node.h"
#include "sim/world/write_probes.h"

namespace wavetank {

class OwnServer final : public Environment, public HostedServer {
 public:
    OwnServer(World& world, Node& node, const Node::Setup& setup);

    // HostedServer
    Capabilities capabilities() const override;
    std::optional<Recovered> recover() override { return disk_->recover(); }
    bool start(const Recovered& recovered) override;
    void crash() override;
    void receive(const PeerMessage& message) override { replica_->handle(*message.input); }
    void request(const ClientRequest& request) override;
    void wake() override { replica_->handle(Wake{}); }
    void take_snapshot() override { replica_->take_snapshot(); }
    void begin_turn() override { replica_->hold(); }
    void end_turn() override { replica_->release(); }
    const char* finish_write() override;
    void on_written() override;
    const char* on_disk_idle() override;
    const char* must_stop() override;
    ServerFacts facts() const override;
    ServerId known_leader() const override { return replica_->raft().leader(); }
    bool is_new_leader() const override {
        const Raft& raft = replica_->raft();
        return raft.role() == Role::Leader &&
               raft.log().term_at(raft.commit_index()) != raft.current_term();
    }
    uint64_t machine_digest() const override { return replica_->machine_digest(); }
    void check_leftovers() override { disk_->check_leftovers(); }
    const Replica* replica() const override { return replica_.get(); }
    NodeDisk* disk() override { return disk_.get(); }
    std::optional<Error> change_disk(const DiskChange& change, HostedServer* source) override;
    DiskState disk_state() const override { return disk_->state(); }
    std::string describe() const override;

    // Environment
    ClockReading now() override { return node_.now(); }
    void set_deadline(Instant deadline) override { node_.set_deadline(deadline); }
    WAVETANK_FLATTEN void send(Send& send) override;
    void reply(ClientReply reply) override { node_.reply(std::move(reply)); }
    void write(Write& write) override;
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        return disk_->read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        return disk_->read_snapshot(index, part);
    }
    uint64_t free_bytes() override { return disk_->is_full() ? 0 : uint64_t{1} << 40; }
    WAVETANK_FLATTEN void stepped(const Raft& raft, const Input& input,
                                  const Output& output) override;
    WAVETANK_FLATTEN void held(const Raft& raft, const Input& input) override;
    void applied(const Applied& what) override;
    void restored(const SnapshotMeta& snapshot, uint64_t machine_digest) override;

 private:
    void begin_commit();
    void arm_seal();
    void judge_room(const Input& input);

    World& world_;
    Node& node_;
    Drive& drive_;
    const MakeMachine make_machine_;
    const std::unique_ptr<NodeDisk> disk_;
    std::unique_ptr<Replica> replica_;  // null while it is down
    Instant saved_at_;                  // of NodeDisk::saved

    bool must_not_snapshot_ = false;  // it handles a request for one, and its disk is full

    // Until its next crash:
    WriteProbes probes_;
    TurnParts turn_;
    std::size_t told_sends_ = 0;  // the observer knows the next messages already
    std::size_t committing_ = 0;  // writes in the commit under way
    uint64_t waiting_bytes_ = 0;  // of the writes after them
    WriteId written_;             // by the last finish_write; zero: that write has failed
    bool write_failed_ = false;   // the server knows it, and stops soon
    bool forked_ = false;         // it stops, because it has found that there are two histories
    Instant disk_idle_since_;     // later if a write is under way
    bool seal_armed_ = false;     // an event that checks it is queued
    bool sealing_ = false;        // a seal is being written, and is durable at that event
};

}  // namespace wavetank
