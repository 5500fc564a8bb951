// TurnDigest: a digest of all that a replica gives to its Environment in one turn. The server
// records it, and the replay compares it. It is a part of the format: a change needs a new version.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/hash.h"
#include "core/env/environment.h"

namespace wavetank {

class TurnDigest {
 public:
    void add(const Send& send);
    void add(const Write& write);
    void add(const ClientReply& reply);
    void add(Instant deadline) { digest_.add(static_cast<uint64_t>(deadline.nanos)); }
    // The state after an entry or a snapshot.
    void add(LogIndex index, uint64_t machine_digest) {
        digest_.add(index.value(), machine_digest);
    }

    // Returns the digest, and begins the next turn.
    uint64_t take() { return std::exchange(digest_, Digest()).value(); }

 private:
    void add(const SnapshotMeta& snapshot);

    Digest digest_;
    std::string encoded_;
};

// Replaces `out` by the message as on the wire, but an AppendEntries without its entries. These
// are returned; null for other messages. `out` is empty if the message is too large for the wire.
const EntryRange* encode_without_entries(const Message& message, std::string& out);

}  // namespace wavetank
