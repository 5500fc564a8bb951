// A digest for each kind of message; new fields must be added here. RequestVote::start and the
// answer to it are left out, because they follow from the seed of a run.
#include "sim/network/message_digest.h"

#include "core/base/visit.h"

namespace wavetank {
namespace {

uint64_t word(LogIndex index) {
    return index.value();
}
uint64_t word(Term term) {
    return term.value();
}
uint64_t word(bool flag) {
    return flag ? 1 : 0;
}
uint64_t word(uint64_t number) {
    return number;
}

template <class First, class Second, class... Others>
void add_fields(Digest& digest, const First& first, const Second& second, const Others&... others) {
    digest.add(word(first), word(second));
    if constexpr (sizeof...(others) == 1) {
        digest.add(word(others)...);
    } else if constexpr (sizeof...(others) > 1) {
        add_fields(digest, others...);
    }
}

template <class... Fields>
Digest digest_of_fields(uint64_t kind, const Fields&... fields) {
    Digest digest(kind);
    add_fields(digest, fields...);
    return digest;
}

Digest digest_fields(const PreVote& m) {
    return digest_of_fields(1, m.term, m.last_log_index, m.last_log_term, m.two_voters);
}
Digest digest_fields(const PreVoteReply& m) {
    return digest_of_fields(2, m.term, m.campaign_term, m.granted, m.longer_log);
}
Digest digest_fields(const RequestVote& m) {
    return digest_of_fields(3, m.term, m.last_log_index, m.last_log_term, m.transfer, m.two_voters);
}
Digest digest_fields(const RequestVoteReply& m) {
    return digest_of_fields(4, m.term, m.granted);
}
void add_entries(Digest& digest, const EntryRange& entries) {
    digest.add(entries.size());
    for (uint32_t i = 0; i < entries.size(); ++i) {
        digest.add(chain_entry(0, entries[i]), entries[i].payload.size());
    }
}
Digest digest_fields(const AppendEntries& m) {
    Digest digest = digest_of_fields(5, m.term, m.prev_log_index, m.prev_log_term, m.leader_commit,
                                     m.round, m.epoch, m.prev_chain, m.acknowledged, m.gives_vote,
                                     static_cast<uint64_t>(m.time.nanos));
    add_entries(digest, m.entries);
    return digest;
}
Digest digest_fields(const AppendEntriesReply& m) {
    return digest_of_fields(6, m.term, m.success, m.match_index, m.rejected_index, m.hint_index,
                            m.hint_term, m.round, m.epoch, m.no_vote, m.never_leads);
}
Digest digest_fields(const InstallSnapshot& m) {
    Digest digest = digest_of_fields(7, m.term, m.meta.last.index, m.meta.last.term,
                                     m.meta.last.chain, m.meta.bytes, m.meta.digest, m.offset);
    digest.add_bytes(encode(m.meta.configuration)).add(m.data.digest()).add(m.epoch);
    return digest;
}
Digest digest_fields(const InstallSnapshotReply& m) {
    return digest_of_fields(8, m.term, m.index, m.next_offset, m.epoch);
}
Digest digest_fields(const TimeoutNow& m) {
    return Digest(9).add(word(m.term));
}
Digest digest_fields(const ReadIndex& m) {
    return digest_of_fields(10, m.term, m.context);
}
Digest digest_fields(const ReadIndexReply& m) {
    return digest_of_fields(11, m.term, m.context, m.ok, m.index, m.by_lease);
}
Digest digest_fields(const ForwardProposal& m) {
    Digest digest = digest_of_fields(12, m.term, m.context);
    add_entries(digest, m.entries);
    return digest;
}
Digest digest_fields(const ForwardProposalReply& m) {
    return digest_of_fields(13, m.term, m.context, m.accepted, m.index);
}

}  // namespace

uint64_t digest_of(const Message& message) {
    return visit_inline([](const auto& m) { return digest_fields(m).value(); }, message);
}

}  // namespace wavetank
