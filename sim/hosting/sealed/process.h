// One process of a tree (sealed_process.cc): it gives turns to its guest, and keeps the calls that
// wait. It carries out fork and execve; guest/children.h has the other side of these.
#pragma once

#include <list>
#include <memory>
#include <optional>

#include "sim/hosting/sealed/guest_process.h"
#include "sim/hosting/sealed/process_calls.h"

namespace wavetank::sealed {

class Process;

// What the processes of one tree share, beyond their calls' context.
struct TreeContext : CallContext {
    std::list<std::unique_ptr<Process>> living = {};  // in the order of their birth
    uint64_t programs = 0;                            // that have begun
    // No guest's clock is behind this at its turn, so no effect comes before its cause.
    int64_t latest_nanos = 0;

    uint64_t next_seed() const;
};

class Process {
 public:
    // The first one of a tree. `input` is the simulated descriptor that it takes over.
    Process(TreeContext& tree, int input);
    // A child, so far without a guest.
    explicit Process(Process& parent);

    // Replaces the program. If this machine refuses that, the process ends as Lost.
    void begin(const ProgramImage& image, const KeptOverExec& kept, Instant now);
    // As in SealedProcess. Both require that it has not ended.
    bool run();
    Instant next_timer() const;
    // Closes its descriptors, and tells its parent. Does nothing after the first time.
    void finish(SealedEnd end);
    const std::optional<SealedEnd>& end() const { return end_; }

    int id() const { return id_; }
    // Requires that it has ended. It is kInit for an orphan.
    int last_parent() const { return last_parent_; }
    ProcessCalls& calls() { return calls_; }

 private:
    struct Waiting {
        int slot;
        ProcessCall call;
    };

    bool needs_turn() const;
    void prepare_turn();
    void take_turn();
    void read_notes();
    void begin_call(const GuestNote& note);
    bool attempt(std::list<Waiting>::iterator waiting);
    void retry_waiting_calls();
    void end_wait(const GuestNote& note);
    void answer(int slot, long result);
    void execute(const SystemCall& asked, int slot);
    void fork(int slot, bool lends_guest);
    void adopt_child();
    void give_up_guest();

    TreeContext& tree_;
    ProcessEntry& entry_;  // valid until it ends
    const int id_ = entry_.id;
    int last_parent_ = kInit;
    ProcessCalls calls_;
    // Null after its end, and while a child of vfork has it.
    std::unique_ptr<GuestProcess> guest_;
    // During a vfork, and while both live, the child's `lender_` and the parent's `borrower_` point
    // to each other.
    Process* lender_ = nullptr;
    Process* borrower_ = nullptr;
    // From the answer to a fork until the end of the next turn, in which the guest makes the real
    // process.
    std::unique_ptr<Process> unborn_;
    std::list<Waiting> waiting_;  // their addresses must not change
    // False while the notes since the last hints were only calls on real files, and nothing else
    // has run. A runtime makes very many of these at its start.
    bool may_have_changed_ = true;
    std::optional<SealedEnd> end_;
};

}  // namespace wavetank::sealed
