// Knows which servers have intact disks, and from this which disk faults the cluster must survive.
//
// The limit: in every configuration that may be used, a majority of the voters must have intact
// disks and be allowed to lead. A server whose disk is damaged, lost or rolled back stays down
// until the operator has replaced it, so it does not vote. Then every majority that elects a leader
// has only intact disks. It shares a server with every majority that acknowledged an entry, so no
// acknowledged entry is lost. Voters with priority 0 do not count, because they serve no
// client.
//
// After a fault that may damage a disk, the disk counts as damaged until its server has started
// from it, or from an empty one. A start verifies all data on the disk. It cannot notice that the
// disk was replaced by an older one, or that a transaction is damaged that was not sealed before
// the power loss. The simulator knows both cases, and the server stays down.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/base/ids.h"
#include "core/quorum/configuration.h"
#include "sim/world/world.h"

namespace wavetank {

class DiskHealth {
 public:
    // `world` must outlive this object.
    explicit DiskHealth(const World& world)
        : world_(world), tampered_(world.servers()), swapped_(world.servers()) {}

    // To be called after a fault that may have damaged this disk.
    void tampered(uint32_t position) { tampered_[position] = world_.node(position).starts(); }
    // To be called when this leader has accepted a change to these members. They may be in force
    // soon, as long as it leads this term, or its messages can arrive.
    void asked_for(uint32_t leader, Term term, const Configuration& members);
    // To be called when all disks are new.
    void forget() {
        asked_.clear();
        tampered_.assign(tampered_.size(), std::nullopt);
        swapped_.assign(swapped_.size(), {});
    }
    // Also false while it is not known.
    bool sound(uint32_t position) const;
    // To be called before the server starts with an older copy of its disk, or an empty disk. It
    // does not count until it has its vote and its log again.
    void swapped(uint32_t position);
    // True if this is such a server, and it does not count yet.
    bool has_incomplete_swap(uint32_t position) const;
    // True if no disk was damaged, lost or replaced in the whole run.
    bool untouched() const;

    // True if the limit holds for this configuration.
    bool bears(const Configuration& members) const { return bears(members, std::nullopt); }
    // True if an operator may ask for these members: the limit holds for them, or no disk of theirs
    // is damaged.
    bool may_ask_for(const Configuration& members) const;
    bool within_limit() const { return within_limit_without(std::nullopt); }
    // True if it holds for these members, whichever of the open requests are carried out as well
    // (MemberHistory).
    bool bears_open_changes(const Configuration& members,
                            std::optional<uint32_t> without = std::nullopt) const;
    // True if the limit would still hold without this disk, also for members that may return.
    bool may_lose(uint32_t position) const;
    // True if this also holds for a server that goes on after that: a majority without it has its
    // whole log, so no commit depends on what it has acknowledged. Servers that are down do not
    // count, because their last writes may be lost. False if any disk was damaged in this run,
    // because a copy of it would be damaged, too.
    bool may_swap(uint32_t position) const;

 private:
    struct Asked {
        uint32_t leader;
        Term term;
        Configuration members;
    };
    // The end of a log that a swap has taken, and the server's term at that time.
    struct Taken {
        LogBase last;
        Term term;
    };
    // True if the disk is sound, and no swap has taken anything from it that is still missing.
    bool complete(uint32_t position) const;
    // True if the server can also lead, so that the others may depend on it.
    bool counts(uint32_t position) const;
    bool bears(const Configuration& members, std::optional<uint32_t> without) const;
    bool within_limit_without(std::optional<uint32_t> without) const;
    bool may_come(const Asked& asked) const;

    const World& world_;
    std::vector<Asked> asked_;                       // those that may still come
    std::vector<std::optional<uint32_t>> tampered_;  // starts of the server by then
    std::vector<std::vector<Taken>> swapped_;        // by swaps since it was last complete
};

}  // namespace wavetank
