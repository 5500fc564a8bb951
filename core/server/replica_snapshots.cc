// Takes snapshots while the server continues to work. The core requests each slice when the
// previous one is durable, so saving the state and writing it delay other work by one slice at
// most.
#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/env/backup_messages.h"
#include "core/server/absent_payloads.h"
#include "core/server/replica.h"

namespace wavetank {
namespace {

// The database adds to the bytes, they pass through its write-ahead log, and the Raft log must
// still be able to grow.
uint64_t room_for(uint64_t snapshot_bytes) {
    return snapshot_bytes + snapshot_bytes / 8 + std::min<uint64_t>(snapshot_bytes, 32 << 20) +
           (4 << 20);
}

std::string no_room(ServerId server, uint64_t free, uint64_t snapshot_bytes) {
    SOMETIMES("a snapshot is refused because the disk is too full");
    return "the disk of server " + std::to_string(server.value()) +
           " is too full for a snapshot: " + std::to_string(free >> 10) +
           " KiB are free, and it needs at least " +
           std::to_string(room_for(snapshot_bytes) >> 10) +
           " KiB. The server goes on; make room on its disk";
}

}  // namespace

bool Replica::take_snapshot() {
    if (stuck_ || snapshot_ || !raft_.may_take_snapshot()) return false;
    step(BeginSnapshot{});
    return true;
}

// A write that fails ends the server, and a database does not shrink afterwards. So a snapshot that
// the server does not need itself begins only if it fits. To know its size, the state is saved once
// without the disk, also in slices.
void Replica::ask_for_snapshot(const ClientRequest& request) {
    if (sizing_) {
        const ClientRequest before = std::exchange(sizing_->request, request);
        if (before.client != request.client || before.request != request.request)
            reply(before, ReplyStatus::Busy);
        return;
    }
    const bool possible = !snapshot_ && raft_.may_take_snapshot();
    const uint64_t free = possible ? environment_.free_bytes() : Environment::kNoKnownLimit;
    if (free == Environment::kNoKnownLimit) return begin_asked_snapshot(request);
    if (free < room_for(0))
        return reply(request, ReplyStatus::Refused, no_room(raft_.id(), free, 0));
    state_.freeze();
    sizing_ = std::make_unique<Sizing>(Sizing{request});
    size_slice();
    if (sizing_) step(Wake{});  // sets the deadline for the next slice
}

void Replica::size_slice() {
    std::string slice;
    const bool done = state_.save_some(slice, raft_.options().sizes.slice_bytes);
    sizing_->bytes += slice.size();
    if (!done) return;
    const std::unique_ptr<Sizing> sized = std::move(sizing_);
    const uint64_t free = environment_.free_bytes();
    if (free < room_for(sized->bytes))
        sized->bytes -= std::min(sized->bytes, environment_.reusable_bytes() / 64 * 63);
    if (free >= room_for(sized->bytes)) return begin_asked_snapshot(sized->request);
    reply(sized->request, ReplyStatus::Refused, no_room(raft_.id(), free, sized->bytes));
}

void Replica::give_up_sizing() {
    if (!sizing_) return;
    reply(sizing_->request, ReplyStatus::Busy);
    sizing_.reset();
    state_.thaw();
}

void Replica::begin_asked_snapshot(const ClientRequest& request) {
    if (request.kind == RequestKind::ReadSnapshot) {
        reply(request, ReplyStatus::Busy);
        take_snapshot();
    } else if (take_snapshot()) {
        reply(request, ReplyStatus::Ok);
    } else {
        reply(request, ReplyStatus::Refused,
              "there is nothing new to save, or another snapshot is under way");
    }
}

void Replica::write_slice() {
    give_up_sizing();
    if (snapshot_ &&
        (snapshot_->index != slice_due_->index || snapshot_->bytes != slice_due_->offset)) {
        give_up_snapshot();  // the core has started another one
    }
    if (!snapshot_) {
        CHECK(slice_due_->index == applied_);
        CHECK(slice_due_->offset == 0);
        state_.freeze();
        snapshot_ = std::make_unique<Snapshot>();
        snapshot_->index = slice_due_->index;
    }
    Snapshot& snapshot = *snapshot_;
    const std::size_t size_max = raft_.options().snapshot_piece_bytes;
    if (!snapshot.all_saved && snapshot.saved.size() - snapshot.taken < size_max) {
        snapshot.saved.erase(0, snapshot.taken);
        snapshot.taken = 0;
        snapshot.all_saved = state_.save_some(snapshot.saved, size_max - snapshot.saved.size());
    }
    const std::string_view rest = std::string_view(snapshot.saved).substr(snapshot.taken);
    // Searching for data to save has taken its time already. Continue with the next input.
    if (!snapshot.all_saved && rest.size() < size_max) return;

    const std::string_view bytes = rest.substr(0, size_max);
    SnapshotSlice slice{snapshot.index, snapshot.bytes, Payload::copy_of(bytes)};
    snapshot.taken += bytes.size();
    snapshot.bytes += bytes.size();
    snapshot.hash.add(bytes);
    slice_due_.reset();
    if (snapshot.all_saved && bytes.size() == rest.size()) {
        slice.last = true;
        slice.digest = snapshot.hash.value();
        snapshot_.reset();
    } else {
        SOMETIMES("a snapshot is written in several slices");
    }
    step(slice);
}

void Replica::read_for_backup(const ClientRequest& request) {
    const auto wanted = decode_snapshot_piece_request(request.body.bytes());
    if (!wanted) return reply(request, ReplyStatus::Refused, "the request names no piece");
    const std::optional<SnapshotMeta> meta = raft_.snapshot();
    if (!meta || meta->index() < wanted->at_least) {
        if (applied_ < wanted->at_least) return reply(request, ReplyStatus::Busy);
        return ask_for_snapshot(request);
    }
    const uint64_t offset = std::min(wanted->offset, meta->bytes);
    const uint64_t size =
        std::min({meta->bytes - offset, uint64_t{raft_.options().snapshot_piece_bytes},
                  raft_.options().sizes.backup_piece_bytes});
    // A snapshot that is being taken would replace this one too soon, and it may not be durable
    // yet.
    std::optional<Payload> piece;
    if (!raft_.taking_snapshot()) {
        piece = size == 0 ? Payload() : environment_.read_snapshot(meta->index(), {offset, size});
    }
    if (!piece) {
        reply(request, ReplyStatus::Busy);
        return step(
            SnapshotRead{.last = false});  // so that the next snapshot does not begin at once
    }
    reply(request, ReplyStatus::Ok,
          encode(SnapshotPieceReply{.application = state_.machine().chosen_name(),
                                    .last = meta->last,
                                    .bytes = meta->bytes,
                                    .digest = meta->digest,
                                    .data = piece->bytes()}));
    step(SnapshotRead{.last = offset + size == meta->bytes});
}

// Another server may have acknowledged entries that are not known to be committed here.
std::optional<LogBase> Replica::save_all(std::string& out) {
    if (sizing_ || snapshot_ || applied_ < raft_.log().last_index()) stuck_ = true;
    give_up_sizing();
    if (snapshot_) give_up_snapshot();
    const Log& log = raft_.log();
    while (log.in_memory(applied_.next())) {
        EntryRange next = log.range(applied_.next(), {1, raft_.options().sizes.slice_bytes});
        if (!read_absent_payloads(environment_, next)) break;
        applied_ = applied_.next();
        state_.apply(applied_, next[0]);
    }
    if (!applied_ || !log.knows_chain(applied_)) return std::nullopt;
    state_.freeze();
    while (!state_.save_some(out, raft_.options().sizes.slice_bytes)) continue;
    return log.base_at(applied_);
}

// The core does not need this snapshot any more.
void Replica::give_up_snapshot() {
    SOMETIMES("a snapshot is cancelled while it is taken");
    snapshot_.reset();
    state_.thaw();
}

}  // namespace wavetank
