// EntryTree: a tree of every entry that was ever seen in any log. An entry is the child of the
// entry before it, so a node stands for a whole log prefix. Two logs are equal up to an index if
// and only if they have the same node there. A log is stored as an array of node ids, four bytes
// per entry. Comparing prefixes, disks and leaders means comparing two integers. Log Matching
// (paper 5.3) says that the tree never has two nodes with the same index and term.
//
// A node is identified by the node before it, term, kind, clock and payload digest. These are
// computed here from the entries themselves. Values that depend on the whole prefix are stored in
// the node, and the next nodes inherit them. They are: the configuration in force (paper section 6:
// the newest one in the log, committed or not), the sum of the payload sizes, and the digest that
// the core's logs and snapshots must show.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/inlining.h"
#include "core/base/strong.h"
#include "core/quorum/configuration.h"
#include "core/raft/entry.h"
#include "core/raft/snapshot.h"
#include "sim/check/shadow/index_places.h"
#include "sim/observe/findings.h"

namespace wavetank {

// The id of a node. Zero is the root: the empty log.
using EntryId = Strong<struct EntryIdTag, uint32_t>;

// A configuration at its place in a log. Zero is the one that the cluster was created with.
using ConfigurationId = Strong<struct ConfigurationIdTag, uint32_t>;

class EntryTree {
 public:
    struct Node {
        Term term;
        LogIndex index;
        uint64_t content = 0;  // digest of term, kind, clock and payload
        uint64_t chain = 0;    // see chain_entry
        uint64_t bytes = 0;    // sum of the payload sizes up to here
        uint64_t payload = 0;  // digest of the payload
        EntryId before;
        EntryId next_at_index;  // another node with the same index
        ServerId origin;  // the server that first had it in memory; zero if it was only seen in a
                          // write so far
        uint64_t event = 0;             // in which that server had it
        ConfigurationId configuration;  // in force in a log that ends here
        EntryKind kind = EntryKind::Empty;
    };
    struct Placed {
        Configuration configuration;
        EntryId entry;           // the entry that holds it; zero for the initial configuration
        ConfigurationId before;  // the configuration before it in the log
    };

    // With `past`, the cluster begins with a snapshot up to that entry, which gets the id kPast.
    explicit EntryTree(const Configuration& initial = Configuration(),
                       const std::optional<LogBase>& past = std::nullopt);
    static constexpr EntryId kPast{1};

    struct Added {
        EntryId id;
        bool is_new;
    };
    // The node of `entry` after `before`. It is added if it was never seen.
    Added find_or_add(EntryId before, const Entry& entry) {
        const uint64_t place = places_.of(nodes_[before.value()].index.next());
        const uint64_t content = content_of(entry);
        // Nearly always, only one entry was ever seen at an index.
        if (place < first_at_index_.size()) {
            const EntryId first = first_at_index_[place];
            const Node& node = nodes_[first.value()];
            const bool found = first && node.before == before && node.content == content;
            if (found) return {first, false};
        }
        return find_or_add_rare(before, entry, content);
    }

    const Node& operator[](EntryId id) const { return nodes_[id.value()]; }
    void set_origin(EntryId id, ServerId origin, uint64_t event) {
        nodes_[id.value()].origin = origin;
        nodes_[id.value()].event = event;
    }

    const Placed& operator[](ConfigurationId id) const { return configurations_[id.value()]; }
    // The index of its entry; zero for the initial configuration.
    LogIndex index_of(ConfigurationId id) const {
        return nodes_[configurations_[id.value()].entry.value()].index;
    }

    // Another node with the same index and term as `id`. Zero if there is none, which is the
    // correct case.
    EntryId rival_of(EntryId id) const;
    // True if `prefix` is `log` or one of its ancestors. Takes constant time unless logs have
    // diverged at the index of `prefix`.
    bool contains(EntryId log, EntryId prefix) const;
    // The last node on the path from the root to `log` with a term below `term`; zero if there is
    // none.
    WAVETANK_RARE EntryId before_term(EntryId log, Term term) const;
    // True if `base` describes the node `id` correctly. A LogBase is what remains of an entry after
    // compaction.
    bool is_base(EntryId id, const LogBase& base) const;

    static uint64_t content_of(const Entry& entry) {
        return content_of(entry.term, entry.kind, entry.clock(), entry.payload.digest());
    }

    // For example "entry 7 of term 3"; "nothing" for the root.
    WAVETANK_RARE Described describe(EntryId id) const;
    // For example "a log up to entry 7 of term 3", or "an empty log".
    WAVETANK_RARE Described describe_log(EntryId last) const;
    // How an entry or a base differs from the node `id` with the same term; see
    // sim/observe/differences.h.
    WAVETANK_RARE std::string difference(const Entry& found, EntryId id) const;
    WAVETANK_RARE std::string difference(const LogBase& found, EntryId id) const;

 private:
    static uint64_t content_of(Term term, EntryKind kind, const ClockReading& clock,
                               uint64_t payload) {
        const uint64_t place = term.value() << 8 | static_cast<uint64_t>(kind);
        const uint64_t time = static_cast<uint64_t>(clock.local.nanos) * 0x9e3779b97f4a7c15ULL;
        const uint64_t error = static_cast<uint64_t>(clock.error.nanos) * 0xc2b2ae3d27d4eb4fULL;
        return mix(place + time, payload + error);
    }
    WAVETANK_OUTLINE Added find_or_add_rare(EntryId before, const Entry& entry, uint64_t content);

    std::vector<Node> nodes_;
    IndexPlaces places_;
    std::vector<EntryId> first_at_index_;  // by place (see IndexPlaces)
    std::vector<Placed> configurations_;
};

}  // namespace wavetank
