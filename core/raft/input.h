// All inputs of a Raft core.
#pragma once

#include <span>
#include <variant>

#include "core/base/ids.h"
#include "core/base/payload.h"
#include "core/raft/messages.h"

namespace wavetank {

// A message arrived. `from` is the sender as authenticated by the transport, not a claim in the
// message.
struct Recv {
    ServerId from;
    Message message;
};

// More bytes of a message from `from` have arrived, but not all of it. On a slow link, one message
// can take longer than an election timeout, and all others wait behind it. The host reports this
// about once in a heartbeat interval, and only while bytes really arrive.
struct Receiving {
    ServerId from;
};

// The deadline of the last Output was reached. Harmless at any other time.
struct Wake {};

// Append these commands (at least one): all of them or none. The answer is one ProposeDone with the
// same ticket; if its status is Accepted or Forwarded, one Outcome follows later. The caller
// chooses the tickets, and never reuses one.
struct Propose {
    uint64_t ticket = 0;
    std::span<const Payload> commands;
};

// Change the members of the cluster to these voters and learners; any change is possible in one
// step (paper section 6, joint consensus). `outgoing` must be empty. New voters first catch up as
// learners. Answered by one ChangeDone with the same ticket.
struct ChangeMembers {
    uint64_t ticket = 0;
    Configuration::Members members;
    // Only answers that the future voters give after this request show that they are there.
    bool asks_first = false;
};

// Transfer the leadership to `target`, or to the best voter if it is zero (thesis 3.10). Answered
// by one TransferDone with the same ticket.
struct Transfer {
    uint64_t ticket = 0;
    ServerId target;
};

// Take a snapshot now, even if the log is short. Ignored unless Raft::may_take_snapshot.
struct BeginSnapshot {};

// A backup has read a piece of the newest snapshot. No newer one is begun while that goes on,
// because the backup would have to start again.
struct SnapshotRead {
    bool last = false;
};

// The next slice of our own snapshot: the host has saved this part of the state machine and
// sessions, as they were after `index` was applied. It must be the answer to Output::slice_wanted;
// others are ignored.
struct SnapshotSlice {
    LogIndex index;
    uint64_t offset = 0;
    Payload data;
    bool last = false;
    uint64_t digest = 0;  // with `last`: hash_bytes of all slices together
};

// A linearizable read asks for the index for which it must wait. The core gets it from a lease, or
// by confirming the leadership (ReadIndex, thesis 6.4). Answered by one ReadDone with the same
// ticket. The caller chooses the tickets, and never reuses one. A follower asks its leader if
// Options::follower_reads is set.
struct Read {
    uint64_t ticket = 0;
};

// Storage has made all writes up to `upto` durable.
struct Written {
    WriteId upto;
};

// Storage could not make write `id` durable. This is final: the server never acknowledges anything
// again.
struct WriteFailed {
    WriteId id;
};

using Input = std::variant<Recv, Wake, Propose, Read, Written, WriteFailed, ChangeMembers, Transfer,
                           BeginSnapshot, SnapshotSlice, SnapshotRead, Receiving>;

}  // namespace wavetank
