// Converts heads to plain structs. Intake checks each number when it is read; checks of a whole
// message follow after its fields. The core decides whether a message makes sense for this server.
#include <fmt/format.h>

#include "core/wire/body.h"
#include "core/wire/head_arena.h"
#include "core/wire/quick_codec.h"
#include "core/wire/raft_codec.h"
#include "raft.pb.h"

namespace wavetank {
namespace {

EntryKind read_kind(int kind, Intake& in) {
    switch (kind) {
        case wire::ENTRY_KIND_EMPTY:
            return EntryKind::Empty;
        case wire::ENTRY_KIND_COMMAND:
            return EntryKind::Command;
        case wire::ENTRY_KIND_CONFIGURATION:
            return EntryKind::Configuration;
        default:
            in.refuse(fmt::format("an entry is of the unknown kind {}", kind));
            return EntryKind::Empty;
    }
}

// Checks that there are 1 to 256 entries, that their indexes are in range, and that every list has
// one element for each entry.
void check_shape(const wire::EntryRange& from, Intake& in) {
    const int count = from.kinds_size();
    if (count == 0) in.refuse("a range of entries has none");
    if (count > static_cast<int>(LogChunk::kEntries)) {
        in.refuse(fmt::format("it has {} entries, but a message carries at most {}", count,
                              LogChunk::kEntries));
    }
    for (const int size : {from.terms_size(), from.times_size(), from.errors_size(),
                           from.payload_bytes_size(), from.payload_digests_size()}) {
        if (size != count) {
            in.refuse(fmt::format("a list has {} elements for {} entries", size, count));
        }
    }
    const LogIndex first = in.index(from.first_index());
    if (in.good() && static_cast<uint64_t>(count) - 1 > kOrdinalMax - first.value()) {
        in.refuse(fmt::format("the indexes of {} entries from {} on end over 2^63 - 1", count,
                              first.value()));
    }
}

// The entry at `position`. Requires that check_shape has found no error.
Entry read_entry(const wire::EntryRange& from, int position, Intake& in) {
    const ClockReading clock = in.clock(from.times(position), from.errors(position));
    Entry entry;
    entry.kind = read_kind(from.kinds(position), in);
    entry.term = in.term(from.terms(position));
    entry.time = clock.local;
    entry.error = clock.error;
    entry.payload = in.payload({from.payload_bytes(position), from.payload_digests(position)});
    return entry;
}

EntryRange read(const wire::EntryRange& from, Intake& in) {
    in.only_known_fields(from);
    check_shape(from, in);
    if (!in.good()) return {};

    ChunkRef chunk = ChunkRef::make();
    for (int position = 0; position < from.kinds_size(); ++position) {
        chunk->append(read_entry(from, position, in), 0);
        if (!in.good()) return {};
    }
    const uint32_t count = chunk->used();
    return EntryRange(std::move(chunk), 0, count, LogIndex(from.first_index()));
}

std::vector<ServerId> read(const google::protobuf::RepeatedField<uint64_t>& from, Intake& in) {
    std::vector<ServerId> ids;
    ids.reserve(static_cast<std::size_t>(from.size()));
    for (const uint64_t id : from) {
        const ServerId server = in.server(id);
        if (!ids.empty() && server <= ids.back()) {
            in.refuse(
                fmt::format("a list of members has server {} after {}", id, ids.back().value()));
        }
        ids.push_back(server);
    }
    return ids;
}

Configuration read(const wire::Configuration& from, Intake& in) {
    in.only_known_fields(from);
    Configuration::Members members;
    members.voters = read(from.voters(), in);
    members.outgoing = read(from.outgoing(), in);
    members.learners = read(from.learners(), in);
    if (!in.good()) return {};
    Configuration configuration(std::move(members));
    const char* why = "";
    if (!configuration.valid(&why)) {
        in.refuse(fmt::format("its configuration is none: {}", why));
    }
    return configuration;
}

SnapshotMeta read(const wire::SnapshotMeta& from, Intake& in) {
    in.only_known_fields(from);
    SnapshotMeta meta;
    meta.last.index = in.index(from.last_index());
    meta.last.term = in.term(from.last_term());
    meta.last.chain = from.chain();
    meta.last.clock = in.clock(from.time(), from.error());
    if (!from.has_configuration()) in.refuse("a snapshot has no configuration");
    if (from.has_configuration()) meta.configuration = read(from.configuration(), in);
    meta.bytes = from.bytes();
    meta.digest = from.digest();
    return meta;
}

PreVote read(const wire::PreVote& from, Intake& in) {
    PreVote to;
    to.term = in.term(from.term());
    to.last_log_index = in.index(from.last_log_index());
    to.last_log_term = in.term(from.last_log_term());
    to.two_voters = from.two_voters();
    return to;
}

PreVoteReply read(const wire::PreVoteReply& from, Intake& in) {
    PreVoteReply to;
    to.term = in.term(from.term());
    to.campaign_term = in.term(from.campaign_term());
    to.longer_log = from.longer_log();
    to.granted = from.granted();
    return to;
}

RequestVote read(const wire::RequestVote& from, Intake& in) {
    RequestVote to;
    to.term = in.term(from.term());
    to.last_log_index = in.index(from.last_log_index());
    to.last_log_term = in.term(from.last_log_term());
    to.transfer = from.transfer();
    to.start = from.start();
    to.two_voters = from.two_voters();
    return to;
}

RequestVoteReply read(const wire::RequestVoteReply& from, Intake& in) {
    RequestVoteReply to;
    to.term = in.term(from.term());
    to.granted = from.granted();
    to.start = from.start();
    return to;
}

AppendEntries read(const wire::AppendEntries& from, Intake& in) {
    AppendEntries to;
    to.term = in.term(from.term());
    to.prev_log_index = in.index(from.prev_log_index());
    to.prev_log_term = in.term(from.prev_log_term());
    to.leader_commit = in.index(from.leader_commit());
    to.round = from.round();
    to.epoch = from.epoch();
    to.prev_chain = from.prev_chain();
    to.acknowledged = in.index(from.acknowledged());
    to.gives_vote = from.gives_vote();
    to.time = Instant{from.time()};
    if (!from.has_entries()) return to;
    to.entries = read(from.entries(), in);
    if (in.good() && to.entries.first_index() != to.prev_log_index.next()) {
        in.refuse(fmt::format("its entries begin at {}, not after {}",
                              to.entries.first_index().value(), to.prev_log_index.value()));
    }
    return to;
}

AppendEntriesReply read(const wire::AppendEntriesReply& from, Intake& in) {
    AppendEntriesReply to;
    to.term = in.term(from.term());
    to.success = from.success();
    to.match_index = in.index(from.match_index());
    to.rejected_index = in.index(from.rejected_index());
    to.hint_index = in.index(from.hint_index());
    to.hint_term = in.term(from.hint_term());
    to.round = from.round();
    to.epoch = from.epoch();
    to.no_vote = from.no_vote();
    to.never_leads = from.never_leads();
    return to;
}

InstallSnapshot read(const wire::InstallSnapshot& from, Intake& in) {
    InstallSnapshot to;
    to.term = in.term(from.term());
    if (!from.has_meta()) in.refuse("it does not say which snapshot");
    if (from.has_meta()) to.meta = read(from.meta(), in);
    to.offset = from.offset();
    to.data = in.payload({from.data_bytes(), from.data_digest()});
    to.epoch = from.epoch();
    if (to.offset > to.meta.bytes || to.data.size() > to.meta.bytes - to.offset) {
        in.refuse(fmt::format("{} bytes at {} lie outside of a snapshot of {}", to.data.size(),
                              to.offset, to.meta.bytes));
    }
    return to;
}

InstallSnapshotReply read(const wire::InstallSnapshotReply& from, Intake& in) {
    InstallSnapshotReply to;
    to.term = in.term(from.term());
    to.index = in.index(from.index());
    to.next_offset = from.next_offset();
    to.epoch = from.epoch();
    return to;
}

TimeoutNow read(const wire::TimeoutNow& from, Intake& in) {
    return {in.term(from.term())};
}

ReadIndex read(const wire::ReadIndex& from, Intake& in) {
    return {in.term(from.term()), from.context()};
}

ReadIndexReply read(const wire::ReadIndexReply& from, Intake& in) {
    ReadIndexReply to;
    to.term = in.term(from.term());
    to.context = from.context();
    to.ok = from.ok();
    to.index = in.index(from.index());
    to.by_lease = from.by_lease();
    return to;
}

ForwardProposal read(const wire::ForwardProposal& from, Intake& in) {
    ForwardProposal to;
    to.term = in.term(from.term());
    to.context = from.context();
    if (from.has_entries()) to.entries = read(from.entries(), in);
    return to;
}

ForwardProposalReply read(const wire::ForwardProposalReply& from, Intake& in) {
    return {in.term(from.term()), from.context(), from.accepted(), in.index(from.index())};
}

// Decodes one kind of message, with the checks that all kinds have in common.
template <class Head>
Message read_kind_of(const Head& head, Intake& in) {
    in.only_known_fields(head);
    Message message = read(head, in);
    if (in.good()) in.finish();
    return message;
}

Message read(const wire::RaftMessage& head, Intake& in) {
    in.only_known_fields(head);
    switch (head.kind_case()) {
        case wire::RaftMessage::kPreVote:
            return read_kind_of(head.pre_vote(), in);
        case wire::RaftMessage::kPreVoteReply:
            return read_kind_of(head.pre_vote_reply(), in);
        case wire::RaftMessage::kRequestVote:
            return read_kind_of(head.request_vote(), in);
        case wire::RaftMessage::kRequestVoteReply:
            return read_kind_of(head.request_vote_reply(), in);
        case wire::RaftMessage::kAppendEntries:
            return read_kind_of(head.append_entries(), in);
        case wire::RaftMessage::kAppendEntriesReply:
            return read_kind_of(head.append_entries_reply(), in);
        case wire::RaftMessage::kInstallSnapshot:
            return read_kind_of(head.install_snapshot(), in);
        case wire::RaftMessage::kInstallSnapshotReply:
            return read_kind_of(head.install_snapshot_reply(), in);
        case wire::RaftMessage::kTimeoutNow:
            return read_kind_of(head.timeout_now(), in);
        case wire::RaftMessage::kReadIndex:
            return read_kind_of(head.read_index(), in);
        case wire::RaftMessage::kReadIndexReply:
            return read_kind_of(head.read_index_reply(), in);
        case wire::RaftMessage::kForwardProposal:
            return read_kind_of(head.forward_proposal(), in);
        case wire::RaftMessage::kForwardProposalReply:
            return read_kind_of(head.forward_proposal_reply(), in);
        case wire::RaftMessage::KIND_NOT_SET:
            in.refuse("it is of no kind that is known here");
            return {};
    }
    CHECK(false);
    return {};
}

}  // namespace

Result<Message> decode_message(const Payload& received, Payload::Part part) {
    if (Message usual; quick::decode(received, part, usual)) return usual;
    return decode_any_message(received, part);
}

Result<Message> decode_any_message(const Payload& received, Payload::Part part) {
    Intake in(received, part, kServerLimits);
    HeadArena arena;
    auto& head = arena.make<wire::RaftMessage>();
    if (!in.parse(head)) return in.error("a message between servers");
    Message message = read(head, in);
    if (!in.good()) {
        const bool known = head.kind_case() != wire::RaftMessage::KIND_NOT_SET;
        return in.error(known ? name_of(message) : "a message between servers");
    }
    return message;
}

}  // namespace wavetank
