// Describes some of the core's events as text.
#include "core/tcp/role_log.h"

#include <fmt/format.h>

#include "core/env/administration.h"
#include "core/raft/reasons.h"

namespace wavetank {

std::string words_of(const HistoryForked& fork) {
    const bool same = fork.here == fork.there && fork.here_term == fork.there_term;
    return fmt::format(
        "the logs of two servers contradict each other: this server has entry {} of term {}, and "
        "{} {} of term {} is in the log of server {}. Servers were probably restored from copies "
        "of different times. Before you start this server again, decide which history to keep "
        "(\"Two histories\" in docs/data.md)",
        fork.here.value(), fork.here_term.value(), same ? "another entry" : "entry",
        fork.there.value(), fork.there_term.value(), fork.leader.value());
}

std::string words_of(const EntriesLost& lost) {
    if (!lost.acknowledged) {
        return fmt::format(
            "server {} shows that the cluster is not new. So this server has no vote until it has "
            "caught up: it has missed the first election, was created again on an empty disk, was "
            "restored from an older backup than that server, or is the second one that was "
            "recovered",
            lost.leader.value());
    }
    return fmt::format(
        "this server's disk was restored from an older copy: it had told the leader, server {}, "
        "that it has the log up to entry {}, but it does not. It has no vote until it has caught "
        "up. Never restore a single server: this may not be detected, and acknowledged writes can "
        "be lost (\"Backups\" in docs/data.md)",
        lost.leader.value(), lost.acknowledged.value());
}

std::string words_of(const PeerLostEntries& lost) {
    return fmt::format(
        "server {} has lost its log, which it had acknowledged up to entry {}: its disk was "
        "emptied, or restored from an older copy. It has no vote until it has caught up",
        lost.peer.value(), lost.acknowledged.value());
}

void RoleLog::stepped(const Raft& raft, const Output& output) {
    for (const Event& event : output.events) tell(raft, event);
    tell_snapshots(raft);
    const bool follows = raft.leader() && raft.role() == Role::Follower;
    if (!follows || (followed_ == raft.leader() && followed_term_ == raft.current_term())) return;
    followed_ = raft.leader();
    followed_term_ = raft.current_term();
    log_(fmt::format("follows server {} in term {}", followed_.value(), followed_term_.value()));
}

void RoleLog::tell(const Raft& raft, const Event& event) {
    if (const auto* leader = std::get_if<BecameLeader>(&event)) {
        log_(fmt::format("leads term {}", leader->term.value()));
    } else if (const auto* down = std::get_if<SteppedDown>(&event)) {
        log_(
            fmt::format("no longer leads term {}: {}", down->term.value(), words_of(down->reason)));
    } else if (std::holds_alternative<ConfigurationChanged>(event)) {
        // A server that catches up goes through the same configuration several times.
        const std::string members = raft.configuration().to_string();
        if (members != members_) log_("the members are " + members);
        members_ = members;
    } else if (const auto* refused = std::get_if<Refused>(&event)) {
        tell(*refused);
    } else if (const auto* lost = std::get_if<EntriesLost>(&event)) {
        log_(words_of(*lost));
    } else if (const auto* peer = std::get_if<PeerLostEntries>(&event)) {
        log_(words_of(*peer));
    }
}

void RoleLog::tell_snapshots(const Raft& raft) {
    if (tell_snapshot(raft.id(), raft.arriving_snapshot())) {
        log_("receives a snapshot, " + words_of(raft.arriving_snapshot()));
    }
    if (raft.role() != Role::Leader) {
        // Transfers from its time as leader are over.
        std::erase_if(snapshots_, [&](const auto& told) { return told.first != raft.id(); });
        return;
    }
    for (const ServerId peer : raft.configuration().all()) {
        if (peer == raft.id()) continue;
        const SnapshotProgress now = raft.snapshot_sent_to(peer);
        if (now.of == 0 && snapshots_.contains(peer)) {
            log_(fmt::format("server {} has received its snapshot", peer.value()));
        }
        if (!tell_snapshot(peer, now)) continue;
        log_(fmt::format("server {} receives a snapshot, {}", peer.value(), words_of(now)));
    }
}

// True if a progress line is due.
bool RoleLog::tell_snapshot(ServerId to, const SnapshotProgress& now) {
    if (now.of == 0) {
        if (!snapshots_.empty()) snapshots_.erase(to);
        return false;
    }
    Told& told = snapshots_[to];
    const auto time = std::chrono::steady_clock::now();
    if (told.attempt == now.attempt && time - told.at < std::chrono::seconds(10)) return false;
    told = {now.attempt, time};
    return true;
}

void RoleLog::tell(const Refused& refused) {
    ++refused_;
    const auto now = std::chrono::steady_clock::now();
    if (now - refused_told_ < std::chrono::seconds(1)) return;
    log_(fmt::format("refused {} messages that no correct server sends, the last by server {}: {}",
                     refused_, refused.from.value(), words_of(refused.reason)));
    refused_told_ = now;
    refused_ = 0;
}

}  // namespace wavetank
