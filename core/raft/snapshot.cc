// Snapshots (paper section 7): our own, which shorten the log, and those from a leader, for a
// follower that needs compacted entries. A transfer starts with the question how much of this
// snapshot the follower already has. Received pieces remain after a restart of either side, as long
// as the snapshot is the same. Installing a leader's snapshot replaces log and state machine in one
// durable step.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/share.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

// --- Our own snapshots ---

// The bytes of payloads after which the next snapshot is due; zero: never.
inline uint64_t Raft::snapshot_bytes_limit() const {
    if (options_.snapshot_bytes_min == 0) return options_.snapshot_bytes;
    const uint64_t last = snapshot_ ? snapshot_->bytes : 0;
    const uint64_t by_size = last * Options::kSnapshotExpansion;
    return std::min(std::max(by_size, options_.snapshot_bytes_min), options_.snapshot_bytes);
}

// Restarts the counters after a snapshot was loaded. Each server starts at another fraction of the
// limits, so that they do not all write snapshots at the same time.
void Raft::count_from_snapshot() {
    entries_since_snapshot_ = share_of(options_.id, options_.snapshot_entries);
    bytes_since_snapshot_ = share_of(options_.id, snapshot_bytes_limit());
}

bool Raft::snapshot_is_due() const {
    const auto over = [](uint64_t count, uint64_t limit) { return limit > 0 && count >= limit; };
    return over(entries_since_snapshot_, options_.snapshot_entries) ||
           over(bytes_since_snapshot_, snapshot_bytes_limit());
}

bool Raft::may_take_snapshot() const {
    if (own_snapshot_ || restore_due_ || ended() || !writes_.done(snapshot_write_)) {
        return false;
    }
    // A snapshot that we are sending would have to start again, and might never arrive.
    if (snapshot_transfers() > 0) return false;
    if (snapshot_read_at_ && now_ - *snapshot_read_at_ < standstill()) return false;
    // A leader's snapshot will replace the present state, so saving it would be useless; unless
    // entries were applied in the meantime.
    if (arriving_ && arriving_->applied == last_applied_) return false;
    // A server that was added does not know the members at earlier indexes.
    return last_applied_ > (snapshot_ ? snapshot_->index() : LogIndex()) &&
           !configurations_.at(last_applied_).all().empty();
}

// Requests the first slice, or the next one when the previous one is durable. Requires that our own
// snapshot is being taken, or is due.
void Raft::ask_for_slice(Output& output) {
    if (!own_snapshot_ && may_take_snapshot()) own_snapshot_ = OwnSnapshot();
    if (!own_snapshot_ || own_snapshot_->asked || !writes_.done(own_snapshot_->written)) return;
    if (output.more_to_apply) return;  // the host calls drain again
    if (!own_snapshot_->meta.index()) begin_own_snapshot();
    own_snapshot_->asked = true;
    output.slice_wanted = {own_snapshot_->meta.index(), own_snapshot_->bytes};
}

void Raft::begin_own_snapshot() {
    own_snapshot_->meta.last = log_.base_at(last_applied_);
    own_snapshot_->meta.configuration = configurations_.at(last_applied_);
    own_snapshot_->log_bytes = bytes_since_snapshot_;
    arriving_.reset();  // there is room for only one of them
}

void Raft::on(const BeginSnapshot&) {
    if (may_take_snapshot()) own_snapshot_ = OwnSnapshot();
}

void Raft::on(const SnapshotRead& read) {
    snapshot_read_at_ = read.last ? std::nullopt : std::optional(now_);
}

void Raft::on(const SnapshotSlice& slice) {
    // Our snapshot may have been dropped, because one from a leader has arrived.
    if (!own_snapshot_ || !own_snapshot_->asked) return;
    OwnSnapshot& own = *own_snapshot_;
    if (slice.index != own.meta.index() || slice.offset != own.bytes) return;
    own.asked = false;
    if (slice.data.size() > 0) {
        own.written = writes_.next_id();
        writes_.piece_came(SnapshotPiece{own.meta, slice.offset, slice.data});
        own.bytes += slice.data.size();
    }
    if (slice.last) finish_own_snapshot(slice.digest);
}

// The index after which the entries before our snapshot stay, if those after `index` are not too
// many.
LogIndex Raft::within_trailing_bytes(LogIndex index) const {
    if (options_.snapshot_trailing_bytes == 0) return index;
    return log_.start_of_bytes(std::max(index, log_.base().index), snapshot_->index(),
                               options_.snapshot_trailing_bytes);
}

