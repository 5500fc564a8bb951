// Follows each transfer from its first message until the follower has caught up.
#include "sim/check/conformance/transfers.h"

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// A message without data asks how much of the snapshot has arrived.
bool is_question(const Send& send, const InstallSnapshot& install) {
    return install.data.size() == 0 && send.bytes_to_fetch == 0;
}

// After this many maximum election timeouts without progress, a leader may give up a follower
// (Raft::standstill). Includes a margin for clocks that are set.
constexpr int64_t kStandstillMin = 9;

// After this many heartbeat intervals without progress, a leader has asked again how much has
// arrived. The core waits for 32 at most.
constexpr int64_t kPatienceMax = 34;

}  // namespace

void TransferOracle::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    const auto* install = std::get_if<InstallSnapshot>(&send.message);
    const auto* append = std::get_if<AppendEntries>(&send.message);
    if (install == nullptr && append == nullptr) return;
    Transfer& known = transfers_.of(from, to);
    const uint64_t epoch = install != nullptr ? install->epoch : append->epoch;
    if (known.term != from.memory.term || known.epoch != epoch) {
        known = Transfer{.term = from.memory.term, .epoch = epoch};
    }
    known.may_have_ended = false;
    if (install == nullptr) {
        if (known.snapshot) judge_patience(from, send, known);
        return;
    }
    if (known.snapshot == install->meta.index()) {
        judge_message(from, send, *install, known);
    } else {
        begun_by_ = from.id;
        known.snapshot = install->meta.index();
        known.bytes = 0;
        known.moved = from.memory.local_time;
        known.overdue = Instant();
        known.catches_up_to = LogIndex();
    }
    if (is_question(send, *install)) known.asked = from.memory.local_time;
}

// Called for each AppendEntries, also heartbeats, while the peer receives a snapshot. After a
// pause, the leader may send one before it has looked at its transfers.
void TransferOracle::judge_patience(const ServerShadow& from, const Send& send, Transfer& known) {
    const Duration interval = from.options.heartbeat_interval;
    const Instant now = from.memory.local_time;
    const Duration silence = now - std::max({known.moved, known.asked, known.answered});
    // A newer snapshot waits until the peer answers.
    if (silence < interval * kPatienceMax || known.snapshot != from.memory.snapshot) {
        known.overdue = Instant();
        return;
    }
    if (known.overdue == Instant()) known.overdue = now;
    if (now - known.overdue < interval * 2) return;
    findings_.report(kTransfers,
                     "server {}, leader of term {}, sends its snapshot to server {}, got no answer "
                     "for {}, and does not ask how much has arrived",
                     from.id, from.memory.term, send.to, rounded(silence));
    known.asked = now;
}

void TransferOracle::judge_message(const ServerShadow& from, const Send& send,
                                   const InstallSnapshot& install, const Transfer& known) {
    const Options& options = from.options;
    if (is_question(send, install)) {
        const Duration silence = from.memory.local_time - std::max(known.moved, known.asked);
        if (silence >= options.heartbeat_interval * 2) return;
        findings_.report(kTransfers,
                         "server {}, leader of term {}, interrupts the transfer of its snapshot to "
                         "server {} and asks how much has arrived, {} after the last {}",
                         from.id, from.memory.term, send.to, rounded(silence),
                         known.moved > known.asked ? "progress" : "question");
        return;
    }
    const uint64_t size = std::max<uint64_t>(install.data.size(), send.bytes_to_fetch);
    const uint64_t open = install.offset - std::min(install.offset, known.bytes);
    const uint64_t pieces = (open + size - 1) / options.snapshot_piece_bytes + 1;
    const bool fits = open == 0 || (open + size <= options.window_bytes_max &&
                                    pieces <= options.window_messages_max);
    if (fits && size <= options.snapshot_piece_bytes) return;
    findings_.report(kBounds,
                     "server {}, leader of term {}, sends server {} {} bytes of a snapshot, while "
                     "{} bytes are unanswered; the limits are {} bytes a piece, {} pieces and {} "
                     "bytes",
                     from.id, from.memory.term, send.to, size, open,
                     uint64_t{options.snapshot_piece_bytes}, uint64_t{options.window_messages_max},
                     options.window_bytes_max);
}

