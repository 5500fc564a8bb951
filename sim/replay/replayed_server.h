// ReplayedServer: one start of a real server, made again. It is the Environment of a new replica,
// gives it the recorded answers, and compares the digest of each turn. The observer sees it as it
// sees a simulated server that works in turns.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>

#include "core/recording/recording_reader.h"
#include "core/recording/turn_digest.h"
#include "core/server/replica.h"
#include "sim/observe/turn_parts.h"
#include "sim/replay/replay_stage.h"

namespace wavetank {

class ReplayedServer final : private Environment {
 public:
    struct Hooks {
        std::function<void(const ClockReading&)> reads_clock = [](const ClockReading&) {};
        std::function<void(const Send&)> sends = [](const Send&) {};  // when the message leaves
    };
    // `stage` must outlive the server.
    ReplayedServer(ReplayStage& stage, RecordedStart start, std::unique_ptr<Machine> machine,
                   Hooks hooks);

    // Makes the next call of the recording. Requires that nothing differs so far.
    void make(const RecordedCall& call);
    // From now on nobody is told what it does.
    void hide() { seen_ = false; }
    bool is_seen() const { return seen_; }

    // How the replica differs from its recording, in words; null if it does not.
    const char* difference() const { return difference_; }
    uint64_t turn() const { return turn_; }  // the last one that has begun, from 1
    bool in_turn() const { return held_; }
    const Replica& replica() const { return *replica_; }

 private:
    Observer& observer() { return seen_ ? *stage_.observer : nobody_; }
    bool traces() const { return seen_ && stage_.trace != nullptr; }
    void announce(const RecordedCall& call);
    void give(const RecordedCall& call);
    void differ(const char* how);
    template <class Answer>
    const Answer* next_answer();
    void show(const Raft& raft, const Input& input, const Output& output, StepPart part);

    // Environment
    ClockReading now() override;
    void set_deadline(Instant deadline) override { digest_.add(deadline); }
    void send(Send& send) override;
    void reply(ClientReply reply) override;
    void write(Write& write) override { digest_.add(std::exchange(write, Write{})); }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override;
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override;
    uint64_t syncs() override;
    uint64_t free_bytes() override;
    // Release 0.3.0 did not ask for this.
    uint64_t reusable_bytes() override {
        const uint64_t recorded = free_bytes();
        return recorded == kNoKnownLimit ? 0 : recorded;
    }
    bool refuses_throwing_queries() const override { return true; }
    void stepped(const Raft& raft, const Input& input, const Output& output) override;
    void held(const Raft& raft, const Input& input) override;
    void applied(const Applied& what) override;
    void restored(const SnapshotMeta& snapshot, uint64_t machine_digest) override;

    ReplayStage& stage_;
    const Hooks hooks_;
    const ServerId id_;
    Observer nobody_;
    bool seen_ = true;
    const char* difference_ = nullptr;
    const RecordedCall* call_ = nullptr;  // that is being made
    std::size_t answers_taken_ = 0;
    ClockReading clock_;  // the last reading
    uint64_t turn_ = 0;
    bool held_ = false;
    TurnDigest digest_;
    TurnParts parts_;
    std::size_t told_sends_ = 0;  // the observer knows the next messages already
    std::unique_ptr<Replica> replica_;
};

}  // namespace wavetank
