// Messages go through the codec of the wire, which cannot miss a field.
#include "core/recording/turn_digest.h"

#include "core/wire/raft_codec.h"

namespace wavetank {

const EntryRange* encode_without_entries(const Message& message, std::string& out) {
    out.clear();
    const auto* append = std::get_if<AppendEntries>(&message);
    if (append == nullptr) {
        static_cast<void>(encode(message, out));
        return nullptr;
    }
    AppendEntries head = *append;
    head.entries = {};
    static_cast<void>(encode(std::move(head), out));
    return &append->entries;
}

// Each entry counts once, in its write. Of a message, the last one is enough.
void TurnDigest::add(const Send& send) {
    const EntryRange* entries = encode_without_entries(send.message, encoded_);
    digest_.add(send.to.value(), hash_bytes(encoded_));
    if (entries == nullptr || entries->empty()) return;
    digest_.add(entries->size(), chain_entry(0, (*entries)[entries->size() - 1]));
}

void TurnDigest::add(const SnapshotMeta& snapshot) {
    digest_.add(snapshot.index().value(), snapshot.last.chain).add(snapshot.bytes, snapshot.digest);
    digest_.add_bytes(encode(snapshot.configuration));
}

void TurnDigest::add(const Write& write) {
    const auto& [id, hard_state, pieces, snapshot, compaction, truncate_from, append] = write;
    digest_.add(id.value(), truncate_from.value_or(LogIndex()).value());
    if (hard_state) {
        const auto& [term, vote, joined, put_back, unproven] = *hard_state;
        digest_.add(term.value(), vote.value()).add(joined, put_back).add(unproven);
    }
    for (const SnapshotPiece& piece : pieces) {
        add(piece.meta);
        digest_.add(piece.offset, piece.data.digest());
    }
    if (snapshot) add(*snapshot);
    if (compaction) digest_.add(compaction->base.chain, compaction->whole_log);
    for (const EntryRange& range : append) {
        uint64_t chain = range.first_index().value();
        for (uint32_t i = 0; i < range.size(); ++i) {
            chain = chain_entry(chain + static_cast<uint64_t>(range[i].error.nanos), range[i]);
        }
        digest_.add(chain);
    }
}

void TurnDigest::add(const ClientReply& reply) {
    const auto& [client, request, status, leader, session, body] = reply;
    digest_.add(client.value(), request)
        .add(uint64_t{leader.value()} << 8 | static_cast<uint64_t>(status),
             session.value() ^ hash_bytes(body));
}

}  // namespace wavetank