// Called at the next step after a transfer has begun, because a message of the same step may show
// that another one has ended. Transfers to removed servers and to those without a vote do not
// count: the leader may have ended them, and no message shows when.
void TransferOracle::judge_count(const ServerShadow& leader) {
    if (leader.memory.role != Role::Leader) return;
    const Duration patience = leader.options.election_timeout_max * kStandstillMin;
    const Configuration& members = shadow_.configuration_of(leader);
    const auto& servers = shadow_.servers();
    const auto count = std::count_if(servers.begin(), servers.end(), [&](const auto& peer) {
        const Transfer& known = transfers_.of(leader, peer);
        return members.contains(peer.id) && peer.disk.hard_state.joined && known.snapshot &&
               known.term == leader.memory.term &&
               leader.memory.local_time - known.moved < patience;
    });
    if (count <= int64_t{leader.options.snapshot_transfers_max}) return;
    findings_.report(
        kBounds, "server {}, leader of term {}, sends its snapshot to {} servers; the limit is {}",
        leader.id, leader.memory.term, static_cast<uint64_t>(count),
        uint64_t{leader.options.snapshot_transfers_max});
}

void TransferOracle::before_step(const ServerShadow& server, const Observation& now) {
    if (begun_by_) judge_count(shadow_.server(std::exchange(begun_by_, {})));
    const auto* recv = std::get_if<Recv>(now.input);
    if (recv == nullptr || server.memory.role != Role::Leader) return;
    const ServerShadow* peer = shadow_.find_server(recv->from);
    if (peer == nullptr) return;
    Transfer& known = transfers_.of(server, *peer);
    if (const auto* reply = std::get_if<InstallSnapshotReply>(&recv->message)) {
        const bool of_this = reply->term == known.term && reply->epoch == known.epoch &&
                             reply->index == known.snapshot;
        if (of_this) known.answered = server.memory.local_time;
        if (!of_this || reply->next_offset <= known.bytes) return;
        known.bytes = reply->next_offset;
        known.moved = server.memory.local_time;
    } else if (const auto* entries = std::get_if<AppendEntriesReply>(&recv->message)) {
        // The leader searches again for the index where the logs agree.
        if (!entries->success) known.catches_up_to = LogIndex();
        known.may_have_ended = entries->no_vote != 0;
    }
}

void TransferOracle::on_match(const ServerShadow& leader, const ServerShadow& peer,
                              LogIndex match) {
    Transfer& known = transfers_.of(leader, peer);
    if (known.term != leader.memory.term) return;
    if (match < known.match) known.catches_up_to = LogIndex();  // it has no vote any more
    known.match = match;
    if (known.snapshot && match >= leader.memory.base) {  // by the snapshot, or by older messages
        known.snapshot = LogIndex();
        known.catches_up_to = leader.memory.log.last_index();
        known.arrived = leader.memory.local_time;
    }
    if (match >= known.catches_up_to) known.catches_up_to = LogIndex();
}

void TransferOracle::members_changed(const ServerShadow& leader) {
    const Configuration& before = shadow_.tree[leader.memory.before.configuration].configuration;
    for (const ServerShadow& peer : shadow_.servers()) {
        // The transfer to a removed server goes on for a short time.
        const bool joins =
            !before.contains(peer.id) && shadow_.configuration_of(leader).contains(peer.id);
        if (joins) transfers_.of(leader, peer) = {};
    }
}

void TransferOracle::snapshot_taken(const ServerShadow& server, const Observation& now) {
    if (server.memory.role != Role::Leader || now.role != Role::Leader) return;
    const Duration patience = server.options.election_timeout_max * kStandstillMin;
    for (const ServerId id : shadow_.configuration_of(server).all()) {
        const ServerShadow* peer = shadow_.find_server(id);
        if (peer == nullptr || id == server.id) continue;
        const Transfer& known = transfers_.of(server, *peer);
        if (known.term != server.memory.term || known.may_have_ended) continue;
        if (known.snapshot && server.memory.local_time - known.moved < patience) {
            findings_.report(kTransfers,
                             "server {}, leader of term {}, replaces its snapshot up to index {} "
                             "by one up to {} while it sends it to server {}, which has {} bytes "
                             "of it and got the last ones {} ago",
                             server.id, server.memory.term, known.snapshot, now.snapshot, id,
                             known.bytes, rounded(server.memory.local_time - known.moved));
        }
        const LogIndex base = now.log->base().index;
        if (!known.catches_up_to || base <= known.match) continue;
        if (server.memory.local_time - known.arrived >= patience) continue;
        findings_.report(
            kTransfers,
            "server {}, leader of term {}, removes its log up to index {}, although server {} got "
            "a snapshot {} ago and now needs the entries from index {} on",
            server.id, server.memory.term, base, id,
            rounded(server.memory.local_time - known.arrived), known.match.next());
    }
}

}  // namespace wavetank
