// RecordedReplica: a replica, and a recording of all that it gets: the calls of its host, and the
// answers of its Environment. The replica is deterministic, so that is enough to run it again.
//
// A turn with a message, a write or a reply is in the file when `release` returns. The host lets
// them leave after that. So if the process is killed, no other server and no disk has seen anything
// that the recording lacks.
#pragma once

#include <memory>
#include <optional>

#include "core/recording/item_writer.h"
#include "core/recording/turn_digest.h"
#include "core/server/replica.h"

namespace wavetank {

class RecordedReplica final : private Environment {
 public:
    // `host` and `file` must outlive this. Without a file, the replica uses `host` directly. Of
    // `start`, the caller gives cluster, clock_ahead and setup.
    RecordedReplica(Environment& host, RecordingFile* file, RecordedStart start,
                    std::unique_ptr<Machine> machine);

    const Replica& replica() const { return *replica_; }

    // As in Replica, but inputs and requests are only allowed between `hold` and `release`.
    void start();
    void hold();
    void handle(const Input& input);
    void request(const ClientRequest& request);
    void release();
    std::optional<LogBase> save_all(std::string& out) {
        return replica_->save_all(out);
    }  // not recorded

 private:
    bool begin_input();
    void end_turn();
    template <class Answer>
    Answer noted(Answer answer) {
        if (in_call_) items_->answer(answer);
        return answer;
    }
    template <class Output>
    void note_output(const Output& output) {
        if (!in_call_) return;
        digest_.add(output);
        has_output_ = true;
    }

    // Environment
    ClockReading now() override { return replica_ ? noted(host_.now()) : made_at_; }
    void set_deadline(Instant deadline) override;
    void send(Send& send) override;
    void reply(ClientReply reply) override;
    void write(Write& write) override;
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        return noted(host_.read_entries(first, count));
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        return noted(host_.read_snapshot(index, part));
    }
    uint64_t syncs() override { return noted(host_.syncs()); }
    uint64_t free_bytes() override { return noted(host_.free_bytes()); }
    uint64_t reusable_bytes() override { return noted(host_.reusable_bytes()); }
    bool refuses_throwing_queries() const override { return host_.refuses_throwing_queries(); }
    void stepped(const Raft& raft, const Input& input, const Output& output) override {
        host_.stepped(raft, input, output);
    }
    void held(const Raft& raft, const Input& input) override { host_.held(raft, input); }
    void applied(const Applied& what) override;
    void restored(const SnapshotMeta& snapshot, uint64_t machine_digest) override;

    Environment& host_;
    RecordingFile* const file_;
    std::optional<ItemWriter> items_;  // with a file
    const ClockReading made_at_;
    TurnDigest digest_;
    bool held_ = false;
    // A recorded call runs. Otherwise the host asks the replica for its status, or nothing is
    // recorded.
    bool in_call_ = false;
    bool has_input_ = false;   // in this turn
    bool has_output_ = false;  // the same
    std::unique_ptr<Replica> replica_;
};

}  // namespace wavetank
