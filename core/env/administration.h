// The messages between operators and servers: the bodies of the requests Status, ChangeMembers and
// Transfer (client_messages.h), and of the reply to Status.
//
// Formats (core/base/bytes.h):
//   change    u64 expected, rest members (core/quorum/configuration.h); then u8 1 if `checked`
//   transfer  u32 target
//   status    u32 server, u8 role, u64 term, u32 leader, then u64 each: base, last, durable,
//             commit, applied, snapshot, configuration index, commits, syncs, sessions, digest;
//             u8 joined (0: no; otherwise yes), u32 peers,
//             for each of them: u32 server, u64 match, u8 state, snapshot; snapshot; rest
//             configuration
//   snapshot  u64 bytes, u64 of, u32 attempt
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/quorum/configuration.h"
#include "core/quorum/progress.h"
#include "core/raft/role.h"
#include "core/raft/snapshot.h"

namespace wavetank {

// Requests these members, if the current configuration is still the one at `expected`. So if two
// operators change it at the same time, one of them is refused. A request for the members that the
// leader already has, or is on the way to, is not refused.
struct MembersRequest {
    LogIndex expected;
    Configuration::Members members;  // `outgoing` must be empty
    // The caller has just seen that all future voters run with their data. Otherwise the leader
    // asks them first.
    bool checked = false;
    friend bool operator==(const MembersRequest&, const MembersRequest&) = default;
};
std::string encode(const MembersRequest& wanted);
std::optional<MembersRequest> decode_members_request(std::string_view bytes);

struct TransferRequest {
    ServerId target;  // zero: the leader chooses
    friend bool operator==(const TransferRequest&, const TransferRequest&) = default;
};
std::string encode(const TransferRequest& wanted);
std::optional<TransferRequest> decode_transfer_request(std::string_view bytes);

// The status that one server reports about itself and the cluster.
struct ServerStatus {
    ServerId server;
    Role role = Role::Follower;
    Term term;
    ServerId leader;

    // The numbers, in the order of their encoding; each must be in the list below, too.
    LogIndex base;  // the log starts after this index
    LogIndex last;
    LogIndex durable;
    LogIndex commit;
    LogIndex applied;
    LogIndex snapshot;       // zero: none
    LogIndex configured_at;  // index of the current configuration
    uint64_t commits = 0;    // how often its disk has made writes durable since the start
    uint64_t syncs = 0;      // file syncs, for these and all other purposes; zero: unknown
    uint64_t sessions = 0;
    uint64_t digest = 0;  // of the state machine and sessions at `applied`
    template <class Status, class F>
    static void for_each_number(Status& status, const F& f) {
        f(status.base), f(status.last), f(status.durable), f(status.commit), f(status.applied);
        f(status.snapshot), f(status.configured_at), f(status.commits), f(status.syncs);
        f(status.sessions), f(status.digest);
    }

    // False: its disk was empty or was replaced by an older copy, and it has no vote until it has
    // caught up (HardState::joined).
    bool joined = true;
    struct Peer {
        ServerId server;
        LogIndex match;
        ProgressState state = ProgressState::Probe;
        SnapshotProgress snapshot = {};  // the snapshot that it receives from this server
        friend bool operator==(const Peer&, const Peer&) = default;
    };
    std::vector<Peer> peers;      // on a leader: all other members
    SnapshotProgress arriving;    // the snapshot that this server receives from a leader
    Configuration configuration;  // empty: waits to be added
    friend bool operator==(const ServerStatus&, const ServerStatus&) = default;
};
std::string encode(const ServerStatus& status);
// "40 of 200 MB, attempt 2"
std::string words_of(const SnapshotProgress& snapshot);
std::optional<ServerStatus> decode_server_status(std::string_view bytes);

}  // namespace wavetank
