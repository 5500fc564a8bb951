// Environment: everything that a server uses from outside. The simulator implements it in virtual
// time; a real process uses sockets, a storage thread and the system clock. The server's code is
// the same in both. Calls return at once; their results are reported through Replica::handle.
#pragma once

#include <optional>

#include "core/base/time.h"
#include "core/env/client_messages.h"
#include "core/raft/durable.h"
#include "core/raft/input.h"
#include "core/raft/output.h"

namespace wavetank {

class Raft;

class Environment {
 public:
    virtual ~Environment() = default;

    // Clock: this server's own clock. It may drift and jump. Only leases need its error bound.
    virtual ClockReading now() = 0;
    // Timer: one deadline on that clock; a later call replaces it. At the deadline: handle(Wake{}).
    // Also call this at once when the clock is set back, because it would reach the deadline too
    // late.
    virtual void set_deadline(Instant deadline) = 0;

    // Network: may lose, delay, repeat and reorder messages. Takes the content of `send`.
    virtual void send(Send& send) = 0;
    virtual void reply(ClientReply reply) = 0;

    // Storage: makes `write` durable after all earlier writes. Then: handle(Written{id}) or
    // handle(WriteFailed{id}). Takes the content of `write`.
    virtual void write(Write& write) = 0;

    // Durable data: `count` entries starting at `first`, at most one chunk of them; and a part of
    // the snapshot at `index`. Nothing if storage does not have all of it, or cannot read it. If it
    // cannot be read, the host stops the server.
    virtual std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) = 0;
    virtual std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) = 0;
    // The number of file syncs since the server was started. Zero: unknown.
    virtual uint64_t syncs() { return 0; }
    // By how much the server's files can grow.
    static constexpr uint64_t kNoKnownLimit = UINT64_MAX;
    virtual uint64_t free_bytes() { return kNoKnownLimit; }
    // The room within these files that the next snapshot can use.
    virtual uint64_t reusable_bytes() { return 0; }
    // True: an exception in a query is its refusal. Otherwise the exception reaches the host.
    virtual bool refuses_throwing_queries() const { return false; }

    // Tracer: receives the output of each step before it is carried out, each applied entry, and
    // each snapshot that replaced the state machine's state.
    virtual void stepped(const Raft& raft, const Input& input, const Output& output) = 0;
    // An input was stepped between Replica::hold and release. Its output follows at the release.
    virtual void held(const Raft& /*raft*/, const Input& /*input*/) {}
    struct Applied {
        LogIndex index;
        const Entry& entry;
        bool executed;            // a command that was carried out now, not a repetition
        uint64_t machine_digest;  // of state machine and sessions, after this entry
    };
    virtual void applied(const Applied& what) = 0;
    virtual void restored(const SnapshotMeta& snapshot, uint64_t machine_digest) = 0;
};

}  // namespace wavetank
