// The group of oracles for the Raft of a library. What it can check depends on what the library
// shows (core/system/wavetank_system.h), so it notes what it has seen.
#pragma once

#include "sim/check/library/library_oracles.h"
#include "sim/check/library/library_state.h"
#include "sim/observe/oracle_group.h"

namespace wavetank {

class LibraryGroup final : public OracleGroup {
 public:
    // `findings` must outlive this. A store has a state machine of its own, so what it applies is
    // not known.
    LibraryGroup(Findings& findings, bool is_store)
        : outside_(findings), state_(findings), is_store_(is_store) {}

    void on_start(const Options& options, const Recovered&) override {
        state_.on_start(options.id);
    }
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_library_refusal(ServerId server, uint64_t request) override {
        outside_.on_refusal(server, request);
    }
    void on_library_step(const LibraryStep& now) override;
    void on_acknowledged(const Operation& operation) override;
    void finish(const FinalState& state) override;
    void list_checks(Checks& checks) const override;

 private:
    LibraryOracles outside_;
    LibraryState state_;
    const bool is_store_;
    bool only_applied_ = false;
    bool saw_leader_ = false;
    bool saw_applied_ = false;
    bool saw_term_ = false;
    bool saw_vote_ = false;
    bool saw_log_ = false;
    bool saw_commit_ = false;
};

}  // namespace wavetank