// All slices are written. The snapshot becomes durable in one step with the compaction of the log.
void Raft::finish_own_snapshot(uint64_t digest) {
    SnapshotMeta meta = own_snapshot_->meta;
    meta.bytes = own_snapshot_->bytes;
    meta.digest = digest;
    CHECK(meta.bytes > 0);
    entries_since_snapshot_ = last_applied_.value() - meta.index().value();
    bytes_since_snapshot_ -= own_snapshot_->log_bytes;
    own_snapshot_.reset();
    snapshot_ = meta;
    snapshot_write_ = writes_.next_id();
    configurations_.compact_to(meta.index());
    const uint64_t kept = std::min(options_.snapshot_trailing_entries, meta.index().value());
    const LogIndex wanted =
        std::min(within_trailing_bytes(LogIndex(meta.index().value() - kept)), compaction_limit());
    const LogIndex compact_to = log_.compactable_to(std::max(wanted, log_.base().index));
    std::optional<Compaction> compaction;
    if (compact_to > log_.base().index) {
        log_.compact_to(compact_to);
        if (options_.log_memory_bytes > 0) log_.trim();
        compaction = Compaction{log_.base(), false};
        news_.add(Compacted{compact_to});
    }
    writes_.snapshot_taken(meta, compaction);
}

// --- Sending ---

// The number of transfers that make progress; one that stands still does not delay others. A peer
// may be silent for as long as a piece needs on a slow link.
uint32_t Raft::snapshot_transfers() const {
    if (role_ != Role::Leader) return 0;
    return static_cast<uint32_t>(std::count_if(
        lead_->progress.begin(), lead_->progress.end(), [this](const Progress& progress) {
            return progress.state == ProgressState::Snapshot &&
                   now_ - progress.transfer.moved_at() < standstill();
        }));
}

// Requires that our snapshot is durable.
void Raft::begin_transfer_to(Progress& progress) {
    const Duration patience = options_.heartbeat_interval * 2;
    const Duration delay_max = options_.election_timeout_min / 4;
    progress.send_snapshot(SnapshotTransfer({snapshot_->index(), snapshot_->bytes},
                                            {.patience = patience, .delay_max = delay_max}, now_));
}

void Raft::send_snapshot_to(ServerId peer, Progress& progress) {
    if (!snapshot_ || !writes_.done(snapshot_write_))
        return;  // its data cannot be read before that
    const bool under_way = progress.state == ProgressState::Snapshot;
    if (!under_way || progress.transfer.snapshot().index != snapshot_->index()) {
        // A new snapshot is being written, and would replace this one too soon.
        if (own_snapshot_ || !is_heard(progress)) return;
        if (snapshot_transfers() >= options_.snapshot_transfers_max) return;
        if (under_way) {
            SOMETIMES("a snapshot is superseded while it is sent");
        }
        begin_transfer_to(progress);
    }
    SnapshotTransfer& transfer = progress.transfer;
    InstallSnapshot message{current_term(), *snapshot_, 0, Payload(), progress.epoch};
    if (transfer.take_question(now_)) send(peer, message);
    const SnapshotTransfer::Limits limits{options_.snapshot_piece_bytes,
                                          options_.window_messages_max, options_.window_bytes_max};
    while (const uint32_t bytes = transfer.next_piece(limits)) {
        message.offset = transfer.next();
        send(peer, message).bytes_to_fetch = bytes;
        transfer.sent(bytes, now_);
    }
}

void Raft::on_message(ServerId from, const InstallSnapshotReply& reply) {
    if (adopt_term(reply.term)) return;
    if (role_ != Role::Leader || reply.term != current_term()) return;
    Progress* const progress = progress_of(from);
    if (progress == nullptr || reply.epoch != progress->epoch) return;
    progress->last_contact = progress->last_progress = now_;
    const SnapshotTransfer::Snapshot& sent = progress->transfer.snapshot();
    // The reply belongs to a transfer that has ended.
    if (progress->state != ProgressState::Snapshot || sent.index != reply.index) return;
    if (reply.next_offset > sent.bytes) {
        refuse(from, RefuseReason::BadSnapshot);
        return;
    }
    if (!progress->transfer.answered(reply.next_offset, now_)) return;
    moved(*progress);
    if (own_snapshot_ && progress->transfer.moved_at() == now_) {
        SOMETIMES("a leader cancels its new snapshot while a follower receives the old one");
        own_snapshot_.reset();
    }
}

SnapshotProgress Raft::snapshot_sent_to(ServerId peer) const {
    const Progress* const to = progress(peer);
    if (to == nullptr || to->state != ProgressState::Snapshot) return {};
    return {to->transfer.acknowledged(), to->transfer.snapshot().bytes, to->transfers_begun};
}

// --- Receiving ---

SnapshotProgress Raft::arriving_snapshot() const {
    const bool goes_on = arriving_ && arriving_->applied == last_applied_;
    if (!goes_on) return {};  // otherwise the leader sends entries instead
    return {arriving_->bytes, arriving_->meta.bytes, arriving_->attempt};
}

std::optional<Raft::Arriving> Raft::Arriving::recovered(const Recovered& from) {
    if (!from.partial) return std::nullopt;
    return Arriving{.meta = from.partial->meta, .bytes = from.partial->bytes};
}

void Raft::on_message(ServerId from, const InstallSnapshot& request) {
    if (request.term < current_term()) {
        send(from, InstallSnapshotReply{.term = current_term()});
        return;
    }
    if (!from_rightful_leader(from, request.term) || !acceptable(from, request)) return;
    adopt_term(request.term);
    if (role_ != Role::Follower || leader_ != from) become_follower(current_term(), from);
    heard_leader();
    meet_history(from);
    if (already_covered(from, request)) return;
    collect(from, request);
}

