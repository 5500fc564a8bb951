// What the oracles see. The simulator calls an Observer at the moments below, in the order in which
// things happen. Oracles never read the state of a server themselves. They keep their own copies of
// logs, votes and disks, so that a defect in a server does not change what they expect.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/env/client_messages.h"
#include "core/quorum/configuration.h"
#include "core/raft/durable.h"
#include "core/raft/input.h"
#include "core/raft/log.h"
#include "core/raft/options.h"
#include "core/raft/output.h"
#include "core/raft/role.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

// A server that works in turns steps all inputs of a turn, and then drains its core once. Observers
// see each of these parts with the output that it has added (turn_parts.h).
enum class StepPart : uint8_t {
    Whole,  // one input, and a drain
    Held,   // one input of a turn: without what only a drain does, and without a deadline
    Drain,  // the end of a turn; its input is a Wake that the core has not seen
};

// The state of a server right after one step and drain, or a part of it.
struct Observation {
    ServerId server;
    ClockReading clock;            // what its clock showed in this step
    const Input* input = nullptr;  // the input of the step
    Term current_term;
    ServerId voted_for;
    Role role = Role::Follower;
    LogIndex commit_index;
    LogIndex last_applied;
    const Log* log = nullptr;
    const Configuration* configuration = nullptr;  // in force
    LogIndex snapshot;                  // last index of its newest snapshot; zero if there is none
    uint64_t snapshot_bytes = 0;        // the size of that snapshot
    uint64_t uncommitted_bytes = 0;     // the leader's own count
    std::size_t deferred_messages = 0;  // messages that wait for a write
    const Output* output = nullptr;     // the messages, writes and results of the step
    bool dies = false;  // the server crashes in this step, so part of the output is lost
    StepPart part = StepPart::Whole;
    Duration log_clock_ahead = {};  // of a leader: how far the time of a new entry is from `clock`

    // What the leader's own clock showed when it made an entry with this time, if that clock has
    // not jumped since.
    ClockReading by_own_clock(ClockReading of_entry) const {
        const Instant time = of_entry.local - log_clock_ahead;
        if (!of_entry.bounded()) return time;
        return {time, of_entry.error - magnitude(log_clock_ahead)};
    }
    bool drained() const { return part != StepPart::Held; }
};

// True if the core reports no events in this output, except that entries are committed.
inline bool only_commits(const Output& output) {
    for (const Event& event : output.events) {
        if (!std::holds_alternative<Committed>(event)) return false;
    }
    return true;
}

// True if the input needs the oracles of requests. Most inputs do not: they are messages without a
// request, or completed writes. A rejection asks for entries again, and an InstallSnapshotReply
// asks for the next piece.
inline bool asks_for_something(const Observation& now) {
    if (const auto* recv = std::get_if<Recv>(now.input)) {
        const auto* reply = std::get_if<AppendEntriesReply>(&recv->message);
        if (reply != nullptr) return !reply->success;
        return std::holds_alternative<ReadIndex>(recv->message) ||
               std::holds_alternative<InstallSnapshotReply>(recv->message);
    }
    return !std::holds_alternative<Wake>(*now.input) &&
           !std::holds_alternative<Written>(*now.input);
}

// An entry that a server has applied.
struct AppliedEntry {
    LogIndex index;
    const Entry& entry;
    bool executed = false;        // the machine executed a command, and not a repeated one
    uint64_t machine_digest = 0;  // of machine and sessions, after this entry
    std::optional<std::size_t> open_sessions = {};  // after this entry, if it is known
    uint64_t reply_bytes = 0;                       // of the command that was executed
    Instant time = {};                              // of the log, as the state machine sees it
    uint64_t request = 0;            // that brought it, for a library; see LibraryRequest
    Instant due = Instant::never();  // of the machine's next timer, after this entry
    std::optional<uint64_t> sessions_digest = {};  // only while tracing
};

// What a server of a library says about itself.
struct LibraryEntry {
    Term term;
    uint64_t digest = 0;  // of its data
    friend bool operator==(const LibraryEntry&, const LibraryEntry&) = default;
};
struct LibraryStep {
    ServerId server;
    Role role = Role::Follower;
    Term current_term;
    ServerId vote;      // in this term; zero: nobody, or it does not say
    bool wins = false;  // it now leads this term, and did not before
    // A sync is under way, so what it shows may be half changed.
    bool syncs = false;
    bool speaks = false;  // it has sent a message in this event
    // It speaks, and nothing that it wrote earlier waits for a sync. Until then, perhaps no other
    // server knows this term and vote, so a crash may take them back.
    bool is_known = false;
    LogIndex first_index;
    LogIndex last_index;
    LogIndex commit_index;
    LogIndex last_applied;
    const std::vector<ServerId>& voters;
    LogIndex voters_index = {};  // of the entry that made them the voters; zero: it does not say
    // An entry from first_index to last_index. Empty if it does not show its log.
    std::function<LibraryEntry(LogIndex)> entry = nullptr;
    bool only_applied = false;     // see Capabilities::shows_only_applied
    LogIndex loaded = {};          // the last index of the snapshot that it has loaded last
    bool has_written = false;      // since its last step
    bool disk_has_failed = false;  // since its start
    bool has_received = false;     // this event is a message of another server
    bool is_behind = false;        // only the log is up to date, the rest is from an earlier step
    // The two sets of a joint configuration, if `voters` may be their union.
    std::vector<std::vector<ServerId>> halves = {};
    // The data of the entry that `entry` has returned last, until its next call. May be null.
    const std::string_view* entry_bytes = nullptr;

    bool speaks_when_settled() const { return speaks && !syncs && !is_behind; }
};

