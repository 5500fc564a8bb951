// Converts plain structs to heads, with one function for each kind of message, and appends the
// payloads. Each function reads its struct with a structured binding. So if somebody adds a field
// to the struct, the code does not compile until the field is encoded as well.
#include <fmt/format.h>

#include "core/base/check.h"
#include "core/wire/body.h"
#include "core/wire/head_arena.h"
#include "core/wire/raft_codec.h"
#include "raft.pb.h"

namespace wavetank {
namespace {

wire::EntryKind kind_of(EntryKind kind) {
    switch (kind) {
        case EntryKind::Empty:
            return wire::ENTRY_KIND_EMPTY;
        case EntryKind::Command:
            return wire::ENTRY_KIND_COMMAND;
        case EntryKind::Configuration:
            return wire::ENTRY_KIND_CONFIGURATION;
    }
    CHECK(false);
    return wire::ENTRY_KIND_UNSPECIFIED;
}

void fill(const EntryRange& from, wire::EntryRange& to) {
    const auto count = static_cast<int>(from.size());
    to.set_first_index(from.first_index().value());
    to.mutable_kinds()->Reserve(count);
    to.mutable_terms()->Reserve(count);
    to.mutable_times()->Reserve(count);
    to.mutable_errors()->Reserve(count);
    to.mutable_payload_bytes()->Reserve(count);
    to.mutable_payload_digests()->Reserve(count);
    for (uint32_t i = 0; i < from.size(); ++i) {
        const auto& [term, kind, payload, time, error] = from[i];
        to.add_kinds(kind_of(kind));
        to.add_terms(term.value());
        to.add_times(time.nanos);
        to.add_errors(error.nanos);
        to.add_payload_bytes(payload.size());
        to.add_payload_digests(payload.digest());
    }
}

void fill(const std::vector<ServerId>& from, google::protobuf::RepeatedField<uint64_t>& to) {
    to.Reserve(static_cast<int>(from.size()));
    for (const ServerId id : from) to.AddAlreadyReserved(id.value());
}

void fill(const Configuration& from, wire::Configuration& to) {
    const auto& [voters, outgoing, learners] = from.members();
    fill(voters, *to.mutable_voters());
    fill(outgoing, *to.mutable_outgoing());
    fill(learners, *to.mutable_learners());
}

void fill(const SnapshotMeta& from, wire::SnapshotMeta& to) {
    const auto& [last, configuration, bytes, digest] = from;
    const auto& [index, term, chain, clock] = last;
    to.set_last_index(index.value());
    to.set_last_term(term.value());
    to.set_chain(chain);
    to.set_time(clock.local.nanos);
    to.set_error(clock.error.nanos);
    fill(configuration, *to.mutable_configuration());
    to.set_bytes(bytes);
    to.set_digest(digest);
}

void fill(const PreVote& from, wire::RaftMessage& message) {
    const auto& [term, last_log_index, last_log_term, two_voters] = from;
    wire::PreVote& to = *message.mutable_pre_vote();
    to.set_term(term.value());
    to.set_last_log_index(last_log_index.value());
    to.set_last_log_term(last_log_term.value());
    to.set_two_voters(two_voters);
}

void fill(const PreVoteReply& from, wire::RaftMessage& message) {
    const auto& [term, campaign_term, granted, longer_log] = from;
    wire::PreVoteReply& to = *message.mutable_pre_vote_reply();
    to.set_term(term.value());
    to.set_campaign_term(campaign_term.value());
    to.set_longer_log(longer_log);
    to.set_granted(granted);
}

void fill(const RequestVote& from, wire::RaftMessage& message) {
    const auto& [term, last_log_index, last_log_term, transfer, start, two_voters] = from;
    wire::RequestVote& to = *message.mutable_request_vote();
    to.set_term(term.value());
    to.set_last_log_index(last_log_index.value());
    to.set_last_log_term(last_log_term.value());
    to.set_transfer(transfer);
    to.set_start(start);
    to.set_two_voters(two_voters);
}

void fill(const RequestVoteReply& from, wire::RaftMessage& message) {
    const auto& [term, granted, start] = from;
    wire::RequestVoteReply& to = *message.mutable_request_vote_reply();
    to.set_term(term.value());
    to.set_granted(granted);
    to.set_start(start);
}

void fill(const AppendEntries& from, wire::RaftMessage& message) {
    const auto& [term, prev_log_index, prev_log_term, leader_commit, round, entries, epoch,
                 prev_chain, acknowledged, gives_vote, time] = from;
    wire::AppendEntries& to = *message.mutable_append_entries();
    to.set_term(term.value());
    to.set_prev_log_index(prev_log_index.value());
    to.set_prev_log_term(prev_log_term.value());
    to.set_leader_commit(leader_commit.value());
    to.set_round(round);
    to.set_epoch(epoch);
    to.set_prev_chain(prev_chain);
    to.set_acknowledged(acknowledged.value());
    to.set_gives_vote(gives_vote);
    to.set_time(time.nanos);
    if (!entries.empty()) fill(entries, *to.mutable_entries());
}

void fill(const AppendEntriesReply& from, wire::RaftMessage& message) {
    const auto& [term, success, match_index, rejected_index, hint_index, hint_term, round, epoch,
                 no_vote, never_leads] = from;
    wire::AppendEntriesReply& to = *message.mutable_append_entries_reply();
    to.set_term(term.value());
    to.set_success(success);
    to.set_match_index(match_index.value());
    to.set_rejected_index(rejected_index.value());
    to.set_hint_index(hint_index.value());
    to.set_hint_term(hint_term.value());
    to.set_round(round);
    to.set_epoch(epoch);
    to.set_no_vote(no_vote);
    to.set_never_leads(never_leads);
}

void fill(const InstallSnapshot& from, wire::RaftMessage& message) {
    const auto& [term, meta, offset, data, epoch] = from;
    wire::InstallSnapshot& to = *message.mutable_install_snapshot();
    to.set_term(term.value());
    fill(meta, *to.mutable_meta());
    to.set_offset(offset);
    to.set_data_bytes(data.size());
    to.set_data_digest(data.digest());
    to.set_epoch(epoch);
}

void fill(const InstallSnapshotReply& from, wire::RaftMessage& message) {
    const auto& [term, index, next_offset, epoch] = from;
    wire::InstallSnapshotReply& to = *message.mutable_install_snapshot_reply();
    to.set_term(term.value());
    to.set_index(index.value());
    to.set_next_offset(next_offset);
    to.set_epoch(epoch);
}

void fill(const TimeoutNow& from, wire::RaftMessage& message) {
    const auto& [term] = from;
    message.mutable_timeout_now()->set_term(term.value());
}

void fill(const ReadIndex& from, wire::RaftMessage& message) {
    const auto& [term, context] = from;
    wire::ReadIndex& to = *message.mutable_read_index();
    to.set_term(term.value());
    to.set_context(context);
}

void fill(const ReadIndexReply& from, wire::RaftMessage& message) {
    const auto& [term, context, ok, index, by_lease] = from;
    wire::ReadIndexReply& to = *message.mutable_read_index_reply();
    to.set_term(term.value());
    to.set_context(context);
    to.set_ok(ok);
    to.set_index(index.value());
    to.set_by_lease(by_lease);
}

void fill(const ForwardProposal& from, wire::RaftMessage& message) {
    const auto& [term, context, entries] = from;
    wire::ForwardProposal& to = *message.mutable_forward_proposal();
    to.set_term(term.value());
    to.set_context(context);
    if (!entries.empty()) fill(entries, *to.mutable_entries());
}

void fill(const ForwardProposalReply& from, wire::RaftMessage& message) {
    const auto& [term, context, accepted, index] = from;
    wire::ForwardProposalReply& to = *message.mutable_forward_proposal_reply();
    to.set_term(term.value());
    to.set_context(context);
    to.set_accepted(accepted);
    to.set_index(index.value());
}

// Calls `each` for the payloads of a message, in the order of the head.
template <class Kind, class Each>
void for_each_payload(const Kind&, Each) {}
template <class Each>
void for_each_payload(const EntryRange& entries, Each each) {
    for (uint32_t i = 0; i < entries.size(); ++i) each(entries[i].payload);
}
template <class Each>
void for_each_payload(const AppendEntries& message, Each each) {
    for_each_payload(message.entries, each);
}
template <class Each>
void for_each_payload(const ForwardProposal& message, Each each) {
    for_each_payload(message.entries, each);
}
template <class Each>
void for_each_payload(const InstallSnapshot& message, Each each) {
    each(message.data);
}

template <class Kind>
Result<std::size_t> append(const Kind& message, std::string& out) {
    HeadArena arena;
    auto& head = arena.make<wire::RaftMessage>();
    fill(message, head);

    uint64_t payload_bytes = 0;
    for_each_payload(message, [&](const Payload& payload) { payload_bytes += payload.size(); });
    Result<std::size_t> size = append_head(head, kServerLimits, payload_bytes, out);
    if (!size.ok()) return size;
    for_each_payload(message, [&](const Payload& payload) { out.append(payload.bytes()); });
    return size;
}

}  // namespace

Result<std::size_t> encode(const Message& message, std::string& out) {
    Result<std::size_t> size =
        std::visit([&](const auto& kind) { return append(kind, out); }, message);
    if (size.ok()) return size;
    return Error{fmt::format("{}: {}", name_of(message), size.error().message)};
}

}  // namespace wavetank
