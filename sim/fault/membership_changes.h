// Random membership changes. Servers are added with an empty disk or with their old one, removed,
// replaced, demoted to learners and promoted again. A removed server continues to run and must not
// disturb the others. Later it may get an empty disk and be added again.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/fault/faults.h"
#include "sim/fault/nemesis_setup.h"

namespace wavetank {

class MembershipChanges {
 public:
    // Both must outlive this object.
    MembershipChanges(World& world, Faults& faults, const NemesisSetup& setup);

    // Requests one change from the leader, drawn from those that are possible now. A server that is
    // added is started if it is down. `working`, by position: the servers that will continue to
    // work, as far as is known. Returns false if no change was started: there is no leader, another
    // change is in progress, or the drawn change is not allowed.
    bool strike(const std::vector<bool>& working);

    // The members of the last accepted change. This may become the configuration later.
    const std::optional<Configuration>& accepted() const { return accepted_; }
    // The server that this change adds, by position.
    std::optional<uint32_t> joins() const { return joins_; }

 private:
    enum class Kind : uint8_t {
        AddVoter,
        AddLearner,
        Remove,
        Replace,
        Demote,
        Promote,
        AddWitness
    };
    // The possible changes, and the servers that they can apply to, by position.
    struct Chances {
        std::vector<uint32_t> outsiders;
        std::vector<uint32_t> voters;
        std::vector<uint32_t> learners;
        std::size_t witnesses = 0;  // also those that are learners now
        std::vector<Kind> kinds;
    };
    struct Change {
        Configuration members;
        std::optional<uint32_t> joins;
        bool as_witness = false;
    };
    Chances chances(const Configuration& now) const;
    std::vector<Kind> kinds(const Chances& chances) const;
    Change draw(const Chances& chances, const Configuration& now);
    bool most_voters_are_no_witnesses(const Change& change) const;
    bool a_voter_may_lead(const Change& change) const;
    bool fits_open_changes(const Change& change, const Configuration& now) const;
    void prepare(uint32_t position);
    ChangeMembership action_for(const Configuration::Members& members) const;
    void write_down(const MembersRequest& request);
    uint32_t one_of(const std::vector<uint32_t>& positions) {
        return positions[below(bits(), positions.size())];
    }
    uint64_t bits() { return world_.chance().draw(ChanceKind::MembersDraw, 0, ordinal_++); }

    World& world_;
    Faults& faults_;
    const uint32_t voters_min_;
    const uint32_t witnesses_max_;
    const bool keep_majority_;
    std::optional<Configuration> accepted_;
    std::optional<uint32_t> joins_;
    std::optional<MembersRequest> late_;  // is sent instead of the next change
    uint64_t ordinal_ = 0;
};

}  // namespace wavetank
