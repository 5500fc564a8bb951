// An advice is left out if the state of the servers shows that it cannot apply.
#include "sim/timeline/timeline_advice.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "sim/world/members.h"

namespace wavetank {
namespace {

// The running servers of our own core.
std::vector<const Node*> running_servers(const World& world) {
    std::vector<const Node*> nodes;
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Node& node = world.node(i);
        if (node.running() && node.capabilities().shows_core) nodes.push_back(&node);
    }
    return nodes;
}

// Null without a leader, and for a library.
const Raft* leader_of(const World& world) {
    const auto leader = current_leader(world);
    if (!leader || !world.node(*leader).capabilities().shows_core) return nullptr;
    return &world.node(*leader).replica().raft();
}

std::string on_witnesses(const World& world) {
    for (const Node* node : running_servers(world)) {
        if (!node->is_witness()) continue;
        return fmt::format(
            "; witness {} receives all payloads, like every voter: include them in max",
            node->id().value());
    }
    return "";
}

std::string on_pieces(const World& world) {
    const Raft* leader = leader_of(world);
    if (leader == nullptr || !leader->snapshot() || world.counts().snapshots_installed == 0) {
        return "";
    }
    const Options& options = leader->options();
    if (options.window_messages_max == 1) return "";
    if (leader->snapshot()->bytes <= options.snapshot_piece_bytes) return "";
    return fmt::format(
        "; a leader sends up to {} pieces of a snapshot without waiting for an answer: for one at "
        "a time, write options {{ window_messages_max: 1 }}",
        options.window_messages_max);
}

std::string on_older_snapshot(const World& world) {
    const Raft* leader = leader_of(world);
    if (leader == nullptr || !leader->snapshot()) return "";
    return fmt::format(
        "; a leader takes no new snapshot while it sends one, until the follower has been silent "
        "for ten times {}: for a newer one, keep the follower away for longer before this step",
        to_string(leader->options().election_timeout_max));
}

std::string on_kept_entries(const World& world) {
    const Raft* leader = leader_of(world);
    if (leader == nullptr || !leader->snapshot()) return "";
    return fmt::format(
        "; a leader keeps the entries that a follower needs to catch up, for {} after its last "
        "progress, and ten times as long after it has received a snapshot: to have them compacted, "
        "keep the follower away for longer while entries are written",
        to_string(leader->options().election_timeout_max));
}

// True if the leader's last compaction has left more entries than its options say.
bool keeps_more_entries(const World& world) {
    const Raft* leader = leader_of(world);
    if (leader == nullptr || !leader->snapshot()) return false;
    const uint64_t kept = leader->snapshot()->index().value() - leader->log().base().index.value();
    return kept > leader->options().snapshot_trailing_entries;
}

bool sends_snapshot(const World& world) {
    const Raft* leader = leader_of(world);
    if (leader == nullptr) return false;
    const std::vector<ServerId> members = leader->configuration().all();
    return std::any_of(members.begin(), members.end(), [&](ServerId id) {
        return id != leader->id() && leader->snapshot_sent_to(id).of > 0;
    });
}

}  // namespace

std::string advice_on_witness(const World& world) {
    for (uint32_t i = 0; i < world.servers(); ++i) {
        const Node& witness = world.node(i);
        if (!witness.running() || witness.machine_use() != MachineUse::None) continue;
        for (uint32_t k = 0; k < world.servers(); ++k) {
            const Node& other = world.node(k);
            if (!other.serves() || other.facts().last >= witness.facts().last) continue;
            return fmt::format("; the witness has a longer log than server {}, and never leads",
                               other.id().value());
        }
    }
    return "";
}

std::string advice_on(const Expect& question, uint64_t value, const World& world) {
    const bool too_high = value > question.max;
    switch (question.metric) {
        case Metric::Bytes:
            return too_high ? on_witnesses(world) + on_pieces(world) : "";
        case Metric::SnapshotsInstalled:
            return too_high ? on_older_snapshot(world) + on_pieces(world) : on_kept_entries(world);
        case Metric::LogEntries:
            if (too_high && sends_snapshot(world)) return on_older_snapshot(world);
            [[fallthrough]];
        case Metric::Behind:
            return too_high && keeps_more_entries(world) ? on_kept_entries(world) : "";
        default:
            return "";
    }
}

}  // namespace wavetank
