// The group of oracles for the Raft of a library. What it can check depends on what the library
// shows (core/system/wavetank_system.h), so it notes what it has seen.
#pragma once

#include <optional>

#include "sim/check/library/library_members.h"
#include "sim/check/library/library_oracles.h"
#include "sim/check/library/library_state.h"
#include "sim/check/library/library_terms.h"
#include "sim/observe/oracle_group.h"

namespace wavetank {

class LibraryGroup final : public OracleGroup {
 public:
    struct Traits {
        // It has a state machine of its own, so what it applies is not known.
        bool is_store = false;
        bool promises_changes = false;
        bool has_learners = false;
    };
    // `findings` must outlive this.
    LibraryGroup(Findings& findings, Traits traits)
        : outside_(findings), terms_(findings), state_(findings), is_store_(traits.is_store) {
        if (traits.promises_changes) members_.emplace(findings, traits.has_learners);
    }

    void on_start(const Options& options, const Recovered&) override {
        terms_.on_start(options.id);
        state_.on_start(options.id);
    }
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_request(ServerId, const ClientRequest& request) override {
        if (members_) members_->on_request(request);
    }
    void on_library_request(ServerId server, const LibraryRequest& request) override {
        outside_.on_request(server, request);
    }
    void on_library_step(const LibraryStep& now) override;
    void on_library_hidden(ServerId server) override { state_.on_hidden(server); }
    void on_acknowledged(const Operation& operation) override;
    void finish(const FinalState& state) override;
    void list_checks(Checks& checks) const override;

 private:
    LibraryOracles outside_;
    LibraryTerms terms_;
    LibraryState state_;
    std::optional<LibraryMembers> members_;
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
