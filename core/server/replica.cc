// Passes inputs to the core, and carries out its output.
#include "core/server/replica.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "core/server/absent_payloads.h"

namespace wavetank {

// The commands of a smaller batch gain nothing, and those of a larger one displace each other.
constexpr uint64_t kPrefetchedMin = 32;
constexpr uint64_t kPrefetchedMax = 1024;

Replica::Replica(Environment& environment, Setup setup, std::unique_ptr<Machine> machine)
    : environment_(environment),
      raft_(Raft::start(setup.options, std::move(setup.recovered), setup.seed, environment.now())),
      state_(std::move(machine), setup.sessions),
      session_limits_(setup.sessions) {}

void Replica::start() {
    handle(Wake{});
}

void Replica::handle(const Input& input) {
    if (stuck_) return;
    if (std::holds_alternative<Written>(input)) ++commits_;
    const auto* recv = std::get_if<Recv>(&input);
    const auto* forwarded = recv ? std::get_if<ForwardProposal>(&recv->message) : nullptr;
    if (forwarded != nullptr && is_pending(*forwarded)) {
        // The core refuses it without its command. The client learns that the outcome is unknown.
        SOMETIMES("a leader refuses a forwarded copy of a command in its log");
        return step(Recv{recv->from, ForwardProposal{forwarded->term, forwarded->context, {}}});
    }
    step(input);
}

void Replica::hold() {
    CHECK(!held_);
    held_ = true;
    undrained_ = false;
}

void Replica::release() {
    CHECK(held_);
    held_ = false;
    if (!undrained_ || stuck_) return;
    settle(Wake{});
}

void Replica::step(const Input& input) {
    const auto* propose = std::get_if<Propose>(&input);
    if (propose != nullptr && propose->ticket < kTicketsOfOthers) ++proposing_;
    const ClockReading now = environment_.now();
    stepped_at_ = now.local;
    raft_.step(now, input);
    const auto* recv = is_timed_ ? std::get_if<Recv>(&input) : nullptr;
    if (recv != nullptr && std::holds_alternative<ReadIndex>(recv->message)) refresh_time();
    if (held_) {
        undrained_ = true;
        environment_.held(raft_, input);
    } else {
        settle(input);
    }
}

void Replica::settle(const Input& input) {
    const LogIndex applied_before = applied_;
    drain(input);
    // Continue with the next pages; there is no new input.
    while (output_.more_to_apply && !stuck_) drain(Wake{});
    if (stuck_) return;
    if (applied_ > applied_before) {
        if (!watches_.empty()) answer_watches();
        set_session_limits();
    }
    if (due_ != Instant::never()) advance_time();
    if (slice_due_) write_slice();
    if (sizing_) size_slice();
    Instant deadline = output_.deadline;
    if (due_ != Instant::never()) deadline = std::min(deadline, time_due());
    // The slice is not complete yet. Continue soon, but handle other inputs in between.
    if (slice_due_ || sizing_) deadline = std::min(deadline, environment_.now().local);
    environment_.set_deadline(deadline);
    CHECK(proposing_ == 0);
}

// The order only affects the speed: the core guarantees that messages may be sent at any time, so
// they are sent before entries are applied. Outcomes of proposals are handled before their entries
// are applied, and answered after that.
void Replica::drain(const Input& input) {
    raft_.drain(output_);
    if (!raft_.taking_snapshot()) {
        if (snapshot_) give_up_snapshot();
        slice_due_.reset();
    }
    environment_.stepped(raft_, input, output_);
    if (raft_.forked()) {
        stuck_ = true;
        return;
    }
    if (output_.write.id) environment_.write(output_.write);
    for (Send& each : output_.sends) send(each);
    if (output_.restore) restore(*output_.restore);
    if (stuck_) return;
    if (output_.any) {
        take_proposed();
        take_outcomes();
    }
    if (output_.apply_from <= output_.apply_upto) apply_committed();
    if (stuck_) return;
    if (copies_.size() > 0) answer_copies();
    if (!output_.reads.empty()) take_reads();
    if (!raft_.leader()) give_up_reads();
    if (output_.any) answer_operators();
    if (output_.slice_wanted) slice_due_ = output_.slice_wanted;
}

// Adds data that the core does not have in memory. If storage does not have it any more, the
// message is not sent; the network may lose messages as well.
inline void Replica::send(Send& send) {
    if (send.entries_to_fetch > 0 && !fetch_entries(send)) return;
    if (send.bytes_to_fetch > 0 && !fetch_piece(send)) return;
    auto* append = std::get_if<AppendEntries>(&send.message);
    if (append != nullptr && !read_absent_payloads(environment_, append->entries)) return;
    environment_.send(send);
}

bool Replica::fetch_entries(Send& send) {
    auto& message = std::get<AppendEntries>(send.message);
    const LogIndex first = message.prev_log_index.next();
    std::optional<EntryRange> entries = environment_.read_entries(first, send.entries_to_fetch);
    if (!entries || entries->size() != send.entries_to_fetch) return false;
    message.entries = *std::move(entries);
    send.entries_to_fetch = 0;
    return true;
}

bool Replica::fetch_piece(Send& send) {
    auto& message = std::get<InstallSnapshot>(send.message);
    std::optional<Payload> data =
        environment_.read_snapshot(message.meta.index(), {message.offset, send.bytes_to_fetch});
    if (!data || data->size() != send.bytes_to_fetch) return false;
    message.data = *std::move(data);
    send.bytes_to_fetch = 0;
    return true;
}

// The snapshot is durable and was verified when it arrived. If it cannot be loaded, another release
// has written it, or our own code has a bug. In both cases the server must not continue.
void Replica::restore(const SnapshotMeta& meta) {
    CHECK(!snapshot_);
    CHECK(meta.index() > applied_);
    give_up_sizing();
    const std::optional<std::string> data = read_snapshot(meta);
    if (!data) {
        SOMETIMES("a snapshot cannot be read back");
        stuck_ = true;
        return;
    }
    if (!state_.load(*data)) {
        stuck_ = snapshot_refused_ = true;
        return;
    }
    environment_.restored(meta, state_.digest());
    due_ = state_.entry_due(raft_.options().election_timeout_min);
    applied_ = meta.index();
    applied_at_ = stepped_at_;
    // Later entries may have changed the results of these writes.
    answer_due_writes(false);
    answer_due_reads();
}

std::optional<std::string> Replica::read_snapshot(const SnapshotMeta& meta) {
    std::string data;
    data.reserve(meta.bytes);
    while (data.size() < meta.bytes) {
        const uint64_t size =
            std::min<uint64_t>(raft_.options().snapshot_piece_bytes, meta.bytes - data.size());
        const std::optional<Payload> piece =
            environment_.read_snapshot(meta.index(), {data.size(), size});
        if (!piece || piece->size() != size) return std::nullopt;
        data.append(piece->bytes());
    }
    if (hash_bytes(data) != meta.digest) return std::nullopt;
    return data;
}

inline void Replica::apply(const Entry& entry) {
    const LogIndex index = applied_.next();
    const bool executed = state_.apply(index, entry);
    environment_.applied({index, entry, executed, state_.digest()});
    applied_ = index;
    answer_due_writes(true);
}

// Between two batches, other processes have filled the processor's cache.
void Replica::prefetch_committed() const {
    const LogIndex last = std::min(output_.apply_upto, applied_.plus(kPrefetchedMax));
    for (LogIndex index = applied_.next(); index <= last; index = index.next()) {
        const Entry& entry = raft_.log().entry_at(index);
        if (entry.kind != EntryKind::Command || entry.payload.is_absent()) continue;
        if (const auto command = decode_session_command(entry.payload.bytes()))
            state_.machine().prefetch(command->body);
    }
}

void Replica::apply_committed() {
    CHECK(output_.apply_from == applied_.next());
    if (output_.apply_upto >= applied_.plus(kPrefetchedMin)) prefetch_committed();
    while (applied_ < output_.apply_upto) {
        const LogIndex next = applied_.next();
        const Entry& entry = raft_.log().entry_at(next);
        if (!entry.payload.is_absent()) {
            apply(entry);
            continue;
        }
        const auto left = static_cast<uint32_t>(output_.apply_upto.value() - applied_.value());
        EntryRange entries = raft_.log().range(next, {left, raft_.options().sizes.slice_bytes});
        stuck_ = !read_absent_payloads(environment_, entries);
        if (stuck_) return;
        SOMETIMES("entries are applied from the disk");
        for (uint32_t i = 0; i < entries.size(); ++i) apply(entries[i]);
    }
    applied_at_ = stepped_at_;
    due_ = state_.entry_due(raft_.options().election_timeout_min);
    answer_due_reads();
}

// The limits of sessions are replicated (session_limits.h). If the options of this server say
// otherwise, it changes them when it leads. It waits until an entry of its own term is applied: its
// state then has the limits that earlier leaders have set. It does this only once in a term, so
// servers with different options do not change them again and again.
void Replica::set_session_limits() {
    const Term term = raft_.current_term();
    if (raft_.role() != Role::Leader || limits_proposal_.term == term) return;
    if (state_.sessions().limits() == session_limits_) return;
    if (raft_.log().term_at(applied_) != term) return;
    SOMETIMES("a leader changes the limits of sessions");
    limits_proposal_ = {term, next_ticket_++};
    const std::string limits = encode_session_limits(session_limits_);
    const Payload payload =
        encode_session_command({.kind = SessionCommandKind::SetLimits, .body = limits});
    step(Propose{limits_proposal_.ticket, {&payload, 1}});
}

// When an entry must bring the time of the log further (ReplicatedState::entry_due). Never, as long
// as other entries are on their way, or if this server does not lead.
Instant Replica::time_due() const {
    if (raft_.role() != Role::Leader) return Instant::never();
    const bool rests = applied_ == raft_.log().last_index() &&
                       raft_.log().term_at(applied_) == raft_.current_term();
    if (!rests) return Instant::never();
    // An attempt of an earlier term may have had a later time than the log has now.
    const Instant due = time_tried_in_ == raft_.current_term() ? std::max(due_, time_tried_) : due_;
    return saturated(due, Duration{} - raft_.log_clock_ahead());
}

// True if a query would see a time that is too old.
bool Replica::time_is_old() const {
    return is_timed_ && (stepped_at_ < applied_at_ ||
                         stepped_at_ - applied_at_ > raft_.options().election_timeout_min / 2);
}

// Makes the next entry for the time due now.
void Replica::refresh_time() {
    if (raft_.role() != Role::Leader || !time_is_old()) return;
    due_ = std::min(due_, state_.sessions().entry_time());
}

void Replica::advance_time() {
    const Instant now = environment_.now().local;
    if (time_due() > now) return;
    SOMETIMES("a leader advances the time of the log");
    // The proposal may be refused.
    time_tried_ = saturated(now, raft_.log_clock_ahead()) + raft_.options().heartbeat_interval;
    time_tried_in_ = raft_.current_term();
    const Payload nothing = encode_session_command({.kind = SessionCommandKind::KeepAlive});
    step(Propose{next_ticket_++, {&nothing, 1}});
}

}  // namespace wavetank