bool Raft::acceptable(ServerId from, const InstallSnapshot& request) {
    const SnapshotMeta& meta = request.meta;
    const char* why = "";
    const bool sound = meta.index() && meta.bytes > 0 && meta.last.term &&
                       meta.last.term <= request.term && meta.configuration.valid(&why) &&
                       request.offset <= meta.bytes &&
                       request.data.size() <= meta.bytes - request.offset;
    if (!sound) {
        refuse(from, RefuseReason::BadSnapshot);
        return false;
    }
    if (!request.data.verify()) {
        refuse(from, RefuseReason::Corrupt);
        return false;
    }
    return same_history(from, meta.last);
}

// True if our log has everything that the snapshot contains (paper figure 13, step 6). The entry at
// its end must be the same one; a later term at that index is not enough. Then nothing is
// installed.
bool Raft::already_covered(ServerId from, const InstallSnapshot& request) {
    const LogIndex index = request.meta.index();
    if (index > commit_index_) {
        const bool have =
            index <= log_.last_index() && log_.term_at(index) == request.meta.last.term;
        if (!have) return false;
        SOMETIMES("a follower already has what a snapshot contains");
        verified_ = std::max(verified_, index);
        advance_commit(index);
    }
    send_when_durable({DeferredMessage::Kind::AckEntries, current_term(), writes_.covering(index),
                       from, index, 0, request.epoch});
    return true;
}

void Raft::collect(ServerId from, const InstallSnapshot& request) {
    if (own_snapshot_) {
        SOMETIMES("a leader's snapshot replaces one that is being taken");
        own_snapshot_.reset();
    }
    if (!arriving_ || arriving_->meta != request.meta) {
        const uint32_t attempt = arriving_ ? arriving_->attempt + 1 : 1;
        // Pieces that came before are replaced on disk, even those of the same snapshot: our own
        // may have been there in the meantime, or an old message may have brought another one.
        std::erase_if(deferred_messages_, [](const DeferredMessage& deferred) {
            return deferred.kind == DeferredMessage::Kind::AckPiece;
        });
        arriving_ = Arriving{request.meta, 0, WriteId(), LogIndex(), attempt, {}, 0};
    } else if (request.data.size() == 0 && arriving_->bytes > 0) {
        SOMETIMES("the transfer of a snapshot continues after an interruption");
    }
    Arriving& arriving = *arriving_;
    arriving.applied = last_applied_;
    if (request.data.size() > 0 && request.offset >= arriving.bytes) {
        // Drop the piece if it exceeds what a leader sends without an answer, or if there is no
        // room because our own snapshot is not on disk yet: it will be sent again. Pieces that
        // arrived too early must not keep out the missing one.
        const bool too_early = request.offset > arriving.bytes;
        const uint64_t waiting = writes_.piece_bytes() + (too_early ? arriving.early_bytes : 0);
        if (writes_.snapshot_waiting() || waiting > options_.window_bytes_max) return;
        const bool is_new = arriving.early.emplace(request.offset, request.data).second;
        if (is_new) arriving.early_bytes += request.data.size();
        take_pieces();
    }
    if (arriving.bytes == arriving.meta.bytes) {
        install(from, request);
        return;
    }
    send_when_durable({DeferredMessage::Kind::AckPiece, current_term(), arriving.written, from,
                       request.meta.index(), arriving.bytes, request.epoch});
}

// Passes consecutive pieces to the disk.
void Raft::take_pieces() {
    Arriving& arriving = *arriving_;
    while (!arriving.early.empty() && arriving.early.begin()->first <= arriving.bytes) {
        const auto first = arriving.early.begin();
        const Payload data = first->second;
        arriving.early_bytes -= data.size();
        if (first->first == arriving.bytes) {
            arriving.written = writes_.next_id();
            writes_.piece_came(SnapshotPiece{arriving.meta, arriving.bytes, data});
            arriving.bytes += data.size();
        }
        arriving.early.erase(first);
    }
}

void Raft::install(ServerId from, const InstallSnapshot& request) {
    const SnapshotMeta meta = request.meta;
    CHECK(meta.index() > commit_index_);
    SOMETIMES("a follower installs a snapshot");
    // Up to here our log is equal to the leader's, so it agrees with the snapshot. Different
    // entries after this index are removed, in memory and on disk (known bug S04, scenarios/bugs).
    const LogIndex agrees_to = std::max(commit_index_, verified_);
    writes_.log_replaced(meta, agrees_to.next());
    log_ = Log(meta.last);
    configurations_.reset({meta.index(), meta.configuration});
    arriving_.reset();
    snapshot_ = meta;
    snapshot_write_ = writes_.next_id();
    restore_due_ = true;
    verified_ = std::max(verified_, meta.index());
    configuration_changed();
    news_.add(SnapshotInstalled{meta.index()});
    advance_commit(meta.index());
    send_when_durable({DeferredMessage::Kind::AckEntries, current_term(), snapshot_write_, from,
                       meta.index(), 0, request.epoch});
}

}  // namespace wavetank