// What happens to a client's request in a library. Each copy of a request has a number of its own.
struct LibraryRequest {
    enum class Stage : uint8_t {
        Asked,     // a question arrives
        Read,      // some server answers that question from its state
        Answered,  // the server that was asked replies
        Refused,   // it says that it has not carried out this command, and never will
    };
    Stage stage;
    uint64_t number;
    LogIndex state = {};  // for Read: the last index that was applied to it
};

// What a server of a library meets when it uses its files.
enum class DiskError : uint8_t { Read, Write, Sync, Damage };
constexpr std::string_view words_of(DiskError error) {
    constexpr std::string_view kWords[] = {"cannot read a file", "cannot write a file",
                                           "cannot sync its files", "reads a changed byte"};
    return kWords[static_cast<std::size_t>(error)];
}

// An entry of a stopped server that an operator has applied to make a new cluster of it.
struct ReplayedEntry {
    LogIndex index;
    Entry entry;
    bool executed = false;
    uint64_t reply_bytes = 0;
    Instant time;  // of the log, as the state machine sees it
};
// A cluster that takes the place of the present one.
struct Successor {
    SnapshotMeta snapshot;  // of its first members
    uint64_t machine_digest = 0;
    // These entries have made the end of its state. The others were applied in the present cluster.
    std::vector<ReplayedEntry> replayed;
    Instant complete_until;  // it must also contain every command that was answered before
    // Only for real servers, which show no entries: true for a command that it surely lacks.
    std::function<bool(SessionId, uint64_t sequence)> lacks = nullptr;
};

class Observer {
 public:
    virtual ~Observer() = default;

    // The number and the true time of the event that is being processed. Called first for each
    // event.
    virtual void on_event(uint64_t /*number*/, Instant /*at*/) {}

    // A server starts, for the first time or again, from what it found on its disk.
    virtual void on_start(const Options& /*options*/, const Recovered& /*recovered*/) {}
    // The server crashes. Which of its unsynced writes survive is decided later, and seen at its
    // next start.
    virtual void on_crash(ServerId /*server*/) {}
    // The server crashes in the present event, so a part of what it does now is lost.
    virtual void on_dying(ServerId /*server*/) {}
    // The process is paused, or continues. A crash also ends a pause.
    virtual void on_pause(ServerId, bool /*paused*/) {}
    // A server that is down has lost its disk. Its next start is from an empty disk, like that of a
    // new server with the same id.
    virtual void on_wiped(ServerId /*server*/) {}

    // Operators have replaced a disk by an older copy, made at `saved`, and its server will start
    // from it. Promises that the server made after `saved` no longer count. `never`: nothing is
    // lost, because the other servers have it.
    virtual void on_disk_restored(Instant /*saved*/) {}
    // All servers are down. They start again in a new cluster, with other disks.
    virtual void on_new_cluster(const Successor& /*successor*/) {}
    // The production storage of a server differs from its model.
    virtual void on_storage_defect(ServerId, const StorageDefect&) {}
    // The wire format refuses or changes a message of this server.
    virtual void on_malformed(ServerId, const std::string& /*difference*/) {}

    // Called after each step, in this order: the write issued to the disk (if any), the state, each
    // message in the order of sending and as it leaves, the loaded snapshot, and each applied
    // entry.
    virtual void on_write(ServerId /*server*/, const Write& /*write*/) {}
    virtual void on_step(const Observation& /*now*/) {}
    virtual void on_send(ServerId /*from*/, const Send& /*send*/) {}
    // The machine and the sessions were loaded from `snapshot`. `machine_digest` is their digest
    // afterwards.
    virtual void on_restored(ServerId /*server*/, const SnapshotMeta& /*snapshot*/,
                             uint64_t /*machine_digest*/) {}
    virtual void on_apply(ServerId /*server*/, const AppliedEntry& /*application*/) {}

    // A leader has processed an acknowledgement. It now has match_index `match` for `peer`, which
    // is a member or a server that was just removed. Called before on_step of that step.
    virtual void on_match(ServerId /*leader*/, ServerId /*peer*/, LogIndex /*match*/) {}

    // A client's request reaches a server, or a reply leaves it.
    virtual void on_request(ServerId, const ClientRequest&) {}
    virtual void on_reply(ServerId, const ClientReply&) {}

    // A server of a library (core/system) has handled an event. Of the calls above, it only causes
    // on_event, on_start (with nothing recovered), on_crash, on_pause and on_apply.
    virtual void on_library_step(const LibraryStep&) {}
    // Instead of a step: its state may be half changed. Until its next step, it may have any entry.
    virtual void on_library_hidden(ServerId) {}
    // It sends a message, or one reaches it. Each has a number of its own; a message that the
    // network duplicates arrives twice with the same.
    virtual void on_library_send(ServerId /*from*/, ServerId /*to*/, uint64_t /*message*/) {}
    virtual void on_library_arrival(ServerId /*at*/, ServerId /*from*/, uint64_t /*message*/) {}
    virtual void on_library_request(ServerId, const LibraryRequest&) {}
    // It has replaced its state by a snapshot up to this index.
    virtual void on_library_load(ServerId, LogIndex) {}
    // Its crash has lost these changes of files. Only while tracing, and after on_crash.
    virtual void on_library_loss(ServerId, const std::string& /*words*/) {}
    // It has synced a file of the simulated Linux, or sent something over one of its sockets.
    virtual void on_library_file_sync() {}
    virtual void on_library_socket() {}
    // The first such error since its start.
    virtual void on_library_disk_error(ServerId, DiskError) {}

    // The disk has made all writes up to `upto` durable. Called before the server learns of it.
    virtual void on_durable(ServerId /*server*/, WriteId /*upto*/) {}
};

}  // namespace wavetank
